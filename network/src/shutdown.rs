//! `network down`: every process of a directory ends.

use crate::bringup::{self, unfinished};
use crate::error::Outcome;
use crate::state::NetworkDir;

/// Stops the directory's portals and synchronisations, and then its nodes. Returns how many nodes were running.
pub(crate) fn stop_with_services(dir: &NetworkDir) -> Outcome<usize> {
    // No node is started before `network.json` exists.
    if unfinished::is_unfinished(dir) {
        return Ok(0);
    }
    let file = dir.read()?;
    crate::portals::stop(dir)?;
    crate::consortium::sources::stop_all(dir)?;
    bringup::stop(&file)
}
