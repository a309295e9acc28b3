//! The vault's database: key wraps, and what the vault must remember to be fair and not to be fooled.
//!
//! | key | value | see |
//! |---|---|---|
//! | `w/` channel, record, data key, recipient | the wrap, and perhaps another holder's spare share | [`crate::wraps`], [`crate::recovery::spares`] |
//! | `t/` channel, record, recipient or `*`, data key or `*` | time of the delete request | [`crate::wraps`] |
//! | `c/` channel, record | deleted bytes may still lie in files | [`crate::tables`] |
//! | `u/` channel, transaction | time at which the access was used | [`crate::wraps`] |
//! | `e/` day, reader or organisation | emergency shares released to them | [`crate::quota`] |
//! | `d/` channel, day, reader, record, reason | requests for keys that were refused | [`crate::refusals`] |
//! | `n/` second, caller, nonce | a write that was served | [`crate::once`] |
//! | `f/` hour | the times of the first and the last write whose `n/` row was dropped | [`crate::once`] |
//! | `k/` content, channel, record, version | size of a content that is kept for good | [`crate::copies`] |
//! | `e/` channel, record, version | the receipt for what became of an erased record's content | [`crate::erasures`] |
//! | `p/` content, caller, channel, record, version | size, time, organisation | [`crate::claims`] |
//! | `s/` channel, record, data key | who stored its wraps before it was committed, and when | [`crate::pending`] |
//! | `r/` caller, channel, record, data key | nothing: the index for the caller's quota | [`crate::pending`] |
//! | `a/` channel, patient, round | nothing: everything of that move has arrived | [`crate::moves`] |
//! | `h/` channel | the holders after whose last change the key shares were marked for a refresh | [`crate::recovery::refresh`] |
//! | `g/` channel, record, data key or content | who acknowledged its loss, when and why | [`crate::losses`] |
//! | `b/` channel, content | the link and the number of a device batch | [`crate::anchors`] |
//! | `l/` channel, link | how many of its batches are in `b/` | [`crate::anchors`] |
//! | `m/` vault name | nothing: it is or was a replica of this vault | [`crate::replication`] |
//! | `x/` channel, record, recipient or `*`, data key or `*` | version of a deletion, kept for replicas | [`crate::replication`] |
//!
//! Every part has a fixed alphabet without `/`, so no key can reach into another's range. Rows are small. Every write is
//! synced before it is confirmed, unless a power failure that undid it would lose nothing.

use std::ops::ControlFlow;
use std::path::Path;
use std::sync::Arc;

use carecord_database::{Access, Database};
use parking_lot::{Mutex, MutexGuard};
use rocksdb::{Options, PrefixRange, ReadOptions, WriteBatch};

use crate::Error;
use crate::claims::Usage;
use crate::machine::{Machine, System};
use crate::once::Remembered;
use crate::pulse::{Pulse, Writes};
use crate::replication::Journal;

/// Memory for writes not yet flushed; wraps are small and rare.
const MEMTABLE_BYTES: usize = 1 << 20;
/// A key outside of every table.
const NO_ROW: &str = "-";

/// What is done with each row: its key and value; says whether to go on.
type Visit<'a> = dyn FnMut(&str, &[u8]) -> Result<ControlFlow<()>, Error> + 'a;

/// The database; one process has it open.
pub struct Store {
    pub(crate) db: Database,
    /// Held from looking something up to writing it, so that of two requests at once one comes first.
    writes: Mutex<Remembered>,
    pub(crate) usage: Mutex<Usage>,
    /// One at a time: rewriting tables is the dearest thing that a request can cause.
    pub(crate) compactions: Mutex<()>,
    pub(crate) journal: Journal,
    pub(crate) machine: Arc<dyn Machine>,
    pulse: Pulse,
}

// === impl Store ===

impl Store {
    /// Opens the database, and forgets what nobody can repeat any more. Deletes that a crash cut short are left to the first sweep.
    pub fn open(path: &Path, now: i64) -> Result<Self, Error> {
        let mut options = Options::default();
        options.create_if_missing(true);
        options.set_write_buffer_size(MEMTABLE_BYTES);
        options.set_max_write_buffer_number(2);
        options.set_max_open_files(64);
        options.set_max_background_jobs(1);
        let store = Self {
            db: carecord_database::open(path, options, Vec::new(), Access::ReadWrite)?,
            writes: Mutex::default(),
            usage: Mutex::default(),
            compactions: Mutex::default(),
            journal: Journal::new()?,
            machine: Arc::new(System),
            pulse: Pulse::new(),
        };
        store.resume_journal()?;
        *store.writes.lock() = Remembered::read(&store, now)?;
        *store.usage.lock() = Usage::read(&store)?;
        store.forget(now)?;
        Ok(store)
    }

    /// The same store for a vault that runs on another machine than this process's.
    #[must_use]
    pub fn on(self, machine: Arc<dyn Machine>) -> Self {
        Self { machine, ..self }
    }

    /// For functions that read a row and then change it, and whose callers hold [`Self::writing`].
    pub(crate) fn assert_writing(&self) {
        debug_assert!(self.writes.is_locked(), "rows are read and changed under the write lock");
    }

    /// Nobody else writes while the answer lives.
    pub(crate) fn writing(&self) -> MutexGuard<'_, Remembered> {
        self.writes.lock()
    }

    /// Shows `each` the keys and values of a range, one after the other; none is kept.
    pub(crate) fn each(
        &self,
        prefix: &str,
        mut each: impl FnMut(&str, &[u8]) -> Result<ControlFlow<()>, Error>,
    ) -> Result<(), Error> {
        self.each_from(prefix, prefix, &mut each)
    }

    /// The same, beginning behind or at `from`.
    pub(crate) fn each_from(
        &self,
        prefix: &str,
        from: &str,
        each: &mut Visit<'_>,
    ) -> Result<(), Error> {
        let mut options = ReadOptions::default();
        options.fill_cache(false);
        // Else the search for a next row walks over all deleted ones behind the range.
        options.set_iterate_range(PrefixRange(prefix));
        let mut rows = self.db.raw_iterator_opt(options);
        rows.seek(from);
        while let Some((key, value)) = rows.item() {
            let Ok(key) = std::str::from_utf8(key) else { return Err(Error::Damaged) };
            if each(key, value)?.is_break() {
                return Ok(());
            }
            rows.next();
        }
        Ok(rows.status()?)
    }

    pub(crate) fn has(&self, key: &str) -> Result<bool, Error> {
        Ok(self.db.get_pinned(key)?.is_some())
    }

    pub(crate) fn write(&self, batch: WriteBatch) -> Result<(), Error> {
        // An empty batch would lengthen the write-ahead log without filling the memtable, so no flush would ever shorten it.
        if batch.is_empty() {
            return Ok(());
        }
        let written = self.journal.keys_of(&batch);
        self.pulse.watch(|| self.db.write_synced(batch))?;
        self.journal.append(written);
        Ok(())
    }

    /// Writes rows that a power failure may undo, until the next synced write. The caller says why that loses nothing.
    pub(crate) fn write_lazily(&self, batch: WriteBatch) -> Result<(), Error> {
        // Replicas are sent only rows that are on disk.
        if self.journal.is_enabled() || batch.is_empty() {
            return self.write(batch);
        }
        Ok(self.db.write(batch)?)
    }

    /// Makes a synced write that changes no row.
    pub(crate) fn probe(&self) -> Result<(), Error> {
        let mut batch = WriteBatch::default();
        batch.delete(NO_ROW);
        self.write(batch)
    }

    /// What the recent synced writes show.
    pub(crate) fn recent_writes(&self) -> Writes {
        self.pulse.writes()
    }
}

/// Time values in rows.
pub(crate) fn seconds(value: &[u8]) -> i64 {
    value.try_into().map_or(0, i64::from_be_bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn log_bytes(directory: &Path) -> u64 {
        let files = std::fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().path());
        let logs = files.filter(|path| path.extension().is_some_and(|ending| ending == "log"));
        logs.map(|log| log.metadata().unwrap().len()).sum()
    }

    #[test]
    fn days_without_requests_write_nothing_and_probes_count_towards_the_next_flush() {
        let directory = tempfile::tempdir().unwrap();
        let store = Store::open(directory.path(), 0).unwrap();
        let before = log_bytes(directory.path());
        for day in 1..10 {
            store.forget(day * 86_400).unwrap();
            store.forget_refusals(day * 86_400, |_| 0).unwrap();
        }
        assert_eq!(log_bytes(directory.path()), before);

        store.db.flush().unwrap();
        store.probe().unwrap();
        let unflushed = store.db.property_int_value("rocksdb.num-entries-active-mem-table");
        assert_eq!(unflushed.unwrap(), Some(1));
    }
}
