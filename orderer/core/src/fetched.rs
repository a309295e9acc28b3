//! The blocks that a node fetched beyond what its Raft log has committed.
//!
//! Place in the flow: a fetched block was committed somewhere, so it is final. Raft may bring the same block again, but
//! never another one with that number. Replay and the running core both keep a [`Fetched`] and compare with it.

use std::collections::VecDeque;

use bytes::Bytes;

use crate::chain::{self, ChainError, Tip};

/// The fetched blocks above the committed tip.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Fetched {
    pub(crate) newest: Option<Tip>,
    /// One for each block, oldest first. The last one is of `newest`.
    pub(crate) fingerprints: VecDeque<Fingerprint>,
}

/// The first bytes of a header hash: enough to tell two chains apart, and small enough for millions of blocks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Fingerprint(pub(crate) [u8; 8]);

impl Fingerprint {
    /// Of a block's header hash.
    pub fn of(hash: &[u8; 32]) -> Self {
        Self(std::array::from_fn(|at| hash[at]))
    }

    /// The number and the fingerprint of an encoded block, without decoding its envelopes.
    pub fn of_block(bytes: &Bytes) -> Option<(u64, Self)> {
        let header = chain::claimed_header(bytes)?;
        Some((header.number, Self::of(&carecord_proto::block::header_hash(&header))))
    }
}

impl Fetched {
    /// The last fetched block, if any is above the committed tip.
    pub(crate) fn newest(&self) -> Option<&Tip> {
        self.newest.as_ref()
    }

    /// Adds the block that follows the last one.
    pub(crate) fn push(&mut self, next: Tip) {
        self.fingerprints.push_back(Fingerprint::of(&next.hash));
        self.newest = Some(next);
    }

    /// Raft has committed the blocks up to this number.
    pub(crate) fn committed(&mut self, number: u64) {
        self.newest.take_if(|newest| newest.number <= number);
        let above = self.newest.as_ref().map_or(0, |newest| newest.number - number);
        let above = usize::try_from(above).unwrap_or(usize::MAX);
        self.fingerprints.drain(..self.fingerprints.len().saturating_sub(above));
        if above == 0 {
            self.fingerprints.shrink_to_fit();
        }
    }

    /// Fails if a different block with this number was fetched.
    pub(crate) fn check(&self, number: u64, offered: Fingerprint) -> Result<(), ChainError> {
        match self.fingerprint(number) {
            Some(held) if held != offered => Err(ChainError::Replaces(number)),
            _ => Ok(()),
        }
    }

    /// The same for an encoded block. Bytes that are no block are refused elsewhere.
    pub(crate) fn check_block(&self, bytes: &Bytes) -> Result<(), ChainError> {
        let offered = self.newest.as_ref().and_then(|_| Fingerprint::of_block(bytes));
        offered.map_or(Ok(()), |(number, offered)| self.check(number, offered))
    }

    /// Fails if Raft has committed the index of the last fetched block without that block.
    pub(crate) fn check_commit(&self, commit: u64) -> Result<(), ChainError> {
        match &self.newest {
            Some(newest) if newest.raft_index <= commit => Err(ChainError::Replaces(newest.number)),
            _ => Ok(()),
        }
    }

    /// Whether these are the bytes of the last fetched block.
    pub(crate) fn ends_with(&self, bytes: &Bytes) -> bool {
        let newest = self.newest.as_ref().map(|tip| (tip.number, Fingerprint::of(&tip.hash)));
        newest.is_some() && newest == Fingerprint::of_block(bytes)
    }

    fn fingerprint(&self, number: u64) -> Option<Fingerprint> {
        let from_end = usize::try_from(self.newest.as_ref()?.number.checked_sub(number)?).ok()?;
        self.fingerprints.iter().rev().nth(from_end).copied()
    }
}
