//! Appends committed blocks to a stopped orderer's log, in the format of `orderer/src/storage/records.rs`.

use std::path::Path;

use bytes::Bytes;
use carecord_blocks::RecordLog;
use carecord_blocks::record_log::Options;
use carecord_blocks::storage::Disk;
use carecord_proto::common::Block;
use prost::Message;

use super::history::Fallible;

const BLOCK: u8 = 1;
const HARD_STATE: u8 = 4;

pub(super) struct RaftLog {
    log: RecordLog,
    pub(super) next_index: u64,
    term: u64,
    vote: Bytes,
}

impl RaftLog {
    /// The orderer must be its channel's only one, so that no entry was ever truncated.
    pub(super) fn open(folder: &Path) -> Fallible<Self> {
        let log = RecordLog::open(Disk::open(folder)?, Options::new(*b"ORDR"))?;
        let records = log.scan(0).records().collect::<Result<Vec<_>, _>>()?;
        let state =
            records.iter().rfind(|it| it.kind == HARD_STATE).ok_or("there was no election")?;
        let next_index = records.iter().map(|it| it.index).max().unwrap_or(0) + 1;
        Ok(Self { log, next_index, term: state.term, vote: state.bytes.clone() })
    }

    pub(super) fn commit(&mut self, block: &Block) -> Fallible<()> {
        self.log.append(BLOCK, self.next_index, self.term, &block.encode_to_vec())?;
        self.log.append(HARD_STATE, self.next_index, self.term, &self.vote)?;
        self.next_index += 1;
        Ok(())
    }

    pub(super) fn close(mut self) -> Fallible<()> {
        Ok(self.log.sync()?)
    }
}
