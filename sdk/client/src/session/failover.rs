//! Choosing among the peers of an organisation that has several.

use std::cmp::Reverse;
use std::sync::PoisonError;

use carecord_sdk::Gateway;
use futures::future::{join_all, try_join_all};

use super::Session;
use crate::chain::prompt_height;
use crate::error::Outcome;
use crate::state::{NodeEntry, UserEntry};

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
        let mut choices = Vec::new();
        for member in &self.file.channel(Some(channel))?.organisations {
            if self.file.has_several_peers(member) {
                choices.push(self.prefer_current(member, user, channel));
            }
        }
        try_join_all(choices).await.map(drop)
    }

    async fn prefer_current(&self, member: &str, user: &UserEntry, channel: &str) -> Outcome<()> {
        let asked =
            Vec::from_iter(self.file.peers_of(member).map(|it| prompt_height(self, it, channel)));
        let mut ranked =
            Vec::from_iter(join_all(asked).await.into_iter().zip(self.file.peers_of(member)));
        ranked.sort_by_key(|(height, _)| Reverse(*height));
        self.gateway_among(member, &Vec::from_iter(ranked.into_iter().map(|it| it.1)), user)
            .map(drop)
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
