//! What policies need of which organisation, as a rule and not as a list: "9 of 16" has 11,440 ways.
//!
//! Place in the flow: the gateway chooses its endorsers by it, out of those who answer. As in [`super::layouts`], signers are
//! counted by organisation, whichever role is named.

use std::collections::BTreeSet;

use carecord_proto::common::MspPrincipal;

use super::Policy;
use super::plan::{Layout, choose, combine, minimal, sum, union};

/// A condition on who signs. One signer may serve several of its parts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Need {
    /// So many different signers of an organisation.
    Signers(String, usize),
    /// So many of these parts.
    AtLeast(usize, Vec<Need>),
}

/// Somebody who could sign.
#[derive(Clone, Copy, Debug)]
pub struct Offer<'a> {
    /// Their organisation.
    pub org: &'a str,
    /// How much rather one would do without them.
    pub cost: u64,
}

// === impl Need ===

impl Need {
    /// What nobody can meet.
    pub const IMPOSSIBLE: Self = Self::AtLeast(1, Vec::new());

    /// What `policy` needs; `group` says which organisation can sign for a principal.
    pub fn of(policy: &Policy, group: &dyn Fn(&MspPrincipal) -> Option<String>) -> Self {
        match policy {
            Policy::Reject(_) => Self::IMPOSSIBLE,
            Policy::Signature(policy) => policy.fold(
                &|principal| group(principal).map_or(Self::IMPOSSIBLE, |org| Self::Signers(org, 1)),
                &|n, parts| Self::by_different_signers(usize::try_from(n).unwrap_or(0), parts),
            ),
            Policy::ImplicitMeta(policy) => {
                let parts = policy.parts().iter().map(|part| Self::of(part, group));
                Self::AtLeast(policy.threshold(), parts.collect())
            }
        }
    }

    /// Each of `parts`.
    pub fn all(parts: impl IntoIterator<Item = Self>) -> Self {
        let parts = Vec::from_iter(parts);
        Self::AtLeast(parts.len(), parts)
    }

    /// Whether it is met if each organisation has so many `signers`.
    pub fn is_met(&self, signers: &dyn Fn(&str) -> usize) -> bool {
        match self {
            Self::Signers(org, wanted) => signers(org) >= *wanted,
            Self::AtLeast(n, parts) => {
                parts.iter().filter(|part| part.is_met(signers)).take(*n).count() == *n
            }
        }
    }

    /// Whether it lists ways, in which case some can be missing. [`super::Search`] finds those.
    pub fn lists_ways(&self) -> bool {
        let Self::AtLeast(n, parts) = self else { return false };
        let is_way =
            |it: &Self| matches!(it, Self::AtLeast(all, parts) if *all > 1 && *all == parts.len());
        (*n == 1 && parts.iter().any(is_way)) || parts.iter().any(Self::lists_ways)
    }

    /// The positions of cheap offers that meet it, of which none can be left out; `offers` come cheapest first.
    pub fn choose(&self, offers: &[Offer<'_>]) -> Option<Vec<usize>> {
        let cheap = self.cheapest(offers)?;
        let suffice = |some: &[usize]| {
            self.is_met(&|org| some.iter().filter(|at| offers[cheap[**at]].org == org).count())
        };
        Some(choose(cheap.len(), suffice)?.into_iter().map(|at| cheap[at]).collect())
    }

    /// Each part goes its own cheapest way, so together they may have more than they need.
    fn cheapest(&self, offers: &[Offer<'_>]) -> Option<Vec<usize>> {
        match self {
            Self::Signers(org, wanted) => {
                let its = (0..offers.len()).filter(|at| offers[*at].org == org);
                Some(Vec::from_iter(its.take(*wanted))).filter(|its| its.len() == *wanted)
            }
            Self::AtLeast(n, parts) => {
                let mut ways: Vec<_> = parts.iter().filter_map(|it| it.cheapest(offers)).collect();
                ways.sort_by_key(|way| way.iter().map(|at| offers[*at].cost).sum::<u64>());
                let mut chosen = ways.get(..*n)?.concat();
                chosen.sort_unstable();
                chosen.dedup();
                Some(chosen)
            }
        }
    }

    /// A gate of a signature policy, where a signer serves one part only. Only parts that compete for signers are listed.
    fn by_different_signers(n: usize, parts: Vec<Self>) -> Self {
        let mut named = BTreeSet::new();
        if n <= 1 || parts.iter().flat_map(Self::orgs).all(|org| named.insert(org)) {
            return Self::AtLeast(n, parts);
        }
        let ways = combine(n, &Vec::from_iter(parts.iter().map(Self::layouts)), sum);
        let need = |way: Layout| Self::all(way.into_iter().map(|(org, n)| Self::Signers(org, n)));
        Self::AtLeast(1, ways.into_iter().map(need).collect())
    }

    fn orgs(&self) -> BTreeSet<&str> {
        match self {
            Self::Signers(org, _) => BTreeSet::from([org.as_str()]),
            Self::AtLeast(_, parts) => parts.iter().flat_map(Self::orgs).collect(),
        }
    }

    fn layouts(&self) -> Vec<Layout> {
        match self {
            Self::Signers(org, wanted) => vec![Layout::from([(org.clone(), *wanted)])],
            Self::AtLeast(1, parts) => minimal(parts.iter().flat_map(Self::layouts).collect()),
            Self::AtLeast(n, parts) => {
                combine(*n, &Vec::from_iter(parts.iter().map(Self::layouts)), union)
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::policy::{dsl, layouts, organisation};

    fn policy(text: &str) -> Policy {
        Policy::signature(dsl::parse(text).expect(text)).expect(text)
    }

    /// Whom `policies` need of organisations named by one letter, the cheapest first.
    fn chosen(policies: &[&str], orgs: &str) -> Option<String> {
        let need = Need::all(policies.iter().map(|text| Need::of(&policy(text), &organisation)));
        let offer = |at: usize| Offer { org: &orgs[at..=at], cost: 100 + at as u64 };
        let offers: Vec<_> = (0..orgs.len()).map(offer).collect();
        Some(need.choose(&offers)?.into_iter().map(|at| offers[at].org).collect())
    }

    #[test]
    fn any_thirteen_of_twenty_four_will_do_and_no_twelve() {
        let names: Vec<_> = ('A'..='X').map(|org| format!("'{org}.peer'")).collect();
        let majority = format!("OutOf(13, {})", names.join(", "));
        for first in 0..24 {
            let orgs: String = ('A'..='X').cycle().skip(first).take(20).collect();
            assert_eq!(chosen(&[&majority], &orgs).as_deref(), Some(&orgs[..13]));
            assert_eq!(chosen(&[&majority], &orgs[..12]), None);
        }
    }

    #[test]
    fn nobody_is_asked_whom_the_policies_can_do_without() {
        let two = "OutOf(2, 'A.peer', 'B.peer', 'C.peer')";
        assert_eq!(chosen(&[two, "OR('C.peer')"], "ABC").as_deref(), Some("AC"));
        assert_eq!(chosen(&["OR(AND('A.peer', 'B.peer'), 'C.peer')"], "ABC").as_deref(), Some("C"));
    }

    #[test]
    fn the_rule_is_met_just_where_a_listed_way_is() {
        for text in [
            "AND('A.peer', 'A.peer', 'B.peer')",
            "AND('A.peer', OR('A.peer', 'B.peer'))",
            "OR(AND('A.peer', 'B.peer'), AND('A.peer', 'C.peer'))",
            "OutOf(2, AND('A.peer', 'A.peer'), OR('A.peer', 'C.peer'), OutOf(2, 'A.peer', 'B.peer', 'C.peer'))",
        ] {
            let (need, ways) = (Need::of(&policy(text), &organisation), layouts(&policy(text)));
            for counts in 0..64_usize {
                let signers = |org: &str| (counts >> (2 * (org.as_bytes()[0] - b'A'))) & 3;
                let listed = ways.iter().any(|way| way.iter().all(|(org, n)| signers(org) >= *n));
                assert_eq!(need.is_met(&signers), listed, "{text} with {counts:06b}");
            }
        }
    }
}
