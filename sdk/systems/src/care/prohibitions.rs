//! Orders that say that a test or a procedure must not be done.

use std::collections::BTreeMap;

use super::drugs::words;
use super::entry::Entry;
use super::topic::Topic;
use crate::tables::BEGINNING_WORDS_MAX;

/// The newest one for each code and each name.
pub(super) struct Prohibitions<'e, 'a>(BTreeMap<String, &'e Entry<'a>>);

impl<'e, 'a> Prohibitions<'e, 'a> {
    /// From entries that are sorted with the newest first.
    pub(super) fn of(entries: &'e [Entry<'a>]) -> Self {
        let open = entries
            .iter()
            .rev()
            .filter(|it| it.topic == Topic::Flag && forbids(it) && it.status.may_apply());
        Self(open.flat_map(|it| keys(it).into_iter().map(move |key| (key, it))).collect())
    }

    /// The prohibition that has the order's code or its whole name.
    pub(super) fn forbidding(&self, order: &Entry<'_>) -> Option<&'e Entry<'a>> {
        let name = Vec::from_iter(words(&order.name)).join(" ");
        self.first(order, order.tokens().chain([name]))
    }

    /// The same, or one that has the beginning of its name, as "MRI" has of "MRI brain".
    pub(super) fn may_forbid(&self, order: &Entry<'_>) -> Option<&'e Entry<'a>> {
        let name = Vec::from_iter(words(&order.name).take(BEGINNING_WORDS_MAX));
        let beginnings = (1..=name.len()).rev().map(|length| name[..length].join(" "));
        self.forbidding(order).or_else(|| self.first(order, beginnings))
    }

    fn first(
        &self,
        order: &Entry<'_>,
        keys: impl Iterator<Item = String>,
    ) -> Option<&'e Entry<'a>> {
        let found = keys.filter(|key| !key.is_empty()).find_map(|key| self.0.get(&key).copied());
        found.filter(|_| !forbids(order))
    }
}

fn forbids(entry: &Entry<'_>) -> bool {
    entry.resource["doNotPerform"] == true
}

/// A prohibition's codes, and its name without a leading "no".
fn keys(entry: &Entry<'_>) -> Vec<String> {
    let name = Vec::from_iter(words(&entry.name).skip_while(|it| it == "no")).join(" ");
    entry.tokens().chain((!entry.is_unnamed()).then_some(name)).collect()
}
