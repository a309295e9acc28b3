//! What a clinician is told out of a whole chart: a summary, and warnings. Nothing here reads a clock or the ledger.

pub(crate) mod summary;
mod things;
pub(crate) mod warnings;

use std::collections::BTreeSet;

use carecord_sdk::fhir::find;
use serde_json::{Value, json};

use crate::chart::{Chart, Item};
use crate::resource::{at, items, texts, word};

/// Of an allergy or an illness, by HL7; a system's own code beside them says nothing here.
const CLINICAL: [&str; 6] =
    ["active", "recurrence", "relapse", "remission", "inactive", "resolved"];
/// Systems whose codes say that there is no code.
const NO_CODES: [&str; 2] = ["NullFlavor", "data-absent-reason"];
/// The state of an order that says what must not be done.
const FORBIDDEN: &str = "must not be given";

/// What a resource is about: its own concept, or that of the Medication that it names.
fn subject<'a>(chart: &'a Chart, resource: &'a Value) -> &'a Value {
    let named = resource["medicationReference"]["reference"].as_str();
    let contained = named.and_then(|it| {
        items(&resource["contained"])
            .iter()
            .find(|inner| it.strip_prefix('#') == inner["id"].as_str())
    });
    contained.or_else(|| Some(&chart.at(named?)?.value)).unwrap_or(resource)
}

/// A concept's codes, as `system|code`.
fn codes(concept: &Value) -> BTreeSet<String> {
    let says_nothing = |it: &Value| {
        it["code"] == "UNK" || NO_CODES.iter().any(|end| word(it, "system").ends_with(end))
    };
    let coded =
        items(&concept["coding"]).iter().filter(|it| it["code"].is_string() && !says_nothing(it));
    coded.map(|it| format!("{}|{}", word(it, "system"), word(it, "code"))).collect()
}

/// With the substances of an allergy's reactions, which a general code does not name.
fn label(chart: &Chart, resource: &Value) -> String {
    let own = find::label(subject(chart, resource))
        .or_else(|| find::label(resource))
        .unwrap_or_else(|| word(resource, "resourceType"));
    let named = |it: &'_ Value| find::label(&json!({"code": it})).map(str::to_owned);
    let substances = BTreeSet::from_iter(
        at(resource, "reaction.substance").into_iter().filter_map(named).filter(|it| it != own),
    );
    Vec::from_iter([own.to_owned()].into_iter().chain(substances)).join(", ")
}

/// The day on which it was; empty if it does not say.
fn day(resource: &Value) -> &str {
    find::moment(resource).map_or("", |it| it.get(..10).unwrap_or(it))
}

/// One word for whether it holds: `active`, `resolved`, `refuted`, `final` and their like.
fn state(resource: &Value) -> &str {
    let denied = texts(resource, "verificationStatus.coding.code")
        .into_iter()
        .find(|it| matches!(*it, "refuted" | "entered-in-error"));
    let clinical =
        texts(resource, "clinicalStatus.coding.code").into_iter().find(|it| CLINICAL.contains(it));
    let has_ended =
        resource.as_object().is_some_and(|it| it.keys().any(|name| name.starts_with("abatement")));
    match denied.or(clinical).or_else(|| resource["status"].as_str()) {
        Some("active") if resource["doNotPerform"] == true => FORBIDDEN,
        said => said.unwrap_or(if has_ended { "resolved" } else { "active" }),
    }
}

/// A DetectedIssue about resources of a chart; `code` is of HL7's ActCode.
fn issue(
    chart: &Chart,
    (code, severity): (&str, &str),
    detail: String,
    implicated: &[&Item],
) -> Item {
    let names = Vec::from_iter(implicated.iter().map(|it| it.name()));
    let also = Vec::from_iter(implicated.iter().flat_map(|it| it.sheets()).cloned());
    let made = Item::made(json!({
        "resourceType": "DetectedIssue",
        "id": crate::chart::id_of(&chart.patient, &chart.patient, &format!("{code} {}", names.join(" "))),
        "status": "preliminary",
        "code": {"coding": [{"system": "http://terminology.hl7.org/CodeSystem/v3-ActCode", "code": code}]},
        "severity": severity,
        "patient": chart.reference(),
        "implicated": Vec::from_iter(names.iter().map(|name| json!({"reference": name}))),
        "detail": detail,
    }));
    Item { also, ..made }
}

/// Text as it stands in a page.
pub(crate) fn escaped(text: &str) -> String {
    let plain = String::from_iter(text.chars().filter(|it| !it.is_control()));
    plain.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}
