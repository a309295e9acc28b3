//! The position of each block in a log. Only those after the last checkpoint are in memory.
//!
//! The file `index` has 12 bytes for each earlier block: the position, and a crc32 of ordinal and position. Both are big-endian.
//! The crc32 is masked with a random salt that the checkpoints hold, so no entry of another log's index passes.

use std::collections::BTreeMap;
use std::hash::{BuildHasher, RandomState};
use std::io;
use std::sync::Arc;

use parking_lot::RwLock;

use super::checkpoint_file::open_or_create;
use super::read::{Head, RecordReader};
use crate::Error;
use crate::storage::{Storage, StoredFile};

pub(super) const INDEX_NAME: &str = "index";
const ENTRY_BYTES: u64 = 12;

/// Positions by ordinal, counted from 0. One thread changes them, and any thread reads.
#[derive(Debug, Default)]
pub struct Positions {
    table: RwLock<Table>,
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
    salt: u32,
    described: String,
    /// A reader must not keep the directory locked after the writer has closed it.
    storage: std::sync::Weak<dyn Storage>,
}

impl Files {
    fn open(storage: &Arc<dyn Storage>, salt: u32) -> io::Result<Self> {
        let index = open_or_create(&**storage, INDEX_NAME)?;
        Ok(Self {
            index,
            salt,
            described: storage.describe(INDEX_NAME),
            storage: Arc::downgrade(storage),
        })
    }

    /// Rebuilds the damaged entries around `ordinal` from the records between their intact neighbours.
    ///
    /// An orderer's log can have several records for one block. The last one before a later final block is the final one.
    fn repair(
        &self,
        (ordinal, indexed): (u64, u64),
        log: &RecordReader,
        ordinal_of: impl Fn(&Head) -> Result<Option<u64>, Error>,
    ) -> Result<u64, Error> {
        let intact =
            |at: u64| read_entry(&*self.index, self.salt, at).map(|position| (at, position));
        let (first, start) =
            (0..ordinal).rev().find_map(intact).map_or((0, 0), |it| (it.0 + 1, it.1));
        let (next, end) = (ordinal + 1..indexed).find_map(intact).unwrap_or((indexed, u64::MAX));
        // A fetched copy of the previous block can come after this block, so the second pass reads from the start.
        for from in [start, 0] {
            let mut found = BTreeMap::new();
            for head in log.scan(from) {
                let head = head?;
                if head.position >= end {
                    break;
                }
                if let Some(at) = ordinal_of(&head)?.filter(|it| (first..next).contains(it)) {
                    found.insert(at, head.position);
                }
            }
            if let Some(position) = found.get(&ordinal) {
                self.rewrite(&found);
                return Ok(*position);
            }
        }
        Err(Error::Corrupt {
            file: self.described.clone(),
            offset: ordinal * ENTRY_BYTES,
            reason: "the index is damaged, and the log does not have the block",
        })
    }

    /// Needs no sync, because an entry that is lost is rebuilt again.
    fn rewrite(&self, positions: &BTreeMap<u64, u64>) {
        let Some(_locked) = self.storage.upgrade() else { return };
        let written = positions.iter().try_for_each(|(ordinal, position)| {
            let bytes = Vec::from_iter(entry(self.salt, *ordinal, *position));
            self.index.write_at(&bytes, ordinal * ENTRY_BYTES)
        });
        let file = self.described.as_str();
        match written {
            Ok(()) => tracing::warn!(file, "damaged index entries were rebuilt from the log"),
            Err(error) => tracing::warn!(file, %error, "damaged index entries cannot be replaced"),
        }
    }
}

impl Positions {
    pub(super) fn resume(
        storage: &Arc<dyn Storage>,
        salt: u32,
        indexed: u64,
        recent: Vec<u64>,
    ) -> io::Result<Self> {
        let table = Table { files: Some(Files::open(storage, salt)?), indexed, recent };
        Ok(Self { table: RwLock::new(table) })
    }

    /// How many there are.
    pub fn count(&self) -> u64 {
        let table = self.table.read();
        table.indexed + table.recent.len() as u64
    }

    /// `None` from [`Self::count`] on. A damaged entry is rebuilt from `log`, where `ordinal_of` tells which block a record holds.
    pub fn get(
        &self,
        ordinal: u64,
        log: &RecordReader,
        ordinal_of: impl Fn(&Head) -> Result<Option<u64>, Error>,
    ) -> Result<Option<u64>, Error> {
        let table = self.table.read();
        let Some(files) = table.files.as_ref().filter(|_| ordinal < table.indexed) else {
            return Ok(table.offset(ordinal).and_then(|it| table.recent.get(it)).copied());
        };
        if let Some(position) = read_entry(&*files.index, files.salt, ordinal) {
            return Ok(Some(position));
        }
        files.repair((ordinal, table.indexed), log, ordinal_of).map(Some)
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

    /// Makes the first `count` durable. Returns the salt, how many the file then has, and the other positions.
    pub(super) fn flush(
        &self,
        storage: &Arc<dyn Storage>,
        count: u64,
    ) -> io::Result<(u32, u64, Vec<u64>)> {
        let table = self.table.read();
        let salt = table.files.as_ref().map_or_else(new_salt, |it| it.salt);
        let files = Files::open(storage, salt)?;
        let moved = table.offset(count).unwrap_or(0).min(table.recent.len());
        let (moved, recent) = table.recent.split_at(moved);
        let entries =
            (table.indexed..).zip(moved).flat_map(|(ordinal, it)| entry(salt, ordinal, *it));
        files.index.write_at(&Vec::from_iter(entries), table.indexed * ENTRY_BYTES)?;
        files.index.sync()?;
        let (indexed, recent) = (table.indexed + moved.len() as u64, recent.to_vec());
        drop(table);
        *self.table.write() = Table { files: Some(files), indexed, recent: recent.clone() };
        Ok((salt, indexed, recent))
    }
}

impl Table {
    fn offset(&self, ordinal: u64) -> Option<usize> {
        usize::try_from(ordinal.checked_sub(self.indexed)?).ok()
    }
}

fn new_salt() -> u32 {
    RandomState::new().hash_one(INDEX_NAME) as u32
}

/// `None` if the entry is missing, damaged or from another index.
pub(super) fn read_entry(index: &dyn StoredFile, salt: u32, ordinal: u64) -> Option<u64> {
    let mut bytes = [0; ENTRY_BYTES as usize];
    index.read_at(&mut bytes, ordinal.checked_mul(ENTRY_BYTES)?).ok()?;
    let position = u64::from_be_bytes(*bytes.first_chunk()?);
    entry(salt, ordinal, position).eq(bytes).then_some(position)
}

fn entry(salt: u32, ordinal: u64, position: u64) -> impl Iterator<Item = u8> {
    let checksum = crc32fast::hash([ordinal, position].map(u64::to_be_bytes).as_flattened());
    position.to_be_bytes().into_iter().chain((checksum ^ salt).to_be_bytes())
}
