//! Orders that say that a test or a procedure must not be done.

use std::collections::BTreeMap;

use super::alert::{Alert, Kind, Severity};
use super::entry::{Entry, Source};
use super::topic::Topic;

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
        let found = keys(order).iter().find_map(|it| self.0.get(it)).filter(|_| !forbids(order))?;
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

fn keys(entry: &Entry<'_>) -> Vec<String> {
    let codes = entry.codes.iter().filter(|it| !it.is_general()).map(|it| it.token());
    codes.chain((!entry.is_unnamed()).then(|| entry.name.to_lowercase())).collect()
}
