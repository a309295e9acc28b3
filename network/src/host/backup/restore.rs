//! From a backup to a folder that a node can start on: checked first, whole or not at all.

use std::fs::{self, OpenOptions};
use std::io::ErrorKind;
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

use carecord_client::restored::Marker;
use serde::Serialize;

use super::collect::sync_folders;
use super::manifest::{Manifest, damaged, verify_files};
use super::{
    ARCHIVE, CHANNELS, CUSTODIAN_KEY, DATA, HOST, MSP, ROWS, TLS, archive, host, pieces, rows,
    sources, sync,
};
use crate::base::node_config::NodeConfig;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::host::bringup;
use crate::state::{NetworkDir, NetworkFile};

/// What was restored, schema `carecord.restore/v1`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Restored {
    /// Always `carecord.restore/v1`.
    pub schema: &'static str,
    /// The node.
    pub node: String,
    /// What it runs as.
    pub role: String,
    /// Its folder.
    pub folder: PathBuf,
    /// Its configuration.
    pub config: PathBuf,
    /// Whether its private keys came with it.
    pub keys: bool,
}

/// Makes the folder `to`, which must be missing or empty, from the backup in `from`.
pub fn restore(from: &Path, to: &Path) -> Outcome<Restored> {
    if Manifest::read(from)?.role == HOST {
        let hint =
            "its keys are encrypted. Give the file with its passphrase with --passphrase-file";
        return Err(Failure::new(Code::Argument, "this is the backup of a whole host")
            .at(from.display())
            .hint(hint));
    }
    let to = std::path::absolute(to).map_err(|error| Failure::file(to, &error))?;
    let place = |reason: &str| Failure::new(Code::BackupPlace, reason).at(to.display());
    let empty = match fs::read_dir(&to) {
        Ok(mut entries) => entries.next().is_none(),
        Err(error) if error.kind() == ErrorKind::NotFound => true,
        Err(error) => return Err(Failure::file(&to, &error)),
    };
    if !empty {
        return Err(place("the directory is not empty"));
    }
    let manifest = verify_files(from)?;
    let parent = to.parent().ok_or_else(|| place("it has no parent directory"))?;
    let name = to.file_name().unwrap_or_default().to_string_lossy().into_owned();
    let draft = parent.join(format!(".{name}.restoring"));
    if draft.exists() {
        fs::remove_dir_all(&draft).map_err(|error| Failure::file(&draft, &error))?;
    }
    let failed = |error: std::io::Error| Failure::file(&draft, &error);
    fs::DirBuilder::new().recursive(true).mode(0o700).create(&draft).map_err(failed)?;
    files(from, &draft, &manifest)?;
    configuration(&draft, &to, &manifest)?;
    mark(&draft, &manifest)?;
    sync_folders(&draft).map_err(failed)?;
    if to.exists() {
        fs::remove_dir(&to).map_err(|error| Failure::file(&to, &error))?;
    }
    fs::rename(&draft, &to).map_err(|error| Failure::file(&to, &error))?;
    sync(parent)?;
    let config = to.join(&manifest.config);
    Ok(Restored::of(manifest, to, config))
}

/// The same of a whole host. Its folder may be a volume, so it is filled where it lies; a try that was cut short is begun anew.
pub fn restore_host(from: &Path, to: &Path, passphrase: &str) -> Outcome<Restored> {
    let (manifest, dir) = (verify_files(from)?, NetworkDir::new(to)?);
    if manifest.role != HOST {
        return Err(Failure::new(
            Code::Argument,
            "this is the backup of one node, which has no passphrase",
        )
        .at(from.display()));
    }
    let archive = pieces::Reader::open(from, passphrase)?;
    let _alone = bringup::unfinished::begin(&dir).map_err(|it| {
        match it.code() == Code::OldFolder.text() {
            true => Failure::new(Code::BackupPlace, "the directory is not empty")
                .at(dir.root().display()),
            false => it,
        }
    })?;
    files(from, dir.root(), &manifest)?;
    let failed = |error: std::io::Error| Failure::file(dir.root(), &error);
    let file = archive::unpack(archive, dir.root()).map_err(failed)?;
    let mut file = serde_json::from_slice(&file).map_err(|error| damaged(from, error))?;
    super::key_copies::restore(&dir, &mut file, (from, &manifest), passphrase)?;
    prepare_host(&dir, &mut file, &manifest)?;
    super::origin::record(&dir, passphrase)?;
    super::unfinished::mark(&dir)?;
    super::status::record(&dir, &manifest)?;
    sync_folders(dir.root()).map_err(failed)?;
    dir.write(&file)?;
    bringup::unfinished::end(&dir);
    Ok(Restored::of(manifest, dir.root().to_owned(), dir.network_file()))
}

/// Points each node to its restored data, and marks every component as having to catch up.
fn prepare_host(dir: &NetworkDir, file: &mut NetworkFile, manifest: &Manifest) -> Outcome<()> {
    for node in file.nodes.iter_mut().filter(|node| node.is_here()) {
        node.data_dir = host::data_of(node);
        let (path, data) = (dir.root().join(&node.config_file), dir.root().join(&node.data_dir));
        let mut config = NodeConfig::load(&path)?;
        if config.data_dir != data {
            move_data(&mut config, &data);
            config.save(&path)?;
        }
        mark(&dir.node(&node.name), manifest)?;
    }
    for parent in host::SERVICES.map(|name| dir.root().join(name)) {
        let homes = sources::entries(&parent)?.into_iter().map(|name| parent.join(name));
        homes.filter(|home| home.is_dir()).try_for_each(|home| mark(&home, manifest))?;
    }
    Ok(())
}

fn mark(directory: &Path, manifest: &Manifest) -> Outcome<()> {
    let mut marker = Marker::default();
    // A component that was backed up while it was catching up is as old as the backup before.
    marker.heights = Marker::read(directory)?.map_or_else(|| manifest.heights(), |it| it.heights);
    marker.write(directory)
}

/// Changes the data directory, and the paths inside it such as a CA's database.
fn move_data(config: &mut NodeConfig, to: &Path) {
    let old = config.data_dir.clone();
    config.each_path(|path| {
        if let Ok(inside) = path.strip_prefix(&old) {
            *path = to.iter().chain(inside).collect();
        }
    });
}

impl Restored {
    /// Whether this is a peer whose vault will create a new key for break-glass access.
    pub(crate) fn lacks_custodian_key(&self) -> bool {
        self.role == "peer" && !self.folder.join(DATA).join(CUSTODIAN_KEY).exists()
    }

    fn of(Manifest { node, role, keys, .. }: Manifest, folder: PathBuf, config: PathBuf) -> Self {
        Self { schema: "carecord.restore/v1", node, role, folder, config, keys }
    }
}

fn files(from: &Path, draft: &Path, manifest: &Manifest) -> Outcome<()> {
    for (name, stored) in &manifest.files {
        // Earlier releases copied damaged records. Other vaults send a missing one again.
        if name.starts_with(ARCHIVE) || sources::is_damaged_record(from, Path::new(name))? {
            continue;
        }
        let (source, target) = (from.join(name), draft.join(name));
        let folder = target.parent().unwrap_or(draft);
        fs::create_dir_all(folder).map_err(|error| Failure::file(folder, &error))?;
        if stored.rows {
            let database = name.strip_suffix(&format!(".{ROWS}")).unwrap_or(name);
            rows::load(&source, &draft.join(database))?;
        } else {
            copy(&source, &target).map_err(|error| Failure::file(&target, &error))?;
        }
    }
    Ok(())
}

fn copy(from: &Path, to: &Path) -> std::io::Result<()> {
    let mut source = fs::File::open(from)?;
    let mut target = OpenOptions::new().write(true).create_new(true).mode(0o600).open(to)?;
    std::io::copy(&mut source, &mut target)?;
    target.sync_all()
}

/// Lets the configuration name the restored files; keys that did not come with the backup stay where they were.
fn configuration(draft: &Path, to: &Path, manifest: &Manifest) -> Outcome<()> {
    let path = draft.join(&manifest.config);
    let mut config = NodeConfig::load(&path)?;
    let (old_key, key) =
        (config.data_dir.join(CUSTODIAN_KEY), draft.join(DATA).join(CUSTODIAN_KEY));
    if !key.exists() && old_key.exists() {
        copy(&old_key, &key).map_err(|error| Failure::file(&old_key, &error))?;
    }
    move_data(&mut config, &to.join(DATA));
    let moved = |folder: &str, old: &Path| {
        let name = Path::new(folder).join(old.file_name().unwrap_or_default());
        let there = manifest.files.contains_key(&name.to_string_lossy().into_owned());
        if there { to.join(name) } else { old.to_owned() }
    };
    config.channels = config.channels.iter().map(|old| moved(CHANNELS, old)).collect();
    let of_operations = config.operations_tls.iter_mut().flat_map(|it| &mut it.client_roots);
    for root in
        config.tls.roots.iter_mut().chain(&mut config.admin_client_roots).chain(of_operations)
    {
        // Of two with one name it cannot be told which was which.
        let twin = format!("{TLS}/1-{}", root.file_name().unwrap_or_default().display());
        if !manifest.files.contains_key(&twin) {
            *root = moved(TLS, root);
        }
    }
    if manifest.keys {
        config.msp_dir = to.join(MSP);
        let tls = &mut config.tls;
        tls.certificate = moved(TLS, &tls.certificate);
        tls.key = moved(TLS, &tls.key);
    }
    crate::state::replace_file(&path, config.to_toml().as_bytes())
}
