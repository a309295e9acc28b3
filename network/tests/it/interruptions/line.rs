//! A connection to the peers that can be cut at a chosen call: a local gRPC proxy in front of each peer.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::SeqCst};
use std::sync::{Arc, Mutex};
use std::task::{Context, Poll};

use carecord::session::Session;
use carecord_sdk::Gateway;
use carecord_sdk::health::Person;
use carecord_sdk::vault::PeerAt;
use carecord_sdk::wrap::EncryptionKey;
use tokio::sync::{Notify, RwLock};
use tonic::Status;
use tonic::body::Body;
use tonic::codegen::http::{Request, Response};
use tonic::codegen::{BoxFuture, Service};
use tonic::transport::server::TcpIncoming;
use tonic::transport::{Channel, Server};

/// One person's connections to all peers.
pub(super) struct Line {
    counts: Arc<Counts>,
    peers: Arc<BTreeMap<String, PeerAt>>,
    gateway: Gateway,
}

#[derive(Default)]
struct Counts {
    calls: AtomicUsize,
    /// How many requests arrive. The answer to the last one is lost.
    arriving: AtomicUsize,
    has_submitted: AtomicBool,
    /// From the first `Submit` on, requests wait while this is locked for writing, if their path contains `held_path`.
    held: RwLock<()>,
    held_path: Mutex<&'static str>,
    is_waiting: Notify,
}

#[derive(Clone)]
struct Proxy {
    peer: Channel,
    counts: Arc<Counts>,
}

impl Line {
    pub(super) fn of(session: &Session, name: &str) -> Self {
        let (user, counts) = (session.file().user(name).unwrap(), Arc::<Counts>::default());
        let proxied = |(org, peer): (&String, &PeerAt)| {
            let incoming =
                TcpIncoming::bind("127.0.0.1:0".parse().unwrap()).unwrap().with_nodelay(Some(true));
            let address = format!("http://{}", incoming.local_addr().unwrap());
            let proxy = Proxy { peer: peer.channel.clone(), counts: Arc::clone(&counts) };
            tokio::spawn(Server::builder().serve_with_incoming(proxy, incoming));
            let channel = Channel::from_shared(address).unwrap().connect_lazy();
            (org.clone(), PeerAt { channel, address: peer.address.clone() })
        };
        let peers: BTreeMap<_, _> =
            session.peers(user, "care").unwrap().iter().map(proxied).collect();
        let gateway =
            Gateway::new(peers[&user.msp_id].channel.clone(), session.signer(user).unwrap());
        Self { counts, peers: Arc::new(peers), gateway }
    }

    /// The same person through this line.
    pub(super) fn carrying(&self, person: &Person, key: EncryptionKey) -> Person {
        Person::new(
            person.id().clone(),
            &self.gateway.network("care"),
            key,
            Arc::clone(&self.peers),
        )
    }

    /// From now on `number` requests arrive, and the answer to the last one is lost.
    pub(super) fn cut_at(&self, number: usize) {
        self.counts.calls.store(0, SeqCst);
        self.counts.arriving.store(number, SeqCst);
    }

    /// Runs `access`, and holds the requests with `path` back from its first `Submit` on, until `between` has run.
    pub(super) async fn overtaking<T>(
        &self,
        path: &'static str,
        access: impl Future<Output = T>,
        between: impl Future<Output = ()>,
    ) -> T {
        self.cut_at(usize::MAX);
        self.counts.has_submitted.store(false, SeqCst);
        *self.counts.held_path.lock().unwrap() = path;
        let held = self.counts.held.write().await;
        let is_waiting = self.counts.is_waiting.notified();
        let overtake = async {
            is_waiting.await;
            between.await;
        };
        let mut access = std::pin::pin!(access);
        tokio::select! {
            _ = &mut access => panic!("the access has ended without such a request"),
            () = overtake => drop(held),
        }
        access.await
    }

    pub(super) fn was_cut(&self) -> bool {
        self.counts.calls.load(SeqCst) >= self.counts.arriving.load(SeqCst)
    }
}

impl Service<Request<Body>> for Proxy {
    type Response = Response<Body>;
    type Error = Infallible;
    type Future = BoxFuture<Self::Response, Infallible>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: Request<Body>) -> Self::Future {
        let number = self.counts.calls.fetch_add(1, SeqCst) + 1;
        let (arriving, mut peer) = (self.counts.arriving.load(SeqCst), self.peer.clone());
        let counts = Arc::clone(&self.counts);
        Box::pin(async move {
            let path = request.uri().path();
            counts.has_submitted.fetch_or(path.ends_with("/Submit"), SeqCst);
            let held_path = *counts.held_path.lock().unwrap();
            if path.contains(held_path) && counts.has_submitted.load(SeqCst) {
                counts.is_waiting.notify_waiters();
                drop(counts.held.read().await);
            }
            if number <= arriving {
                std::future::poll_fn(|context| peer.poll_ready(context)).await.unwrap();
                let answer = peer.call(request).await;
                if let Some(answer) = answer.ok().filter(|_| number < arriving) {
                    return Ok(answer);
                }
            }
            Ok(Status::unavailable("the connection is cut").into_http())
        })
    }
}
