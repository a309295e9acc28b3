//! A drug that one entry lists and another has stopped, or that open entries give in different doses.

use std::collections::BTreeSet;

use super::{alert, from_other_systems, stance};
use crate::care::alert::{Alert, Severity};
use crate::care::entry::Entry;
use crate::care::status::FORBIDDEN;
use crate::care::timeline::{confirmed, ended_before, ends, timelines};
use crate::care::{course, regimen};

pub(in crate::care) fn of_drugs<'a>(entries: &[Entry<'a>], now: i64) -> Vec<Alert<'a>> {
    let all = timelines(entries).into_iter().map(|places| {
        Vec::from_iter(places.into_iter().map(|it| &entries[it]).filter(|it| !it.is_replaced))
    });
    all.filter_map(|said| disagreement(&said, now)).collect()
}

fn disagreement<'a>(said: &[&Entry<'a>], now: i64) -> Option<Alert<'a>> {
    let (open, ended): (Vec<_>, Vec<_>) =
        said.iter().copied().partition(|it| it.status.may_apply());
    let newest = *open.iter().max_by_key(|it| confirmed(it))?;
    let is_stop = |it: &Entry<'a>| ends(it, newest);
    let ended = ended.into_iter().filter(|it| is_stop(it) || !ended_before(it, newest));
    let opposed = from_other_systems(&open, ended, is_stop);
    // Courses that follow each other may well have different doses, and so may a draft.
    let is_running = |it: &&Entry<'a>| {
        it.status.text != "draft"
            && it.resource["intent"] != "proposal"
            && course::end(it).is_none_or(|end| end >= now)
            && course::start(it).is_none_or(|it| it.start <= now)
    };
    let running = Vec::from_iter(open.iter().copied().filter(is_running));
    let restriction =
        |it: &&Entry<'a>| [FORBIDDEN, "on hold"].map(|status| it.status.text.starts_with(status));
    let doses_differ =
        regimen::differ(&running) || BTreeSet::from_iter(running.iter().map(restriction)).len() > 1;
    let is_severe = doses_differ || opposed.iter().any(|it| is_stop(it));
    let severity = if is_severe { Severity::High } else { Severity::Moderate };
    match opposed.is_empty() {
        true => doses_differ.then(|| alert(severity, running.split_at(1), stance)),
        false => Some(alert(severity, (&open, &opposed), stance)),
    }
}
