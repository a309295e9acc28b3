//! Relations between people: guardians, lost keys, who vouches for whom, who is found where.

use serde_json::json;

use super::DAY;
use crate::{
    cast::Cast,
    play::{Play, args},
    signing::registration,
};

const OTHERS: &str = "any organisation but the one that it is about";

pub(super) fn relate(play: &mut Play<'_>) -> Result<(), String> {
    guard(play)?;
    lose_keys(play)?;
    vouch(play)?;
    play.by("hospital-admin")
        .org()
        .call("identity:SetContact", |c| args![c.id("patient"), c.commitment()])?;
    play.by("hospital-admin")
        .public("administrators route people to their homes")
        .call("identity:Locate", |c| args![c.commitment()])?;
    confirm(play)
}

fn confirm(play: &mut Play<'_>) -> Result<(), String> {
    const ANY_HOSPITAL: &str = "each hospital writes only its own confirmation";
    play.by("hospital-admin")
        .public(ANY_HOSPITAL)
        .free(&["patient"])
        .call("identity:ConfirmPatient", |c| args![c.id("patient"), c.commitment()])?;
    play.by("patient")
        .public("the answer leaves out patients who do not permit the caller")
        .free(&["patient"])
        .call("identity:Confirmations", |c| args![[c.id("patient")]])?;
    play.by("hospital-admin")
        .public(ANY_HOSPITAL)
        .free(&["patient"])
        .call("identity:UnconfirmPatient", |c| args![c.id("patient")])?;
    play.by("hospital-admin")
        .org()
        .own()
        .call("identity:RecordSignOuts", |c| args![[c.commitment()]])?;
    Ok(())
}

fn guard(play: &mut Play<'_>) -> Result<(), String> {
    play.by("hospital-admin").org().free(&["guardian"]).call("identity:AddGuardian", |c| {
        args![json!({"id": c.new_id("guardianship"), "patient": c.id("patient"),
                     "guardian": c.id("guardian"), "basis": "court", "evidence": c.commitment(),
                     "powers": ["consent"], "untilDay": c.now / DAY + 300})]
    })?;
    let both = |c: &mut Cast| args![c.id("patient"), c.id("guardian")];
    play.by("visited-admin")
        .public(OTHERS)
        .not(&["hospital-admin"])
        .call("identity:ApproveGuardian", both)?;
    let accepted =
        play.by("guardian").call("identity:AcceptGuardian", |c| args![c.id("patient")])?;
    play.by("guardian").call("identity:ProveGuardianship", |c| args![accepted[c.side]])?;
    play.by("guardian").own().call("identity:Wards", |_| args![])?;
    play.by("guardian")
        .colleagues(&["hospital-admin"])
        .also(&["hospital-admin"])
        .call("identity:Guardians", |c| args![c.id("patient")])?;
    play.by("guardian").call("identity:ActFor", |c| {
        args![c.id("patient"), json!({"function": "consent:ListMine", "args": ["", "10"]})]
    })?;
    let preset = json!({"mode": "allow", "summary": []}).to_string();
    play.by("guardian").call("identity:ActFor", |c| {
        args![c.id("patient"), json!({"function": "consent:SetEmergency", "args": [preset]})]
    })?;
    play.by("hospital-admin")
        .colleagues(&["hospital-admin", "visited-admin"])
        .call("identity:EndGuardian", both)?;
    Ok(())
}

/// The patient loses theirs; the guardian does not, and says so.
fn lose_keys(play: &mut Play<'_>) -> Result<(), String> {
    let contacts = ["practitioner", "specialist"];
    play.by("patient").own().free(&contacts).call("identity:SetRecovery", move |c| {
        args![json!({"contacts": contacts.map(|part| c.id(part)), "needed": 2})]
    })?;
    let lost = |c: &mut Cast| args![c.id("patient"), c.key_hash("returned")];
    play.by("hospital-admin").org().call("identity:StartRecovery", lost)?;
    for contact in contacts {
        play.by(contact).call("identity:VoteRecovery", lost)?;
    }
    play.by("visited-admin")
        .public(OTHERS)
        .not(&["hospital-admin"])
        .call("identity:ApproveRecovery", lost)?;
    play.by("practitioner")
        .colleagues(&["hospital-admin"])
        .also(&["hospital-admin"])
        .call("identity:GetRecovery", |c| args![c.id("patient")])?;
    play.by("guardian").own().call("identity:SetRecovery", move |c| {
        args![json!({"contacts": contacts.map(|part| c.id(part)), "needed": 2})]
    })?;
    play.by("hospital-admin")
        .call("identity:StartRecovery", |c| args![c.id("guardian"), c.commitment()])?;
    play.by("guardian").own().call("identity:VetoRecovery", |_| args![])?;
    Ok(())
}

fn vouch(play: &mut Play<'_>) -> Result<(), String> {
    play.by("patient").own().free(&["practitioner"]).call("identity:AskVerification", |c| {
        args![json!({"id": c.new_id("verification"), "provider": c.id("practitioner"),
                     "fact": "licence", "amount": "10", "until": c.now + DAY})]
    })?;
    play.by("visited-admin").public(OTHERS).not(&["hospital-admin"]).free(&["practitioner"]).call(
        "identity:AttestProvider",
        |c| {
            args![json!({"provider": c.id("practitioner"), "fact": "licence",
                         "commitment": c.commitment(), "until": c.now + 300 * DAY,
                         "payTo": c.id("specialist")})]
        },
    )?;
    play.by("insurer-admin")
        .public("every organisation may contradict another")
        .call("identity:DisputeAttestation", |c| {
            args![c.id("practitioner"), "licence", c.org("visited-admin")]
        })?;
    play.by("patient")
        .public("the directory is for all to read")
        .call("identity:Directory", |_| args!["", "10"])?;
    Ok(())
}

/// Days later: the reward is shared, and the patient has a new key.
pub(super) fn return_home(play: &mut Play<'_>) -> Result<(), String> {
    play.pass(carecord_health::identity::WAIT_SECONDS)?;
    play.by("patient")
        .public("whoever likes shares a reward whose time is over")
        .free(&["verification"])
        .call("identity:SettleVerification", |c| args![c.id("verification")])?;
    play.by("returned").call("identity:ConfirmRecovery", |c| args![c.id("patient")])?;
    play.by("returned").call("identity:FinishRecovery", |c| {
        let id = c.id("patient");
        let before = c.known("patient key").map(str::to_owned);
        let Ok(who) = c.actor("returned") else { return vec![] };
        let mut who = who.clone();
        who.id.clone_from(&id);
        let (new, _) = registration(&who, 2, before.as_deref());
        args![id, new]
    })?;
    Ok(())
}
