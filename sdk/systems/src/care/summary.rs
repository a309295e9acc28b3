//! An International Patient Summary out of all that several systems say: what they say alike stands once, and where they differ all of
//! it stands, with an alert.

use std::collections::{BTreeMap, BTreeSet};

use carecord_sdk::fhir::date::date_time;
use serde_json::{Value, json};

use super::things::{Time, conflict, holds, things, verdict};
use super::{day, escaped, issue, label, state, warnings};
use crate::chart::{Chart, Item, id_of};
use crate::resource::{references, structure, text, texts, word};

const PROFILES: &str = "http://hl7.org/fhir/uv/ips/StructureDefinition";
const NOT_DONE: [&str; 4] = ["entered-in-error", "cancelled", "not-done", "registered"];
const ALERTS: Section = Section {
    title: "Alerts",
    code: "104605-1",
    kinds: &[],
    shows: |_| true,
    time: Time::Standing,
};
/// The first three are required.
const SECTIONS: [Section; 8] = [
    Section {
        title: "Allergies and intolerances",
        code: "48765-2",
        kinds: &["AllergyIntolerance"],
        shows: holds,
        time: Time::Standing,
    },
    Section {
        title: "Problems",
        code: "11450-4",
        kinds: &["Condition"],
        shows: holds,
        time: Time::Standing,
    },
    Section {
        title: "Medication",
        code: "10160-0",
        kinds: &["MedicationRequest", "MedicationStatement"],
        shows: holds,
        time: Time::Standing,
    },
    Section {
        title: "Past illnesses",
        code: "11348-0",
        kinds: &["Condition"],
        shows: |it| matches!(state(it), "resolved" | "inactive"),
        time: Time::Standing,
    },
    Section {
        title: "Immunizations",
        code: "11369-6",
        kinds: &["Immunization"],
        shows: is_done,
        time: Time::Each,
    },
    Section {
        title: "Procedures",
        code: "47519-4",
        kinds: &["Procedure"],
        shows: is_done,
        time: Time::Each,
    },
    Section {
        title: "Results",
        code: "30954-2",
        kinds: &["Observation", "DiagnosticReport"],
        shows: |it| is_done(it) && !is_vital(it),
        time: Time::Latest,
    },
    Section {
        title: "Vital signs",
        code: "8716-3",
        kinds: &["Observation"],
        shows: |it| is_done(it) && is_vital(it),
        time: Time::Latest,
    },
];

struct Section {
    title: &'static str,
    /// By LOINC.
    code: &'static str,
    kinds: &'static [&'static str],
    shows: fn(&Value) -> bool,
    time: Time,
}

/// The document, and the resources in it.
pub(crate) fn summary(chart: &Chart, base: &str, (id, now): (&str, i64)) -> (String, Vec<Item>) {
    let (mut alerts, mut sections) = (BTreeMap::new(), Vec::new());
    for section in &SECTIONS {
        let all = section.kinds.iter().flat_map(|kind| chart.of_kind(kind));
        let things = things(
            chart,
            all.filter(|it| section.time == Time::Standing || (section.shows)(&it.value)),
            section.time,
        );
        alerts.extend(
            things.iter().filter_map(|said| conflict(chart, said)).map(|it| (it.name(), it)),
        );
        sections.push((
            section,
            Vec::from_iter(things.into_iter().flatten().filter(|it| (section.shows)(&it.value))),
        ));
    }
    let alerts = Vec::from_iter(
        other_person(chart)
            .into_iter()
            .chain(warnings::standing(chart))
            .chain(alerts.into_values()),
    );
    sections.insert(0, (&ALERTS, alerts.iter().collect()));
    let shown = sections
        .iter()
        .enumerate()
        .filter(|(place, (_, entries))| (1..=3).contains(place) || !entries.is_empty());
    let date = date_time(now).unwrap_or_default();
    let composition = Item::made(json!({
        "resourceType": "Composition", "id": id_of(&chart.patient, &chart.patient, id), "meta": {"profile": [format!("{PROFILES}/Composition-uv-ips")]},
        "text": narrative(&format!("Made of the records that the reader may open; {} of them could not be read as FHIR.", chart.unread)),
        "status": "final", "type": loinc("60591-5"), "subject": chart.reference(), "date": date, "author": [{"display": "Carecord"}],
        "title": "Patient summary", "section": Vec::from_iter(shown.map(|(_, (section, entries))| section.written(chart, entries))),
    }));
    let all = with_all_named(chart, [vec![composition], alerts.clone()].concat());
    let entries = Vec::from_iter(
        all.iter()
            .map(|it| text::entry(&json!({"fullUrl": format!("{base}/{}", it.name())}), &it.text)),
    );
    let identifier = json!({"system": "urn:ietf:rfc:3986", "value": format!("urn:uuid:{id}")});
    let head = json!({"type": "document", "meta": {"profile": [format!("{PROFILES}/Bundle-uv-ips")]}, "identifier": identifier, "timestamp": date});
    (text::bundle(head, &entries), all)
}

impl Section {
    fn written(&self, chart: &Chart, entries: &[&Item]) -> Value {
        let line = |it: &&Item| {
            let whence = format!("{} {}", day(&it.value), it.org());
            let plain =
                format!("{}: {} ({})", label(chart, &it.value), verdict(&it.value), whence.trim());
            format!("<li>{}</li>", escaped(it.value["detail"].as_str().unwrap_or(&plain)))
        };
        let mut section = json!({"title": self.title, "code": loinc(self.code)});
        if entries.is_empty() {
            section["text"] = narrative("The records that could be read say nothing of this.");
            section["emptyReason"] = json!({"coding": [{"system": "http://terminology.hl7.org/CodeSystem/list-empty-reason", "code": "unavailable"}]});
        } else {
            section["text"] =
                narrative(&format!("<ul>{}</ul>", String::from_iter(entries.iter().map(line))));
            section["entry"] = entries.iter().map(|it| json!({"reference": it.name()})).collect();
        }
        section
    }
}

/// Two systems that differ in these may mean two people.
fn other_person(chart: &Chart) -> Option<Item> {
    let differs = |field: &&str| {
        BTreeSet::from_iter(chart.registrations.iter().filter_map(|it| it.value[*field].as_str()))
            .len()
            > 1
    };
    let field = ["birthDate", "gender"].into_iter().find(differs)?;
    let words = Vec::from_iter(
        chart.registrations.iter().map(|it| format!("{} at {}", word(&it.value, field), it.org())),
    );
    Some(issue(
        chart,
        ("VALIDAT", "high"),
        format!("The patient's {field} is {}", words.join(", but ")),
        &[chart.registrations.last()?],
    ))
}

/// With all that they refer to, as far as the chart has it and it is sound.
fn with_all_named(chart: &Chart, mut all: Vec<Item>) -> Vec<Item> {
    let (mut known, mut done) = (BTreeSet::from_iter(all.iter().map(Item::name)), 0);
    while let Some(item) = all.get(done) {
        let named = references(&item.value).into_iter().filter_map(|it| chart.at(it));
        let more = Vec::from_iter(
            named
                .filter(|it| {
                    known.insert(it.name()) && (done == 0 || structure::check(&it.value).is_ok())
                })
                .cloned(),
        );
        all.extend(more);
        done += 1;
    }
    all
}

fn is_done(resource: &Value) -> bool {
    !NOT_DONE.contains(&state(resource))
}

fn is_vital(resource: &Value) -> bool {
    texts(resource, "category.coding.code").contains(&"vital-signs")
}

fn loinc(code: &str) -> Value {
    json!({"coding": [{"system": "http://loinc.org", "code": code}]})
}

fn narrative(html: &str) -> Value {
    json!({"status": "generated", "div": format!("<div xmlns=\"http://www.w3.org/1999/xhtml\">{html}</div>")})
}
