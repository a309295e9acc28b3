//! The insurer adopts the earlier claim. A second claim is filed, decided, paid, voided and recovered.

use carecord_health::claims::{
    opening::Kind,
    outcome::{ClaimLines, Line},
};
use serde_json::{Value, json};

use super::{
    DAY,
    claims::{id, seal},
    records::new_record,
};
use crate::{
    cast::{Cast, random_id},
    play::{Fields, Play, args},
};

pub(super) const SIDES: &[&str] = &["insurer", "practitioner"];

pub(super) fn work(play: &mut Play<'_>) -> Result<(), String> {
    cover(play)?;
    adopt(play)?;
    authorise(play)?;
    file(play)?;
    decide(play)?;
    pay(play)?;
    change_prices(play)
}

pub(super) fn keys(c: &mut Cast) -> Fields {
    let patient = c.known("patient").unwrap_or_default();
    vec![("keys", json!([{"patient": patient, "keys": [patient.repeat(2)]}]).to_string().into())]
}

pub(super) fn keys_and(c: &mut Cast, name: &'static str, value: &Value) -> Fields {
    [keys(c), vec![(name, value.to_string().into())]].concat()
}

fn schedule_and(c: &mut Cast, name: &'static str, value: &Value) -> Fields {
    [keys_and(c, name, value), vec![("schedule", c.held("schedule"))]].concat()
}

fn reason(c: &mut Cast) -> Fields {
    keys_and(c, "reason", &json!({"text": "Documents are missing."}))
}

fn patient(c: &mut Cast) -> Vec<Value> {
    args![c.id("patient")]
}

fn filed(c: &mut Cast) -> Vec<Value> {
    args![c.id("filed claim")]
}

fn cover(play: &mut Play<'_>) -> Result<(), String> {
    play.by("insurer")
        .org()
        .also(&["practitioner"])
        .call("claims:PlanDetails", |c| args![c.id("plan")])?;
    play.by("insurer").own().call("claims:Migrate", |_| args![])?;
    play.by("insurer").org().with(keys).call("claims:SetCover", |c| {
        args![json!({"action": "renew", "id": random_id(), "plan": c.id("plan"), "patient": c.id("patient"),
                     "secret": c.commitment(), "from": c.now / DAY - 60, "until": c.now / DAY + 400})]
    })?;
    play.by("insurer").org().call("claims:Members", |c| args![c.id("plan"), "", "10"])?;
    play.by("insurer")
        .colleagues(SIDES)
        .own()
        .free(&["patient"])
        .call("claims:Coverage", patient)?;
    play.by("insurer")
        .colleagues(SIDES)
        .own()
        .free(&["patient"])
        .with(keys)
        .call("claims:Benefits", |c| args![c.id("patient"), c.now / DAY])?;
    play.by("insurer").org().own().call("claims:Reviews", |_| args!["", "10"])?;
    play.by("insurer").org().with(keys).call("claims:Review", patient)?;
    play.by("insurer")
        .org()
        .with(|c| keys_and(c, "account", &json!({"memberNumber": "M-1"})))
        .call("claims:UpdateAccount", patient)?;
    for function in ["claims:Account", "claims:Family", "claims:Unlink"] {
        play.by("insurer").org().with(keys).call(function, patient)?;
    }
    play.by("insurer")
        .org()
        .own()
        .with(|c| keys_and(c, "groups", &json!([])))
        .call("claims:Usage", |_| args![])?;
    Ok(())
}

fn adopt(play: &mut Play<'_>) -> Result<(), String> {
    play.by("insurer").org().own().free(&["patient"]).call("claims:Unadopted", patient)?;
    play.by("insurer")
        .org()
        .with(|c| schedule_and(c, "evidence", &json!([])))
        .call("claims:Replay", |c| args![c.id("patient"), c.id("plan"), "USD"])?;
    let adoption = |c: &mut Cast| {
        let outcome: Value = serde_json::from_slice(&c.held("outcome")).unwrap_or_default();
        let adoption = json!({"claim": c.known("claim"), "currency": "USD", "authorised": [],
            "lines": String::from_utf8_lossy(&c.held("lines")), "outcomes": [outcome]});
        schedule_and(c, "adoption", &adoption)
    };
    play.by("insurer").org().with(adoption).call("claims:Adopt", |c| args![c.id("claim")])?;
    let adjustment = |c: &mut Cast| {
        let adjustment = json!({"plan": c.known("plan"), "day": c.now / DAY, "currency": "USD",
            "deductible": 0, "outOfPocket": 1, "replacesLost": false});
        keys_and(c, "adjustment", &adjustment)
    };
    play.by("insurer").org().with(adjustment).call("claims:AdjustAccumulators", patient)?;
    Ok(())
}

fn authorise(play: &mut Play<'_>) -> Result<(), String> {
    play.by("practitioner").also(&["practitioner"]).call("claims:RequestAuthorisation", |c| {
        args![
            json!({"id": c.new_id("scan request"), "plan": c.id("plan"), "patient": c.id("patient"),
                     "service": c.commitment(), "units": 1})
        ]
    })?;
    play.by("insurer").org().call("claims:AnswerAuthorisation", |c| {
        args![json!({"id": c.id("scan request"), "decision": "permit"})]
    })?;
    play.by("insurer")
        .colleagues(SIDES)
        .call("claims:WithdrawAuthorisation", |c| args![c.id("scan request"), c.now / DAY])?;
    play.by("insurer")
        .colleagues(SIDES)
        .own()
        .free(&["patient"])
        .with(keys)
        .call("claims:Authorisations", |c| args![c.id("patient"), "", "10"])?;
    Ok(())
}

fn file(play: &mut Play<'_>) -> Result<(), String> {
    play.by("hospital-admin")
        .org()
        .call("claims:SetPayee", |c| args![json!({"payee": c.id("practitioner")})])?;
    play.by("practitioner")
        .colleagues(&["practitioner", "hospital-admin"])
        .own()
        .call("claims:Payees", |_| args![])?;
    play.by("practitioner").call("records:Add", |c| args![new_record(c, "filed bill", &[])])?;
    let new = |c: &mut Cast| {
        args![
            json!({"id": random_id(), "plan": c.id("plan"), "patient": c.id("patient"), "record": c.id("filed bill")})
        ]
    };
    play.by("practitioner").org().with(filing).call("claims:CheckFiling", new)?;
    let answers = play.by("practitioner").org().with(filing).call("claims:File", new)?;
    play.note("filed claim", &answers, "/claim/id")
}

fn filing(c: &mut Cast) -> Fields {
    let (day, line) =
        (c.now / DAY, Line { tag: id(), diagnoses: vec![], charge: 10, units: 1, minutes: 0 });
    let lines =
        ClaimLines { salt: id(), from: day, until: day, lines: vec![line], encounter: None };
    seal(c, "filed lines", Kind::Claim, &lines);
    let filing = json!({"action": "original", "number": "N-1", "aliases": [], "replaces": [],
        "currency": "USD", "payMember": false, "providers": [], "authorised": [],
        "lines": [{"sequence": 1, "modifiers": [], "from": day, "until": day}]});
    [schedule_and(c, "filing", &filing), vec![("claim", c.held("filed lines"))]].concat()
}

fn decide(play: &mut Play<'_>) -> Result<(), String> {
    for function in ["claims:Pend", "claims:Deny", "claims:Reopen", "claims:Release"] {
        play.by("insurer").org().with(reason).call(function, filed)?;
    }
    play.by("insurer").org().with(keys).call("claims:Preview", filed)?;
    play.by("insurer")
        .org()
        .with(keys)
        .call("claims:Decide", |c| args![c.id("filed claim"), ""])?;
    play.by("insurer").call("claims:ClearFlags", filed)?;
    play.by("patient").colleagues(SIDES).with(keys).call("claims:Explanation", filed)?;
    play.by("patient").colleagues(SIDES).with(keys).call("claims:Breakdown", filed)?;
    play.by("patient").colleagues(SIDES).call("claims:ClaimEntry", filed)?;
    play.by("insurer")
        .colleagues(SIDES)
        .own()
        .free(&["patient"])
        .call("claims:Claims", |c| args!["", "10", json!({"patient": c.id("patient")})])?;
    play.by("practitioner")
        .colleagues(SIDES)
        .own()
        .with(|c| keys_and(c, "number", &json!("N-1")))
        .call("claims:FindClaims", |_| args![])?;
    Ok(())
}

fn payment(c: &mut Cast, id: &str) -> Vec<Value> {
    args![json!({"id": id, "plan": c.id("plan"), "payee": c.id("practitioner"),
                 "claims": [c.id("filed claim")], "offsetPlans": []})]
}

fn pay(play: &mut Play<'_>) -> Result<(), String> {
    play.by("insurer")
        .org()
        .with(keys)
        .call("claims:PreviewPayment", |c| payment(c, &random_id()))?;
    play.by("insurer").org().with(keys).call("claims:Pay", |c| {
        let id = c.new_id("claim payment");
        payment(c, &id)
    })?;
    for function in ["claims:RemittanceAdvice", "claims:RemittedServices"] {
        play.by("practitioner")
            .colleagues(SIDES)
            .not(&["patient"])
            .with(keys)
            .call(function, |c| args![c.id("claim payment")])?;
    }
    play.by("practitioner").colleagues(SIDES).with(reason).call("claims:Void", filed)?;
    play.by("insurer").with(keys).call("claims:Pay", |c| payment(c, &random_id()))?;
    for function in ["claims:Remittances", "claims:Overpayments"] {
        play.by("insurer").colleagues(SIDES).own().call(function, |_| args!["", "10"])?;
    }
    play.by("insurer").org().call("claims:RecordRefund", |c| {
        args![json!({"id": c.new_id("refund"), "plan": c.id("plan"), "payee": c.id("practitioner"), "amount": 8})]
    })?;
    Ok(())
}

fn change_prices(play: &mut Play<'_>) -> Result<(), String> {
    play.by("insurer")
        .own()
        .with(|_| vec![("codes", b"[]".to_vec())])
        .call("claims:CheckCodes", |_| args![])?;
    play.by("insurer")
        .org()
        .with(|c| vec![("schedule", c.held("schedule")), ("prices", b"[]".to_vec())])
        .call("claims:SetPrices", |c| args![c.id("plan")])?;
    Ok(())
}
