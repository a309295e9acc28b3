//! Each hospital opens a home channel and registers a patient for it. This comes last, because it changes what lists answer.

mod witnesses;

use serde_json::json;

use crate::{
    cast::Cast,
    play::{Play, args},
};

const ROUTING: &str = "every client has to find the right channel";

pub(super) fn open(play: &mut Play<'_>) -> Result<(), String> {
    let holders = |c: &mut Cast| {
        args![c.org("hospital-admin"), json!([c.org("insurer-admin"), c.org("research-admin")])]
    };
    for holder in ["hospital-admin", "insurer-admin", "research-admin"] {
        play.by(holder).org().call("homes:Agree", holders)?;
    }
    play.by("hospital-admin")
        .own()
        .call("homes:RegisterPatient", |c| args![c.new_id("resident"), c.commitment()])?;
    play.by("hospital-admin").own().call("homes:RegisterPatients", |c| args![c.new_patients()])?;
    play.by("hospital-admin").own().call("homes:Unrelated", |_| args![json!([])])?;
    play.by("officer")
        .colleagues(&["hospital-admin"])
        .also(&["hospital-admin"])
        .call("office:PublishClosure", |c| {
            args![json!({"patient": c.id("resident"), "isClosed": false})]
        })?;
    super::emergency::end_as_approver(play)?;
    play.by("practitioner").public(ROUTING).call("homes:List", |_| Vec::new())?;
    play.by("practitioner")
        .public(ROUTING)
        .free(&["resident"])
        .call("homes:ChannelOf", |c| args![c.id("resident")])?;
    play.by("practitioner")
        .public(ROUTING)
        .call("homes:Find", |c| args!["record", "0123abcd", c.commitment()])?;
    play.by("practitioner")
        .public(ROUTING)
        .free(&["resident", "record"])
        .call("homes:Lookup", |c| args![c.id("resident"), c.id("record")])?;
    super::moves::begin_and_cancel(play)?;
    witnesses::replace(play)
}
