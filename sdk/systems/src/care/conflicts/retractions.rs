//! Entries that still stand, although a copy of them is marked as entered in error.

use std::collections::BTreeMap;

use crate::care::comparison::{Comparison, values};
use crate::care::entry::Entry;
use crate::resource::{identifier_token, items};

pub(in crate::care) fn retractions<'a>(
    entries: &[Entry<'a>],
    in_error: &[Entry<'a>],
) -> Vec<Comparison<'a>> {
    let mut retracted = BTreeMap::new();
    for entry in in_error {
        retracted.extend(copy_keys(entry).into_iter().map(|key| (key, entry)));
    }
    let with_copy = |entry: &Entry<'a>| {
        let copy = *copy_keys(entry).iter().find_map(|key| retracted.get(key))?;
        Some(Comparison::of(&[entry], &[copy]))
    };
    entries.iter().filter_map(with_copy).collect()
}

/// Copies share an identifier and their content. A correction shares only the identifier.
fn copy_keys(entry: &Entry<'_>) -> Vec<String> {
    let identifiers = entry.items().flat_map(|it| items(&it.value["identifier"]));
    identifiers
        .filter_map(identifier_token)
        .map(|token| format!("{:?}", (token, entry.kind, &entry.name, values(entry), &entry.dose)))
        .collect()
}
