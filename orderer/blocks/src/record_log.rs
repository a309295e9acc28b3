//! An append-only log of checksummed records, in segment files: what the block log and the orderer's Raft log are made of.
//!
//! | at opening | what happens |
//! |---|---|
//! | the end is torn, after the last sync | cut, and [`RecordLog::cut_bytes`] says how much |
//! | synced bytes are missing or changed | [`Error::Corrupt`] with file and offset; nothing is repaired silently |
//! | records lie behind what was proven to be synced | they are written and synced again before anybody sees them |
//!
//! Once a write or sync has failed, every call answers [`Error::Stopped`]: the process restarts and recovers.
//!
//! No byte is ever overwritten, except by [`Damage::mend`]. Readers on other threads ([`RecordReader`]) see what is synced, and nothing else.

mod archive;
mod checkpoint_file;
mod checkpoints;
mod compression;
mod copy;
mod damage;
mod format;
mod inspect;
mod mend;
mod open;
mod positions;
mod read;
mod settle;

use std::io;
use std::sync::Arc;

use bytes::Bytes;

use crate::Error;
use crate::storage::{Storage, StoredFile};
use compression::Compressor;
use format::{HEAD, MARK_SLOT, RecordHead};
use read::{Segment, Shared};

pub use archive::{Moved, archive, unarchive};
pub use checkpoint_file::remove_checkpoints;
pub use checkpoints::{Checkpoint, Checkpoints, Summary};
pub use copy::{Copied, check, copy, is_log};
pub use damage::{Damage, ReadBack, read_back};
pub use inspect::{read_expanded, scan_segment};
pub use positions::Positions;
pub use read::{Head, RecordReader, Scan};

/// The largest body of a record: above any block that fits a message, with room for its metadata.
pub const MAX_RECORD_BYTES: usize = 256 << 20;
/// Memory that is kept from one record to the next.
const KEPT_BUFFER_BYTES: usize = 256 << 10;

/// How a log is laid out, and how much of it is read when it opens.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Options {
    /// Four letters that keep one kind of log from being opened as another.
    pub label: [u8; 4],
    /// The size from which on a new segment file is begun.
    pub segment_bytes: u64,
    /// What of the closed segments is checked; the last one is always checked whole.
    pub check: Check,
}

/// How closed segments are checked at opening.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Check {
    /// Every byte.
    Everything,
    /// Every record's head; a body is checked when it is read.
    Heads,
}

// === impl Options ===

impl Options {
    /// Segments of 512 MiB, heads checked.
    pub const fn new(label: [u8; 4]) -> Self {
        Self { label, segment_bytes: 512 << 20, check: Check::Heads }
    }
}

/// A record as it was appended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Record {
    /// Where it lies.
    pub position: u64,
    /// Where the next one lies, or will lie.
    pub next: u64,
    /// What it is, by the log's owner.
    pub kind: u8,
    /// A block number or a Raft index.
    pub index: u64,
    /// A Raft term.
    pub term: u64,
    /// Its content.
    pub bytes: Bytes,
}

/// The writer of a log; there is one.
#[derive(Debug)]
pub struct RecordLog {
    storage: Arc<dyn Storage>,
    options: Options,
    shared: Arc<Shared>,
    mark: Arc<dyn StoredFile>,
    mark_turn: u64,
    /// A record on its way to the file; kept, since fresh memory for each large record is dear.
    buffer: Vec<u8>,
    /// `None` while the last segment is of version 1.
    compressor: Option<Compressor>,
    cut_bytes: u64,
    stopped: Option<String>,
}

// === impl RecordLog ===

impl RecordLog {
    /// Opens a log, or begins one where there is none. [`Checkpoints::open`] reads less of it.
    pub fn open(storage: Arc<dyn Storage>, options: Options) -> Result<Self, Error> {
        open::open(storage, options, 0)
    }

    /// Appends a record, not durable before [`Self::sync`]; gives its position.
    pub fn append(&mut self, kind: u8, index: u64, term: u64, body: &[u8]) -> Result<u64, Error> {
        self.check_running()?;
        if body.len() > MAX_RECORD_BYTES {
            return Err(Error::TooLarge { len: body.len(), limit: MAX_RECORD_BYTES });
        }
        let mut segment = self.shared.last();
        // A segment of version 1 is closed at once.
        let limit = if self.compressor.is_some() { self.options.segment_bytes } else { 0 };
        if self.end() - segment.base >= limit.max(HEAD as u64 + 1) {
            segment = self.begin_segment()?;
        }
        let position = self.end();
        let compressed =
            self.compressor.as_mut().and_then(|it| it.compress(position - segment.base, body));
        let plain_len = if compressed.is_some() { body.len() as u32 } else { 0 };
        let body = compressed.as_deref().unwrap_or(body);
        let head = RecordHead { plain_len, ..RecordHead::new(kind, index, term, body) };
        self.buffer.clear();
        self.buffer.extend_from_slice(&head.encode());
        self.buffer.extend_from_slice(body);
        let len = self.buffer.len() as u64;
        let written = segment.file.write_at(&self.buffer, position - segment.base);
        self.buffer.clear();
        self.buffer.shrink_to(KEPT_BUFFER_BYTES);
        self.stop_on_error(&segment.name, written)?;
        self.shared.set_end(position + len);
        Ok(position)
    }

    /// Makes everything appended durable, and shows it to readers.
    pub fn sync(&mut self) -> Result<(), Error> {
        self.check_running()?;
        if self.shared.synced() == self.end() {
            return Ok(());
        }
        let segment = self.shared.last();
        let synced = segment.file.sync();
        self.stop_on_error(&segment.name, synced)?;
        self.write_mark()?;
        self.shared.set_synced(self.end());
        Ok(())
    }

    /// Takes everything from `position` on away for good: where a record starts, or the end.
    ///
    /// Only while nobody reads. The mark goes first and the newest segment next, so that whatever a crash leaves is a
    /// whole log: the old one, the new one, or one that ends with a segment in between.
    pub fn cut(&mut self, position: u64) -> Result<(), Error> {
        self.check_running()?;
        let position = position.max(HEAD as u64);
        if position != self.end() && self.shared.head(position, self.end())?.is_none() {
            return Err(Error::NoRecord(position));
        }
        self.check_cut(position)?;
        self.sync()?;
        checkpoint_file::remove_all(&*self.storage)?;
        self.shared.set_copies(Vec::new());
        self.mark_until(position)?;
        let marked = self.mark.sync();
        self.stop_on_error(format::MARK_NAME, marked)?;
        while self.shared.last().base >= position {
            let segment = self.shared.pop();
            let removed = self.storage.remove(&segment.name);
            self.stop_on_error(&segment.name, removed)?;
        }
        let segment = self.shared.last();
        let cut = segment.file.truncate(position - segment.base).and_then(|()| segment.file.sync());
        self.stop_on_error(&segment.name, cut)?;
        self.shared.set_end(position);
        self.shared.set_synced(position);
        self.restart_compression().inspect_err(|error| self.stopped = Some(error.to_string()))
    }

    /// Refuses a cut at `position` that would change an archived segment.
    pub(crate) fn check_cut(&self, position: u64) -> Result<(), Error> {
        let Some(segment) = self.shared.archived_from(position) else { return Ok(()) };
        let source = io::Error::new(io::ErrorKind::ReadOnlyFilesystem, "the segment is archived");
        Err(Error::Io { file: segment.described.clone(), source })
    }

    /// Reads a record of one's own, synced or not.
    pub fn read(&self, position: u64) -> Result<Record, Error> {
        self.shared.read(position, self.end())
    }

    /// All records from `position` on, synced or not; 0 is the start.
    pub fn scan(&self, position: u64) -> Scan {
        Scan::new(Arc::clone(&self.shared), position, self.end())
    }

    /// The position that the next record will have.
    pub fn end(&self) -> u64 {
        self.shared.end()
    }

    /// The position at which the last segment begins.
    pub(crate) fn segment_base(&self) -> u64 {
        self.shared.last().base
    }

    /// How many bytes of a torn tail were cut at opening.
    pub fn cut_bytes(&self) -> u64 {
        self.cut_bytes
    }

    /// A reader for other threads.
    pub fn reader(&self) -> RecordReader {
        RecordReader::new(Arc::clone(&self.shared))
    }

    /// Closes the current segment for good, so that only the last one can ever be torn.
    fn begin_segment(&mut self) -> Result<Arc<Segment>, Error> {
        self.sync()?;
        let base = self.end();
        let segment = open::create_segment(&*self.storage, self.options.label, base);
        let segment = segment.inspect_err(|error| self.stopped = Some(error.to_string()))?;
        self.shared.push(Arc::new(segment));
        self.shared.set_end(base + HEAD as u64);
        self.compressor = Some(Compressor::default());
        Ok(self.shared.last())
    }

    /// Forgets all dictionaries, because their records may be gone.
    fn restart_compression(&mut self) -> Result<(), Error> {
        let mut head = [0; HEAD];
        self.shared.last().read(&mut head, 0)?;
        self.compressor = format::is_current(&head).then(Compressor::default);
        self.shared.forget_dictionaries();
        Ok(())
    }

    fn write_mark(&mut self) -> Result<(), Error> {
        self.mark_until(self.end())
    }

    fn mark_until(&mut self, position: u64) -> Result<(), Error> {
        self.mark_turn += 1;
        let offset = self.mark_turn % 2 * MARK_SLOT;
        let written = self.mark.write_at(&format::mark(position, self.mark_turn), offset);
        self.stop_on_error(format::MARK_NAME, written)
    }

    fn check_running(&self) -> Result<(), Error> {
        match &self.stopped {
            Some(reason) => Err(Error::Stopped(reason.clone())),
            None => Ok(()),
        }
    }

    fn stop_on_error(&mut self, name: &str, result: std::io::Result<()>) -> Result<(), Error> {
        result.map_err(|source| {
            let error = Error::Io { file: self.storage.describe(name), source };
            self.stopped = Some(error.to_string());
            error
        })
    }
}
