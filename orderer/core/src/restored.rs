//! From the records of a log back to the state in which a node stopped.
//!
//! Place in the flow: at start the shell feeds every record of the channel's log, in order, to a [`Replay`] and hands
//! the [`Restored`] to [`ChannelCore::new`](crate::ChannelCore::new). Only the entries that are not known to be
//! committed are kept in memory.

mod saved;

use std::collections::VecDeque;

use bytes::Bytes;
use carecord_proto::block;
use carecord_proto::common::Block;

use crate::chain::{self, ChainError, Tip};
use crate::fetched::{Fetched, Fingerprint};
use crate::raft::{ConfChange, Members, TermSpans};
use crate::record::{EntryBody, HardState, LogEntry, Record, SnapshotPoint};

/// The term of the point at which a log adopts a fetched chain. Blocks do not name their term, so all consenters use the
/// lowest one, and their logs match at that point.
const ADOPTED_TERM: u64 = 1;

/// Gives the tip after the block at a Raft index.
type Follow = fn(&Tip, &Block, u64) -> Result<Tip, ChainError>;

/// Why the records of a log do not make sense together.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ReplayError {
    /// An entry does not follow the one before it.
    #[error("log entry {found} follows entry {last}")]
    Gap {
        /// The last index before it.
        last: u64,
        /// The index found.
        found: u64,
    },
    /// The commit index is outside the log.
    #[error("commit index {commit} is outside the log, which ends at {last}")]
    Commit {
        /// What the record says.
        commit: u64,
        /// The last index of the log.
        last: u64,
    },
    /// Something that is committed is declared void.
    #[error("truncation at {from} would void committed entries up to {commit}")]
    Truncate {
        /// The first void index.
        from: u64,
        /// The commit index.
        commit: u64,
    },
    /// A committed or fetched block does not follow the one before it.
    #[error("{0}")]
    Chain(String),
    /// A snapshot point names another block than the one fetched last.
    #[error("snapshot at {index} names block {number}, which was not fetched")]
    Snapshot {
        /// Its Raft index.
        index: u64,
        /// The block that it names.
        number: u64,
    },
}

impl ReplayError {
    /// The refusal to replace the committed or fetched block with this number.
    pub fn replaces(number: u64) -> Self {
        ChainError::Replaces(number).into()
    }
}

impl From<ChainError> for ReplayError {
    fn from(error: ChainError) -> Self {
        Self::Chain(error.to_string())
    }
}

/// Takes the records of a log in the order in which they were appended.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Replay {
    state: Restored,
}

/// The state in which a node stopped.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Restored {
    pub(crate) hard_state: HardState,
    pub(crate) members: Members,
    pub(crate) spans: TermSpans,
    /// Entries after the commit index.
    pub(crate) tail: VecDeque<LogEntry>,
    /// The committed chain's tip.
    pub(crate) tip: Tip,
    /// The blocks fetched beyond the tip.
    pub(crate) fetched: Fetched,
    /// Index and block number of the first entry that an earlier version wrote over a fetched block.
    overwritten: Option<(u64, u64)>,
}

impl Replay {
    /// Begins with the channel's first block, whose configuration names so many consenters.
    pub fn new(genesis: &Block, consenters: usize) -> Result<Self, ReplayError> {
        let tip = Tip::genesis(genesis, consenters)?;
        Ok(Self {
            state: Restored {
                hard_state: HardState::default(),
                members: Members::voting(tip.consenters.consenter_ids.iter().copied()),
                spans: TermSpans::after(0, 0),
                tail: VecDeque::new(),
                tip,
                fetched: Fetched::default(),
                overwritten: None,
            },
        })
    }

    /// Takes the next record.
    pub fn push(&mut self, record: Record) -> Result<(), ReplayError> {
        let state = &mut self.state;
        match record {
            Record::Entry(entry) => state.append(entry),
            Record::HardState(hard_state) => state.set_hard_state(hard_state, Tip::follow_at),
            Record::Truncate { from } => state.truncate(from),
            Record::Fetched { block, .. } => state.fetched(&block, Tip::follow),
            Record::Snapshot(point) => state.snapshot(point),
        }
    }

    /// Takes a record that the running node has written, without hashing its block again.
    ///
    /// The core checks a block after its commit index is written. Save the result only when the core has reached [`Self::height`].
    pub fn push_written(&mut self, record: Record) -> Result<(), ReplayError> {
        match record {
            Record::HardState(it) => {
                self.state.set_hard_state(it, |tip, block, _| tip.follow_made(block))
            }
            Record::Fetched { block, .. } => self.state.fetched(&block, Tip::follow_made),
            other => self.push(other),
        }
    }

    /// The number of committed blocks.
    pub fn height(&self) -> u64 {
        self.state.height()
    }

    /// The state after the last record.
    pub fn finish(self) -> Restored {
        self.state
    }
}

impl Restored {
    /// How many blocks of the chain are known to be committed here; deliver no more than these before the first
    /// [`Effect::Commit`](crate::Effect::Commit).
    pub fn height(&self) -> u64 {
        self.tip.number + 1
    }

    /// How many blocks there are, those included that were fetched beyond what Raft committed here.
    pub fn stored(&self) -> u64 {
        self.newest().number + 1
    }

    /// The consenter ids as of the newest block, fetched or committed.
    pub fn newest_consenter_ids(&self) -> &[u64] {
        &self.newest().consenters.consenter_ids
    }

    /// The highest term seen.
    pub fn term(&self) -> u64 {
        self.hard_state.term
    }

    /// The last index of the log.
    pub fn log_end(&self) -> u64 {
        self.last_index()
    }

    /// Whether blocks were fetched that Raft's log does not hold. Such a node cannot lead.
    pub fn log_lacks_blocks(&self) -> bool {
        let is_newest = |entry: &LogEntry| matches!(&entry.body, EntryBody::Block(bytes) if self.fetched.ends_with(bytes));
        self.fetched.newest().is_some() && !self.tail.iter().any(is_newest)
    }

    /// The last index of the log, or 0 if it lacks blocks that were fetched.
    pub fn log_reach(&self) -> u64 {
        if self.log_lacks_blocks() { 0 } else { self.last_index() }
    }

    /// How many blocks Raft's log holds, committed or not.
    pub(crate) fn log_height(&self) -> u64 {
        let is_block = |entry: &&LogEntry| matches!(entry.body, EntryBody::Block(_));
        self.height() + self.tail.iter().filter(is_block).count() as u64
    }

    /// The first fetched block that an earlier version replaced with a different, committed one.
    pub fn overwritten_block(&self) -> Option<u64> {
        let (index, number) = self.overwritten?;
        (index <= self.hard_state.commit).then_some(number)
    }

    /// Fails if Raft has committed other entries in the place of blocks that were fetched later.
    pub fn check_fetched(&self) -> Result<(), ReplayError> {
        Ok(self.fetched.check_commit(self.hard_state.commit)?)
    }

    /// The records that make the fetched chain the start of Raft's log, with its last consenters as voters.
    pub(crate) fn adoption(&self) -> Option<Vec<Record>> {
        let newest = self.fetched.newest()?;
        let point = SnapshotPoint {
            index: newest.raft_index,
            term: ADOPTED_TERM,
            voters: Members::voting(newest.consenters.consenter_ids.iter().copied()).voters,
            learners: Vec::new(),
            block_number: newest.number,
            block_hash: newest.hash,
        };
        let state = HardState { term: self.term().max(ADOPTED_TERM), ..self.hard_state };
        Some(vec![Record::HardState(state), Record::Snapshot(point)])
    }

    pub(crate) fn newest(&self) -> &Tip {
        self.fetched.newest().unwrap_or(&self.tip)
    }

    /// The number of the last committed configuration block.
    pub fn last_config(&self) -> u64 {
        self.tip.last_config
    }

    /// The consenter ids as of the last committed block, in the order of the configuration's consenters.
    pub fn consenter_ids(&self) -> &[u64] {
        &self.tip.consenters.consenter_ids
    }

    fn last_index(&self) -> u64 {
        self.spans.last_index()
    }

    fn append(&mut self, entry: LogEntry) -> Result<(), ReplayError> {
        if entry.index != self.last_index() + 1 {
            return Err(ReplayError::Gap { last: self.last_index(), found: entry.index });
        }
        // Only logs of earlier versions hold such an entry. They are read as they were then: the entry counts.
        if let EntryBody::Block(bytes) = &entry.body
            && let Err(ChainError::Replaces(number)) = self.fetched.check_block(bytes)
        {
            self.fetched = Fetched::default();
            self.overwritten.get_or_insert((entry.index, number));
        }
        self.spans.push(entry.index, entry.term);
        self.tail.push_back(entry);
        Ok(())
    }

    fn set_hard_state(&mut self, hard_state: HardState, follow: Follow) -> Result<(), ReplayError> {
        let commit = hard_state.commit;
        if commit > self.last_index() || commit < self.hard_state.commit {
            return Err(ReplayError::Commit { commit, last: self.last_index() });
        }
        self.hard_state = hard_state;
        while self.tail.front().is_some_and(|entry| entry.index <= commit) {
            let Some(entry) = self.tail.pop_front() else { break };
            self.apply(&entry, follow)?;
        }
        Ok(())
    }

    fn apply(&mut self, entry: &LogEntry, follow: Follow) -> Result<(), ReplayError> {
        match &entry.body {
            EntryBody::Block(bytes) => {
                self.tip = follow(&self.tip, &chain::decode(bytes)?, entry.index)?;
                self.fetched.check(self.tip.number, Fingerprint::of(&self.tip.hash))?;
                self.fetched.committed(self.tip.number);
            }
            EntryBody::ConfChange(bytes) => {
                let change =
                    ConfChange::decode(bytes).map_err(|e| ReplayError::Chain(e.to_string()))?;
                self.members.apply(&change);
            }
            EntryBody::Empty => {}
        }
        Ok(())
    }

    fn truncate(&mut self, from: u64) -> Result<(), ReplayError> {
        if from <= self.hard_state.commit {
            return Err(ReplayError::Truncate { from, commit: self.hard_state.commit });
        }
        self.spans.truncate(from);
        self.overwritten.take_if(|(index, _)| *index >= from);
        while self.tail.back().is_some_and(|entry| entry.index >= from) {
            self.tail.pop_back();
        }
        Ok(())
    }

    fn fetched(
        &mut self,
        bytes: &Bytes,
        follow: fn(&Tip, &Block) -> Result<Tip, ChainError>,
    ) -> Result<(), ReplayError> {
        let block = chain::decode(bytes)?;
        // Earlier versions gave a catch-up up and began again after the tip.
        if block::number(&block) == self.tip.number + 1 {
            self.fetched = Fetched::default();
        }
        let next = follow(self.newest(), &block)?;
        self.fetched.push(next);
        Ok(())
    }

    fn snapshot(&mut self, point: SnapshotPoint) -> Result<(), ReplayError> {
        let at_tip = point.block_number == self.tip.number;
        let tip = if at_tip { &self.tip } else { self.newest() }.clone();
        if tip.number != point.block_number || tip.hash != point.block_hash {
            return Err(ReplayError::Snapshot { index: point.index, number: point.block_number });
        }
        if point.index < self.hard_state.commit {
            let commit = self.hard_state.commit;
            return Err(ReplayError::Commit { commit, last: point.index });
        }
        self.overwritten.take_if(|(index, _)| *index > self.hard_state.commit);
        self.fetched.committed(tip.number);
        self.tip = tip;
        self.members = Members { voters: point.voters, learners: point.learners };
        self.spans = TermSpans::after(point.index, point.term);
        self.tail.clear();
        self.hard_state.commit = point.index;
        Ok(())
    }
}
