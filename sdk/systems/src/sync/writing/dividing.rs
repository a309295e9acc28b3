//! Asks the ledger what it must know before entries get records of their own, and ties those records to their visits.

use std::collections::{BTreeMap, BTreeSet};

use carecord_client::error::Outcome;
use carecord_health::error::{ABSENT, LIMIT};
use carecord_health::ids::Id;
use carecord_health::vocabulary::Purpose;
use carecord_sdk::NO_SUCH_FUNCTION;
use carecord_sdk::health::calls::consent::has_own_rules;
use carecord_sdk::health::calls::records::{derive, get_screening};
use futures::{StreamExt, stream};

use super::{RECORDS_AT_ONCE, Writer};
use crate::ehr::{LeftOut, kind_of};
use crate::ledger;
use crate::sync::entries::{self, Entry, Stored, VITAL_SIGNS, head_of, visit_of};
use crate::sync::journal::{Page, Written};
use crate::sync::placing::is_visit;
use crate::sync::report::Report;
use crate::sync::resources::Resources;

const UNTIED: &str = "its record is not hidden with its visit, which too many records follow";

/// A chart whose entries are about to be placed.
pub(in crate::sync) struct Undivided<'a> {
    pub(in crate::sync) resources: &'a Resources,
    pub(in crate::sync) entries: Vec<Entry<'a>>,
    /// The parts whose records are left as they are in this round.
    pub(in crate::sync) frozen: &'a BTreeSet<String>,
}

impl Writer {
    /// The part of each entry that is not stored with its group. Adds the records that only the ledger knew to `page` and `open`.
    pub(in crate::sync) async fn divide<'a>(
        &self,
        (patient, page): (&Id, &mut Page),
        chart: &Undivided<'a>,
        open: &mut BTreeSet<String>,
    ) -> Outcome<BTreeMap<&'a str, String>> {
        let groups = chart.entries.iter().map(|entry| entry.group);
        let parts = chart.entries.iter().map(|entry| entry.part.as_str());
        let names = BTreeSet::from_iter(groups.chain(parts).filter(|name| !open.contains(*name)));
        let closed = self.find_parts((patient, page), names, open).await?;

        let parts = BTreeSet::from_iter(page.parts.keys().map(String::as_str));
        let mut stored = Stored { parts, staying: BTreeSet::new() };
        for entry in &chart.entries {
            if closed.contains(entry.group) && !stored.parts.contains(entry.part.as_str()) {
                stored.staying.insert(entry.name);
            }
        }
        let mut leaving = leaving(chart, &entries::choose(&chart.entries, &stored), page, open);
        for (_, names) in leaving.extract_if(.., |group, _| has_one_entry(chart, group)) {
            stored.staying.extend(names);
        }
        let divisible = self.divisible((patient, page), leaving.keys().copied()).await?;
        for (group, names) in leaving {
            if chart.frozen.contains(group) || !divisible.contains(group) {
                stored.staying.extend(names);
            }
        }
        let mut chosen = entries::choose(&chart.entries, &stored);

        self.keep_renumbered_out((patient, page), chart.resources, open, &mut chosen);
        for (name, part) in &chosen {
            let written = page.parts.entry(part.clone()).or_default();
            if head_of(part) == *name {
                written.subject = self.subject(patient, chart.resources, name);
            }
        }
        remember_closed(page, &closed, &chosen);
        Ok(chosen)
    }

    /// Looks for the records of parts that are not known to be open, and returns the parts whose records are closed.
    async fn find_parts(
        &self,
        (patient, page): (&Id, &mut Page),
        names: BTreeSet<&str>,
        open: &mut BTreeSet<String>,
    ) -> Outcome<BTreeSet<String>> {
        let unknown = Vec::from_iter(names.iter().filter(|name| !page.parts.contains_key(**name)));
        let first_ids = Vec::from_iter(unknown.iter().map(|name| self.id(patient, name)));
        let closed = self.closed(patient, &first_ids).await?;
        // After a wrong match or a legal hold, a part continues in a successor.
        let ended = unknown.iter().zip(&first_ids).filter(|(_, id)| closed.contains(*id));
        let ended = Vec::from_iter(ended.map(|(name, _)| (**name).to_owned()));
        self.follow_successors(patient, page, ended).await?;
        let unknown = Vec::from_iter(unknown.into_iter().copied());
        self.recover_linked_entries((patient, page), &unknown).await?;

        let by_id = names.iter().map(|name| (self.record(patient, page, name), *name));
        let by_id = BTreeMap::from_iter(by_id);
        let ids = Vec::from_iter(by_id.keys().cloned());
        for record in ledger(|| self.me.written(patient, &ids)).await? {
            open.extend(by_id.get(&record.id).map(|name| (*name).to_owned()));
        }
        let closed = self.closed(patient, &ids).await?;
        let closed = closed.iter().filter_map(|id| by_id.get(id)).map(|name| (*name).to_owned());
        let closed = BTreeSet::from_iter(closed);
        for name in names.into_iter().filter(|name| open.contains(*name) || closed.contains(*name))
        {
            page.parts.entry(name.to_owned()).or_default();
        }
        Ok(closed)
    }

    /// Those of the groups whose entries have the same readers in new records.
    ///
    /// A rule about a stored record does not cover new ones. While a patient screens, readers would lose the entries until their release.
    async fn divisible<'a>(
        &self,
        (patient, page): (&Id, &Page),
        groups: impl ExactSizeIterator<Item = &'a str>,
    ) -> Outcome<BTreeSet<&'a str>> {
        let mut divisible = BTreeSet::new();
        if groups.len() == 0
            || ledger(|| self.me.call(get_screening(patient, &Purpose::Treatment))).await?.enabled
        {
            return Ok(divisible);
        }
        for group in groups {
            let record = self.record(patient, page, group);
            match ledger(|| self.me.call(has_own_rules(&record))).await {
                Ok(false) => {
                    divisible.insert(group);
                }
                Ok(true) => {}
                // An older peer cannot tell, so the record is divided after its upgrade.
                Err(failure) if failure.code() == NO_SUCH_FUNCTION => break,
                Err(failure) => return Err(failure),
            }
        }
        Ok(divisible)
    }

    /// A hidden or erased entry that the source has replaced by one of the same name must not return under the new id.
    fn keep_renumbered_out(
        &self,
        (patient, page): (&Id, &Page),
        resources: &Resources,
        open: &BTreeSet<String>,
        chosen: &mut BTreeMap<&str, String>,
    ) {
        let mut replaced = BTreeMap::new();
        for (part, written) in page.parts.iter().filter(|(part, _)| !open.contains(*part)) {
            if !written.resources.is_empty() && !resources.all.contains_key(head_of(part)) {
                replaced.extend(written.subject.as_ref().map(|subject| (subject, part)));
            }
        }
        for part in chosen.values_mut().filter(|part| !page.parts.contains_key(part.as_str())) {
            let subject = self.subject(patient, resources, head_of(part));
            if let Some(closed) = subject.and_then(|subject| replaced.get(&subject).copied()) {
                part.clone_from(closed);
            }
        }
    }

    /// A MAC of an entry's type and name, because the journal holds no health data.
    fn subject(&self, patient: &Id, resources: &Resources, name: &str) -> Option<Id> {
        let label = entries::label(resources, name)?.to_lowercase();
        Some(self.id(patient, &format!("subject {} {label}", kind_of(name))))
    }

    /// Makes each entry's record follow the record of its visit, so that hiding or erasing the visit covers it.
    pub(in crate::sync) async fn tie_to_visits(
        &self,
        patient: &Id,
        page: &mut Page,
    ) -> Outcome<Report> {
        let mut due = BTreeMap::<Id, Vec<(String, Id)>>::new();
        for (part, written) in page.parts.iter().filter(|(_, written)| written.digest.is_some()) {
            let Some(visit) = visit_of(part).filter(|visit| page.parts.contains_key(*visit)) else {
                continue;
            };
            let source = self.record(patient, page, visit);
            if written.follows.as_ref() != Some(&source) {
                due.entry(source)
                    .or_default()
                    .push((part.clone(), self.record(patient, page, part)));
            }
        }
        // The calls for one visit change the same key, so they are made in turn.
        let tie = async |(source, followers): (Id, Vec<(String, Id)>)| {
            let mut outcomes = Vec::new();
            for (part, record) in followers {
                let outcome = ledger(|| self.me.call(derive(&record, &source))).await;
                let has_failed = outcome.as_ref().is_err_and(|failure| !failure.is_refusal());
                outcomes.push((part, outcome));
                if has_failed {
                    break;
                }
            }
            (source, outcomes)
        };
        let visits: Vec<_> =
            stream::iter(due).map(tie).buffer_unordered(RECORDS_AT_ONCE).collect().await;
        let mut report = Report::default();
        for (source, outcomes) in visits {
            for (part, outcome) in outcomes {
                match outcome {
                    Ok(()) => page.parts.entry(part).or_default().follows = Some(source.clone()),
                    // One of the two is erased, or the visit's record is not written yet.
                    Err(failure) if failure.is(ABSENT) => {}
                    Err(failure) if failure.is(LIMIT) => {
                        report.leave(Some(patient), [LeftOut::new(&part, UNTIED)]);
                    }
                    Err(failure) => return Err(failure),
                }
            }
        }
        Ok(report)
    }
}

/// The entries that are about to move out of a stored record, by its group. If the journal has lost its content, any may be in it.
fn leaving<'a>(
    chart: &Undivided<'a>,
    chosen: &BTreeMap<&str, String>,
    page: &Page,
    open: &BTreeSet<String>,
) -> BTreeMap<&'a str, Vec<&'a str>> {
    let mut leaving = BTreeMap::<&str, Vec<&str>>::new();
    for entry in chart.entries.iter().filter(|entry| open.contains(entry.group)) {
        let (Some(part), Some(group)) = (chosen.get(entry.name), page.parts.get(entry.group))
        else {
            continue;
        };
        let may_hold = group.version.is_none() && group.resources.is_empty();
        if (may_hold && !page.parts.contains_key(part))
            || group.resources.iter().any(|name| name == entry.name)
        {
            leaving.entry(entry.group).or_default().push(entry.name);
        }
    }
    leaving
}

/// The record of a type with one entry can already be hidden by itself, so moving that entry would gain nothing.
fn has_one_entry(chart: &Undivided<'_>, group: &str) -> bool {
    !is_visit(group) && chart.entries.iter().filter(|entry| entry.group == group).count() == 1
}

/// A closed record that the journal had lost is taken to hold what belongs in it now.
fn remember_closed(page: &mut Page, closed: &BTreeSet<String>, chosen: &BTreeMap<&str, String>) {
    let is_lost = |written: &Written| written.resources.is_empty() && written.version.is_none();
    let lost = closed.iter().filter(|part| page.parts.get(*part).is_some_and(is_lost));
    // Readers must still be told if later vital signs are kept out.
    let lost = BTreeSet::from_iter(lost.filter(|part| *part != VITAL_SIGNS));
    for (name, part) in chosen.iter().filter(|(_, part)| lost.contains(part)) {
        page.parts.entry(part.clone()).or_default().resources.push((*name).to_owned());
    }
}
