//! Whether a new client could connect. Open connections, Prometheus' among them, outlive an ended certificate and a full listener.

use std::io;
use std::net::{TcpStream, ToSocketAddrs};
use std::time::Duration;

use carecord_comm::{HttpsClient, TlsIdentity};
use carecord_monitoring::CertificateMetrics;

use super::guard;
use crate::base::node_config::NodeConfig;

const PAUSE: Duration = Duration::from_secs(10);
const PATIENCE: Duration = Duration::from_secs(5);

/// Connects to the node's own address again and again, until the future is dropped.
pub(super) async fn follow(config: &NodeConfig, shown: &TlsIdentity, metrics: &CertificateMetrics) {
    loop {
        tokio::time::sleep(PAUSE).await;
        let (config, shown) = (config.clone(), shown.clone());
        let tried = tokio::task::spawn_blocking(move || connect(&config, shown)).await;
        let tried = tried.unwrap_or_else(|error| Err(error.into()));
        match (&tried, metrics.reachable.get() == 1) {
            (Err(error), true) => tracing::error!(%error, "new clients cannot connect"),
            (Ok(()), false) => tracing::info!("new clients can connect again"),
            _ => {}
        }
        metrics.reachable.set(tried.is_ok().into());
    }
}

fn connect(config: &NodeConfig, shown: TlsIdentity) -> io::Result<()> {
    let cas = config.own_tls_cas().map_err(io::Error::other)?;
    if cas.is_empty() {
        return Ok(());
    }
    let name = guard::hosts(&shown).into_iter().next().unwrap_or_default().replace('*', "node");
    let address = config.client_listen().to_socket_addrs()?.next();
    let stream =
        TcpStream::connect_timeout(&address.ok_or(io::ErrorKind::AddrNotAvailable)?, PATIENCE)?;
    stream.set_read_timeout(Some(PATIENCE))?;
    HttpsClient::new(&cas, Some(shown)).map_err(io::Error::other)?.greet(stream, &name)
}
