//! Opens every RocksDB database of Carecord (decision 82).
//!
//! A database opens with all of its synced writes, or not at all. The only thing that is dropped is the last write, if a crash
//! interrupted it.

mod log;

use std::io::ErrorKind;
use std::path::{Path, PathBuf};

use rocksdb::{ColumnFamilyDescriptor, DB, DBRecoveryMode, Options};

/// How a database is used.
#[derive(Debug, Clone, Copy)]
pub enum Access<'a> {
    /// By the one process that writes it.
    ReadWrite,
    /// Without changing any of its files.
    ReadOnly,
    /// As a second instance beside a running process, with its own scratch directory.
    Secondary(&'a Path),
}

/// Why a database cannot be opened.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// RocksDB's own reason.
    #[error(transparent)]
    Engine(#[from] rocksdb::Error),
    /// A write-ahead log or a manifest has a record that was changed after it was written.
    #[error("{} is damaged at byte {offset}", file.display())]
    Damaged {
        /// The log or the manifest.
        file: PathBuf,
        /// Where the record begins.
        offset: usize,
    },
    /// The database has been used, but has no write-ahead log.
    #[error("{} is damaged: its write-ahead log, a file named NUMBER.log, is missing", .0.display())]
    LogMissing(PathBuf),
    /// A file or the directory cannot be read.
    #[error("{}: {reason}", path.display())]
    Unreadable {
        /// The file or the directory.
        path: PathBuf,
        /// The operating system's reason.
        reason: std::io::Error,
    },
}

impl Error {
    /// Whether the stored data is at fault, so that trying again does not help.
    pub fn is_damage(&self) -> bool {
        match self {
            Self::Engine(error) => error.kind() == rocksdb::ErrorKind::Corruption,
            Self::Damaged { .. } | Self::LogMissing(_) => true,
            Self::Unreadable { .. } => false,
        }
    }
}

/// Opens the database in `directory`. Without `columns`, only the default column family is opened.
pub fn open(
    directory: &Path,
    mut options: Options,
    columns: Vec<ColumnFamilyDescriptor>,
    access: Access<'_>,
) -> Result<DB, Error> {
    check(directory)?;
    // This mode silently stops at the first bad record. The check has shown that only an interrupted write can be one.
    options.set_wal_recovery_mode(DBRecoveryMode::PointInTime);
    options.set_paranoid_checks(true);
    Ok(match access {
        Access::ReadWrite => DB::open_cf_descriptors(&options, directory, columns)?,
        Access::ReadOnly => DB::open_cf_descriptors_read_only(&options, directory, columns, false)?,
        Access::Secondary(scratch) => {
            DB::open_cf_descriptors_as_secondary(&options, directory, scratch, columns)?
        }
    })
}

/// Describes column families that need no options of their own.
pub fn with_default_options(names: &[String]) -> Vec<ColumnFamilyDescriptor> {
    names.iter().map(|name| ColumnFamilyDescriptor::new(name, Options::default())).collect()
}

/// Fails if the logs of the database in `directory` are damaged. The database may be in use, and need not exist.
pub fn check(directory: &Path) -> Result<(), Error> {
    let names = unless_absent(directory, file_names(directory))?.unwrap_or_default();
    let is_wal = |name: &str| name.strip_suffix(".log").is_some_and(is_number);
    let is_manifest = |name: &str| name.strip_prefix("MANIFEST-").is_some_and(is_number);
    // RocksDB writes its options file after it has created a log, and deletes a log only after it has created the next.
    if names.iter().any(|name| name.starts_with("OPTIONS-")) && !names.iter().any(|it| is_wal(it)) {
        return Err(Error::LogMissing(directory.to_owned()));
    }
    for name in names.iter().filter(|name| is_wal(name) || is_manifest(name)) {
        let file = directory.join(name);
        let bytes = unless_absent(&file, std::fs::read(&file))?.unwrap_or_default();
        if let Some(offset) = log::first_damage(&bytes) {
            return Err(Error::Damaged { file, offset });
        }
    }
    Ok(())
}

fn file_names(directory: &Path) -> std::io::Result<Vec<String>> {
    let entries = std::fs::read_dir(directory)?;
    entries.map(|entry| Ok(entry?.file_name().to_string_lossy().into_owned())).collect()
}

fn unless_absent<T>(path: &Path, read: std::io::Result<T>) -> Result<Option<T>, Error> {
    match read {
        Ok(value) => Ok(Some(value)),
        Err(reason) if reason.kind() == ErrorKind::NotFound => Ok(None),
        Err(reason) => Err(Error::Unreadable { path: path.to_owned(), reason }),
    }
}

fn is_number(text: &str) -> bool {
    text.parse::<u64>().is_ok()
}
