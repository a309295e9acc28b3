//! The files in a database's directory.

use std::io;
use std::path::{Path, PathBuf};

/// The numbers in the files' names.
#[derive(Debug, Default)]
pub(crate) struct Listing {
    /// Of the write-ahead logs, in ascending order.
    pub(crate) logs: Vec<u64>,
    /// Of the newest options file.
    pub(crate) options: Option<u64>,
}

impl Listing {
    pub(crate) fn read(directory: &Path) -> io::Result<Self> {
        let number = |text: Option<&str>| text?.parse::<u64>().ok();
        let mut listing = Self::default();
        for entry in std::fs::read_dir(directory)? {
            let name = entry?.file_name();
            let name = name.to_string_lossy();
            listing.logs.extend(number(name.strip_suffix(".log")));
            listing.options = listing.options.max(number(name.strip_prefix("OPTIONS-")));
        }
        listing.logs.sort_unstable();
        Ok(listing)
    }

    pub(crate) fn log_file(directory: &Path, number: u64) -> PathBuf {
        directory.join(format!("{number:06}.log"))
    }
}

/// The manifest in use. Any other is obsolete, or was still being written.
pub(crate) fn current_manifest(directory: &Path) -> io::Result<PathBuf> {
    let current = std::fs::read(directory.join("CURRENT"))?;
    let current = String::from_utf8_lossy(&current);
    match current.trim_end().strip_prefix("MANIFEST-") {
        Some(number) if number.parse::<u64>().is_ok() => Ok(directory.join(current.trim_end())),
        // RocksDB refuses such a database.
        _ => Err(io::ErrorKind::NotFound.into()),
    }
}
