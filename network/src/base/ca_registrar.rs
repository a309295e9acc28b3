//! The files of a CA node's first registrar.

use std::path::PathBuf;

use crate::base::node_config::NodeConfig;
use crate::error::Outcome;
use crate::state::NodeEntry;

/// Enrolment id, unless the topology names another.
pub(crate) const ID: &str = "admin";

/// The enrolment id in the node's configuration.
pub(crate) fn id(node: &NodeEntry) -> Outcome<String> {
    let ca = NodeConfig::load(&node.config_file)?.cas.into_iter().next();
    Ok(ca.and_then(|ca| ca.registrar).map_or_else(|| ID.to_owned(), |registrar| registrar.id))
}

/// File with the secret.
pub(crate) fn secret(node: &NodeEntry) -> PathBuf {
    node.config_file.with_file_name("registrar.secret")
}

/// MSP folder, once it is enrolled.
pub(crate) fn msp(node: &NodeEntry) -> PathBuf {
    node.config_file.with_file_name("registrar").join("msp")
}
