//! Built-in chaincode reads its own state on another channel: a circle reads its main channel (decision 39).

use carecord_chaincode::Stub;
use carecord_channel::acl::PEER_PROPOSE;

use super::TxStub;
use crate::{acl, freshness::STATUS_DELAY_MAX};

impl TxStub<'_, '_> {
    /// Runs `read` on a snapshot of the other channel; its simulation is thrown away.
    pub(super) fn on_channel(
        &self,
        channel: &str,
        read: &mut dyn FnMut(&mut dyn Stub),
    ) -> Result<(), String> {
        let other = self.call.peer.channel(channel);
        let other = other.ok_or_else(|| format!("this peer has not joined channel {channel}"))?;
        let is_current = other.serves_circles() || self.is_checked_by_holders(channel);
        if !is_current || crate::homes::is_behind(self.call.peer, self.channel.id()) {
            return Err(format!(
                "no orderer has confirmed within {} s that this peer's copy of channel {channel} is current",
                STATUS_DELAY_MAX.as_secs()
            ));
        }
        let simulator = other.ledger().simulator(self.call.opened.tx_id());
        let mut simulator = simulator.map_err(|error| error.to_string())?;
        let Self { call, deployed, namespace, args, depth, .. } = *self;
        read(&mut TxStub::new(call, &other, &mut simulator, deployed, namespace, args, depth + 1));
        Ok(())
    }

    /// Whether this call has every holder read its own copy of the home channel `channel`, however old that is.
    pub(super) fn is_checked_by_holders(&self, channel: &str) -> bool {
        let peer = self.call.peer;
        crate::homes::parent(peer, channel) == Some(self.channel.id())
            && peer.channel(channel).is_some()
            && self.args().first().is_some_and(|it| peer.application().is_checked_by_holders(it))
    }

    /// Whether this stub's channel would take a proposal of the creator. The endorser has verified the signature already.
    pub(super) fn is_creator_accepted(&self) -> bool {
        let bundle = self.channel.bundle();
        let identity = bundle.msps().identity(self.creator());
        identity.is_ok_and(|identity| {
            identity.validate().is_ok()
                && acl::check_identity(&bundle, PEER_PROPOSE, &identity).is_ok()
        })
    }
}
