//! `/healthz` and `/metrics` of a service that is a client of the network: the portal or an EHR synchronisation.

use std::path::PathBuf;
use std::sync::Arc;

use axum::Router;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use futures::future::BoxFuture;

use super::{FailedCheck, health_response, metrics_response, token};
use crate::Registry;
use crate::metrics::ServiceMetrics;

/// Tests whether a service can do its work, and gives the reason if it cannot.
pub type Probe = Arc<dyn Fn() -> BoxFuture<'static, Result<(), String>> + Send + Sync>;

struct Service {
    registry: Registry,
    metrics: ServiceMetrics,
    token_file: PathBuf,
    probe: Probe,
}

/// Anyone can read `/healthz`. `/metrics` requires the token in `token_file`.
pub fn service_routes(registry: Registry, token_file: PathBuf, probe: Probe) -> Router {
    let service = Service { metrics: ServiceMetrics::new(&registry), registry, token_file, probe };
    Router::new()
        .route("/healthz", get(healthz))
        .route("/metrics", get(metrics))
        .with_state(Arc::new(service))
}

async fn check(service: Arc<Service>) -> Result<(), String> {
    let health = (service.probe)().await;
    service.metrics.healthy.set(health.is_ok().into());
    health
}

async fn healthz(State(service): State<Arc<Service>>) -> Response {
    let failed = |reason| FailedCheck { component: "service".to_owned(), reason };
    health_response(Vec::from_iter(check(service).await.err().map(failed)))
}

async fn metrics(State(service): State<Arc<Service>>, headers: HeaderMap) -> Response {
    if !token::is_presented(&headers, &service.token_file) {
        let reason = "the organisation's metrics token is required";
        return (StatusCode::UNAUTHORIZED, reason).into_response();
    }
    // The next scrape reports the result, so a slow probe cannot make the service look down.
    tokio::spawn(check(Arc::clone(&service)));
    metrics_response(&service.registry)
}
