//! Another consenter speaks: through the inbox to Raft, or into a catch-up.

use carecord_proto::carecord::orderer::RaftMessage;

use super::{ChannelCore, Stop};
use crate::chain::{self, ChainError};
use crate::event::{Effect, NodeId};
use crate::raft::{self, ConfChange, Dropped};
use crate::record::EntryBody;

impl ChannelCore {
    pub(super) fn on_inbound(&mut self, from: NodeId, message: RaftMessage) -> Result<(), Stop> {
        if self.tip.consenters.consenter_ids.contains(&from) || self.node.members().contains(from) {
            self.heard.insert(from, self.ticks);
        }
        match raft::check(from, &message, &self.node.facts(self.promises_are_durable())) {
            // The first heartbeat tells whether this node lost what it had confirmed; entries would cover that up.
            Ok(()) if !self.has_met_leader && brings_entries(&message) => self.on_early(&message),
            Ok(()) if message.snapshot.is_some() => self.on_snapshot(message),
            Ok(())
                if self.would_elect_short_log(&message)
                    || self.would_elect_below_floor(&message) =>
            {
                *self.counts.dropped.entry(Dropped::NotVoting).or_default() += 1;
                Ok(())
            }
            Ok(()) if self.contradicts_fetched(&message)? => {
                *self.counts.dropped.entry(Dropped::Entries).or_default() += 1;
                Ok(())
            }
            Ok(()) => {
                self.has_met_leader |= raft::is_heartbeat(&message);
                self.check_appended(&message)?;
                self.node.follower_lost_data(&message)?;
                Ok(self.node.step(self.without_stale_log_term(message))?)
            }
            Err(reason) => {
                *self.counts.dropped.entry(reason).or_default() += 1;
                if reason == Dropped::CommitBeyondLog {
                    self.has_met_leader = true;
                    let answer = self.node.resync(message)?;
                    self.effects.push(Effect::Send { to: answer.to, message: answer });
                    // A leader commits to a node only what that node confirmed. The floor covers what it confirmed before a readmission.
                    if !self.is_below_floor() && self.node.stop_voting() {
                        self.effects.push(Effect::LostData);
                    }
                }
                Ok(())
            }
        }
    }
}

impl ChannelCore {
    /// Of entries that come too early only the sender's claim to lead is taken, so that envelopes find the way there.
    fn on_early(&mut self, message: &RaftMessage) -> Result<(), Stop> {
        *self.counts.dropped.entry(Dropped::Early).or_default() += 1;
        let is_known = self.node.leader() == Some(message.from) && self.node.term() == message.term;
        if is_known { Ok(()) } else { Ok(self.node.step(raft::claim_of(message))?) }
    }

    /// Whether the message would help to elect a node whose log ends before the newest block here. Raft compares logs
    /// only, and does not know of fetched blocks.
    fn would_elect_short_log(&self, message: &RaftMessage) -> bool {
        let is_short = raft::asks_for_vote(message) && message.index < self.newest().raft_index;
        is_short || raft::hands_over(message) && self.log_lacks_blocks()
    }

    /// An adopted chain has term 1, so Raft would prefer any shorter log of a later term. That log's node cannot lead. It may
    /// safely vote for a candidate that has committed every index in it.
    fn without_stale_log_term(&self, mut message: RaftMessage) -> RaftMessage {
        let last = self.node.last_index();
        if raft::asks_for_vote(&message) && message.commit >= last && self.log_lacks_blocks() {
            message.log_term = message.log_term.max(self.node.entry_term(last).unwrap_or_default());
        }
        message
    }

    /// Whether the message brings a different block under the number of a fetched one. A leader that was replaced
    /// without knowing it may send one. If the sender has committed that block, there are two chains and the channel halts.
    fn contradicts_fetched(&self, message: &RaftMessage) -> Result<bool, Stop> {
        for entry in &message.entries {
            let EntryBody::Block(bytes) = raft::body_in(entry) else { continue };
            match self.catch_up.fetched.check_block(&bytes) {
                Ok(()) => {}
                Err(error) if entry.index <= message.commit => return Err(error.into()),
                Err(_) => return Ok(true),
            }
        }
        Ok(false)
    }

    /// What a leader appends must be blocks by their numbers, before anything else enters the log.
    fn check_appended(&self, message: &RaftMessage) -> Result<(), Stop> {
        let appends = raft::is_append(message)
            && !message.entries.is_empty()
            && message.term >= self.node.term()
            && message.index >= self.node.committed()
            && self.node.has_point(message.index, message.log_term);
        if !appends {
            return Ok(());
        }
        let newest = self.node.newest_block(message.index);
        let mut number = newest.and_then(|b| chain::claimed_number(&b)).unwrap_or(self.tip.number);
        for entry in &message.entries {
            let stop = |error: String| {
                Stop(format!("entry {} of node {}: {error}", entry.index, message.from))
            };
            match raft::body_in(entry) {
                EntryBody::Empty => {}
                EntryBody::ConfChange(bytes) => {
                    ConfChange::decode(&bytes).map_err(|error| stop(error.to_string()))?;
                }
                EntryBody::Block(bytes) => {
                    number = next_number(number, &bytes).map_err(|e| stop(e.to_string()))?;
                }
            }
        }
        Ok(())
    }
}

fn brings_entries(message: &RaftMessage) -> bool {
    raft::is_append(message) || message.snapshot.is_some()
}

fn next_number(before: u64, bytes: &bytes::Bytes) -> Result<u64, ChainError> {
    let header = chain::decode(bytes)?.header.ok_or(ChainError::Missing("header"))?;
    if Some(header.number) != before.checked_add(1) {
        return Err(ChainError::Number { tip: before, found: header.number });
    }
    Ok(header.number)
}
