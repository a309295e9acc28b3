//! One round: who is due, and each of them in turn. One who fails keeps nobody else from it.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::time::{Duration, Instant};

use carecord_client::clock::now_unix_s;
use carecord_client::error::Outcome;
use carecord_health::ids::Id;
use futures::{StreamExt, stream};

use super::journal::{Journal, Page};
use super::parts::{parts, sift};
use super::report::Report;
use super::writing::Writer;
use crate::ehr::{Change, Finding, LeftOut, Links, People, Server, Source};
use crate::ledger;

const PATIENTS_AT_ONCE: usize = 4;
/// A server may show a change so many seconds after the time that it gives it.
const OVERLAP_S: i64 = 30;
/// After so long a patient is read again unasked: not every server tells of deletions.
const AGAIN_S: i64 = 86_400;
/// Who has failed is left alone for so long.
const REST: Duration = Duration::from_secs(15);
/// After so many in a row for whom nobody answers, the others wait too.
const UNREACHED_MAX: usize = 8;

pub(super) struct Rounds {
    source: Source,
    writer: Writer,
    journal: Journal,
    /// The changes of the last round, which the next lists again; for a folder, its files' sizes and times.
    seen: BTreeSet<String>,
    resting: BTreeMap<Id, Instant>,
}

impl Rounds {
    pub(super) fn new(
        source: Source,
        writer: Writer,
        mut journal: Journal,
        is_all_due: bool,
    ) -> Self {
        journal.pages.values_mut().filter(|_| is_all_due).for_each(|page| page.read = None);
        Self { source, writer, journal, seen: BTreeSet::new(), resting: BTreeMap::new() }
    }

    pub(super) async fn next(&mut self, links: Links) -> Outcome<Report> {
        let allowing = ledger(|| self.writer.me.writable_patients()).await?;
        let now = self.note_changes(&links).await?;
        self.resting.retain(|_, since| since.elapsed() < REST);
        let is_due = |person: &&Id| {
            let page = self.journal.pages.get(*person).filter(|it| it.marks == links.marks(person));
            page.and_then(|it| it.read).is_none_or(|read| now - read >= AGAIN_S)
                && !self.resting.contains_key(*person)
        };
        let due = Vec::from_iter(allowing.iter().filter(is_due));
        let known = due.iter().filter_map(|it| self.journal.pages.get(*it));
        let files = if due.is_empty() {
            None
        } else {
            self.source.files(known.flat_map(|it| it.known.names.iter().cloned()).collect()).await?
        };
        let sorted = files.as_ref().map(|files| files.sorted());
        let people = sorted.as_ref().map(|sorted| sorted.people(&links));
        let (mut report, pages) = self.each(&due, people.as_ref(), (&links, now)).await;
        report.leave(None, sorted.iter().flat_map(|it| it.left_out.iter().cloned()));
        self.resting.extend(
            pages
                .iter()
                .filter(|(_, page)| page.read.is_none())
                .map(|(id, _)| (id.clone(), Instant::now())),
        );
        self.journal.pages.extend(pages);
        report.fail(None, files.iter().filter_map(|it| it.whole().err()));
        let allowing = BTreeSet::from_iter(&allowing);
        let not_allowing = links.listed().filter(|it| !allowing.contains(it)).cloned().collect();
        Ok(Report { patients: allowing.len(), not_allowing, ..report })
    }

    /// Marks the pages of whom a change concerns, before the journal goes past it; answers the source's clock.
    async fn note_changes(&mut self, links: &Links) -> Outcome<i64> {
        let (seen, concerned, now) = match (&self.source, self.journal.since()) {
            (Source::Patients(server), None) => {
                (BTreeSet::new(), Vec::new(), server.clock().await?)
            }
            (Source::Patients(server), Some(since)) => {
                let (changes, now) = server.changes(since - OVERLAP_S, links).await?;
                let concerned =
                    self.concerned(changes.iter().filter(|it| !self.seen.contains(&it.mark)));
                (changes.into_iter().map(|it| it.mark).collect(), concerned, now)
            }
            (Source::Folder(folder), _) if listing(folder) == self.seen => return Ok(now_unix_s()),
            (Source::Folder(folder), _) => {
                (listing(folder), self.journal.pages.keys().cloned().collect(), now_unix_s())
            }
            (Source::Export(..), _) => {
                (BTreeSet::new(), self.journal.pages.keys().cloned().collect(), now_unix_s())
            }
        };
        for person in concerned {
            let Some(page) = self.journal.pages.get_mut(&person).filter(|it| it.read.is_some())
            else {
                continue;
            };
            page.read = None;
            // Files are read whole at each start, so only a server's changes have to be remembered.
            if matches!(self.source, Source::Patients(_)) {
                self.journal.keep(&person, &self.journal.pages[&person])?;
            }
        }
        self.seen = seen;
        self.journal.go_on_from(now).map(|()| now)
    }

    fn concerned<'a>(&self, changes: impl Iterator<Item = &'a Change>) -> Vec<Id> {
        let (mut by_name, mut by_person) = (BTreeMap::new(), BTreeMap::new());
        for Change { at, names, people, .. } in changes {
            let later = |known: &mut i64| *known = at.unwrap_or(i64::MAX).max(*known);
            names.iter().for_each(|name| later(by_name.entry(name).or_insert(0)));
            people.iter().for_each(|person| later(by_person.entry(person).or_insert(0)));
        }
        let is_concerned = |(person, page): &(&Id, &Page)| {
            let patients =
                Vec::from_iter(page.known.patients.iter().map(|id| format!("Patient/{id}")));
            let mut changed = page
                .known
                .names
                .iter()
                .chain(&patients)
                .filter_map(|name| by_name.get(name))
                .chain(by_person.get(person));
            changed.any(|at| page.read.is_some_and(|read| *at >= read - OVERLAP_S))
        };
        let pages = self.journal.pages.iter().filter(|_| !by_name.is_empty());
        pages.filter(is_concerned).map(|(person, _)| person.clone()).collect()
    }

    async fn each(
        &self,
        due: &[&Id],
        people: Option<&People<'_, '_>>,
        (links, now): (&Links, i64),
    ) -> (Report, Vec<(Id, Page)>) {
        let unreached = std::cell::Cell::new(0);
        let one = async |person: &&Id| {
            let mut page = Page {
                read: None,
                marks: links.marks(person),
                ..self.journal.pages.get(*person).cloned().unwrap_or_default()
            };
            let done = match (&self.source, people) {
                (Source::Patients(server), _) => {
                    self.of_server(server, (person, links), &mut page).await
                }
                (_, Some(people)) => self.take(people, person, &mut page).await,
                _ => Ok(Report::default()),
            };
            let kept = done.and_then(|report| {
                self.journal
                    .keep(person, &Page { read: Some(now), ..page.clone() })
                    .map(|()| report)
            });
            page.read = kept.is_ok().then_some(now);
            unreached.set(if kept.as_ref().is_err_and(|it| it.is_of_network()) {
                unreached.get() + 1
            } else {
                0
            });
            (
                kept.map_or_else(
                    |failure| Report::of_failure(person, failure),
                    |it| Report { read: 1, ..it },
                ),
                ((*person).clone(), page),
            )
        };
        let due =
            stream::iter(due).take_while(|_| std::future::ready(unreached.get() < UNREACHED_MAX));
        let (reports, pages): (Vec<_>, _) = due
            .map(|person| Box::pin(one(person)))
            .buffer_unordered(PATIENTS_AT_ONCE)
            .unzip()
            .await;
        (reports.into_iter().sum(), pages)
    }

    async fn of_server(
        &self,
        server: &Server,
        (person, links): (&Id, &Links),
        page: &mut Page,
    ) -> Outcome<Report> {
        let files = server.patient(person, &page.known, links).await?;
        let sorted = files.sorted();
        let mut report = self.take(&sorted.people(links), person, page).await?;
        report.leave(Some(person), sorted.left_out.iter().cloned());
        Ok(report)
    }

    async fn take(&self, people: &People<'_, '_>, person: &Id, page: &mut Page) -> Outcome<Report> {
        let mut left_out = Vec::new();
        let parts = match people.find(person, &mut page.known, &mut left_out) {
            Finding::Chart(mut chart) => {
                sift(&mut chart, page, &mut left_out);
                Some(parts(&chart, &self.writer.withheld(person, page).await?, &self.writer.system))
            }
            Finding::Gone(why) => {
                page.known.names.clear();
                left_out.push(LeftOut::new("everything", why));
                Some(BTreeMap::new())
            }
            Finding::Unclear(why) => {
                left_out.push(LeftOut::new("everything new", why));
                None
            }
        };
        let mut report = match parts {
            Some(parts) => self.writer.write((&self.journal, person), page, parts).await?,
            None => Report::default(),
        };
        report.leave(Some(person), left_out);
        Ok(report)
    }
}

/// What changes when a folder's files do.
fn listing(folder: &Path) -> BTreeSet<String> {
    crate::ehr::listing(folder).iter().map(|it| format!("{it:?}")).collect()
}
