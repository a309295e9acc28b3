//! Test signatures with a node's keys in a token, so that an outage shows before a request needs them.

use std::sync::Arc;
use std::time::Duration;

use carecord_monitoring::{CertificateMetrics, HealthCheck, Registry};
use carecord_msp::keystore::pkcs11::Key;
use carecord_peer::Peer;
use tokio::sync::watch;
use tonic::service::Interceptor;
use tonic::{Request, Status};

use crate::base::hsm;
use crate::base::node_config::NodeConfig;
use crate::codes::Code;

const INTERVAL: Duration = Duration::from_secs(10);
/// Shorter than the time for which clients wait for two peers to agree.
const GATE_INTERVAL: Duration = Duration::from_secs(1);
const TIMEOUT: Duration = Duration::from_secs(10);
const MESSAGE: &[u8] = b"carecord token probe";
/// What callers are told. Only the log has the details.
const OUTAGE: &str = "this node's PKCS#11 token does not sign";

/// Refuses calls while the peer cannot sign, so that clients fail over. Such a peer cannot request blocks either, and
/// would answer from a stale ledger.
#[derive(Clone)]
pub(super) struct Gate<I> {
    has_failed: watch::Receiver<bool>,
    next: I,
}

impl<I> Gate<I> {
    pub(super) fn start(config: &NodeConfig, peer: Arc<Peer>, next: I) -> Self {
        let (sender, has_failed) = watch::channel(false);
        let test = move |_: &[String]| peer.signer().sign(MESSAGE).map(drop);
        tokio::spawn(repeat(config.clone(), GATE_INTERVAL, test, move |outcome| {
            sender.send_replace(outcome.is_err());
        }));
        Self { has_failed, next }
    }
}

impl<I: Interceptor> Interceptor for Gate<I> {
    fn call(&mut self, request: Request<()>) -> Result<Request<()>, Status> {
        if *self.has_failed.borrow() {
            return Err(Status::unavailable(OUTAGE));
        }
        self.next.call(request)
    }
}

/// Tests the keys that the node's files name, for its health check, metrics and log.
pub(super) fn start(config: &NodeConfig, registry: &Registry) -> HealthCheck {
    let gauge = CertificateMetrics::hsm_unavailable(registry);
    let (sender, has_failed) = watch::channel(false);
    let test =
        |uris: &[String]| uris.iter().try_for_each(|it| Key::open(it)?.sign(MESSAGE).map(drop));
    tokio::spawn(repeat(config.clone(), INTERVAL, test, move |outcome| {
        gauge.set(outcome.is_err().into());
        match (sender.send_replace(outcome.is_err()), outcome) {
            (_, Err(reason)) => tracing::error!(code = Code::Hsm.text(), %reason, "cannot sign"),
            (true, Ok(())) => tracing::info!("the PKCS#11 token signs again"),
            (false, Ok(())) => {}
        }
    }));
    Arc::new(move || if *has_failed.borrow() { Err(OUTAGE.to_owned()) } else { Ok(()) })
}

/// Runs `test` with the node's URIs until the runtime stops. A node without keys in a token always passes.
async fn repeat(
    config: NodeConfig,
    interval: Duration,
    test: impl Fn(&[String]) -> Result<(), carecord_msp::Error> + Clone + Send + 'static,
    report: impl Fn(Result<(), String>) + Send + Sync,
) {
    loop {
        let (uris, test) = (hsm::uris_of(&config), test.clone());
        if uris.is_empty() {
            report(Ok(()));
            tokio::time::sleep(INTERVAL).await;
            continue;
        }
        let mut running =
            tokio::task::spawn_blocking(move || test(&uris).map_err(|it| it.to_string()));
        let ended = loop {
            match tokio::time::timeout(TIMEOUT, &mut running).await {
                Ok(ended) => break ended,
                Err(_) => report(Err("the test signature timed out".to_owned())),
            }
        };
        report(ended.unwrap_or_else(|error| Err(error.to_string())));
        tokio::time::sleep(interval).await;
    }
}
