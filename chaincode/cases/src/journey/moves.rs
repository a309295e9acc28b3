//! The guardian, who is a patient of the main channel, moves to their hospital's home channel.

use crate::{
    cast::Cast,
    play::{Answers, Play, args},
};

/// The functions that need a running home channel. Only the journey with patients of both kinds tries them.
pub(crate) const AT_DESTINATION: [&str; 4] =
    ["moves:Prepare", "moves:Import", "moves:Imported", "moves:Accept"];
pub(super) const FINISH: &str = "moves:Finish";

const HOSPITAL: &str = "hospital-admin";
const PATIENT: &str = "guardian";
const PUBLIC: &str = "the main channel shows every member where a patient is";

/// Everything that runs on the main channel alone.
pub(super) fn begin_and_cancel(play: &mut Play<'_>) -> Result<(), String> {
    play.by(PATIENT)
        .colleagues(&[HOSPITAL])
        .call("moves:Approve", |c| args![c.id(PATIENT), c.org("visited-admin")])?;
    play.by(PATIENT).colleagues(&[HOSPITAL]).call("moves:Cancel", |c| args![c.id(PATIENT)])?;
    freeze(play)?;
    play.by(HOSPITAL)
        .public(PUBLIC)
        .free(&[PATIENT])
        .call("moves:Get", |c| args![c.id(PATIENT)])?;
    play.by(HOSPITAL)
        .public(PUBLIC)
        .call("moves:Patients", |c| args![c.org(HOSPITAL), c.org(HOSPITAL), ""])?;
    play.by("practitioner").public("it names nobody").call("moves:LastEnded", |_| Vec::new())?;
    let home = |c: &mut Cast| {
        args![carecord_health::home::name(crate::signing::CHANNEL, &c.org(HOSPITAL))]
    };
    play.by("practitioner")
        .public("it only makes a move repeat its last step")
        .call("moves:Interrupt", home)?;
    step(play, "moves:Cancel", &[]).map(drop)
}

/// A whole move.
pub(super) fn complete(play: &mut Play<'_>) -> Result<(), String> {
    let [state, _] = freeze(play)?;
    let [prepare, import, imported, accept] = AT_DESTINATION;
    step(play, prepare, &[])?;
    // The spoofed id is the argument. An altered row changes the digest, so `Accept` refuses it.
    step(play, import, &[&serde_json::json!([])])?;
    step(play, import, &[&state["rows"]])?;
    step(play, imported, &[])?;
    step(play, accept, &[&state["frozen"], &state["digest"]])?;
    step(play, FINISH, &[&state["digest"]]).map(drop)
}

/// Returns the frozen state.
fn freeze(play: &mut Play<'_>) -> Result<Answers, String> {
    step(play, "moves:Begin", &[])?;
    step(play, "moves:Freeze", &[])?;
    step(play, "moves:Export", &[])
}

fn step(
    play: &mut Play<'_>,
    function: &str,
    more: &[&serde_json::Value],
) -> Result<Answers, String> {
    let args = |c: &mut Cast| {
        args![c.id(PATIENT)].into_iter().chain(more.iter().copied().cloned()).collect()
    };
    play.by(HOSPITAL).org().once().call(function, args)
}
