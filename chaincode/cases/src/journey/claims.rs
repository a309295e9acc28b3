//! A patient is insured, treated, and the insurer is asked to pay.

use std::collections::BTreeSet;

use carecord_health::{
    claims::{
        Claim, Plan, adjudication, facts,
        opening::{self, AuthorisedService, Kind, MemberSecret, Salts},
        outcome::{Accumulators, ClaimLines, EncounterFacts, Line},
        terms::Schedule,
    },
    ids::Id,
};
use serde_json::json;

use super::{DAY, records::new_record};
use crate::{
    cast::{Cast, random_id},
    play::{Answers, Play, args},
};

pub(super) fn id() -> Id {
    Id::new(random_id()).expect("32 hex digits")
}

/// Holds the bytes that a commitment opens to; answers the commitment.
pub(super) fn seal<T: serde::Serialize>(c: &mut Cast, name: &str, kind: Kind, value: &T) -> String {
    let Ok((bytes, commitment)) = opening::seal(kind, value) else { return String::new() };
    c.hold(name, bytes);
    commitment.to_string()
}

fn parsed<T: serde::de::DeserializeOwned>(c: &Cast, name: &str) -> Result<T, String> {
    serde_json::from_slice(&c.held(name)).map_err(|error| format!("{name}: {error}"))
}

fn hold_answers(play: &mut Play<'_>, name: &str, answers: &Answers) {
    for (cast, answer) in play.casts.iter_mut().zip(answers) {
        cast.hold(name, answer.to_string());
    }
}

/// An encounter an hour ago; its facts are held under its name.
fn encounter(c: &mut Cast, name: &str) -> String {
    let person = |part: &str| c.known(part).and_then(Id::new).unwrap_or_else(id);
    let facts = EncounterFacts {
        salt: id(),
        practitioner: person("practitioner"),
        patient: person("patient"),
        from: c.now - 7200,
        until: c.now - 3600,
        channel: None,
    };
    seal(c, name, Kind::Encounter, &facts)
}

pub(super) fn hand_in(play: &mut Play<'_>) -> Result<(), String> {
    insure(play)?;
    treat(play)?;
    submit(play)?;
    flags(play)?;
    decide(play)
}

fn insure(play: &mut Play<'_>) -> Result<(), String> {
    let plan = play.by("insurer").own().call("claims:RegisterPlan", |c| {
        let schedule = Schedule { salt: id(), services: vec![], excluded: vec![] };
        let schedule = seal(c, "schedule", Kind::Schedule, &schedule);
        args![
            json!({"id": c.new_id("plan"), "schedule": schedule, "network": [c.org("patient")],
            "terms": {"currency": "CARE", "deductible": 0, "coinsuranceBps": 2000,
                      "unscheduled": "charge", "filingDays": 365}}),
            json!({"billed": "USD"})
        ]
    })?;
    hold_answers(play, "plan", &plan);
    play.by("insurer").org().free(&["patient"]).call("claims:Enroll", |c| {
        let secret = seal(c, "member", Kind::Member, &MemberSecret { secret: id() });
        let today = c.now / DAY;
        args![json!({"id": c.new_id("enrolment"), "plan": c.id("plan"), "member": c.id("patient"),
                     "secret": secret, "from": today - 30, "until": today + 300})]
    })?;
    play.by("patient").call("consent:Grant", |c| {
        args![json!({"id": c.new_id("payment grant"), "verbs": ["read"], "purposes": ["HPAYMT"],
            "grantee": {"role": "insurer", "org": c.org("insurer")}, "until": c.now + 300 * DAY})]
    })?;
    play.by("insurer")
        .org()
        .also(&["practitioner"])
        .call("claims:CheckEligibility", |c| args![c.id("enrolment")])?;
    Ok(())
}

fn treat(play: &mut Play<'_>) -> Result<(), String> {
    play.by("practitioner").own().free(&["enrolment"]).call("claims:PriorAuth", |c| {
        let service = AuthorisedService { salt: id(), tag: id() };
        let service = seal(c, "service", Kind::Authorisation, &service);
        args![json!({"id": c.new_id("authorisation"), "enrolment": c.id("enrolment"),
                     "service": service})]
    })?;
    play.by("insurer").org().call("claims:DecidePriorAuth", |c| {
        args![c.id("authorisation"), "permit", c.now / DAY + 100]
    })?;
    play.by("insurer")
        .colleagues(&["insurer", "practitioner"])
        .call("claims:Authorisation", |c| args![c.id("authorisation")])?;
    for name in ["encounter", "other encounter"] {
        play.by("practitioner").own().free(&["patient"]).call("claims:SignEncounter", |c| {
            let facts = encounter(c, name);
            args![c.new_id(name), c.id("patient"), facts]
        })?;
    }
    play.by("patient").call("claims:ConfirmEncounter", |c| args![c.id("encounter")])?;
    Ok(())
}

fn submit(play: &mut Play<'_>) -> Result<(), String> {
    play.by("practitioner").call("records:Add", |c| args![new_record(c, "bill", &[])])?;
    let openings = |c: &mut Cast| vec![("claim", c.held("lines")), ("member", c.held("member"))];
    play.by("practitioner")
        .with(openings)
        .call("claims:CheckClaim", |c| args![new_claim(c, &random_id())])?;
    let claim = play.by("practitioner").with(openings).call("claims:Submit", |c| {
        let id = c.new_id("claim");
        args![new_claim(c, &id)]
    })?;
    hold_answers(play, "claim", &claim);
    Ok(())
}

fn new_claim(c: &mut Cast, claim: &str) -> serde_json::Value {
    let line = Line { tag: id(), diagnoses: vec![], charge: 1_000, units: 1, minutes: 0 };
    let today = c.now / DAY;
    let lines = ClaimLines {
        salt: id(),
        from: today,
        until: today,
        lines: vec![line],
        encounter: parsed(c, "encounter").ok(),
    };
    let lines = seal(c, "lines", Kind::Claim, &lines);
    json!({"id": claim, "enrolment": c.id("enrolment"), "record": c.id("bill"),
           "lines": lines, "encounter": c.id("encounter"), "authorisations": [c.id("authorisation")]})
}

fn flags(play: &mut Play<'_>) -> Result<(), String> {
    play.by("insurer")
        .org()
        .with(|c| vec![("claim", c.held("lines")), ("other", c.held("other encounter"))])
        .call("claims:ReportOverlap", |c| args![c.id("claim"), c.id("other encounter")])?;
    play.by("insurer").org().call("claims:ClearFlags", |c| args![c.id("claim")])?;
    play.by("insurer")
        .colleagues(&["insurer", "practitioner"])
        .call("claims:Get", |c| args![c.id("claim")])?;
    play.by("insurer")
        .colleagues(&["insurer", "practitioner"])
        .own()
        .call("claims:Statement", |_| {
            args!["", "10", json!({"states": ["submitted"], "from": 0})]
        })?;
    Ok(())
}

fn decide(play: &mut Play<'_>) -> Result<(), String> {
    let openings = |c: &mut Cast| {
        let salts = json!({"outcome": random_id(), "accumulators": random_id()}).to_string();
        c.hold("salts", salts);
        let services = json!([String::from_utf8_lossy(&c.held("service"))]).to_string();
        vec![
            ("claim", c.held("lines")),
            ("schedule", c.held("schedule")),
            ("salts", c.held("salts")),
            ("authorisations", services.into_bytes()),
        ]
    };
    play.by("insurer").org().with(openings).call("claims:Adjudicate", |c| args![c.id("claim")])?;
    for cast in &mut play.casts {
        hold_outcome(cast)?;
    }
    play.by("insurer").org().call("claims:Decisions", |c| args![c.id("enrolment")])?;
    let carry = |c: &mut Cast| {
        args![
            json!({"enrolment": c.id("enrolment"), "year": 2030, "deductible": 1, "outOfPocket": 2})
        ]
    };
    play.by("insurer").org().call("claims:CarrySums", carry)?;
    play.by("insurer")
        .org()
        .also(&["patient"])
        .call("claims:Carried", |c| args![c.id("enrolment")])?;
    play.by("insurer")
        .org()
        .with(|c| {
            vec![(
                "outcomes",
                json!([String::from_utf8_lossy(&c.held("outcome"))]).to_string().into_bytes(),
            )]
        })
        .call("claims:Remit", |c| {
            args![json!({"id": c.new_id("remittance"), "claims": [c.id("claim")]})]
        })?;
    play.by("insurer").org().call("claims:Remittance", |c| args![c.id("remittance")])?;
    play.by("practitioner").org().call("claims:Appeal", |c| {
        args![json!({"claim": c.id("claim"), "grounds": c.commitment()})]
    })?;
    Ok(())
}

/// What both parties come to by themselves.
fn hold_outcome(c: &mut Cast) -> Result<(), String> {
    let (claim, plan): (Claim, Plan) = (parsed(c, "claim")?, parsed(c, "plan")?);
    let (lines, schedule): (ClaimLines, Schedule) = (parsed(c, "lines")?, parsed(c, "schedule")?);
    let (salts, service): (Salts, AuthorisedService) = (parsed(c, "salts")?, parsed(c, "service")?);
    let nothing = "0".repeat(32);
    let salt = Id::new(nothing).expect("32 hex digits");
    let before = Accumulators { salt, deductible: 0, out_of_pocket: 0 };
    let facts = facts(&claim, &plan, &lines, salts.outcome, BTreeSet::from([service.tag]));
    let terms = adjudication::Plan { terms: &plan.terms, schedule: &schedule };
    let outcome = adjudication::adjudicate(terms, facts, &lines.lines, &before);
    let outcome = outcome.map_err(|error| error.to_string())?;
    seal(c, "outcome", Kind::Outcome, &outcome);
    Ok(())
}
