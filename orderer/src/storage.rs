//! A channel's log as this orderer keeps it: Raft's records and the blocks in them, found again by number and index.
//! How a record is written is told in [`records`], where it lies in [`places`].

mod folders;
mod incarnation;
mod places;
mod records;
mod restore;

use std::ops::Range;
use std::path::Path;

use bytes::Bytes;
use carecord_blocks::record_log::{Checkpoints, Options, Positions};
use carecord_blocks::storage::{Disk, Storage};
use carecord_blocks::{Record as Stored, RecordLog, RecordReader};
use carecord_consensus::limits::WINDOW_BYTES;
use carecord_consensus::{LogEntry, LogReadError, LogReader, Record, Replay, Restored};
use carecord_proto::block;
use carecord_proto::common::{Block, BlockMetadataIndex};
use parking_lot::RwLock;
use prost::Message;
use std::sync::Arc;

use crate::Error;

pub use folders::INCARNATION;
pub(crate) use folders::{Folder, Folders, delete};
pub(crate) use incarnation::Incarnation;
use places::{Places, block_position};
use records::{GENESIS, entry, stored};
use restore::Resumed;

/// Keeps an orderer's log from being opened as a peer's.
pub(crate) const LABEL: [u8; 4] = *b"ORDR";

/// The readable side of a channel's log; shared by all who deliver.
#[derive(Debug)]
pub(crate) struct Log {
    reader: RecordReader,
    blocks: Arc<Positions>,
    /// The last committed block, which every peer asks for. It shares its memory with Raft's window.
    newest: RwLock<Option<(u64, Bytes)>>,
    places: Arc<RwLock<Places>>,
}

/// The writable side; belongs to the writer's thread.
pub(crate) struct Appender {
    log: RecordLog,
    checkpoints: Checkpoints,
    /// Follows the records that are written, for the next checkpoint.
    replay: Option<Box<Replay>>,
    places: Arc<RwLock<Places>>,
}

/// Raft's own way into the log.
pub(crate) struct Entries(pub(crate) Arc<Log>);

/// A channel's log, opened and read from its newest checkpoint on.
pub(crate) struct Opened {
    pub(crate) log: Arc<Log>,
    pub(crate) appender: Appender,
    /// Nothing while the channel's first block is missing.
    pub(crate) restored: Option<Restored>,
}

/// Begins a channel's log with its genesis block.
fn begin(path: &Path, genesis: &Block) -> Result<(), Error> {
    let (mut log, _) = open_log(path)?;
    log.append(GENESIS, 0, 0, &genesis.encode_to_vec())?;
    Ok(log.sync()?)
}

/// Opens a channel's log and restores from it.
pub(crate) fn open(path: &Path) -> Result<Opened, Error> {
    let (log, checkpoints) = open_log(path)?;
    open_on(log, checkpoints)
}

fn open_log(path: &Path) -> Result<(RecordLog, Checkpoints), Error> {
    let disk: Arc<dyn Storage> = Disk::open(path)
        .map_err(|source| Error::Disk { what: path.display().to_string(), source })?;
    Ok(Checkpoints::open(disk, Options::new(LABEL))?)
}

/// Reads a log again whose writable end comes back from a role that ended. The next role takes what it reads for durable.
pub(crate) async fn reread(mut appender: Appender) -> Result<(Appender, Option<Restored>), Error> {
    let read = move || {
        appender.sync()?;
        // Where things lie is known already, and readers rely on it.
        let resumed = appender.checkpoints.latest().and_then(|it| Resumed::at(it, &appender.log));
        let replay = resumed.unwrap_or_default().read_on(&appender.log, |_, _| Ok(()))?.replay;
        appender.places.write().verified_blocks = replay.as_ref().map_or(0, Replay::height);
        Ok((appender, replay.map(Replay::finish)))
    };
    let failed =
        |error| Error::Disk { what: "log".to_owned(), source: std::io::Error::other(error) };
    tokio::task::spawn_blocking(read).await.map_err(failed)?
}

pub(crate) fn open_on(log: RecordLog, checkpoints: Checkpoints) -> Result<Opened, Error> {
    let resumed = checkpoints.latest().and_then(|it| Resumed::at(it, &log));
    if resumed.is_none() && checkpoints.latest().is_some() {
        tracing::info!(bytes = log.end(), "no usable checkpoint, so the whole log is read");
    }
    let (resumed, checkpoints) = resumed.map(|it| (it, checkpoints)).unwrap_or_default();
    let blocks = Arc::clone(checkpoints.positions());
    let Resumed { mut places, replay, .. } =
        resumed.read_on(&log, |places, stored| places.note(stored, (&log, &blocks)))?;
    places.verified_blocks = replay.as_ref().map_or(0, Replay::height);
    let places = Arc::new(RwLock::new(places));
    Ok(Opened {
        log: Arc::new(Log {
            reader: log.reader(),
            blocks,
            newest: RwLock::default(),
            places: Arc::clone(&places),
        }),
        restored: replay.clone().map(Replay::finish),
        appender: Appender { log, checkpoints, replay: replay.map(Box::new), places },
    })
}

// === impl Appender ===

impl Appender {
    /// Appends the channel's first block.
    pub(crate) fn begin(&mut self, first: &Block) -> Result<(), Error> {
        self.write((GENESIS, 0, 0, first.encode_to_vec().into()))
    }

    /// Appends a block from another node's ledger as fetched, without what a peer has added to it.
    pub(crate) fn append_copied(&mut self, mut copied: Block) -> Result<(), Error> {
        for slot in [BlockMetadataIndex::TransactionsFilter, BlockMetadataIndex::CommitHash] {
            block::set_slot(&mut copied, slot, Bytes::new());
        }
        if block::number(&copied) == 0 {
            return self.begin(&copied);
        }
        let index = block::consenter_metadata(&copied)?.raft_index;
        self.append(&[Record::Fetched { index, block: copied.encode_to_vec().into() }])
    }

    /// Appends records; they are durable after [`Appender::sync`].
    pub(crate) fn append(&mut self, records: &[Record]) -> Result<(), Error> {
        records.iter().try_for_each(|record| self.write(stored(record)))
    }

    /// Every record is written here. One that would replace a committed or fetched block is refused, whoever asks.
    fn write(&mut self, (kind, index, term, bytes): (u8, u64, u64, Bytes)) -> Result<(), Error> {
        let blocks = self.checkpoints.positions();
        self.places.read().check(kind, &bytes, (&self.log, blocks))?;
        let position = self.log.append(kind, index, term, &bytes)?;
        let stored = Stored { position, next: self.log.end(), kind, index, term, bytes };
        self.replay = restore::follow(self.replay.take(), &stored);
        self.places.write().note(&stored, (&self.log, blocks))
    }

    pub(crate) fn sync(&mut self) -> Result<(), Error> {
        self.log.sync()?;
        self.checkpoint();
        Ok(())
    }

    /// Saves a checkpoint if one is due.
    pub(crate) fn checkpoint(&mut self) {
        let Self { log, checkpoints, replay: Some(replay), places } = self else { return };
        if replay.height() > places.read().verified_blocks {
            return;
        }
        checkpoints
            .save_if_due(log, |blocks| restore::summary(replay, &places.read(), (&*log, blocks)));
    }
}

// === impl Log ===

impl Log {
    pub(crate) fn keep_newest(&self, number: u64, bytes: Bytes) {
        *self.newest.write() = (bytes.len() <= WINDOW_BYTES).then_some((number, bytes));
    }

    /// A committed block that needs neither reading nor decompressing.
    pub(crate) fn block_in_memory(&self, number: u64) -> Option<Bytes> {
        self.newest.read().as_ref().filter(|it| it.0 == number).map(|it| it.1.clone())
    }

    /// The core has verified the committed blocks below this height.
    pub(crate) fn note_verified(&self, height: u64) {
        self.places.write().verified_blocks = height;
    }

    /// A block's bytes; `None` above what is known. Whether it may be delivered is the height's question.
    pub(crate) fn block(&self, number: u64) -> Result<Option<Bytes>, Error> {
        let place = block_position(&self.reader, &self.blocks, number)?;
        place.map(|position| Ok(self.reader.read(position)?.bytes)).transpose()
    }

    /// The header hash of a block.
    pub(crate) fn header_hash(&self, number: u64) -> Result<Option<Bytes>, Error> {
        let Some(bytes) = self.block(number)? else { return Ok(None) };
        let block = Block::decode(bytes)?;
        let header = block.header.as_ref().ok_or(Error::NoHeader)?;
        Ok(Some(Bytes::copy_from_slice(&block::header_hash(header))))
    }

    /// The configuration block in force at `number`.
    pub(crate) fn last_config_block(&self, number: u64) -> Result<Block, Error> {
        let newest = self.block(number)?.ok_or(Error::NoBlock(number))?;
        let config = block::last_config(&Block::decode(newest)?)?;
        let bytes = self.block(config)?.ok_or(Error::NoBlock(config))?;
        Ok(Block::decode(bytes)?)
    }
}

impl LogReader for Entries {
    fn entries(&self, low: u64, high: u64, bytes: u64) -> Result<Vec<LogEntry>, LogReadError> {
        read_entries(&self.0.reader, |index| self.0.places.read().entry(index), low..high, bytes)
    }
}

fn read_entries(
    reader: &RecordReader,
    position_of: impl Fn(u64) -> Option<u64>,
    indexes: Range<u64>,
    bytes: u64,
) -> Result<Vec<LogEntry>, LogReadError> {
    let mut entries = Vec::new();
    let mut left = bytes;
    for index in indexes {
        let Some(position) = position_of(index) else {
            return Err(LogReadError(format!("entry {index} is not in the log")));
        };
        let stored = reader.read(position).map_err(|e| LogReadError(e.to_string()))?;
        let Some(entry) = entry(&stored) else {
            return Err(LogReadError(format!("record {position} is not an entry")));
        };
        let size = entry.body.len() as u64;
        if size > left && !entries.is_empty() {
            break;
        }
        left = left.saturating_sub(size);
        entries.push(entry);
    }
    Ok(entries)
}

#[cfg(test)]
mod tests {
    use carecord_blocks::record_log::Summary;
    use carecord_blocks::storage::Simulated;
    use carecord_consensus::{EntryBody, HardState};

    use super::*;

    fn block(number: u64) -> Bytes {
        let previous = Bytes::copy_from_slice(&[number as u8; 32]);
        block::new(number, previous, vec![Bytes::from(vec![number as u8; 10])])
            .encode_to_vec()
            .into()
    }

    fn appender() -> (Appender, Arc<Log>) {
        let storage: Arc<dyn Storage> = Arc::new(Simulated::default());
        let log = RecordLog::open(storage, Options::new(LABEL)).unwrap();
        let opened = open_on(log, Checkpoints::default()).unwrap();
        (opened.appender, opened.log)
    }

    fn entry_of(index: u64, term: u64, bytes: Bytes) -> Record {
        Record::Entry(LogEntry { index, term, body: EntryBody::Block(bytes) })
    }

    #[test]
    fn what_was_appended_last_stands_for_a_number_and_an_index() {
        let (mut appender, log) = appender();
        let genesis = Record::Fetched { index: 0, block: block(0) };
        appender.append(&[genesis, entry_of(1, 1, block(1)), entry_of(2, 1, block(2))]).unwrap();
        let again = block::new(2, Bytes::new(), vec![]).encode_to_vec();
        let replaced = [Record::Truncate { from: 2 }, entry_of(2, 2, again.clone().into())];
        appender.append(&replaced).unwrap();
        appender.sync().unwrap();

        assert_eq!(log.block(1).unwrap(), Some(block(1)));
        assert_eq!(log.block(2).unwrap().unwrap(), again);
        assert_eq!(log.block(3).unwrap(), None);
        let entries = Entries(log).entries(1, 3, u64::MAX).unwrap();
        assert_eq!(entries.iter().map(|entry| entry.term).collect::<Vec<_>>(), [1, 2]);
    }

    #[test]
    fn a_damaged_index_is_rebuilt_with_the_final_record_of_each_block() {
        let storage = Simulated::new();
        let options = Options { segment_bytes: 200, ..Options::new(LABEL) };
        let records = RecordLog::open(storage.clone(), options).unwrap();
        let Opened { mut appender, log, .. } = open_on(records, Checkpoints::default()).unwrap();
        let fetched = |index| Record::Fetched { index, block: block(index) };
        let lost = entry_of(2, 1, block::new(2, Bytes::new(), vec![]).encode_to_vec().into());
        let cut = Record::Truncate { from: 2 };
        let first = [fetched(0), entry_of(1, 1, block(1)), lost, cut];
        for record in first.into_iter().chain([entry_of(2, 2, block(2)), fetched(1), fetched(3)]) {
            appender.append(&[record]).unwrap();
            appender.sync().unwrap();
        }
        let summary = Summary { final_count: 4, needed: [].into(), state: Bytes::new() };
        appender.checkpoints.save_if_due(&appender.log, |_| Ok(summary));
        for number in [2_u8, 0, 1, 3] {
            storage.rot("index", usize::from(number) * 12, 1);
            assert_eq!(log.block(number.into()).unwrap(), Some(block(number.into())));
        }
        storage.set_content("index", Vec::new());
        assert_eq!(log.block(2).unwrap(), Some(block(2)));
    }

    /// The same log as a start reads it.
    fn reopened(appender: Appender) -> Appender {
        let mut places = Places::default();
        for stored in appender.log.scan(0).records() {
            places
                .note(&stored.unwrap(), (&appender.log, appender.checkpoints.positions()))
                .unwrap();
        }
        *appender.places.write() = places;
        appender
    }

    #[test]
    fn a_committed_or_fetched_block_is_never_replaced_not_after_a_restart_either() {
        let fetched = |number, block| Record::Fetched { index: number, block };
        let other = |number| Bytes::from(block::new(number, Bytes::new(), vec![]).encode_to_vec());
        let committed = Record::HardState(HardState { term: 1, vote: 0, commit: 1 });
        let (mut appender, log) = appender();
        let held = [fetched(0, block(0)), entry_of(1, 1, block(1)), committed];
        appender.append(&held).unwrap();
        assert!(appender.append(&[entry_of(2, 2, other(1))]).is_err(), "it is committed");
        appender.append(&[fetched(2, block(2))]).unwrap();
        appender.sync().unwrap();
        for _ in 0..2 {
            let end = appender.log.end();
            for number in 0..=2 {
                for record in [entry_of(2, 2, other(number)), fetched(number, other(number))] {
                    let said = appender.append(&[record]).unwrap_err().to_string();
                    let expected = format!("CR-ORD-001: refused to replace block {number},");
                    assert!(said.starts_with(&expected), "{said}");
                }
                assert_eq!(log.block(number).unwrap(), Some(block(number)));
            }
            assert!(appender.append(&[fetched(4, block(4))]).is_err(), "it would leave a gap");
            assert_eq!(appender.log.end(), end, "nothing was written");
            appender = reopened(appender);
        }
        appender.append(&[entry_of(2, 2, block(2))]).unwrap();
        assert_eq!(log.block(2).unwrap(), Some(block(2)), "served while its copy is not synced");
    }
}
