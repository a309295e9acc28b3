//! The portal's health check and request metrics.

use std::sync::Arc;
use std::time::Instant;

use axum::Router;
use axum::extract::{Request, State};
use axum::http::{StatusCode, header::CACHE_CONTROL};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use carecord_client::session::from_sdk;
use carecord_monitoring::Registry;
use carecord_monitoring::metrics::PortalMetrics;
use carecord_monitoring::operations::Probe;
use carecord_sdk::health::calls;
use futures::FutureExt;
use tokio::sync::Mutex;

use crate::Portal;
use crate::limits::{HEALTH_AGE, HEALTH_TIMEOUT};

/// Prefix of the contracts' error codes. A refusal by a contract shows that the ledger answers.
const CONTRACT_ERROR: &str = "CR-CC-";

type Verdict = Result<(), String>;

/// Marks a failure whose HTTP status is 200, as in gRPC-Web.
#[derive(Clone, Copy)]
pub(crate) struct Failed;

struct Health {
    portal: Arc<Portal>,
    /// Anyone can ask for the health, so callers share one query of the ledger.
    last: Mutex<Option<(Instant, Verdict)>>,
}

/// Adds request metrics and `/healthz` to `routes`. Also returns the health check for monitoring.
///
/// Only that one covers text messages. The public `/healthz` is for load balancers, which must keep forwarding
/// during the provider's outage: everything but sign-up works, and only a new message can show that it is over.
pub(crate) fn observe(portal: Arc<Portal>, routes: Router, registry: &Registry) -> (Router, Probe) {
    let health = Arc::new(Health { portal: Arc::clone(&portal), last: Mutex::default() });
    let probe: Probe = Arc::new(move || {
        // In a task, so that a caller who disconnects does not cancel the shared query.
        let verdict = tokio::spawn(Arc::clone(&health).check());
        verdict.map(|it| it.unwrap_or_else(|error| Err(error.to_string()))).boxed()
    });
    let routes = routes
        .layer(from_fn_with_state(PortalMetrics::new(registry), count))
        .route("/healthz", get(healthz).with_state(Arc::clone(&probe)));
    let monitored: Probe = Arc::new(move || match portal.text_outage() {
        Some(reason) => {
            also_failing(probe(), format!("cannot send text messages: {reason}")).boxed()
        }
        None => probe(),
    });
    (routes, monitored)
}

async fn also_failing(verdict: impl Future<Output = Verdict>, reason: String) -> Verdict {
    match verdict.await {
        Ok(()) => Err(reason),
        Err(first) => Err(format!("{first}; {reason}")),
    }
}

impl Health {
    async fn check(self: Arc<Self>) -> Verdict {
        let mut last = self.last.lock().await;
        if let Some((_, verdict)) = last.as_ref().filter(|(at, _)| at.elapsed() < HEALTH_AGE) {
            return verdict.clone();
        }
        let verdict = self.query_ledger().await;
        *last = Some((Instant::now(), verdict.clone()));
        verdict
    }

    async fn query_ledger(&self) -> Verdict {
        let view = self.portal.folder.view();
        let me = calls::identity::me();
        let query = Box::pin(me.send(&view.ledger.0));
        let answer = tokio::time::timeout(HEALTH_TIMEOUT, query).await;
        let answer = answer.map_err(|_| "cannot query the ledger: no answer in time".to_owned())?;
        match answer.map_err(|error| from_sdk(&error)) {
            Err(failure) if !failure.code().starts_with(CONTRACT_ERROR) => {
                Err(format!("cannot query the ledger: {}", failure.code()))
            }
            _ => Ok(()),
        }
    }
}

/// For load balancers. The public listener gives no reason.
async fn healthz(State(probe): State<Probe>) -> Response {
    let status = probe().await.map_or(StatusCode::SERVICE_UNAVAILABLE, |()| StatusCode::OK);
    (status, [(CACHE_CONTROL, "no-store")]).into_response()
}

async fn count(State(metrics): State<PortalMetrics>, request: Request, next: Next) -> Response {
    let begun = Instant::now();
    let response = next.run(request).await;
    let outcome = match response.status() {
        StatusCode::SERVICE_UNAVAILABLE => "refused",
        status if status.is_server_error() => "failed",
        _ if response.extensions().get::<Failed>().is_some() => "failed",
        _ => "served",
    };
    metrics.requests.with_label_values(&[outcome]).inc();
    metrics.duration.with_label_values(&[outcome]).observe(begun.elapsed().as_secs_f64());
    response
}
