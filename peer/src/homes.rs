//! What a holder of a home channel withholds from callers who may write to it but not read it (decision 70).

use bytes::Bytes;
use carecord_channel::{SignedData, acl::EVENT_BLOCK};
use carecord_proto::{protos::ChaincodeInterest, rwset::TxRwSet};

use crate::{ChannelKind, acl, channel::Channel, peer::Peer};

/// The main channel, if `channel` is a home channel.
pub(crate) fn parent<'a>(peer: &Peer, channel: &'a str) -> Option<&'a str> {
    let ChannelKind::Home(main) = peer.application().kind(channel) else { return None };
    Some(main)
}

/// Refuses a visitor of a home channel a service that Fabric opens to all writers.
pub(crate) fn check_holder(
    peer: &Peer,
    channel: &Channel,
    caller: &SignedData,
) -> Result<(), String> {
    match parent(peer, channel.id()) {
        Some(_) => acl::check_signed(&channel.bundle(), EVENT_BLOCK, caller.clone()),
        None => Ok(()),
    }
}

/// Whether `channel` is a home channel, and this peer cannot tell people's current status on its main channel.
pub(crate) fn is_behind(peer: &Peer, channel: &str) -> bool {
    parent(peer, channel)
        .is_some_and(|main| peer.channel(main).is_none_or(|main| !main.serves_homes()))
}

/// The read-write set as the caller gets it. On a home channel, a query or a refused call has none.
///
/// Its reads would name what the answer leaves out, such as hidden records and other grantees.
pub(crate) fn disclosed(
    peer: &Peer,
    channel: &Channel,
    chaincode: &str,
    is_ok: bool,
    set: Bytes,
) -> Bytes {
    if !peer.application().owns_chaincode(chaincode) || parent(peer, channel.id()).is_none() {
        return set;
    }
    let writes = |set: TxRwSet| set.namespaces.iter().any(|it| !it.kv.writes.is_empty());
    if is_ok && TxRwSet::from_bytes(&set).is_ok_and(writes) { set } else { Bytes::new() }
}

/// The endorsements that a gateway must collect. On a home channel, a key-level policy does not replace the chaincode's.
pub(crate) fn planned(
    peer: &Peer,
    channel: &Channel,
    mut interest: ChaincodeInterest,
) -> ChaincodeInterest {
    if parent(peer, channel.id()).is_some() {
        interest.chaincodes.iter_mut().for_each(|it| it.disregard_namespace_policy = false);
    }
    interest
}

/// Whether `channel` is another organisation's home channel. Only the hospital's peers read it from a circle (decision 73).
pub(crate) fn is_foreign(peer: &Peer, channel: &str) -> bool {
    parent(peer, channel)
        .is_some_and(|main| peer.application().home_name(main, peer.signer().msp_id()) != channel)
}

/// The name of this organisation's home channel, if `channel` is a circle. The home channel need not exist.
pub(crate) fn read_by_circle(peer: &Peer, channel: &str) -> Option<String> {
    let ChannelKind::Circle(main) = peer.application().kind(channel) else { return None };
    Some(peer.application().home_name(main, peer.signer().msp_id()))
}
