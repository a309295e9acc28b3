//! The orderers of a channel: where they are, and envelopes on their way to them.
//!
//! An envelope is sent on a stream that nobody else uses meanwhile, because an orderer closes a stream after the first
//! envelope that it refuses. Streams are kept for the next envelope.

use std::{
    collections::HashMap,
    hash::{BuildHasher, RandomState},
    sync::Arc,
    time::{Duration, Instant},
};

use carecord_channel::Bundle;
use carecord_comm::{
    MAX_MESSAGE_BYTES, PASSED_ON, Presence, TlsIdentity,
    orderer::atomic_broadcast_client::AtomicBroadcastClient,
};
use carecord_proto::{
    common::{Envelope, Status as Answered},
    orderer::BroadcastResponse,
};
use parking_lot::Mutex;
use rand::seq::SliceRandom;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Status, Streaming, transport::Channel as Connection};

use crate::{
    config::{IDLE_BROADCAST_STREAMS, RemoteNode},
    dialled::Dialled,
    per_channel::PerChannel,
    remote::{connect, tls_roots},
};

/// One orderer and the connection to it.
#[derive(Debug)]
pub(crate) struct Orderer {
    /// What is known of it.
    pub(crate) node: RemoteNode,
    pub(crate) presence: Presence,
    client: AtomicBroadcastClient<Connection>,
    idle: Arc<Mutex<Idle>>,
    down_until: Mutex<Option<Instant>>,
}

/// An orderer as one channel knows it.
#[derive(Debug)]
pub(crate) struct Candidate {
    /// The orderer.
    pub(crate) orderer: Arc<Orderer>,
    /// When it last passed an envelope on to the channel's leader, or had none.
    passed_on: Mutex<Option<Instant>>,
    /// When it last ordered one itself.
    pub(crate) ordered: Mutex<Option<Instant>>,
}

/// All orderers, dialled once.
#[derive(Debug)]
pub(crate) struct Orderers {
    identity: Option<TlsIdentity>,
    configured: Vec<RemoteNode>,
    dialled: Dialled<Orderer>,
    by_channel: PerChannel<Arc<Candidate>>,
    /// By channel, a configuration that the ledger may not have reached yet.
    expected: Mutex<HashMap<String, Bundle>>,
    preference: RandomState,
}

/// Streams that wait for the next envelope, the one used last on top.
#[derive(Debug, Default)]
struct Idle {
    streams: Vec<(Instant, BroadcastStream)>,
    /// Whether a task closes those that wait too long.
    is_tidied: bool,
}

#[derive(Debug)]
struct BroadcastStream {
    envelopes: mpsc::Sender<Envelope>,
    answers: Streaming<BroadcastResponse>,
}

/// How long a stream waits for an envelope: each holds memory here and a place at the orderer.
const IDLE_STREAM: Duration = Duration::from_secs(10);

/// How long it counts that an orderer passed an envelope on. Then all are tried again: one that never says so might order nothing.
const PASSED_ON_COUNTS: Duration = Duration::from_secs(30);

impl crate::Peer {
    /// Also uses the orderers and TLS roots of this verified configuration, until the channel's ledger has reached it.
    ///
    /// Those that an old ledger names may all have been replaced. Blocks are still verified against the ledger's own configuration.
    pub fn expect_configuration(&self, bundle: Bundle) {
        self.orderers().expected.lock().insert(bundle.channel_id().to_owned(), bundle);
        self.orderers().by_channel.forget();
    }
}

// === impl Orderers ===

impl Orderers {
    pub(crate) fn new(identity: Option<TlsIdentity>, configured: Vec<RemoteNode>) -> Self {
        let (dialled, by_channel) = (Dialled::default(), PerChannel::default());
        let preference = RandomState::new();
        Self { identity, configured, dialled, by_channel, expected: Mutex::default(), preference }
    }

    /// The orderers of a channel in random order.
    pub(crate) fn of_channel(&self, bundle: &Bundle) -> Vec<Arc<Orderer>> {
        self.shuffled(bundle).iter().map(|candidate| Arc::clone(&candidate.orderer)).collect()
    }

    /// The same in an order that differs between peers, but not between this peer's channels.
    ///
    /// A peer probes each orderer that it follows. Its channels share those probes if they follow the same one.
    pub(crate) fn to_follow(&self, bundle: &Bundle) -> Vec<Arc<Orderer>> {
        let mut orderers = self.of_channel(bundle);
        orderers.sort_by_cached_key(|orderer| self.preference.hash_one(&orderer.node.address));
        orderers
    }

    /// The same, the leader first as far as is known: who passed an envelope on, and most lately, comes last.
    ///
    /// Among equals, an orderer of the organisation `own` comes first, because it is the nearest.
    pub(crate) fn leader_first(&self, bundle: &Bundle, own: &str) -> Vec<Arc<Candidate>> {
        let mut candidates = self.shuffled(bundle);
        let lately = |at: &Instant| at.elapsed() < PASSED_ON_COUNTS;
        candidates.sort_by_cached_key(|it| {
            (!it.orderer.is_up(), it.passed_on.lock().filter(lately), it.orderer.node.msp_id != own)
        });
        candidates
    }

    fn shuffled(&self, bundle: &Bundle) -> Vec<Arc<Candidate>> {
        let named =
            || self.nodes_with_expected(bundle).into_iter().filter_map(|node| self.dialled(node));
        let candidate = |orderer| {
            Arc::new(Candidate { orderer, passed_on: Mutex::default(), ordered: Mutex::default() })
        };
        let known = self.by_channel.get(bundle, || named().map(candidate).collect());
        let mut candidates = known.to_vec();
        candidates.shuffle(&mut rand::rng());
        candidates
    }

    /// Dials every orderer anew when it is asked next: this peer shows another certificate.
    pub(crate) fn forget(&self) {
        self.dialled.forget();
        self.by_channel.forget();
    }

    /// An orderer that both configurations name is trusted by the TLS roots of either.
    fn nodes_with_expected(&self, bundle: &Bundle) -> Vec<RemoteNode> {
        let (mut nodes, expected) = (self.nodes(bundle), self.expected.lock());
        let newer =
            expected.get(bundle.channel_id()).filter(|it| it.sequence() > bundle.sequence());
        for node in newer.map(|it| self.nodes(it)).unwrap_or_default() {
            match nodes.iter_mut().find(|known| known.address == node.address) {
                Some(known) => known.tls_roots.extend(node.tls_roots),
                None => nodes.push(node),
            }
        }
        nodes
    }

    /// Those of the configuration, with this peer's own knowledge about them, then those that only this peer knows.
    fn nodes(&self, bundle: &Bundle) -> Vec<RemoteNode> {
        let mut nodes: Vec<RemoteNode> = Vec::new();
        let endpoints = bundle.orderer().into_iter().flat_map(|orderer| orderer.endpoints());
        for (organization, address) in endpoints {
            let known = self.configured.iter().find(|node| node.address == address).cloned();
            let mut node = known.unwrap_or_else(|| RemoteNode {
                msp_id: organization.msp_id.clone(),
                address: address.to_owned(),
                tls_roots: Vec::new(),
                server_name: None,
            });
            // The organisation may have added a root since this peer started.
            node.tls_roots.extend(tls_roots(bundle, &organization.msp_id));
            nodes.push(node);
        }
        for node in &self.configured {
            if nodes.iter().all(|known| known.address != node.address) {
                nodes.push(node.clone());
            }
        }
        nodes
    }

    fn dialled(&self, node: RemoteNode) -> Option<Arc<Orderer>> {
        self.dialled.get(node, |node| self.dial(node))
    }

    fn dial(&self, node: &RemoteNode) -> Option<Orderer> {
        let connection = match connect(node, self.identity.as_ref()) {
            Ok(connection) => connection,
            Err(error) => {
                tracing::warn!(address = node.address, %error, "orderer cannot be dialled");
                return None;
            }
        };
        let presence = Presence::new(connection.clone());
        let client = AtomicBroadcastClient::new(connection)
            .max_decoding_message_size(MAX_MESSAGE_BYTES)
            .max_encoding_message_size(MAX_MESSAGE_BYTES);
        let (idle, down_until) = (Arc::default(), Mutex::default());
        Some(Orderer { node: node.clone(), presence, client, idle, down_until })
    }
}

// === impl Candidate ===

impl Candidate {
    /// Offers an envelope to this orderer and waits for the answer.
    pub(crate) async fn broadcast(&self, envelope: &Envelope) -> Result<BroadcastResponse, Status> {
        let answer = self.orderer.broadcast(envelope).await?;
        let when = match answer.status() {
            Answered::Success if answer.info != PASSED_ON => &self.ordered,
            Answered::Success | Answered::ServiceUnavailable => &self.passed_on,
            _ => return Ok(answer),
        };
        *when.lock() = Some(Instant::now());
        Ok(answer)
    }
}

// === impl Orderer ===

impl Orderer {
    /// A client for one deliver stream.
    pub(crate) fn client(&self) -> AtomicBroadcastClient<Connection> {
        self.client.clone()
    }

    /// Leaves the orderer alone for a while: it could not be reached.
    pub(crate) fn mark_down(&self, pause: Duration) {
        *self.down_until.lock() = Some(Instant::now() + pause);
    }

    /// Whether the orderer is worth asking first.
    pub(crate) fn is_up(&self) -> bool {
        self.down_until.lock().is_none_or(|until| until < Instant::now())
            && !self.presence.is_silent()
    }

    /// Sends an envelope and waits for the answer.
    ///
    /// A stream that was kept may have been closed meanwhile; then a new one is tried. The envelope may so be ordered
    /// twice, which does no harm: peers count the first.
    async fn broadcast(&self, envelope: &Envelope) -> Result<BroadcastResponse, Status> {
        let kept = self.idle.lock().streams.pop();
        let answered = match kept {
            Some((_, stream)) => stream.ask(envelope.clone()).await.ok(),
            None => None,
        };
        let (answer, stream) = match answered {
            Some(answered) => answered,
            None => self.open_with(envelope.clone()).await?,
        };
        if answer.status() == Answered::Success {
            self.keep(stream);
        }
        Ok(answer)
    }

    /// Opens a stream with its first envelope on it: an orderer may answer nothing at all before that.
    async fn open_with(
        &self,
        envelope: Envelope,
    ) -> Result<(BroadcastResponse, BroadcastStream), Status> {
        // One envelope at a time is on the way, so one place is enough.
        let (envelopes, outgoing) = mpsc::channel(1);
        envelopes.send(envelope).await.map_err(|_| closed())?;
        let answers = self.client().broadcast(ReceiverStream::new(outgoing)).await?.into_inner();
        BroadcastStream { envelopes, answers }.answer().await
    }

    fn keep(&self, stream: BroadcastStream) {
        let mut idle = self.idle.lock();
        if idle.streams.len() < IDLE_BROADCAST_STREAMS {
            idle.streams.push((Instant::now(), stream));
        }
        if !std::mem::replace(&mut idle.is_tidied, true) {
            tokio::spawn(tidy(Arc::clone(&self.idle)));
        }
    }
}

/// Closes streams that wait too long, until there are none.
async fn tidy(idle: Arc<Mutex<Idle>>) {
    loop {
        tokio::time::sleep(IDLE_STREAM).await;
        let mut idle = idle.lock();
        idle.streams.retain(|(since, _)| since.elapsed() < IDLE_STREAM);
        if idle.streams.is_empty() {
            idle.is_tidied = false;
            return;
        }
    }
}

// === impl BroadcastStream ===

impl BroadcastStream {
    async fn ask(self, envelope: Envelope) -> Result<(BroadcastResponse, Self), Status> {
        self.envelopes.send(envelope).await.map_err(|_| closed())?;
        self.answer().await
    }

    async fn answer(mut self) -> Result<(BroadcastResponse, Self), Status> {
        let answer = self.answers.message().await?.ok_or_else(closed)?;
        Ok((answer, self))
    }
}

fn closed() -> Status {
    Status::unavailable("the orderer closed the stream")
}
