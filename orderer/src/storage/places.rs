//! Where blocks and entries are stored in the log, and which blocks are final.

use std::collections::VecDeque;

use bytes::Bytes;
use carecord_blocks::record_log::Positions;
use carecord_blocks::{Record as Stored, RecordLog, RecordReader};
use carecord_consensus::limits::MAX_APPEND_LAG;
use carecord_consensus::{Fingerprint, ReplayError};
use prost::Message;

use super::records::{BLOCK, CONF_CHANGE, EMPTY, FETCHED, GENESIS, HARD_STATE, SNAPSHOT, TRUNCATE};
use crate::Error;

/// The position of each block and entry. For an entry, and for a block that is not final, it is the record appended last.
#[derive(Debug, Default)]
pub(super) struct Places {
    /// How many blocks are final: committed or fetched.
    final_blocks: u64,
    /// Raft index and block number of the entries that are not known to be committed.
    uncommitted: VecDeque<(u64, u64)>,
    /// Of the committed ones only the last [`MAX_APPEND_LAG`], because a follower that lacks more fetches blocks instead.
    entries: VecDeque<u64>,
    /// The index before the first of `entries`.
    base: u64,
    commit: u64,
    /// How many committed blocks a replay or the core has verified. No checkpoint may cover a later one.
    pub(super) verified_blocks: u64,
}

/// The log, and the positions of its blocks by number.
pub(super) type Blocks<'a> = (&'a RecordLog, &'a Positions);

/// [`Places`] in a checkpoint.
#[derive(Clone, PartialEq, Message)]
struct Saved {
    #[prost(uint64, tag = "1")]
    final_blocks: u64,
    #[prost(btree_map = "uint64, uint64", tag = "2")]
    uncommitted: std::collections::BTreeMap<u64, u64>,
    #[prost(uint64, repeated, tag = "3")]
    entries: Vec<u64>,
    #[prost(uint64, tag = "4")]
    base: u64,
    #[prost(uint64, tag = "5")]
    commit: u64,
}

// === impl Places ===

impl Places {
    pub(super) fn save(&self) -> Bytes {
        let Self { final_blocks, base, commit, ref uncommitted, ref entries, .. } = *self;
        let (uncommitted, entries) =
            (uncommitted.iter().copied().collect(), entries.clone().into());
        Saved { final_blocks, uncommitted, entries, base, commit }.encode_to_vec().into()
    }

    pub(super) fn resume(saved: &[u8]) -> Option<Self> {
        let Saved { final_blocks, uncommitted, entries, base, commit } =
            Saved::decode(saved).ok()?;
        let (uncommitted, entries) = (uncommitted.into_iter().collect(), entries.into());
        Some(Self { final_blocks, uncommitted, entries, base, commit, verified_blocks: 0 })
    }

    pub(super) fn final_blocks(&self) -> u64 {
        self.final_blocks
    }

    pub(super) fn entry(&self, index: u64) -> Option<u64> {
        let offset = index.checked_sub(self.base + 1)?;
        self.entries.get(usize::try_from(offset).ok()?).copied()
    }

    pub(super) fn uncommitted_entries(&self) -> impl Iterator<Item = u64> {
        (self.commit + 1..).map_while(|index| self.entry(index))
    }

    /// Fails if a record would replace a final block or leave a gap. Called before the record is written.
    pub(super) fn check(&self, kind: u8, bytes: &Bytes, blocks: Blocks<'_>) -> Result<(), Error> {
        if ![GENESIS, FETCHED, BLOCK].contains(&kind) {
            return Ok(());
        }
        let (number, fingerprint) = identify(bytes, blocks)?;
        match self.final_block(number, blocks)? {
            Some(held) if held != fingerprint => Err(ReplayError::replaces(number).into()),
            _ => Ok(()),
        }
    }

    pub(super) fn note(&mut self, stored: &Stored, blocks: Blocks<'_>) -> Result<(), Error> {
        match stored.kind {
            GENESIS | FETCHED => {
                let number = self.note_block(stored, blocks)?;
                self.final_blocks = self.final_blocks.max(number + 1);
            }
            BLOCK => {
                let number = self.note_block(stored, blocks)?;
                self.note_entry(stored);
                self.uncommitted.push_back((stored.index, number));
            }
            EMPTY | CONF_CHANGE => self.note_entry(stored),
            HARD_STATE => self.commit(stored.index),
            TRUNCATE => self.truncate(stored.index),
            SNAPSHOT => {
                self.entries.clear();
                self.uncommitted.clear();
                (self.base, self.commit) = (stored.index, stored.index);
            }
            _ => {}
        }
        Ok(())
    }

    fn note_entry(&mut self, stored: &Stored) {
        self.truncate(stored.index);
        self.entries.push_back(stored.position);
    }

    fn commit(&mut self, commit: u64) {
        self.commit = commit;
        while let Some(&(index, number)) = self.uncommitted.front()
            && index <= commit
        {
            self.final_blocks = self.final_blocks.max(number + 1);
            self.uncommitted.pop_front();
        }
        while self.base + MAX_APPEND_LAG < commit && self.entries.pop_front().is_some() {
            self.base += 1;
        }
    }

    fn truncate(&mut self, from: u64) {
        let kept = from.saturating_sub(self.base + 1);
        self.entries.truncate(usize::try_from(kept).unwrap_or(usize::MAX));
        while self.uncommitted.back().is_some_and(|(index, _)| *index >= from) {
            self.uncommitted.pop_back();
        }
    }

    /// Returns the block's number.
    fn note_block(&mut self, stored: &Stored, blocks: Blocks<'_>) -> Result<u64, Error> {
        let (number, fingerprint) = identify(&stored.bytes, blocks)?;
        if self.final_block(number, blocks)? == Some(fingerprint) {
            return Ok(number); // Raft brings a fetched block again; the first copy stays the one that is served
        }
        // Only a log of an earlier version has a record that replaces a final block. It is read as it was then.
        self.final_blocks = self.final_blocks.min(number);
        blocks.1.set(number, stored.position)?;
        Ok(number)
    }

    fn final_block(
        &self,
        number: u64,
        (log, positions): Blocks<'_>,
    ) -> Result<Option<Fingerprint>, Error> {
        if number >= self.final_blocks {
            return Ok(None);
        }
        let position = block_position(&log.reader(), positions, number)?;
        let held = log.read(position.ok_or(Error::NoBlock(number))?)?;
        Ok(Some(Fingerprint::of_block(&held.bytes).ok_or(Error::NoHeader)?.1))
    }
}

pub(super) fn block_position(
    log: &RecordReader,
    positions: &Positions,
    number: u64,
) -> Result<Option<u64>, carecord_blocks::Error> {
    positions.get(number, log, |head| match head.kind {
        GENESIS | FETCHED | BLOCK => {
            Ok(Fingerprint::of_block(&log.read(head.position)?.bytes).map(|it| it.0))
        }
        _ => Ok(None),
    })
}

fn identify(bytes: &Bytes, (_, positions): Blocks<'_>) -> Result<(u64, Fingerprint), Error> {
    let (number, fingerprint) = Fingerprint::of_block(bytes).ok_or(Error::NoHeader)?;
    match positions.count() {
        next if number > next => Err(Error::NoBlock(next)),
        _ => Ok((number, fingerprint)),
    }
}
