//! Which records a vault compares, and when. The agenda is not stored: the check of each channel at start-up rebuilds it.
//!
//! An idle vault compares one page of each channel at each pause, however many records there are.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ops::Bound;
use std::time::Duration;

use carecord_health::ids::Id;
use parking_lot::Mutex;
use tokio::time::{Instant, sleep};
use tonic::Status;

use super::reconcile::{Purpose, Report};
use crate::limits::{
    NEW_RECORD_GRACE, RECORDS_PER_COMPARISON, SHORT_RECORDS_MAX, SHORT_RECORDS_PAUSE, SWEEP_PAUSE,
    SWEEP_REST,
};
use crate::service::Inner;
use crate::{Error, VaultService};

/// A check that ends within this time has mostly waited for other vaults, so it is repeated without a rest.
const QUICK_CHECK: Duration = Duration::from_secs(5);
/// After so many attempts in a row to which all its holders have answered, a short record counts as unrepairable.
const FRUITLESS_MAX: u32 = 10;
/// Such a record is then tried only in one of so many passes through the queue.
const UNREPAIRABLE_EVERY: u32 = 10;

/// A channel, and a record of it.
type Place = (String, Id);

/// Why a record is compared again and again. Each need has its own queue, so that a refresh delays no repair.
#[derive(Clone, Copy)]
pub(crate) enum Need {
    /// The record is short of a key share or a ciphertext.
    Repair,
    Refresh,
}

#[derive(Default)]
pub(crate) struct Agenda(Mutex<Entries>);

#[derive(Default)]
struct Entries {
    /// Counts the additions. An entry is removed only by a comparison that began after it was added.
    clock: u64,
    /// By [`Need`].
    queues: [BTreeMap<Place, u64>; 2],
    /// For short records: the attempts in a row that have failed although all holders answered.
    fruitless: BTreeMap<Place, u32>,
    /// Channels whose records are all to be compared.
    unchecked: BTreeMap<String, u64>,
    /// Records that were just committed, oldest first.
    new: VecDeque<(Instant, Place)>,
}

impl Agenda {
    pub(super) fn now(&self) -> u64 {
        self.0.lock().clock
    }

    pub(crate) fn add_short(&self, channel: &str, record: &Id) {
        self.add(Need::Repair, channel, record);
    }

    pub(crate) fn add(&self, need: Need, channel: &str, record: &Id) {
        let (mut entries, place) = (self.0.lock(), (channel.to_owned(), record.clone()));
        let (at, queue) = (entries.tick(), &mut entries.queues[need as usize]);
        if queue.len() < SHORT_RECORDS_MAX || queue.contains_key(&place) {
            queue.insert(place, at);
        } else {
            entries.unchecked.insert(place.0, at);
        }
    }

    pub(super) fn remove<'a>(
        &self,
        need: Need,
        channel: &str,
        records: impl Iterator<Item = &'a Id>,
        begun: u64,
    ) {
        let queue = &mut self.0.lock().queues[need as usize];
        for place in records.map(|it| (channel.to_owned(), it.clone())) {
            if queue.get(&place).is_some_and(|added| *added <= begun) {
                queue.remove(&place);
            }
        }
    }

    /// The next records of a queue, which are all of one channel.
    fn page_after(&self, need: Need, after: Option<&Place>) -> Vec<Place> {
        let entries = self.0.lock();
        let rest = entries.queues[need as usize]
            .range((after.map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded));
        let mut page =
            Vec::from_iter(rest.take(RECORDS_PER_COMPARISON).map(|(place, _)| place.clone()));
        page.truncate(page.partition_point(|it| it.0 == page[0].0));
        page
    }

    fn count_attempt(&self, page: Vec<Place>, have_all_answered: bool) {
        let Entries { queues, fruitless, .. } = &mut *self.0.lock();
        for place in page {
            if !(have_all_answered && queues[Need::Repair as usize].contains_key(&place)) {
                fruitless.remove(&place);
                continue;
            }
            let count = fruitless.entry(place.clone()).or_default();
            *count = count.saturating_add(1);
            if *count == FRUITLESS_MAX {
                tracing::error!(channel = place.0, record = %place.1, "no vault can complete a record");
            }
        }
    }

    fn drop_unrepairable(&self, page: &mut Vec<Place>) {
        let entries = self.0.lock();
        page.retain(|it| entries.fruitless.get(it).is_none_or(|count| *count < FRUITLESS_MAX));
    }

    fn unrepairable(&self) -> usize {
        let Entries { queues, fruitless, .. } = &mut *self.0.lock();
        fruitless.retain(|place, _| queues[Need::Repair as usize].contains_key(place));
        fruitless.values().filter(|it| **it >= FRUITLESS_MAX).count()
    }

    fn take_new(&self) -> Vec<Place> {
        let mut entries = self.0.lock();
        let due =
            entries.new.partition_point(|(committed, _)| committed.elapsed() >= NEW_RECORD_GRACE);
        entries.new.drain(..due).map(|(_, place)| place).collect()
    }
}

impl Entries {
    fn tick(&mut self) -> u64 {
        self.clock += 1;
        self.clock
    }
}

impl VaultService {
    /// Has all records of a channel compared with the other holders: the vault may have missed any of them.
    pub fn check_channel(&self, channel: &str) {
        let mut entries = self.0.agenda.0.lock();
        let at = entries.tick();
        entries.unchecked.insert(channel.to_owned(), at);
    }

    /// Has the vault look for the key shares and the ciphertext of a version that was just committed.
    pub fn expect_record(&self, channel: &str, record: Id) {
        let mut entries = self.0.agenda.0.lock();
        if entries.new.len() < SHORT_RECORDS_MAX {
            entries.new.push_back((Instant::now(), (channel.to_owned(), record)));
        } else {
            drop(entries);
            self.check_channel(channel);
        }
    }

    /// Works through the agenda until the future is dropped. After each `pause` it also compares one page of each channel.
    pub async fn keep_complete(&self, channels: impl Fn() -> Vec<String>, pause: Duration) {
        tokio::join!(
            self.retry_short(),
            self.continue_refreshes(&channels),
            self.check_channels(),
            self.watch_new(),
            self.scrub(&channels, pause)
        );
    }

    async fn retry_short(&self) {
        let (mut after, mut passes) = (None, 0_u32);
        loop {
            let mut page = self.0.agenda.page_after(Need::Repair, after.as_ref());
            after = page.last().cloned();
            passes = passes.wrapping_add(after.is_none().into());
            if passes % UNREPAIRABLE_EVERY != 0 {
                self.0.agenda.drop_unrepairable(&mut page);
            }
            let mut has_progressed = false;
            if let Some((channel, _)) = after.as_ref().filter(|_| !page.is_empty()) {
                let (records, count) =
                    (Vec::from_iter(page.iter().map(|it| it.1.clone())), self.short_records());
                let report = logged(self.reconcile(channel, records, Purpose::Retry).await);
                let is_fruitless =
                    |it: &Report| it.failure.is_none() && it.unanswered == 0 && !it.has_progressed;
                self.0.agenda.count_attempt(page, report.as_ref().is_some_and(is_fruitless));
                has_progressed =
                    report.is_some_and(|it| it.has_progressed) || self.short_records() < count;
            }
            if !has_progressed {
                sleep(SHORT_RECORDS_PAUSE).await;
            }
        }
    }

    async fn continue_refreshes(&self, channels: impl Fn() -> Vec<String>) {
        loop {
            sleep(SHORT_RECORDS_PAUSE).await;
            // A restored vault must first have its rows back, or they would not be marked.
            let unchecked = self.0.agenda.0.lock().unchecked.clone();
            for channel in channels().iter().filter(|it| !unchecked.contains_key(*it)) {
                logged(self.refresh_after_replacement(channel).await);
            }
            let mut page = self.0.agenda.page_after(Need::Refresh, None);
            while let Some(last) = page.last().cloned() {
                let records = Vec::from_iter(page.into_iter().map(|it| it.1));
                let report = logged(self.reconcile(&last.0, records, Purpose::Check).await);
                if report.is_none_or(|it| it.failure.is_some() && !it.has_progressed) {
                    sleep(SHORT_RECORDS_PAUSE).await;
                }
                page = self.0.agenda.page_after(Need::Refresh, Some(&last));
            }
        }
    }

    /// How many records wait for a refresh of their key shares.
    pub fn refreshing_records(&self) -> usize {
        self.0.agenda.0.lock().queues[Need::Refresh as usize].len()
    }

    /// How many records wait for a key share or a ciphertext.
    pub fn short_records(&self) -> usize {
        self.0.agenda.0.lock().queues[Need::Repair as usize].len()
    }

    /// How many of those stay short although all their holders answer.
    pub fn unrepairable_records(&self) -> usize {
        self.0.agenda.unrepairable()
    }

    /// How many channels have yet to be compared. Until then, [`Self::short_records`] may be too low.
    pub fn unchecked_channels(&self) -> usize {
        self.0.agenda.0.lock().unchecked.len()
    }

    async fn check_channels(&self) {
        let mut due = BTreeMap::<String, Instant>::new();
        loop {
            let unchecked = self.0.agenda.0.lock().unchecked.clone();
            for (channel, added) in unchecked {
                let begun = Instant::now();
                if due.get(&channel).is_some_and(|due| begun < *due) {
                    continue;
                }
                let is_checked = logged(self.check_all(&channel).await) == Some(true);
                let mut entries = self.0.agenda.0.lock();
                if is_checked && entries.unchecked.get(&channel) == Some(&added) {
                    entries.unchecked.remove(&channel);
                }
                // Repeated checks of a large channel must leave the vault time to serve.
                let rest = begun.elapsed().saturating_sub(QUICK_CHECK) * SWEEP_REST;
                due.insert(channel, Instant::now() + rest.min(SWEEP_PAUSE));
            }
            sleep(SHORT_RECORDS_PAUSE).await;
        }
    }

    /// Returns whether another holder has answered about every record. It gives up when none answers at all.
    async fn check_all(&self, channel: &str) -> Result<bool, Status> {
        let (mut after, mut is_checked) = (None, true);
        loop {
            let (report, last) = self.check_page(channel, after).await?;
            is_checked &= report.unanswered == 0;
            if last.is_none() || report.unanswered == RECORDS_PER_COMPARISON {
                return Ok(is_checked);
            }
            after = last;
        }
    }

    async fn watch_new(&self) {
        let gauge = |count: usize| i64::try_from(count).unwrap_or(i64::MAX);
        let (mut is_checking, mut was_refreshing) = (false, false);
        loop {
            let is_refreshing = self.refreshing_records() > 0;
            if std::mem::replace(&mut was_refreshing, is_refreshing) && !is_refreshing {
                tracing::info!("the key shares are refreshed");
            }
            is_checking |= self.unchecked_channels() > 0;
            if is_checking && self.unchecked_channels() + self.short_records() == 0 {
                tracing::info!("the vault has all its key shares and ciphertexts");
                is_checking = false;
            }
            self.0.metrics.short_records.set(gauge(self.short_records()));
            self.0.metrics.unrepairable_records.set(gauge(self.unrepairable_records()));
            self.0.metrics.unchecked_channels.set(gauge(self.unchecked_channels()));
            sleep(SHORT_RECORDS_PAUSE).await;
            let new = self.0.agenda.take_new();
            if !new.is_empty() {
                logged(
                    self.blocking(move |inner| new.iter().try_for_each(|it| inner.look_at(it)))
                        .await,
                );
            }
        }
    }

    async fn scrub(&self, channels: impl Fn() -> Vec<String>, pause: Duration) {
        let mut cursors = BTreeMap::<String, Id>::new();
        loop {
            sleep(pause).await;
            for channel in BTreeSet::from_iter(channels()) {
                let page = logged(self.check_page(&channel, cursors.remove(&channel)).await);
                cursors.extend(page.and_then(|(_, last)| Some((channel, last?))));
            }
        }
    }
}

impl Inner {
    /// Notes a new record as short if something of it is missing here. No other vault is asked.
    fn look_at(&self, (channel, record): &Place) -> Result<(), Error> {
        let Some(holding) = self.holding(channel, record)? else { return Ok(()) };
        let rows = self.rows(channel, &holding.record)?;
        let has_key = rows.iter().any(|row| {
            row.is_patients && !holding.partner().is_some_and(|it| row.lacks_spare_for(it))
        });
        if !(has_key || holding.others.is_empty())
            || !self.absent_contents(channel, record)?.is_empty()
        {
            self.agenda.add_short(channel, record);
        }
        Ok(())
    }
}

fn logged<T>(result: Result<T, Status>) -> Option<T> {
    result
        .inspect_err(|status| {
            tracing::warn!(reason = status.message(), "records could not be compared")
        })
        .ok()
}
