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

/// The most entries that one alert quotes for each side. It implicates all of them.
const QUOTED_MAX: usize = 5;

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
    let sides = if opposed.is_empty() { open.split_at(1) } else { (&open[..], &opposed[..]) };
    (doses_differ || risks_differ || !opposed.is_empty()).then(|| alert(severity, sides, stance))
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
    critical
        .chain(differing.map(|said| alert(Severity::Moderate, said.split_at(1), value)))
        .collect()
}

fn value(entry: &Entry<'_>) -> String {
    let parts = entry.components.iter().map(|it| it.measurement.value.clone());
    joined([entry.measurement.value.clone()].into_iter().chain(parts), " / ")
}

/// `Gout: active at A, but resolved at B and refuted at C`.
fn alert<'a>(
    severity: Severity,
    (one, other): (&[&Entry<'a>], &[&Entry<'a>]),
    stance: impl Fn(&Entry<'a>) -> String,
) -> Alert<'a> {
    let (mut sides, mut last_name, mut more) = (Vec::new(), None, 0);
    for side in [one, other] {
        let mut quotes = Vec::new();
        for entry in side.iter().copied().take(QUOTED_MAX) {
            let name = Some(entry.name.to_ascii_lowercase());
            let label = if name == last_name { String::new() } else { format!("{}:", entry.name) };
            last_name = name;
            let whence = Source::whence(&entry.sources);
            quotes.push(joined([label, stance(entry), whence, date_if_ended(entry)], " "));
        }
        more += side.len() - quotes.len();
        sides.push(quotes.join(" and "));
    }
    let more = (more > 0).then(|| format!(". Other entries that differ: {more}"));
    let text = sides.join(", but ") + &more.unwrap_or_default();
    Alert::new(Kind::Conflict, severity, text, one.iter().chain(other).flat_map(|it| it.items()))
}

/// Tells an old order from a recent one. FHIR does not say when an order was stopped, so this is the entry's own date.
fn date_if_ended(entry: &Entry<'_>) -> String {
    let date = entry.best_date();
    if entry.topic != Topic::Medication || entry.status.may_apply() || date.is_empty() {
        return String::new();
    }
    format!("(entry dated {})", day(date))
}
