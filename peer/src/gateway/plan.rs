//! An endorsement plan: what the policies need, how far each peer is, what came back. No I/O.
//!
//! Place in the flow: `endorse.rs` asks the plan whom to ask, tells it who answered, failed or fell silent, and asks again.

use std::sync::Arc;

use bytes::Bytes;
use carecord_channel::policy::{Need, Offer, Search};
use carecord_proto::{
    gateway::ErrorDetail,
    protos::{Endorsement, ProposalResponse},
};

/// A peer, by its position in the caller's list.
pub(super) type PeerIndex = usize;

/// The state of one transaction's endorsement.
#[derive(Debug)]
pub(super) struct Plan<'a> {
    need: Arc<Need>,
    search: Option<Search>,
    peers: Vec<(&'a str, Stage)>,
    /// Those whom it counts on at present.
    chosen: Vec<PeerIndex>,
    payload: Option<Bytes>,
    details: Vec<ErrorDetail>,
    divided: bool,
}

/// How far a peer is.
#[derive(Debug)]
enum Stage {
    Endorsed(Endorsement),
    Asked,
    Unasked,
    /// Not asked, and not reached lately.
    Away,
    /// Asked, and without a sign of life; its answer still counts.
    Silent,
    Failed,
}

/// An answer that differs from the first one.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Differs;

// === impl Stage ===

impl Stage {
    /// Each stage outweighs a thousand peers of the one before.
    fn cost(&self) -> Option<u64> {
        match self {
            Self::Endorsed(_) => Some(0),
            Self::Asked => Some(1 << 10),
            Self::Unasked => Some(1 << 20),
            Self::Away => Some(1 << 30),
            Self::Silent => Some(1 << 40),
            Self::Failed => None,
        }
    }
}

// === impl Plan ===

impl<'a> Plan<'a> {
    /// A plan over peers, best first: the organisation of each, and whether it has answered lately.
    pub(super) fn new(need: Arc<Need>, peers: impl Iterator<Item = (&'a str, bool)>) -> Self {
        let stage = |answers| if answers { Stage::Unasked } else { Stage::Away };
        let peers = peers.map(|(org, answers)| (org, stage(answers))).collect();
        Self {
            need,
            search: None,
            peers,
            chosen: Vec::new(),
            payload: None,
            details: Vec::new(),
            divided: false,
        }
    }

    /// Lets it choose peers that its need does not list.
    pub(super) fn with_search(self, search: Option<Search>) -> Self {
        Self { search, ..self }
    }

    /// Whether all peers together would be enough.
    pub(super) fn is_possible(&self) -> bool {
        self.choose().is_some()
    }

    /// Whom to ask now; nobody if enough are asked, or if all who are left would not be enough.
    pub(super) fn next_endorsers(&mut self) -> Vec<PeerIndex> {
        if self.chosen.is_empty() {
            self.chosen = self.choose().unwrap_or_default();
        }
        let mut next = Vec::new();
        for &peer in &self.chosen {
            let stage = &mut self.peers[peer].1;
            *stage = match stage {
                Stage::Unasked => Stage::Asked,
                Stage::Away => Stage::Silent,
                _ => continue,
            };
            next.push(peer);
        }
        next
    }

    fn choose(&self) -> Option<Vec<PeerIndex>> {
        let priced = |peer: PeerIndex| {
            let (org, stage) = &self.peers[peer];
            Some((peer, Offer { org, cost: stage.cost()? + peer as u64 }))
        };
        let mut priced: Vec<_> = (0..self.peers.len()).filter_map(priced).collect();
        priced.sort_unstable_by_key(|(_, offer)| offer.cost);
        let (peers, offers): (Vec<_>, Vec<_>) = priced.into_iter().unzip();
        let orgs = || Vec::from_iter(offers.iter().map(|it| it.org));
        let searched = self.search.as_ref().and_then(|it| it.choose(&orgs()));
        let ways = self.need.choose(&offers).into_iter().chain(searched);
        let cheapest = ways.min_by_key(|way| way.iter().map(|at| offers[*at].cost).sum::<u64>())?;
        Some(cheapest.into_iter().map(|at| peers[at]).collect())
    }

    /// Takes a peer's successful answer.
    pub(super) fn endorsed(
        &mut self,
        peer: PeerIndex,
        response: ProposalResponse,
    ) -> Result<(), Differs> {
        if *self.payload.get_or_insert_with(|| response.payload.clone()) != response.payload {
            self.divided = true;
            return Err(Differs);
        }
        self.advance(peer, response.endorsement.map_or(Stage::Failed, Stage::Endorsed));
        Ok(())
    }

    /// Notes why a peer's answer does not count.
    pub(super) fn failed(&mut self, peer: PeerIndex, detail: ErrorDetail) {
        self.details.push(detail);
        self.advance(peer, Stage::Failed);
    }

    /// Notes that a peer gives no sign of life.
    pub(super) fn fell_silent(&mut self, peer: PeerIndex) {
        if matches!(self.peers[peer].1, Stage::Asked | Stage::Silent) {
            self.advance(peer, Stage::Silent);
        }
    }

    /// Whatever does not go as planned makes it choose anew.
    fn advance(&mut self, peer: PeerIndex, stage: Stage) {
        if !(matches!(stage, Stage::Endorsed(_)) && self.chosen.contains(&peer)) {
            self.chosen.clear();
        }
        self.peers[peer].1 = stage;
    }

    /// Notes that a peer's chaincode refused what another peer may have endorsed.
    pub(super) fn refused(&mut self) {
        self.divided = true;
    }

    /// Whether peers gave different answers, as they do while one of them is a block behind.
    pub(super) fn is_divided(&self) -> bool {
        self.divided && self.payload.is_some()
    }

    /// Whether an answer is outstanding of a peer that is not silent.
    pub(super) fn expects_answer(&self) -> bool {
        self.peers.iter().any(|(_, stage)| matches!(stage, Stage::Asked))
    }

    /// The endorsed payload and the endorsements that are needed, once all who were chosen have endorsed.
    pub(super) fn completed(&self) -> Option<(Bytes, Vec<Endorsement>)> {
        let of = |peer: &PeerIndex| match &self.peers[*peer].1 {
            Stage::Endorsed(endorsement) => Some(endorsement.clone()),
            _ => None,
        };
        let endorsements: Option<Vec<_>> = self.chosen.iter().map(of).collect();
        self.payload.clone().zip(endorsements.filter(|all| !all.is_empty()))
    }

    /// What went wrong on the way.
    pub(super) fn into_details(self) -> Vec<ErrorDetail> {
        self.details
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A plan for `n` of A, B and C over peers named by their organisations; who has a `?` is away.
    fn plan(n: usize, peers: &'static str) -> Plan<'static> {
        let need = Need::AtLeast(n, ["A", "B", "C"].map(|org| Need::Signers(org.into(), 1)).into());
        Plan::new(need.into(), peers.split(' ').map(|peer| (&peer[..1], !peer.ends_with('?'))))
    }

    fn answer(payload: &'static [u8]) -> ProposalResponse {
        let endorsement = Some(Endorsement::default());
        ProposalResponse { payload: payload.into(), endorsement, ..ProposalResponse::default() }
    }

    /// How many endorsements the transaction has once `peer` has endorsed, if they are enough.
    fn after(plan: &mut Plan<'_>, peer: PeerIndex) -> Option<usize> {
        plan.endorsed(peer, answer(b"x")).expect("equal");
        assert!(plan.next_endorsers().is_empty());
        plan.completed().map(|(_, endorsements)| endorsements.len())
    }

    #[test]
    fn a_stopped_peer_is_avoided_although_every_listed_way_has_it() {
        use carecord_channel::policy::{Policy, dsl, organisation};
        let orgs = Vec::from_iter(('A'..='N').map(String::from));
        let names = Vec::from_iter(orgs.iter().map(|org| format!("'{org}.peer'"))).join(",");
        let rule = dsl::parse(&format!("OutOf(5, {names}, 'N.peer')")).unwrap();
        let policy = Policy::signature(rule).unwrap();
        let need = Need::of(&policy, &organisation);
        assert!(need.lists_ways() && !need.is_met(&|org| usize::from(org != "A")));
        let plan = Plan::new(need.into(), orgs.iter().map(|org| (org.as_str(), org != "A")));
        let mut plan = plan.with_search(Some(Search::new(&[policy], &organisation)));
        assert_eq!(plan.next_endorsers(), [1, 2, 3, 4, 5]);
    }

    #[test]
    fn the_first_endorsement_is_not_asked_for_again() {
        let mut plan = plan(2, "A A B C");
        plan.endorsed(0, answer(b"x")).expect("first");
        assert_eq!(plan.next_endorsers(), [2]);
        assert_eq!(after(&mut plan, 2), Some(2));
    }

    #[test]
    fn who_fails_makes_way_for_another_and_who_is_away_comes_last() {
        let mut plan = plan(2, "A B? B C");
        assert_eq!(plan.next_endorsers(), [0, 2]);
        for (failed, next) in [(2, vec![3]), (3, vec![1]), (1, vec![])] {
            plan.failed(failed, ErrorDetail::default());
            assert_eq!(plan.next_endorsers(), next);
        }
        assert_eq!(after(&mut plan, 0), None);
    }

    #[test]
    fn beside_a_silent_peer_another_is_asked_and_the_first_answer_counts() {
        for (peers, first) in [("A B C", 1), ("A B C", 2), ("A B C?", 1), ("A B C?", 2)] {
            let mut plan = plan(2, peers);
            assert_eq!(plan.next_endorsers(), [0, 1]);
            assert_eq!(after(&mut plan, 0), None);
            plan.fell_silent(1);
            assert_eq!(plan.next_endorsers(), [2]);
            assert_eq!(after(&mut plan, first), Some(2));
        }
    }

    #[test]
    fn an_answer_that_differs_does_not_count() {
        let mut plan = plan(2, "A B");
        assert_eq!(plan.next_endorsers(), [0, 1]);
        assert_eq!(after(&mut plan, 0), None);
        assert!(!plan.is_divided());
        assert_eq!(plan.endorsed(1, answer(b"y")), Err(Differs));
        assert!(plan.is_divided() && plan.completed().is_none());
    }

    #[test]
    fn a_refusal_divides_only_those_of_whom_one_endorsed() {
        let mut plan = plan(2, "A B");
        plan.refused();
        assert!(!plan.is_divided());
        plan.endorsed(0, answer(b"x")).expect("first");
        assert!(plan.is_divided());
    }

    #[test]
    fn two_of_one_organisation_are_two_endorsements() {
        let mut plan = Plan::new(Need::Signers("A".into(), 2).into(), [("A", true); 3].into_iter());
        assert_eq!(plan.next_endorsers(), [0, 1]);
        assert_eq!((after(&mut plan, 0), after(&mut plan, 1)), (None, Some(2)));
    }
}
