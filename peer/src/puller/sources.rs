//! Decides when a peer leaves an orderer that has not failed.
//!
//! A channel without transactions and an orderer that is cut off from its cluster both send nothing. Silence therefore proves
//! nothing, and the peer asks the orderers for their heights.

use std::{sync::Arc, time::Duration};

use futures::{StreamExt, stream::FuturesUnordered};
use tokio::time::{sleep, timeout};

use super::{Left, QUIET_PERIOD, tell_shut_out};
use crate::{
    channel::Channel,
    freshness::{Asked, newest_block},
    orderers::Orderer,
    peer::Peer,
};

/// How long an orderer may take to report its height when the peer looks for a nearer one.
const NEAR_TIMEOUT: Duration = Duration::from_millis(500);
/// The same when it looks for one that is ahead.
const AHEAD_TIMEOUT: Duration = Duration::from_secs(5);
/// How long the source has to send a block that is known to exist.
const GRACE: Duration = Duration::from_millis(500);

/// The organisation's own orderer, if it has a leader and every block that `other` or this peer has.
///
/// Another orderer's blocks arrive up to a round trip later.
pub(super) async fn own_instead_of(
    peer: &Peer,
    channel: &Channel,
    other: &Orderer,
) -> Option<Arc<Orderer>> {
    let is_own = |orderer: &Orderer| orderer.node.msp_id == peer.config().signer.msp_id();
    if is_own(other) {
        return None;
    }
    let orderers = peer.orderers().of_channel(&channel.bundle());
    let own = orderers.into_iter().find(|orderer| is_own(orderer))?;
    let height_of = |orderer| height(peer, channel, orderer, Asked::WithLeader, NEAR_TIMEOUT);
    let known = height_of(other).await.unwrap_or(0).max(channel.ledger().height());
    let is_current = height_of(&own).await? >= known;
    is_current.then(|| Arc::clone(&own))
}

/// Ends when the peer should follow another orderer than `source`, whether blocks arrive or not.
pub(super) async fn replaced(peer: &Peer, channel: &Channel, source: &Arc<Orderer>) -> Left {
    loop {
        sleep(QUIET_PERIOD).await;
        // A change of its address or TLS roots, or of the peer's own certificate, makes a new connection.
        let orderers = peer.orderers().of_channel(&channel.bundle());
        if !orderers.iter().any(|orderer| Arc::ptr_eq(orderer, source)) {
            return Left::Reconfigured;
        }
        if own_instead_of(peer, channel, source).await.is_some() {
            return Left::Distant;
        }
    }
}

/// Ends when an orderer has block `next`, and `source` has not sent it. The caller drops this future at each block.
pub(super) async fn overtaken(peer: &Peer, channel: &Channel, source: &Orderer, next: u64) -> Left {
    loop {
        sleep(QUIET_PERIOD).await;
        if !source.presence.is_silent() {
            // An orderer that refuses this peer says so at once.
            tell_shut_out(channel, false);
        }
        let orderers = peer.orderers().of_channel(&channel.bundle());
        // An orderer with a leader is current, so one answer is enough. It is not the source's, which may be what is wrong.
        let is_source = |orderer: &&Arc<Orderer>| orderer.node.address == source.node.address;
        if let Some(other) = orderers.iter().find(|orderer| !is_source(orderer))
            && height(peer, channel, other, Asked::WithLeader, NEAR_TIMEOUT).await == Some(next)
        {
            continue;
        }
        let mut heights = FuturesUnordered::new();
        for orderer in &orderers {
            heights.push(height(peer, channel, orderer, Asked::Any, AHEAD_TIMEOUT));
        }
        while let Some(height) = heights.next().await {
            if height > Some(next) {
                sleep(GRACE).await;
                return Left::Behind;
            }
        }
    }
}

/// `None` if the orderer refuses, or does not answer in time.
async fn height(
    peer: &Peer,
    channel: &Channel,
    orderer: &Orderer,
    asked: Asked,
    limit: Duration,
) -> Option<u64> {
    if orderer.presence.is_silent() {
        return None;
    }
    timeout(limit, newest_block(peer, channel, orderer, asked)).await.ok()??.checked_add(1)
}
