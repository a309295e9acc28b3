//! The holders of a home channel exchange a notice, and replace a witness. This comes last.

use crate::{
    cast::Cast,
    play::{Play, args},
};

const PUBLIC: &str =
    "the main channel shows every member who holds a home channel, and who is on it";
const HOSPITAL: &str = "hospital-admin";

pub(in crate::journey) fn replace(play: &mut Play<'_>) -> Result<(), String> {
    play.by("practitioner").public(PUBLIC).call("homes:ListAll", |_| Vec::new())?;
    play.by(HOSPITAL).public(PUBLIC).call("homes:Residents", |c| args![c.org(HOSPITAL), ""])?;
    play.by(HOSPITAL)
        .colleagues(&[HOSPITAL, "insurer-admin", "research-admin"])
        .call("homes:Post", |c| args![c.org(HOSPITAL), "signatures", "[]"])?;
    play.by(HOSPITAL).public(PUBLIC).call("homes:Notices", |c| args![c.org(HOSPITAL)])?;
    let parties = [HOSPITAL, "insurer-admin", "visited-admin"];
    let change =
        |c: &mut Cast| args![c.org(HOSPITAL), c.org("research-admin"), c.org("visited-admin")];
    play.by(HOSPITAL).org().call("homes:ReplaceWitness", change)?;
    for witness in &parties[1..] {
        play.by(witness).colleagues(&parties).call("homes:ReplaceWitness", change)?;
    }
    play.by("visited-admin")
        .org()
        .call("homes:FinishReplacement", |c| args![c.org(HOSPITAL), 0])?;
    Ok(())
}
