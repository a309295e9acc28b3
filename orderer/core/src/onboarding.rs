//! Whether a consenter with new data may start Raft (decision 41).
//!
//! Place in the flow: a consenter that was joined, wiped or restored first fetches all blocks that it can get. Then its
//! shell asks the other consenters how far they are, and [`decide`] says what to do. If the Raft log of some consenter
//! holds the chain, Raft brings this node up to date. If no log does, the fetched chain becomes the start of a new log.

use crate::event::NodeId;
use crate::record::Record;
use crate::restored::Restored;

/// What a consenter reports of its data.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Progress {
    /// The height that the chain is known to have, whether or not this consenter has all those blocks.
    pub height: u64,
    /// The last index of its Raft log; 0 if that log is known to lack blocks.
    pub log_reach: u64,
    /// False if it is halted, or must not vote under its id.
    pub votes: bool,
}

/// What another consenter answered.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Answer {
    /// It has the channel.
    Joined(Progress),
    /// It runs and does not have the channel, or does not know this node.
    Absent,
    /// It cannot be reached.
    Unreachable,
}

/// What a consenter with new data does next.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Decision {
    /// Start the core on the log as it is.
    Start,
    /// Append these records durably, which make the fetched chain the start of Raft's log. Then decide again.
    Adopt(Vec<Record>),
    /// Fetch and ask again later.
    Wait(Obstacle),
}

/// Why ordering cannot start yet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Obstacle {
    /// Some node has blocks that this one lacks.
    BlocksMissing,
    /// This consenter cannot be reached. It may hold newer blocks, or be ordering.
    Unreachable(NodeId),
    /// This consenter knows of more or fewer blocks than this node has.
    OtherHeight(NodeId),
    /// No majority of the consenters has the channel and may vote.
    NoMajority,
}

/// Decides from this node's log, the height that the chain is known to have, and the answers of all other consenters.
pub fn decide(own: &Restored, known_height: u64, others: &[(NodeId, Answer)]) -> Decision {
    let holds_chain = |(_, answer): &(NodeId, Answer)| {
        matches!(answer, Answer::Joined(other)
            if other.votes && other.log_reach >= own.newest().raft_index.max(1))
    };
    let is_complete = own.log_reach() > 0 && own.log_height() >= known_height;
    if is_complete || others.iter().any(holds_chain) {
        return Decision::Start;
    }
    if known_height > own.stored() {
        return Decision::Wait(Obstacle::BlocksMissing);
    }
    let Some(records) = own.adoption() else {
        // Only the genesis block is here: a new channel, which any majority may start unless somebody knows better.
        let ahead = joined(others).find(|(_, other)| other.height > own.stored());
        return ahead.map_or(Decision::Start, |(id, _)| Decision::Wait(Obstacle::OtherHeight(id)));
    };
    obstacle(own.stored(), others).map_or(Decision::Adopt(records), Decision::Wait)
}

/// A majority is not enough here. With their Raft logs gone, only all consenters together can show that nobody orders.
fn obstacle(height: u64, others: &[(NodeId, Answer)]) -> Option<Obstacle> {
    if let Some((id, _)) = others.iter().find(|(_, answer)| *answer == Answer::Unreachable) {
        return Some(Obstacle::Unreachable(*id));
    }
    if let Some((id, _)) = joined(others).find(|(_, other)| other.height != height) {
        return Some(Obstacle::OtherHeight(id));
    }
    let voters = 1 + joined(others).filter(|(_, other)| other.votes).count();
    (2 * voters <= others.len() + 1).then_some(Obstacle::NoMajority)
}

fn joined(others: &[(NodeId, Answer)]) -> impl Iterator<Item = (NodeId, &Progress)> {
    others.iter().filter_map(|(id, answer)| match answer {
        Answer::Joined(progress) => Some((*id, progress)),
        Answer::Absent | Answer::Unreachable => None,
    })
}
