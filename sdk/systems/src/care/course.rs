//! When a course of a drug begins and ends, as far as its entry says.

use serde_json::Value;

use super::decimal::Decimal;
use super::entry::Entry;
use super::when::When;
use crate::resource::{at, texts, word};

/// The hours in each unit of time.
const HOURS: [(&str, &str); 5] = [
    ("h hour hours", "1"),
    ("d day days", "24"),
    ("wk week weeks", "168"),
    ("mo month months", "720"),
    ("a year years", "8760"),
];
/// A longer duration is a placeholder.
const HOURS_MAX: i64 = 1_000_000;
const HOUR_S: i64 = 3600;

pub(super) fn dosages(resource: &Value) -> Vec<&Value> {
    [at(resource, "dosageInstruction"), at(resource, "dosage")].concat()
}

/// When it begins, or else when it was recorded.
pub(super) fn start(entry: &Entry<'_>) -> Option<When> {
    let steps = dosages(entry.resource).into_iter();
    let bounds = steps.flat_map(|it| texts(it, "timing.repeat.boundsPeriod.start"));
    bounds.filter_map(When::parse).min().or_else(|| entry.when())
}

/// Its last second. None if one of its steps has no end.
pub(super) fn end(entry: &Entry<'_>) -> Option<i64> {
    let last_second = |it: &Value| When::parse(word(it, "end")).map(|it| it.last_second());
    if let Some(stated) = last_second(&entry.resource["effectivePeriod"]) {
        return Some(stated);
    }
    let mut end = None;
    for repeat in dosages(entry.resource).into_iter().map(|it| &it["timing"]["repeat"]) {
        let lasted = || {
            Some(
                end.or_else(|| Some(start(entry)?.start))?
                    + hours(&repeat["boundsDuration"])? * HOUR_S,
            )
        };
        end = end.max(Some(last_second(&repeat["boundsPeriod"]).or_else(lasted)?));
    }
    end
}

/// When the first supply and all refills are used up.
pub(super) fn end_of_supply(entry: &Entry<'_>) -> Option<i64> {
    let supply = &entry.resource["dispenseRequest"];
    let fills = 1 + supply["numberOfRepeatsAllowed"].as_i64().unwrap_or_default().clamp(0, 99);
    Some(start(entry)?.start + hours(&supply["expectedSupplyDuration"])? * fills * HOUR_S)
}

/// Of a number of some unit of time, rounded down.
pub(super) fn in_hours(count: &Decimal, unit: &str) -> Option<i64> {
    let (_, each) = HOURS.iter().find(|(names, _)| names.split(' ').any(|it| it == unit))?;
    let hours = count.times(&Decimal::parse(each)?)?.to_string();
    hours.split('.').next()?.parse().ok().filter(|it| (1..=HOURS_MAX).contains(it))
}

fn hours(duration: &Value) -> Option<i64> {
    let unit = duration["code"].as_str().unwrap_or_else(|| word(duration, "unit"));
    in_hours(&Decimal::of(&duration["value"])?, &unit.to_lowercase())
}
