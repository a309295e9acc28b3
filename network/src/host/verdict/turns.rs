//! Lets distant peers take turns at being probed, so that a host's idle work does not grow with the members. This file does no I/O.
//!
//! A peer is distant if none of this organisation's records depends on it.

use std::collections::BTreeSet;

/// Distant peers that are probed in one round, apart from those that were not serving.
const PEERS_PER_ROUND: usize = 3;

#[derive(Default)]
pub(super) struct Turns {
    /// The peers that were serving when they were last asked.
    serving: BTreeSet<String>,
    /// The peer whose turn was the last.
    last: String,
}

impl Turns {
    /// Begins a round, and returns those of the `distant` peers that need not be asked in it.
    pub(super) fn skipped(&mut self, distant: &BTreeSet<String>) -> BTreeSet<String> {
        let mut skipped = &self.serving & distant;
        let (earlier, later): (Vec<_>, Vec<_>) =
            skipped.iter().cloned().partition(|name| *name <= self.last);
        for name in later.into_iter().chain(earlier).take(PEERS_PER_ROUND) {
            skipped.remove(&name);
            self.last = name;
        }
        skipped
    }

    /// Ends a round, with the peers that were found or taken to be serving.
    pub(super) fn note(&mut self, serving: BTreeSet<String>) {
        self.serving = serving;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Runs a round in which `down` does not answer, and returns who was asked.
    fn round(turns: &mut Turns, peers: &BTreeSet<String>, down: &str) -> BTreeSet<String> {
        let skipped = turns.skipped(peers);
        let serves = |name: &&String| skipped.contains(*name) || *name != down;
        turns.note(peers.iter().filter(serves).cloned().collect());
        peers - &skipped
    }

    fn peers(count: usize) -> BTreeSet<String> {
        (0..count).map(|number| format!("peer{number:03}")).collect()
    }

    #[test]
    fn everybody_is_asked_at_first_and_then_a_few_in_turn() {
        let peers = peers(99);
        let mut turns = Turns::default();
        assert_eq!(round(&mut turns, &peers, ""), peers);
        let mut asked = BTreeSet::new();
        for _ in 0..33 {
            let now = round(&mut turns, &peers, "");
            assert_eq!(now.len(), PEERS_PER_ROUND);
            asked.extend(now);
        }
        assert_eq!(asked, peers);
    }

    #[test]
    fn a_peer_that_is_found_down_is_asked_in_every_round_until_it_is_back() {
        let peers = peers(12);
        let mut turns = Turns::default();
        round(&mut turns, &peers, "");
        let found = (0..4).position(|_| round(&mut turns, &peers, "peer007").contains("peer007"));
        assert_eq!(found, Some(2));
        for _ in 0..10 {
            assert!(round(&mut turns, &peers, "peer007").contains("peer007"));
        }
        assert!(round(&mut turns, &peers, "").contains("peer007"));
        assert_eq!(round(&mut turns, &peers, "").len(), PEERS_PER_ROUND);
    }
}
