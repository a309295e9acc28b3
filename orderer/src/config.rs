//! What an orderer is told at its start.

use std::net::ToSocketAddrs;
use std::path::PathBuf;
use std::sync::Arc;

use carecord_comm::ServerTls;
use carecord_consensus::Acknowledge;
use carecord_msp::Signer;

use crate::OwnCertificates;

/// Everything that [`Orderer::start`](crate::Orderer::start) needs; read from files by the caller.
pub struct Config {
    /// The node's name, for logs.
    pub name: String,
    /// Where its channels' logs lie, a folder each.
    pub data: PathBuf,
    /// Where clients reach Broadcast and Deliver.
    pub client_listen: String,
    /// TLS of the client listener.
    pub client_tls: ServerTls,
    /// Where other orderers reach this one; one listener serves them and clients if this is the same port.
    pub cluster_listen: String,
    /// TLS of the cluster listener; must require a client certificate.
    pub cluster_tls: ServerTls,
    /// How this node shows itself to other orderers, and by which it finds itself among the consenters.
    pub own: Arc<OwnCertificates>,
    /// Signs blocks.
    pub signer: Arc<dyn Signer>,
    /// When clients hear SUCCESS.
    pub acknowledge: Acknowledge,
    /// Whether this node asks the other consenters to readmit it after it has lost data. Every node answers such a request.
    pub asks_for_readmission: bool,
}

// === impl Config ===

impl Config {
    /// The address of the only listener, if clients and orderers have one port: two listeners could not both have it. Of two
    /// ways to write the host the one counts that stands for all addresses of the machine.
    pub(crate) fn shared_address(&self) -> Option<&str> {
        let (client, cluster) = (&self.client_listen, &self.cluster_listen);
        let resolved = |address: &String| address.to_socket_addrs().ok()?.next();
        let (one, other) = (resolved(client)?, resolved(cluster)?);
        let is_same =
            one.ip() == other.ip() || one.ip().is_unspecified() || other.ip().is_unspecified();
        if one.port() == 0 || one.port() != other.port() || !is_same {
            return None;
        }
        Some(if other.ip().is_unspecified() { cluster } else { client })
    }
}
