//! The orders and statements of one drug, over time and over all hospitals.

use std::collections::BTreeMap;

use serde_json::Value;

use super::course;
use super::drugs::{is_listed, substance_key};
use super::entry::{Entry, Source};
use super::groups::connected;
use super::status::Phase;
use super::text::{Code, joined};
use super::topic::Topic;
use super::when::{When, day, day_of};
use crate::resource::{items, word};
use crate::tables::{ATC_SUBSTANCE_CHARS, STOPS, VOID};

/// Sets the phases that follow from other entries or from the time `now`, and says why in a remark.
pub(super) fn apply(entries: &mut [Entry<'_>], now: i64) {
    entries.iter_mut().filter(|it| is_order(it)).for_each(|it| note_course(it, now));
    replace_orders(entries, now);
    for places in timelines(entries) {
        let stops = places.iter().copied().filter(|it| is_stop(&entries[*it]));
        let Some(last) = stops.max_by_key(|it| stopped(&entries[*it])) else { continue };
        for place in places {
            if entries[place].status.may_apply() && ends(&entries[last], &entries[place]) {
                let remark = stop_remark(&entries[last], &entries[place]);
                entries[place].remarks.push(remark);
            }
        }
    }
}

/// The places of each drug's entries. Any shared code, name or link joins two of them.
pub(super) fn timelines(entries: &[Entry<'_>]) -> Vec<Vec<usize>> {
    let orders = (0..entries.len()).filter(|it| is_order(&entries[*it]));
    let by_address = addresses(entries);
    connected(orders.collect(), |&place| {
        let entry = &entries[place];
        let linked = ["priorPrescription", "basedOn"].into_iter().flat_map(|it| links(entry, it));
        let linked = linked.filter_map(|(_, it)| Some(by_address.get(&it)?.0));
        let places = linked.filter(|it| !is_switch(entry, &entries[*it])).chain([place]);
        places.map(|it| format!("#{it}")).chain(keys(entry)).collect()
    })
}

/// The codes and names under which an entry joins a timeline.
pub(super) fn keys(entry: &Entry<'_>) -> Vec<String> {
    let is_class = |it: &Code| it.system == Code::ATC && it.code.len() < ATC_SUBSTANCE_CHARS;
    let codes = entry.codes.iter().filter(|it| it.is_specific() && !is_class(it));
    let displays = codes.clone().map(|it| it.display.as_str());
    let names = displays.chain((!entry.is_unnamed()).then_some(entry.name.as_str()));
    codes.map(Code::token).chain(names.map(substance_key)).filter(|it| !it.is_empty()).collect()
}

/// Whether `stop` says that the drug is no longer taken, and is not older than the `open` entry.
pub(super) fn ends(stop: &Entry<'_>, open: &Entry<'_>) -> bool {
    let is_statement = stop.kind == "MedicationStatement";
    let is_based_on =
        links(open, "basedOn").any(|(_, it)| stop.sources.iter().any(|own| own.resource == it));
    is_stop(stop)
        && (is_based_on
            || stopped(stop)
                .zip(confirmed(open))
                .map_or(is_statement, |(stop, open)| open.is_before(&stop)))
}

/// Whether an entry that has ended certainly did so before the `open` one was last confirmed.
pub(super) fn ended_before(ended: &Entry<'_>, open: &Entry<'_>) -> bool {
    let changed = || {
        ended.items().map(|it| When::parse(word(&it.value["meta"], "lastUpdated"))).max().flatten()
    };
    // FHIR does not say when an order was stopped, only that it was not after its last change.
    let is_dated = ended.kind == "MedicationStatement" || ended.status.text == "completed";
    let end = if is_dated { stopped(ended) } else { changed() };
    confirmed(open).is_some_and(|open| {
        end.is_some_and(|end| end.is_before(&open))
            || course::end(ended).is_some_and(|end| end < open.start)
    })
}

/// The latest time at which an entry was true, as far as it says.
pub(super) fn confirmed(entry: &Entry<'_>) -> Option<When> {
    entry.sources.iter().map(|it| When::parse(it.date)).chain([entry.when()]).max().flatten()
}

pub(super) fn is_order(entry: &Entry<'_>) -> bool {
    entry.topic == Topic::Medication
        && !matches!(entry.kind, "MedicationDispense" | "MedicationAdministration")
}

fn is_stop(entry: &Entry<'_>) -> bool {
    let is_over = entry.kind == "MedicationStatement" && entry.status.text == "completed";
    !entry.status.may_apply()
        && !entry.is_replaced
        && (is_over || STOPS.contains(&&*entry.status.text))
}

fn stopped(stop: &Entry<'_>) -> Option<When> {
    When::parse(word(&stop.resource["effectivePeriod"], "end")).or_else(|| confirmed(stop))
}

/// `but stopped at HospitalAMSP on 2026-03-01 (Bleeding)`. It names the stopped drug if `open` calls it something else.
fn stop_remark(stop: &Entry<'_>, open: &Entry<'_>) -> String {
    let other_name = (substance_key(&stop.name) != substance_key(&open.name))
        .then(|| format!("under the name {}", stop.name));
    let dates = stop.sources.iter().map(|it| it.date).chain([stop.date]);
    let dates = [word(&stop.resource["effectivePeriod"], "end")].into_iter().chain(dates);
    let date = dates.into_iter().find(|it| !it.is_empty() && When::parse(it) == stopped(stop));
    let reason = Some(stop.detail("status reason")).filter(|it| !it.is_empty());
    let said = [format!("but {}", stop.status.text), Source::whence(&stop.sources)].into_iter();
    joined(
        said.chain(date.map(|it| format!("on {}", day(it))))
            .chain(reason.map(|it| format!("({it})")))
            .chain(other_name),
        " ",
    )
}

/// Many systems call an order completed as soon as it is sent or dispensed.
fn note_course(entry: &mut Entry<'_>, now: i64) {
    let end = course::end(entry);
    if entry.status.text == "completed" {
        if let Some(end) = end.or_else(|| course::end_of_supply(entry)).filter(|it| *it >= now) {
            entry.status.phase = Phase::Current;
            entry.remarks.push(format!("the course runs until {}", day_of(end)));
        }
    } else if let Some(end) = end.filter(|it| *it < now && entry.status.may_apply()) {
        entry.remarks.push(format!("the course ended on {}", day_of(end)));
    }
}

/// An entry is replaced once every resource behind it is the `priorPrescription` of an order that has begun.
fn replace_orders(entries: &mut [Entry<'_>], now: i64) {
    let by_address = addresses(entries);
    let mut successors = BTreeMap::<usize, BTreeMap<usize, usize>>::new();
    for (place, entry) in entries.iter().enumerate().filter(|(_, it)| is_order(it)) {
        let has_begun = course::start(entry).is_none_or(|it| it.start <= now);
        let counts = has_begun
            && !VOID.contains(&&*entry.status.text)
            && entry.resource["intent"] != "proposal";
        for (source, address) in links(entry, "priorPrescription").filter(|_| counts) {
            let Some(&(prior, at)) = by_address.get(&address) else { continue };
            if prior != place && source.role <= entries[prior].sources[at].role {
                successors.entry(prior).or_default().insert(at, place);
            }
        }
    }
    for (prior, by) in successors {
        let is_whole =
            by.len() == entries[prior].sources.len() && entries[prior].status.may_apply();
        let Some(next) = by.into_values().min().filter(|_| is_whole) else { continue };
        let remark = format!("replaced by {}", entries[next].name);
        let entry = &mut entries[prior];
        (entry.is_replaced, entry.status.phase) = (true, Phase::Past);
        entry.remarks.push(remark);
    }
}

/// The place of each order and of its source, by `Type/id` and by identifier.
fn addresses(entries: &[Entry<'_>]) -> BTreeMap<String, (usize, usize)> {
    let mut all = BTreeMap::new();
    for (place, entry) in entries.iter().enumerate().filter(|(_, it)| is_order(it)) {
        for (at, source) in
            entry.sources.iter().enumerate().filter(|(_, it)| it.item.kind() == entry.kind)
        {
            let identifiers = items(&source.item.value["identifier"]).iter().filter_map(token);
            all.extend(identifiers.chain([source.resource.clone()]).map(|it| (it, (place, at))));
        }
    }
    all
}

/// The addresses in one field of each resource behind an entry.
fn links<'e, 'a>(
    entry: &'e Entry<'a>,
    field: &'e str,
) -> impl Iterator<Item = (&'e Source<'a>, String)> {
    let address = |it: &Value| {
        it["reference"].as_str().map(str::to_owned).or_else(|| token(&it["identifier"]))
    };
    let own = entry.sources.iter().filter(|it| it.item.kind() == entry.kind);
    own.flat_map(move |source| {
        items(&source.item.value[field]).iter().filter_map(address).map(move |it| (source, it))
    })
}

fn token(identifier: &Value) -> Option<String> {
    Some(format!("{}|{}", identifier["system"].as_str()?, identifier["value"].as_str()?))
}

/// An order can also replace one for a different drug.
fn is_switch(one: &Entry<'_>, other: &Entry<'_>) -> bool {
    is_listed(&one.name)
        && is_listed(&other.name)
        && substance_key(&one.name) != substance_key(&other.name)
}
