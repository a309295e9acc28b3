//! Keeps revoked administrators out of an orderer's administration API.
//!
//! TLS checks no CRL, and a channel has none of a TLS CA. `cert revoke` therefore lists an administrator's TLS certificates on the
//! organisation's ordinary CRL, which reaches its orderers on every host.

use std::sync::Arc;

use axum::Router;
use axum::extract::Request;
use axum::http::StatusCode;
use axum::middleware::{Next, from_fn};
use axum::response::IntoResponse;
use carecord_channel::Bundle;
use carecord_monitoring::operations::ClientSerial;
use carecord_orderer::Orderer;

use crate::certificates::is_random_serial;
use crate::configuring::{crl_entries, msps};

/// `routes` for callers who are on no CRL of the organisation `msp_id`, on any of the orderer's channels.
pub(super) fn refuse_revoked(routes: Router, orderer: &Orderer, msp_id: &str) -> Router {
    let (statuses, msp_id) = (Arc::new(orderer.statuses()), msp_id.to_owned());
    routes.layer(from_fn(move |request: Request, next: Next| {
        let serial = request.extensions().get::<ClientSerial>();
        let is_refused = serial.is_some_and(|it| is_revoked(&statuses.bundles(), &msp_id, &it.0));
        async move {
            if is_refused {
                let body = serde_json::json!({"error": "the TLS client certificate is revoked"});
                return (StatusCode::FORBIDDEN, axum::Json(body)).into_response();
            }
            next.run(request).await
        }
    }))
}

fn is_revoked(bundles: &[Arc<Bundle>], msp_id: &str, serial: &str) -> bool {
    let own = bundles.iter().flat_map(|it| msps::all(it)).filter(|it| it.name == msp_id);
    let mut entries = own.flat_map(|it| it.revocation_list).flat_map(|it| crl_entries(&it));
    is_random_serial(serial) && entries.any(|(listed, _)| listed == serial)
}
