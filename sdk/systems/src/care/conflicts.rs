//! Where entries contradict each other. All of them stay in the chart, and an alert names them.

mod denials;
mod retractions;

use std::collections::{BTreeMap, BTreeSet};

use super::alert::{Alert, Kind, Severity};
use super::drugs::{substance_key, words};
use super::entry::{Entry, Source};
use super::series::{Series, has_value};
use super::status::{FORBIDDEN, Phase};
use super::text::joined;
use super::topic::Topic;
use super::when::{When, day};
use crate::resource::{at, word};
pub(super) use denials::{denials, is_denial};
pub(super) use retractions::retractions;

/// The most entries that one alert quotes. It implicates all of them.
const QUOTED_MAX: usize = 10;

/// Among the allergies, the problems or the medication orders and statements.
pub(super) fn standing<'a>(entries: &[Entry<'a>]) -> Vec<Alert<'a>> {
    let mut things = BTreeMap::<String, Vec<&Entry<'a>>>::new();
    let mut by_codes = BTreeMap::<Vec<String>, String>::new();
    let is_event =
        |it: &Entry<'_>| matches!(it.kind, "MedicationDispense" | "MedicationAdministration");
    for entry in entries.iter().filter(|it| !it.is_unnamed() && !is_event(it)) {
        let site = entry.detail("site").to_lowercase();
        let codes = Vec::from_iter(
            entry.codes.iter().filter(|it| !it.is_general()).map(|it| it.token() + &site),
        );
        let named = match entry.topic {
            Topic::Problem => joined(words(&entry.name), " ") + &site,
            _ => substance_key(&entry.name),
        };
        // An allergy's code may be as general as "food allergy".
        let thing = match codes.is_empty() || entry.topic == Topic::Allergy {
            true => named,
            false => by_codes.entry(codes).or_insert(named).clone(),
        };
        things.entry(thing).or_default().push(entry);
    }
    things.values().filter_map(|said| disagreement(said)).collect()
}

fn disagreement<'a>(said: &[&Entry<'a>]) -> Option<Alert<'a>> {
    let (open, ended): (Vec<_>, Vec<_>) =
        said.iter().copied().partition(|it| it.status.may_apply());
    let first = open.first()?;
    // A system's own entry that has ended is history beside its open one. A refutation never is.
    let mut heard = BTreeSet::from_iter(open.iter().flat_map(|it| it.items()).map(|it| &it.source));
    let start = open.iter().map(|it| it.when()).min().flatten();
    let ended = ended.into_iter().filter(|it| !is_earlier_episode(it, start));
    let opposed = Vec::from_iter(ended.filter(|entry| {
        entry.items().filter(|it| heard.insert(&it.source)).count() > 0
            || entry.status.phase == Phase::Refuted
    }));
    let differ = |aspect: &dyn Fn(&Entry<'a>) -> String| {
        BTreeSet::from_iter(open.iter().map(|it| aspect(it)).filter(|it| !it.is_empty())).len() > 1
    };
    let is_drug = first.topic == Topic::Medication;
    let doses_differ = is_drug
        && (dosages_differ(&open)
            || differ(&strength)
            || differ(&|it| {
                [FORBIDDEN, "on hold"]
                    .map(|status| it.status.text.starts_with(status).to_string())
                    .concat()
            }));
    let risks_differ = differ(&|it| it.detail("criticality").replace("unable-to-assess", ""));
    let severity = if doses_differ { Severity::High } else { Severity::Moderate };
    (doses_differ || risks_differ || !opposed.is_empty())
        .then(|| alert(severity, &[open.clone(), opposed].concat(), stance))
}

/// An illness that ended, or a course of treatment that was ordered and completed, before the open entries `start`.
fn is_earlier_episode(ended: &Entry<'_>, start: Option<When>) -> bool {
    let end = match ended.status.text.as_str() {
        "completed" => ended.when(),
        _ => When::parse(word(ended.resource, "abatementDateTime")),
    };
    end.zip(start).is_some_and(|(end, start)| end.is_before(&start))
}

/// Coded dosages differ only in a part that both give. Other dosages differ unless they read the same.
fn dosages_differ(open: &[&Entry<'_>]) -> bool {
    let dosed = Vec::from_iter(open.iter().filter(|it| !it.dose.is_empty()));
    let part = |entry: &Entry<'_>, name: &str| {
        let values = ["dosageInstruction", "dosage"]
            .map(|it| at(entry.resource, &format!("{it}.{name}")))
            .concat();
        joined(values.into_iter().map(|it| entry.writer.text(it)), " ").to_lowercase()
    };
    let differ = |texts: Vec<String>| {
        BTreeSet::from_iter(texts.into_iter().filter(|it| !it.is_empty())).len() > 1
    };
    if dosed.iter().any(|it| part(it, "doseAndRate").is_empty()) {
        return differ(dosed.iter().map(|it| it.dose.join(" ").to_lowercase()).collect());
    }
    let parts = ["doseAndRate", "timing", "route", "text", "asNeededBoolean", "maxDosePerPeriod"];
    parts.iter().any(|name| differ(dosed.iter().map(|it| part(it, name)).collect()))
}

/// The numbers in a drug's name, and the strengths of its ingredients.
fn strength(entry: &Entry<'_>) -> String {
    let text = format!("{} {}", entry.name, entry.detail("ingredient"));
    let numbers = text
        .split(|it: char| !it.is_ascii_digit() && it != '.')
        .filter(|it| it.contains(|it: char| it.is_ascii_digit()));
    joined(BTreeSet::from_iter(numbers.map(str::to_owned)), " ")
}

fn stance(entry: &Entry<'_>) -> String {
    let status =
        if entry.status.text.is_empty() { "listed".to_owned() } else { entry.status.text.clone() };
    let risk = Some(entry.detail("criticality"))
        .filter(|it| !it.is_empty())
        .map(|it| format!("criticality {it}"));
    let dose = entry.dose.iter().filter(|_| entry.status.may_apply()).cloned();
    joined([status].into_iter().chain(risk).chain(dose), ", ")
}

/// A critical latest result, and two sources with different values for one moment.
pub(super) fn of_results<'a>(series: &Series<'a>) -> Vec<Alert<'a>> {
    let critical =
        series.latest.iter().filter(|it| it.is_critical() && it.status.text != "cancelled").map(
            |it| {
                let date = if it.best_date().is_empty() {
                    String::new()
                } else {
                    format!("on {}", day(it.best_date()))
                };
                let text = joined(
                    [format!("{}: {}", it.name, it.values()), date, Source::whence(&it.sources)],
                    " ",
                );
                Alert::new(Kind::CriticalResult, Severity::High, text, it.items())
            },
        );
    let mut by_moment = BTreeMap::<_, Vec<&Entry<'a>>>::new();
    for entry in series.latest.iter().filter(|it| has_value(it) && it.when().is_some()) {
        by_moment.entry(entry.when()).or_default().push(entry);
    }
    // One laboratory may well report two findings for one moment.
    let differing = by_moment.into_values().filter(|said| {
        let sources =
            BTreeSet::from_iter(said.iter().flat_map(|it| it.items()).map(|it| &it.source));
        sources.len() > 1 && BTreeSet::from_iter(said.iter().map(|it| value(it))).len() > 1
    });
    critical.chain(differing.map(|said| alert(Severity::Moderate, &said, value))).collect()
}

fn value(entry: &Entry<'_>) -> String {
    let parts = entry.components.iter().map(|it| it.measurement.value.clone());
    joined([entry.measurement.value.clone()].into_iter().chain(parts), " / ")
}

/// `Gout: active at A, but resolved at B`.
fn alert<'a>(
    severity: Severity,
    said: &[&Entry<'a>],
    stance: impl Fn(&Entry<'a>) -> String,
) -> Alert<'a> {
    let quote = |(place, entry): (usize, &&Entry<'a>)| {
        let is_named = place == 0 || !entry.name.eq_ignore_ascii_case(&said[0].name);
        let name = if is_named { format!("{}: ", entry.name) } else { String::new() };
        format!("{name}{} {}", stance(entry), Source::whence(&entry.sources))
    };
    let more = said
        .len()
        .checked_sub(QUOTED_MAX)
        .filter(|it| *it > 0)
        .map(|it| format!("{it} more entries differ"));
    let text = joined(said.iter().take(QUOTED_MAX).enumerate().map(quote).chain(more), ", but ");
    Alert::new(Kind::Conflict, severity, text, said.iter().flat_map(|it| it.items()))
}
