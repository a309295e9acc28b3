//! `init`: everything on disk that a network needs before its first node starts.

use super::{cas, credentials, files, genesis, ports, save, unfinished};
use crate::base::topology::{DEMO_WITH_HOMES, Settings, Topology};
use crate::clock::now_unix_s;
use crate::error::{Failure, Outcome};
use crate::host::test_network;
use crate::output::Output;
use crate::state::{NetworkDir, NetworkFile, replace_file};

/// Makes certificates, first blocks and configurations in `dir`, which must be new or empty. If it is killed, the next call starts over.
pub fn init(
    dir: &NetworkDir,
    topology: &Topology,
    text: &str,
    output: Output,
) -> Outcome<NetworkFile> {
    let existed = dir.root().exists();
    let _alone = unfinished::begin(dir)?;
    let made = make(dir, topology, text, output);
    if made.is_ok() {
        unfinished::end(dir);
    } else if unfinished::discard(dir).is_ok() && !existed {
        let _ = std::fs::remove_dir(dir.root());
    }
    made
}

/// Creates the demo network with home channels, unless `dir` has a network.
pub(crate) fn init_demo(dir: &NetworkDir, output: Output) -> Outcome<()> {
    if dir.has_network() {
        return Ok(());
    }
    // Home channels are declared in the text, and created once the nodes run.
    match init(dir, &Topology::load(None)?.0, DEMO_WITH_HOMES, output) {
        // Otherwise another command has created it meanwhile.
        Err(failure) if !dir.has_network() => Err(failure),
        _ => Ok(()),
    }
}

fn make(dir: &NetworkDir, topology: &Topology, text: &str, output: Output) -> Outcome<NetworkFile> {
    let addresses = ports::choose(topology, &Settings::parse(text).ca_ports())?;
    // Nothing relies on these files until `network.json` exists.
    let write = || write_files(dir, topology, text, &addresses, output);
    let file = carecord_files::batch(dir.root(), write)
        .map_err(|error| Failure::file(dir.root(), &error))??;
    save(dir, &file)?;
    Ok(file)
}

/// Writes everything except `network.json`, whose content it returns.
fn write_files(
    dir: &NetworkDir,
    topology: &Topology,
    text: &str,
    addresses: &[ports::Addresses],
    output: Output,
) -> Outcome<NetworkFile> {
    let now = now_unix_s();

    let step = output.step("certificates");
    let made = credentials::make(topology, &dir.organizations(), now)?;
    let identities =
        topology.nodes.len() + made.iter().map(|made| made.people.len()).sum::<usize>();
    let organisations = topology.organisations.len();
    step.done(&format!("{organisations} organisations, {identities} identities"));

    let parts = genesis::Parts { topology, addresses, made: &made };
    for channel in &topology.channels {
        genesis::write(dir, &parts, channel, now)?;
    }
    files::write_nodes(dir, &parts)?;
    replace_file(&dir.topology(), text.as_bytes())?;
    let file = files::network_file(dir, &parts, now)?;
    if Settings::parse(text).test_network {
        test_network::configure_nodes(&file)?;
        test_network::link_files(dir, &file)?;
    }
    if topology.ca { cas::with_all(dir, file, output) } else { Ok(file) }
}
