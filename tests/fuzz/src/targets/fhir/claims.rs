//! Claims become submissions and invoices under a plan's tariff.

use std::sync::LazyLock;

use bytes::Bytes;
use carecord_health::claims::outcome::{CODES_MAX, DIAGNOSES_MAX, LINES_MAX, UNITS_MAX};
use carecord_health::claims::terms::{AMOUNT_MAX, Schedule, Service as Rule, tag};
use carecord_sdk::fhir::amount::Currency;
use carecord_sdk::fhir::claim::{
    Action, Filed, Invoice, Payee, Tariff, billing, filed, select_insurer,
};
use carecord_sdk::fhir::read::Document;
use serde_json::Value;

use crate::world::taken;

const SEEDS: &str = include_str!("../../../seeds/claims.ndjson");
const KEY: [u8; 32] = [1; 32];

static TARIFF: LazyLock<Tariff> = LazyLock::new(|| {
    let rule = |(code, authorisation)| Rule {
        tag: tag(&KEY, code),
        allowed: 500,
        copay: 0,
        deductible: true,
        authorisation,
        excluded: false,
    };
    let mut services = [("urn:s|1", false), ("urn:s|2", true)].map(rule).to_vec();
    services.sort_by(|a, b| a.tag.cmp(&b.tag));
    let schedule = Schedule { salt: super::id(1), services, excluded: vec![tag(&KEY, "urn:s|9")] };
    Tariff { currency: Currency::in_hundredths("USD"), schedule, tag_key: KEY }
});

pub(super) fn read(file: &Bytes) -> Option<()> {
    taken(billing(str::from_utf8(file).ok()?));
    let document = taken(Document::read(file))?;
    let claims = filed(&document);
    taken(select_insurer(&claims, &[]));
    let invoices: Vec<Invoice> = claims.iter().filter_map(invoice).collect();
    let alone =
        serde_json::from_slice::<Value>(file).ok().filter(|it| it["resourceType"] == "Claim");
    if let (Some(claim), [invoice]) = (alone, &invoices[..]) {
        asks_what_is_written(invoice, &claim);
    }
    invoices.first().map(drop)
}

/// Only a plain claim is also read as an invoice, and then with the same charges.
fn invoice(claim: &Filed<'_>) -> Option<Invoice> {
    let _ = (claim.name(), taken(claim.whose()), taken(claim.requested_services(&TARIFF)));
    let to_authorise = taken(claim.to_authorise(&TARIFF));
    let plain = taken(claim.invoice(&TARIFF)).inspect(|it| check(it, to_authorise.as_deref()));
    let Some(submission) = taken(claim.submission(&TARIFF)) else { return plain };
    let (invoice, action) = (submission.invoice(), submission.action);
    let charged = |of: &Invoice| of.services.iter().map(|it| it.charge).sum::<u64>();
    let is_plain = (action, submission.payee, submission.other_payer)
        == (Action::Original, Payee::Provider, None);
    assert_eq!(plain.as_ref().map(charged), is_plain.then(|| charged(&invoice)));
    assert!(
        !submission.number.is_empty() && submission.services.iter().all(|it| it.from <= it.until)
    );
    assert!(
        submission
            .other_payer
            .is_none_or(|it| it.paid + it.remaining.unwrap_or(0) <= charged(&invoice))
    );
    (action != Action::Void).then_some(invoice).inspect(|it| check(it, to_authorise.as_deref()))
}

/// What is accepted is within the contract's limits, and hides no code that needs authorisation.
fn check(invoice: &Invoice, to_authorise: Option<&[String]>) {
    assert!(invoice.from <= invoice.until && (1..=LINES_MAX).contains(&invoice.services.len()));
    for service in &invoice.services {
        assert!(service.charge <= AMOUNT_MAX && (1..=UNITS_MAX).contains(&service.units));
        assert!((1..=CODES_MAX).contains(&service.codes.len()));
        assert!(service.diagnoses.len() <= DIAGNOSES_MAX);
    }
    for code in to_authorise.expect("what can be paid can be authorised") {
        assert!(invoice.services.iter().any(|service| service.codes.contains(code)), "{code}");
    }
}

/// Each service may be rounded by a cent.
fn asks_what_is_written(invoice: &Invoice, claim: &Value) {
    assert!(claim["status"].is_null() || claim["status"] == "active");
    assert!(claim["use"].is_null() || claim["use"] == "claim");
    let lines = invoice.lines(&KEY, super::id(1)).lines;
    let asked: u64 = lines.iter().map(|line| line.charge).sum();
    if let Some(total) = claim["total"]["value"].as_f64() {
        let slack = invoice.services.len() as f64 + 1.0;
        assert!((asked as f64 - total * 100.0).abs() <= slack, "{asked} cents for {total}");
    }
}

pub(super) fn seeds() -> Vec<Bytes> {
    SEEDS.lines().map(Bytes::from).collect()
}
