//! Pieces of FHIR that both readers write.

use data_encoding::{BASE64, HEXLOWER};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

pub(crate) const SNOMED: &str = "http://snomed.info/sct";
pub(crate) const UCUM: &str = "http://unitsofmeasure.org";
const TERMINOLOGY: &str = "http://terminology.hl7.org/CodeSystem";
/// A JSON number keeps so many digits exactly. A longer one stays text.
const DIGITS_MAX: usize = 15;

/// Each code system's URI, its OID and its names in HL7 v2.
const SYSTEMS: [(&str, &str, &[&str]); 8] = [
    ("http://loinc.org", "2.16.840.1.113883.6.1", &["LN", "LOINC"]),
    (SNOMED, "2.16.840.1.113883.6.96", &["SCT", "SNOMED", "SNOMEDCT", "SNOMED-CT"]),
    ("http://www.nlm.nih.gov/research/umls/rxnorm", "2.16.840.1.113883.6.88", &["RXNORM", "RXN"]),
    (
        "http://hl7.org/fhir/sid/icd-10-cm",
        "2.16.840.1.113883.6.90",
        &["I10C", "ICD10CM", "ICD-10-CM"],
    ),
    ("http://hl7.org/fhir/sid/icd-10", "2.16.840.1.113883.6.3", &["I10", "ICD10", "ICD-10"]),
    ("http://hl7.org/fhir/sid/icd-9-cm", "2.16.840.1.113883.6.103", &["I9C", "I9CDX"]),
    ("http://hl7.org/fhir/sid/ndc", "2.16.840.1.113883.6.69", &["NDC"]),
    ("http://www.whocc.no/atc", "2.16.840.1.113883.6.73", &["WC", "ATC"]),
];
/// The codes that mean the same in HL7 v2's table 0078 and in FHIR.
const FLAGS: [&str; 27] = [
    "HH", "LL", "AA", "HU", "LU", "H", "L", "HX", "LX", "A", ">", "<", "U", "D", "POS", "DET",
    "RR", "R", "NS", "I", "IND", "E", "NEG", "ND", "NR", "S", "N",
];

/// A resource id that depends on nothing but `parts`.
pub(crate) fn id(parts: &[&str]) -> String {
    let mut digest = Sha256::new();
    for part in parts {
        digest.update((part.len() as u64).to_be_bytes());
        digest.update(part);
    }
    HEXLOWER.encode(&digest.finalize()[..16])
}

/// Without nulls and without empty texts, lists and objects, which FHIR forbids.
pub(crate) fn pruned(value: Value) -> Value {
    match value {
        Value::String(text) if text.trim().is_empty() => Value::Null,
        Value::Array(items) => {
            let kept = Vec::from_iter(items.into_iter().map(pruned).filter(|item| !item.is_null()));
            if kept.is_empty() { Value::Null } else { kept.into() }
        }
        Value::Object(mut fields) => {
            fields.retain(|_, field| {
                *field = pruned(field.take());
                !field.is_null()
            });
            if fields.is_empty() { Value::Null } else { fields.into() }
        }
        other => other,
    }
}

pub(crate) fn reference(kind: &str, id: &str) -> Value {
    json!({"reference": format!("{kind}/{id}")})
}

pub(crate) fn reference_to(resource: &Value) -> Value {
    reference(text(&resource["resourceType"]), text(&resource["id"]))
}

/// Empty if the value is no text.
pub(crate) fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

/// A concept of HL7's terminology. Null for an empty code.
pub(crate) fn term(system: &str, code: &str) -> Value {
    if code.is_empty() {
        return Value::Null;
    }
    json!({"coding": [{"system": format!("{TERMINOLOGY}/{system}"), "code": code}]})
}

pub(crate) fn snomed(code: &str, name: &str) -> Value {
    json!({"coding": [{"system": SNOMED, "code": code}], "text": name})
}

/// A laboratory's flag. One that is not HL7's stays in its own words.
pub(crate) fn flag(code: &str, name: &str, may_be_standard: bool) -> Value {
    if may_be_standard && FLAGS.contains(&code) {
        return term("v3-ObservationInterpretation", code);
    }
    json!({"text": joined([code, if name == code { "" } else { name }], " ")})
}

/// The URI of a code system or an assigning authority, from its OID or its name. Empty if there is neither.
pub(crate) fn system(name: &str) -> String {
    let is_it = |(_, oid, names): &&(&str, &str, &[&str])| {
        *oid == name || names.iter().any(|known| known.eq_ignore_ascii_case(name))
    };
    SYSTEMS.iter().find(is_it).map_or_else(|| uri(name), |(uri, ..)| (*uri).to_owned())
}

pub(crate) fn uri(name: &str) -> String {
    let is_oid =
        name.contains('.') && name.bytes().all(|byte| byte.is_ascii_digit() || byte == b'.');
    let is_uri = ["urn:", "http://", "https://"].iter().any(|scheme| name.starts_with(scheme));
    match name {
        "" => String::new(),
        _ if is_oid => format!("urn:oid:{name}"),
        _ if is_uri && !name.contains(char::is_whitespace) => name.to_owned(),
        _ => format!("urn:hl7:{}", percent_encoded(name)),
    }
}

pub(crate) fn percent_encoded(name: &str) -> String {
    let mut encoded = String::new();
    for byte in name.bytes() {
        if byte.is_ascii_alphanumeric() || b"-._".contains(&byte) {
            encoded.push(byte.into());
        } else {
            encoded.push_str(&format!("%{byte:02X}"));
        }
    }
    encoded
}

/// None unless the text is a plain decimal number. `1,500` has two readings, and stays text.
pub(crate) fn number(text: &str) -> Option<Value> {
    let text = text.trim();
    let sign = if text.starts_with('-') { "-" } else { "" };
    let unsigned = text.strip_prefix(['+', '-']).unwrap_or(text);
    let (whole, fraction) = unsigned.split_once('.').unwrap_or((unsigned, ""));
    let digits = format!("{whole}{fraction}");
    if !(1..=DIGITS_MAX).contains(&digits.len())
        || !digits.bytes().all(|byte| byte.is_ascii_digit())
    {
        return None;
    }
    let point = if fraction.is_empty() { "" } else { "." };
    format!("{sign}{:0>1}{point}{fraction}", whole.trim_start_matches('0')).parse().ok()
}

/// An Observation's value from a text such as `<5`: its field and its content. What is no number keeps its unit as text.
pub(crate) fn measured(amount: &str, unit: &str, is_ucum: bool) -> (&'static str, Value) {
    let amount = amount.trim();
    let comparator = ["<=", ">=", "<", ">"].into_iter().find(|sign| amount.starts_with(sign));
    let Some(value) = number(&amount[comparator.map_or(0, str::len)..]) else {
        return ("valueString", joined([amount, unit], " ").into());
    };
    let mut quantity = json!({"value": value, "comparator": comparator, "unit": unit});
    if is_ucum && !unit.is_empty() {
        quantity["system"] = UCUM.into();
        quantity["code"] = unit.into();
    }
    ("valueQuantity", quantity)
}

pub(crate) fn attachment(content_type: &str, title: &str, bytes: &[u8]) -> Value {
    json!({"contentType": content_type, "title": title, "data": BASE64.encode(bytes)})
}

pub(crate) fn plain_text(title: &str, text: &str) -> Value {
    attachment("text/plain; charset=utf-8", title, text.as_bytes())
}

/// Base64 as senders write it, in lines and with or without padding.
pub(crate) fn from_base64(text: &str) -> Option<Vec<u8>> {
    let bytes =
        Vec::from_iter(text.bytes().filter(|byte| !byte.is_ascii_whitespace() && *byte != b'='));
    data_encoding::BASE64_NOPAD.decode(&bytes).ok()
}

pub(crate) fn push(list: &mut Value, item: Value) {
    match list.as_array_mut() {
        Some(items) => items.push(item),
        None => *list = json!([item]),
    }
}

pub(crate) fn add_note(resource: &mut Value, note: &str) {
    if !note.trim().is_empty() {
        push(&mut resource["note"], json!({"text": note}));
    }
}

/// The parts that are not empty.
pub(crate) fn joined(parts: impl IntoIterator<Item = impl AsRef<str>>, separator: &str) -> String {
    let mut all = String::new();
    for part in parts {
        let part = part.as_ref().trim();
        if !all.is_empty() && !part.is_empty() {
            all.push_str(separator);
        }
        all.push_str(part);
    }
    all
}

/// The first that is not empty.
pub(crate) fn first(texts: impl IntoIterator<Item = impl AsRef<str>>) -> String {
    let found = texts.into_iter().find(|text| !text.as_ref().trim().is_empty());
    found.map(|text| text.as_ref().trim().to_owned()).unwrap_or_default()
}
