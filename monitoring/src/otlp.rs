//! The stages of transactions as OpenTelemetry spans, sent to a collector over gRPC by a thread of their own.
//!
//! A trace's id is the first half of the transaction's, and the id of the client's span its next eight bytes. So every node knows
//! both, whichever SDK made the transaction. A collector that is slow or away costs spans, and never holds a transaction up.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicU64, Ordering};
use std::thread::JoinHandle;
use std::time::Duration;

use opentelemetry_proto::tonic::collector::trace::v1::ExportTraceServiceRequest;
use opentelemetry_proto::tonic::collector::trace::v1::trace_service_client::TraceServiceClient;
use opentelemetry_proto::tonic::common::v1::{AnyValue, KeyValue, any_value::Value};
use opentelemetry_proto::tonic::resource::v1::Resource;
use opentelemetry_proto::tonic::trace::v1::{
    ResourceSpans, ScopeSpans, Span, Status, span::SpanKind, status::StatusCode,
};
use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout;
use tonic::transport::Endpoint;

use crate::stages::{Passage, Stage, trace_id};

/// Spans that wait to be sent; further ones are lost.
const WAITING_MAX: usize = 1 << 15;
const SPANS_PER_REQUEST: usize = 2_048;
const PAUSE: Duration = Duration::from_millis(250);
/// How long a collector may take for one request.
const PATIENCE: Duration = Duration::from_secs(2);

static OUTLET: OnceLock<Outlet> = OnceLock::new();
static LOST: AtomicU64 = AtomicU64::new(0);

type Told = ([u8; 32], Passage);

struct Outlet {
    address: String,
    queue: mpsc::Sender<Told>,
}

/// Sends the spans of this process until it is finished.
#[derive(Debug)]
pub struct Exporter {
    end: oneshot::Sender<()>,
    thread: JoinHandle<()>,
}

/// Why spans cannot be sent.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The address is of another form.
    #[error("{0:?} is not HOST:PORT or http://HOST:PORT; spans are sent over gRPC without TLS")]
    Address(String),
    /// A process has one collector.
    #[error("spans are sent already")]
    AlreadySet,
    /// The system gave no thread.
    #[error("spans cannot be sent: {0}")]
    Thread(#[from] std::io::Error),
}

/// Sends this process's spans to the collector at `address`, as those of `service`.
pub fn export(address: &str, service: &str) -> Result<Exporter, Error> {
    let endpoint = endpoint(address).ok_or_else(|| Error::Address(address.to_owned()))?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let ((queue, waiting), (end, ended)) = (mpsc::channel(WAITING_MAX), oneshot::channel());
    OUTLET.set(Outlet { address: address.to_owned(), queue }).map_err(|_| Error::AlreadySet)?;
    let resource =
        Resource { attributes: vec![attribute("service.name", service)], ..Resource::default() };
    let thread = std::thread::Builder::new()
        .name("otlp".to_owned())
        .spawn(move || runtime.block_on(send(&endpoint, &resource, waiting, ended)))?;
    Ok(Exporter { end, thread })
}

/// Where spans go, if anywhere.
pub fn address() -> Option<&'static str> {
    OUTLET.get().map(|outlet| outlet.address.as_str())
}

impl Exporter {
    /// Sends what waits; answers how many spans of this process no collector has taken.
    pub fn finish(self) -> u64 {
        drop(self.end);
        let _ = self.thread.join();
        LOST.load(Ordering::Relaxed)
    }
}

pub(crate) fn offer(id: [u8; 32], passage: Passage) {
    if OUTLET.get().is_some_and(|outlet| outlet.queue.try_send((id, passage)).is_err()) {
        LOST.fetch_add(1, Ordering::Relaxed);
    }
}

fn endpoint(address: &str) -> Option<Endpoint> {
    let bare = address.strip_prefix("http://").unwrap_or(address).trim_end_matches('/');
    let (host, port) = bare.rsplit_once(':')?;
    let is_plain = !host.is_empty() && !host.contains(['/', '@']) && port.parse::<u16>().is_ok();
    Endpoint::from_shared(format!("http://{bare}")).ok().filter(|_| is_plain)
}

async fn send(
    endpoint: &Endpoint,
    resource: &Resource,
    mut waiting: mpsc::Receiver<Told>,
    mut ended: oneshot::Receiver<()>,
) {
    let mut collector = TraceServiceClient::new(endpoint.connect_lazy());
    let (mut is_last, mut is_losing) = (false, false);
    while !is_last {
        is_last = timeout(PAUSE, &mut ended).await.is_ok();
        let told = Vec::from_iter(std::iter::from_fn(|| waiting.try_recv().ok()).take(WAITING_MAX));
        let mut left = told.len();
        for some in told.chunks(SPANS_PER_REQUEST) {
            let Ok(Ok(_)) = timeout(PATIENCE, collector.export(request(resource, some))).await
            else {
                break;
            };
            left -= some.len();
        }
        let lost = LOST.fetch_add(left as u64, Ordering::Relaxed) + left as u64;
        if !told.is_empty() && is_losing != (left > 0) {
            is_losing = left > 0;
            match is_losing {
                true => tracing::warn!(collector = address(), "the collector takes no spans"),
                false => tracing::info!(lost, "the collector takes spans again"),
            }
        }
    }
}

fn request(resource: &Resource, told: &[Told]) -> ExportTraceServiceRequest {
    let spans = ScopeSpans { spans: told.iter().map(span).collect(), ..ScopeSpans::default() };
    let (resource, scope_spans) = (Some(resource.clone()), vec![spans]);
    let spans = ResourceSpans { resource, scope_spans, ..ResourceSpans::default() };
    ExportTraceServiceRequest { resource_spans: vec![spans] }
}

fn span((id, passage): &Told) -> Span {
    let root = id[16..24].to_vec();
    let (span_id, parent_span_id, kind) = match passage.stage {
        Stage::Transaction => (root, Vec::new(), SpanKind::Client),
        _ => (rand::random::<[u8; 8]>().to_vec(), root, SpanKind::Server),
    };
    let code = if passage.ok { StatusCode::Unset } else { StatusCode::Error };
    let start_time_unix_nano = passage.begun_unix_us.saturating_mul(1_000);
    Span {
        trace_id: trace_id(id).to_vec(),
        span_id,
        parent_span_id,
        name: passage.stage.word().to_owned(),
        kind: kind.into(),
        start_time_unix_nano,
        end_time_unix_nano: start_time_unix_nano.saturating_add(u64::from(passage.took_us) * 1_000),
        attributes: vec![attribute("carecord.tx_id", &hex::encode(id))],
        status: Some(Status { code: code.into(), ..Status::default() }),
        ..Span::default()
    }
}

fn attribute(key: &str, text: &str) -> KeyValue {
    let value = Some(AnyValue { value: Some(Value::StringValue(text.to_owned())) });
    KeyValue { key: key.to_owned(), value, ..KeyValue::default() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_collector_is_named_by_host_and_port_and_tls_is_not_pretended() {
        for good in ["localhost:4317", "http://127.0.0.1:4317/", "[::1]:4317"] {
            assert!(endpoint(good).is_some(), "{good}");
        }
        for bad in ["", "localhost", ":4317", "https://localhost:4317", "http://a:1/v1/traces"] {
            assert!(endpoint(bad).is_none(), "{bad}");
        }
    }
}
