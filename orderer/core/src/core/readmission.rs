//! Both sides of a [readmission](crate::readmission): the report, and the vote floor.

use carecord_proto::carecord::orderer::RaftMessage;

use super::ChannelCore;
use crate::event::NodeId;
use crate::raft;
use crate::readmission::{LogEnd, Report};

impl ChannelCore {
    /// Forgets what `node` has acknowledged. The shell must pass on no further message of that node's earlier life.
    ///
    /// `None` if this node cannot vouch for its own log.
    pub fn fence(&mut self, node: NodeId) -> Option<Report> {
        if self.halted.is_some() || !self.node.votes() {
            return None;
        }
        self.node.forget_progress(node);
        let (voters, learners) = self.members();
        Some(Report {
            term: self.term(),
            log: self.node.durable_end().max(self.config.vote_floor),
            members: [voters, learners, self.consenter_ids()].concat(),
        })
    }

    /// Whether this node was readmitted, and may still lack entries that it once acknowledged.
    pub(super) fn is_below_floor(&self) -> bool {
        self.node.end_at(self.node.last_index()) < self.config.vote_floor
    }

    /// Whether the message would help to elect a node that may lack such entries.
    pub(super) fn would_elect_below_floor(&self, message: &RaftMessage) -> bool {
        let log = LogEnd { term: message.log_term, index: message.index };
        raft::asks_for_vote(message) && log < self.config.vote_floor
            || raft::hands_over(message) && self.is_below_floor()
    }
}
