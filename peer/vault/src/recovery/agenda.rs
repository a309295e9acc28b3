//! Which records a vault has to compare. The agenda is not stored: the check of each channel at start-up rebuilds it.

pub(crate) mod jobs;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::ops::Bound;
use std::sync::Arc;

use carecord_health::ids::Id;
use carecord_proto::carecord::vault::Shortage;
use parking_lot::Mutex;
use tokio::time::Instant;

use crate::VaultService;
use crate::limits::{NEW_RECORD_GRACE, RECORDS_PER_COMPARISON, SHORT_RECORDS_MAX};
use crate::scheduler::Alarm;

/// After so many attempts in a row to which all its holders have answered, a short record counts as unrepairable.
const FRUITLESS_MAX: u32 = 10;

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
pub(crate) struct Agenda {
    entries: Mutex<Entries>,
    pub(crate) alarms: Alarms,
}

/// One for each job that works through the agenda.
#[derive(Default)]
pub(crate) struct Alarms {
    pub(crate) new_records: Arc<Alarm>,
    pub(crate) short_records: Arc<Alarm>,
    pub(crate) refreshes: Arc<Alarm>,
    pub(crate) channels: Arc<Alarm>,
}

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
    /// Channels whose ledgers are not current, so that a comparison would overlook records.
    behind: BTreeSet<String>,
    /// Records that were just committed, oldest first.
    new: VecDeque<(Instant, Place)>,
}

impl Agenda {
    pub(super) fn now(&self) -> u64 {
        self.entries.lock().clock
    }

    pub(crate) fn add_short(&self, channel: &str, record: &Id) {
        self.add(Need::Repair, channel, record);
    }

    pub(crate) fn add(&self, need: Need, channel: &str, record: &Id) {
        let place = (channel.to_owned(), record.clone());
        let mut entries = self.entries.lock();
        let at = entries.tick();
        let queue = &mut entries.queues[need as usize];
        if queue.len() >= SHORT_RECORDS_MAX && !queue.contains_key(&place) {
            entries.unchecked.insert(place.0, at);
            return self.alarms.channels.raise();
        }
        queue.insert(place, at);
        match need {
            Need::Repair => self.alarms.short_records.raise(),
            Need::Refresh => self.alarms.refreshes.raise(),
        }
    }

    pub(super) fn remove<'a>(
        &self,
        need: Need,
        channel: &str,
        records: impl Iterator<Item = &'a Id>,
        begun: u64,
    ) {
        let queue = &mut self.entries.lock().queues[need as usize];
        for place in records.map(|it| (channel.to_owned(), it.clone())) {
            if queue.get(&place).is_some_and(|added| *added <= begun) {
                queue.remove(&place);
            }
        }
    }

    /// The next records of a queue, which are all of one channel.
    fn page_after(&self, need: Need, after: Option<&Place>) -> Vec<Place> {
        let entries = self.entries.lock();
        let rest = entries.queues[need as usize]
            .range((after.map_or(Bound::Unbounded, Bound::Excluded), Bound::Unbounded));
        let mut page =
            Vec::from_iter(rest.take(RECORDS_PER_COMPARISON).map(|(place, _)| place.clone()));
        page.truncate(page.partition_point(|it| it.0 == page[0].0));
        page
    }

    /// `unsupplied` is `None` if the attempt shows nothing, for example because a holder did not answer.
    fn count_attempt(&self, page: Vec<Place>, unsupplied: Option<&BTreeSet<Id>>) {
        let Entries { queues, fruitless, .. } = &mut *self.entries.lock();
        for place in page {
            // An outage must not end the alert about an unrepairable record.
            if unsupplied.is_none() && fruitless.get(&place) >= Some(&FRUITLESS_MAX) {
                continue;
            }
            let was_fruitless = unsupplied.is_some_and(|records| records.contains(&place.1));
            if !(was_fruitless && queues[Need::Repair as usize].contains_key(&place)) {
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

    /// Has a short record tried again soon, and no longer counts it as unrepairable.
    pub(crate) fn forget_attempts(&self, channel: &str, record: &Id) {
        self.entries.lock().fruitless.remove(&(channel.to_owned(), record.clone()));
    }

    pub(crate) fn is_unrepairable(&self, channel: &str, record: &Id) -> bool {
        self.entries.lock().fruitless.get(&(channel.to_owned(), record.clone()))
            >= Some(&FRUITLESS_MAX)
    }

    /// The next page of a channel's unrepairable records.
    pub(crate) fn unrepairable_after(&self, channel: &str, after: Option<&Id>) -> BTreeSet<Id> {
        let entries = self.entries.lock();
        let unrepairable = entries.fruitless.iter().filter(|((name, record), attempts)| {
            name == channel && Some(record) > after && **attempts >= FRUITLESS_MAX
        });
        unrepairable.take(RECORDS_PER_COMPARISON).map(|((_, record), _)| record.clone()).collect()
    }

    fn drop_unrepairable(&self, page: &mut Vec<Place>) {
        let entries = self.entries.lock();
        page.retain(|it| entries.fruitless.get(it).is_none_or(|count| *count < FRUITLESS_MAX));
    }

    fn unrepairable(&self) -> usize {
        let Entries { queues, fruitless, .. } = &mut *self.entries.lock();
        fruitless.retain(|place, _| queues[Need::Repair as usize].contains_key(place));
        fruitless.values().filter(|it| **it >= FRUITLESS_MAX).count()
    }

    /// The counts of each channel that has short records.
    pub(crate) fn shortages(&self) -> BTreeMap<String, Shortage> {
        let (entries, mut counts) = (self.entries.lock(), BTreeMap::<String, Shortage>::new());
        for place in entries.queues[Need::Repair as usize].keys() {
            let count = counts.entry(place.0.clone()).or_default();
            count.short_records += 1;
            count.unrepairable_records +=
                u64::from(entries.fruitless.get(place) >= Some(&FRUITLESS_MAX));
        }
        counts
    }

    /// The channels that can be checked now, each with the time at which it was added.
    fn checkable(&self) -> BTreeMap<String, u64> {
        let entries = self.entries.lock();
        let mut channels = entries.unchecked.clone();
        channels.retain(|channel, _| !entries.behind.contains(channel));
        channels
    }

    fn take_new(&self) -> Vec<Place> {
        let mut entries = self.entries.lock();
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
        let mut entries = self.0.agenda.entries.lock();
        let at = entries.tick();
        entries.unchecked.insert(channel.to_owned(), at);
        self.0.agenda.alarms.channels.raise();
    }

    /// Names the channels that the peer has yet to join or to catch up with. Their checks wait, and they count as unchecked.
    pub fn defer_checks(&self, behind: BTreeSet<String>) {
        let earlier = std::mem::replace(&mut self.0.agenda.entries.lock().behind, behind.clone());
        if earlier != behind {
            self.0.agenda.alarms.channels.raise();
        }
        self.export_agenda();
    }

    /// Has the vault look for the key shares and the ciphertext of a version that was just committed.
    pub fn expect_record(&self, channel: &str, record: Id) {
        let mut entries = self.0.agenda.entries.lock();
        if entries.new.len() < SHORT_RECORDS_MAX {
            entries.new.push_back((Instant::now(), (channel.to_owned(), record)));
            self.0.agenda.alarms.new_records.raise();
        } else {
            drop(entries);
            self.check_channel(channel);
        }
    }

    /// How many records wait for a refresh of their key shares.
    pub fn refreshing_records(&self) -> usize {
        self.0.agenda.entries.lock().queues[Need::Refresh as usize].len()
    }

    /// How many records wait for a key share or a ciphertext.
    pub fn short_records(&self) -> usize {
        self.0.agenda.entries.lock().queues[Need::Repair as usize].len()
    }

    /// How many of those stay short although all their holders answer.
    pub fn unrepairable_records(&self) -> usize {
        self.0.agenda.unrepairable()
    }

    /// How many channels have yet to be compared. Until then, [`Self::short_records`] may be too low.
    pub fn unchecked_channels(&self) -> usize {
        let Entries { unchecked, behind, .. } = &*self.0.agenda.entries.lock();
        behind.len() + unchecked.keys().filter(|it| !behind.contains(*it)).count()
    }

    /// A check finds its short records before it ends. In this order, the metrics never show its end without them.
    pub(crate) fn export_agenda(&self) {
        let gauge = |count: usize| i64::try_from(count).unwrap_or(i64::MAX);
        let (metrics, unchecked) = (&self.0.metrics, self.unchecked_channels());
        metrics.short_records.set(gauge(self.short_records()));
        metrics.unrepairable_records.set(gauge(self.unrepairable_records()));
        metrics.unchecked_channels.set(gauge(unchecked));
    }
}
