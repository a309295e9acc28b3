//! Key wraps, and the access transactions that were used to get one: small, synced, deletable.
//!
//! A delete leaves a row with its time for as long as an older signed request could still be accepted, so that what was
//! signed before the delete brings nothing back, in whatever order the two arrive.

use std::collections::{HashMap, HashSet};
use std::ops::ControlFlow;

use carecord_health::ids::{Id, Kid};
use carecord_proto::carecord::vault::{ShareGeneration, SharePart, Wrap};
use prost::Message;
use rocksdb::WriteBatch;

use crate::limits::{BATCH_KEYS, Limits, REQUEST_WINDOW_SECONDS};
use crate::once::{Moment, Once, horizon};
use crate::pending::note_key;
use crate::recovery::spares::{spare_of, with_spare};
use crate::{Error, Store};

/// Stands for every recipient, or every data key.
pub(crate) const ALL: &str = "*";

/// A wrap with its checked names.
pub(crate) type Named = (Id, Kid, Wrap);

/// Wraps of one record that are to be stored.
pub(crate) struct Storing<'a> {
    pub(crate) record: &'a Id,
    pub(crate) wraps: &'a [Named],
    pub(crate) mark: Mark,
}

/// What a row holds behind its wrap, as further fields of the same message.
#[derive(Clone, Message)]
pub(crate) struct Mark {
    /// The record's owner made it, and need not make it again.
    #[prost(bool, tag = "100")]
    pub(crate) by_owner: bool,
    /// A client's write has none. Neither has a stored share that was never refreshed.
    #[prost(message, optional, tag = "103")]
    pub(crate) generation: Option<ShareGeneration>,
    /// A former holder knows a share of this generation, and this vault is to begin the refresh.
    #[prost(bool, tag = "104")]
    pub(crate) is_due: bool,
    /// When a client signed the write, in nanoseconds since 1970. It is 0 if that is not known.
    #[prost(uint64, tag = "105")]
    pub(crate) written: u64,
}

impl Mark {
    pub(crate) fn of_client(by_owner: bool) -> Self {
        Self { by_owner, ..Self::default() }
    }

    /// For a share that comes from other vaults.
    pub(crate) fn of_part(part: &SharePart) -> Self {
        let generation = Some(part.generation.clone().unwrap_or_default());
        Self { by_owner: part.by_owner, generation, is_due: false, written: part.written }
    }

    /// The wrap and the mark to store over a row. A client can only make a share of generation 0, which must not replace a
    /// refreshed one: an interrupted write would leave shares that do not belong together.
    fn over(&self, wrap: &Wrap, stored: Option<&[u8]>) -> (Wrap, Self) {
        let old = stored.and_then(|it| Some((Wrap::decode(it).ok()?, Self::decode(it).ok()?)));
        let Some((old_wrap, old)) = old.filter(|_| self.generation.is_none()) else {
            let generation = self.generation.clone().filter(|it| *it != ShareGeneration::default());
            return (wrap.clone(), Self { generation, ..self.clone() });
        };
        let wrap = if old.generation.is_some() { old_wrap } else { wrap.clone() };
        (wrap, Self { by_owner: self.by_owner, written: self.written, ..old })
    }
}

/// Whether the wrap of a record, a data key and a reader's key may make way for another.
pub(crate) type MayReplace<'a> = dyn Fn(&Id, &Id, &Kid) -> Result<bool, Error> + 'a;

/// Which wraps of a record a delete means.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Which<'a> {
    pub(crate) recipient: Option<&'a Kid>,
    pub(crate) data_key: Option<&'a Id>,
}

// === impl Which ===

impl Which<'_> {
    fn tombstone(self, channel: &str, record: &Id) -> String {
        format!("t/{channel}/{record}/{}", self.pattern())
    }

    /// The recipient and the data key, as the last two parts of a row's key.
    pub(crate) fn pattern(self) -> String {
        let recipient = self.recipient.map_or(ALL, Kid::as_str);
        format!("{recipient}/{}", self.data_key.map_or(ALL, Id::as_str))
    }

    /// Whether it means the wrap under `rest`: data key and recipient.
    pub(crate) fn means(self, rest: &str) -> bool {
        let Some((data_key, recipient)) = rest.split_once('/') else { return false };
        self.data_key.is_none_or(|id| id.as_str() == data_key)
            && self.recipient.is_none_or(|kid| kid.as_str() == recipient)
    }
}

// === impl Store ===

impl Store {
    /// Stores wraps of different records, all or none. One that is there for the same data key and reader's key stays as it is,
    /// unless `may_replace` says that it may go.
    pub(crate) fn put(
        &self,
        channel: &str,
        all: &[Storing<'_>],
        may_replace: &MayReplace<'_>,
        (once, now): (&Once, i64),
        limits: &Limits,
    ) -> Result<(), Error> {
        let mut batch = WriteBatch::default();
        let mut writing = self.writing();
        let mut is_repeat = true;
        for storing in all {
            is_repeat = is_repeat && self.has_all(channel, storing)?;
            let added = self.add_rows(channel, storing, may_replace, once.at, &mut batch)?;
            self.room_for(channel, storing.record, &added, limits)?;
        }
        writing.admit(self, once, now, &mut batch)?;
        // An author confirms the wraps that were synced as pending. If that request is forgotten, a replay still changes no wrap,
        // because a deletion would have synced it.
        if is_repeat { self.write_lazily(batch) } else { self.write(batch) }
    }

    /// Whether exactly these wraps are stored.
    fn has_all(&self, channel: &str, storing: &Storing<'_>) -> Result<bool, Error> {
        for (data_key, recipient, wrap) in storing.wraps {
            if self.get(channel, storing.record, data_key, recipient)?.as_ref() != Some(wrap) {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Answers how many of the rows are new, for each data key. `at` is the time of the request.
    pub(crate) fn add_rows<'a>(
        &self,
        channel: &str,
        &Storing { record, wraps, ref mark }: &Storing<'a>,
        may_replace: &MayReplace<'_>,
        at: Moment,
        batch: &mut WriteBatch,
    ) -> Result<HashMap<&'a Id, usize>, Error> {
        self.assert_writing();
        let mut new = HashSet::new();
        let mut added = HashMap::<&Id, usize>::new();
        for (data_key, recipient, wrap) in wraps {
            if self.deleted_since(channel, record, (data_key, recipient), at)? {
                return Err(Error::DeletedSince);
            }
            let key = wrap_key(channel, record, data_key, recipient);
            let stored = self.db.get(&key)?;
            let is_there = stored.is_some();
            if !is_there && new.insert(key.clone()) {
                *added.entry(data_key).or_default() += 1;
            }
            if !is_there || may_replace(record, data_key, recipient)? {
                let version = self.next_version((channel, record), data_key, recipient)?;
                let (wrap, mark) = mark.over(wrap, stored.as_deref());
                let row = [wrap.encode_to_vec(), mark.encode_to_vec(), version].concat();
                // A spare share belongs to one wrap, and must outlive a repeated write of that wrap.
                let same =
                    stored.filter(|it| Wrap::decode(it.as_slice()).is_ok_and(|it| it == wrap));
                batch.put(key, with_spare(&row, same.and_then(|it| spare_of(&it))));
            }
        }
        Ok(added)
    }

    /// Refuses what would exceed the number of wraps of the record or of one of its versions.
    fn room_for(
        &self,
        channel: &str,
        record: &Id,
        added: &HashMap<&Id, usize>,
        limits: &Limits,
    ) -> Result<(), Error> {
        let prefix = range(channel, record);
        let mut of_version: HashMap<&str, usize> =
            added.iter().map(|(id, count)| (id.as_str(), *count)).collect();
        let mut of_record: usize = added.values().sum();
        if of_record == 0 {
            return Ok(());
        }
        self.each(&prefix, |key, _| {
            let data_key = key[prefix.len()..].split('/').next().unwrap_or_default();
            match of_version.get_mut(data_key) {
                Some(count) => *count += 1,
                // Pending wraps count against their sender, so that nobody can fill another person's record with them.
                None if self.has(&note_key(channel, record, data_key))? => {
                    return Ok(ControlFlow::Continue(()));
                }
                None => {}
            }
            of_record += 1;
            let full = of_record > limits.wraps_per_record;
            Ok(if full { ControlFlow::Break(()) } else { ControlFlow::Continue(()) })
        })?;
        let version_full = of_version.values().any(|count| *count > limits.wraps_per_version);
        if version_full || of_record > limits.wraps_per_record {
            return Err(Error::WrapsFull);
        }
        Ok(())
    }

    fn deleted_since(
        &self,
        channel: &str,
        record: &Id,
        (data_key, recipient): (&Id, &Kid),
        at: Moment,
    ) -> Result<bool, Error> {
        for recipient in [Some(recipient), None] {
            for data_key in [Some(data_key), None] {
                let row =
                    self.db.get_pinned(Which { recipient, data_key }.tombstone(channel, record))?;
                let deleted = row.and_then(|row| Moment::from_bytes(&row));
                if deleted.is_some_and(|deleted| at <= deleted) {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }

    /// The wrap of a data key for one reader.
    pub(crate) fn get(
        &self,
        channel: &str,
        record: &Id,
        data_key: &Id,
        recipient: &Kid,
    ) -> Result<Option<Wrap>, Error> {
        let value = self.db.get(wrap_key(channel, record, data_key, recipient))?;
        Ok(value.and_then(|bytes| Wrap::decode(bytes.as_slice()).ok()))
    }

    /// Whether there is such a wrap, and the record's owner made it.
    pub(crate) fn has_owners(
        &self,
        channel: &str,
        record: &Id,
        data_key: &Id,
        recipient: &Kid,
    ) -> Result<bool, Error> {
        let value = self.db.get_pinned(wrap_key(channel, record, data_key, recipient))?;
        Ok(value.is_some_and(|bytes| Mark::decode(&*bytes).is_ok_and(|mark| mark.by_owner)))
    }

    /// Notes that an access transaction was used; false if it was used before.
    pub(crate) fn use_once(&self, channel: &str, tx_id: &str, now: i64) -> Result<bool, Error> {
        let key = format!("u/{channel}/{tx_id}");
        let _writing = self.writing();
        if self.has(&key)? {
            return Ok(false);
        }
        let mut batch = WriteBatch::default();
        batch.put(key, now.to_be_bytes());
        self.write(batch)?;
        Ok(true)
    }

    /// Deletes wraps of records, for one reader or all, of one version or all; answers how many each had.
    ///
    /// The bytes leave the disk with it: what holds them is written anew before the answer. If that fails the answer is
    /// [`Error::NotGone`], and asking once more ends it. A delete that finds nothing costs one small write.
    pub(crate) fn delete(
        &self,
        (channel, records): (&str, &[Id]),
        which: Which<'_>,
        (once, now): (&Once, i64),
    ) -> Result<Vec<u32>, Error> {
        let mut writing = self.writing();
        let mut batch = WriteBatch::default();
        writing.admit(self, once, now, &mut batch)?;
        let mut deleted = Vec::with_capacity(records.len());
        for record in records {
            let tombstone = which.tombstone(channel, record);
            let earlier = self.db.get(&tombstone)?.and_then(|row| Moment::from_bytes(&row));
            if self.journal.is_enabled() {
                // A replica has served this very request. Repeating it would delete what was stored since.
                if earlier == Some(once.at) {
                    deleted.push(0);
                    continue;
                }
                self.add_tombstone((channel, record), which, &mut batch)?;
            }
            let latest = earlier.map_or(once.at, |earlier| earlier.max(once.at));
            batch.put(tombstone, latest.to_bytes());
            deleted.push(self.delete_rows((channel, record), which, &mut batch)?);
        }
        self.write(batch)?;
        drop(writing);
        self.compact_records(channel, records)?;
        Ok(deleted)
    }

    /// Adds deletes to `batch`, with the note that bytes are to be rewritten, and writes it whenever it is full. The caller
    /// holds [`Store::writing`], and writes the rest.
    pub(crate) fn delete_rows(
        &self,
        (channel, record): (&str, &Id),
        which: Which<'_>,
        batch: &mut WriteBatch,
    ) -> Result<u32, Error> {
        let prefix = range(channel, record);
        let mut deleted = 0;
        self.each(&prefix, |key, _| {
            if which.means(&key[prefix.len()..]) {
                batch.delete(key);
                self.note_deleted(channel, record, batch);
                deleted += 1;
            }
            if batch.len() >= BATCH_KEYS {
                self.write(std::mem::take(batch))?;
            }
            Ok(ControlFlow::Continue(()))
        })?;
        Ok(deleted)
    }

    /// Forgets old counts, and deletes that no request is older than.
    ///
    /// A delete that is dated beyond the window comes from a clock that was ahead, and would refuse every write until then.
    ///
    /// Used access transactions stay, because a clock that is set back makes them valid again.
    pub(crate) fn forget(&self, now: i64) -> Result<(), Error> {
        self.forget_quotas(now)?;
        let window = horizon(now)..=now.saturating_add(REQUEST_WINDOW_SECONDS);
        self.delete_where("t/", |row| {
            Moment::from_bytes(row).is_none_or(|deleted| !window.contains(&deleted.seconds))
        })
    }

    fn delete_where(&self, prefix: &str, is_over: impl Fn(&[u8]) -> bool) -> Result<(), Error> {
        let mut batch = WriteBatch::default();
        let _writing = self.writing();
        self.each(prefix, |key, value| {
            if is_over(value) {
                batch.delete(key);
            }
            if batch.len() >= BATCH_KEYS {
                self.write(std::mem::take(&mut batch))?;
            }
            Ok(ControlFlow::Continue(()))
        })?;
        self.write(batch)
    }
}

pub(crate) fn range(channel: &str, record: &Id) -> String {
    format!("w/{channel}/{record}/")
}

pub(crate) fn wrap_key(channel: &str, record: &Id, data_key: &Id, recipient: &Kid) -> String {
    format!("{}{data_key}/{recipient}", range(channel, record))
}

#[cfg(test)]
mod tests;
