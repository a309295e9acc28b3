//! Under an external plan, a member shows a card, and the insurer's own system decides and pays a claim.

use carecord_health::claims::{
    opening::Kind,
    outcome::{ClaimLines, Line},
    terms::Schedule,
};
use serde_json::{Value, json};

use super::{
    DAY,
    claims::{id, seal},
    member_accounts::{SIDES, keys, keys_and},
    records::new_record,
};
use crate::{
    cast::{Cast, random_id},
    play::{Fields, Play, args},
};

/// The member's other plan begins later.
const DAYS_AGO: i64 = 150;

pub(super) fn work(play: &mut Play<'_>) -> Result<(), String> {
    insure(play)?;
    decide(play)?;
    pay(play)
}

fn insure(play: &mut Play<'_>) -> Result<(), String> {
    play.by("insurer").own().call("claims:RegisterExternalPlan", |cast| {
        let schedule = Schedule { salt: id(), services: vec![], excluded: vec![] };
        let schedule = seal(cast, "external schedule", Kind::Schedule, &schedule);
        let terms = json!({"currency": "USD", "deductible": 0, "coinsuranceBps": 0, "unscheduled": "charge", "filingDays": 365});
        let plan = json!({"id": cast.new_id("external plan"), "schedule": schedule, "network": [cast.org("patient")], "terms": terms});
        args![plan, json!({"billed": "USD"})]
    })?;
    let sealed = "ab".repeat(32);
    play.by("practitioner").org().call("claims:PresentCard", |cast| {
        args![cast.id("external plan"), cast.id("patient"), sealed]
    })?;
    play.by("insurer").org().own().call("claims:PresentedCards", |_| args!["", "10"])?;
    play.by("insurer").org().free(&["patient"]).call("claims:RemoveCard", |cast| {
        args![json!({"plan": cast.id("external plan"), "patient": cast.id("patient"), "sealed": sealed})]
    })?;
    play.by("insurer").org().call("claims:SetPeriods", |cast| {
        let day = cast.now / DAY - DAYS_AGO;
        args![json!({"id": random_id(), "plan": cast.id("external plan"), "patient": cast.id("patient"),
                     "secret": cast.commitment(), "periods": [{"from": day, "until": day}]})]
    })?;
    play.by("insurer")
        .org()
        .with(|cast| keys_and(cast, "statement", &json!({"services": []})))
        .call("claims:StateBenefits", |cast| {
            args![cast.id("external plan"), cast.id("patient"), cast.now]
        })?;
    play.by("insurer").colleagues(SIDES).with(keys).call("claims:DeskBenefits", |cast| {
        args![cast.id("external plan"), cast.id("patient"), cast.now / DAY]
    })?;
    play.by("insurer").org().own().call("claims:OpenAuthorisations", |_| args!["", "10"])?;
    Ok(())
}

fn filing(cast: &mut Cast) -> Fields {
    let day = cast.now / DAY - DAYS_AGO;
    let line = Line { tag: id(), diagnoses: vec![], charge: 10, units: 1, minutes: 0 };
    let lines =
        ClaimLines { salt: id(), from: day, until: day, lines: vec![line], encounter: None };
    seal(cast, "external lines", Kind::Claim, &lines);
    let filing = json!({"action": "original", "number": "N-2", "aliases": [], "replaces": [],
        "currency": "USD", "payMember": false, "providers": [], "authorised": [],
        "lines": [{"sequence": 1, "modifiers": [], "from": day, "until": day}]});
    let sealed =
        vec![("schedule", cast.held("external schedule")), ("claim", cast.held("external lines"))];
    [keys_and(cast, "filing", &filing), sealed].concat()
}

fn decide(play: &mut Play<'_>) -> Result<(), String> {
    play.by("practitioner")
        .call("records:Add", |cast| args![new_record(cast, "external bill", &[])])?;
    let answers = play.by("practitioner").with(filing).call("claims:File", |cast| {
        args![json!({"id": random_id(), "plan": cast.id("external plan"), "patient": cast.id("patient"),
                     "record": cast.id("external bill")})]
    })?;
    play.note("external claim", &answers, "/claim/id")?;
    play.by("insurer")
        .org()
        .with(|cast| {
            keys_and(
                cast,
                "decision",
                &json!({"lines": [{"paid": 10, "adjustments": [], "remarks": []}]}),
            )
        })
        .call("claims:StateDecision", |cast| args![cast.id("external claim"), 1, 0])?;
    play.by("patient")
        .colleagues(SIDES)
        .with(keys)
        .call("claims:ClaimFacts", |cast| args![cast.id("external claim")])?;
    Ok(())
}

fn payment(cast: &mut Cast) -> Vec<Value> {
    args![cast.id("external payment")]
}

fn pay(play: &mut Play<'_>) -> Result<(), String> {
    play.by("insurer").org().with(keys).call("claims:RecordPayment", |cast| {
        args![json!({"id": cast.new_id("external payment"), "plan": cast.id("external plan"), "payee": cast.id("practitioner"),
                     "claims": [cast.id("external claim")], "reference": "WIRE-1", "offsetPlans": []})]
    })?;
    play.by("practitioner")
        .colleagues(SIDES)
        .not(&["patient"])
        .with(keys)
        .call("claims:RemittedDecisions", payment)?;
    play.by("insurer").org().own().call("claims:UnsentPayments", |_| args!["", "10"])?;
    play.by("insurer").org().call("claims:MarkPaymentSent", payment)?;
    Ok(())
}
