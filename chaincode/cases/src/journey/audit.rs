//! The trail is read: by patients, by who acted, and by auditors whom somebody lets.

use serde_json::{Value, json};

use super::DAY;
use crate::{
    cast::Cast,
    play::{Play, args},
};

/// Lets the cast's auditor read from now on.
fn mandate(c: &mut Cast, name: &str) -> Value {
    json!({"id": c.new_id(name), "auditor": c.id("auditor"), "purpose": "HOPERAT",
           "since": c.now, "until": c.now + 30 * DAY})
}

pub(super) fn read(play: &mut Play<'_>) -> Result<(), String> {
    let mine = play.by("patient").own().call("audit:ListMine", |_| args!["", "10"])?;
    play.by("patient").own().call("audit:ListMineLatest", |_| args!["", "10"])?;
    play.by("patient").own().call("audit:ListActions", |_| args!["newestFirst", "", "10"])?;
    play.note("transaction", &mine, "/items/0/tx")?;
    play.note("object", &mine, "/items/0/object")?;
    play.by("patient").call("audit:Get", |c| args![c.id("transaction"), c.id("object")])?;
    play.by("practitioner").own().call("audit:ListMyActs", |_| args!["", "10"])?;
    by_a_patients_mandate(play)?;
    by_two_organisations(play)
}

fn by_a_patients_mandate(play: &mut Play<'_>) -> Result<(), String> {
    // Regulators give another kind, below.
    play.by("patient")
        .own()
        .also(&["regulator"])
        .free(&["auditor"])
        .call("audit:Mandate", |c| args![mandate(c, "mandate")])?;
    play.by("auditor").own().call("audit:ListMandates", |_| args!["", "10"])?;
    play.by("auditor").call("audit:ListForAuditor", |c| args![c.id("mandate"), "", "10"])?;
    play.by("auditor").call("audit:ListActionsForAuditor", |c| args![c.id("mandate"), "", "10"])?;
    play.by("patient").call("audit:EndMandate", |c| args![c.id("mandate")])?;
    Ok(())
}

fn by_two_organisations(play: &mut Play<'_>) -> Result<(), String> {
    play.by("regulator").call("audit:Mandate", |c| {
        let mut mandate = mandate(c, "inquiry");
        mandate["org"] = json!(c.org("practitioner"));
        args![mandate]
    })?;
    play.by("visited-admin")
        .public("any organisation but the regulator's may be the second one")
        .not(&["hospital-admin"])
        .call("audit:ApproveMandate", |c| args![c.id("inquiry")])?;
    play.by("hospital-admin")
        .public("each member votes for itself")
        .call("audit:NameRegulator", |c| args![c.org("regulator"), "deny"])?;
    Ok(())
}
