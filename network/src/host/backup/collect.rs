//! A node's files, each copied the way its kind can be copied while the node writes.

use std::fs::{self, OpenOptions};
use std::io::ErrorKind;
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use carecord_blocks::record_log;

use super::manifest::{Chain, Manifest, Stored, measure, relative};
use super::sources::{self, Kind, LOST_AND_FOUND};
use super::{ARCHIVE, CHANNELS, MSP, ROWS, TLS, rows};
use crate::base::node_config::NodeConfig;
use crate::base::node_data::is_database;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::NodeEntry;

/// Private keys of an MSP folder.
const KEYSTORE: &str = "keystore";
/// What can be made again, or was never confirmed.
const LEFT_OUT: [&str; 7] = [
    "data/chaincode-builds",
    "data/ledgers/*/state",
    "data/ledgers/*/state.discarded",
    "data/ledgers/*/verify.tmp",
    "data/vault/contents/incoming",
    "data/snapshots/completed",
    "data/snapshots/in_progress",
];
/// The encrypted records, in a peer's data directory.
const CONTENTS: &str = "vault/contents";
/// Locks of logs and databases.
const LOCK: &str = "LOCK";
/// Beside an orderer's log while blocks below it are missing. What else lies there stays out: by its own name for its
/// data an orderer that was restored would pass for one that remembers its votes.
const JOIN_BLOCK: &str = "join.block";
/// Channels that an orderer has left.
const REMOVED: &str = ".removed";

/// A backup in the making.
pub(super) struct Collector {
    root: PathBuf,
    manifest: Manifest,
    /// Resolved paths of the PIN files of tokens, which are never copied.
    pin_files: Vec<PathBuf>,
    interrupted: Arc<AtomicBool>,
}

// === impl Collector ===

impl Collector {
    /// Begins in the new folder `root`, which only its owner may read.
    pub(super) fn new(
        root: &Path,
        pin_files: Vec<PathBuf>,
        interrupted: Arc<AtomicBool>,
    ) -> Outcome<Self> {
        fs::DirBuilder::new()
            .mode(0o700)
            .create(root)
            .map_err(|error| Failure::file(root, &error))?;
        Ok(Self { root: root.to_owned(), manifest: Manifest::new(), pin_files, interrupted })
    }

    /// The configuration file and what it names, private keys only if `with_keys`.
    pub(super) fn configuration(
        &mut self,
        file: &Path,
        config: &NodeConfig,
        with_keys: bool,
    ) -> Outcome<()> {
        self.manifest.config = name(file);
        if config.root.is_some() {
            // With the paths that it means: in the backup it lies elsewhere.
            NodeConfig { root: None, ..config.clone() }.save(&self.root.join(name(file)))?;
            self.note(Path::new(&name(file)), false)?;
        } else {
            self.file(file, Path::new(&name(file)))?;
        }
        self.folder(&config.msp_dir, Path::new(MSP), &|path| {
            !with_keys && path.components().any(|part| part.as_os_str() == KEYSTORE)
        })?;
        let tls = &config.tls;
        let of_operations = config.operations_tls.iter().flat_map(|it| &it.client_roots);
        for path in [&tls.certificate]
            .into_iter()
            .chain(&tls.roots)
            .chain(&config.admin_client_roots)
            .chain(of_operations)
        {
            self.once(path, &Path::new(TLS).join(name(path)))?;
        }
        if with_keys {
            self.once(&tls.key, &Path::new(TLS).join(name(&tls.key)))?;
        }
        for path in &config.channels {
            self.once(path, &Path::new(CHANNELS).join(name(path)))?;
        }
        Ok(())
    }

    /// The data folder: logs and files first, databases last.
    pub(super) fn data(&mut self, data: &Path, to: &Path, apart_from: &[&str]) -> Outcome<()> {
        let mut databases = Vec::new();
        let above = to.parent().unwrap_or(to);
        self.walk(
            data,
            to,
            &|path| {
                is_left_out(path.strip_prefix(above).unwrap_or(path))
                    || apart_from.iter().any(|it| path.ends_with(it))
            },
            &mut databases,
        )?;
        for (from, to) in databases {
            let to = to.with_file_name(format!("{}.{ROWS}", name(&to)));
            let path = self.place(&to)?;
            rows::dump(&from, &self.root.join(".secondary"), &path)?;
            self.note(&to, true)?;
        }
        self.drop_deleted(&data.join(CONTENTS), &to.join(CONTENTS))
    }

    /// Removes the copies of files that the node has deleted meanwhile. The copy of the vault's database may no longer list an
    /// erased record, and a restored vault would then keep its ciphertext for ever.
    fn drop_deleted(&mut self, from: &Path, to: &Path) -> Outcome<()> {
        // A vault deletes no directory, so a missing one means that its volume is gone.
        let is_deleted = |it: PathBuf| {
            matches!(it.try_exists(), Ok(false)) && it.parent().is_some_and(Path::exists)
        };
        let source = |name: &str| Some(from.join(Path::new(name).strip_prefix(to).ok()?));
        let names = self.manifest.files.keys().filter(|it| source(it).is_some_and(is_deleted));
        for name in Vec::from_iter(names.cloned()) {
            let path = self.root.join(&name);
            fs::remove_file(&path).map_err(|error| Failure::file(&path, &error))?;
            self.manifest.files.remove(&name);
        }
        Ok(())
    }

    /// One file of a host's encrypted archive.
    pub(super) fn sealed(&mut self, name: &str, bytes: &[u8]) -> Outcome<()> {
        ARCHIVE.clone_into(&mut self.manifest.config);
        crate::state::replace_secret(&self.root.join(name), bytes)?;
        self.note(Path::new(name), false)
    }

    /// What there is, once everything is durable.
    pub(super) fn manifest(
        mut self,
        node: &NodeEntry,
        with_keys: bool,
        now: i64,
    ) -> Outcome<Manifest> {
        self.manifest.node.clone_from(&node.name);
        self.manifest.role.clone_from(&node.role);
        self.manifest.msp_id.clone_from(&node.msp_id);
        self.manifest.keys = with_keys;
        self.manifest.created_unix_s = now;
        sync_folders(&self.root).map_err(|error| Failure::file(&self.root, &error))?;
        Ok(self.manifest)
    }

    fn folder(&mut self, from: &Path, to: &Path, left_out: &dyn Fn(&Path) -> bool) -> Outcome<()> {
        self.walk(from, to, left_out, &mut Vec::new())
    }

    fn walk(
        &mut self,
        from: &Path,
        to: &Path,
        left_out: &dyn Fn(&Path) -> bool,
        databases: &mut Vec<(PathBuf, PathBuf)>,
    ) -> Outcome<()> {
        if is_database(from) {
            databases.push((from.to_owned(), to.to_owned()));
            return Ok(());
        }
        if record_log::is_log(from) {
            return self.log(from, to);
        }
        for entry in sources::entries(from)? {
            let (path, to) = (from.join(&entry), to.join(&entry));
            let own = name(&path);
            let hidden = own.starts_with('.') && own != REMOVED || own == LOCK;
            if hidden || left_out(&to) {
                continue;
            }
            match sources::kind(&path)? {
                Kind::Directory => self.walk(&path, &to, left_out, databases)?,
                Kind::File if sources::is_among(&path, &self.pin_files) => {}
                Kind::File => self.file(&path, &to)?,
                Kind::Other => {}
            }
        }
        Ok(())
    }

    fn log(&mut self, from: &Path, to: &Path) -> Outcome<()> {
        let target = self.root.join(to);
        let copied = record_log::copy(from, &target, None).map_err(|error| {
            Failure::new(Code::BackupCopy, &error).at(from.display()).hint(
                "run `carecord ledger verify` on the stopped node to check whether the block log is damaged",
            )
        })?;
        for entry in fs::read_dir(&target).map_err(|error| Failure::file(&target, &error))? {
            let entry = entry.map_err(|error| Failure::file(&target, &error))?;
            self.note(&to.join(entry.file_name()), false)?;
        }
        self.file(&from.join(JOIN_BLOCK), &to.join(JOIN_BLOCK))?;
        let path = to.to_string_lossy().into_owned();
        let chain = Chain { path, records: copied.records, last: copied.last_index };
        self.manifest.chains.push(chain);
        Ok(())
    }

    /// Copies a file whose name another may have taken already, which is then the same file.
    fn once(&mut self, from: &Path, to: &Path) -> Outcome<()> {
        let mut to = to.to_owned();
        let mut turn = 0;
        while let Some(known) = self.manifest.files.get(&relative(Path::new(""), &to)) {
            let own = measure(from).map_err(|error| Failure::file(from, &error))?;
            if (own.0, &own.1) == (known.bytes, &known.sha256) {
                return Ok(());
            }
            turn += 1;
            to.set_file_name(format!("{turn}-{}", name(from)));
        }
        self.file(from, &to)
    }

    /// Copies a file with its permissions; one that is gone by then was never confirmed to anybody.
    fn file(&mut self, from: &Path, to: &Path) -> Outcome<()> {
        let path = self.place(to)?;
        let mut source = match fs::File::open(from) {
            Ok(source) => source,
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(()),
            Err(error) => return Err(Failure::file(from, &error)),
        };
        // Whoever may read a backup may read every file of it.
        let mut target = OpenOptions::new()
            .write(true)
            .create_new(true)
            .mode(0o600)
            .open(&path)
            .map_err(|error| Failure::file(&path, &error))?;
        std::io::copy(&mut source, &mut target)
            .and_then(|_| target.sync_all())
            .map_err(|error| Failure::file(&path, &error))?;
        if sources::is_damaged_record(&self.root, to)? {
            // One record that nobody can repair must not keep all the others from being backed up.
            self.manifest.missing_records += u64::from(!sources::is_acknowledged_loss(from));
            return fs::remove_file(&path).map_err(|error| Failure::file(&path, &error));
        }
        self.note(to, false)
    }

    fn place(&self, to: &Path) -> Outcome<PathBuf> {
        let path = self.root.join(to);
        let folder = path.parent().unwrap_or(&self.root);
        fs::create_dir_all(folder).map_err(|error| Failure::file(folder, &error))?;
        Ok(path)
    }

    fn note(&mut self, to: &Path, rows: bool) -> Outcome<()> {
        if self.interrupted.load(Ordering::Relaxed) {
            return Err(Failure::new(Code::BackupCopy, "the backup was interrupted")
                .hint("no backup was made. Run the command again"));
        }
        let path = self.root.join(to);
        let (bytes, sha256) = measure(&path).map_err(|error| Failure::file(&path, &error))?;
        let name = relative(Path::new(""), to);
        self.manifest.files.insert(name, Stored { bytes, sha256, rows });
        Ok(())
    }
}

/// Whether a path, which begins with the data folder, is one of [`LEFT_OUT`].
fn is_left_out(path: &Path) -> bool {
    matches_any(&LEFT_OUT, path)
}

/// Whether a relative path matches one of `patterns`. A `*` stands for the beginning of one name.
pub(super) fn matches_any(patterns: &[&str], path: &Path) -> bool {
    let path = path.to_string_lossy();
    let matches = |(wanted, name): (&str, &str)| {
        wanted.strip_prefix('*').map_or(wanted == name, |end| name.ends_with(end))
    };
    patterns.iter().any(|pattern| {
        pattern.split('/').count() == path.split('/').count()
            && pattern.split('/').zip(path.split('/')).all(matches)
    })
}

fn name(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

/// Makes the names in a folder and below durable.
pub(super) fn sync_folders(folder: &Path) -> std::io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        if entry.file_type()?.is_dir() && entry.file_name() != LOST_AND_FOUND {
            sync_folders(&entry.path())?;
        }
    }
    fs::File::open(folder)?.sync_all()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_record_that_is_erased_during_a_backup_is_not_in_it() {
        let dir = tempfile::tempdir().unwrap();
        let (from, backup, to) =
            (dir.path().join("node"), dir.path().join("backup"), Path::new("data"));
        let files = ["ab/erased", "ab/kept", "cd/unmounted"].map(|it| Path::new(CONTENTS).join(it));
        files.iter().for_each(|it| crate::state::replace_file(&from.join(it), b"x").unwrap());
        let mut collector = Collector::new(&backup, Vec::new(), Arc::default()).unwrap();
        collector.data(&from, to, &[]).unwrap();

        fs::remove_file(from.join(&files[0])).unwrap();
        fs::remove_dir_all(from.join(CONTENTS).join("cd")).unwrap();
        collector.drop_deleted(&from.join(CONTENTS), &to.join(CONTENTS)).unwrap();
        assert_eq!(files.map(|it| backup.join(to).join(it).exists()), [false, true, true]);
        assert_eq!(collector.manifest.files.len(), 2);
    }

    #[test]
    fn what_can_be_made_again_is_left_out() {
        for (path, out) in [
            ("data/ledgers/care/state", true),
            ("data/ledgers/care/blocks", false),
            ("data/ledgers/care/private", false),
            ("data/ledgers/care/snapshot", false),
            ("data/vault/contents/incoming", true),
            ("data/vault/contents/ab", false),
            ("data/snapshots/completed", true),
            ("data/snapshots/requests", false),
            ("data/chaincode-builds", true),
            ("data/chaincodes", false),
            ("data/state", false),
        ] {
            assert_eq!(is_left_out(Path::new(path)), out, "{path}");
        }
    }
}
