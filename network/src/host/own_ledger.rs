//! What a peer reads from the health chaincode's state in its own ledgers, without a transaction.

use carecord_health::homes::Home;
use carecord_health::{NAME, home};
use carecord_peer::{Channel, Peer};

/// Stands for a transaction id in simulations that only read.
pub(crate) const READER: &str = "reader";

/// The committed value of a key of the health chaincode.
pub(crate) fn stored(channel: &Channel, key: &str) -> Option<Vec<u8>> {
    let mut state = channel.ledger().simulator(READER).ok()?;
    Some(state.get(NAME, key).ok()??.to_vec())
}

/// Whether this peer's organisation was removed from a channel, or replaced as its witness. It gets no more blocks there.
pub(crate) fn has_left(peer: &Peer, channel: &Channel) -> bool {
    let main = home::parent(channel.id()).and_then(|it| peer.channel(it));
    let home = main.and_then(|main| Home::read(&|key: &str| stored(&main, key), channel.id()));
    channel.is_shut_out() || home.is_some_and(|it| !it.is_held_by(peer.signer().msp_id()))
}
