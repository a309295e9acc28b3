//! Keeps revoked administrators out of an orderer's administration API, and from changing a node's log levels.
//!
//! TLS checks no CRL, and a channel has none of a TLS CA. `cert revoke` therefore lists an administrator's TLS certificates on the
//! organisation's ordinary CRL, which reaches its nodes on every host.

use std::path::Path;
use std::sync::Arc;

use axum::Router;
use axum::extract::Request;
use axum::http::StatusCode;
use axum::middleware::{Next, from_fn};
use axum::response::IntoResponse;
use carecord_ca::service::Ca;
use carecord_channel::Bundle;
use carecord_monitoring::operations::ClientSerial;

use crate::admin::configuring::{crl_entries, msps};
use crate::base::background::directory_of;
use crate::base::certificates::is_random_serial;
use crate::consortium::renewal::has_revoked_tls;
use crate::state::host::newest_kept;

/// Whether the TLS certificate with a serial number is revoked.
pub(super) type Revocations = Arc<dyn Fn(&str) -> bool + Send + Sync>;

/// The CRLs of the organisation `msp_id` on a node's channels.
pub(super) fn on_channels(
    msp_id: &str,
    bundles: impl Fn() -> Vec<Arc<Bundle>> + Send + Sync + 'static,
) -> Revocations {
    let msp_id = msp_id.to_owned();
    Arc::new(move |serial: &str| is_revoked(&bundles(), &msp_id, serial))
}

/// A CA is on no channel. It asks its database, and its network directory for the certificates that it has not issued itself.
pub(super) fn at_ca(msp_id: &str, cas: Vec<Arc<Ca>>, config_file: &Path) -> Revocations {
    let (msp_id, config_file) = (msp_id.to_owned(), config_file.to_owned());
    Arc::new(move |serial: &str| {
        let mut issued = cas.iter().flat_map(|it| it.store().certificates()).flatten();
        if issued.any(|it| it.serial == serial && it.revoked.is_some()) {
            return true;
        }
        let Some(Ok(file)) = directory_of(&config_file).map(|it| it.read()) else { return false };
        let kept = file.channels.iter().filter_map(|it| newest_kept(&it.genesis_file).ok());
        let bundles = Vec::from_iter(kept.map(|(_, bundle)| Arc::new(bundle)));
        is_revoked(&bundles, &msp_id, serial)
            || file.users.iter().any(|it| has_revoked_tls(it, serial))
    })
}

/// Refuses the requests that `is_guarded` selects, if their caller is revoked.
pub(super) fn refuse_revoked(
    routes: Router,
    revocations: Revocations,
    is_guarded: fn(&Request) -> bool,
) -> Router {
    routes.layer(from_fn(move |request: Request, next: Next| {
        let serial = request.extensions().get::<ClientSerial>();
        let is_refused = is_guarded(&request) && serial.is_some_and(|it| revocations(&it.0));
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
