//! The block log: a record log in which record n is block n, with its final bytes.
//!
//! Place in the flow: a peer appends a block with the validation flags and commit hash it has computed, syncs, and only
//! then changes its state.

use std::path::PathBuf;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use bytes::Bytes;
use carecord_proto::common::Block;
use carecord_proto::{block, decode};
use prost::Message;

use crate::Error;
use crate::record_log::{
    Check, Checkpoints, Options, Positions, Record, RecordLog, RecordReader, Summary,
};
use crate::storage::{Disk, Storage};

/// The record kind of a block in a block log.
pub const KIND_BLOCK: u8 = 1;
/// What keeps a block log from being opened as another log.
pub const LABEL: [u8; 4] = *b"BLKS";

/// The writer of a channel's blocks; there is one.
#[derive(Debug)]
pub struct BlockLog {
    log: RecordLog,
    checkpoints: Checkpoints,
    /// The number of the block at the first position.
    first: Arc<AtomicU64>,
    next: Option<u64>,
    /// The positions of the blocks that readers must not see yet.
    pending: Vec<u64>,
}

// === impl BlockLog ===

impl BlockLog {
    /// Opens the blocks in a storage, or begins with none. [`Check::Everything`] ignores the checkpoints.
    pub fn open(storage: Arc<dyn Storage>, options: Options) -> Result<Self, Error> {
        let (log, checkpoints) = match options.check {
            Check::Heads => Checkpoints::open(storage, options)?,
            Check::Everything => (RecordLog::open(storage, options)?, Checkpoints::default()),
        };
        let positions = checkpoints.positions();
        // A checkpoint is used only if this entry is intact.
        let first = positions.get(0, &log.reader(), |_| Ok(None))?;
        let first = first.map(|it| log.read(it)).transpose()?.map(|it| it.index);
        let next = first.map(|it| it.saturating_add(positions.count()));
        let heads = log.scan(checkpoints.latest().map_or(0, |it| it.end));
        let first = Arc::new(first.unwrap_or(0).into());
        let mut blocks = Self { log, checkpoints, first, next, pending: Vec::new() };
        for head in heads {
            let head = head?;
            blocks.next = Some(blocks.height_with(head.index)?);
            blocks.pending.push(head.position);
        }
        blocks.publish()?;
        if options.check == Check::Heads {
            blocks.checkpoint();
        }
        Ok(blocks)
    }

    /// Opens the blocks in a directory.
    pub fn open_dir(path: impl Into<PathBuf>) -> Result<Self, Error> {
        let path = path.into();
        let file = path.display().to_string();
        let disk = Disk::open(path).map_err(|source| Error::Io { file, source })?;
        Self::open(disk, Options::new(LABEL))
    }

    /// Appends a block in its final bytes, not durable before [`Self::sync`]. The first block of an empty log may have
    /// any number.
    pub fn append(&mut self, number: u64, bytes: &[u8]) -> Result<(), Error> {
        let next = self.height_with(number)?;
        let position = self.log.append(KIND_BLOCK, number, 0, bytes)?;
        self.pending.push(position);
        self.next = Some(next);
        Ok(())
    }

    /// Encodes a block and appends it.
    pub fn append_block(&mut self, block: &Block) -> Result<(), Error> {
        self.append(block::number(block), &block.encode_to_vec())
    }

    /// Makes everything appended durable, and shows it to readers.
    pub fn sync(&mut self) -> Result<(), Error> {
        self.log.sync()?;
        self.publish()?;
        self.checkpoint();
        Ok(())
    }

    /// The height after this block, which must be the next one.
    fn height_with(&self, number: u64) -> Result<u64, Error> {
        match self.next.unwrap_or(number) {
            expected if expected == number => height_after(number),
            expected => Err(Error::OutOfOrder { expected, found: number }),
        }
    }

    fn publish(&mut self) -> Result<(), Error> {
        let positions = self.checkpoints.positions();
        if positions.count() == 0 {
            self.first.store(self.height() - self.pending.len() as u64, Ordering::Release);
        }
        let pending = std::mem::take(&mut self.pending);
        pending.into_iter().try_for_each(|it| positions.set(positions.count(), it))
    }

    /// A peer's start reads its first and its last block.
    fn checkpoint(&mut self) {
        let reader = self.reader();
        self.checkpoints.save_if_due(&self.log, |positions| {
            let final_count = positions.count();
            let ends =
                [reader.nth_position(0)?, reader.nth_position(final_count.saturating_sub(1))?];
            Ok(Summary {
                final_count,
                needed: ends.into_iter().flatten().collect(),
                state: Bytes::new(),
            })
        });
    }

    /// Takes the blocks from `number` on away for good; see [`RecordLog::cut`].
    pub fn cut(&mut self, number: u64) -> Result<(), Error> {
        self.sync()?;
        let reader = self.reader();
        let Some(position) = reader.position(number)? else { return Ok(()) };
        self.log.cut(position)?;
        self.checkpoints.after_cut(number - reader.first());
        self.next = (number > reader.first()).then_some(number);
        Ok(())
    }

    /// Fails if [`Self::cut`] would refuse, because those blocks are archived.
    pub fn check_cut(&self, number: u64) -> Result<(), Error> {
        self.reader().position(number)?.map_or(Ok(()), |position| self.log.check_cut(position))
    }

    /// The number that the next block must have.
    pub fn height(&self) -> u64 {
        self.next.unwrap_or(0)
    }

    /// The position at which the last segment begins. Everything before it can be archived.
    pub fn segment_base(&self) -> u64 {
        self.log.segment_base()
    }

    /// How many bytes of a torn tail were cut at opening.
    pub fn cut_bytes(&self) -> u64 {
        self.log.cut_bytes()
    }

    /// A reader for other threads.
    pub fn reader(&self) -> BlockReader {
        BlockReader {
            records: self.log.reader(),
            first: Arc::clone(&self.first),
            positions: Arc::clone(self.checkpoints.positions()),
        }
    }

    /// The bytes of a durable block; `None` if there is none of that number.
    pub fn read(&self, number: u64) -> Result<Option<Bytes>, Error> {
        self.reader().read(number)
    }
}

/// Reads durable blocks from any thread; cheap to clone.
#[derive(Debug, Clone)]
pub struct BlockReader {
    records: RecordReader,
    first: Arc<AtomicU64>,
    positions: Arc<Positions>,
}

// === impl BlockReader ===

impl BlockReader {
    /// One more than the number of the last durable block.
    pub fn height(&self) -> u64 {
        let count = self.positions.count();
        if count == 0 { 0 } else { self.first() + count }
    }

    /// The number of the first block in the log: 0 unless it was begun from a snapshot.
    pub fn first(&self) -> u64 {
        self.first.load(Ordering::Acquire)
    }

    /// A block's bytes; `None` if there is none of that number.
    pub fn read(&self, number: u64) -> Result<Option<Bytes>, Error> {
        let Some(position) = self.position(number)? else { return Ok(None) };
        Ok(Some(self.record(number, position)?.bytes))
    }

    /// A block; `None` if there is none of that number.
    pub fn block(&self, number: u64) -> Result<Option<Block>, Error> {
        let Some(bytes) = self.read(number)? else { return Ok(None) };
        decode_block(number, &bytes).map(Some)
    }

    /// The durable blocks from `number` on, without looking each one up; ends at the height it meets.
    pub fn blocks_from(&self, number: u64) -> BlockIter {
        BlockIter { reader: self.clone(), number, position: None }
    }

    /// The index is a derived file, so the record itself must name the block.
    fn record(&self, number: u64, position: u64) -> Result<Record, Error> {
        match self.records.read(position)? {
            record if record.index == number => Ok(record),
            record => Err(Error::OutOfOrder { expected: number, found: record.index }),
        }
    }

    fn position(&self, number: u64) -> Result<Option<u64>, Error> {
        // `first` is set before the height rises, so it must be read after the height.
        let ordinal = (number < self.height()).then(|| number.checked_sub(self.first())).flatten();
        ordinal.map_or(Ok(None), |it| self.nth_position(it))
    }

    fn nth_position(&self, ordinal: u64) -> Result<Option<u64>, Error> {
        self.positions.get(ordinal, &self.records, |head| Ok(head.index.checked_sub(self.first())))
    }
}

/// Steps through durable blocks; after `None` it goes on once more blocks are durable.
#[derive(Debug)]
pub struct BlockIter {
    reader: BlockReader,
    number: u64,
    position: Option<u64>,
}

impl Iterator for BlockIter {
    type Item = Result<Block, Error>;

    fn next(&mut self) -> Option<Self::Item> {
        if self.number >= self.reader.height() {
            return None;
        }
        Some(self.read())
    }
}

// === impl BlockIter ===

impl BlockIter {
    fn read(&mut self) -> Result<Block, Error> {
        let position = match self.position {
            Some(position) => position,
            None => self.reader.position(self.number)?.ok_or(Error::NoRecord(self.number))?,
        };
        let record = self.reader.record(self.number, position)?;
        let block = decode_block(self.number, &record.bytes)?;
        self.position = Some(record.next);
        self.number += 1;
        Ok(block)
    }
}

fn decode_block(number: u64, bytes: &Bytes) -> Result<Block, Error> {
    decode("Block", bytes).map_err(|source| Error::Block { number, source })
}

/// The last number of all is no block's: the chain would have no height.
fn height_after(number: u64) -> Result<u64, Error> {
    number.checked_add(1).ok_or_else(|| Error::Io {
        file: "block log".to_owned(),
        source: std::io::Error::other(format!("no chain has a block {number}")),
    })
}
