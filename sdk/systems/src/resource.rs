//! One FHIR resource: what it refers to, and what a list calls it.

pub(crate) mod flaws;
pub(crate) mod structure;
pub(crate) mod text;

use carecord_sdk::card::Card;
use carecord_sdk::fhir::{date, find};
use serde_json::Value;

pub(crate) use crate::tables::{ABOUT, REOPENED_ID};

/// Security labels of HL7's ActCode system that mean "not to be disclosed to the patient".
const NOT_FOR_PATIENT: [&str; 3] = ["NOPAT", "TBOO", "PHY"];

/// Patients hold the keys to their records, so such a resource must not get into one.
pub(crate) fn is_not_for_patient(resource: &Value) -> bool {
    texts(resource, "meta.security.code").iter().any(|it| NOT_FOR_PATIENT.contains(it))
}

/// A list's items, or the one value that stands in its place.
pub(crate) fn items(field: &Value) -> &[Value] {
    match field {
        Value::Null => &[],
        Value::Array(items) => items,
        one => std::slice::from_ref(one),
    }
}

/// All that lies at a path such as `name.given`.
pub(crate) fn at<'a>(resource: &'a Value, path: &str) -> Vec<&'a Value> {
    path.split('.').fold(vec![resource], |found, name| {
        found.into_iter().flat_map(|it| items(&it[name])).collect()
    })
}

/// The texts there.
pub(crate) fn texts<'a>(resource: &'a Value, path: &str) -> Vec<&'a str> {
    at(resource, path).into_iter().filter_map(Value::as_str).collect()
}

/// Empty if it has none.
pub(crate) fn word<'a>(resource: &'a Value, field: &str) -> &'a str {
    resource[field].as_str().unwrap_or_default()
}

/// `Type/id`.
pub(crate) fn name(resource: &Value) -> String {
    format!("{}/{}", word(resource, "resourceType"), word(resource, "id"))
}

/// A Patient's date of death, unless it is before the birth. Some systems send a placeholder such as 1899-12-30 for the living.
pub(crate) fn date_of_death(patient: &Value) -> Option<&str> {
    let died = patient["deceasedDateTime"].as_str()?;
    let born = word(patient, "birthDate");
    // A year or a month is not before a day within it.
    (died >= born || born.starts_with(died)).then_some(died)
}

/// The references to whom it is about.
pub(crate) fn about(resource: &Value) -> Vec<&str> {
    ABOUT
        .iter()
        .flat_map(|field| items(&resource[*field]))
        .filter_map(|it| it["reference"].as_str())
        .collect()
}

/// All its references.
pub(crate) fn references(value: &Value) -> Vec<&str> {
    match value {
        Value::Array(items) => items.iter().flat_map(references).collect(),
        Value::Object(fields) => value["reference"]
            .as_str()
            .into_iter()
            .chain(fields.values().flat_map(references))
            .collect(),
        _ => Vec::new(),
    }
}

/// `Type/id` of a reference, without a server before it or a version behind it.
pub(crate) fn target(reference: &str) -> Option<&str> {
    let plain = reference.split("/_history/").next()?;
    let (before, id) = plain.rsplit_once('/')?;
    let kind = before.rsplit('/').next()?;
    (structure::is_kind(kind) && structure::is_source_id(id))
        .then(|| &plain[before.len() - kind.len()..])
}

/// The card of a record that is about this resource, and maybe more of its type.
pub(crate) fn card(resource: &Value, is_alone: bool, source: &str) -> Card {
    let kind = word(resource, "resourceType");
    let sort = match kind {
        "Patient" => PATIENT_CARD,
        "Encounter" => "visit",
        "Observation" | "DiagnosticReport" => "result",
        "MedicationRequest" => "prescription",
        "Immunization" => "vaccination",
        "ImagingStudy" => "image",
        _ => "note",
    };
    let title =
        find::label(resource).filter(|_| is_alone).map(find::line).filter(|it| !it.is_empty());
    let day = find::moment(resource)
        .filter(|_| is_alone)
        .and_then(|it| date::day(it).ok())
        .map(date::date);
    let card = Card::new(
        title.unwrap_or_else(|| in_words(kind)),
        Some(sort.to_owned()),
        day,
        Some(find::line(source)),
    );
    card.expect("each text is one short line, and a resource has a type")
}

/// The kind of the card of a record that holds a Patient.
pub(crate) const PATIENT_CARD: &str = "patient";

/// `Allergy intolerance`.
fn in_words(kind: &str) -> String {
    let spaced = |(at, letter): (usize, char)| match at > 0 && letter.is_uppercase() {
        true => format!(" {}", letter.to_lowercase()),
        false => letter.to_string(),
    };
    kind.char_indices().map(spaced).collect()
}

/// `system|value` of an Identifier that has both.
pub(crate) fn identifier_token(identifier: &Value) -> Option<String> {
    Some(format!("{}|{}", identifier["system"].as_str()?, identifier["value"].as_str()?))
}

/// For a file that is one FHIR document, the token of the Bundle's identifier, or else `document`.
pub(crate) fn document_identifier(file: &carecord_sdk::fhir::read::Document) -> Option<String> {
    #[derive(serde::Deserialize)]
    struct Bundle {
        #[serde(default)]
        identifier: Value,
        #[serde(rename = "type")]
        kind: String,
    }
    file.versions().next().filter(|first| first.kind == "Composition")?;
    let text = Some(file.json()).filter(|text| text.trim_start().starts_with('{'))?;
    let bundle: Bundle = serde_json::from_str(text).ok()?;
    crate::tables::DOCUMENT_BUNDLES
        .contains(&bundle.kind.as_str())
        .then(|| identifier_token(&bundle.identifier).unwrap_or_else(|| "document".to_owned()))
}
