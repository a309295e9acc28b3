//! Tests and procedures that were done recently, so that an order would repeat them.

use std::collections::{BTreeMap, BTreeSet};

use super::alert::{Alert, Kind, Severity};
use super::entry::{Entry, Source};
use super::series::{has_value, says_failure};
use super::topic::Topic;
use super::when::day;
use crate::resource::references;
use crate::tables::{DONE, RECENT_DAYS};

const DAY_S: i64 = 86_400;

/// For each code and each organisation, what was done there and when, the oldest first.
pub(super) struct Done<'e, 'a>(BTreeMap<String, BTreeMap<&'a str, Vec<(i64, &'e Entry<'a>)>>>);

impl<'e, 'a> Done<'e, 'a> {
    /// From entries that are sorted with the newest first.
    pub(super) fn of(entries: &'e [Entry<'a>]) -> Self {
        let is_done = |it: &&Entry<'a>| {
            let counts =
                it.topic == Topic::Procedure || (it.topic == Topic::Result && !has_failed(it));
            counts && !it.is_replaced && DONE.contains(&it.status.text.as_str())
        };
        let mut done = BTreeMap::<String, BTreeMap<_, Vec<_>>>::new();
        for entry in entries.iter().rev().filter(is_done) {
            let Some(when) = entry.when() else { continue };
            let places =
                BTreeSet::from_iter(entry.sources.iter().map(|it| it.role.called(it.organisation)));
            for code in entry.tokens() {
                let by_place = done.entry(code).or_default();
                places.iter().for_each(|place| {
                    by_place.entry(*place).or_default().push((when.start, entry))
                });
            }
        }
        Self(done)
    }

    /// The last test that `order` repeats at the time `ordered`. A hospital that has placed the order knows its own tests.
    pub(super) fn repeated(&self, order: &Entry<'a>, ordered: i64) -> Option<&'e Entry<'a>> {
        let own_places =
            BTreeSet::from_iter(order.sources.iter().map(|it| it.role.called(it.organisation)));
        let own_names = BTreeSet::from_iter(order.sources.iter().map(|it| it.resource.as_str()));
        let fulfils = |done: &Entry<'a>| {
            references(&done.resource["basedOn"]).iter().any(|it| own_names.contains(it))
        };
        let lists = order.codes.iter().filter_map(|it| self.0.get(&it.token())).flatten();
        let last =
            lists.filter(|(place, _)| !own_places.contains(*place)).filter_map(|(_, list)| {
                let before = list[..list.partition_point(|(at, _)| *at <= ordered)].iter().rev();
                before
                    .take_while(|(at, _)| ordered - at <= RECENT_DAYS * DAY_S)
                    .find(|(_, done)| !fulfils(done))
            });
        last.max_by_key(|(at, _)| *at).map(|(_, done)| *done)
    }
}

pub(super) fn repetition<'a>(order: &Entry<'a>, done: &Entry<'a>) -> Alert<'a> {
    let whence = Source::whence(&done.sources);
    let text = format!("{} was done on {} {whence}", done.name, day(done.best_date()));
    let implicated = order.items().chain(done.items().take(1));
    Alert::new(Kind::RepeatedTest, Severity::Moderate, text, implicated)
}

/// A test that gave no value is a reason to repeat it.
fn has_failed(result: &Entry<'_>) -> bool {
    says_failure(result)
        || (result.resource.get("dataAbsentReason").is_some() && !has_value(result))
}
