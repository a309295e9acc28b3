//! What a peer reads from the health chaincode's state in its own ledgers, without a transaction.

use carecord_health::homes::Home;
use carecord_health::{NAME, access, home};
use carecord_peer::{Channel, Peer};

/// Stands for a transaction id in simulations that only read.
pub(crate) const READER: &str = "reader";

/// The committed value of a key of the health chaincode.
pub(crate) fn stored(channel: &Channel, key: &str) -> Option<Vec<u8>> {
    let mut state = channel.ledger().simulator(READER).ok()?;
    Some(state.get(NAME, key).ok()??.to_vec())
}

/// `None` if the state cannot be read.
pub(crate) fn has_records(channel: &Channel) -> Option<bool> {
    let mut state = channel.ledger().simulator(READER).ok()?;
    let (start, end) = access::record_keys(None);
    let range = state.range(NAME, &start, &end).ok()?;
    Some(state.next(range).ok()?.is_some())
}

/// Whether this peer's organisation was removed from a channel, or replaced as its witness. It gets no more blocks there.
pub(crate) fn has_left(peer: &Peer, channel: &Channel) -> bool {
    let main = home::parent(channel.id()).and_then(|it| peer.channel(it));
    let home = main.and_then(|main| Home::read(&|key: &str| stored(&main, key), channel.id()));
    channel.is_shut_out() || home.is_some_and(|it| !it.is_held_by(peer.signer().msp_id()))
}
