//! Opens every RocksDB database of Carecord (decision 82).
//!
//! A database opens with all of its synced writes, or not at all. Only writes that a crash interrupted are dropped.

mod directory;
mod log;
mod mark;

use std::fs::File;
use std::io::ErrorKind;
use std::ops::Deref;
use std::path::{Path, PathBuf};

use parking_lot::Mutex;
use rocksdb::{ColumnFamilyDescriptor, DB, DBRecoveryMode, Options, WriteBatch, WriteOptions};
use rustix::fs::FlockOperation;

use directory::Listing;
use log::{Synced, Verdict};
use mark::{Mark, Marker};

/// Each change of files begins a new manifest, which is synced before it comes into use. So the one in use is never torn.
/// It also forgets the first and last keys of deleted files, which a purge relies on.
const WHOLE_MANIFESTS: &str = "max_manifest_file_size=1;max_manifest_space_amp_pct=0";

/// The size at which RocksDB begins a new diagnostic file `LOG`, and how many such files it keeps.
const INFO_LOG_BYTES_MAX: usize = 1 << 20;
const INFO_LOGS_MAX: usize = 2;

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
    /// A file or the directory cannot be read or written.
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

/// An open database.
///
/// Invariant: concurrent writes to its log use only the methods below. The mark would take any other for synced.
#[derive(Debug)]
pub struct Database {
    db: DB,
    /// `None` without write access.
    marker: Option<Mutex<Marker>>,
}

impl Database {
    /// Writes a batch that is on disk when this returns. From then on, damage to it is refused.
    pub fn write_synced(&self, batch: WriteBatch) -> Result<(), rocksdb::Error> {
        self.write_logged(batch, true)
    }

    /// Writes a batch that a power failure may undo, until the next synced write.
    pub fn write(&self, batch: WriteBatch) -> Result<(), rocksdb::Error> {
        self.write_logged(batch, false)
    }

    fn write_logged(&self, batch: WriteBatch, sync: bool) -> Result<(), rocksdb::Error> {
        let mut options = WriteOptions::default();
        options.set_sync(sync);
        let Some(marker) = &self.marker else { return self.db.write_opt(batch, &options) };
        let before = marker.lock().begin_write();
        let written = self.db.write_opt(batch, &options);
        let marked = marker.lock().end_write(before, sync && written.is_ok());
        if let Err(error) = marked {
            // The write itself is on disk, and the older mark is still true.
            let database = self.db.path().display();
            tracing::warn!(%database, %error, "the file SYNCED cannot be updated");
        }
        written
    }
}

impl Deref for Database {
    type Target = DB;

    fn deref(&self) -> &DB {
        &self.db
    }
}

/// Opens the database in `directory`. Without `columns`, only the default column family is opened.
pub fn open(
    directory: &Path,
    mut options: Options,
    columns: Vec<ColumnFamilyDescriptor>,
    access: Access<'_>,
) -> Result<Database, Error> {
    let torn = inspect(directory)?;
    // This mode silently stops at the first bad record. The check has shown that only an interrupted write can be one.
    options.set_wal_recovery_mode(DBRecoveryMode::PointInTime);
    options.set_paranoid_checks(true);
    // By default RocksDB appends statistics to `LOG` and to a history in memory every ten minutes, even when idle.
    options.set_stats_dump_period_sec(0);
    options.set_stats_persist_period_sec(0);
    options.set_max_log_file_size(INFO_LOG_BYTES_MAX);
    options.set_keep_log_file_num(INFO_LOGS_MAX);
    let db = match access {
        Access::ReadWrite => {
            carecord_files::create_directory(directory).map_err(unreadable(directory))?;
            if torn.is_some() {
                cut_torn_tail(directory)?;
            }
            let options = Options::get_options_from_string(&mut options, WHOLE_MANIFESTS)?;
            let db = DB::open_cf_descriptors(&options, directory, columns)?;
            let marker = Marker::create(directory).map_err(unreadable(directory))?;
            return Ok(Database { db, marker: Some(Mutex::new(marker)) });
        }
        Access::ReadOnly => DB::open_cf_descriptors_read_only(&options, directory, columns, false)?,
        Access::Secondary(scratch) => {
            DB::open_cf_descriptors_as_secondary(&options, directory, scratch, columns)?
        }
    };
    Ok(Database { db, marker: None })
}

/// Describes column families that need no options of their own.
pub fn with_default_options(names: &[String]) -> Vec<ColumnFamilyDescriptor> {
    names.iter().map(|name| ColumnFamilyDescriptor::new(name, Options::default())).collect()
}

/// Fails if the logs of the database in `directory` are damaged. The database may be in use, and need not exist.
pub fn check(directory: &Path) -> Result<(), Error> {
    inspect(directory).map(drop)
}

/// Returns the newest log and the length of its intact part, if it has a torn tail.
fn inspect(directory: &Path) -> Result<Option<(PathBuf, usize)>, Error> {
    // The mark is read first, because a running node extends the log before the mark.
    let mark = Mark::read(directory);
    let listing = unless_absent(directory, Listing::read(directory))?.unwrap_or_default();
    // RocksDB writes its options file after it has created a log, and deletes a log only after it has created the next.
    if listing.options.is_some() && listing.logs.is_empty() {
        return Err(Error::LogMissing(directory.to_owned()));
    }
    if let Some(file) = unless_absent(directory, directory::current_manifest(directory))?
        && let Some(bytes) = unless_absent(&file, std::fs::read(&file))?
        && let Verdict::Damaged(offset) = log::judge(&bytes, Synced::Manifest)
    {
        return Err(Error::Damaged { file, offset });
    }
    let mut torn = None;
    for &number in &listing.logs {
        let file = Listing::log_file(directory, number);
        let Some(bytes) = unless_absent(&file, std::fs::read(&file))? else { continue };
        let synced =
            mark.map_or(Synced::Unknown, |mark| mark.synced(number, bytes.len(), &listing));
        torn = match log::judge(&bytes, synced) {
            Verdict::Intact => None,
            Verdict::Torn(length) => Some((file, length)),
            Verdict::Damaged(offset) => return Err(Error::Damaged { file, offset }),
        };
    }
    Ok(torn)
}

/// RocksDB skips zeros up to the end of their block, and would apply the writes after a hole without those in it.
fn cut_torn_tail(directory: &Path) -> Result<(), Error> {
    let path = directory.join("LOCK");
    let lock = File::options().append(true).create(true).open(&path).map_err(unreadable(&path))?;
    // This is RocksDB's own lock. If another process has it, the write may still be running, and RocksDB will refuse to open.
    if rustix::fs::fcntl_lock(&lock, FlockOperation::NonBlockingLockExclusive).is_err() {
        return Ok(());
    }
    let Some((path, length)) = inspect(directory)? else { return Ok(()) };
    let log = File::options().write(true).open(&path).map_err(unreadable(&path))?;
    log.set_len(length as u64).and_then(|()| log.sync_all()).map_err(unreadable(&path))?;
    tracing::warn!(file = %path.display(), offset = length, "dropped an interrupted write");
    Ok(())
}

fn unreadable(path: &Path) -> impl FnOnce(std::io::Error) -> Error {
    move |reason| Error::Unreadable { path: path.to_owned(), reason }
}

fn unless_absent<T>(path: &Path, read: std::io::Result<T>) -> Result<Option<T>, Error> {
    match read {
        Ok(value) => Ok(Some(value)),
        Err(reason) if reason.kind() == ErrorKind::NotFound => Ok(None),
        Err(reason) => Err(Error::Unreadable { path: path.to_owned(), reason }),
    }
}
