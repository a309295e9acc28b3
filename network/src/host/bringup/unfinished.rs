//! Marks a directory that is being filled, so that an interrupted command can be repeated. `network.json` is written last.

use std::fs::File;
use std::path::Path;

use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::host::backup;
use crate::state::NetworkDir;

pub(super) const MARKER: &str = "unfinished";
/// A volume of its own has this from the start.
const LOST_AND_FOUND: &str = "lost+found";
/// What a set-up, an import or a restore writes before `network.json`, apart from the topology.
const PARTS: [&str; 19] = [
    "alerts.yml",
    "channels",
    "contacts.json",
    backup::ARCHIVE,
    "import.json",
    "last-backup",
    "last-backup-place",
    "metrics-tokens",
    "nodes",
    "organizations",
    "own.card",
    "portals",
    "prometheus.yml",
    "questions",
    "restore-unfinished",
    "services",
    "sync",
    "users",
    "wallets",
];

/// Begins to fill a directory that is new, empty, or was left unfinished. Other commands wait until the result is dropped.
pub(crate) fn begin(dir: &NetworkDir) -> Outcome<File> {
    let path = dir.root().join(MARKER);
    if !has_marker(dir) {
        refuse_old_folder(dir)?;
    }
    crate::state::private_dir(dir.root())?;
    let marker = File::create(&path).and_then(|marker| marker.lock().map(|()| marker));
    let marker = marker.map_err(|error| Failure::file(&path, &error))?;
    // Without the marker, the next attempt would refuse the files of this one.
    carecord_files::sync_directory(dir.root()).map_err(|error| Failure::file(&path, &error))?;
    if dir.has_network() {
        refuse_old_folder(dir)?;
    }
    remove_parts(dir)?;
    Ok(marker)
}

/// Beside `network.json` the marker means nothing, so it does no harm if it stays.
pub(crate) fn end(dir: &NetworkDir) {
    let _ = std::fs::remove_file(dir.root().join(MARKER));
}

/// Whether a command began to create a network here, and did not finish.
pub(crate) fn is_unfinished(dir: &NetworkDir) -> bool {
    !dir.has_network() && has_marker(dir)
}

/// The marker is an empty file. Anything else of that name is somebody else's.
fn has_marker(dir: &NetworkDir) -> bool {
    let found = dir.root().join(MARKER).symlink_metadata();
    found.is_ok_and(|found| found.is_file() && found.len() == 0)
}

/// Deletes what an unfinished command has written, and then the marker.
pub(crate) fn discard(dir: &NetworkDir) -> Outcome<()> {
    remove_parts(dir)?;
    remove_where(dir, |path| path == dir.topology() || carecord_files::is_draft(path))?;
    end(dir);
    Ok(())
}

/// What somebody else has put into the directory stays.
fn remove_parts(dir: &NetworkDir) -> Outcome<()> {
    remove_where(dir, |path| PARTS.iter().any(|name| path.ends_with(name)))
}

/// Deletes the content of a network's directory. `network.json` goes last, so that an interrupted removal can be repeated.
pub(crate) fn empty(dir: &NetworkDir) -> Outcome<()> {
    let last = dir.network_file();
    remove_where(dir, |path| path != last && !path.ends_with(LOST_AND_FOUND))?;
    remove_where(dir, |path| path == last)
}

fn remove_where(dir: &NetworkDir, is_chosen: impl Fn(&Path) -> bool) -> Outcome<()> {
    let root = dir.root();
    let entries = std::fs::read_dir(root).map_err(|error| Failure::file(root, &error))?;
    for path in entries.flatten().map(|entry| entry.path()).filter(|path| is_chosen(path)) {
        // A link is removed, and its target stays.
        let is_directory = path.symlink_metadata().is_ok_and(|found| found.is_dir());
        let removed =
            if is_directory { std::fs::remove_dir_all(&path) } else { std::fs::remove_file(&path) };
        removed.map_err(|error| Failure::file(&path, &error))?;
    }
    Ok(())
}

/// Two networks in one directory would take each other's keys and data.
pub(crate) fn refuse_old_folder(dir: &NetworkDir) -> Outcome<()> {
    let root = dir.root();
    let mut entries = match std::fs::read_dir(root) {
        Ok(entries) => entries,
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(()),
        Err(error) => return Err(Failure::file(root, &error)),
    };
    if entries.all(|entry| entry.is_ok_and(|found| found.file_name() == LOST_AND_FOUND)) {
        return Ok(());
    }
    let failure = if dir.has_network() {
        Failure::new(Code::OldFolder, "the directory already holds a network")
            .hint("start it with `carecord network up` without --topology, or choose another directory with --dir")
    } else {
        Failure::new(Code::OldFolder, "the directory is not empty and holds no network")
            .hint("choose another directory with --dir. If this is the rest of a network that was deleted while it ran, delete it again")
    };
    Err(failure.at(root.display()))
}
