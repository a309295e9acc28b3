//! A drug that one entry lists and another has ended, or whose open entries read differently.

use std::collections::BTreeSet;

use super::from_other_systems;
use crate::care::alert::{Alert, Kind, Severity};
use crate::care::comparison::{Comparison, quoted};
use crate::care::course;
use crate::care::entry::Entry;
use crate::care::timeline::{
    confirmed, ended_before, explicit_stops, is_idle, may_end, similar_drugs,
};

/// Drugs that are still listed, although their last entry has stopped them.
pub(in crate::care) fn stop_alerts<'a>(entries: &[Entry<'a>]) -> Vec<Alert<'a>> {
    let mut alerts = Vec::new();
    for found in explicit_stops(entries) {
        if found.ended.is_empty() || !found.is_last {
            continue;
        }
        let stop = &entries[found.stop];
        let ended = Vec::from_iter(found.ended.iter().map(|place| &entries[*place]));
        let text = format!("{}, but {}", quoted(&ended), quoted(&[stop]));
        let implicated = ended.iter().flat_map(|entry| entry.items()).chain(stop.items());
        alerts.push(Alert::new(Kind::Conflict, Severity::High, text, implicated));
    }
    alerts
}

pub(in crate::care) fn of_drugs<'a>(entries: &[Entry<'a>], now: i64) -> Vec<Comparison<'a>> {
    let all = similar_drugs(entries).into_iter().map(|places| {
        Vec::from_iter(places.into_iter().map(|it| &entries[it]).filter(|it| !it.is_replaced))
    });
    all.filter_map(|said| comparison(&said, now)).collect()
}

/// `said` may be about one drug.
fn comparison<'a>(said: &[&Entry<'a>], now: i64) -> Option<Comparison<'a>> {
    let (mut open, ended): (Vec<_>, Vec<_>) =
        said.iter().copied().partition(|it| it.status.may_apply());
    let newest = *open.iter().max_by_key(|it| confirmed(it))?;
    let is_stop = |it: &Entry<'a>| may_end(it, newest, &open);
    let ended = ended.into_iter().filter(|it| is_stop(it) || !ended_before(it, newest));
    let opposed = from_other_systems(&open, ended, is_stop);
    if !opposed.is_empty() {
        return Some(Comparison::of(&open, &opposed));
    }
    // Courses that follow each other may well have different doses, and so may a draft.
    open.retain(|entry| {
        !is_idle(entry) && course::start(entry).is_none_or(|start| start.start <= now)
    });
    let wording = |entry: &&Entry<'a>| {
        format!("{},{},{}", entry.name, entry.status.text, entry.dose.join(",")).to_lowercase()
    };
    (BTreeSet::from_iter(open.iter().map(wording)).len() > 1).then(|| Comparison::among(&open))
}
