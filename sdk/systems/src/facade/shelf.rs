//! The records behind an answer. What was opened stays in memory for a while, but no answer leaves before the ledger has permitted it anew:
//! an access to each record that it shows something of, or else a look through the patient's list.

mod cache;
mod feeds;
mod screening;

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use carecord_client::clock::now_unix_s;
use carecord_client::error::Outcome;
use carecord_client::session::{from_sdk, retry};
use carecord_health::error::ABSENT;
use carecord_health::ids::{Id, MspId};
use carecord_health::model::{Record, RecordStatus};
use carecord_health::vocabulary::Purpose;
use carecord_sdk::fhir::read::Document;
use carecord_sdk::health::{Batch, OpenedVersion, Person};
use futures::{StreamExt, TryStreamExt, stream};

use super::answer::{Answer, Refusal, absent, refuse};
use super::arrivals::Arrivals;
use super::deletions::remove_deleted_patient;
use super::scopes::Access;
use crate::authors::Authors;
use crate::care::warnings;
use crate::chart::{Chart, Feeds, Item, Sheet, Unread};
use crate::ledger;
use crate::resource::PATIENT_CARD;
use cache::Cache;

use crate::tables::RECORD_BYTES_MAX;

/// What one request may open.
const PATIENTS_MAX: usize = 200;
const RECORDS_MAX: usize = 10_000;
const BYTES_MAX: u64 = 256 << 20;
const AT_ONCE: usize = 16;
/// What is open is forgotten after so long, and whenever it is more than [`BYTES_MAX`].
const MEMORY: Duration = Duration::from_secs(15 * 60);
/// How often the ledger is asked whether what is in memory may still be read.
const REVIEW: Duration = Duration::from_secs(10);

pub(super) struct Shelf {
    pub(super) me: Person,
    pub(super) is_patient: bool,
    purpose: Purpose,
    open: RefCell<(Cache, Instant)>,
    authors: Authors,
    pub(super) arrivals: Arrivals,
}

/// One request's way through records.
pub(super) struct Reading<'a> {
    shelf: &'a Shelf,
    pub(super) access: Access,
    /// The patients whose records it has looked at, and the records of which the ledger has its access.
    noted: RefCell<BTreeMap<Id, BTreeSet<Id>>>,
    /// The records behind each chart that it has built.
    sheets: RefCell<BTreeMap<Id, Vec<Arc<Sheet>>>>,
    /// The hospitals whose home channels did not answer a list of all patients.
    missing_homes: RefCell<BTreeSet<MspId>>,
}

/// Patients on two channels can have a record with the same id.
fn key(record: &Record) -> [&Id; 2] {
    [&record.owner, &record.id]
}

impl Shelf {
    pub(super) fn new(me: Person, purpose: Purpose, is_patient: bool, arrivals: Arrivals) -> Self {
        Self {
            me,
            purpose,
            is_patient,
            open: RefCell::new((Cache::default(), Instant::now())),
            authors: Authors::default(),
            arrivals,
        }
    }

    pub(super) fn reading(&self, access: Access) -> Reading<'_> {
        self.expire();
        Reading {
            shelf: self,
            access,
            noted: RefCell::default(),
            sheets: RefCell::default(),
            missing_homes: RefCell::default(),
        }
    }

    /// Drops records from memory once they are hidden, retracted, erased or no longer granted, also while no request comes. Never returns.
    pub(super) async fn review(&self) {
        loop {
            tokio::time::sleep(REVIEW).await;
            self.expire();
            let patients = self.open.borrow().0.patients();
            for patient in patients {
                // If the ledger cannot confirm the access, nothing of the patient is kept.
                let readable = self.me.records_of(&patient, self.purpose).await.unwrap_or_default();
                self.open.borrow_mut().0.keep_only(&patient, &readable);
            }
        }
    }

    fn expire(&self) {
        let (open, since) = &mut *self.open.borrow_mut();
        if since.elapsed() > MEMORY || open.bytes() > BYTES_MAX {
            (*open, *since) = (Cache::default(), Instant::now());
        }
    }

    fn sheet(&self, record: &Record) -> Option<Arc<Sheet>> {
        self.open.borrow().0.get(record)
    }
}

impl Reading<'_> {
    /// One patient's; refused alike if there is none and if it may not be read.
    pub(super) async fn chart(&self, patient: Option<Id>, kinds: &[&str]) -> Answer<Chart> {
        let Some(patient) = patient else { return Err(absent()) };
        match self.charts(Some(vec![patient]), kinds).await?.pop() {
            Some(chart) => Ok(chart),
            None => self.refused(absent()).await,
        }
    }

    /// Of these patients, or of all, with what the token may read. If only Patients are asked for, only their records are opened.
    pub(super) async fn charts(&self, whom: Option<Vec<Id>>, kinds: &[&str]) -> Answer<Vec<Chart>> {
        let is_everybody = whom.is_none() && self.access.patient().is_none();
        let mut lists = self.lists(whom).await?;
        if kinds == ["Patient"] && lists.len() <= PATIENTS_MAX {
            stream::iter(lists.values_mut().map(Ok))
                .try_for_each_concurrent(AT_ONCE, |it| self.keep_registrations(it))
                .await?;
        }
        let all = || lists.values().flatten();
        if lists.len() > PATIENTS_MAX
            || all().count() > RECORDS_MAX
            || all().map(|it| it.size).filter(|it| *it <= RECORD_BYTES_MAX).sum::<u64>() > BYTES_MAX
        {
            let limits = format!(
                "{PATIENTS_MAX} patients, {RECORDS_MAX} records and {} MiB",
                BYTES_MAX >> 20
            );
            return Err(refuse(413, format!("a request opens at most {limits}: name a patient")));
        }
        let sheets = self.sheets(all()).await?;
        let own = |(patient, records): (&Id, &Vec<Record>)| {
            let own = records.iter().filter_map(|it| sheets.get(&key(it)).cloned());
            (patient.clone(), Vec::from_iter(own))
        };
        let mut own = BTreeMap::from_iter(lists.iter().map(own));
        let asked = Vec::from_iter(self.noted.borrow().keys().cloned());
        let withheld = screening::withheld(self.shelf, asked.iter()).await?;
        // A chart whose records all wait must not look empty.
        for patient in &withheld {
            own.entry(patient.clone()).or_default();
        }
        let (feeds, now) = (feeds::of(self.shelf, &own).await, now_unix_s());
        let mut arrivals = if kinds == ["Patient"] {
            BTreeMap::new()
        } else {
            self.arrivals(&own, is_everybody, now)?
        };
        let chart = |((patient, own), feeds): ((Id, Vec<Arc<Sheet>>), Feeds)| {
            let mut chart =
                Chart::new(&patient, &own, &feeds, now).withholding(withheld.contains(&patient));
            chart.arrivals = arrivals.remove(&patient).unwrap_or_default();
            self.sheets.borrow_mut().insert(patient.clone(), own);
            if kinds.contains(&"Patient") && patient != *self.shelf.me.id() {
                remove_deleted_patient(&mut chart);
            }
            // Warnings are made from the whole chart, so that they do not depend on an app's scopes.
            if kinds.contains(&"DetectedIssue") {
                let found = warnings::standing(&chart);
                chart.items.extend(found.into_iter().map(|it| (it.name(), it)));
            }
            self.access.restrict(&mut chart);
            chart
        };
        Ok(own.into_iter().zip(feeds).map(chart).collect())
    }

    /// Notes what is readable now. A patient who was asked for and has nothing readable is noted too.
    fn arrivals(
        &self,
        sheets: &BTreeMap<Id, Vec<Arc<Sheet>>>,
        is_everybody: bool,
        now: i64,
    ) -> Outcome<BTreeMap<Id, BTreeMap<Id, i64>>> {
        let (notes, mut all) = (&self.shelf.arrivals, BTreeMap::new());
        for patient in self.noted.borrow().keys() {
            let own = sheets.get(patient).map_or(&[][..], Vec::as_slice);
            all.insert(patient.clone(), notes.note(patient, own, now)?);
        }
        if is_everybody {
            notes.note_everybody(|it| sheets.contains_key(it), now)?;
        }
        Ok(all)
    }

    /// Puts on the ledger that these are about to be shown.
    pub(super) async fn tell<'i>(&self, shown: impl IntoIterator<Item = &'i Item>) -> Answer<()> {
        let Shelf { me, purpose, .. } = self.shelf;
        let records = shown.into_iter().flat_map(Item::sheets).map(|it| &it.record);
        let unnoted = Batch::all(records.filter(|it| self.note(it)));
        let access = async |batch: &Batch<'_>| ledger(|| me.note_batch(batch, *purpose)).await;
        stream::iter(&unnoted).map(access).buffer_unordered(AT_ONCE).try_collect::<()>().await?;
        let untold =
            Vec::from_iter(self.noted.take().into_iter().filter(|(_, records)| records.is_empty()));
        let look = async |patient: Id| ledger(|| me.note_look(&patient, *purpose)).await.map(drop);
        Ok(stream::iter(untold)
            .map(|(patient, _)| look(patient))
            .buffer_unordered(AT_ONCE)
            .try_collect()
            .await?)
    }

    /// The records behind a chart that this request has built.
    pub(super) fn sheets_of(&self, patient: &Id) -> Vec<Arc<Sheet>> {
        self.sheets.borrow().get(patient).cloned().unwrap_or_default()
    }

    /// A warning for each home channel whose patients this request could not list.
    pub(super) fn missing_homes(&self) -> Vec<String> {
        let warning = |hospital: &MspId| {
            format!(
                "The patients of {hospital} are left out, because its home channel did not answer."
            )
        };
        self.missing_homes.borrow().iter().map(warning).collect()
    }

    /// A refusal is a look, too.
    pub(super) async fn refused<T>(&self, refusal: Refusal) -> Answer<T> {
        self.tell([]).await?;
        Err(refusal)
    }

    async fn lists(&self, whom: Option<Vec<Id>>) -> Outcome<BTreeMap<Id, Vec<Record>>> {
        let Shelf { me, purpose, is_patient, .. } = self.shelf;
        let whom = match self.access.patient() {
            Some(own) => {
                Some(Vec::from_iter(whom.is_none_or(|it| it.contains(own)).then(|| own.clone())))
            }
            None => whom,
        };
        let mut records = if whom.is_none() { self.all_readable().await? } else { Vec::new() };
        let mut lists = BTreeMap::new();
        for patient in BTreeSet::from_iter(
            whom.unwrap_or_else(|| Vec::from_iter(is_patient.then(|| me.id().clone()))),
        ) {
            let readable = ledger(|| me.records_of(&patient, *purpose)).await?;
            self.shelf.open.borrow_mut().0.keep_only(&patient, &readable);
            records.extend(readable);
            lists.extend(
                (patient == *me.id() && *is_patient).then(|| (patient.clone(), Vec::new())),
            );
            self.noted.borrow_mut().entry(patient).or_default();
        }
        for record in records.into_iter().filter(|it| it.status == RecordStatus::Active) {
            self.noted.borrow_mut().entry(record.owner.clone()).or_default();
            lists.entry(record.owner.clone()).or_default().push(record);
        }
        Ok(lists)
    }

    /// The records of all patients, from the channels that answer.
    async fn all_readable(&self) -> Outcome<Vec<Record>> {
        let Shelf { me, purpose, .. } = self.shelf;
        let part =
            |there: Person| async move { retry(|| Box::pin(there.records_for_me(*purpose))).await };
        let found = Box::pin(me.across(part)).await.map_err(|error| from_sdk(&error))?;
        self.missing_homes.borrow_mut().extend(found.missing.into_iter().map(|it| it.hospital));
        // Two channels can list a patient who is moving.
        let mut seen = BTreeSet::new();
        Ok(found
            .items
            .into_iter()
            .filter(|it| seen.insert((it.owner.clone(), it.id.clone())))
            .collect())
    }

    /// Leaves the records that are open already, and those whose cards say that they hold the Patient; all if none says so.
    async fn keep_registrations(&self, records: &mut Vec<Record>) -> Outcome<()> {
        if records.iter().all(|it| self.shelf.sheet(it).is_some()) {
            return Ok(());
        }
        let cards = ledger(|| self.shelf.me.cards(records, self.shelf.purpose)).await?;
        let is_registration = |record: &Record| {
            cards.get(&record.id).is_some_and(|card| card.kind() == Some(PATIENT_CARD))
        };
        if records.iter().any(is_registration) {
            records.retain(|it| is_registration(it) || !cards.contains_key(&it.id));
        }
        Ok(())
    }

    /// A sheet for each record, by its [`key`]. What is not in memory is opened, with one transaction for many records.
    async fn sheets<'r>(
        &self,
        records: impl Iterator<Item = &'r Record>,
    ) -> Outcome<BTreeMap<[&'r Id; 2], Arc<Sheet>>> {
        let (mut sheets, mut closed) = (BTreeMap::new(), Vec::new());
        for record in records {
            let too_large = || Arc::new(Sheet::unread(record, Unread::TooLarge));
            let too_large = || (record.size > RECORD_BYTES_MAX).then(too_large);
            match self.shelf.sheet(record).or_else(too_large) {
                Some(sheet) => drop(sheets.insert(key(record), sheet)),
                None => closed.push(record),
            }
        }
        let (Shelf { me, purpose, .. }, batches) = (self.shelf, Batch::all(closed));
        let open = async |batch: &Batch<'r>| -> Outcome<Vec<([&'r Id; 2], Arc<Sheet>)>> {
            let (results, mut made) =
                (ledger(|| me.open_batch(batch, *purpose)).await?, Vec::new());
            for (&record, result) in batch.records().iter().zip(results) {
                made.push((key(record), self.sheet_of(record, result).await?));
            }
            Ok(made)
        };
        sheets
            .extend(stream::iter(&batches).map(open).buffer_unordered(AT_ONCE).try_concat().await?);
        Ok(sheets)
    }

    async fn sheet_of(
        &self,
        record: &Record,
        result: Result<OpenedVersion, carecord_sdk::Error>,
    ) -> Outcome<Arc<Sheet>> {
        let Shelf { me, open, authors, purpose, .. } = self.shelf;
        match result {
            Ok(OpenedVersion { opened, stored, reading, .. }) => {
                self.note(record);
                let unopened = |why: &str| {
                    Ok(Arc::new(Sheet::unread(record, Unread::Unopened(why.to_owned()))))
                };
                let author = match authors.of_version(me, &opened.record, *purpose).await {
                    Ok(Some(author)) => author,
                    Ok(None) => return unopened("its author is not known yet"),
                    // The record has been closed since it was opened.
                    Err(failure) if failure.is(ABSENT) => return unopened(failure.code()),
                    Err(failure) => return Err(failure),
                };
                let sheet = Arc::new(Sheet {
                    document: Document::read(&reading.unwrap_or(opened.content))
                        .map_err(|_| Unread::NotFhir),
                    author,
                    record: opened.record,
                    stored,
                });
                open.borrow_mut().0.insert(Arc::clone(&sheet));
                Ok(sheet)
            }
            Err(error) => {
                let why = Unread::Unopened(from_sdk(&error).code().to_owned());
                Ok(Arc::new(Sheet::unread(record, why)))
            }
        }
    }

    /// Whether it is new.
    fn note(&self, record: &Record) -> bool {
        self.noted.borrow_mut().entry(record.owner.clone()).or_default().insert(record.id.clone())
    }
}
