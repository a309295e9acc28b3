//! The data types of fields: coded values, units, and what an OBX segment can hold.

use data_encoding::HEXUPPER_PERMISSIVE;
use serde_json::{Value, json};

use super::segment::{Field, Segment};
use crate::fhir::{self, first, joined};
use crate::time::Clock;

/// A CE or CWE field. A lone first component is often a name, and no code.
pub(super) fn concept(field: Field<'_>) -> Value {
    let mut codings = Vec::new();
    for at in [1, 4] {
        let system = fhir::system(&field.get(at + 2));
        let display = field.get(at + 1);
        if !field.get(at).is_empty() && !(system.is_empty() && display.is_empty()) {
            codings.push(json!({"system": system, "code": field.get(at), "display": display}));
        }
    }
    json!({"coding": codings, "text": name(field)})
}

pub(super) fn name(field: Field<'_>) -> String {
    first([2, 9, 5, 1, 4].map(|component| field.get(component)))
}

pub(super) fn is_text(obx: &Segment) -> bool {
    matches!(obx.get(2).as_str(), "TX" | "FT" | "ST" | "")
}

/// OBX-6. In `10^9/L` and `kg/m^2` the sender has not escaped the caret.
pub(super) fn unit(obx: &Segment) -> String {
    let field = obx.field(6);
    let has_exponent =
        field.get(2).starts_with(|letter: char| letter.is_ascii_digit() || letter == '-')
            && field.get(2) != field.get(1)
            && !field.get(1).contains(['*', '^'])
            && field.get(3).is_empty();
    match has_exponent && !field.get(1).is_empty() {
        true => format!("{}^{}", field.get(1), field.get(2)),
        false => first([field.get(1), field.get(2)]),
    }
}

/// The field of an Observation that holds OBX-5, and its content. None if there is no value, or if it is a file.
pub(super) fn value(obx: &Segment, clock: Clock<'_>) -> Option<(&'static str, Value)> {
    let field = obx.field(5);
    let kind = obx.get(2);
    if field.is_empty() || field.is_deletion() || kind == "ED" {
        return None;
    }
    let unit = unit(obx);
    let is_single = field.repetitions().count() == 1;
    let text = match kind.as_str() {
        "CE" | "CWE" | "CNE" | "CF" if is_single && unit.is_empty() => {
            return Some(("valueCodeableConcept", concept(field)));
        }
        "CE" | "CWE" | "CNE" | "CF" => joined(field.repetitions().map(name), "; "),
        "SN" => joined(field.repetitions().map(structured_number), "; "),
        "DT" | "TS" | "DTM" if is_single => {
            clock.date_time(&field.get(1)).unwrap_or_else(|| field.text())
        }
        "NM" => joined(field.repetitions().map(Field::text), "; "),
        _ => field.lines(),
    };
    // A text such as an accession number must keep its leading zeros.
    if matches!(kind.as_str(), "NM" | "SN") || !unit.is_empty() {
        return Some(fhir::measured(
            &text,
            &unit,
            obx.field(6).get(3).eq_ignore_ascii_case("UCUM"),
        ));
    }
    Some(("valueString", text.into()))
}

/// Comparator, number, separator and number, as in `<^5` or `^1^:^128`.
fn structured_number(field: Field<'_>) -> String {
    let comparator = Some(field.get(1)).filter(|sign| sign != "=").unwrap_or_default();
    let rest = Vec::from_iter(field.components().skip(1).map(Field::text));
    // Two numbers without a separator must not become one.
    let separator = if field.get(3).is_empty() { " " } else { "" };
    let space = if fhir::number(&comparator).is_some() && field.get(2).starts_with(char::is_numeric)
    {
        " "
    } else {
        ""
    };
    format!("{comparator}{space}{}", joined(rest, separator))
}

/// The file in OBX segments of the type ED, which may each have a part of it. None if it cannot be decoded.
pub(super) fn file(parts: &[&Segment]) -> Option<Value> {
    let field = parts.first()?.field(5);
    let mut bytes = Vec::new();
    let data =
        Vec::from_iter(parts.iter().flat_map(|obx| obx.field(5).repetitions()).map(|ed| ed.get(5)));
    match field.get(4).to_lowercase().as_str() {
        "base64" => {
            // Each part may be padded by itself, or be cut anywhere.
            for run in data.concat().split('=').filter(|run| !run.is_empty()) {
                bytes.extend(fhir::from_base64(run)?);
            }
        }
        "hex" => bytes = HEXUPPER_PERMISSIVE.decode(data.concat().as_bytes()).ok()?,
        "a" => bytes = data.join("\n").into_bytes(),
        _ => return None,
    }
    let subtype = field.get(3).to_lowercase();
    let content_type = match subtype.rsplit('/').next().unwrap_or_default() {
        _ if bytes.starts_with(b"%PDF") => "application/pdf",
        _ if crate::ccda::is_recognised(&bytes) => crate::ccda::CONTENT_TYPE,
        "plain" | "txt" | "text" => "text/plain",
        "html" => "text/html",
        "rtf" => "application/rtf",
        "jpeg" | "jpg" => "image/jpeg",
        "png" => "image/png",
        "tiff" => "image/tiff",
        _ => "application/octet-stream",
    };
    (!bytes.is_empty()).then(|| fhir::attachment(content_type, &name(parts[0].field(3)), &bytes))
}
