//! Records are kept by law and by order, erased, and moved; goals are paid for.

use serde_json::{Value, json};

use super::records::new_record;
use crate::{
    cast::Cast,
    play::{Play, args},
};

const TWO: &str = "the administrators of any two organisations together";
/// How long the campaign lasts.
const CAMPAIGN_SECONDS: i64 = 1800;

fn seat(c: &mut Cast, id: String) -> Value {
    json!({"id": id, "org": c.org("hospital-admin"), "jurisdiction": "DE"})
}

fn policy(id: String) -> Value {
    json!({"id": id, "jurisdiction": "DE", "kind": "imaging", "years": 10, "minorsUntilAge": 28})
}

pub(super) fn keep(play: &mut Play<'_>) -> Result<(), String> {
    play.by("hospital-admin").public(TWO).call("governance:SetSeat", |c| {
        let id = c.new_id("seat");
        args![seat(c, id)]
    })?;
    play.by("visited-admin").call("governance:SetSeat", |c| {
        let id = c.id("seat");
        args![seat(c, id)]
    })?;
    let set = "governance:SetRetentionPolicy";
    play.by("hospital-admin").public(TWO).once().call(set, |c| args![policy(c.new_id("law"))])?;
    play.by("visited-admin").once().call(set, |c| args![policy(c.id("law"))])?;
    play.by("patient")
        .public("policies hold for everybody")
        .call("governance:GetPolicies", |_| args!["", "10"])?;
    play.by("patient")
        .public("policies hold for everybody")
        .call("governance:GetSettings", |c| args![c.org("hospital-admin")])?;
    play.by("hospital-admin")
        .public("each organisation sets its own")
        .call("governance:SetRevision", |c| args!["2", c.commitment()])?;
    play.by("hospital-admin").org().call("records:SetRetention", |c| {
        args![json!({"record": c.id("record"), "kind": "imaging"})]
    })?;
    order(play)?;
    play.by("patient").call("records:Kept", |c| args![c.id("record")])?;
    erase(play)?;
    write(play)?;
    reward(play)
}

/// Regulators may too: they speak for an authority, wherever they are registered.
fn order(play: &mut Play<'_>) -> Result<(), String> {
    play.by("hospital-admin").org().also(&["regulator"]).call("records:Hold", |c| {
        let order = c.commitment();
        c.keep("order", &order);
        args![c.id("record"), order]
    })?;
    play.by("hospital-admin")
        .org()
        .also(&["regulator"])
        .call("records:ReleaseHold", |c| args![c.id("record"), c.id("order")])?;
    Ok(())
}

fn erase(play: &mut Play<'_>) -> Result<(), String> {
    play.by("specialist").call("records:ProveCustody", |c| args![c.id("record"), 1, "TREAT"])?;
    play.by("practitioner")
        .call("records:Add", |c| args![new_record(c, "unwanted record", &[])])?;
    play.by("practitioner").call("records:Authored", |c| args![c.id("unwanted record")])?;
    play.by("practitioner").call("records:Add", |c| args![new_record(c, "spare record", &[])])?;
    play.by("patient").call("records:EraseMany", |c| args![json!([c.id("spare record")])])?;
    play.by("patient").call("records:Erase", |c| args![c.id("unwanted record")])?;
    play.by("patient")
        .public("a tombstone says nothing but that there was a record")
        .free(&["unwanted record"])
        .call("records:Tombstone", |c| args![c.id("unwanted record")])?;
    Ok(())
}

fn write(play: &mut Play<'_>) -> Result<(), String> {
    play.by("patient")
        .own()
        .call("records:GrantWrite", |c| args![c.new_id("write grant"), c.org("specialist")])?;
    play.by("patient").own().call("governance:Permissions", |_| args!["", "10"])?;
    play.by("specialist").org().own().call("records:ListWritable", |_| args!["", "10"])?;
    play.by("specialist")
        .org()
        .free(&["record"])
        .call("records:Written", |c| args![c.id("patient"), json!([c.id("record")])])?;
    play.by("specialist")
        .org()
        .call("records:ListWritten", |c| args![c.id("patient"), "", "10"])?;
    play.by("specialist")
        .public("a caller who may not write only gets the same ids back")
        .free(&["patient", "record"])
        .call("records:Unwritable", |c| args![c.id("patient"), json!([c.id("record")])])?;
    play.by("patient").call("records:RevokeWrite", |c| args![c.org("specialist")])?;
    Ok(())
}

fn reward(play: &mut Play<'_>) -> Result<(), String> {
    play.by("insurer").own().call("governance:StartCampaign", |c| {
        args![json!({"id": c.new_id("campaign"), "terms": c.commitment(),
            "attesters": [c.org("practitioner")], "currency": "CARE", "reward": "5", "rewards": 2,
            "until": c.now + CAMPAIGN_SECONDS})]
    })?;
    play.by("patient")
        .public("campaigns are there to be found")
        .free(&["campaign"])
        .call("governance:Campaign", |c| args![c.id("campaign")])?;
    play.by("practitioner").org().call("governance:AttestGoal", |c| {
        args![json!({"campaign": c.id("campaign"), "patient": c.id("patient"), "number": 0,
                     "evidence": c.commitment()})]
    })?;
    play.by("patient").proof().call("governance:ClaimReward", |c| args![c.id("campaign")])?;
    play.pass(CAMPAIGN_SECONDS)?;
    play.by("insurer").call("governance:EndCampaign", |c| args![c.id("campaign")])?;
    Ok(())
}

/// By the patient, with their new key; nothing of theirs is needed afterwards.
pub(super) fn move_home(play: &mut Play<'_>) -> Result<(), String> {
    play.by("returned").own().call("records:Transfer", |c| args![c.org("visited-admin")])?;
    play.by("visited-admin").org().call("records:AcceptTransfer", |c| args![c.id("patient")])?;
    play.by("visited-admin").org().call("records:MoveOn", |c| args![c.id("patient"), "10"])?;
    play.by("visited-admin")
        .public("it names only hospitals")
        .call("records:Endangered", |_| args!["[]", ""])?;
    Ok(())
}
