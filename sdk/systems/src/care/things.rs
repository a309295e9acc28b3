//! Which entries are about one thing, and what each says of it. In doubt two entries are two things: a double is better than a loss.

use std::collections::BTreeMap;

use carecord_sdk::fhir::find;
use serde_json::Value;

use super::{FORBIDDEN, codes, day, issue, label, state, subject};
use crate::chart::{Chart, Item};
use crate::resource::{at, moment, texts, word};

const HOLDS: [&str; 8] =
    ["active", "recurrence", "relapse", "remission", "on-hold", "intended", "unknown", FORBIDDEN];
const DOUBTS: [&str; 3] = ["unconfirmed", "provisional", "differential"];

/// Which entries of one code are one thing.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Time {
    /// All.
    Standing,
    /// Those of one day.
    Each,
    /// Those of one moment, and only the last is told.
    Latest,
}

/// For each thing, one entry for each different word on it, the newest first.
pub(super) fn things<'a>(
    chart: &Chart,
    all: impl Iterator<Item = &'a Item>,
    time: Time,
) -> Vec<Vec<&'a Item>> {
    let mut all = Vec::from_iter(all.filter(|it| state(&it.value) != "entered-in-error"));
    all.sort_by_cached_key(|it| {
        (time == Time::Standing && holds(&it.value), moment(&it.value), it.changed())
    });
    let mut things = BTreeMap::<_, Vec<&Item>>::new();
    for item in all.into_iter().rev() {
        let said = things
            .entry((name(chart, item), if time == Time::Each { day(&item.value) } else { "" }))
            .or_default();
        let is_old = time == Time::Latest
            && said.first().is_some_and(|it| {
                moment(&item.value).is_some() && moment(&it.value) != moment(&item.value)
            });
        if !is_old && !said.iter().any(|kept| tells_of(chart, kept, item, time)) {
            said.push(item);
        }
    }
    things.into_values().collect()
}

/// An allergy's code may be as general as "drug allergy", so its words count too.
fn name(chart: &Chart, item: &Item) -> String {
    let code = find::concept(subject(chart, &item.value)).and_then(|it| codes(it).pop_first());
    match (code, label(chart, &item.value)) {
        (Some(code), _) if item.kind() != "AllergyIntolerance" => code,
        (_, words) if words == item.kind() => item.name(),
        (code, words) => code.unwrap_or_default() + &words.to_lowercase(),
    }
}

/// Whether one entry makes another needless. A system's illness or prescription that is over is not news beside its open one.
fn tells_of(chart: &Chart, kept: &Item, other: &Item, time: Time) -> bool {
    let is_alike = verdict(&kept.value) == verdict(&other.value);
    match kept.source == other.source {
        true => {
            label(chart, &kept.value) == label(chart, &other.value)
                && (is_alike || (time == Time::Standing && !holds(&other.value)))
        }
        false => is_alike,
    }
}

/// What an entry says of its thing: a value, or whether it holds, how surely, how badly, and in which dose.
pub(super) fn verdict(resource: &Value) -> String {
    let named =
        |part: &Value| Some(format!("{} {}", find::label(part).unwrap_or_default(), value(part)?));
    let values = Vec::from_iter(
        value(resource).into_iter().chain(at(resource, "component").into_iter().filter_map(named)),
    );
    if !values.is_empty() {
        return values.join("; ");
    }
    let doubts = texts(resource, "verificationStatus.coding.code")
        .into_iter()
        .filter(|it| DOUBTS.contains(it));
    let doses =
        texts(resource, "dosageInstruction.text").into_iter().chain(texts(resource, "dosage.text"));
    let risk = (resource["criticality"] == "high").then_some("high risk");
    let signs = at(resource, "reaction.manifestation").into_iter().filter_map(words);
    let more = doubts.chain(doses).chain(risk).chain(signs).filter(|_| holds(resource));
    Vec::from_iter([state(resource)].into_iter().chain(more)).join(", ")
}

fn value(part: &Value) -> Option<String> {
    let (_, told) = part.as_object()?.iter().find(|(name, _)| name.starts_with("value"))?;
    let pair = |one: &str, between: &str, other: &str| {
        Some(format!("{}{between}{}", quantity(&told[one])?, quantity(&told[other])?))
    };
    let measured = quantity(told)
        .or_else(|| pair("numerator", " : ", "denominator"))
        .or_else(|| pair("low", " to ", "high"));
    Some(words(told).map(str::to_owned).or(measured).unwrap_or_else(|| told.to_string()))
}

fn quantity(told: &Value) -> Option<String> {
    let unit = told["code"].as_str().unwrap_or_else(|| word(told, "unit"));
    Some(
        format!("{}{} {unit}", word(told, "comparator"), told["value"].as_f64()?)
            .trim_end()
            .to_owned(),
    )
}

/// Of a concept, or a text.
fn words(told: &Value) -> Option<&str> {
    ["/coding/0/display", "/text", "/coding/0/code", ""]
        .iter()
        .find_map(|place| told.pointer(place)?.as_str())
}

/// Where systems differ; one system may well have two findings at one moment.
pub(super) fn conflict(chart: &Chart, said: &[&Item]) -> Option<Item> {
    let words =
        Vec::from_iter(said.iter().map(|it| format!("{} at {}", verdict(&it.value), it.org())));
    let differ = said.iter().any(|it| it.source != said[0].source);
    let matters = differ && said.iter().any(|it| holds(&it.value) || it.kind() == "Observation");
    matters.then(|| {
        issue(
            chart,
            ("VALIDAT", "moderate"),
            format!("{}: {}", label(chart, &said[0].value), words.join(", but ")),
            said,
        )
    })
}

pub(super) fn holds(resource: &Value) -> bool {
    HOLDS.contains(&state(resource))
}
