//! The problem list.

use serde_json::{Value, json};

use super::concerns::{Concern, is_denial};
use super::reader::{Entry, Reader, Unread, codings};
use super::xml::Element;
use crate::fhir::{first, joined, pruned, snomed, term};

/// "Problem", "disease" and "clinical finding".
const ANY_PROBLEM: [&str; 3] = ["55607006", "64572001", "404684003"];
/// Types of an observation that make it a relative's problem.
const FAMILY_HISTORY: [&str; 3] = ["57177007", "10157-6", "281666001"];
/// Qualifiers that turn a finding into its absence, a doubt, or a relative's.
const MODIFIERS: [&str; 6] =
    ["410516002", "410594000", "2667000", "415684004", "410590009", "303071001"];

pub(super) fn read(concern: Concern<'_>, reader: &Reader<'_>) -> Result<Entry, Unread> {
    concern.check()?;
    let observation = concern.observation;
    let value = observation.at("value");
    let qualifiers =
        Vec::from_iter(qualifiers(value).chain(qualifiers(observation.at("targetSiteCode"))));
    let modifies = |qualifier: &&Element| MODIFIERS.contains(&qualifier.get("code"));
    if FAMILY_HISTORY.contains(&observation.at("code").get("code"))
        || qualifiers.iter().any(modifies)
    {
        return Err("a problem has a qualifier that changes its meaning");
    }
    let mut code = reader.concept(value);
    let mut name = reader.name(value);
    if name.is_empty() && !code.is_null() {
        name = reader.text(observation.at("text"));
    }
    let mut is_general = ANY_PROBLEM.contains(&value.known("code"));
    // A general code can stand in for one that only its translation or the author's words have.
    if is_general && (!observation.is_negated() || codings(value).count() > 1) {
        name = reader.other_name(value);
        let own = code["coding"].as_array().into_iter().flatten().skip(1);
        code = pruned(json!({"coding": Value::from_iter(own.cloned()), "text": name}));
        is_general = code["coding"].is_null();
    }
    let denies_all =
        observation.is_negated() && !observation.is_null() && (is_general || is_denial(&name));
    if denies_all {
        code = snomed("160245001", "No known problems");
    } else if code.is_null() || (observation.is_null() && (is_general || code["coding"].is_null()))
    {
        return Err("a problem has no name");
    } else {
        code["text"] = name.as_str().into();
    }
    let time = observation.at("effectiveTime");
    let is_present = !observation.is_negated();
    let qualified =
        qualifiers.iter().map(|qualifier| first([&reader.name(qualifier), qualifier.get("code")]));
    let site =
        joined([reader.name(observation.at("targetSiteCode"))].into_iter().chain(qualified), ", ");
    let mut condition = json!({
        "resourceType": "Condition",
        "category": [term("condition-category", "problem-list-item")],
        "code": code,
        "bodySite": [{"text": site}],
        "onsetDateTime": reader.start(time).filter(|_| is_present),
        "recordedDate": reader.time(observation.at("author/time")),
    });
    if !denies_all {
        reader.note_wording(&mut condition, value, &name);
    }
    concern.set_status(
        &mut condition,
        ["condition-clinical", "condition-ver-status"],
        !is_present && !denies_all,
        reader,
    );
    // FHIR allows an end only for a problem that is over.
    if matches!(
        condition["clinicalStatus"]["coding"][0]["code"].as_str(),
        Some("resolved" | "inactive")
    ) {
        condition["abatementDateTime"] =
            reader.time(time.at("high")).map_or(Value::Null, Value::from);
    }
    Ok(Entry::standing(condition, &code, &site))
}

/// The values of a code's qualifiers, and of its translations'.
fn qualifiers(code: &Element) -> impl Iterator<Item = &Element> {
    let codes = [code].into_iter().chain(code.all("translation"));
    codes.flat_map(|code| code.all("qualifier")).map(|qualifier| qualifier.at("value"))
}
