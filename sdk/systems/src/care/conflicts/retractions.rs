//! Entries that still stand, although their report or a copy of them is marked as entered in error.

use std::collections::BTreeMap;

use super::{alert, stance, value};
use crate::care::alert::{Alert, Severity};
use crate::care::entry::Entry;
use crate::care::text::joined;
use crate::resource::{items, target, texts};

pub(in crate::care) fn retractions<'a>(
    entries: &[Entry<'a>],
    in_error: &[Entry<'a>],
) -> Vec<Alert<'a>> {
    let mut retracted = BTreeMap::new();
    for entry in in_error {
        retracted.extend(copy_keys(entry).into_iter().chain(results(entry)).map(|it| (it, entry)));
    }
    // A report that was issued again vouches for its results.
    for name in entries.iter().flat_map(results) {
        retracted.remove(&name);
    }
    let conflict = |entry: &Entry<'a>| {
        let names = entry.sources.iter().map(|it| it.resource.clone());
        let other = *names.chain(copy_keys(entry)).find_map(|it| retracted.get(&it))?;
        Some(alert(Severity::Moderate, [entry, other].split_at(1), |it| {
            joined([value(it), stance(it)], ", ")
        }))
    };
    entries.iter().filter_map(conflict).collect()
}

/// `Type/id` of the results of a report or a panel.
fn results(entry: &Entry<'_>) -> Vec<String> {
    let all = ["result.reference", "hasMember.reference"].map(|it| texts(entry.resource, it));
    all.concat().into_iter().filter_map(target).map(str::to_owned).collect()
}

/// Copies share an identifier and their content. A correction shares only the identifier.
fn copy_keys(entry: &Entry<'_>) -> Vec<String> {
    let identifiers = entry.items().flat_map(|it| items(&it.value["identifier"]));
    identifiers
        .filter_map(|it| it["system"].as_str().zip(it["value"].as_str()))
        .map(|it| format!("{:?}", (it, entry.kind, &entry.name, value(entry), &entry.dose)))
        .collect()
}
