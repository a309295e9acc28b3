//! The medication list.

use serde_json::{Value, json};

use super::concerns::{is_denial, stated_status};
use super::reader::{Entry, Reader, Unread, check_statement, codings};
use super::xml::{ABSENT, Element};
use crate::fhir::{self, add_note, first, joined, snomed};

/// LOINC's code for a nested statement that has the prescriber's instructions as text.
const INSTRUCTIONS: &str = "76662-6";

pub(super) fn read(statement: &Element, reader: &Reader<'_>) -> Result<Entry, Unread> {
    if statement.name != "substanceAdministration" {
        return Err("an entry is of an unknown kind");
    }
    check_statement(statement, &["EVN", "INT", "RQO"])?;
    let product = statement.at("consumable/manufacturedProduct");
    let material =
        product.children().find(|child| child.name.starts_with("manufactured")).unwrap_or(product);
    let own = material.at("code");
    let mut code = reader.concept(own);
    let row = reader.text(statement.at("text"));
    let mut name = reader.substance(material);
    // An entry without a code or a start can be a vendor's placeholder for an empty list.
    let has_start = reader.start(statement.at("effectiveTime")).is_some();
    if name.is_empty()
        && (!code.is_null() || (has_start && !statement.is_negated() && !is_denial(&row)))
    {
        name.clone_from(&row);
    }
    let is_general =
        codings(own).any(|coding| matches!(coding.get("code"), "410942007" | "182904002"));
    let is_nameless = name.is_empty() && code.is_null();
    if statement.is_negated()
        && !statement.is_null()
        && (is_general || is_denial(&name) || (is_nameless && is_denial(&row)))
    {
        let code = snomed("787481004", "No known medications");
        let denial = json!({"resourceType": "MedicationStatement", "status": "unknown", "medicationCodeableConcept": code});
        return Ok(Entry::standing(denial, &code, ""));
    }
    let says_no_data = is_denial(&name)
        && ["data", "inform"].iter().any(|word| name.to_lowercase().contains(word));
    if is_nameless
        || is_general
        || ((statement.is_null() || says_no_data) && code["coding"].is_null())
    {
        return Err("a medication names no drug");
    }
    code["text"] = name.as_str().into();
    let is_period = |time: &&Element| !is_schedule(time);
    let period = statement.all("effectiveTime").find(is_period).unwrap_or(&ABSENT);
    let mut medication = json!({
        "resourceType": "MedicationStatement",
        "status": status(statement, period, reader),
        "medicationCodeableConcept": code,
        "dateAsserted": reader.time(statement.at("author/time")),
        "dosage": [dosage(statement, reader)],
    });
    match reader.time(period) {
        Some(time) => medication["effectiveDateTime"] = time.into(),
        None => {
            medication["effectivePeriod"] =
                json!({"start": reader.start(period), "end": reader.time(period.at("high"))})
        }
    }
    for (link, reason) in statement
        .related("observation")
        .filter(|(link, reason)| !link.is_negated() && !reason.is_negated())
    {
        if link.get("typeCode") == "RSON" {
            let field = if statement.is_negated() { "statusReason" } else { "reasonCode" };
            fhir::push(&mut medication[field], reader.concept(reason.at("value")));
        }
    }
    reader.note_wording(&mut medication, own, &name);
    if !name.contains(&row) && medication["dosage"][0]["text"] == "" {
        // A text that does not name the drug is its instruction. One that does can be a whole row of the table.
        let drug = name.split_whitespace().next().unwrap_or_default().to_lowercase();
        if row.to_lowercase().contains(&drug) {
            add_note(&mut medication, &format!("In the document: {row}"));
        } else {
            medication["dosage"][0]["text"] = row.into();
        }
    }
    if medication["status"] == "unknown" {
        add_note(&mut medication, "The document does not say clearly whether it is still taken.");
    }
    reader.note_comments(&mut medication, statement);
    Ok(Entry::standing(medication, &code, statement.at("routeCode").known("code")))
}

fn status(statement: &Element, period: &Element, reader: &Reader<'_>) -> &'static str {
    let has_ended = reader.has_ended(period);
    let is_single_dose =
        !period.known("value").is_empty() && !statement.all("effectiveTime").any(is_schedule);
    match (statement.at("statusCode").known("code"), stated_status(statement, reader)) {
        ("nullified", _) => "entered-in-error",
        _ if statement.is_negated() => "not-taken",
        ("aborted" | "cancelled" | "obsolete", _) => "stopped",
        ("suspended" | "held", _) => "on-hold",
        ("completed", _) if has_ended == Some(true) || is_single_dose => "completed",
        (_, "inactive" | "resolved") => "stopped",
        ("active", "" | "active") | (_, "active") => "active",
        // Some vendors mark every entry as completed, and mean the prescribing.
        ("completed", "") if has_ended == Some(false) => "active",
        ("new", _) => "intended",
        _ => "unknown",
    }
}

fn is_schedule(time: &Element) -> bool {
    matches!(time.data_type(), "PIVL_TS" | "EIVL_TS" | "SXPR_TS") || time.at("period").exists()
}

fn dosage(statement: &Element, reader: &Reader<'_>) -> Value {
    let (instructions, steps): (Vec<_>, Vec<_>) = statement
        .related("substanceAdministration")
        .map(|(_, nested)| nested)
        .partition(|nested| nested.at("code").get("code") == INSTRUCTIONS);
    let advice = statement.related("act").map(|(_, act)| act);
    let advice = advice
        .filter(|act| act.has_template("2.16.840.1.113883.10.20.22.4.20") && !act.is_negated());
    let mut dosage = json!({
        "text": joined(instructions.iter().map(|nested| reader.text(nested.at("text"))), " "),
        "patientInstruction": joined(advice.map(|act| reader.text(act.at("text"))), " "),
        "route": reader.concept(statement.at("routeCode")),
    });
    let schedules = Vec::from_iter(statement.all("effectiveTime").filter(|time| is_schedule(time)));
    let timing = schedules.first().map_or(Some(Value::Null), |schedule| timing(schedule));
    // A part of a taper or of a schedule would read as the whole.
    let has_steps = steps.iter().any(|step| step.at("doseQuantity").exists());
    let Some(timing) = timing.filter(|_| schedules.len() < 2 && !has_steps) else {
        dosage["additionalInstruction"] =
            json!([{"text": "The dose and the schedule are in the document's text"}]);
        return dosage;
    };
    dosage["timing"] = timing;
    let dose = statement.at("doseQuantity");
    let amount = |quantity: &Element| {
        let mut amount = reader.quantity(quantity);
        // Vendors write 0 for a dose that they do not know.
        if amount.is_null()
            || reader.amount(quantity).0.bytes().all(|byte| matches!(byte, b'0' | b'.'))
        {
            return Value::Null;
        }
        let shared = Some(dose.get("unit")).filter(|unit| *unit != "1").unwrap_or_default();
        let form = reader.name(statement.at("administrationUnitCode"));
        amount["unit"] = first([fhir::text(&amount["unit"]), shared, &form]).into();
        amount
    };
    dosage["doseAndRate"] = json!([{
        "doseQuantity": amount(if dose.at("center").exists() { dose.at("center") } else { dose }),
        "doseRange": {"low": amount(dose.at("low")), "high": amount(dose.at("high"))},
        "rateQuantity": reader.quantity(statement.at("rateQuantity")),
    }]);
    let limit = ["numerator", "denominator"]
        .map(|part| reader.quantity(statement.at("maxDoseQuantity").at(part)));
    if let [Value::Object(numerator), Value::Object(denominator)] = limit {
        dosage["maxDosePerPeriod"] = json!({"numerator": numerator, "denominator": denominator});
    }
    let condition = statement.at("precondition");
    match reader.concept(condition.at("criterion/value")) {
        // It can mean "as needed", but some vendors write it for every drug.
        Value::Null if condition.exists() => {
            dosage["additionalInstruction"] = json!([{"text": "possibly only as needed"}])
        }
        reason => dosage["asNeededCodeableConcept"] = reason,
    }
    dosage
}

/// Null for an empty schedule, and none for one that is not understood.
fn timing(schedule: &Element) -> Option<Value> {
    const EVENTS: [&str; 14] =
        ["HS", "WAKE", "C", "CM", "CD", "CV", "AC", "ACM", "ACD", "ACV", "PC", "PCM", "PCD", "PCV"];
    let event = schedule.at("event").known("code");
    if !event.is_empty() {
        let is_plain = EVENTS.contains(&event) && !schedule.at("offset").exists();
        return is_plain.then(|| json!({"repeat": {"when": [event]}}));
    }
    let period = schedule.at("period");
    let shortest = if period.at("low").exists() { period.at("low") } else { period };
    if shortest.known("value").is_empty() {
        return (schedule.data_type() != "SXPR_TS").then_some(Value::Null);
    }
    let unit = match shortest.get("unit").to_lowercase().as_str() {
        "min" => "min",
        "h" | "hr" | "hour" | "hours" => "h",
        "d" | "day" | "days" => "d",
        "wk" | "week" | "weeks" => "wk",
        "mo" | "month" | "months" => "mo",
        "a" => "a",
        _ => return None,
    };
    let longest = period.at("high");
    if longest.exists() && longest.get("unit") != shortest.get("unit") {
        return None;
    }
    let length = fhir::number(shortest.get("value"))?;
    // "Every 8 hours at the institution's times" is how C-CDA writes "three times a day".
    let is_daily = schedule.get("institutionSpecified") == "true" && !longest.exists();
    let per_day = match (length.to_string().trim_end_matches(".0"), unit) {
        ("0", _) => return Some(Value::Null),
        ("24", "h") => Some(1),
        ("12", "h") | ("0.5", "d") => Some(2),
        ("8", "h") => Some(3),
        ("6", "h") | ("0.25", "d") => Some(4),
        _ => None,
    };
    Some(match per_day.filter(|_| is_daily) {
        Some(times) => json!({"repeat": {"frequency": times, "period": 1, "periodUnit": "d"}}),
        None => json!({"repeat": {
            "frequency": 1, "period": length, "periodMax": fhir::number(longest.known("value")), "periodUnit": unit,
        }}),
    })
}
