//! The puller: follows one orderer of a channel after the other and brings its blocks to the committer.
//!
//! Place in the flow: between the orderer's deliver service and `committer.rs`. A source that ends or sends a bad block is
//! left for the next one, after a pause that grows while nothing is gained. One that answers no probe is left after a second.
//! `sources.rs` decides when one is left that has not failed. A peer of an idle channel keeps its one stream open.
//!
//! An organisation that is removed never gets the block that says so. Its peer learns it from the orderers, who all refuse
//! it; from then on until one serves it again the channel is shut out, and the endorser answers nobody.

mod sources;

use std::{pin::pin, sync::Arc, time::Duration};

use carecord_comm::streams;
use carecord_proto::{
    common::Status as Delivered,
    envelope::{self, SeekHeader},
    orderer::{
        SeekInfo, SeekPosition, SeekSpecified,
        deliver_response::Type,
        seek_info::{SeekBehavior, SeekErrorResponse},
        seek_position,
    },
};
use futures::TryStreamExt;
use tokio::{sync::mpsc, task::JoinHandle};

use crate::{
    channel::Channel,
    clock,
    committer::{Arriving, Stop, on_block},
    config::BLOCKS_AHEAD,
    orderers::Orderer,
    peer::Peer,
};

/// The first pause after a source was lost, and the longest.
const PAUSES: (Duration, Duration) = (Duration::from_millis(50), Duration::from_secs(2));

/// After this time without a block, the ledger frees its memory, and the orderers are asked whether they have one.
const QUIET_PERIOD: Duration = Duration::from_secs(10);

/// When blocks stop for so long the leader may be gone, and all orderers are probed: a transaction that has just waited for a silent
/// host's peer should not wait for its orderer too.
const STALL: Duration = Duration::from_millis(400);

/// Why a source was left.
#[derive(Debug, thiserror::Error)]
enum Left {
    #[error("{0}")]
    Source(String),
    #[error("it refuses this peer (FORBIDDEN)")]
    Forbidden,
    #[error("it has not sent a block that exists")]
    Behind,
    #[error("the channel's orderers or their connections have changed")]
    Reconfigured,
    #[error("it answers no probe")]
    Unreached,
    #[error("the organisation's own orderer is current")]
    Distant,
    #[error(transparent)]
    Stop(#[from] Stop),
}

/// Follows the channel until the task is dropped or the channel halts.
pub(crate) async fn pull(peer: Arc<Peer>, channel: Arc<Channel>) {
    let (mut pause, mut was_unreached, mut has_failed) = (PAUSES.0, false, false);
    loop {
        let orderers = peer.orderers().to_follow(&channel.bundle());
        if orderers.is_empty() {
            tracing::warn!(channel = channel.id(), "no orderer is known");
        }
        let (asked, mut refusals) = (orderers.len(), 0);
        for orderer in &orderers {
            // While the others serve; once the pauses have grown, it may be the only one left.
            if orderer.presence.is_silent()
                && pause < PAUSES.1
                && !orderers.iter().all(|it| it.presence.is_silent())
            {
                continue;
            }
            // The own orderer may be the one that has failed.
            let own = match has_failed {
                true => None,
                false => sources::own_instead_of(&peer, &channel, orderer).await,
            };
            let orderer = own.as_ref().unwrap_or(orderer);
            let (before, begun) = (channel.ledger().height(), tokio::time::Instant::now());
            let Err(left) = follow(&peer, &channel, orderer, was_unreached).await;
            was_unreached = matches!(left, Left::Unreached);
            has_failed = !matches!(left, Left::Behind | Left::Distant | Left::Reconfigured);
            if let Left::Stop(stop @ (Stop::Halted(reason) | Stop::Storage(reason))) = &left {
                tracing::error!(channel = channel.id(), reason, "channel halted");
                channel.halt(reason.clone());
                if matches!(stop, Stop::Storage(_)) {
                    peer.storage_failed(format!("channel '{}': {reason}", channel.id()));
                }
                return;
            }
            let address = &orderer.node.address;
            refusals += usize::from(matches!(left, Left::Forbidden));
            let is_served = !has_failed || channel.ledger().height() > before;
            tell_shut_out(&channel, !is_served && (refusals == asked || channel.is_shut_out()));
            if !has_failed {
                tracing::debug!(channel = channel.id(), orderer = address, reason = %left, "source left");
                pause = PAUSES.0;
                if matches!(left, Left::Reconfigured) {
                    break;
                }
                continue;
            }
            if channel.is_shut_out() {
                tracing::debug!(channel = channel.id(), orderer = address, reason = %left, "source left");
            } else {
                tracing::warn!(channel = channel.id(), orderer = address, reason = %left, "source left");
            }
            if channel.ledger().height() > before || begun.elapsed() > QUIET_PERIOD {
                pause = PAUSES.0;
            }
            // From the start of the attempt: a source that was followed for long is replaced at once, as is a silent one.
            if !was_unreached {
                tokio::time::sleep_until(begun + pause).await;
            }
            pause = (pause * 2).min(PAUSES.1);
        }
        if channel.bundle().orderer().is_none() {
            tokio::time::sleep(PAUSES.1).await;
        } else {
            tokio::time::sleep(PAUSES.0).await;
        }
    }
}

/// The next block to commit. If none comes soon, the ledger rests. If that fails, the next block does too, and halts the channel.
async fn next_or_rest(
    arriving: &mut mpsc::Receiver<Arriving>,
    channel: &Channel,
) -> Option<Arriving> {
    if let Ok(block) = tokio::time::timeout(QUIET_PERIOD, arriving.recv()).await {
        return block;
    }
    let ledger = Arc::clone(channel.ledger());
    ledger.forget();
    if let Ok(Err(error)) = tokio::task::spawn_blocking(move || ledger.rest()).await {
        tracing::warn!(channel = channel.id(), %error, "state was not brought to the disk");
    }
    arriving.recv().await
}

/// Notes whether the channel is shut out, and says so once.
fn tell_shut_out(channel: &Channel, is_shut_out: bool) {
    match (channel.set_shut_out(is_shut_out), is_shut_out) {
        (false, true) => tracing::error!(
            channel = channel.id(),
            height = channel.ledger().height(),
            "shut out: every orderer refuses this peer, so its organisation is no member of the channel any more or \
             its certificate is revoked; proposals are refused until an orderer serves it again"
        ),
        (true, false) => {
            tracing::info!(channel = channel.id(), "an orderer serves this peer again")
        }
        _ => {}
    }
}

/// Follows one orderer; ends only with a reason to leave it.
///
/// On a slow line a large block holds up the probes too. So after one source was left for them, the next `is_patient` for a block.
async fn follow(
    peer: &Arc<Peer>,
    channel: &Arc<Channel>,
    orderer: &Arc<Orderer>,
    mut is_patient: bool,
) -> Result<!, Left> {
    let start = channel.ledger().height();
    let seek = seek(peer, channel, start).map_err(Left::Source)?;
    let mut client = orderer.client();
    // Some orderers answer nothing, not even headers, before the next block. So opening is part of waiting for the first.
    let opening = streams::open(seek, |requests| client.deliver(requests));
    let mut blocks = pin!(futures::stream::once(opening).try_flatten());
    tracing::debug!(channel = channel.id(), orderer = orderer.node.address, start, "following");
    let (hand_over, mut committing) = committing(peer, channel);
    let mut replaced = Box::pin(sources::replaced(peer, channel, orderer));
    let mut next = start;
    loop {
        let response = tokio::select! {
            biased;
            // A bad block or a halt is learnt from the committing side.
            ended = &mut committing => return Err(ended_with(ended)),
            left = &mut replaced => Err(left),
            response = blocks.try_next() => Ok(response),
            () = unreachable(orderer, is_patient) => Err(Left::Unreached),
            left = sources::overtaken(peer, channel, orderer, next) => Err(left),
            never = doubt_orderers(peer, channel) => never,
        };
        is_patient = false;
        let response = match response {
            Ok(response) => response,
            Err(nothing) => {
                return Err(match drained(hand_over, committing, "").await {
                    Left::Source(_) => nothing,
                    left => left,
                });
            }
        };
        let response = match response {
            Ok(Some(response)) => response,
            Ok(None) => return Err(drained(hand_over, committing, "the stream ended").await),
            Err(status) => return Err(drained(hand_over, committing, status.message()).await),
        };
        match response.r#type {
            Some(Type::Block(block)) => {
                tell_shut_out(channel, false);
                next += 1;
                let arriving = Arriving::new(channel, block);
                if hand_over.send(arriving).await.is_err() {
                    return Err(ended_with(committing.await));
                }
            }
            Some(Type::Status(status)) => {
                let text = format!("the orderer answered with status {status}");
                let left = drained(hand_over, committing, &text).await;
                let is_refusal = status == Delivered::Forbidden as i32;
                return Err(match left {
                    Left::Source(_) if is_refusal => Left::Forbidden,
                    left => left,
                });
            }
            None => return Err(Left::Source("the orderer sent an empty message".to_owned())),
        }
    }
}

async fn doubt_orderers(peer: &Peer, channel: &Channel) -> ! {
    tokio::time::sleep(STALL).await;
    peer.orderers().of_channel(&channel.bundle()).iter().for_each(|it| it.presence.doubt());
    std::future::pending().await
}

/// Ends when an orderer answers no probe.
async fn unreachable(orderer: &Orderer, is_patient: bool) {
    if is_patient {
        tokio::time::sleep(QUIET_PERIOD).await;
    }
    orderer.presence.silence().await;
}

type Committing = JoinHandle<Result<(), Stop>>;

/// Starts the task that commits what is handed over, in order.
fn committing(peer: &Arc<Peer>, channel: &Arc<Channel>) -> (mpsc::Sender<Arriving>, Committing) {
    let (hand_over, mut arriving) = mpsc::channel::<Arriving>(BLOCKS_AHEAD);
    let (peer, channel) = (Arc::clone(peer), Arc::clone(channel));
    let task = tokio::spawn(async move {
        while let Some(block) = next_or_rest(&mut arriving, &channel).await {
            on_block(&peer, &channel, block).await?;
        }
        Ok(())
    });
    (hand_over, task)
}

/// Lets what was handed over be committed before another source begins at the height.
async fn drained(hand_over: mpsc::Sender<Arriving>, committing: Committing, why: &str) -> Left {
    drop(hand_over);
    match committing.await {
        Ok(Err(stop)) => stop.into(),
        Ok(Ok(())) => Left::Source(why.to_owned()),
        Err(error) => Stop::Halted(error.to_string()).into(),
    }
}

fn ended_with(ended: Result<Result<(), Stop>, tokio::task::JoinError>) -> Left {
    match ended {
        Ok(Err(stop)) => stop.into(),
        Ok(Ok(())) => Left::Source("committing ended".to_owned()),
        Err(error) => Stop::Halted(error.to_string()).into(),
    }
}

/// The signed request for all blocks from `start` on.
fn seek(
    peer: &Peer,
    channel: &Channel,
    start: u64,
) -> Result<carecord_proto::common::Envelope, String> {
    let at = |number| {
        Some(SeekPosition {
            r#type: Some(seek_position::Type::Specified(SeekSpecified { number })),
        })
    };
    let seek = SeekInfo {
        start: at(start),
        stop: at(u64::MAX),
        behavior: SeekBehavior::BlockUntilReady as i32,
        // An orderer without a leader still has blocks; what it sends is verified either way.
        error_response: SeekErrorResponse::BestEffort as i32,
        ..SeekInfo::default()
    };
    signed(peer, channel, &seek)
}

/// A request for blocks, signed by this peer.
pub(crate) fn signed(
    peer: &Peer,
    channel: &Channel,
    seek: &SeekInfo,
) -> Result<carecord_proto::common::Envelope, String> {
    let signer = peer.credentials().signer();
    let header = SeekHeader {
        channel_id: channel.id().to_owned(),
        creator: signer.serialized(),
        nonce: rand::random::<[u8; 24]>().to_vec().into(),
        timestamp: clock::timestamp(),
        tls_cert_hash: peer.credentials().certificate_hash(),
    };
    let payload = envelope::seek_payload(header, seek);
    let signature = signer.sign(&payload).map_err(|error| error.to_string())?.into();
    Ok(carecord_proto::common::Envelope { payload, signature })
}
