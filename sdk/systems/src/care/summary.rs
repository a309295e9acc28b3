//! The chart model as an International Patient Summary. It lists what applies today, and counts what it leaves out.

mod line;
mod sections;

use std::collections::BTreeSet;

use carecord_sdk::fhir::date::date_time;
use serde_json::{Value, json};

use super::model::Model;
use super::text::{escaped, joined};
use crate::chart::{Chart, Item, id_of};
use crate::resource::{references, structure, text};
use sections::{Section, sections};

const PROFILES: &str = "http://hl7.org/fhir/uv/ips/StructureDefinition";
const EMPTY_REASONS: &str = "http://terminology.hl7.org/CodeSystem/list-empty-reason";

/// The document Bundle, with this `id`.
pub(crate) fn summary(chart: &Chart, base: &str, id: &str) -> String {
    let model = Model::of(chart);
    let issues = Vec::from_iter(model.alerts.iter().map(|it| it.issue(chart)));
    let date = date_time(chart.now).unwrap_or_default();
    let composition = Item::made(json!({
        "resourceType": "Composition",
        "id": id_of(&chart.patient, &chart.patient, id),
        "meta": {"profile": [format!("{PROFILES}/Composition-uv-ips")]},
        "text": narrative(&introduction(&model)),
        "status": "final",
        "type": loinc("60591-5"),
        "subject": chart.reference(),
        "date": date,
        "author": [{"display": "Carecord"}],
        "title": "Patient summary",
        "section": Vec::from_iter(sections(&model, &issues).iter().filter_map(|it| written(it, &model))),
    }));
    let all = with_all_named(chart, [&composition].into_iter().chain(&issues).collect());
    let entry =
        |it: &&Item| text::entry(&json!({"fullUrl": format!("{base}/{}", it.name())}), &it.text);
    let head = json!({
        "type": "document",
        "meta": {"profile": [format!("{PROFILES}/Bundle-uv-ips")]},
        "identifier": {"system": "urn:ietf:rfc:3986", "value": format!("urn:uuid:{id}")},
        "timestamp": date,
    });
    text::bundle(head, &Vec::from_iter(all.iter().map(entry)))
}

/// What the summary is made of, what it leaves out on purpose, and what is missing.
fn introduction(model: &Model<'_>) -> String {
    let counted = sections::left_out(model).into_iter().filter(|(count, _)| *count > 0);
    let left_out = joined(counted.map(|(count, what)| format!("{what}: {count}")), ", ");
    let left_out = (!left_out.is_empty())
        .then(|| format!("The full chart has more than is listed here ({left_out})."));
    let incomplete = (!model.missing.is_empty()).then(|| "This summary is incomplete.".to_owned());
    let first = "This summary is made from the records that you may open.".to_owned();
    let all = [first]
        .into_iter()
        .chain(model.sources.iter().filter(|it| !it.is_gap()).map(|it| it.text.clone()))
        .chain(left_out)
        .chain(incomplete)
        .chain(model.missing.iter().map(|it| it.text.clone()));
    all.map(|it| format!("<p>{}</p>", escaped(&it))).collect()
}

/// None for an optional section that has nothing to say.
fn written(section: &Section, model: &Model<'_>) -> Option<Value> {
    let gaps = Vec::from_iter(
        model.missing.iter().filter(|it| !section.kinds.is_empty() && it.affects(section.kinds)),
    );
    let is_named_missing = gaps.iter().any(|it| !it.types.is_empty());
    if section.lines.is_empty() && !section.is_required && !is_named_missing {
        return None;
    }
    let list =
        String::from_iter(section.lines.iter().map(|it| format!("<li>{}</li>", escaped(it))));
    // A gap that names the section's types says the most.
    let caveat =
        gaps.iter().min_by_key(|it| it.types.is_empty()).map_or_else(String::new, |first| {
            let more =
                if gaps.len() > 1 { " The top of the summary lists further gaps." } else { "" };
            format!("<p>This section may be incomplete. {}{more}</p>", escaped(&first.text))
        });
    let body = match (list.is_empty(), caveat.is_empty()) {
        (true, true) => {
            "<p>The records that you may open list nothing current here.</p>".to_owned()
        }
        (true, false) => caveat,
        (false, _) => format!("<ul>{list}</ul>{caveat}"),
    };
    let code = section.code.map_or_else(|| json!({"text": section.title}), loinc);
    let mut written = json!({"title": section.title, "code": code, "text": narrative(&body)});
    if section.lines.is_empty() {
        written["emptyReason"] =
            json!({"coding": [{"system": EMPTY_REASONS, "code": "unavailable"}]});
    } else if !section.entries.is_empty() {
        written["entry"] = section.entries.iter().map(|it| json!({"reference": it})).collect();
    }
    Some(written)
}

/// With all that they refer to, as far as the chart has it. A flawed resource is left out unless the Composition or an order needs it.
fn with_all_named<'a>(chart: &'a Chart, mut all: Vec<&'a Item>) -> Vec<&'a Item> {
    let (mut known, mut done) = (BTreeSet::from_iter(all.iter().map(|it| it.name())), 0);
    while let Some(item) = all.get(done).copied() {
        let is_needed = |it: &&Item| {
            item.sheet.is_none() || it.kind() == "Medication" || structure::check(&it.value).is_ok()
        };
        let named = references(&item.value).into_iter().filter_map(|it| chart.at(it));
        all.extend(named.filter(|it| known.insert(it.name())).filter(is_needed));
        done += 1;
    }
    all
}

fn loinc(code: &str) -> Value {
    json!({"coding": [{"system": "http://loinc.org", "code": code}]})
}

fn narrative(html: &str) -> Value {
    json!({"status": "generated", "div": format!("<div xmlns=\"http://www.w3.org/1999/xhtml\">{html}</div>")})
}
