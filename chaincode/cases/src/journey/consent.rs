//! Patients let others do something, and take it back.

use serde_json::{Value, json};

use super::DAY;
use crate::{
    cast::Cast,
    play::{Play, args},
};

const OWN_RECORDS: &[&str] = &["specialist", "practitioner", "record"];

fn grant(c: &mut Cast, name: &str, to: &str, verbs: &[&str]) -> Value {
    json!({"id": c.new_id(name), "grantee": {"subject": c.id(to)}, "verbs": verbs,
           "purposes": ["TREAT"], "scope": {"records": [c.id("record")]}, "until": c.now + 300 * DAY})
}

pub(super) fn give(play: &mut Play<'_>) -> Result<(), String> {
    // A grant speaks about records of whoever gives it, whatever ids it names.
    play.by("patient")
        .own()
        .free(OWN_RECORDS)
        .call("consent:Grant", |c| args![grant(c, "grant", "specialist", &["read"])])?;
    play.by("patient").call("consent:Grant", |c| {
        let mut grant = grant(c, "forwardable", "practitioner", &["read", "forward"]);
        grant["delegate"] = json!(1);
        args![grant]
    })?;
    play.by("patient").call("consent:Amend", |c| {
        args![json!({"id": c.id("grant"), "until": c.now + 200 * DAY})]
    })?;
    let explain = |c: &mut Cast| args![c.id("record"), c.id("specialist"), "read", "TREAT"];
    play.by("patient").free(&["specialist"]).call("consent:Explain", explain)?;
    play.by("patient").own().call("consent:ListMine", |_| args!["", "10"])?;
    play.by("specialist").own().call("consent:ListForMe", |_| args!["", "10"])?;
    play.by("practitioner")
        .org()
        .free(&["tag"])
        .call("consent:Recipients", |c| args![c.id("patient"), json!([c.id("tag")])])?;
    for function in ["consent:CustodiansFor", "consent:AudienceFor"] {
        play.by("practitioner")
            .org()
            .free(&["tag"])
            .call(function, |c| args![c.id("patient"), json!([c.id("tag")]), c.id("tag")])?;
    }
    for function in
        ["consent:RecipientsOf", "consent:Custodians", "consent:AudienceOf", "consent:HasOwnRules"]
    {
        play.by("patient").call(function, |c| args![c.id("record")])?;
    }
    play.by("patient").denies().call("consent:MayMessage", |c| args![c.id("patient")])?;
    refer(play)?;
    ask(play)?;
    group(play)
}

fn refer(play: &mut Play<'_>) -> Result<(), String> {
    play.by("practitioner").free(&["specialist", "record"]).call("consent:Refer", |c| {
        args![json!({"id": c.new_id("referral"), "grant": c.id("forwardable"),
                     "to": c.id("specialist"), "verbs": ["read"], "purposes": ["TREAT"],
                     "scope": {"records": [c.id("record")]}, "until": c.now + 100 * DAY})]
    })?;
    play.by("practitioner").call("consent:GetReferral", |c| args![c.id("referral")])?;
    play.by("specialist").own().call("consent:ListReferrals", |_| args!["", "10"])?;
    play.by("specialist").call("consent:AcceptReferral", |c| args![c.id("referral")])?;
    play.by("practitioner").call("consent:EndReferral", |c| args![c.id("referral")])?;
    Ok(())
}

fn ask(play: &mut Play<'_>) -> Result<(), String> {
    for (name, function) in [("request", "consent:RequestOnce"), ("unwanted", "consent:Request")] {
        let step = play.by("specialist").own().free(&["patient"]);
        let step = if function.ends_with("Once") { step.idempotent() } else { step };
        step.call(function, move |c| {
            args![json!({"id": c.new_id(name), "patient": c.id("patient"), "verbs": ["read"],
                         "purposes": ["TREAT"], "until": c.now + 100 * DAY})]
        })?;
    }
    play.by("patient").own().call("consent:ListRequests", |_| args!["", "10"])?;
    play.by("patient").call("consent:Approve", |c| args![c.id("request")])?;
    play.by("patient").call("consent:Reject", |c| args![c.id("unwanted")])?;
    Ok(())
}

fn group(play: &mut Play<'_>) -> Result<(), String> {
    play.by("patient")
        .own()
        .free(&["specialist"])
        .call("consent:Link", |c| args![c.new_id("group"), c.id("specialist")])?;
    play.by("patient").own().call("consent:ListLinks", |_| args!["", "10"])?;
    play.by("patient").call("consent:Unlink", |c| args![c.id("group"), c.id("specialist")])?;
    Ok(())
}

pub(super) fn take_back(play: &mut Play<'_>) -> Result<(), String> {
    play.by("patient").call("consent:Keep", |c| args![c.id("grant")])?;
    play.by("patient").call("consent:Revoke", |c| args![c.id("grant")])?;
    play.by("patient").call("consent:RevokeWithoutHome", |c| args![c.id("request")])?;
    play.by("patient")
        .own()
        // The main channel cannot know a circle's grants, so it takes any id that is not one of its own grants.
        .free(&["unwanted"])
        .call("consent:RevokeInCircles", |c| args![c.id("unwanted")])?;
    play.by("patient")
        .own()
        .free(&["researcher"])
        .call("consent:EndAccess", |c| args![c.id("researcher")])?;
    // The guardian is a patient too, and has no key recovery that a suspension would end.
    play.by("hospital-admin").org().call("identity:Suspend", |c| args![c.id("guardian")])?;
    play.by("hospital-admin")
        .org()
        .free(&["researcher"])
        .call("consent:EndAccessFor", |c| args![c.id("guardian"), c.id("researcher")])?;
    play.by("hospital-admin").org().call("identity:Reinstate", |c| args![c.id("guardian")])?;
    Ok(())
}
