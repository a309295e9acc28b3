//! Records are written, opened and withdrawn.

use serde_json::{Value, json};

use crate::{
    cast::Cast,
    play::{Play, args},
};

/// The argument of `records:Add` for the patient; `tags` are names of ids.
pub(super) fn new_record(c: &mut Cast, name: &str, tags: &[&str]) -> Value {
    let tags: Vec<String> = tags.iter().map(|tag| c.id(tag)).collect();
    json!({"id": c.new_id(name), "patient": c.id("patient"), "cid": c.cid(), "size": 1000,
           "suite": 1, "dataKey": c.new_id("data key"), "commitment": c.commitment(), "tags": tags})
}

pub(super) fn write(play: &mut Play<'_>) -> Result<(), String> {
    play.by("practitioner").org().free(&["tag"]).call("records:Add", |c| {
        c.new_id("tag");
        args![new_record(c, "record", &["tag"])]
    })?;
    play.by("practitioner").call("records:Add", |c| args![new_record(c, "mistake", &[])])?;
    play.by("practitioner").call("records:AddVersion", |c| {
        args![json!({"id": c.id("record"), "version": 2, "cid": c.cid(), "size": 1000, "suite": 1,
                     "dataKey": c.new_id("data key"), "commitment": c.commitment()})]
    })?;
    play.by("practitioner").call("records:Add", |c| args![new_record(c, "excerpt", &[])])?;
    play.by("practitioner").call("records:Derive", |c| args![c.id("excerpt"), c.id("mistake")])?;
    play.by("practitioner").call("records:Retract", |c| args![c.id("mistake")])?;
    for function in ["records:RequestWithdrawal", "records:Withdraw"] {
        play.by("practitioner")
            .colleagues(&["hospital-admin"])
            .call(function, |c| args![c.id("mistake")])?;
    }
    for function in ["records:Hide", "records:Unhide"] {
        play.by("patient").call(function, |c| args![c.id("record")])?;
    }
    play.by("patient").own().call("records:ListMine", |_| args!["", "10"])?;
    Ok(())
}

/// By the specialist, whom the patient lets read.
pub(super) fn open(play: &mut Play<'_>) -> Result<(), String> {
    let record = |c: &mut Cast| args![c.id("record"), "TREAT"];
    play.by("specialist").denies().call("records:Open", record)?;
    play.by("specialist").denies().call("records:OpenAndGet", record)?;
    play.by("specialist")
        .denies()
        .call("records:OpenToPass", |c| args![c.id("record"), "TREAT", "a".repeat(32)])?;
    let many = |c: &mut Cast| args![c.id("patient"), json!([c.id("record")]), "TREAT"];
    play.by("specialist").denies().call("records:OpenMany", many)?;
    let list = |c: &mut Cast| args![c.id("patient"), "TREAT"];
    play.by("specialist").denies().call("records:Browse", list)?;
    play.by("patient").call("records:OpenMine", |c| args![json!([c.id("record")])])?;
    play.by("patient").call("records:OpenMineToPass", |c| args![json!([c.id("record")])])?;
    let specialist = |c: &mut Cast| args![c.id("specialist"), "", "10"];
    play.by("patient").own().free(&["specialist"]).call("records:ListClosedTo", specialist)?;
    play.by("specialist").denies().call("consent:Check", record)?;
    play.by("specialist").call("records:Get", record)?;
    play.by("specialist").call("records:History", record)?;
    play.by("specialist").call("records:IsByOwner", |c| args![c.id("record"), "1", "TREAT"])?;
    play.by("specialist")
        .public("each practitioner sets their own")
        .call("records:SetFeed", |_| args!["Wards", "60"])?;
    play.by("specialist").call("records:GetFeed", |c| args![c.id("record"), "Wards", "TREAT"])?;
    play.by("specialist").own().call("records:ListForMe", |_| args!["TREAT", "", "10"])?;
    play.by("specialist").own().call("records:ListCharts", |_| args!["TREAT", "", "10"])?;
    play.by("specialist")
        .own()
        .call("records:ListRecentCharts", |_| args!["TREAT", "0", "", "10"])?;
    screen(play)
}

fn screen(play: &mut Play<'_>) -> Result<(), String> {
    let own = "each patient sets their own";
    play.by("patient").public(own).call("records:StartScreening", |_| args![])?;
    play.by("patient").own().call("records:ListUnscreened", |_| args!["", "10"])?;
    play.by("specialist").own().call("records:ListWithholding", |_| args!["TREAT", "", "10"])?;
    play.by("specialist")
        .public("a caller without a grant is told that nothing is screened")
        .free(&["patient"])
        .call("records:GetScreening", |c| args![c.id("patient"), "TREAT"])?;
    play.by("patient").call("records:ReleaseScreened", |c| {
        args![json!([{"id": c.id("record"), "version": 2}])]
    })?;
    play.by("patient").public(own).call("records:StopScreening", |_| args![])?;
    Ok(())
}
