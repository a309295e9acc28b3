//! What goes on beside a node's work, whatever its kind, until it is told to end.

use carecord_comm::TlsIdentity;
use carecord_monitoring::CertificateMetrics;
use tokio::sync::Notify;

use super::expiry::{self, Channels};
use super::listener::ListenerTls;
use super::reach;
use super::reload::{Reloading, Renewable};
use super::run::wait_for_end;
use crate::base::node_config::NodeConfig;
use crate::error::Outcome;

/// Follows the node's files, its certificates' ends and its listener. `shown` is shared with that, `beside` are its further ones.
pub(super) async fn until_end(
    config: &NodeConfig,
    (node, shown, beside): (&dyn Renewable, &TlsIdentity, &[ListenerTls]),
    channels: &Channels,
    metrics: &CertificateMetrics,
) -> Outcome<()> {
    super::started::tell();
    let (reloading, taken) = (Reloading { config, node, shown, beside }, Notify::new());
    tokio::select! {
        ended = wait_for_end() => ended,
        failed = reloading.follow(&taken, metrics) => failed,
        () = expiry::follow(config, (shown, &taken), channels, metrics) => Ok(()),
        () = reach::follow(config, shown, metrics) => Ok(()),
    }
}
