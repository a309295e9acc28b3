//! A node's data, configuration and certificates in a folder of their own, copied while the node runs.
//!
//! Place in the flow: `carecord backup` calls in here, on the machine of the node. Nothing is asked of the node: logs are
//! copied up to what is synced, databases are read as a second instance at one moment, other files are whole or absent.
//!
//! | in the node's folder | in the backup |
//! |---|---|
//! | a log (blocks, Raft's records) | the same files, cut where they were synced |
//! | a database (private data, key wraps, a CA's store) | `NAME.rows`, each row with the length of its parts |
//! | ledger `state` | nothing: it is made from the blocks again |
//! | `snapshots`, uploads under way | nothing |
//! | any other file | the file |
//! | a symbolic link | what it points to |
//!
//! Logs come first and databases last: a database then holds at least what the log speaks of, and of what was deleted as
//! little as possible.

mod archive;
mod collect;
mod draft;
mod host;
pub(crate) mod key_copies;
mod manifest;
pub(crate) mod origin;
mod pieces;
mod restic;
mod restore;
mod rows;
pub(crate) mod schedule;
mod sources;
pub(crate) mod status;
pub(crate) mod unfinished;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use serde::Serialize;

use crate::base::node_config::NodeConfig;
use crate::base::node_data::CUSTODIAN_KEY;
use crate::clock::now_unix_s;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::NodeEntry;
use collect::Collector;
use draft::Draft;
use manifest::MANIFEST;

pub(crate) use draft::abandoned;
pub(crate) use host::{ARCHIVE, back_up_host, check_passphrase};
pub use host::{HOST, create_host};
pub use manifest::{Chain, Manifest, Stored, verify};
pub use restore::{Restored, restore, restore_host};

/// The node's data in a backup and in a restored folder.
const DATA: &str = "data";
/// Its MSP.
const MSP: &str = "msp";
/// Certificates and key of its TLS.
const TLS: &str = "tls";
/// First blocks of its channels.
const CHANNELS: &str = "channels";
/// What a database's file is called behind the database's name.
const ROWS: &str = "rows";

/// A backup as it is listed, schema `carecord.backup/v1`.
#[derive(Debug, Clone, Serialize)]
pub struct Listed {
    /// Its folder.
    pub folder: PathBuf,
    /// What it says of itself.
    pub manifest: Manifest,
}

/// Copies `node` into a new folder below `parent`; with its private keys only if `with_keys`.
pub fn create(node: &NodeEntry, parent: &Path, with_keys: bool) -> Outcome<Listed> {
    Job::new(parent).node(node, with_keys)
}

/// One backup that is to be taken.
pub(crate) struct Job {
    parent: PathBuf,
    /// How many encrypted records the vaults should have, but lack.
    pub(crate) missing_records: u64,
    /// The id of the schedule that takes it.
    schedule: Option<String>,
    /// Once this is set, the backup fails after the file that it is copying.
    pub(crate) interrupted: Arc<AtomicBool>,
}

impl Job {
    /// The backup will be a new directory in `parent`.
    pub(crate) fn new(parent: &Path) -> Self {
        Self {
            parent: parent.to_owned(),
            missing_records: 0,
            schedule: None,
            interrupted: Arc::default(),
        }
    }

    /// Backs up one node, with its private keys only if `with_keys`.
    pub(crate) fn node(&self, node: &NodeEntry, with_keys: bool) -> Outcome<Listed> {
        let config = NodeConfig::load(&node.config_file)?;
        sources::require_data(node, &config, true)?;
        self.whole(&node.name, |draft, now| {
            let pin_files = crate::base::hsm::pin_files(&crate::base::hsm::uris_of(&config));
            let mut collector = Collector::new(draft, pin_files, self.interrupted.clone())?;
            collector.configuration(&node.config_file, &config, with_keys)?;
            let keys: &[&str] = if with_keys { &[] } else { &[CUSTODIAN_KEY] };
            collector.data(&config.data_dir, Path::new(DATA), keys)?;
            collector.manifest(node, with_keys, now)
        })
    }

    /// A new folder with what `write` makes at this moment, or none.
    fn whole(
        &self,
        name: &str,
        write: impl FnOnce(&Path, i64) -> Outcome<Manifest>,
    ) -> Outcome<Listed> {
        let parent = std::path::absolute(&self.parent)
            .map_err(|error| Failure::file(&self.parent, &error))?;
        let now = now_unix_s();
        // Two hosts of one organisation can back up to the same place in the same second.
        let name = self
            .schedule
            .iter()
            .fold(format!("{name}-{now}"), |name, id| format!("{name}-{id:.8}"));
        let folder = parent.join(&name);
        if folder.exists() {
            return Err(Failure::new(Code::BackupPlace, "this directory already exists")
                .at(folder.display()));
        }
        let draft = Draft::begin(&parent, &name)?;
        let written = write(&draft.backup(), now)?;
        let manifest = Manifest {
            missing_records: self.missing_records.max(written.missing_records),
            schedule: self.schedule.clone(),
            sequence: next_sequence(&parent)?,
            ..written
        };
        manifest.write(&draft.backup())?;
        std::fs::rename(draft.backup(), &folder).map_err(|error| Failure::file(&folder, &error))?;
        sync(&parent)?;
        Ok(Listed { folder, manifest })
    }
}

/// The backups below `parent`, oldest first. One whose manifest cannot be read is left out.
pub fn list(parent: &Path) -> Outcome<Vec<Listed>> {
    list_with_unreadable(parent).map(|(found, _)| found)
}

/// The same, and why each of the others cannot be read.
pub(crate) fn list_with_unreadable(parent: &Path) -> Outcome<(Vec<Listed>, Vec<Failure>)> {
    let mut found = Vec::new();
    let mut unreadable = Vec::new();
    for entry in std::fs::read_dir(parent).map_err(|error| Failure::file(parent, &error))? {
        let folder = entry.map_err(|error| Failure::file(parent, &error))?.path();
        let hidden = folder.file_name().is_some_and(|name| name.to_string_lossy().starts_with('.'));
        if !hidden && folder.join(MANIFEST).is_file() {
            match Manifest::read(&folder) {
                Ok(manifest) => found.push(Listed { manifest, folder }),
                Err(failure) => unreadable.push(failure),
            }
        }
    }
    found.sort_by_key(|listed| (listed.manifest.order(), listed.folder.clone()));
    Ok((found, unreadable))
}

/// The backups in `parent` whose manifests can be read. Other users' backups may share the directory.
fn readable(parent: &Path) -> Outcome<impl Iterator<Item = Listed>> {
    let folders = sources::entries(parent)?.into_iter().map(|name| parent.join(name));
    Ok(folders
        .filter_map(|folder| Some(Listed { manifest: Manifest::read(&folder).ok()?, folder })))
}

/// The clock may have been wrong at any earlier backup, so the order is counted and not timed.
fn next_sequence(parent: &Path) -> Outcome<u64> {
    let highest = readable(parent)?.map(|listed| listed.manifest.sequence).max();
    Ok(highest.unwrap_or(0).saturating_add(1))
}

fn sync(folder: &Path) -> Outcome<()> {
    let synced = std::fs::File::open(folder).and_then(|folder| folder.sync_all());
    synced.map_err(|error| Failure::file(folder, &error))
}
