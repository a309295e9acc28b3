//! Chaincode in another process: a service that the peer dials, or source chaincode that it starts ([`launch`]).
//!
//! Place in the flow: an approval names such a package, and [`super::invoke`] hands the call to a [`Service`]
//! instead of running it in this process. One stream carries all calls of a chaincode ([`line`]); what a call asks for on
//! the way is answered from the same stub that built-in chaincode has ([`requests`]).

mod launch;
mod line;
mod register;
mod requests;

use std::{
    collections::BTreeMap,
    path::Path,
    sync::{
        Arc, Weak,
        atomic::{AtomicBool, Ordering},
    },
    time::{Duration, Instant},
};

use carecord_chaincode::{Response, Stub};
use carecord_comm::Endpoint;
use carecord_monitoring::ChaincodeMetrics;
use carecord_proto::protos::{self, ChaincodeMessage, chaincode_message::Type};
use parking_lot::Mutex;
use prost::Message;
use tokio::{sync::Semaphore, time::timeout_at};

use super::{
    Call,
    builders::chaincode_log,
    packages::{Code, Installed},
    stub::TxStub,
};
use crate::{
    config::{MAX_CALLS_PER_SERVICE, SERVICE_START_WAIT},
    peer::Peer,
};
use launch::{Launched, Route};
use line::Line;
use requests::Requests;

const REDIAL_INTERVAL: Duration = Duration::from_millis(100);

/// The chaincode services of one peer, by package. There are no more than packages.
#[derive(Default)]
pub(crate) struct Services {
    known: Mutex<BTreeMap<String, Weak<Service>>>,
    /// Those that each channel's definitions use. Any other ends with its last call.
    in_use: Mutex<BTreeMap<String, Vec<Arc<Service>>>>,
}

/// A chaincode service, which all channels share.
pub(crate) struct Service {
    package: String,
    origin: Origin,
    metrics: ChaincodeMetrics,
    turns: Arc<Semaphore>,
    dialled: tokio::sync::Mutex<Option<Dialled>>,
    is_first_dial: AtomicBool,
}

/// Who runs the chaincode.
enum Origin {
    External(Endpoint),
    Launched(Launched),
}

/// How the last attempt to reach a service ended.
struct Dialled {
    at: Instant,
    line: Result<Arc<Line>, String>,
}

// === impl Services ===

impl Services {
    /// The service of a package. Source chaincode is started if it does not run.
    pub(super) fn of(&self, peer: &Peer, package: &Arc<Installed>) -> Arc<Service> {
        let mut known = self.known.lock();
        if let Some(service) = known.get(&package.id).and_then(Weak::upgrade) {
            return service;
        }
        // From 0 on, or an alert would miss the first.
        peer.config().metrics.chaincode.launch_failures.with_label_values(&[&package.id]);
        let service = Arc::new(Service {
            package: package.id.clone(),
            origin: match &package.code {
                Code::Service(endpoint) => Origin::External(endpoint.clone()),
                _ => Origin::Launched(Launched::start(peer, package)),
            },
            metrics: peer.config().metrics.chaincode.clone(),
            turns: Arc::new(Semaphore::new(MAX_CALLS_PER_SERVICE)),
            dialled: tokio::sync::Mutex::default(),
            is_first_dial: AtomicBool::new(true),
        });
        known.insert(package.id.clone(), Arc::downgrade(&service));
        service
    }

    /// Replaces the services that `channel` uses. `find` runs under the lock, so an older answer never wins.
    pub(super) fn keep(&self, channel: &str, find: impl FnOnce() -> Option<Vec<Arc<Service>>>) {
        let mut in_use = self.in_use.lock();
        in_use.extend(find().map(|services| (channel.to_owned(), services)));
    }

    /// The ids of the packages whose services are in use.
    pub(super) fn packages(&self) -> Vec<String> {
        let known = self.known.lock();
        known.iter().filter(|(_, it)| it.strong_count() > 0).map(|(id, _)| id.clone()).collect()
    }
}

// === impl Service ===

impl Service {
    /// Its share of the calls that may wait at once.
    pub(crate) fn turns(&self) -> &Arc<Semaphore> {
        &self.turns
    }

    /// Runs the call of `stub`. An error is the peer's or the service's; what the chaincode refuses is a response.
    pub(super) async fn call(
        &self,
        proposal: &Call<'_>,
        stub: &mut TxStub<'_, '_>,
        is_init: bool,
    ) -> Result<Response, String> {
        let deadline = proposal.deadline;
        let line = self.line(deadline).await?;
        let mut call = line.begin(stub.channel_id(), stub.tx_id())?;
        let mut requests = Requests::default();
        let mut next = Some(requests::opening(stub, is_init));
        loop {
            if let Some(message) = next.take() {
                call.say(message, deadline).await.map_err(sending)?;
            }
            let heard = call.hear(deadline).await.map_err(sending)?;
            next = match heard.r#type() {
                Type::Completed => return completed(stub, heard),
                // The chaincode's own words, like those of every other refusal: they are the client's and for no log.
                Type::Error => {
                    let reason = String::from_utf8_lossy(&heard.payload);
                    return Ok(Response::error(format!(
                        "error in simulation: transaction returned with failure: {reason}"
                    )));
                }
                Type::Keepalive => None,
                _ => {
                    if !requests::is_quick(&heard) {
                        proposal.before_blocking().await;
                    }
                    Some(requests.answer(stub, heard))
                }
            };
        }
    }

    /// The open stream, or a new one. Who waited while another call dialled has its result, good or bad.
    async fn line(&self, deadline: Instant) -> Result<Arc<Line>, String> {
        let asked = Instant::now();
        let attempt = async {
            let endpoint = match self.route().await? {
                Route::Process(line) => return Ok(line),
                Route::Service(endpoint) => endpoint,
            };
            let mut last = self.dialled.lock().await;
            if let Some(Dialled { at, line }) = &*last
                && line.as_ref().map_or(*at > asked, |line| line.is_open())
            {
                return line.clone();
            }
            let line = Box::pin(self.dial(&endpoint, deadline)).await;
            *last = Some(Dialled { at: Instant::now(), line: line.clone() });
            line
        };
        timeout_at(deadline.into(), attempt).await.unwrap_or_else(|_| {
            self.metrics.launch_timeouts.with_label_values(&[&self.package]).inc();
            Err(self.not_launched(&format!(
                "timeout expired while starting chaincode {}",
                self.package
            )))
        })
    }

    async fn route(&self) -> Result<Route, String> {
        match &self.origin {
            Origin::External(endpoint) => Ok(Route::Service(endpoint.clone())),
            Origin::Launched(it) => it.route().await.map_err(|reason| self.not_launched(&reason)),
        }
    }

    fn not_launched(&self, reason: &str) -> String {
        let text = format!("could not launch chaincode {}: {reason}", self.package);
        if matches!(self.origin, Origin::External(_)) {
            return text;
        }
        let log = chaincode_log(Path::new(""), &self.package);
        format!("{text}. See {} in the peer's data directory", log.display())
    }

    /// Only the first dial waits for a service that does not listen yet. Later ones fail at once, so that a gateway can ask another
    /// peer. The wait leaves the call half of its time for the same reason.
    async fn open(&self, endpoint: &Endpoint, deadline: Instant) -> Result<Line, String> {
        let is_first = self.is_first_dial.swap(false, Ordering::Relaxed);
        let started = Instant::now();
        let wait = SERVICE_START_WAIT.min(deadline.saturating_duration_since(started) / 2);
        loop {
            let line = Line::open(endpoint, &self.package).await;
            let is_refused = line.as_ref().is_err_and(|it| it.contains("Connection refused"));
            if !(is_first && is_refused && started.elapsed() < wait) {
                return line;
            }
            tokio::time::sleep(REDIAL_INTERVAL).await;
        }
    }

    async fn dial(&self, endpoint: &Endpoint, deadline: Instant) -> Result<Arc<Line>, String> {
        let (package, address) = (&self.package, &endpoint.address);
        let started = Instant::now();
        let line = self.open(endpoint, deadline).await;
        count_launch(&self.metrics, package, started, line.is_ok());
        match line {
            Ok(line) => {
                tracing::info!(package, address, "chaincode service connected");
                Ok(Arc::new(line))
            }
            Err(reason) => {
                tracing::warn!(package, address, reason, "chaincode service cannot be reached");
                Err(self.not_launched(&format!("connection to {address} failed: {reason}")))
            }
        }
    }
}

fn count_launch(metrics: &ChaincodeMetrics, package: &str, started: Instant, succeeded: bool) {
    let success = if succeeded { "true" } else { "false" };
    let duration = metrics.launch_duration.with_label_values(&[package, success]);
    duration.observe(started.elapsed().as_secs_f64());
    if !succeeded {
        metrics.launch_failures.with_label_values(&[package]).inc();
    }
}

fn sending(reason: &str) -> String {
    format!("error sending: {reason}")
}

/// The chaincode's answer, with its event.
fn completed(stub: &mut TxStub<'_, '_>, message: ChaincodeMessage) -> Result<Response, String> {
    let response = protos::Response::decode(message.payload)
        .map_err(|error| format!("failed to unmarshal response: {error}"))?;
    if let Some(event) = message.chaincode_event {
        stub.set_event(&event.event_name, event.payload).map_err(|error| error.to_string())?;
    }
    let protos::Response { status, message, payload } = response;
    Ok(Response { status, message, payload })
}
