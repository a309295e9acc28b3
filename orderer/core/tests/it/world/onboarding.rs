//! All consenters lose their data and are joined again, while followers hold the chain.
//!
//! This is the shell's part: fetch in pieces, ask the other consenters, carry out what the core's `decide` says.

use carecord_consensus::onboarding::{Answer, Decision, Progress, decide};
use carecord_consensus::{EntryBody, HardState, LogEntry, NodeId, Record, Restored};
use carecord_proto::block;
use carecord_proto::common::Block;
use prost::Message;
use rand::RngExt;

use super::{Lie, Peer, What, World};

/// Blocks fetched in one round at most.
const PIECE: u64 = 9;

/// An orderer that only serves blocks.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Follower {
    pub height: u64,
    pub is_up: bool,
}

/// How a consenter with new data joins.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Joining {
    /// The number of its join block.
    pub block: u64,
    /// When the administrator joins it.
    pub at: u64,
}

impl World {
    /// The numbers of the configuration blocks, with the genesis block.
    pub(crate) fn config_blocks(&self) -> Vec<u64> {
        let is_config =
            |number: &u64| *number == 0 || block::is_config(&self.agreed_block(*number));
        (0..self.agreed.len() as u64).filter(is_config).collect()
    }

    fn agreed_block(&self, number: u64) -> Block {
        Block::decode(self.agreed[number as usize].clone()).unwrap()
    }

    /// Every consenter is replaced by a machine without data, which joins as `joining` says.
    pub(crate) fn replace_all(&mut self, mut joining: impl FnMut(&mut Self) -> Joining) {
        let consenters = self.consenters();
        for id in self.peers.keys().copied().collect::<Vec<_>>() {
            self.kill(id);
            let life = self.peers[&id].life + 1;
            let retired = !consenters.contains(&id);
            let joining = (!retired).then(|| joining(self));
            self.peers.insert(id, Peer { life, retired, joining, ..Peer::new() });
        }
        // Streams end with their processes, and terms begin again.
        self.queue.clear();
        self.due.clear();
        self.leaders.clear();
        consenters.into_iter().for_each(|id| self.start(id));
    }

    /// Starts a node: through onboarding if its data is new or its Raft log lacks fetched blocks.
    pub(crate) fn start(&mut self, id: NodeId) {
        let peer = &self.peers[&id];
        if peer.retired || peer.onboards {
            return;
        }
        if peer.joining.is_none() {
            return self.start_core(id);
        }
        peer.disk.settle();
        self.peers.get_mut(&id).unwrap().onboards = true;
        self.next_round(id);
    }

    fn next_round(&mut self, id: NodeId) {
        let after = self.rng.random_range(1..=50 + self.setting.write_ms);
        self.schedule(id, Some(self.peers[&id].life), after, What::Onboard);
    }

    /// One round. What it writes is durable only at the next one, so a crash can tear it.
    pub(super) fn onboard(&mut self, id: NodeId) {
        let joining = self.peers[&id].joining.unwrap();
        self.peers[&id].disk.settle();
        let restored = match self.peers[&id].disk.replay(&self.genesis, self.setting.nodes as usize)
        {
            Ok(restored) => restored,
            Err(error) => return self.violation(format!("node {id} cannot restart: {error}")),
        };
        if let Err(error) = restored.check_fetched() {
            return self.violation(format!("node {id} halted: {error}"));
        }
        let height = restored.stored().max(joining.block + 1);
        let progress = Progress { height, log_reach: restored.log_reach(), votes: true };
        let peer = self.peers.get_mut(&id).unwrap();
        peer.progress = (self.now >= joining.at).then_some(progress);
        if peer.progress.is_some() && self.is_cleared(id, &restored, joining) {
            self.peers.get_mut(&id).unwrap().onboards = false;
            return self.start_core(id);
        }
        self.next_round(id);
    }

    /// Takes one step, and tells whether the core may start.
    fn is_cleared(&mut self, id: NodeId, restored: &Restored, joining: Joining) -> bool {
        let stored = restored.stored();
        let is_whole = stored > joining.block && restored.newest_consenter_ids().contains(&id);
        if is_whole && self.setting.lie == Lie::NoOnboarding {
            return true;
        }
        let available = self.longest_source(id);
        let is_fetching = available > stored;
        if is_fetching {
            self.fetch_piece(id, stored, available);
        }
        // The shell decides after it has read its log again. Under load there are always more blocks by then.
        if !is_whole || is_fetching && self.peers[&id].disk.volatile() > 0 {
            return false;
        }
        let others = restored.newest_consenter_ids().iter().filter(|other| **other != id);
        let others: Vec<_> = others.map(|other| (*other, self.ask(id, *other))).collect();
        match decide(restored, available.max(self.peer_height), &others) {
            Decision::Start => return true,
            Decision::Adopt(records) if self.followers.iter().all(|it| it.is_up) => {
                self.stats.adoptions += 1;
                self.append(id, records);
            }
            Decision::Adopt(_) | Decision::Wait(_) => {}
        }
        false
    }

    /// The greatest height among the sources that answer.
    fn longest_source(&mut self, id: NodeId) -> u64 {
        let followers = self.followers.iter().filter(|it| it.is_up).map(|it| it.height).max();
        let mut longest = followers.unwrap_or(0);
        for other in self.consenters().into_iter().filter(|other| *other != id) {
            if self.peers[&other].core.is_some() && self.link(id, other).is_some() {
                longest = longest.max(self.peers[&other].height);
            }
        }
        longest
    }

    /// Some blocks, or none if the stream breaks at once.
    fn fetch_piece(&mut self, id: NodeId, start: u64, available: u64) {
        let end = available.min(start + self.rng.random_range(0..=PIECE));
        self.fetch_range(id, start, end);
    }

    /// Each consenter has seen an election in `term`, and is then given the whole chain.
    pub(crate) fn import_after_election(&mut self, term: u64) {
        for id in self.consenters() {
            let entry = LogEntry { index: 1, term, body: EntryBody::Empty };
            let state = HardState { term, vote: 0, commit: 1 };
            self.append(id, vec![Record::Entry(entry), Record::HardState(state)]);
            self.fetch_range(id, 1, self.agreed.len() as u64);
        }
    }

    fn fetch_range(&mut self, id: NodeId, start: u64, end: u64) {
        let fetched = |number: u64| {
            let index = block::consenter_metadata(&self.agreed_block(number)).unwrap().raft_index;
            Record::Fetched { index, block: self.agreed[number as usize].clone() }
        };
        let records = (start..end).map(fetched).collect();
        self.append(id, records);
    }

    fn ask(&mut self, from: NodeId, to: NodeId) -> Answer {
        if self.link(from, to).is_none() || self.link(to, from).is_none() {
            return Answer::Unreachable;
        }
        let peer = &self.peers[&to];
        match (&peer.core, peer.progress) {
            (Some(core), progress) => Answer::Joined(Progress {
                height: peer.height.max(progress.map_or(0, |it| it.height)),
                log_reach: core.log_reach(),
                votes: true,
            }),
            (None, _) if !peer.onboards => Answer::Unreachable,
            (None, Some(progress)) => Answer::Joined(progress),
            (None, None) => Answer::Absent,
        }
    }

    /// A consenter that has long had no leader goes through onboarding again, if it knows that it is behind.
    pub(super) fn onboard_again(&mut self, id: NodeId) {
        let peer = &self.peers[&id];
        let (Some(core), Some(own)) = (&peer.core, peer.progress) else { return };
        let is_ahead = |it: &Follower| it.is_up && it.height > own.height.max(peer.height);
        if core.log_lacks_blocks() || self.followers.iter().any(is_ahead) {
            self.kill(id);
            self.start(id);
        }
    }
}
