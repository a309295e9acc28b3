//! Checks on what is about to be copied: a backup that lacks data, or has damaged data, must not look like a good one.

use std::ffi::OsString;
use std::fs;
use std::io::{self, ErrorKind, Read};
use std::path::{Path, PathBuf};

use carecord_blocks::record_log::is_log;
use carecord_client::restored::Marker;
use carecord_proto::{block, content};

use crate::base::node_config::NodeConfig;
use crate::base::node_data::LEDGERS;
use crate::base::node_data::is_database;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::NodeEntry;

/// A file system creates this in its root, readable only by root.
pub(super) const LOST_AND_FOUND: &str = "lost+found";
const CHUNK_BYTES: usize = 256 << 10;

/// What a path leads to, after symbolic links.
pub(super) enum Kind {
    Directory,
    File,
    /// A socket, a pipe, or something that was deleted a moment ago.
    Other,
}

pub(super) fn kind(path: &Path) -> Outcome<Kind> {
    match fs::metadata(path) {
        Ok(it) if it.is_dir() && path.is_symlink() && is_loop(path) => Err(Failure::new(
            Code::BackupCopy,
            "this symbolic link points to a directory that contains it",
        )
        .at(path.display())
        .hint("remove the link")),
        Ok(it) if it.is_dir() => Ok(Kind::Directory),
        Ok(it) if it.is_file() => Ok(Kind::File),
        Err(error) if error.kind() != ErrorKind::NotFound => Err(Failure::file(path, &error)),
        Err(_) if path.is_symlink() => Err(missing("the target of this symbolic link", path)),
        _ => Ok(Kind::Other),
    }
}

/// Whether `path` leads to one of these resolved paths.
pub(super) fn is_among(path: &Path, resolved: &[PathBuf]) -> bool {
    !resolved.is_empty() && path.canonicalize().is_ok_and(|it| resolved.contains(&it))
}

fn is_loop(link: &Path) -> bool {
    let Ok(target) = link.canonicalize() else { return false };
    link.parent().and_then(|it| it.canonicalize().ok()).is_some_and(|it| it.starts_with(target))
}

/// The sorted names in a directory, which need not exist.
pub(super) fn entries(directory: &Path) -> Outcome<Vec<OsString>> {
    let read = fs::read_dir(directory).and_then(|all| all.map(|it| Ok(it?.file_name())).collect());
    let mut names: Vec<OsString> = match read {
        Err(error) if error.kind() == ErrorKind::NotFound => Vec::new(),
        read => read.map_err(|error| Failure::file(directory, &error))?,
    };
    names.retain(|name| name != LOST_AND_FOUND);
    names.sort();
    Ok(names)
}

/// Fails if a node lacks data that it must have. `is_in_use` says that it has run, even if its configuration names no channel.
pub(super) fn require_data(node: &NodeEntry, config: &NodeConfig, is_in_use: bool) -> Outcome<()> {
    let require = |what: &str, path: &Path, is_there: &dyn Fn(&Path) -> bool| match is_there(path) {
        true => Ok(()),
        false => Err(missing(&format!("{what} of {}", node.name), path)),
    };
    let is_filled = |path: &Path| entries(path).is_ok_and(|it| !it.is_empty());
    let data = &config.data_dir;
    if let Some(ca) = config.cas.iter().find(|ca| !ca.data_dir.starts_with(data)) {
        return Err(Failure::new(
            Code::BackupCopy,
            "this CA database is outside its node's data_dir",
        )
        .at(ca.data_dir.display())
        .hint("give it a path inside the node's data_dir, which may be a symbolic link"));
    }
    if !is_in_use && (node.role != "peer" || config.channels.is_empty()) {
        return Ok(());
    }
    require("the data", data, &is_filled)?;
    config.cas.iter().try_for_each(|ca| require("the database", &ca.data_dir, &is_database))?;
    if node.role != "peer" {
        return Ok(());
    }
    for channel in config.genesis_blocks()?.iter().filter_map(|it| block::channel_id(it).ok()) {
        require("a block log", &data.join(LEDGERS).join(channel).join("blocks"), &is_log)?;
    }
    require("the key-share database", &data.join("vault/wraps"), &is_database)?;
    // A vault creates a subdirectory at each start, so even one without records is not empty.
    let has_started = !node.config_file.parent().is_some_and(Marker::is_in);
    if has_started && config.vault.as_ref().is_none_or(|it| it.contents.is_none()) {
        require("the record store", &data.join("vault/contents"), &is_filled)?;
    }
    Ok(())
}

/// Fails if `directory`, or a directory directly in it, looks like an empty mount point.
pub(super) fn refuse_empty(directory: &Path) -> Outcome<()> {
    let inner = entries(directory)?.into_iter().map(|name| directory.join(name));
    for path in inner.chain([directory.to_owned()]).filter(|path| path.is_dir()) {
        if entries(&path)?.is_empty() {
            return Err(missing("the content of this directory", &path)
                .hint("no backup was made. Mount its volume, or remove the directory if it is no longer used"));
        }
    }
    Ok(())
}

/// Whether the backup's file `name` is an encrypted record that does not match its content id.
pub(super) fn is_damaged_record(backup: &Path, name: &Path) -> Outcome<bool> {
    let is_in_vault = name.ancestors().nth(2).is_some_and(|it| it.ends_with("vault/contents"));
    let id = name.file_name().and_then(|it| it.to_str());
    let Some(id) = id.filter(|it| is_in_vault && content::is_id(it)) else { return Ok(false) };
    let path = backup.join(name);
    Ok(content_id(&path).map_err(|error| Failure::file(&path, &error))? != id)
}

/// Whether the loss of a vault's file `vault/contents/xy/CONTENT_ID` is acknowledged. If that cannot be read, it is not.
pub(super) fn is_acknowledged_loss(file: &Path) -> bool {
    let content_id = file.file_name().and_then(|name| name.to_str());
    let Some((vault, content_id)) = file.ancestors().nth(3).zip(content_id) else { return false };
    carecord_vault::is_acknowledged_content(&vault.join("wraps"), content_id).unwrap_or(false)
}

fn content_id(path: &Path) -> io::Result<String> {
    let mut file = fs::File::open(path)?;
    let (mut hasher, mut chunk) = (content::Hasher::default(), vec![0; CHUNK_BYTES]);
    loop {
        match file.read(&mut chunk)? {
            0 => return Ok(hasher.finish()),
            read => hasher.update(&chunk[..read]),
        }
    }
}

fn missing(what: &str, path: &Path) -> Failure {
    Failure::new(Code::BackupCopy, format!("{what} is missing"))
        .at(path.display())
        .hint("no backup was made. Check that its volume is mounted. If the node has never run, start it first")
}
