//! All processes of a directory: its nodes, portals, synchronisations and downtime reader.

use crate::base::launch::Launch;
use crate::consortium::downtime;
use crate::consortium::management::sources;
use crate::consortium::portals::{self, Home};
use crate::error::Outcome;
use crate::host::bringup::{self, unfinished};
use crate::state::NetworkDir;

pub(crate) fn launches(dir: &NetworkDir) -> Outcome<Vec<Launch>> {
    let mut launches = Vec::from_iter(dir.read()?.nodes.iter().map(bringup::launch_of));
    launches.extend(services(dir)?);
    Ok(launches)
}

/// The processes that are clients of the nodes.
pub(crate) fn services(dir: &NetworkDir) -> Outcome<Vec<Launch>> {
    let mut launches = Vec::from_iter(Home::all(dir).iter().map(Home::launch));
    launches.extend(sources::launches(dir)?);
    launches.extend(downtime::launch(dir)?);
    Ok(launches)
}

/// Stops the directory's portals and synchronisations, and then its nodes. Returns how many nodes were running.
pub(crate) fn stop_with_services(dir: &NetworkDir) -> Outcome<usize> {
    // No node is started before `network.json` exists.
    if unfinished::is_unfinished(dir) {
        return Ok(0);
    }
    let file = dir.read()?;
    portals::stop(dir)?;
    sources::stop_all(dir)?;
    downtime::stop(dir)?;
    bringup::stop(&file)
}
