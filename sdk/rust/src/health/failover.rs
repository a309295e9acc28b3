//! Carrying on while peers are down: at another peer of the same organisation, or through other members (decision 60).

use std::sync::Arc;

use carecord_health::ids::Id;

use super::{Person, calls};
use crate::{Error, Gateway};

impl Person {
    /// The same person, who reaches the ledger and the vault of organisation `msp_id` at any peer of `gateway`.
    ///
    /// All peers of that gateway must belong to that organisation.
    pub fn with_peers_of(mut self, msp_id: &str, gateway: &Gateway) -> Self {
        if let Some(known) = Arc::make_mut(&mut self.elsewhere).get_mut(msp_id) {
            known.lines = Arc::clone(&gateway.lines);
        }
        self
    }

    /// The same person at the gateways of the other members, for when all peers of their own organisation are down.
    ///
    /// Those gateways see every call, with its transient data. Changes that the home organisation must endorse still fail.
    pub fn through_other_members(&self) -> Result<Self, Error> {
        let home = self.gateway().signer().msp_id();
        let others = self.elsewhere.iter().filter(|(org, _)| *org != home && self.holds(org));
        let others = others.map(|(org, gateway)| (org.clone(), Arc::clone(&gateway.lines)));
        let contract = self.contract.through(others.collect());
        Ok(self.with_contract(
            contract.ok_or(Error::Untrusted("no other organisation's peer is known"))?,
        ))
    }

    /// Revokes a permit and its referrals through the other members. The vaults delete the reader's key shares by themselves. Idempotent.
    pub async fn revoke_without_home(&self, grant: &Id) -> Result<(), Error> {
        self.through_other_members()?.call(calls::consent::revoke_without_home(grant)).await
    }
}
