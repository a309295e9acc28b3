//! What a topology with `test_network = true` adds, so that it can stand in for fabric-samples/test-network.
//!
//! Place in the flow: bring-up creates an ordinary network, and calls this module for the CA secret and the extra files.

mod ca_variant;

use std::net::Ipv4Addr;

use crate::base::ca_registrar;
use crate::base::node_config::NodeConfig;
use crate::base::topology::is_loopback;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::host::host_of;
use crate::state::{NetworkFile, NodeEntry, replace_file, replace_secret};

pub(crate) use ca_variant::{enrol_admins, link_files};

/// The registrar's secret that Fabric's samples have in their code.
const SECRET: &str = "adminpw";
/// A file beside the registrar's secret, which marks that secret as publicly known.
const LOOPBACK_ONLY: &str = "loopback-only";

/// Gives the registrar of a new CA a publicly known secret: that of the topology, or of Fabric's samples.
pub(crate) fn use_known_secret(ca: &NodeEntry, secret: Option<&str>) -> Outcome<()> {
    let path = ca_registrar::secret(ca);
    replace_file(&path.with_file_name(LOOPBACK_ONLY), b"")?;
    replace_secret(&path, secret.unwrap_or(SECRET).as_bytes())
}

/// Fails if other machines could reach a CA that has the publicly known secret.
pub(crate) fn refuse_exposure(config: &NodeConfig) -> Outcome<()> {
    let mut registrars = config.cas.iter().filter_map(|ca| ca.registrar.as_ref());
    let is_known = registrars.any(|it| it.secret_file.with_file_name(LOOPBACK_ONLY).exists());
    let address = config.client_listen();
    if !is_known || is_loopback(host_of(address)) {
        return Ok(());
    }
    let cause = format!(
        "the CA of a test network cannot listen on {address}, because its registrar's secret is publicly known"
    );
    Err(Failure::new(Code::NodeConfig, cause)
        .at(&config.name)
        .hint("listen on 127.0.0.1, or create a network without `test_network = true`"))
}

/// Adapts the configuration of new peers and orderers to what Fabric's tutorials assume.
pub(crate) fn configure_nodes(file: &NetworkFile) -> Outcome<()> {
    // Applications also dial 127.0.0.1, and `localhost` may resolve to ::1 first.
    let ipv4 = |address: &str| {
        address.strip_prefix("localhost").map(|port| format!("{}{port}", Ipv4Addr::LOCALHOST))
    };
    file.nodes.iter().try_for_each(|node| {
        let mut config = NodeConfig::load(&node.config_file)?;
        config.listen = ipv4(&node.address);
        config.cluster_listen = node.cluster_address.as_deref().and_then(ipv4);
        // The tutorials call `osnadmin` with the orderer's own TLS certificate.
        config.any_certificate_administers = node.admin_address.is_some();
        config.save(&node.config_file)
    })?;
    use_couchdb_bookmarks(file)
}

/// Makes new peers stand in for peers with CouchDB.
pub(crate) fn use_couchdb_bookmarks(file: &NetworkFile) -> Outcome<()> {
    file.nodes_of("peer").try_for_each(|peer| {
        let config = NodeConfig::load(&peer.config_file)?;
        NodeConfig { couchdb_bookmarks: true, ..config }.save(&peer.config_file)
    })
}
