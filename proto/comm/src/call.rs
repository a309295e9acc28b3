//! One call: admitted or refused by its service's limit, counted, passed to its handler.

use std::{
    collections::HashMap,
    pin::Pin,
    sync::{Arc, RwLock},
    task::{Context, Poll},
    time::{Duration, Instant},
};

use bytes::Bytes;
use carecord_monitoring::GrpcMetrics;
use http_body_util::Full;
use hyper::body::{Body as HttpBody, Frame, Incoming, SizeHint};
use tonic::{Code, Status, body::Body, codegen::http, service::Routes};
use tower::Service;

use crate::{
    Limits,
    callers::Callers,
    fairness::{ActiveCall, ConnectionShare},
    inbound::{Inbound, Question, Terms, drain},
    limits::{ENDING_CALLS, HELD_REFUSALS, MAX_COUNTED_METHODS},
    messages::MessageCounter,
    places::{Places, Stage, Taken},
    presence::PROBE,
    refusals::{Reservations, hold},
    server::grpc_timeout,
    status::code_name,
};

/// Calls of these services or methods are streams, and counted as such.
const STREAMS: [&str; 7] = [
    "/protos.Chaincode",
    "/protos.Deliver/",
    "/orderer.AtomicBroadcast/",
    "/carecord.orderer.Cluster/",
    "/gateway.Gateway/ChaincodeEvents",
    "/carecord.vault.Vault/Put",
    "/carecord.vault.Vault/Get",
];
/// Clients send these as streams, so they may take any time; every other call has one request.
const REQUEST_STREAMS: [&str; 5] = [
    "/protos.Chaincode",
    "/protos.Deliver/",
    "/orderer.AtomicBroadcast/",
    "/carecord.orderer.Cluster/Step",
    "/carecord.vault.Vault/Put",
];
/// The vault's unary methods whose names begin like its streams.
const UNARY: &str = "/carecord.vault.Vault/PutWraps";
/// The flag and the length before a gRPC message.
const MESSAGE_PREFIX: usize = 5;

/// What all connections of a server share to answer calls.
pub(crate) struct Calls {
    pub(crate) callers: Callers,
    routes: Routes,
    limits: HashMap<&'static str, Arc<Places>>,
    ending: Arc<Places>,
    held: Arc<Places>,
    reservations: Reservations,
    request_timeout: Duration,
    inbound: Inbound,
    metrics: Option<GrpcMetrics>,
    methods: RwLock<HashMap<String, Arc<Method>>>,
}

/// A method's labels.
struct Method {
    service: String,
    method: String,
    is_stream: bool,
}

/// Counts one call when it ends.
struct Meter {
    metrics: GrpcMetrics,
    method: Arc<Method>,
    started: Instant,
    code: Code,
}

/// Counts an open connection.
pub(crate) struct OpenConnection(Option<GrpcMetrics>);

/// An answer's body; when it ends, so does the call.
struct Answer {
    body: Body,
    meter: Option<Meter>,
    messages: MessageCounter,
    _place: Place,
}

/// A call's place: in its service, in its connection's share of it, and as a sign of use.
struct Place {
    _taken: [Option<Taken>; 2],
    _call: ActiveCall,
}

// === impl Calls ===

impl Calls {
    pub(crate) fn new(
        routes: Routes,
        limits: &Limits,
        metrics: Option<GrpcMetrics>,
        reservations: Reservations,
    ) -> Self {
        let request_timeout = limits.request_timeout;
        let limits = limits
            .calls_per_service
            .iter()
            .map(|(service, limit)| (*service, Places::watched(service, *limit)))
            .collect();
        let inbound = Inbound::default();
        let ending = Places::watched("gateway.Gateway", ENDING_CALLS);
        Self {
            callers: Callers::new(),
            routes,
            limits,
            ending,
            held: Places::new("", HELD_REFUSALS),
            reservations,
            request_timeout,
            inbound,
            metrics,
            methods: RwLock::default(),
        }
    }

    pub(crate) fn connection(&self) -> OpenConnection {
        if let Some(metrics) = &self.metrics {
            metrics.connections_opened.inc();
        }
        OpenConnection(self.metrics.clone())
    }

    pub(crate) fn count_refusal(&self) {
        if let Some(metrics) = &self.metrics {
            metrics.refused.inc();
        }
    }

    pub(crate) async fn answer(
        &self,
        request: http::Request<Incoming>,
        share: &ConnectionShare,
    ) -> http::Response<Body> {
        let path = request.uri().path();
        if path == PROBE {
            // Not counted: it is nobody's call, and no failure.
            return crate::introduction::answer();
        }
        let place = match self.place(path, share) {
            Ok(place) => place,
            Err(full) => return Box::pin(self.over_limit(request, full, share)).await,
        };
        let meter = self.meter(path);
        let counted = meter
            .as_ref()
            .filter(|meter| meter.method.is_stream)
            .map(|meter| (meter.metrics.clone(), Arc::clone(&meter.method)));
        let is_stream = sends_stream(path);
        let terms = Terms::of(path, is_stream, self.request_timeout);
        let allowance = self.inbound.of(&share.inbound);
        let on_messages = counted.map(|(metrics, method)| {
            move |begun| {
                metrics.messages_received.with_label_values(&method.labels()).inc_by(begun);
            }
        });
        let turn = (!is_stream).then(|| share.turns.next());
        let request =
            request.map(|body| Body::new(Question::new(body, terms, allowance, on_messages, turn)));
        self.pass_on(request, meter, place).await
    }

    /// Answers a call for which `full` has no slot.
    async fn over_limit(
        &self,
        request: http::Request<Incoming>,
        full: &Places,
        share: &ConnectionShare,
    ) -> http::Response<Body> {
        let (head, body) = request.into_parts();
        let path = head.uri.path();
        if sends_stream(path) {
            self.count_refusal();
            return full.turn_away(Instant::now()).into_http();
        }
        if let Some(body) = drain(body).await.filter(|it| is_one_message(it))
            && (self.reservations)(path, &body.slice(MESSAGE_PREFIX..))
            && let Some(taken) = self.ending.take(Stage::Alone, Instant::now())
        {
            let place = Place { _taken: [Some(taken), None], _call: share.activity.begin() };
            let (meter, body) = (self.meter(path), Body::new(Full::new(body)));
            return Box::pin(self.pass_on(http::Request::from_parts(head, body), meter, place))
                .await;
        }
        self.count_refusal();
        let timeout =
            head.headers.get("grpc-timeout").and_then(|it| grpc_timeout(it.to_str().ok()?));
        hold(full.turn_away(Instant::now()), timeout, [&share.held, &self.held]).await.into_http()
    }

    fn meter(&self, path: &str) -> Option<Meter> {
        self.metrics.as_ref().map(|metrics| Meter::begin(metrics, self.method(path)))
    }

    async fn pass_on(
        &self,
        request: http::Request<Body>,
        mut meter: Option<Meter>,
        place: Place,
    ) -> http::Response<Body> {
        let Ok(response) = self.routes.clone().call(request).await;
        let (parts, body) = response.into_parts();
        if let (Some(meter), Some(code)) = (&mut meter, status_code(&parts.headers)) {
            meter.code = code;
        }
        let messages = MessageCounter::default();
        let body = Body::new(Answer { body, meter, messages, _place: place });
        http::Response::from_parts(parts, body)
    }

    /// A slot for the call, or the limit that it has reached.
    fn place<'a>(&'a self, path: &str, share: &'a ConnectionShare) -> Result<Place, &'a Places> {
        let service = path.split('/').nth(1).unwrap_or_default();
        let place = |_taken| Ok(Place { _taken, _call: share.activity.begin() });
        let (Some(own), Some(all)) = (share.services.get(service), self.limits.get(service)) else {
            return place([None, None]);
        };
        let (stage, now) = (Stage::of(path), Instant::now());
        let full = match own.take(stage, now).map(|own| (own, all.take(stage, now))) {
            Some((own, Some(all))) => return place([Some(own), Some(all)]),
            Some(_) => match self.callers.reserved_slot(all, share.address, &share.activity) {
                Some(reserved) => return place(reserved),
                None => all,
            },
            None => own,
        };
        match (stage == Stage::Ending).then(|| self.ending.take(stage, now)).flatten() {
            None => Err(full),
            further => place([further, None]),
        }
    }

    fn method(&self, path: &str) -> Arc<Method> {
        if let Some(known) = self.methods.read().ok().and_then(|all| all.get(path).cloned()) {
            return known;
        }
        let Ok(mut all) = self.methods.write() else { return Arc::new(Method::unknown()) };
        if all.len() >= MAX_COUNTED_METHODS {
            return Arc::new(Method::unknown());
        }
        Arc::clone(all.entry(path.to_owned()).or_insert_with(|| Arc::new(Method::of(path))))
    }
}

// === impl Method ===

impl Method {
    fn of(path: &str) -> Self {
        let mut parts = path.trim_start_matches('/').splitn(2, '/');
        let mut label = || parts.next().unwrap_or("unknown").replace('.', "_");
        let is_stream =
            STREAMS.iter().any(|stream| path.starts_with(stream)) && !path.starts_with(UNARY);
        Self { service: label(), method: label(), is_stream }
    }

    fn unknown() -> Self {
        Self { service: "unknown".to_owned(), method: "unknown".to_owned(), is_stream: false }
    }

    fn labels(&self) -> [&str; 2] {
        [&self.service, &self.method]
    }
}

// === impl Meter ===

impl Meter {
    fn begin(metrics: &GrpcMetrics, method: Arc<Method>) -> Self {
        let received =
            if method.is_stream { &metrics.stream_received } else { &metrics.unary_received };
        received.with_label_values(&method.labels()).inc();
        // A call whose body ends without a status was given up by its client.
        let code = Code::Cancelled;
        Self { metrics: metrics.clone(), method, started: Instant::now(), code }
    }
}

impl Drop for Meter {
    fn drop(&mut self) {
        let (completed, duration) = if self.method.is_stream {
            (&self.metrics.stream_completed, &self.metrics.stream_duration)
        } else {
            (&self.metrics.unary_completed, &self.metrics.unary_duration)
        };
        let [service, method] = self.method.labels();
        let labels = [service, method, code_name(self.code)];
        completed.with_label_values(&labels).inc();
        duration.with_label_values(&labels).observe(self.started.elapsed().as_secs_f64());
        match self.code {
            _ if self.method.is_stream => {}
            Code::ResourceExhausted => self.metrics.refused.inc(),
            Code::Unavailable | Code::DeadlineExceeded | Code::Internal | Code::DataLoss => {
                self.metrics.failed.inc();
            }
            _ => self.metrics.served.inc(),
        }
    }
}

impl Drop for OpenConnection {
    fn drop(&mut self) {
        if let Some(metrics) = &self.0 {
            metrics.connections_closed.inc();
        }
    }
}

// === bodies ===

impl HttpBody for Answer {
    type Data = Bytes;
    type Error = Status;

    fn poll_frame(
        self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Status>>> {
        let this = self.get_mut();
        let frame = std::task::ready!(Pin::new(&mut this.body).poll_frame(cx));
        if let (Some(Ok(frame)), Some(meter)) = (&frame, &mut this.meter) {
            if let Some(trailers) = frame.trailers_ref() {
                meter.code = status_code(trailers).unwrap_or(Code::Unknown);
            }
            if let (true, Some(data)) = (meter.method.is_stream, frame.data_ref()) {
                let sent = this.messages.take(data).begun;
                meter.metrics.messages_sent.with_label_values(&meter.method.labels()).inc_by(sent);
            }
        }
        Poll::Ready(frame)
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}

/// Whether the client of a method sends a stream of requests.
fn sends_stream(path: &str) -> bool {
    REQUEST_STREAMS.iter().any(|stream| path.starts_with(stream)) && !path.starts_with(UNARY)
}

/// Whether a body is exactly one gRPC message.
fn is_one_message(body: &[u8]) -> bool {
    let parts = body.split_first_chunk::<MESSAGE_PREFIX>();
    parts.is_some_and(|([_, length @ ..], message)| {
        u32::from_be_bytes(*length) as usize == message.len()
    })
}

fn status_code(headers: &http::HeaderMap) -> Option<Code> {
    headers.get("grpc-status").map(|code| Code::from_bytes(code.as_bytes()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn methods_are_labelled_as_fabric_labels_them() {
        let method = Method::of("/orderer.AtomicBroadcast/Broadcast");
        assert_eq!(method.labels(), ["orderer_AtomicBroadcast", "Broadcast"]);
        assert!(method.is_stream);
        assert!(!Method::of("/gateway.Gateway/Endorse").is_stream);
        assert!(!Method::of("/carecord.vault.Vault/PutWraps").is_stream);
        assert!(Method::of("/carecord.vault.Vault/Put").is_stream);
    }
}
