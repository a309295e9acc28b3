//! Results, and the panels that hold them.

use serde_json::{Value, json};

use super::reader::{Entry, ONLY_A_CODE, Reader, Unread, check_statement};
use super::xml::{ABSENT, Element};
use crate::fhir::{self, add_note, first, joined};

/// The OID of HL7's flags.
const FLAGS: &str = "2.16.840.1.113883.5.83";
/// SNOMED CT's code for an observation that only names the unit of another.
const UNITS: &str = "246514001";

/// What a result takes from the panels around it.
#[derive(Clone, Default)]
struct Context {
    parent: Option<usize>,
    time: Option<String>,
    specimen: String,
    /// A status that ends everything in the panel.
    ending: Option<&'static str>,
}

/// Adds a statement and all that is in it to a section's entries.
pub(super) fn read(
    statement: &Element,
    reader: &Reader<'_>,
    entries: &mut Vec<Entry>,
    unread: &mut Vec<Unread>,
) {
    walk(statement, &Context::default(), reader, (entries, unread));
}

fn walk(
    statement: &Element,
    outer: &Context,
    reader: &Reader<'_>,
    (entries, unread): (&mut Vec<Entry>, &mut Vec<Unread>),
) {
    let specimen = statement.at("specimen/specimenRole/specimenPlayingEntity");
    let own_status = status(statement);
    let mut context = Context {
        parent: outer.parent,
        time: reader.start(statement.at("effectiveTime")).or_else(|| outer.time.clone()),
        specimen: first([
            reader.name(specimen.at("code")),
            reader.text(specimen.at("name")),
            outer.specimen.clone(),
        ]),
        ending: outer.ending.or_else(|| {
            matches!(own_status, "cancelled" | "entered-in-error").then_some(own_status)
        }),
    };
    let resource = match statement.name.as_str() {
        "organizer" => {
            check_statement(statement, &["EVN"]).map(|()| panel(statement, &context, reader))
        }
        "observation" => observation(statement, &context, reader),
        // The collection of the specimen, and comments on a panel.
        "procedure" | "act" if outer.parent.is_some() => return,
        _ => Err("an entry is of an unknown kind"),
    };
    let resource = match resource {
        Ok(resource) => resource,
        Err(reason) => return unread.push(reason),
    };
    if resource["code"]["text"] == "" {
        unread.push(ONLY_A_CODE);
    }
    // Vendors give one id to many results, so the test and the time count too.
    let id = statement.at("id");
    let item = (!id.known("root").is_empty() && context.time.is_some()).then(|| {
        format!(
            "{} {} {} {:?} {}",
            id.get("root"),
            id.get("extension"),
            resource["code"],
            context.time,
            context.specimen
        )
    });
    let is_panel = statement.name == "organizer" && statement.has("observation");
    entries.push(Entry { resource, item, parent: context.parent, is_panel });
    context.parent = Some(entries.len() - 1);
    if statement.name == "organizer" {
        for inner in statement
            .all("component")
            .flat_map(Element::children)
            .filter(|inner| inner.name != "sequenceNumber")
        {
            walk(inner, &context, reader, (entries, unread));
        }
        return;
    }
    walk_related(statement, &context, reader, (entries, unread));
}

/// Adds what is related to the result that is `context`'s parent.
fn walk_related(
    statement: &Element,
    context: &Context,
    reader: &Reader<'_>,
    (entries, unread): (&mut Vec<Entry>, &mut Vec<Unread>),
) {
    let Some(position) = context.parent else { return };
    for link in statement.all("entryRelationship") {
        for inner in link
            .children()
            .filter(|inner| matches!(inner.name.as_str(), "observation" | "organizer"))
        {
            if inner.at("code").get("code") == UNITS {
                let unit = reader.name(inner.at("value"));
                add_note(&mut entries[position].resource, &format!("Unit: {unit}"));
            } else if link.get("typeCode") == "COMP" && !link.is_negated() {
                walk(inner, context, reader, (entries, unread));
            } else {
                unread.push("a result has a related observation");
            }
        }
    }
}

fn status(statement: &Element) -> &'static str {
    match statement.at("statusCode").known("code") {
        "completed" => "final",
        "active" | "held" | "suspended" => "preliminary",
        "new" => "registered",
        "aborted" | "cancelled" => "cancelled",
        "nullified" | "obsolete" => "entered-in-error",
        _ => "unknown",
    }
}

fn panel(organizer: &Element, context: &Context, reader: &Reader<'_>) -> Value {
    let mut code = reader.concept(organizer.at("code"));
    code["text"] = first([&reader.name(organizer.at("code")), "Panel"]).into();
    let acts = organizer.all("component").map(|component| component.at("act"));
    let comments = acts.filter(|act| matches!(act.at("code").get("code"), "48767-8" | "34109-9"));
    let comments = joined(comments.map(|act| reader.text(act.at("text"))), "\n");
    let mut times =
        organizer.all("component").map(|component| component.at("observation/effectiveTime"));
    let time = context.time.clone().or_else(|| times.find_map(|time| reader.start(time)));
    let mut panel = json!({"status": context.ending.unwrap_or_else(|| status(organizer)), "code": code, "effectiveDateTime": time});
    if context.parent.is_some() {
        panel["resourceType"] = "Observation".into();
        add_note(&mut panel, &comments);
    } else {
        panel["resourceType"] = "DiagnosticReport".into();
        panel["conclusion"] = comments.into();
    }
    panel
}

fn observation(
    statement: &Element,
    context: &Context,
    reader: &Reader<'_>,
) -> Result<Value, Unread> {
    let own = statement.at("value");
    let value = value(own, reader)?;
    check_statement(statement, if value.is_some() { &["EVN"] } else { &["EVN", "INT", "RQO"] })?;
    if statement.is_negated() {
        return Err("a result is negated");
    }
    if statement.all("value").count() > 1 {
        return Err("a result has several values");
    }
    let row = reader.text(statement.at("text"));
    let mut code = reader.concept(statement.at("code"));
    if code.is_null() && (row.is_empty() || value.is_none()) {
        return Err("a result names no test");
    }
    code["text"] = first([&reader.name(statement.at("code")), &row]).into();
    if value.is_none() && statement.is_null() {
        return Err("a result has no content");
    }
    let is_own_name = value.as_ref().is_some_and(|(_, value)| *value == code["text"]);
    if own.at("reference").exists() && !own.is_null() && (value.is_none() || is_own_name) {
        return Err("a result refers to no text for its value");
    }
    let flag = |flag: &Element| {
        let is_standard = matches!(flag.get("codeSystem"), FLAGS | "2.16.840.1.113883.12.78" | "");
        fhir::flag(flag.known("code"), &reader.name(flag), is_standard)
    };
    let ranges = statement
        .all("referenceRange")
        .map(|range| reference_range(range.at("observationRange"), reader));
    let mut result = json!({
        "resourceType": "Observation",
        "status": context.ending.unwrap_or_else(|| status(statement)),
        "code": code,
        "effectiveDateTime": context.time,
        "interpretation": Value::from_iter(statement.all("interpretationCode").map(flag)),
        "referenceRange": Value::from_iter(ranges),
        "specimen": {"display": context.specimen},
        "bodySite": reader.concept(statement.at("targetSiteCode")),
    });
    match value {
        Some((field, value)) => {
            result[field] = value;
            if contradicts(&row, own.known("value")) {
                add_note(&mut result, &format!("In the document: {row}"));
            }
        }
        None => {
            result["dataAbsentReason"] = fhir::term("data-absent-reason", "unknown");
            add_note(
                &mut result,
                &if row.is_empty() { row } else { format!("In the document: {row}") },
            );
        }
    }
    reader.note_comments(&mut result, statement);
    Ok(result)
}

/// Whether a result's text has numbers, and its value is not among them.
fn contradicts(text: &str, value: &str) -> bool {
    let digits = |word: &str| {
        let number = word.trim_matches(['(', ')', ',', ';', '<', '>', '=']);
        let (whole, fraction) = number.split_once('.').unwrap_or((number, ""));
        let plain = format!("{}.{}", whole.trim_start_matches('0'), fraction.trim_end_matches('0'));
        fhir::number(number).map(|_| plain)
    };
    let numbers = Vec::from_iter(text.split_whitespace().filter_map(digits));
    digits(value).is_some_and(|value| !numbers.is_empty() && !numbers.contains(&value))
}

/// The field of an Observation that holds a value, and its content. None if there is no value.
fn value(value: &Element, reader: &Reader<'_>) -> Result<Option<(&'static str, Value)>, Unread> {
    let text = |text: String| (!text.is_empty()).then(|| ("valueString", text.into()));
    Ok(match value.data_type() {
        "PQ" | "INT" | "REAL" | "IVL_PQ" | "IVL_INT" | "IVL_REAL" => measurement(value, reader),
        "CD" | "CE" | "CO" | "CV" | "CS" => Some(("valueCodeableConcept", reader.concept(value)))
            .filter(|(_, concept)| !concept.is_null()),
        "ST" | "ED" | "SC" if value.get("representation") != "B64" => text(reader.text(value)),
        "BL" => value.known("value").parse::<bool>().ok().map(|flag| ("valueBoolean", flag.into())),
        "TS" => reader.time(value).and_then(text),
        "RTO" | "RTO_PQ_PQ" | "RTO_INT_INT" | "RTO_QTY_QTY" => text(joined(
            ["numerator", "denominator"].map(|part| reader.amount_text(value.at(part))),
            ":",
        )),
        _ if !value.exists() || value.is_null() => None,
        _ => return Err("a result has a value of an unknown type"),
    })
}

fn measurement(value: &Element, reader: &Reader<'_>) -> Option<(&'static str, Value)> {
    let bound = |name: &str, sign: &str| {
        let (amount, unit) = reader.amount(value.at(name));
        let equals = if value.at(name).get("inclusive") == "false" { "" } else { "=" };
        (!amount.is_empty())
            .then(|| (format!("{sign}{equals}{amount}"), first([&unit, value.get("unit")])))
    };
    let (amount, unit) = match (bound("low", ">"), bound("high", "<")) {
        (Some((low, low_unit)), Some((high, high_unit))) => {
            return Some((
                "valueString",
                joined([&low, &low_unit, "and", &high, &high_unit], " ").into(),
            ));
        }
        (Some(bound), None) | (None, Some(bound)) => bound,
        (None, None) => reader.amount(value),
    };
    // Some vendors write the words of a result where its number belongs.
    let amount = first([amount, reader.text(value)]);
    (!amount.is_empty()).then(|| fhir::measured(&amount, &unit, false))
}

/// Only the normal range gets limits, because the chart compares the value with them.
fn reference_range(range: &Element, reader: &Reader<'_>) -> Value {
    let value = range.at("value");
    let meaning = range.at("interpretationCode");
    let words = first([reader.text(range.at("text")), reader.text(value), reader.name(value)]);
    let [low, high] = ["low", "high"].map(|name| value.at(name));
    if matches!(meaning.known("code"), "N" | "") {
        let is_closed = [low, high].iter().all(|bound| bound.get("inclusive") != "false");
        let [low, high] = if is_closed || words.is_empty() { [low, high] } else { [&ABSENT; 2] };
        return json!({"low": reader.quantity(low), "high": reader.quantity(high), "text": words});
    }
    let limits = measurement(value, reader).map(|_| {
        let bound = |sign: &str, bound: &Element| {
            Some(reader.amount_text(bound))
                .filter(|text| !text.is_empty())
                .map(|text| format!("{sign} {text}"))
        };
        joined([bound("from", low), bound("up to", high)].into_iter().flatten(), " ")
    });
    let label = first([&reader.name(meaning), meaning.get("code")]);
    json!({"text": format!("{label}: {}", first([words, limits.unwrap_or_default()]))})
}
