//! A leader leaves out the heartbeats that would tell a follower nothing new (decision 118).
//!
//! A follower counts its election timeout from the last message, so fewer heartbeats never delay an election. The protocol is
//! unchanged, and followers of every release understand it.

use std::collections::BTreeMap;

use carecord_proto::carecord::orderer::RaftMessage;
use raft::eraftpb::{Message, MessageType};

use super::Node;
use crate::event::NodeId;
use crate::raft::convert;

/// A follower gets at least so many heartbeats in the shortest election timeout, if the channel's interval allows that.
const HEARTBEATS_PER_ELECTION: usize = 3;

/// The last heartbeat to each follower.
#[derive(Default)]
pub(super) struct Heartbeats(BTreeMap<NodeId, Sent>);

struct Sent {
    term: u64,
    commit: u64,
    /// Raft's ticks since it was sent.
    age: usize,
    is_answered: bool,
}

impl Heartbeats {
    pub(super) fn pass(&mut self, ticks: usize) {
        for sent in self.0.values_mut() {
            sent.age = sent.age.saturating_add(ticks);
        }
    }

    pub(super) fn note_answer(&mut self, message: &Message) {
        if message.get_msg_type() == MessageType::MsgHeartbeatResponse
            && let Some(sent) = self.0.get_mut(&message.from)
        {
            sent.is_answered |= sent.term == message.term;
        }
    }

    /// The follower may have restarted, and accepts no entries before its first heartbeat.
    pub(super) fn forget(&mut self, follower: NodeId) {
        self.0.remove(&follower);
    }
}

impl Node {
    /// Whether to send a message. A heartbeat is left out if its follower has the whole log, and has answered an equal one lately.
    pub(super) fn is_worth_sending(&mut self, message: &RaftMessage) -> bool {
        if !convert::is_heartbeat(message) {
            return true;
        }
        let RaftMessage { to, term, commit, .. } = *message;
        let raft = &self.raw.raft;
        let longest_pause = raft.election_timeout() / HEARTBEATS_PER_ELECTION;
        let is_repeat = self.heartbeats.0.get(&to).is_some_and(|sent| {
            let can_wait = sent.age.saturating_add(raft.heartbeat_timeout()) <= longest_pause;
            sent.is_answered && (sent.term, sent.commit) == (term, commit) && can_wait
        });
        // A heartbeat's commit index is at most what its follower has confirmed.
        if is_repeat && commit == self.last_index() {
            return false;
        }
        self.heartbeats.0.insert(to, Sent { term, commit, age: 0, is_answered: false });
        true
    }
}
