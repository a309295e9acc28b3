//! Everything in a host's directory except its nodes' data, as a tar archive. A file is included unless it is listed here.

use std::fs::File;
use std::io::{self, ErrorKind, Read, Write};
use std::path::{Path, PathBuf};

use super::collect::matches_any;
use super::manifest::Manifest;
use super::sources::{self, Kind};
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::NetworkFile;

pub(super) const NETWORK_FILE: &str = "network.json";
/// What belongs to this machine or to a running process, or is copied in another way.
const LEFT_OUT: [&str; 18] = [
    "downtime/copies",
    "logs",
    "restic-cache",
    "*.lock",
    "unfinished",
    "nodes/*/data",
    "nodes/*/chain.tmp",
    "nodes/*/pid",
    "nodes/*/pid.start",
    "nodes/*/pid.supervised",
    "portals/*/handover",
    "portals/*/pid",
    "portals/*/pid.start",
    "portals/*/pid.supervised",
    "services/*/portal.instance",
    "services/*/*.pid",
    "services/*/*.start",
    "services/*/*.supervised",
];

pub(super) struct Archive<W: Write> {
    tar: tar::Builder<W>,
    /// Resolved paths of directories that are copied in another way, or are being written, and of PIN files.
    skipped: Vec<PathBuf>,
}

impl<W: Write> Archive<W> {
    pub(super) fn new<'a>(writer: W, skipped: impl Iterator<Item = &'a Path>) -> Self {
        let skipped = skipped.filter_map(|path| path.canonicalize().ok()).collect();
        Self { tar: tar::Builder::new(writer), skipped }
    }

    /// Adds the file or directory `from` under `name`. Symbolic links are followed.
    pub(super) fn add(&mut self, from: &Path, name: &Path) -> Outcome<()> {
        let failed = |error: io::Error| Failure::new(Code::BackupCopy, error).at(from.display());
        match sources::kind(from)? {
            Kind::Other => Ok(()),
            Kind::File if sources::is_among(from, &self.skipped) => Ok(()),
            Kind::File => self.add_file(from, name).map_err(failed),
            Kind::Directory => {
                let is_skipped = self.skipped.contains(&from.canonicalize().map_err(failed)?);
                // Backups that are stored inside the directory would otherwise double in size each time.
                if is_skipped || Manifest::read(from).is_ok() {
                    return Ok(());
                }
                self.tar.append_dir(name, from).map_err(failed)?;
                self.add_entries(from, name)
            }
        }
    }

    /// Adds the entries of the directory `from` below `name`.
    pub(super) fn add_entries(&mut self, from: &Path, name: &Path) -> Outcome<()> {
        for entry in sources::entries(from)? {
            let name = name.join(&entry);
            if !matches_any(&LEFT_OUT, &name) {
                self.add(&from.join(entry), &name)?;
            }
        }
        Ok(())
    }

    /// Adds a `network.json` other than the directory's.
    pub(super) fn add_network_file(&mut self, file: &NetworkFile) -> Outcome<()> {
        let json =
            serde_json::to_vec(file).map_err(|error| Failure::new(Code::BackupCopy, error))?;
        let mut header = tar::Header::new_gnu();
        header.set_size(json.len() as u64);
        let appended = self.tar.append_data(&mut header, NETWORK_FILE, json.as_slice());
        appended.map_err(|error| Failure::new(Code::BackupCopy, error))
    }

    pub(super) fn finish(self) -> Outcome<()> {
        let finished = self.tar.into_inner().and_then(|mut writer| writer.flush());
        finished.map_err(|error| Failure::new(Code::BackupCopy, error))
    }

    /// Components replace their files atomically, so an open file is a whole version.
    fn add_file(&mut self, from: &Path, name: &Path) -> io::Result<()> {
        let file = match File::open(from) {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(()),
            opened => opened?,
        };
        let (metadata, mut header) = (file.metadata()?, tar::Header::new_gnu());
        header.set_metadata(&metadata);
        let mut content = file.take(metadata.len());
        self.tar.append_data(&mut header, name, &mut content)?;
        match content.limit() {
            0 => Ok(()),
            _ => Err(io::Error::other("the file was truncated while it was copied")),
        }
    }
}

/// Unpacks everything except `network.json`, which it returns.
pub(super) fn unpack(archive: impl Read, root: &Path) -> io::Result<Vec<u8>> {
    let mut network_file = Vec::new();
    for entry in tar::Archive::new(archive).entries()? {
        let mut entry = entry?;
        let path = entry.path()?.into_owned();
        if path == Path::new(NETWORK_FILE) {
            entry.read_to_end(&mut network_file)?;
        } else if entry.unpack_in(root)? {
            File::open(root.join(path))?.sync_all()?;
        }
    }
    Ok(network_file)
}
