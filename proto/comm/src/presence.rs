//! Whether a node is there: a process that is gone refuses at once, a broken line says nothing at all.
//!
//! Place in the flow: whoever waits for a node and could ask another one awaits [`Presence::silence`] beside the call. A probe
//! tells a slow call from a silent node, and probes find a silent node again, so that nobody's transaction has to.

use std::sync::{Arc, Weak};
use std::time::Duration;

use tokio::sync::watch;
use tokio::time::{Instant, sleep_until, timeout, timeout_at};
use tonic::{body::Body, codegen::http, transport::Channel};
use tower::ServiceExt;

/// A method that nobody has; every gRPC server says so at once.
pub(crate) const PROBE: &str = "/carecord.Presence/Probe";
/// How long a call waits before its node is probed, and how long that probe may take.
const PATIENCE: Duration = Duration::from_millis(500);
/// Between two probes of a silent node.
const DISTANCE: Duration = Duration::from_secs(1);
/// How often a node is found silent before a call to it is given up.
const LOOKS: usize = 3;

/// What is known of whether the other end of a connection answers.
#[derive(Debug)]
pub struct Presence {
    connection: Channel,
    state: Arc<watch::Sender<State>>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum State {
    /// With the time at which the last probe ended.
    Trusted(Option<Instant>),
    Probed,
    Silent,
}

// === impl Presence ===

impl Presence {
    /// Of a node that counts as there until a probe goes unanswered.
    pub fn new(connection: Channel) -> Self {
        Self { connection, state: Arc::new(watch::Sender::new(State::Trusted(None))) }
    }

    /// Whether the node has fallen silent and was not found again.
    pub fn is_silent(&self) -> bool {
        *self.state.borrow() == State::Silent
    }

    /// Ends within about a second if the node is silent, or falls so. However many wait, they share the probes.
    pub async fn silence(&self) {
        let mut heard = Instant::now();
        loop {
            sleep_until(heard + PATIENCE).await;
            if self.answered_since(heard).is_none() {
                self.doubt();
                let _ = self.state.subscribe().wait_for(|state| *state != State::Probed).await;
            }
            if self.is_silent() {
                return;
            }
            heard = self.answered_since(heard).unwrap_or_else(Instant::now);
        }
    }

    /// When the last probe ended, if that was after `moment`.
    fn answered_since(&self, moment: Instant) -> Option<Instant> {
        let State::Trusted(answered) = *self.state.borrow() else { return None };
        answered.filter(|answered| *answered > moment)
    }

    /// What `call` answers, unless the node stays silent for about two seconds: for who can do without it, and asks no other.
    pub async fn unless_silent<T>(&self, call: impl Future<Output = T>) -> Option<T> {
        let lasting = async {
            for _ in 0..LOOKS {
                self.silence().await;
            }
        };
        tokio::select! {
            biased;
            answer = call => Some(answer),
            () = lasting => None,
        }
    }

    /// Has the node probed, unless that is under way: the next call may then know better than to wait for it.
    pub fn doubt(&self) {
        let is_first = self.state.send_if_modified(|state| {
            let was_trusted = matches!(state, State::Trusted(_));
            *state = if was_trusted { State::Probed } else { *state };
            was_trusted
        });
        if is_first {
            tokio::spawn(look_for(self.connection.clone(), Arc::downgrade(&self.state)));
        }
    }
}

/// Opens a connection in the background, so that a later call does not wait for the handshakes of TCP and TLS.
pub fn connect_early(connection: Channel) {
    tokio::spawn(timeout(crate::limits::CONNECT_TIMEOUT, answers(connection)));
}

/// Probes until the node answers, or nobody cares any more. A refusal of the first probe is no silence: calls get it too.
async fn look_for(connection: Channel, state: Weak<watch::Sender<State>>) {
    let tell = |found| state.upgrade().map(|state| state.send_replace(found)).is_some();
    if timeout(PATIENCE, answers(connection.clone())).await.is_err() {
        while tell(State::Silent) {
            let next = Instant::now() + DISTANCE;
            if timeout_at(next, answers(connection.clone())).await == Ok(true) {
                break;
            }
            sleep_until(next).await;
        }
    }
    tell(State::Trusted(Some(Instant::now())));
}

async fn answers(connection: Channel) -> bool {
    probe(connection).await.is_ok()
}

pub(crate) async fn probe(
    connection: Channel,
) -> Result<http::Response<Body>, tonic::transport::Error> {
    let probe = http::Request::post(PROBE)
        .header("content-type", "application/grpc")
        .header("te", "trailers")
        .body(Body::empty());
    connection.oneshot(probe.expect("its parts are constants")).await
}
