//! Preferring the organisation's own orderer as the source of blocks. Another one's blocks arrive up to a round trip later.

use std::{sync::Arc, time::Duration};

use carecord_comm::requiring_leader;
use carecord_proto::{
    block,
    orderer::{
        SeekInfo, SeekNewest, SeekPosition,
        deliver_response::Type,
        seek_info::{SeekBehavior, SeekContentType},
        seek_position,
    },
};

use super::{SILENCE, signed};
use crate::{channel::Channel, orderers::Orderer, peer::Peer};

/// How long an orderer may take to tell its height.
const ANSWER_WAIT: Duration = Duration::from_millis(500);

/// The own orderer, if it has a leader and every block that `other` or this peer has.
pub(super) async fn instead_of(
    peer: &Peer,
    channel: &Channel,
    other: &Orderer,
) -> Option<Arc<Orderer>> {
    let is_own = |orderer: &Orderer| orderer.node.msp_id == peer.config().signer.msp_id();
    if is_own(other) {
        return None;
    }
    let own = peer.orderers().of_channel(&channel.bundle()).into_iter().find(|it| is_own(it))?;
    let known = height(peer, channel, other).await.unwrap_or(0).max(channel.ledger().height());
    (height(peer, channel, &own).await? >= known).then_some(own)
}

/// Ends when the own orderer can replace a busy `source`.
pub(super) async fn returns(peer: &Peer, channel: &Channel, source: &Orderer) {
    loop {
        tokio::time::sleep(SILENCE).await;
        if instead_of(peer, channel, source).await.is_some() {
            return;
        }
    }
}

/// None if the orderer has no leader, or does not answer in time.
async fn height(peer: &Peer, channel: &Channel, orderer: &Orderer) -> Option<u64> {
    if orderer.presence.is_silent() {
        return None;
    }
    let newest = || Some(SeekPosition { r#type: Some(seek_position::Type::Newest(SeekNewest {})) });
    let seek = SeekInfo {
        start: newest(),
        stop: newest(),
        behavior: SeekBehavior::FailIfNotReady as i32,
        content_type: SeekContentType::HeaderWithSig as i32,
        ..SeekInfo::default()
    };
    let request = requiring_leader(tokio_stream::once(signed(peer, channel, &seek).ok()?));
    let answer = async { orderer.client().deliver(request).await?.into_inner().message().await };
    match tokio::time::timeout(ANSWER_WAIT, answer).await.ok()?.ok()??.r#type? {
        Type::Block(newest) => block::number(&newest).checked_add(1),
        Type::Status(_) => None,
    }
}
