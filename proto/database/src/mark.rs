//! The file `SYNCED` in a database's directory, which says how much of the write-ahead log has been synced.
//!
//! ```text
//! "CRDBSYN1" · options file's number, u64 · log's number, u64 · log's length, u64 · CRC-32C of all that, u32      (little-endian)
//! ```
//!
//! Invariant: the mark never says more than is on disk, because it is written after the sync. It is not synced itself, so after
//! a power failure it may say less.

use std::fs::File;
use std::io;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use crate::directory::Listing;
use crate::log::Synced;

const FILE: &str = "SYNCED";
const MAGIC: &[u8; 8] = b"CRDBSYN1";

/// A position in the write-ahead logs. Later ones are greater.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Position {
    log: u64,
    length: u64,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct Mark {
    /// RocksDB writes a new options file each time it opens a database. A newer one shows that a release without marks has run.
    options: u64,
    synced: Position,
}

impl Mark {
    /// `None` if there is no mark, or if it is damaged.
    pub(crate) fn read(directory: &Path) -> Option<Self> {
        let bytes = std::fs::read(directory.join(FILE)).ok()?;
        let (&[_, options, log, length], _) = bytes.as_chunks::<8>() else { return None };
        let [options, log, length] = [options, log, length].map(u64::from_le_bytes);
        let mark = Self { options, synced: Position { log, length } };
        (mark.encode() == bytes).then_some(mark)
    }

    /// What is known about the log `number`, which has `length` bytes.
    pub(crate) fn synced(&self, number: u64, length: usize, listing: &Listing) -> Synced {
        if number < self.synced.log {
            // A synced write first syncs all earlier logs.
            Synced::Bytes(length)
        } else if number == self.synced.log {
            Synced::Bytes(usize::try_from(self.synced.length).unwrap_or(usize::MAX))
        } else if listing.options == Some(self.options) {
            Synced::Bytes(0)
        } else {
            Synced::Unknown
        }
    }

    fn encode(&self) -> Vec<u8> {
        let mut bytes = MAGIC.to_vec();
        for number in [self.options, self.synced.log, self.synced.length] {
            bytes.extend(number.to_le_bytes());
        }
        bytes.extend(crc32c::crc32c(&bytes).to_le_bytes());
        bytes
    }
}

/// Advances the mark while writes run concurrently, so that RocksDB can still sync them as a group.
#[derive(Debug)]
pub(crate) struct Marker {
    directory: PathBuf,
    file: File,
    mark: Mark,
    /// The newest log that has been seen.
    log: u64,
    running_writes: usize,
    /// Whether a write has failed or skipped its sync since the last moment at which none was running.
    has_unsynced_write: bool,
}

impl Marker {
    /// For a database that has just been opened, and so has begun a new log.
    pub(crate) fn create(directory: &Path) -> io::Result<Self> {
        let listing = Listing::read(directory)?;
        let log = listing.logs.last().copied().unwrap_or_default();
        let options = listing.options.unwrap_or_default();
        let mark = Mark { options, synced: Position { log, length: 0 } };
        let path = directory.join(FILE);
        // This syncs the directory, so the logs that RocksDB has just recovered and deleted do not come back.
        carecord_files::write(&path, &mark.encode(), carecord_files::PUBLIC_MODE)?;
        Ok(Self {
            directory: directory.to_owned(),
            file: File::options().write(true).open(path)?,
            mark,
            log,
            running_writes: 0,
            has_unsynced_write: false,
        })
    }

    /// Returns the end of the log before the write.
    pub(crate) fn begin_write(&mut self) -> Option<Position> {
        self.running_writes += 1;
        self.end_of_log()
    }

    /// `before` is what [`Self::begin_write`] returned.
    pub(crate) fn end_write(
        &mut self,
        before: Option<Position>,
        is_synced: bool,
    ) -> io::Result<()> {
        self.running_writes -= 1;
        self.has_unsynced_write |= !is_synced;
        let is_all_synced = self.running_writes == 0 && !self.has_unsynced_write;
        self.has_unsynced_write &= self.running_writes > 0;
        if !is_synced {
            return Ok(());
        }
        let mut end = self.end_of_log();
        if end.is_none() || end == before {
            // The write went to a new log.
            self.log = Listing::read(&self.directory)?.logs.last().copied().unwrap_or(self.log);
            end = self.end_of_log();
        }
        // What other writes have appended meanwhile may not be synced yet. What was there before this one is.
        let proven = if is_all_synced { end } else { before };
        let Some(synced) = proven.filter(|position| *position > self.mark.synced) else {
            return Ok(());
        };
        self.mark.synced = synced;
        self.file.write_all_at(&self.mark.encode(), 0)
    }

    fn end_of_log(&self) -> Option<Position> {
        let metadata = std::fs::metadata(Listing::log_file(&self.directory, self.log)).ok()?;
        Some(Position { log: self.log, length: metadata.len() })
    }
}
