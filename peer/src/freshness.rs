//! Whether the peer's copy of a main channel is current enough for its circles to take people's status from it (decision 39).
//!
//! An idle channel and a network partition look the same to the puller: no block comes. So a peer that has circles asks an orderer
//! for the number of the main channel's newest block. Once it has that block, its copy was current at the time of the question.

use std::{sync::Arc, time::Duration};

use carecord_comm::requiring_leader;
use carecord_proto::orderer::{
    SeekInfo, SeekNewest, SeekPosition,
    deliver_response::Type,
    seek_info::{SeekBehavior, SeekContentType, SeekErrorResponse},
    seek_position,
};
use tokio::{
    sync::{Mutex, watch},
    time::{Instant, sleep, timeout},
};

use crate::{channel::Channel, homes, orderers::Orderer, peer::Peer, puller};

/// The longest time for which a circle can miss a change of status. Beyond it the peer refuses calls in its circles.
pub const STATUS_DELAY_MAX: Duration = Duration::from_secs(30);
/// The pause after a confirmation, and the pause after a failed attempt.
const INTERVAL: Duration = Duration::from_secs(5);
const RETRY: Duration = Duration::from_millis(250);
/// How long an orderer has to answer, and how long a proposal waits for a confirmation.
const WAIT: Duration = Duration::from_secs(2);

/// When a channel's ledger was last known to be current.
#[derive(Debug, Default)]
pub(crate) struct Freshness {
    confirmed: watch::Sender<Option<Instant>>,
    /// Held by the one task that asks, however many circles there are.
    asking: Mutex<()>,
}

impl Freshness {
    /// Whether the ledger was current at most [`STATUS_DELAY_MAX`] ago.
    pub(crate) fn is_current(&self) -> bool {
        is_recent(&self.confirmed.borrow())
    }
}

fn is_recent(confirmed: &Option<Instant>) -> bool {
    confirmed.is_some_and(|at| at.elapsed() <= STATUS_DELAY_MAX)
}

/// Gives a peer that has just started or reconnected a moment to confirm the main channel of `channel`, if it has one.
pub(crate) async fn wait_for_parent(peer: &Peer, channel: &str) {
    let parent = peer.application().kind(channel).parent().and_then(|parent| peer.channel(parent));
    let own_home = homes::read_by_circle(peer, channel).and_then(|name| peer.channel(&name));
    for parent in [parent, own_home] {
        let Some(parent) = parent.filter(|parent| !parent.serves_circles()) else { continue };
        // Without a confirmation the chaincode's first read of the main channel fails, and names the cause.
        let _ = timeout(WAIT, parent.freshness().confirmed.subscribe().wait_for(is_recent)).await;
    }
}

/// Keeps confirming the main channel of `channel`, if it has one, until the task is dropped. A circle also needs the own home channel.
pub(crate) async fn confirm_parent(peer: Arc<Peer>, channel: String) {
    let Some(parent) = peer.application().kind(&channel).parent() else { return };
    let own_home = async {
        if let Some(name) = homes::read_by_circle(&peer, &channel) {
            keep_confirming(Arc::clone(&peer), &name).await;
        }
    };
    tokio::join!(keep_confirming(Arc::clone(&peer), parent), own_home);
}

async fn keep_confirming(peer: Arc<Peer>, parent: &str) {
    let parent = loop {
        match peer.channel(parent) {
            Some(parent) => break parent,
            None => sleep(RETRY).await,
        }
    };
    let _alone = parent.freshness().asking.lock().await;
    loop {
        let confirmed = confirm(&peer, &parent).await;
        if confirmed.is_some() {
            parent.freshness().confirmed.send_replace(confirmed);
        }
        sleep(if confirmed.is_some() || parent.is_shut_out() { INTERVAL } else { RETRY }).await;
    }
}

/// A moment at which the orderers had no block that the ledger lacks now.
pub(crate) async fn confirm(peer: &Peer, channel: &Channel) -> Option<Instant> {
    let mut orderers = peer.orderers().of_channel(&channel.bundle());
    orderers.sort_by_cached_key(|orderer| orderer.presence.is_silent());
    for orderer in orderers {
        let asked = Instant::now();
        let answer = newest_block(peer, channel, &orderer, Asked::WithLeader);
        let Ok(Some(newest)) = timeout(WAIT, answer).await else { continue };
        let mut height = channel.height();
        let caught_up = height.wait_for(|height| *height > newest);
        return matches!(timeout(INTERVAL, caught_up).await, Ok(Ok(_))).then_some(asked);
    }
    None
}

/// Which orderers are to answer.
#[derive(Clone, Copy)]
pub(crate) enum Asked {
    /// Not one without a leader or a vote, which may be behind.
    WithLeader,
    Any,
}

/// The number of an orderer's newest block.
pub(crate) async fn newest_block(
    peer: &Peer,
    channel: &Channel,
    orderer: &Orderer,
    asked: Asked,
) -> Option<u64> {
    let error_response = match asked {
        Asked::WithLeader => SeekErrorResponse::Strict,
        Asked::Any => SeekErrorResponse::BestEffort,
    };
    let newest = || Some(SeekPosition { r#type: Some(seek_position::Type::Newest(SeekNewest {})) });
    let seek = SeekInfo {
        start: newest(),
        stop: newest(),
        behavior: SeekBehavior::FailIfNotReady as i32,
        error_response: error_response as i32,
        content_type: SeekContentType::HeaderWithSig as i32,
    };
    let request = requiring_leader(tokio_stream::once(puller::signed(peer, channel, &seek).ok()?));
    let mut answers = orderer.client().deliver(request).await.ok()?.into_inner();
    let Type::Block(block) = answers.message().await.ok()??.r#type? else { return None };
    // Reading to the end of the stream lets the orderer count the request as a success.
    while let Ok(Some(_)) = answers.message().await {}
    Some(block.header?.number)
}
