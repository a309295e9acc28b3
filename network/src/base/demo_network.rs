//! Recognises the directory of the demo network, whose portal lets visitors try its accounts.

use std::path::PathBuf;

use crate::base::topology::{DEMO, DEMO_WITH_HOMES};
use crate::state::{NetworkDir, read_text};

/// Below the network directory.
pub(crate) const DIRECTORY: &str = "demo";

/// The end of each organisation's domain in the built-in demo topology.
const DOMAIN: &str = ".carecord.test";

/// The directory with the plan file and the studies' information sheets, which staff load in the portal.
pub(crate) fn files(dir: &NetworkDir) -> PathBuf {
    dir.root().join(DIRECTORY).join("files")
}

/// Whether the directory holds a network that was created from the built-in demo topology.
pub(crate) fn is_demo_network(dir: &NetworkDir) -> bool {
    let Ok(file) = dir.read() else { return false };
    // The domains are in the certificates, so copying the topology's text into a real network changes nothing.
    !file.is_host()
        && file.organisations.iter().all(|organisation| organisation.domain.ends_with(DOMAIN))
        && read_text(&dir.topology()).is_ok_and(|text| text == DEMO || text == DEMO_WITH_HOMES)
}

/// Whether the synthetic patients have been stored, so that the portal may let visitors try their accounts.
pub(crate) fn is_filled(dir: &NetworkDir) -> bool {
    files(dir).exists() && is_demo_network(dir)
}
