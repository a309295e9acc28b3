//! Who is on a channel: every peer tells the others of itself, in the words and with the signatures of Fabric's gossip.
//!
//! Place in the flow: [`crate::discovery`] asks for a channel's members when a client does; the peers of the channel's
//! configuration are asked then, and their answers kept for a moment. What they have signed goes to the client as it is.

mod introduction;
mod member;
mod service;

use std::{
    collections::HashMap,
    sync::Arc,
    time::{Duration, Instant},
};

use parking_lot::Mutex;

use crate::{channel::Channel, clock, peer::Peer, remote::RemotePeer};

pub(crate) use introduction::introduce;
pub(crate) use member::Member;
pub(crate) use service::{MAX_CALLS, server};

/// How long the others' answers are not asked for again.
const FRESH: Duration = Duration::from_secs(1);
/// How long a peer may take to answer. Fabric's older SDKs wait 3 s for all of discovery.
const PATIENCE: Duration = Duration::from_secs(2);
/// How long somebody counts as there who does not answer in time, as in Fabric's gossip.
const ALIVE: Duration = Duration::from_secs(25);

/// What other peers have told of themselves.
#[derive(Debug)]
pub(crate) struct Membership {
    /// When this peer started, in nanoseconds since 1970.
    started: u64,
    told: Mutex<HashMap<String, Arc<tokio::sync::Mutex<Told>>>>,
}

/// The others on one channel.
#[derive(Debug, Default)]
struct Told {
    asked: Option<Instant>,
    others: Vec<Other>,
}

/// One of them, under the address that it was asked at.
#[derive(Clone, Debug)]
struct Other {
    address: String,
    answered: Instant,
    member: Member,
}

// === impl Membership ===

impl Default for Membership {
    fn default() -> Self {
        Self { started: nanoseconds(), told: Mutex::default() }
    }
}

impl Membership {
    /// The peers of a channel that are there now, this one first.
    pub(crate) async fn of(&self, peer: &Arc<Peer>, channel: &Arc<Channel>) -> Vec<Member> {
        let mut members: Vec<Member> = Vec::new();
        match own(peer, channel).await {
            Ok(own) => members.push(own),
            Err(reason) => tracing::warn!(channel = channel.id(), reason, "this peer is no member"),
        }
        for other in self.others(peer, channel).await {
            // One that is known by two addresses is still one.
            if members.iter().all(|known| known.pki_id != other.pki_id) {
                members.push(other);
            }
        }
        members
    }

    async fn others(&self, peer: &Arc<Peer>, channel: &Arc<Channel>) -> Vec<Member> {
        let told = Arc::clone(self.told.lock().entry(channel.id().to_owned()).or_default());
        // Whoever asks meanwhile waits for the same answers.
        let mut told = told.lock().await;
        if told.asked.is_none_or(|asked| asked.elapsed() > FRESH) {
            let remote = peer.remote_peers().of_channel(&channel.bundle());
            let asking = remote.iter().map(|other| ask(peer, channel, other, &told.others));
            let others = futures::future::join_all(asking).await;
            *told = Told {
                asked: Some(Instant::now()),
                others: others.into_iter().flatten().collect(),
            };
        }
        told.others.iter().map(|other| other.member.clone()).collect()
    }
}

/// The height of another peer's ledger now, if that peer answers.
pub(crate) async fn height(peer: &Peer, channel: &Channel, other: &RemotePeer) -> Option<u64> {
    Some(service::ask(peer, channel, other).await.ok()?.height)
}

async fn own(peer: &Arc<Peer>, channel: &Arc<Channel>) -> Result<Member, String> {
    let (asked, on) = (Arc::clone(peer), Arc::clone(channel));
    let introduced = tokio::task::spawn_blocking(move || introduce(&asked, &on)).await;
    Member::read(&channel.bundle(), introduced.map_err(|error| error.to_string())??)
}

/// What a peer says of itself now, or has said a short while ago if it is only slow.
async fn ask(
    peer: &Peer,
    channel: &Channel,
    other: &RemotePeer,
    before: &[Other],
) -> Option<Other> {
    let address = &other.node.address;
    let answer = match other.is_up() {
        true => tokio::time::timeout(PATIENCE, service::ask(peer, channel, other)).await.ok(),
        false => None,
    };
    match answer {
        Some(Ok(member)) => {
            Some(Other { address: address.clone(), answered: Instant::now(), member })
        }
        Some(Err(reason)) => {
            tracing::debug!(channel = channel.id(), address, reason, "no member");
            None
        }
        None => {
            if other.is_up() {
                other.mark_down(peer.config().timeouts.retry_after);
            }
            let mut before = before.iter().filter(|other| other.answered.elapsed() < ALIVE);
            before.find(|other| other.address == *address).cloned()
        }
    }
}

/// Now, as gossip numbers its messages.
fn nanoseconds() -> u64 {
    u64::try_from(clock::since_1970().as_nanos()).unwrap_or(u64::MAX)
}
