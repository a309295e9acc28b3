//! `init`: everything on disk that a network needs before its first node starts.

use super::{credentials, files, genesis, ports, save};
use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::state::{NetworkDir, NetworkFile, alone, replace_file};
use crate::test_network;
use crate::topology::{Settings, Topology};

const LOST_AND_FOUND: &str = "lost+found";
/// Marks a directory in which the demo network is being created.
const UNFINISHED_DEMO: &str = ".unfinished-demo";

/// Makes certificates, first blocks and configurations in `dir`, which must be new or empty.
pub fn init(
    dir: &NetworkDir,
    topology: &Topology,
    text: &str,
    output: Output,
) -> Outcome<NetworkFile> {
    refuse_old_folder(dir)?;
    let addresses = ports::choose(topology, &Settings::parse(text).ca_ports())?;
    let existed = dir.root().exists();
    crate::state::private_dir(dir.root())?;
    let made = make(dir, topology, text, &addresses, output);
    if made.is_err() {
        // Half a network is of no use, and would stand in the way of the next try.
        remove(dir, existed);
    }
    made
}

/// Creates the demo network with home channels, unless `dir` has a network. If it is killed, the next call starts over.
pub(crate) fn init_demo(dir: &NetworkDir, output: Output) -> Outcome<()> {
    let (root, marker) = (dir.root(), dir.root().join(UNFINISHED_DEMO));
    let failed = |error: std::io::Error| Failure::file(root, &error);
    carecord_files::create_directory(root).map_err(failed)?;
    let _alone = alone(&marker)?;
    if !dir.has_network() {
        if !marker.exists() {
            refuse_old_folder(dir)?;
            crate::state::private_dir(root)?;
            // Empty, so it needs no temporary file, which would make the directory look used after a crash.
            std::fs::write(&marker, "").map_err(failed)?;
            carecord_files::sync_directory(root).map_err(failed)?;
        } else if dir.organizations().exists() {
            // No node has started yet, and all other files are overwritten.
            std::fs::remove_dir_all(dir.organizations()).map_err(failed)?;
        }
        // Home channels are declared in the text, and created once the nodes run.
        let (topology, text) = (Topology::load(None)?.0, crate::topology::DEMO_WITH_HOMES);
        make(dir, &topology, text, &ports::choose(&topology, &[])?, output)?;
    }
    if marker.exists() { std::fs::remove_file(&marker).map_err(failed) } else { Ok(()) }
}

fn make(
    dir: &NetworkDir,
    topology: &Topology,
    text: &str,
    addresses: &[ports::Addresses],
    output: Output,
) -> Outcome<NetworkFile> {
    // Nothing relies on these files until `network.json` exists.
    let write = || write_files(dir, topology, text, addresses, output);
    let file = carecord_files::batch(dir.root(), write)
        .map_err(|error| Failure::file(dir.root(), &error))??;
    save(dir, &file)?;
    if topology.ca { super::cas::add_all(dir, file, output) } else { Ok(file) }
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
    Ok(file)
}

/// Takes away what [`make`] has written; a folder that was there before stays, empty as it was.
fn remove(dir: &NetworkDir, existed: bool) {
    // What cannot be removed either is named by the next try, which finds the folder not empty.
    if !existed {
        let _ = std::fs::remove_dir_all(dir.root());
        return;
    }
    for entry in std::fs::read_dir(dir.root()).into_iter().flatten().flatten() {
        let path = entry.path();
        if entry.file_name() == LOST_AND_FOUND {
            continue;
        }
        let _ =
            if path.is_dir() { std::fs::remove_dir_all(path) } else { std::fs::remove_file(path) };
    }
}

/// Two networks in one folder would take each other's keys and data.
pub(crate) fn refuse_old_folder(dir: &NetworkDir) -> Outcome<()> {
    let root = dir.root();
    let mut entries = match std::fs::read_dir(root) {
        Ok(entries) => entries,
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(()),
        Err(error) => return Err(Failure::file(root, &error)),
    };
    // A volume of its own has this from the start.
    if entries.all(|entry| entry.is_ok_and(|it| it.file_name() == LOST_AND_FOUND)) {
        return Ok(());
    }
    let failure = if dir.has_network() {
        Failure::new(Code::OldFolder, "the directory already holds a network")
            .hint("start it with `carecord network up` without --topology, or choose another directory with --dir")
    } else {
        Failure::new(Code::OldFolder, "the directory is not empty and holds no network")
            .hint("choose another directory with --dir")
    };
    Err(failure.at(root.display()))
}
