//! One round: who is due, and each of them in turn. One who fails keeps nobody else from it.

mod accounts;
mod feed;

use std::cell::Cell;
use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use carecord_client::clock::{is_in_future, is_recent, now_unix_s};
use carecord_client::error::{Failure, Outcome};
use carecord_health::ids::Id;
use carecord_hl7::Settings;
use futures::{StreamExt, stream};

use super::heartbeat::Heartbeat;
use super::journal::{Journal, LAYOUT, Page};
use super::observer::SyncRound;
use super::report::Report;
use super::roster::{Placed, Roster};
use super::update::Update;
use super::writing::Writer;
use crate::ehr::{
    Cause, Change, Export, Extent, Feed, Files, Gap, LeftOut, Links, Lists, People, Server, Source,
    fingerprint,
};

const PATIENTS_AT_ONCE: usize = 4;
/// A server may show a change so many seconds after the time that it gives it.
const OVERLAP_S: i64 = 30;
/// After so long a patient is read again unasked, and their attachments are fetched again.
const AGAIN_S: i64 = 86_400;
/// The same for a server that lists changes, but no deletions.
const AGAIN_FOR_DELETIONS_S: i64 = 3600;
/// The same for a server that lists no changes, unless `--every` is given. It is asked for its changes again after as long.
const POLL_S: i64 = 900;
/// Who has failed is left alone for so long, and twice as long after each further failure.
const REST: Duration = Duration::from_secs(15);
const REST_MAX: Duration = Duration::from_secs(900);
/// After so many in a row for whom nobody answers, the other patients of their channel wait too.
const UNREACHED_MAX: usize = 8;

/// What the command line says about the rounds.
#[derive(Clone, Copy)]
pub(super) struct Options {
    pub(super) is_once: bool,
    pub(super) is_all_due: bool,
    pub(super) accepts_deletions: bool,
    pub(super) every_s: Option<u64>,
}

pub(super) struct Rounds {
    source: Source,
    writer: Writer,
    journal: Journal,
    roster: Roster,
    heartbeat: Heartbeat,
    options: Options,
    /// For C-CDA documents that are attachments.
    settings: Settings,
    /// The changes of the last round, which the next lists again; for a folder, its files' sizes and times.
    seen: BTreeSet<String>,
    /// Which changes the server listed when it was last asked, and when that was.
    lists: (Lists, i64),
    /// Since when and for how long.
    resting: BTreeMap<Id, (Instant, Duration)>,
    /// When each patient's misfiled records last could not all be withdrawn.
    withdrawals: BTreeMap<Id, Instant>,
    /// Whether a part of the directory or export was unreadable when it was last read.
    is_source_faulty: bool,
    /// The last export, so that the next one need only have the changes.
    export: Option<Export>,
}

impl Rounds {
    pub(super) fn new(
        source: Source,
        writer: Writer,
        mut journal: Journal,
        options: Options,
        settings: Settings,
    ) -> Self {
        let is_all_due = options.is_all_due || options.accepts_deletions;
        journal.pages.values_mut().filter(|_| is_all_due).for_each(|page| page.read = None);
        let (seen, lists, resting) = (BTreeSet::new(), (Lists::All, 0), BTreeMap::new());
        let roster = Roster::new(journal.copied());
        Self {
            source,
            writer,
            journal,
            roster,
            heartbeat: Heartbeat::default(),
            options,
            settings,
            seen,
            lists,
            resting,
            withdrawals: BTreeMap::new(),
            is_source_faulty: false,
            export: None,
        }
    }

    pub(super) async fn next(&mut self, links: Links) -> Outcome<Report> {
        let (allowing, incomplete) = self.roster.read(&self.writer.me).await?;
        let (begun, now) = (Instant::now(), self.note_changes(&links, incomplete.is_none()).await?);
        let is_due = |person: &&Id| {
            let page =
                self.journal.pages.get(*person).filter(|it| it.marks == links.revision(person));
            page.and_then(|it| Some(is_recent(it.read?, self.again_s(it), now))) != Some(true)
                && self.resting.get(*person).is_none_or(|(since, rest)| since.elapsed() >= *rest)
        };
        let due = Vec::from_iter(allowing.keys().filter(is_due));
        let mut pages = Vec::new();
        let report = Box::pin(self.read((&due, &allowing), (&links, now), &mut pages)).await;
        for (person, page) in pages {
            let rest = self.resting.remove(&person).map_or(REST, |(_, it)| REST_MAX.min(it * 2));
            self.resting
                .extend(page.read.is_none().then(|| (person.clone(), (Instant::now(), rest))));
            self.distrust_duplicates(&page)?;
            self.withdrawals.remove(&person);
            self.journal.pages.insert(person, page);
        }
        let mut report = report?;
        report.absorb(Box::pin(self.withdraw_misfiled(&links, incomplete.is_none())).await?);
        self.options.is_all_due = false;
        if let Source::Feed(inbox) = &self.source {
            report.leave(None, inbox.take_problems());
        }
        report.leave(None, Box::pin(self.announce(&allowing, now, begun)).await);
        self.resting.retain(|person, _| self.roster.has(person));
        for person in self.journal.pages.keys().filter(|it| !self.roster.has(it)) {
            self.journal.remove_copy(person)?;
        }
        let is_refusing = |person: &&Id| incomplete.is_none() && !self.roster.has(person);
        let not_allowing = links.listed().filter(is_refusing).cloned().collect();
        Ok(Report { patients: allowing.len(), not_allowing, incomplete, ..report })
    }

    /// Updates those who are due. `pages` gets their new pages, even if a later batch fails.
    async fn read(
        &mut self,
        (due, channels): (&[&Id], &Placed),
        (links, now): (&Links, i64),
        pages: &mut Vec<(Id, Page)>,
    ) -> Outcome<Report> {
        if due.is_empty() {
            return Ok(Report::default());
        }
        let page = |person: &Id| self.journal.pages.get(person);
        // Somebody who is new, or is linked anew, may have joined the export with older data.
        let are_known =
            due.iter().all(|it| page(it).is_some_and(|page| page.marks == links.revision(it)));
        let mut export = self.export.take().filter(|_| are_known);
        let wanted = due.iter().map(|it| (*it, page(it).map(|page| &page.known))).collect();
        let job_file = self.journal.export_file();
        let Some(batches) =
            self.source.batches((&wanted, links), &mut export, Some(&job_file)).await?
        else {
            return Ok(self.each((due, channels), None, (links, now), pages).await);
        };
        let (mut reports, mut left_out, mut gaps) = (Vec::new(), BTreeSet::new(), Vec::new());
        for batch in batches {
            let (due, files) = batch?;
            let stored = due.iter().flat_map(|person| self.journal.copy(person).resources);
            let patients =
                stored.filter(|(name, _)| name.starts_with("Patient/")).map(|(_, it)| it.text);
            let files = files.with_unchanged_patients(patients);
            let sorted = files.sorted();
            reports.push(
                self.each((&due, channels), Some(&sorted.people(links)), (links, now), pages).await,
            );
            left_out.extend(sorted.left_out);
            // These are the same in every batch.
            gaps = sorted.absences.common;
        }
        let mut report: Report = reports.into_iter().sum();
        report.leave(None, left_out);
        report.miss(None, &gaps);
        self.export = export.filter(Export::can_continue);
        self.is_source_faulty = gaps.iter().any(Gap::is_fault);
        Ok(report)
    }

    /// `now` is the source's time when the round had `begun`.
    async fn announce(&mut self, patients: &Placed, now: i64, begun: Instant) -> Vec<LeftOut> {
        let is_live = matches!(
            (&self.source, self.lists.0),
            (Source::Patients(_), Lists::All | Lists::AllButDeletions)
        );
        let changed = self
            .journal
            .files_changed()
            .filter(|_| matches!(self.source, Source::Folder(..) | Source::Feed(_)));
        let age = |page: &Page| {
            let read = page.read.map(|read| if is_live { now } else { read })?;
            let current = page.known.exported.or(changed).unwrap_or(read);
            Some(now.saturating_sub(current).saturating_add_unsigned(begun.elapsed().as_secs()))
        };
        self.heartbeat.send(&self.writer, (patients, &self.journal.pages), age).await
    }

    /// What monitoring learns of the round that `report` describes. A round that lacks a home channel counts as failed.
    pub(super) fn figures<'r>(&self, report: &'r Report) -> Result<SyncRound, &'r Failure> {
        if let Some(failure) = &report.incomplete {
            return Err(failure);
        }
        Ok(SyncRound {
            records: report.records,
            waiting_patients: self.resting.len(),
            is_source_faulty: self.is_source_faulty,
            feed: match &self.source {
                Source::Feed(inbox) => Some(inbox.figures(self.journal.files_changed())),
                _ => None,
            },
        })
    }

    /// After how many seconds a patient is read again without a listed change.
    fn again_s(&self, page: &Page) -> i64 {
        // A record that could not be written may have been shown again, or released from a hold.
        let is_behind =
            page.parts.values().any(|it| it.digest.is_none() && !it.resources.is_empty());
        match self.lists.0 {
            Lists::All if !is_behind => AGAIN_S,
            _ if self.options.is_once => i64::MIN,
            Lists::AllButDeletions if !is_behind => AGAIN_FOR_DELETIONS_S,
            Lists::All | Lists::AllButDeletions => POLL_S,
            Lists::Some | Lists::Nothing => self.options.every_s.map_or(POLL_S, |it| it as i64),
        }
    }

    /// Marks the pages of whom a change concerns, before the journal goes past it; answers the source's clock.
    async fn note_changes(&mut self, links: &Links, is_roster_complete: bool) -> Outcome<i64> {
        let (seen, concerned, now) = match (&self.source, self.journal.since()) {
            (Source::Patients(server), None) => (BTreeSet::new(), Vec::new(), server.clock()),
            (Source::Patients(server), Some(_))
                if self.lists.0 == Lists::Nothing
                    && is_recent(self.lists.1, POLL_S, server.clock()) =>
            {
                return Ok(server.clock());
            }
            (Source::Patients(server), Some(since)) => {
                // A single round reads everybody unless a history lists the deletions too.
                let feed = server.changes(since - OVERLAP_S, links, self.options.is_once);
                let Feed { changes, clock, lists } = Box::pin(feed).await?;
                self.lists = (lists, clock);
                if lists == Lists::Nothing {
                    return Ok(clock);
                }
                let concerned = if is_in_future(since, clock) {
                    // A clock was ahead, so the list has missed whatever changed since its correction.
                    self.journal.pages.keys().cloned().collect()
                } else {
                    let unseen = changes.iter().filter(|change| !self.seen.contains(&change.mark));
                    let mut concerned = self.concerned(unseen);
                    if is_roster_complete {
                        concerned.extend(Box::pin(self.kept_accounts(&concerned)).await?);
                    }
                    concerned
                };
                (changes.into_iter().map(|it| it.mark).collect(), concerned, clock)
            }
            (Source::Folder(folder, _), _) if fingerprint(folder) == self.seen => {
                return Ok(now_unix_s());
            }
            (Source::Folder(folder, _), _) => {
                (fingerprint(folder), self.journal.pages.keys().cloned().collect(), now_unix_s())
            }
            (Source::Feed(inbox), _) => {
                (BTreeSet::new(), feed::concerned(inbox, &mut self.journal), now_unix_s())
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
        if matches!(self.source, Source::Folder(..)) {
            self.journal.note_files(&seen, now);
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
            changed.any(|at| page.read.is_none_or(|read| *at >= read - OVERLAP_S))
        };
        let pages = self.journal.pages.iter().filter(|_| !by_name.is_empty());
        pages.filter(is_concerned).map(|(person, _)| person.clone()).collect()
    }

    async fn each(
        &self,
        (due, channels): (&[&Id], &Placed),
        people: Option<&People<'_, '_>>,
        (links, now): (&Links, i64),
        pages: &mut Vec<(Id, Page)>,
    ) -> Report {
        let counts = BTreeMap::from_iter(channels.values().map(|it| (it, Cell::new(0))));
        let unreached = |person: &Id| &counts[&channels[person]];
        let former =
            Vec::from_iter(self.journal.pages.iter().filter(|(it, _)| !channels.contains_key(*it)));
        let one = async |person: &&Id| {
            let mut page = Page {
                read: None,
                marks: links.revision(person),
                ..self.journal.pages.get(*person).cloned().unwrap_or_default()
            };
            let update = self.update(person, &former, now);
            let done = match (&self.source, people) {
                (Source::Patients(server), _) => {
                    of_server(&update, (server, links), &mut page).await
                }
                (Source::Feed(inbox), _) => {
                    match feed::files(inbox, person, links, &self.journal) {
                        Ok(files) => Box::pin(of_files(&update, (&files, links), &mut page)).await,
                        Err(failure) => Box::pin(tell_failure(&update, failure, &mut page)).await,
                    }
                }
                (_, Some(people)) => Box::pin(update.take(people, &mut page)).await,
                _ => Ok(Report::default()),
            };
            let kept = done.and_then(|report| {
                let read = report.failed.is_empty().then_some(now);
                let next = Page { read, layout: LAYOUT, ..page.clone() };
                self.journal.keep(person, &next)?;
                page = next;
                Ok(report)
            });
            unreached(person).set(if kept.as_ref().is_err_and(|it| it.is_of_network()) {
                unreached(person).get() + 1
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
        let due = stream::iter(due.iter().filter(|it| unreached(it).get() < UNREACHED_MAX));
        let (reports, updated): (Vec<_>, Vec<_>) = due
            .map(|person| Box::pin(one(person)))
            .buffer_unordered(PATIENTS_AT_ONCE)
            .unzip()
            .await;
        pages.extend(updated);
        reports.into_iter().sum()
    }

    fn update<'a>(
        &'a self,
        person: &'a Id,
        former: &'a [(&'a Id, &'a Page)],
        now: i64,
    ) -> Update<'a> {
        let Options { is_once, is_all_due, accepts_deletions, .. } = self.options;
        let server = match &self.source {
            Source::Patients(server) | Source::Export(server, ..) => Some(server),
            Source::Folder(..) | Source::Feed(_) => None,
        };
        let times = (now, if is_once || is_all_due { i64::MAX } else { now - AGAIN_S });
        Update {
            writer: &self.writer,
            journal: &self.journal,
            person,
            former,
            server,
            settings: &self.settings,
            times,
            accepts_deletions,
        }
    }
}

async fn of_server(
    update: &Update<'_>,
    (server, links): (&Server, &Links),
    page: &mut Page,
) -> Outcome<Report> {
    let files = match Box::pin(server.patient(update.person, &page.known, links)).await {
        Ok(files) => files,
        Err(failure) => return Box::pin(tell_failure(update, failure, page)).await,
    };
    let report = Box::pin(of_files(update, (&files, links), page)).await?;
    Box::pin(accounts::check_duplicates(update, (server, links), page)).await?;
    Ok(report)
}

/// Updates a patient from files that were read for them alone.
async fn of_files(
    update: &Update<'_>,
    (files, links): (&Files, &Links),
    page: &mut Page,
) -> Outcome<Report> {
    let sorted = files.sorted();
    let mut report = Box::pin(update.take(&sorted.people(links), page)).await?;
    report.leave(Some(update.person), sorted.left_out.iter().cloned());
    report.miss(Some(update.person), &sorted.absences.common);
    Ok(report)
}

/// Tells a patient's readers that the source could not be read, and fails.
async fn tell_failure(update: &Update<'_>, failure: Failure, page: &mut Page) -> Outcome<Report> {
    // An outage is not written into every chart. It ends, and the records are as current as their dates say.
    if !failure.is_of_network() && !page.known.patients.is_empty() {
        let gap = Gap::new(Extent::Anything, Cause::Failed, failure.code(), failure.cause());
        Box::pin(update.tell_only(&gap, page)).await?;
    }
    Err(failure)
}
