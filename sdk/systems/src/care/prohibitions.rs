//! Orders that say that a test or a procedure must not be done.

use std::collections::BTreeMap;

use super::alert::{Alert, Kind, Severity};
use super::drugs::words;
use super::entry::{Entry, Source};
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

    pub(super) fn against(&self, order: &Entry<'a>) -> Option<Alert<'a>> {
        let found =
            order_keys(order).iter().find_map(|it| self.0.get(it)).filter(|_| !forbids(order))?;
        let who = Source::listed(&found.sources, " and ", |_, who| who.to_owned());
        let text = format!(
            "{} is ordered, and {who} noted: {}, {}",
            order.name, found.name, found.status.text
        );
        Some(Alert::new(
            Kind::Prohibition,
            Severity::High,
            text,
            order.items().chain(found.items()),
        ))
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

/// An order's codes, its name and the beginnings of its name, so that "MRI" forbids "MRI brain".
fn order_keys(order: &Entry<'_>) -> Vec<String> {
    let name = Vec::from_iter(words(&order.name));
    let lengths =
        (1..=name.len()).rev().filter(|it| *it <= BEGINNING_WORDS_MAX || *it == name.len());
    order.tokens().chain(lengths.map(|it| name[..it].join(" "))).collect()
}
