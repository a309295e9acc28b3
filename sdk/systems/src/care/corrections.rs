//! Results that a later version under another id has replaced. They stay visible, but no longer count.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::entry::Entry;
use super::series::has_value;
use super::text::joined;
use super::topic::Topic;
use super::when::When;
use crate::resource::{REOPENED_ID, items, word};
use crate::tables::{CORRECTED, STAGES};

pub(super) fn apply(entries: &mut [Entry<'_>]) {
    replace_versions(entries);
    note_possible_corrections(entries);
}

/// The places of the results that share a key, where there are several.
fn groups(entries: &[Entry<'_>], is_by_time: bool) -> Vec<Vec<usize>> {
    let mut versions = BTreeMap::<String, BTreeSet<usize>>::new();
    let is_result = |it: &Entry<'_>| matches!(it.topic, Topic::Result | Topic::VitalSign);
    for (place, entry) in entries.iter().enumerate().filter(|(_, it)| is_result(it)) {
        for key in keys(entry, is_by_time) {
            versions.entry(key).or_default().insert(place);
        }
    }
    versions.into_values().filter(|it| it.len() > 1).map(Vec::from_iter).collect()
}

/// A correction may correct the time as well. But two samples can share an order number, so both results stay.
fn note_possible_corrections(entries: &mut [Entry<'_>]) {
    let pairs =
        groups(entries, false).into_iter().filter_map(|it| match ordered(entries, &it)[..] {
            [newest, older] => Some((older, newest)),
            _ => None,
        });
    for (older, newest) in BTreeMap::from_iter(pairs) {
        let is_correction = |place: usize| CORRECTED.contains(&&*entries[place].status.text);
        if is_correction(newest) && !is_correction(older) && !entries[older].is_replaced {
            let remark = format!("may have been corrected to {}", entries[newest].values());
            entries[older].remarks.push(remark);
            entries[older].may_be_corrected = true;
        }
    }
}

fn replace_versions(entries: &mut [Entry<'_>]) {
    for places in groups(entries, true) {
        let places = Vec::from_iter(places.into_iter().filter(|it| !entries[*it].is_replaced));
        let places = ordered(entries, &places);
        let Some((&newest, older)) = places.split_first() else { continue };
        for &place in older {
            let replaced = format!(
                "replaces {}",
                joined([entries[place].values(), entries[place].status.text.clone()], ", ")
            );
            entries[newest].remarks.push(replaced);
            entries[place].replace("replaced by a later version".to_owned());
        }
    }
}

/// Equal for the versions of one result. An accession number is shared by all tests of a specimen.
fn keys(entry: &Entry<'_>, is_by_time: bool) -> Vec<String> {
    let own = entry.sources.iter().filter(|it| is_reopened(entry) || !it.is_contained);
    let reopened = own
        .filter(|it| items(&it.item.value["contained"]).iter().any(|it| it["id"] == REOPENED_ID))
        .map(|it| it.resource.clone());
    let test = entry.tokens().min().unwrap_or_else(|| entry.name.to_lowercase());
    let context = (entry.kind, entry.is_by_practitioner(), &entry.finding, entry.detail("site"));
    let identifiers =
        items(&entry.resource["identifier"]).iter().filter(|_| stage(entry).is_some());
    let identifiers = identifiers.filter_map(|it| it["system"].as_str().zip(it["value"].as_str()));
    reopened
        .chain(
            identifiers
                .map(|it| format!("{:?}", (it, &test, &context, is_by_time.then_some(entry.date)))),
        )
        .collect()
}

/// The newest first. Empty if nothing says which is the newest: two final results can be two findings.
fn ordered(entries: &[Entry<'_>], places: &[usize]) -> Vec<usize> {
    let issued = |it: &Entry<'_>| When::parse(word(it.resource, "issued"));
    let are_all_issued = places.iter().all(|it| issued(&entries[*it]).is_some());
    let rank = |place: &usize| {
        let it = &entries[*place];
        (!is_reopened(it), issued(it).filter(|_| are_all_issued), stage(it))
    };
    let mut places = places.to_vec();
    places.sort_by_key(|it| Reverse(rank(it)));
    let finals = places.iter().map(|it| &entries[*it]).filter(|it| it.status.text == "final");
    let is_clear = matches!(&places[..], [first, second, ..] if rank(first) != rank(second) && has_value(&entries[*first]))
        && BTreeSet::from_iter(finals.map(Entry::values)).len() < 2;
    if is_clear { places } else { Vec::new() }
}

fn stage(entry: &Entry<'_>) -> Option<usize> {
    STAGES.iter().position(|it| *it == entry.status.text)
}

/// Whether it is the version that synchronisation has kept inside a result that is preliminary again.
fn is_reopened(entry: &Entry<'_>) -> bool {
    entry.resource["id"] == REOPENED_ID
}
