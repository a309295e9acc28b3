//! The keys of recently written rows, in memory. A full scan covers what it has lost.

use std::collections::VecDeque;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Weak};

use parking_lot::Mutex;
use rocksdb::{WriteBatch, WriteBatchIterator};

use super::rows::{Lane, Table};
use crate::Error;
use crate::copying::random;
use crate::limits::{BATCH_KEYS, JOURNAL_KEYS};
use crate::scheduler::Alarm;

pub(crate) struct Journal {
    /// Tells this process from earlier ones, whose data may have been lost or restored since.
    pub(super) instance: u64,
    is_enabled: AtomicBool,
    entries: Mutex<Entries>,
}

#[derive(Default)]
struct Entries {
    /// The position of the oldest key.
    start: usize,
    keys: VecDeque<String>,
    /// The alarms of the jobs that send the keys.
    followers: Vec<Weak<Alarm>>,
}

/// The next keys for one sender.
pub(super) struct Page {
    pub(super) keys: Vec<String>,
    /// The position after them.
    pub(super) end: usize,
    /// Whether earlier keys were dropped before the sender read them.
    pub(super) has_gap: bool,
}

/// The replicated keys that a batch puts.
#[derive(Default)]
pub(crate) struct Written(Vec<String>);

impl Journal {
    pub(crate) fn new() -> Result<Self, Error> {
        Ok(Self {
            instance: random()?,
            is_enabled: AtomicBool::new(false),
            entries: Mutex::default(),
        })
    }

    pub(super) fn enable(&self) {
        self.is_enabled.store(true, Ordering::SeqCst);
    }

    /// Whether the vault has, or once had, a replica.
    pub(crate) fn is_enabled(&self) -> bool {
        self.is_enabled.load(Ordering::SeqCst)
    }

    pub(crate) fn keys_of(&self, batch: &WriteBatch) -> Written {
        let mut written = Written::default();
        if self.is_enabled() {
            batch.iterate(&mut written);
        }
        written
    }

    /// Appends keys whose rows are on disk.
    pub(crate) fn append(&self, Written(keys): Written) {
        if keys.is_empty() {
            return;
        }
        let mut entries = self.entries.lock();
        entries.keys.extend(keys);
        let excess = entries.keys.len().saturating_sub(JOURNAL_KEYS);
        entries.keys.drain(..excess);
        entries.start += excess;
        entries.followers.iter().filter_map(Weak::upgrade).for_each(|alarm| alarm.raise());
    }

    pub(super) fn end(&self) -> usize {
        self.entries.lock().end()
    }

    /// An alarm that each new key raises.
    pub(super) fn subscribe(&self) -> Arc<Alarm> {
        let alarm = Arc::default();
        let followers = &mut self.entries.lock().followers;
        followers.retain(|follower| follower.strong_count() > 0);
        followers.push(Arc::downgrade(&alarm));
        alarm
    }

    pub(super) fn page(&self, position: usize, channel: &str, lane: Lane) -> Page {
        let entries = self.entries.lock();
        debug_assert!(position <= entries.end(), "no sender is ahead of the journal");
        let (end, has_gap) = (position.max(entries.start), position < entries.start);
        let mut page = Page { keys: Vec::new(), end, has_gap };
        for key in entries.keys.range(end - entries.start..).take(BATCH_KEYS) {
            page.end += 1;
            if Table::of(key).is_some_and(|(table, of)| (table.lane(), of) == (lane, channel)) {
                page.keys.push(key.clone());
            }
        }
        page
    }
}

impl Entries {
    fn end(&self) -> usize {
        self.start + self.keys.len()
    }
}

impl WriteBatchIterator for Written {
    fn put(&mut self, key: &[u8], _: &[u8]) {
        let key = std::str::from_utf8(key).ok().filter(|key| Table::of(key).is_some());
        self.0.extend(key.map(str::to_owned));
    }

    /// A requested deletion travels as its tombstone. Each replica derives the others from its own ledger.
    fn delete(&mut self, _: &[u8]) {}
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sender_gets_its_own_keys_and_learns_of_a_gap() {
        let journal = Journal::new().unwrap();
        journal.append(Written(["w/care/1", "w/other/1", "k/cid/care/1"].map(String::from).into()));
        let page = journal.page(0, "care", Lane::Keys);
        assert_eq!((page.keys, page.end, page.has_gap), (vec!["w/care/1".to_owned()], 3, false));
        assert_eq!(journal.page(0, "care", Lane::Contents).keys, ["k/cid/care/1"]);
        journal.append(Written(vec![String::new(); JOURNAL_KEYS]));
        assert!(journal.page(2, "care", Lane::Keys).has_gap);
        assert!(!journal.page(3, "care", Lane::Keys).has_gap);
    }
}
