//! Where entries may contradict each other. All of them stay in the chart. Only an explicit stop of a drug raises an alert.

mod critical;
mod denials;
mod medication;
mod retractions;

use std::collections::{BTreeMap, BTreeSet};

use super::comparison::Comparison;
use super::containers::is_of_past_visit;
use super::drugs::{is_among, substance_key, words};
use super::entry::Entry;
use super::groups::connected;
use super::measurement::Measurement;
use super::series::{Series, has_value};
use super::status::Phase;
use super::text::{Code, joined};
use super::timeline::confirmed;
use super::topic::Topic;
use super::when::When;
use crate::resource::word;
use crate::tables::ALLERGY_KINDS;
pub(super) use critical::critical_results;
pub(super) use denials::{denials, is_denial};
pub(super) use medication::{of_drugs, stop_alerts};
pub(super) use retractions::retractions;

/// Among the allergies or the problems.
pub(super) fn standing<'a>(entries: &[Entry<'a>]) -> Vec<Comparison<'a>> {
    let named = entries.iter().filter(|it| !it.is_unnamed() && !it.is_replaced);
    connected(named.collect(), |it| keys(it)).iter().filter_map(|it| disagreement(it)).collect()
}

/// Entries are about one thing if their names or their codes are equal.
fn keys(entry: &Entry<'_>) -> Vec<String> {
    let (name, codes) = if entry.topic == Topic::Problem {
        let site = entry.detail("site").to_lowercase();
        let codes = joined(entry.tokens().map(|it| it + &site), " ");
        (joined(words(&entry.name), " ") + &site, vec![codes])
    } else {
        // A local code may be as general as "food allergy".
        let codes = [Code::SNOMED, Code::RXNORM].map(|it| substance_codes(entry, it));
        (substance_key(&entry.name), codes.to_vec())
    };
    codes.into_iter().filter(|it| !it.is_empty()).chain([name]).collect()
}

fn substance_codes(allergy: &Entry<'_>, system: &str) -> String {
    let names_substance =
        |it: &&Code| it.system == system && it.is_specific() && !is_among(&it.code, ALLERGY_KINDS);
    joined(BTreeSet::from_iter(allergy.codes.iter().filter(names_substance).map(Code::token)), " ")
}

fn disagreement<'a>(said: &[&Entry<'a>]) -> Option<Comparison<'a>> {
    let (open, ended): (Vec<_>, Vec<_>) =
        said.iter().copied().partition(|it| it.status.may_apply());
    let start = open.iter().map(|it| it.when()).min()?;
    let is_earlier_episode = |it: &Entry<'_>| {
        let end = When::parse(word(it.resource, "abatementDateTime"));
        end.zip(start).is_some_and(|(end, start)| end.is_before(&start))
    };
    let ended = ended.into_iter().filter(|it| !is_earlier_episode(it) && !is_of_past_visit(it));
    let newest = open.iter().map(|it| confirmed(it)).max()?;
    let is_later =
        |it: &Entry<'_>| newest.zip(confirmed(it)).is_some_and(|(open, end)| open.is_before(&end));
    let opposed =
        from_other_systems(&open, ended, |it| it.status.phase == Phase::Refuted || is_later(it));
    let risks = open.iter().map(|it| it.detail("criticality").replace("unable-to-assess", ""));
    let risks_differ = BTreeSet::from_iter(risks.filter(|it| !it.is_empty())).len() > 1;
    if opposed.is_empty() {
        return risks_differ.then(|| Comparison::among(&open));
    }
    Some(Comparison::of(&open, &opposed))
}

/// A system's own entry that has ended is history beside its open one, unless it `contradicts` that anyway.
fn from_other_systems<'e, 'a>(
    open: &[&'e Entry<'a>],
    ended: impl Iterator<Item = &'e Entry<'a>>,
    contradicts: impl Fn(&Entry<'a>) -> bool,
) -> Vec<&'e Entry<'a>> {
    let mut heard = BTreeSet::from_iter(open.iter().flat_map(|it| it.items()).map(|it| &it.source));
    let is_new = |entry: &&Entry<'a>| {
        entry.items().filter(|it| heard.insert(&it.source)).count() > 0 || contradicts(entry)
    };
    ended.filter(is_new).collect()
}

/// Two sources with different values for one moment.
pub(super) fn of_results<'a>(series: &Series<'a>) -> Vec<Comparison<'a>> {
    let mut by_moment = BTreeMap::<_, Vec<&Entry<'a>>>::new();
    for entry in series.latest.iter().filter(|it| has_value(it) && it.when().is_some()) {
        by_moment.entry(entry.when()).or_default().push(entry);
    }
    // One laboratory may well report two findings for one moment.
    let differing = by_moment.into_values().filter(|said| {
        let sources =
            BTreeSet::from_iter(said.iter().flat_map(|it| it.items()).map(|it| &it.source));
        sources.len() > 1 && BTreeSet::from_iter(said.iter().map(|it| amounts(it))).len() > 1
    });
    differing.map(|said| Comparison::among(&said)).collect()
}

/// The values in the units of their series.
fn amounts(entry: &Entry<'_>) -> Vec<String> {
    let parts = entry.components.iter().map(|it| &it.measurement).chain([&entry.measurement]);
    let amount = |it: &Measurement| match &it.quantity {
        Some(it) => format!("{}{} {}", it.comparator, it.value, it.unit),
        None => it.value.to_lowercase(),
    };
    parts.map(amount).collect()
}
