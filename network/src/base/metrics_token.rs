//! The bearer token with which an organisation's Prometheus reads the metrics of its nodes and services.

use std::path::{Path, PathBuf};

use crate::error::Outcome;
use crate::state::replace_secret;

const DIRECTORY: &str = "metrics-tokens";

/// The token's file in the directory `root`.
pub(crate) fn file(root: &Path, msp_id: &str) -> PathBuf {
    root.join(DIRECTORY).join(msp_id)
}

/// The same for the node of `config_file`. A node outside a network directory has no token.
pub(crate) fn of_node(config_file: &Path, msp_id: &str) -> Option<PathBuf> {
    let config_file = std::path::absolute(config_file).ok()?;
    let nodes = config_file.ancestors().nth(2).filter(|it| it.ends_with("nodes"))?;
    Some(file(nodes.parent()?, msp_id))
}

/// Nodes read the file for each request, so the old token stops working at once.
pub(crate) fn replace(root: &Path, msp_id: &str) -> Outcome<()> {
    replace_secret(&file(root, msp_id), hex::encode(rand::random::<[u8; 32]>()).as_bytes())
}

/// Generates the token unless it exists.
pub(crate) fn ensure(root: &Path, msp_id: &str) -> Outcome<()> {
    if !std::fs::metadata(file(root, msp_id)).is_ok_and(|it| it.len() > 0) {
        replace(root, msp_id)?;
    }
    Ok(())
}
