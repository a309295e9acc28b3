//! What differs on a home channel, where the caller's organisation may have neither a ledger nor a vault (decision 70).

use carecord_health::home;
use carecord_health::ids::MspId;
use carecord_health::model::Record;

use super::Person;
use crate::Network;

impl Person {
    /// The same person on a main channel, whose lists leave out the home channels. Without this, the contract refuses such lists.
    ///
    /// Use it only on a network that has a home channel, and ask each home channel for its part.
    pub fn main_channel_only(mut self) -> Self {
        self.contract.is_main_only = true;
        self
    }

    /// The organisation that must confirm who gets a key, and whose vault takes new content, with the channel at its peers.
    ///
    /// On a home channel that is the hospital. Elsewhere it is the caller's own organisation.
    pub(super) fn primary(&self) -> (&str, &Network) {
        let (own, channel) = (self.gateway().signer().msp_id(), self.network().name());
        let hospital = home::parent(channel).and_then(|main| {
            self.elsewhere.iter().find(|(org, _)| home::name(main, org) == channel)
        });
        hospital.map_or_else(|| (own, self.network()), |(org, network)| (org.as_str(), network))
    }

    /// The organisation whose vault received a record's content first.
    pub(super) fn first_vault<'a>(&self, record: &'a Record) -> &'a MspId {
        if home::parent(self.network().name()).is_some() { &record.home } else { &record.org }
    }
}
