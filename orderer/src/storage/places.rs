//! Where blocks and entries are stored in the log, and which blocks are final.

use std::collections::VecDeque;

use bytes::Bytes;
use carecord_blocks::Record as Stored;
use carecord_consensus::{Fingerprint, ReplayError};

use super::records::{BLOCK, CONF_CHANGE, EMPTY, FETCHED, GENESIS, HARD_STATE, SNAPSHOT, TRUNCATE};
use crate::Error;

/// The position of each block and entry. For an entry, and for a block that is not final, it is the record appended last.
#[derive(Debug, Default)]
pub(super) struct Places {
    blocks: Vec<(u64, Fingerprint)>,
    /// How many blocks are final: committed or fetched.
    final_blocks: usize,
    /// Raft index and block number of the entries that are not known to be committed.
    uncommitted: VecDeque<(u64, usize)>,
    entries: Vec<u64>,
    /// The index before the first of `entries`.
    base: u64,
}

// === impl Places ===

impl Places {
    pub(super) fn block(&self, number: usize) -> Option<u64> {
        self.blocks.get(number).map(|(position, _)| *position)
    }

    pub(super) fn entry(&self, index: u64) -> Option<u64> {
        let offset = index.checked_sub(self.base + 1)?;
        self.entries.get(usize::try_from(offset).ok()?).copied()
    }

    /// Fails if a record would replace a final block or leave a gap. Called before the record is written.
    pub(super) fn check(&self, kind: u8, bytes: &Bytes) -> Result<(), Error> {
        if ![GENESIS, FETCHED, BLOCK].contains(&kind) {
            return Ok(());
        }
        let (number, fingerprint) = self.identify(bytes)?;
        match self.final_block(number) {
            Some(held) if held != fingerprint => Err(ReplayError::replaces(number as u64).into()),
            _ => Ok(()),
        }
    }

    pub(super) fn note(&mut self, stored: &Stored) -> Result<(), Error> {
        match stored.kind {
            GENESIS | FETCHED => {
                let number = self.note_block(stored)?;
                self.final_blocks = self.final_blocks.max(number + 1);
            }
            BLOCK => {
                let number = self.note_block(stored)?;
                self.note_entry(stored);
                self.uncommitted.push_back((stored.index, number));
            }
            EMPTY | CONF_CHANGE => self.note_entry(stored),
            HARD_STATE => self.commit(stored.index),
            TRUNCATE => self.truncate(stored.index),
            SNAPSHOT => {
                self.entries.clear();
                self.uncommitted.clear();
                self.base = stored.index;
            }
            _ => {}
        }
        Ok(())
    }

    fn note_entry(&mut self, stored: &Stored) {
        self.truncate(stored.index);
        self.entries.push(stored.position);
    }

    fn commit(&mut self, commit: u64) {
        while let Some(&(index, number)) = self.uncommitted.front()
            && index <= commit
        {
            self.final_blocks = self.final_blocks.max(number + 1);
            self.uncommitted.pop_front();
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
    fn note_block(&mut self, stored: &Stored) -> Result<usize, Error> {
        let (number, fingerprint) = self.identify(&stored.bytes)?;
        if self.final_block(number) == Some(fingerprint) {
            return Ok(number); // Raft brings a fetched block again; the first copy stays the one that is served
        }
        // Only a log of an earlier version has a record that replaces a final block. It is read as it was then.
        self.final_blocks = self.final_blocks.min(number);
        match self.blocks.get_mut(number) {
            Some(place) => *place = (stored.position, fingerprint),
            None => self.blocks.push((stored.position, fingerprint)),
        }
        Ok(number)
    }

    fn final_block(&self, number: usize) -> Option<Fingerprint> {
        let place = self.blocks.get(number).filter(|_| number < self.final_blocks);
        place.map(|(_, fingerprint)| *fingerprint)
    }

    fn identify(&self, bytes: &Bytes) -> Result<(usize, Fingerprint), Error> {
        let (number, fingerprint) = Fingerprint::of_block(bytes).ok_or(Error::NoHeader)?;
        let next = self.blocks.len();
        let number = usize::try_from(number).ok().filter(|number| *number <= next);
        Ok((number.ok_or(Error::NoBlock(next as u64))?, fingerprint))
    }
}
