//! `network down`: every process of a directory ends.

use crate::error::Outcome;
use crate::host::bringup::{self, unfinished};
use crate::state::NetworkDir;

/// Stops the directory's portals and synchronisations, and then its nodes. Returns how many nodes were running.
pub(crate) fn stop_with_services(dir: &NetworkDir) -> Outcome<usize> {
    // No node is started before `network.json` exists.
    if unfinished::is_unfinished(dir) {
        return Ok(0);
    }
    let file = dir.read()?;
    crate::consortium::portals::stop(dir)?;
    crate::consortium::management::sources::stop_all(dir)?;
    bringup::stop(&file)
}
