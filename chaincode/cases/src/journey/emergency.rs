//! The glass is broken and the use reviewed.

use serde_json::json;

use crate::play::{Play, args};

pub(super) fn break_glass(play: &mut Play<'_>) -> Result<(), String> {
    play.by("patient").own().free(&["tag"]).call("consent:SetEmergency", |c| {
        args![json!({"mode": "allow", "summary": [c.id("tag")]})]
    })?;
    play.by("specialist")
        .public("whoever two organisations named, for any patient who allows it")
        .not(&["practitioner"])
        .free(&["patient"])
        .call("consent:BreakGlass", |c| {
            args![json!({"id": c.new_id("emergency"), "patient": c.id("patient"),
                         "reason": c.commitment(), "full": false})]
        })?;
    play.by("auditor").org().call("consent:GetEmergency", |c| args![c.id("emergency")])?;
    play.by("auditor")
        .org()
        .call("consent:ReviewBreakGlass", |c| args![c.id("emergency"), "justified"])?;
    play.by("patient")
        .public("that a review is missing is for all to see")
        .free(&["specialist"])
        .call("consent:Overdue", |c| args![c.id("specialist")])?;
    play.by("auditor")
        .public("every reviewer adds up a practitioner's uses, and gets only their times")
        .free(&["specialist"])
        .call("consent:EmergencyUses", |c| args![c.id("specialist")])?;
    Ok(())
}

/// The practitioner stands for the hospital's reader, and for the clinician who reads its copy.
pub(super) fn keep_downtime_copy(play: &mut Play<'_>) -> Result<(), String> {
    let reader = |c: &mut crate::cast::Cast| args![c.id("practitioner")];
    let patient = |c: &mut crate::cast::Cast| args![c.id("patient")];
    play.by("hospital-admin").org().call("identity:NameDowntimeReader", reader)?;
    play.by("insurer-admin")
        .public("any organisation but the reader's approves")
        .not(&["hospital-admin"])
        .free(&["practitioner"])
        .call("identity:ApproveDowntimeReader", reader)?;
    play.by("practitioner")
        .public("who may break the glass is known to all")
        .call("identity:ListDesignations", |c| args![c.org("practitioner"), "", 10])?;
    play.by("practitioner").own().call("appointments:ListExpected", |c| args![0, c.now, "", 10])?;
    play.by("practitioner").call("consent:KeepDowntimeCopy", patient)?;
    play.by("practitioner").call("records:DowntimeSummary", patient)?;
    play.by("patient").own().call("consent:ListDowntimeCopies", |_| args![])?;
    play.by("practitioner").free(&["patient"]).call("consent:ReportDowntimeReading", |c| {
        args![json!({"id": c.new_id("reading"), "patient": c.id("patient"),
                     "clinician": c.id("practitioner"), "reason": c.commitment(), "at": c.now - 60})]
    })?;
    play.by("practitioner").call("consent:EndDowntimeCopy", patient).map(drop)
}

fn designate(play: &mut Play<'_>, approver: &'static str) -> Result<(), String> {
    play.by("visited-admin").call("identity:NameEmergency", |c| args![c.id("specialist")])?;
    play.by(approver).call("identity:ApproveEmergency", |c| args![c.id("specialist")]).map(drop)
}

/// An unjustified use on a home channel ends the designation on the main channel.
pub(super) fn misuse(play: &mut Play<'_>) -> Result<(), String> {
    designate(play, "insurer-admin")?;
    play.by("specialist").call("consent:BreakGlass", |c| {
        args![json!({"id": c.new_id("misuse"), "patient": c.id("patient"), "reason": c.commitment(), "full": true})]
    })?;
    play.by("auditor")
        .once()
        .call("consent:ReviewBreakGlass", |c| args![c.id("misuse"), "unjustified"])?;
    for is_done in [false, false, true] {
        let [answer, _] = play
            .by("auditor")
            .org()
            .once()
            .call("identity:ApplyReview", |c| args![c.id("specialist")])?;
        if answer != is_done {
            return Err(format!("identity:ApplyReview returned {answer}"));
        }
    }
    Ok(())
}

/// The approving organisation's auditor needs no proof. Other auditors are tried in [`misuse`], where home channels have ledgers.
pub(super) fn end_as_approver(play: &mut Play<'_>) -> Result<(), String> {
    designate(play, "hospital-admin")?;
    play.by("auditor")
        .also(&["auditor"])
        .free(&["specialist"])
        .call("identity:ApplyReview", |c| args![c.id("specialist")])
        .map(drop)
}
