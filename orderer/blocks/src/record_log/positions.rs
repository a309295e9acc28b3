//! The position of each block in a log. Only those after the last checkpoint are in memory.
//!
//! The file `index` has 12 bytes for each earlier block: the position, and a crc32 of ordinal and position. Both are big-endian.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use parking_lot::RwLock;

use super::checkpoint_file::{self, open_or_create};
use crate::Error;
use crate::storage::{Storage, StoredFile};

pub(super) const INDEX_NAME: &str = "index";
const ENTRY_BYTES: u64 = 12;

/// Positions by ordinal, counted from 0. One thread changes them, and any thread reads.
#[derive(Debug, Default)]
pub struct Positions {
    table: RwLock<Table>,
    is_damaged: AtomicBool,
}

#[derive(Debug, Default)]
struct Table {
    files: Option<Files>,
    /// How many positions are in the file. A checkpoint relies on them, so they never change.
    indexed: u64,
    recent: Vec<u64>,
}

#[derive(Debug)]
struct Files {
    index: Arc<dyn StoredFile>,
    described: String,
    /// A reader must not keep the directory locked after the writer has closed it.
    storage: std::sync::Weak<dyn Storage>,
}

impl Files {
    fn open(storage: &Arc<dyn Storage>) -> io::Result<Self> {
        let index = open_or_create(&**storage, INDEX_NAME)?;
        Ok(Self {
            index,
            described: storage.describe(INDEX_NAME),
            storage: Arc::downgrade(storage),
        })
    }
}

impl Positions {
    pub(super) fn resume(
        storage: &Arc<dyn Storage>,
        indexed: u64,
        recent: Vec<u64>,
    ) -> io::Result<Self> {
        let table = Table { files: Some(Files::open(storage)?), indexed, recent };
        Ok(Self { table: RwLock::new(table), ..Self::default() })
    }

    /// How many there are.
    pub fn count(&self) -> u64 {
        let table = self.table.read();
        table.indexed + table.recent.len() as u64
    }

    /// `None` from [`Self::count`] on.
    pub fn get(&self, ordinal: u64) -> Result<Option<u64>, Error> {
        let table = self.table.read();
        let Some(files) = table.files.as_ref().filter(|_| ordinal < table.indexed) else {
            return Ok(table.offset(ordinal).and_then(|it| table.recent.get(it)).copied());
        };
        if let Some(position) = read_entry(&*files.index, ordinal) {
            return Ok(Some(position));
        }
        self.is_damaged.store(true, Ordering::Relaxed);
        files.storage.upgrade().map(|it| checkpoint_file::remove_all(&*it)).transpose()?;
        Err(Error::Corrupt {
            file: files.described.clone(),
            offset: ordinal * ENTRY_BYTES,
            reason: "the index is damaged; restart the node, which rebuilds it",
        })
    }

    /// Appends a position, or replaces one that no checkpoint has declared final.
    pub fn set(&self, ordinal: u64, position: u64) -> Result<(), Error> {
        let expected = self.count();
        let mut table = self.table.write();
        match table.offset(ordinal) {
            Some(_) if ordinal == expected => table.recent.push(position),
            Some(offset) if ordinal < expected => table.recent[offset] = position,
            _ => return Err(Error::OutOfOrder { expected, found: ordinal }),
        }
        Ok(())
    }

    /// Follows a cut of the log, which has removed the checkpoints.
    pub(super) fn truncate(&self, count: u64) {
        let mut table = self.table.write();
        let kept = table.offset(count).unwrap_or(0);
        table.recent.truncate(kept);
        table.indexed = table.indexed.min(count);
    }

    /// Makes the first `count` durable. Returns how many the file then has, and the other positions.
    pub(super) fn flush(
        &self,
        storage: &Arc<dyn Storage>,
        count: u64,
    ) -> io::Result<(u64, Vec<u64>)> {
        if self.is_damaged.load(Ordering::Relaxed) {
            return Err(io::Error::other("the index is damaged"));
        }
        let (files, table) = (Files::open(storage)?, self.table.read());
        let moved = table.offset(count).unwrap_or(0).min(table.recent.len());
        let (moved, recent) = table.recent.split_at(moved);
        let entries = (table.indexed..).zip(moved).flat_map(|(ordinal, it)| entry(ordinal, *it));
        files.index.write_at(&Vec::from_iter(entries), table.indexed * ENTRY_BYTES)?;
        files.index.sync()?;
        let (indexed, recent) = (table.indexed + moved.len() as u64, recent.to_vec());
        drop(table);
        *self.table.write() = Table { files: Some(files), indexed, recent: recent.clone() };
        Ok((indexed, recent))
    }
}

impl Table {
    fn offset(&self, ordinal: u64) -> Option<usize> {
        usize::try_from(ordinal.checked_sub(self.indexed)?).ok()
    }
}

/// `None` if the entry is missing or damaged.
pub(super) fn read_entry(index: &dyn StoredFile, ordinal: u64) -> Option<u64> {
    let mut bytes = [0; ENTRY_BYTES as usize];
    index.read_at(&mut bytes, ordinal.checked_mul(ENTRY_BYTES)?).ok()?;
    let position = u64::from_be_bytes(*bytes.first_chunk()?);
    entry(ordinal, position).eq(bytes).then_some(position)
}

fn entry(ordinal: u64, position: u64) -> impl Iterator<Item = u8> {
    let checksum = crc32fast::hash([ordinal, position].map(u64::to_be_bytes).as_flattened());
    position.to_be_bytes().into_iter().chain(checksum.to_be_bytes())
}
