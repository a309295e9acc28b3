//! How a consenter that has lost data may vote again under its old id (decision 84).
//!
//! It may have voted and acknowledged entries that it no longer knows of. Every other consenter therefore stops listening to
//! its earlier life, and then reports its own term and log. Together the reports bound whatever was forgotten.

use std::collections::BTreeMap;

use crate::event::NodeId;
use crate::record::{HardState, Record};
use crate::restored::Restored;

/// The end of a Raft log. The order is the one by which Raft compares the logs of candidates.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct LogEnd {
    /// The term of the last entry.
    pub term: u64,
    /// Its index.
    pub index: u64,
}

/// What a consenter reports after it has stopped listening to another one's earlier life.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Report {
    /// Its current term.
    pub term: u64,
    /// Everything up to here is durable on some consenter.
    pub log: LogEnd,
    /// All consenters that it knows of.
    pub members: Vec<NodeId>,
}

/// The conditions under which a consenter votes again.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Readmission {
    /// It may have voted in this term, and in no later one.
    pub term: u64,
    /// This log holds every committed entry. See [`Config::vote_floor`](crate::Config::vote_floor).
    pub floor: LogEnd,
}

impl Readmission {
    /// `None` unless every consenter that any report names has reported. A majority is not enough: the only other copy of a
    /// committed entry may be on the one that is missing.
    pub fn of(own: NodeId, reports: &BTreeMap<NodeId, Report>) -> Option<Self> {
        let is_complete = |report: &Report| {
            report.members.contains(&own)
                && report.members.iter().all(|id| *id == own || reports.contains_key(id))
        };
        let term = reports.values().map(|it| it.term).max()?;
        let floor = reports.values().map(|it| it.log).max()?;
        reports.values().all(is_complete).then_some(Self { term, floor })
    }

    /// What must be durable in the consenter's log before its core starts.
    ///
    /// Uncommitted entries are dropped. A leader may have replaced them since, and would take them for the ones that it sent.
    pub fn records(&self, own: NodeId, log: &Restored) -> Vec<Record> {
        let commit = log.hard_state.commit;
        let truncation = (log.log_end() > commit).then_some(Record::Truncate { from: commit + 1 });
        let state = HardState { term: self.term.max(log.term()), vote: own, commit };
        truncation.into_iter().chain([Record::HardState(state)]).collect()
    }
}
