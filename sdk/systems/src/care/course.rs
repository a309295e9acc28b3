//! When a course of a drug begins and ends, as far as its entry says.

use serde_json::Value;

use super::decimal::Decimal;
use super::drugs::{is_among, words};
use super::entry::Entry;
use super::when::When;
use crate::resource::{at, texts, word};
use crate::tables::{HOURS, HOURS_MAX};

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

/// When the doses, the days in the instruction's text, or the supply with all refills are used up. The latest counts.
pub(super) fn end_of_supply(entry: &Entry<'_>) -> Option<i64> {
    let supply = &entry.resource["dispenseRequest"];
    let fills = 1 + supply["numberOfRepeatsAllowed"].as_i64().unwrap_or_default().clamp(0, 99);
    let supplied = hours(&supply["expectedSupplyDuration"]).map_or(0, |it| it * fills);
    let lasts = supplied.max(dosages(entry.resource).into_iter().map(hours_of_step).sum());
    Some(start(entry).filter(|_| lasts > 0)?.start + lasts * HOUR_S)
}

/// From the number of doses, or from words such as "for 14 days". Zero if the dosage has neither.
fn hours_of_step(dosage: &Value) -> i64 {
    let repeat = &dosage["timing"]["repeat"];
    let number = |field: &str| repeat[field].as_i64().filter(|it| (1..=HOURS_MAX).contains(it));
    let period =
        Decimal::of(&repeat["period"]).and_then(|it| in_hours(&it, word(repeat, "periodUnit")));
    let counted = number("count")
        .zip(period)
        .map(|(count, period)| (count * period / number("frequency").unwrap_or(1)).min(HOURS_MAX));
    let said = Vec::from_iter(words(word(dosage, "text")));
    let spans = said.windows(3).filter(|it| it[0] == "for" || it[0] == "x");
    counted
        .unwrap_or_else(|| spans.filter_map(|it| in_hours(&Decimal::parse(&it[1])?, &it[2])).sum())
}

/// Of a number of some unit of time, rounded down.
pub(super) fn in_hours(count: &Decimal, unit: &str) -> Option<i64> {
    let (_, each) = HOURS.iter().find(|(names, _)| is_among(unit, names))?;
    let hours = count.times(&Decimal::parse(each)?)?.to_string();
    hours.split('.').next()?.parse().ok().filter(|it| (1..=HOURS_MAX).contains(it))
}

fn hours(duration: &Value) -> Option<i64> {
    let unit = duration["code"].as_str().unwrap_or_else(|| word(duration, "unit"));
    in_hours(&Decimal::of(&duration["value"])?, &unit.to_lowercase())
}
