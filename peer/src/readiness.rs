//! A peer that returns from an outage sends clients to its organisation's other peers until it has caught up (decision 60).
//!
//! Only those peers, its siblings, are believed about the height. A peer always serves if no sibling answers.

use std::{sync::Arc, time::Duration};

use futures::{StreamExt, stream::FuturesUnordered};
use parking_lot::Mutex;
use rand::seq::IndexedRandom;
use tokio::time::{Instant, sleep, timeout};
use tonic::Status;

use crate::{chaincode, channel::Channel, membership, peer::Peer, remote::RemotePeer};

/// The pause between two comparisons.
const INTERVAL: Duration = Duration::from_secs(1);
/// The pause between two looks for a first sibling.
const ALONE_INTERVAL: Duration = Duration::from_secs(10);
/// How long another peer has to report its height.
const TIMEOUT: Duration = Duration::from_secs(1);
/// How long the peer has to reach that height.
const GRACE: Duration = Duration::from_millis(200);
/// How long the peer stays ready without a confirmation. It is longer than a round in which every request times out.
const LEASE: Duration = Duration::from_secs(4);
/// How many peers are asked to tell a sibling's outage from this peer's own network partition.
const PROBED_PEERS: usize = 3;
const CATCHING_UP: &str =
    "CR-GW-001 this peer is catching up after an outage; use another peer of its organisation";

/// Whether the peer serves a channel's clients without asking its siblings first.
#[derive(Debug, Default)]
pub(crate) struct Readiness {
    confirmed: Mutex<Option<Instant>>,
    /// When the last comparison for a client ended, and its result. Concurrent calls share one.
    compared: tokio::sync::Mutex<Option<(Instant, Comparison)>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Comparison {
    Current,
    Behind,
    NoAnswer,
}

impl Readiness {
    fn is_ready(&self) -> bool {
        self.confirmed.lock().is_some_and(|at| at.elapsed() < LEASE)
    }

    fn confirm(&self) {
        *self.confirmed.lock() = Some(Instant::now());
    }
}

/// Refuses a call of `chaincode` while the peer is catching up. System chaincodes still answer, because they report the progress.
pub(crate) async fn require(peer: &Peer, channel: &str, chaincode: &str) -> Result<(), Status> {
    let Some(channel) = peer.channel(channel) else { return Ok(()) };
    // A halted or removed peer does not catch up, and the endorser names that cause.
    if channel.readiness().is_ready()
        || chaincode::is_system(chaincode)
        || channel.is_shut_out()
        || channel.halted().is_some()
    {
        return Ok(());
    }
    let arrived = Instant::now();
    let mut compared = channel.readiness().compared.lock().await;
    if compared.is_none_or(|(ended, _)| ended < arrived) {
        let result = Box::pin(compare(peer, &channel)).await;
        *compared = Some((Instant::now(), result));
    }
    match *compared {
        Some((_, Comparison::Behind)) => Err(Status::unavailable(CATCHING_UP)),
        _ => Ok(()),
    }
}

/// Keeps confirming that the peer is ready, until the task is dropped.
pub(crate) async fn monitor(peer: Arc<Peer>, channel: Arc<Channel>) {
    let mut last = Comparison::Current;
    loop {
        // Without a sibling, a call's own comparison takes no time.
        while siblings(&peer, &channel).is_empty() {
            sleep(ALONE_INTERVAL).await;
        }
        let before = channel.ledger().height();
        sleep(INTERVAL).await;
        let advanced = channel.ledger().height() > before;
        // A peer that is only slow under load stays in service.
        if advanced && channel.readiness().is_ready() {
            channel.readiness().confirm();
            continue;
        }
        // Tested before the comparison, so that a partition which ends in between is not taken for a sibling's outage.
        let is_connected = advanced
            || last == Comparison::Current
            || (last == Comparison::NoAnswer && reaches_any_peer(&peer, &channel).await);
        last = compare(&peer, &channel).await;
        if last == Comparison::NoAnswer && is_connected {
            channel.readiness().confirm();
        }
    }
}

/// Compares the ledger with those of the siblings, and confirms it if it is current.
async fn compare(peer: &Peer, channel: &Channel) -> Comparison {
    let siblings = siblings(peer, channel);
    let mut answers =
        FuturesUnordered::from_iter(siblings.iter().map(|it| sibling_height(peer, channel, it)));
    let mut result = if answers.is_empty() { Comparison::Current } else { Comparison::NoAnswer };
    while let Some(answer) = answers.next().await {
        let Some(target) = answer else { continue };
        if timeout(GRACE, channel.height().wait_for(|own| *own >= target)).await.is_err() {
            return Comparison::Behind;
        }
        result = Comparison::Current;
    }
    if result == Comparison::Current {
        channel.readiness().confirm();
    }
    result
}

fn siblings(peer: &Peer, channel: &Channel) -> Vec<Arc<RemotePeer>> {
    let others = peer.remote_peers().of_channel(&channel.bundle());
    let own = peer.config().signer.msp_id();
    others.iter().filter(|other| other.node.msp_id == own).cloned().collect()
}

/// After a partition, TCP's backoff can stall the old connection for seconds. A peer that is not ready therefore opens a new one.
async fn sibling_height(peer: &Peer, channel: &Channel, sibling: &RemotePeer) -> Option<u64> {
    match channel.readiness().is_ready() {
        true => height(peer, channel, sibling).await,
        false => height(peer, channel, &peer.remote_peers().dial(&sibling.node)?).await,
    }
}

async fn reaches_any_peer(peer: &Peer, channel: &Channel) -> bool {
    let others = peer.remote_peers().of_channel(&channel.bundle());
    let chosen = Vec::from_iter(others.sample(&mut rand::rng(), PROBED_PEERS));
    let answers = FuturesUnordered::from_iter(chosen.iter().map(|it| height(peer, channel, it)));
    answers.any(|answer| std::future::ready(answer.is_some())).await
}

async fn height(peer: &Peer, channel: &Channel, other: &RemotePeer) -> Option<u64> {
    timeout(TIMEOUT, membership::height(peer, channel, other)).await.ok()?
}
