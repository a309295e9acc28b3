//! Reads a log from its newest checkpoint on, and says what the next checkpoint must hold.

use std::collections::BTreeSet;

use bytes::Bytes;
use carecord_blocks::record_log::{Checkpoint, Summary};
use carecord_blocks::{Record as Stored, RecordLog, RecordReader};
use carecord_consensus::{LogEntry, LogReadError, LogReader, Replay};
use carecord_proto::common::Block;
use prost::Message;

use super::places::{Blocks, Places, block_position};
use super::read_entries;
use super::records::{GENESIS, record};
use crate::Error;

/// The orderer's part of a checkpoint.
#[derive(Clone, PartialEq, Message)]
struct State {
    #[prost(bytes = "bytes", tag = "1")]
    replay: Bytes,
    #[prost(bytes = "bytes", tag = "2")]
    places: Bytes,
}

/// What the records before `position` say. The default value is the start of the log.
#[derive(Default)]
pub(super) struct Resumed {
    pub(super) position: u64,
    pub(super) places: Places,
    pub(super) replay: Option<Replay>,
}

impl Resumed {
    /// `None` if the checkpoint, or an entry that it names, cannot be read.
    pub(super) fn at(checkpoint: &Checkpoint, log: &RecordLog) -> Option<Self> {
        let state = State::decode(checkpoint.state.clone()).ok()?;
        let places = Places::resume(&state.places)?;
        let replay = Replay::resume(&state.replay, &SavedEntries(log.reader(), &places))?;
        Some(Self { position: checkpoint.end, places, replay: Some(replay) })
    }

    /// Replays the remaining records, and shows each to `note`.
    pub(super) fn read_on(
        mut self,
        log: &RecordLog,
        mut note: impl FnMut(&mut Places, &Stored) -> Result<(), Error>,
    ) -> Result<Self, Error> {
        for stored in log.scan(self.position).records() {
            let stored = stored?;
            match stored.kind {
                GENESIS => self.replay = Some(begin(&stored)?),
                _ => self.replay.as_mut().ok_or(Error::NoGenesis)?.push(record(&stored)?)?,
            }
            note(&mut self.places, &stored)?;
            self.position = stored.next;
        }
        Ok(self)
    }
}

struct SavedEntries<'a>(RecordReader, &'a Places);

impl LogReader for SavedEntries<'_> {
    fn entries(&self, low: u64, high: u64, bytes: u64) -> Result<Vec<LogEntry>, LogReadError> {
        read_entries(&self.0, |index| self.1.entry(index), low..high, bytes)
    }
}

/// Follows a record that was just written. After one that does not fit there are no more checkpoints, so the next start meets it.
pub(super) fn follow(replay: Option<Box<Replay>>, stored: &Stored) -> Option<Box<Replay>> {
    if stored.kind == GENESIS {
        return begin(stored).ok().map(Box::new);
    }
    let mut replay = replay?;
    replay.push_written(record(stored).ok()?).ok()?;
    Some(replay)
}

pub(super) fn summary(
    replay: &Replay,
    places: &Places,
    (log, blocks): Blocks<'_>,
) -> Result<Summary, carecord_blocks::Error> {
    let mut needed = BTreeSet::from_iter(places.uncommitted_entries());
    for number in replay.blocks_needed() {
        needed.extend(block_position(&log.reader(), blocks, number)?);
    }
    let state = State { replay: replay.save(), places: places.save() }.encode_to_vec().into();
    Ok(Summary { final_count: places.final_blocks(), needed, state })
}

fn begin(stored: &Stored) -> Result<Replay, Error> {
    let genesis = Block::decode(stored.bytes.clone())?;
    let consenters = crate::consenters(&carecord_channel::Bundle::from_block(&genesis)?)?;
    Ok(Replay::new(&genesis, consenters.len())?)
}
