//! Writes files and directories so that they survive a power failure (decision 95).
//!
//! When a function returns, its change is on disk. If the power fails earlier, a file has its old content or its new one.

mod batch;
mod draft;

use std::fs::{self, File};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};

pub use batch::{batch, sync_tree};
pub use draft::{Draft, is_draft};

/// The permissions of an ordinary file, before the umask is applied.
pub const PUBLIC_MODE: u32 = 0o666;
/// The permissions of a file that only its owner may read.
pub const SECRET_MODE: u32 = 0o600;

/// Creates or replaces a file, and creates its directory if that is missing.
pub fn write(path: &Path, bytes: &[u8], mode: u32) -> io::Result<()> {
    create_directory(directory_of(path))?;
    write_in_existing_directory(path, bytes, mode)
}

/// Creates or replaces a file. It fails if the directory is missing, so that a running node does not bring back deleted data.
pub fn write_in_existing_directory(path: &Path, bytes: &[u8], mode: u32) -> io::Result<()> {
    let mut draft = Draft::create(path, mode)?;
    draft.write_all(bytes)?;
    draft.commit()
}

/// Creates a directory and its missing ancestors.
pub fn create_directory(path: &Path) -> io::Result<()> {
    if path.is_dir() || path.as_os_str().is_empty() {
        return Ok(());
    }
    if let Some(parent) = path.parent().filter(|parent| !parent.exists()) {
        create_directory(parent)?;
    }
    match fs::create_dir(path) {
        Err(error) if !path.is_dir() => Err(error),
        _ => sync_directory(directory_of(path)),
    }
}

/// Renames a file or a directory whose content is already on disk.
pub fn rename(from: &Path, to: &Path) -> io::Result<()> {
    fs::rename(from, to)?;
    sync_directory(directory_of(to))?;
    if directory_of(from) == directory_of(to) { Ok(()) } else { sync_directory(directory_of(from)) }
}

/// Removes a file. It is not an error if there is none.
pub fn remove(path: &Path) -> io::Result<()> {
    match fs::remove_file(path) {
        Ok(()) => sync_directory(directory_of(path)),
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(()),
        Err(error) => Err(error),
    }
}

/// Makes the entries of a directory durable. Syncing a file does not do that for its name.
pub fn sync_directory(directory: &Path) -> io::Result<()> {
    if batch::covers(directory) { Ok(()) } else { File::open(directory)?.sync_all() }
}

/// The sorted entries of a directory, without the temporary files of unfinished writes.
pub fn list(directory: &Path) -> io::Result<Vec<PathBuf>> {
    let mut paths = Vec::new();
    for entry in fs::read_dir(directory)? {
        paths.push(entry?.path());
    }
    paths.retain(|path| !is_draft(path));
    paths.sort();
    Ok(paths)
}

/// The directory that holds `path`. Unlike [`Path::parent`], it is never empty.
pub fn directory_of(path: &Path) -> &Path {
    path.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or_else(|| Path::new("."))
}
