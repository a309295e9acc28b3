//! The orders and statements of one drug, over time and over all hospitals.

mod same_drug;

use std::collections::BTreeMap;

use serde_json::Value;

use super::course;
use super::drugs::{is_listed, substance_key};
use super::entry::{Entry, Source};
use super::groups::connected;
use super::status::Phase;
use super::text::joined;
use super::topic::Topic;
use super::when::{When, day, day_of};
use crate::resource::{identifier_token, items, word};
use crate::tables::{PROPOSALS, STOPS, VOID};
use same_drug::proving_keys;
pub(super) use same_drug::similar_keys;

/// The last stop of a drug. The numbers are places among the entries.
pub(super) struct ExplicitStop {
    pub(super) stop: usize,
    /// The open entries that it certainly ends.
    pub(super) ended: Vec<usize>,
    /// Whether those are all open entries of the drug.
    pub(super) is_last: bool,
}

/// Sets the phases that follow from other entries or from the time `now`, and says why in a remark.
pub(super) fn apply(entries: &mut [Entry<'_>], now: i64) {
    entries.iter_mut().filter(|it| is_order(it)).for_each(|it| note_course(it, now));
    replace_orders(entries, now);
    for found in explicit_stops(entries) {
        for place in found.ended {
            let remark = stop_remark(&entries[found.stop], &entries[place]);
            entries[place].remarks.push(remark);
        }
    }
}

pub(super) fn explicit_stops(entries: &[Entry<'_>]) -> Vec<ExplicitStop> {
    let mut found = Vec::new();
    // What a patient or a representative writes does not end a hospital's entry, nor the other way round.
    for is_of_hospital in [true, false] {
        let is_wanted = |entry: &Entry<'_>| entry.is_by_practitioner() == is_of_hospital;
        for mut places in grouped(entries, is_wanted, proving_keys) {
            let stops = places.iter().copied().filter(|place| is_stop(&entries[*place]));
            let Some(stop) = stops.max_by_key(|place| stopped(&entries[*place])) else { continue };
            places.retain(|place| entries[*place].status.may_apply());
            let open = Vec::from_iter(places.iter().map(|place| &entries[*place]));
            places.retain(|place| follows(&entries[stop], &entries[*place], &open));
            found.push(ExplicitStop { stop, is_last: places.len() == open.len(), ended: places });
        }
    }
    found
}

/// The places of the entries that may be of one drug.
pub(super) fn similar_drugs(entries: &[Entry<'_>]) -> Vec<Vec<usize>> {
    grouped(entries, |_| true, similar_keys)
}

/// A link or a key joins two wanted orders, unless only one of them is for a ward.
fn grouped(
    entries: &[Entry<'_>],
    is_wanted: impl Fn(&Entry<'_>) -> bool,
    keys: fn(&Entry<'_>) -> Vec<String>,
) -> Vec<Vec<usize>> {
    let is_wanted = |entry: &Entry<'_>| is_order(entry) && is_wanted(entry);
    let orders = (0..entries.len()).filter(|place| is_wanted(&entries[*place]));
    let by_address = addresses(entries, is_wanted);
    connected(orders.collect(), |&place| {
        let entry = &entries[place];
        let linked = ["priorPrescription", "basedOn"].into_iter().flat_map(|it| links(entry, it));
        let linked = linked.filter_map(|(_, it)| Some(by_address.get(&it)?.0));
        let is_same =
            |other: &Entry<'_>| other.is_of_ward == entry.is_of_ward && !is_switch(entry, other);
        let places = linked.filter(|other| is_same(&entries[*other])).chain([place]);
        let keys = keys(entry).into_iter().map(|key| format!("{} {key}", entry.is_of_ward));
        places.map(|it| format!("#{it}")).chain(keys).collect()
    })
}

/// Whether `stop` is certainly later than the `open` entry, or is the order that it is based on.
/// The link does not count if the entry is also based on one of the `others` that goes on.
fn follows(stop: &Entry<'_>, open: &Entry<'_>, others: &[&Entry<'_>]) -> bool {
    if stopped(stop).zip(confirmed(open)).is_some_and(|(stop, open)| open.is_before(&stop)) {
        return true;
    }
    is_based_on(open, stop)
        && !others.iter().any(|order| is_based_on(open, order) && !follows(stop, order, &[]))
}

fn is_based_on(entry: &Entry<'_>, order: &Entry<'_>) -> bool {
    links(entry, "basedOn")
        .any(|(_, address)| order.sources.iter().any(|own| own.resource == address))
}

/// Whether `ended` may say that the drug of the `open` entry is no longer taken.
pub(super) fn may_end(ended: &Entry<'_>, open: &Entry<'_>, others: &[&Entry<'_>]) -> bool {
    let is_statement = ended.kind == "MedicationStatement";
    let is_undated = stopped(ended).is_none() || confirmed(open).is_none();
    (is_stop(ended) || (is_statement && ended.status.text == "completed"))
        && (follows(ended, open, others) || (is_statement && is_undated))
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

/// Whether it is only a draft or a suggestion, so that no course has begun.
pub(super) fn is_idle(entry: &Entry<'_>) -> bool {
    entry.status.text == "draft" || PROPOSALS.contains(&word(entry.resource, "intent"))
}

fn is_stop(entry: &Entry<'_>) -> bool {
    !entry.is_replaced && STOPS.contains(&&*entry.status.text)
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
    if entry.has_lapsed || is_idle(entry) {
        return;
    }
    let end = course::end(entry);
    if entry.status.text == "completed" {
        if let Some(end) = end.or_else(|| course::end_of_supply(entry)).filter(|it| *it >= now) {
            entry.status.phase = Phase::Current;
            entry.remarks.push(format!("the course runs until {}", day_of(end)));
        }
    } else if let Some(end) = end.filter(|it| *it < now && entry.status.may_apply()) {
        entry.end();
        entry.remarks.push(format!("the course ended on {}", day_of(end)));
    }
}

/// An entry is replaced once every resource behind it is the `priorPrescription` of an order that has begun.
fn replace_orders(entries: &mut [Entry<'_>], now: i64) {
    let by_address = addresses(entries, is_order);
    let mut successors = BTreeMap::<usize, BTreeMap<usize, usize>>::new();
    for (place, entry) in entries.iter().enumerate().filter(|(_, it)| is_order(it)) {
        let has_begun = course::start(entry).is_none_or(|it| it.start <= now);
        let counts = has_begun && !VOID.contains(&&*entry.status.text) && !is_idle(entry);
        for (source, address) in links(entry, "priorPrescription").filter(|_| counts) {
            let Some(&(prior, at)) = by_address.get(&address) else { continue };
            // The drug at home goes on after the stay.
            let is_for_stay = entry.is_of_ward && !entries[prior].is_of_ward;
            if prior != place && !is_for_stay && source.role <= entries[prior].sources[at].role {
                successors.entry(prior).or_default().insert(at, place);
            }
        }
    }
    for (prior, by) in successors {
        let is_whole =
            by.len() == entries[prior].sources.len() && entries[prior].status.may_apply();
        let Some(next) = by.into_values().min().filter(|_| is_whole) else { continue };
        let remark = format!("replaced by {}", entries[next].name);
        entries[prior].replace(remark);
    }
}

/// The place of each order and of its source, by `Type/id` and by identifier.
fn addresses(
    entries: &[Entry<'_>],
    is_wanted: impl Fn(&Entry<'_>) -> bool,
) -> BTreeMap<String, (usize, usize)> {
    let mut all = BTreeMap::new();
    for (place, entry) in entries.iter().enumerate().filter(|(_, it)| is_wanted(it)) {
        for (at, source) in
            entry.sources.iter().enumerate().filter(|(_, it)| it.item.kind() == entry.kind)
        {
            let identifiers =
                items(&source.item.value["identifier"]).iter().filter_map(identifier_token);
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
        it["reference"].as_str().map(str::to_owned).or_else(|| identifier_token(&it["identifier"]))
    };
    let own = entry.sources.iter().filter(|it| it.item.kind() == entry.kind);
    own.flat_map(move |source| {
        items(&source.item.value[field]).iter().filter_map(address).map(move |it| (source, it))
    })
}

/// An order can also replace one for a different drug.
fn is_switch(one: &Entry<'_>, other: &Entry<'_>) -> bool {
    is_listed(&one.name)
        && is_listed(&other.name)
        && substance_key(&one.name) != substance_key(&other.name)
}
