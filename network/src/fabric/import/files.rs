//! Read-only access to the source's files.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use crate::error::{Failure, Outcome};

/// The entries of a directory, sorted. A missing directory has none.
pub(super) fn list(dir: &Path) -> Outcome<Vec<PathBuf>> {
    let paths = match std::fs::read_dir(dir) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(Vec::new()),
        entries => entries.and_then(|all| all.map(|it| it.map(|it| it.path())).collect()),
    };
    let mut paths: Vec<PathBuf> = paths.map_err(|error| Failure::file(dir, &error))?;
    paths.sort();
    Ok(paths)
}

pub(super) fn read(path: &Path) -> Outcome<Vec<u8>> {
    std::fs::read(path).map_err(|error| Failure::file(path, &error))
}

/// The contents of the files in a directory.
pub(super) fn read_all(dir: &Path) -> Outcome<Vec<Vec<u8>>> {
    list(dir)?.iter().filter(|path| path.is_file()).map(|path| read(path)).collect()
}

/// The last component of a path.
pub(super) fn name(path: &Path) -> &str {
    path.file_name().and_then(|name| name.to_str()).unwrap_or_default()
}

/// An absolute path without links and `..`. Its end need not exist.
pub(super) fn resolved(path: &Path) -> PathBuf {
    let mut resolved = PathBuf::new();
    for part in path.components() {
        if part == std::path::Component::ParentDir {
            resolved.pop();
        } else {
            resolved.push(part);
            resolved = resolved.canonicalize().unwrap_or(resolved);
        }
    }
    resolved
}
