//! Key shares that an author stores before the version is committed, so that no committed version is without keys.
//!
//! They are ordinary wraps under a data key that the ledger does not know yet. Every release starts from a committed access that
//! names the data key, so nothing is released before the commit. A note says who stored them. It ends when the author stores the
//! remaining wraps or a sweep finds the version. If the version is never committed, the sweep removes the wraps.

use std::ops::ControlFlow;

use carecord_health::access;
use carecord_health::ids::{Id, KeyHash};
use carecord_proto::carecord::vault::PendingKeys;
use rocksdb::WriteBatch;

use crate::cards::card_row;
use crate::limits::{BATCH_KEYS, PENDING_WRAPS_MAX};
use crate::once::Once;
use crate::recovery::pending::PendingVersion;
use crate::requests::id;
use crate::service::Inner;
use crate::storing::offered;
use crate::wraps::{Mark, Named, Storing, Which, range};
use crate::{Error, Store};

const NOTES: &str = "s/";
const BY_CALLER: &str = "r/";

/// Who stored wraps of a data key before it was committed.
pub(crate) struct Note {
    channel: String,
    record: Id,
    data_key: Id,
    pub(crate) caller: KeyHash,
    /// When, by the vault's clock.
    at: i64,
}

impl Note {
    fn key(&self) -> String {
        note_key(&self.channel, &self.record, self.data_key.as_str())
    }

    fn index_key(&self) -> String {
        let Self { caller, channel, record, data_key, .. } = self;
        format!("{BY_CALLER}{caller}/{channel}/{record}/{data_key}")
    }

    fn parse(key: &str, value: &[u8]) -> Option<Self> {
        let mut parts = key.strip_prefix(NOTES)?.split('/');
        let channel = parts.next()?.to_owned();
        let (record, data_key) = (Id::new(parts.next()?)?, Id::new(parts.next()?)?);
        let (caller, at) = std::str::from_utf8(value).ok()?.split_once('/')?;
        Some(Self {
            channel,
            record,
            data_key,
            caller: KeyHash::new(caller)?,
            at: at.parse().ok()?,
        })
    }

    /// Adds its removal to `batch`.
    fn remove(&self, batch: &mut WriteBatch) {
        batch.delete(self.key());
        batch.delete(self.index_key());
    }
}

impl Inner {
    /// Stores the wraps and the card of a version that the caller is about to commit.
    pub(crate) fn store_pending(
        &self,
        channel: &str,
        keys: PendingKeys,
        once: &Once,
    ) -> Result<PendingVersion, Error> {
        if keys.wraps.len() > PENDING_WRAPS_MAX {
            return Err(Error::TooManyWraps);
        }
        let (record, data_key) = (id(keys.record_id)?, id(keys.data_key_id)?);
        let named = keys.wraps.into_iter().map(|wrap| offered(wrap).map(|(_, named)| named));
        let mut wraps = named.collect::<Result<Vec<Named>, _>>()?;
        if wraps.iter().any(|(of, ..)| *of != data_key) {
            return Err(Error::Malformed("a wrap of another data key"));
        }
        if !keys.card.is_empty() {
            wraps.push(card_row(data_key.clone(), &id(keys.patient_id)?, keys.card)?);
        }
        self.check_disk(0)?;
        let caller = once.caller.clone();
        let note = Note { channel: channel.to_owned(), record, data_key, caller, at: self.now() };

        let mut writing = self.store.writing();
        self.may_be_pending(&note)?;
        let mut batch = WriteBatch::default();
        let storing = Storing { record: &note.record, wraps: &wraps, mark: Mark::default() };
        // A second try replaces the first, so one note never stands for more than the limit.
        self.store.delete_rows((channel, &note.record), all_of(&note), &mut batch)?;
        self.store.add_rows(channel, &storing, &|_, _, _| Ok(true), once.at, &mut batch)?;
        batch.put(note.key(), format!("{}/{}", note.caller, note.at));
        batch.put(note.index_key(), []);
        writing.admit(&self.store, once, note.at, &mut batch)?;
        self.store.write(batch)?;
        Ok(PendingVersion { channel: note.channel, record: note.record, data_key: note.data_key })
    }

    /// The data key must be new to the ledger and nobody else's, and the caller must have room.
    fn may_be_pending(&self, note: &Note) -> Result<(), Error> {
        let Note { channel, record, data_key, caller, .. } = note;
        if self.is_committed(note) || self.is_erased(channel, record) {
            return Err(Error::Denied);
        }
        if let Some(earlier) = self.store.note(channel, record, data_key)? {
            return if earlier.caller == *caller { Ok(()) } else { Err(Error::Denied) };
        }
        // Wraps without a note belong to a committed version that this peer has not caught up with.
        self.store
            .each(&format!("{}{data_key}/", range(channel, record)), |_, _| Err(Error::Denied))?;
        let mut room = self.limits.unnamed_contents_per_person;
        self.store.each(&format!("{BY_CALLER}{caller}/"), |_, _| {
            room = room.saturating_sub(1);
            Ok(if room == 0 { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
        })?;
        if room == 0 { Err(Error::Quota) } else { Ok(()) }
    }

    /// Ends the caller's note on the current version of a record, which is committed.
    pub(crate) fn settle_pending(
        &self,
        channel: &str,
        record: &Id,
        by: &KeyHash,
    ) -> Result<(), Error> {
        let Some(data_key) = access::current_data_key(&self.state(channel), record) else {
            return Ok(());
        };
        let Some(note) = self.store.note(channel, record, &data_key)? else { return Ok(()) };
        if note.caller != *by {
            return Ok(());
        }
        let mut batch = WriteBatch::default();
        note.remove(&mut batch);
        // A note that a crash brings back is ended by the next sweep.
        self.store.write_lazily(batch)
    }

    /// Ends the notes of committed versions, and removes the wraps of those whose time is over.
    pub(crate) fn sweep_pending(&self, now: i64) -> Result<(), Error> {
        let mut after = NOTES.to_owned();
        loop {
            let notes = self.store.notes_after(&after)?;
            let Some(last) = notes.last() else { return self.store.compact_deleted() };
            after = last.key();
            let (_writing, mut batch) = (self.store.writing(), WriteBatch::default());
            for note in &notes {
                if self.is_committed(note) {
                    note.remove(&mut batch);
                } else if self.is_past(&note.channel, note.at, now) {
                    let place = (note.channel.as_str(), &note.record);
                    self.store.delete_rows(place, all_of(note), &mut batch)?;
                    note.remove(&mut batch);
                }
            }
            self.store.write(batch)?;
        }
    }

    /// Adds a replica's note to `batch`, so that this vault also removes the wraps if their version is never committed.
    pub(crate) fn merge_note(
        &self,
        key: &str,
        value: &[u8],
        batch: &mut WriteBatch,
    ) -> Result<(), Error> {
        let note = Note::parse(key, value).ok_or(Error::Malformed("a note on pending wraps"))?;
        if !self.store.has(key)? && !self.is_committed(&note) {
            batch.put(key, value);
            batch.put(note.index_key(), []);
        }
        Ok(())
    }

    fn is_committed(&self, note: &Note) -> bool {
        access::is_committed_key(&self.state(&note.channel), &note.record, &note.data_key)
    }
}

impl Store {
    /// The note on a data key, while it has one.
    pub(crate) fn note(
        &self,
        channel: &str,
        record: &Id,
        data_key: &Id,
    ) -> Result<Option<Note>, Error> {
        let key = note_key(channel, record, data_key.as_str());
        let value = self.db.get_pinned(&key)?;
        value.map(|value| Note::parse(&key, &value).ok_or(Error::Damaged)).transpose()
    }

    /// Up to a batch of notes behind the key `after`.
    fn notes_after(&self, after: &str) -> Result<Vec<Note>, Error> {
        let mut notes = Vec::new();
        self.each_from(NOTES, after, &mut |key, value| {
            if key != after {
                notes.push(Note::parse(key, value).ok_or(Error::Damaged)?);
            }
            let is_full = notes.len() >= BATCH_KEYS;
            Ok(if is_full { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
        })?;
        Ok(notes)
    }
}

pub(crate) fn note_key(channel: &str, record: &Id, data_key: &str) -> String {
    format!("{NOTES}{channel}/{record}/{data_key}")
}

fn all_of(note: &Note) -> Which<'_> {
    Which { recipient: None, data_key: Some(&note.data_key) }
}
