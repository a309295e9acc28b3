//! Choosing among the peers of an organisation that has several.

use std::cmp::Reverse;
use std::sync::PoisonError;

use carecord_sdk::Gateway;
use futures::future::join_all;

use super::Session;
use crate::chain::prompt_height;
use crate::error::Outcome;
use crate::state::{NodeEntry, UserEntry};

/// How often heights are asked for, until each member has a current peer. A busy peer can miss one round.
const ROUNDS_MAX: usize = 3;
/// Peers that keep up differ by a few blocks, because they do not answer at the same moment.
const LAG_BLOCKS_MAX: u64 = 8;

/// From worst to best. A peer that did not answer in time may be current, so it is tried before one that is known to lag.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Rank {
    Lagging(u64),
    Unknown,
    Current(u64),
}

fn ranks(heights: &[Option<u64>]) -> Vec<Rank> {
    let top = heights.iter().flatten().max().copied().unwrap_or(0);
    let rank = |height: &Option<u64>| match *height {
        None => Rank::Unknown,
        Some(height) if top - height > LAG_BLOCKS_MAX => Rank::Lagging(height),
        Some(height) => Rank::Current(height),
    };
    heights.iter().map(rank).collect()
}

impl Session {
    /// `user` at whichever peer of `organisation` answers. All of that user's calls share one failover.
    pub fn gateway_of(&self, organisation: &str, user: &UserEntry) -> Outcome<Gateway> {
        self.gateway_among(organisation, &Vec::from_iter(self.file.peers_of(organisation)), user)
    }

    /// Lets `user` begin with each member's most current peer. A peer that has just come back may not know the last command's result.
    pub(crate) async fn prefer_current_peers(
        &self,
        user: &UserEntry,
        channel: &str,
    ) -> Outcome<()> {
        let entry = self.file.channel(Some(channel))?;
        let members = entry.organisations.iter().filter(|it| self.file.has_several_peers(it));
        let (members, peers) = (Vec::from_iter(members), Vec::from_iter(self.file.peers_on(entry)));
        let mut ranked: Vec<(Rank, &NodeEntry)> = Vec::new();
        for _ in 0..ROUNDS_MAX {
            let current = || ranked.iter().filter(|it| matches!(it.0, Rank::Current(_)));
            if members.iter().all(|member| current().any(|it| it.1.organisation == **member)) {
                break;
            }
            let asked = Vec::from_iter(peers.iter().map(|it| prompt_height(self, it, channel)));
            let heights = join_all(asked).await;
            ranked = ranks(&heights).into_iter().zip(peers.iter().copied()).collect();
        }
        ranked.sort_by_key(|(rank, _)| Reverse(*rank));
        for member in members {
            let own = ranked.iter().map(|it| it.1).filter(|it| it.organisation == *member);
            self.gateway_among(member, &Vec::from_iter(own), user)?;
        }
        Ok(())
    }

    /// The order of `peers` counts only at the first call for this organisation and user.
    fn gateway_among(
        &self,
        organisation: &str,
        peers: &[&NodeEntry],
        user: &UserEntry,
    ) -> Outcome<Gateway> {
        let [first, _, ..] = peers else {
            return self.gateway(user, Some(&self.file.peer_of(organisation)?.name));
        };
        let mut all = self.gateway(user, Some(&first.name))?;
        for peer in &peers[1..] {
            all = all.or_at(self.shared(peer, user)?);
        }
        let (signer, ends) =
            (all.signer().clone(), (organisation.to_owned(), user.tls_certificate_file.clone()));
        let mut gateways = self.gateways.lock().unwrap_or_else(PoisonError::into_inner);
        Ok(gateways.entry(ends).or_insert(all).clone().with_signer(signer))
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_slow_peer_is_preferred_to_one_that_lags_behind_other_members() {
        let ranks = super::ranks(&[Some(40), None, Some(99), Some(100)]);
        assert!(ranks.is_sorted_by(|worse, better| worse < better), "{ranks:?}");
    }
}
