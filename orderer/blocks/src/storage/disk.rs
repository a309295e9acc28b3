//! A log's directory on a real disk, locked against a second process.

use std::fs::{self, File, OpenOptions};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::{Storage, StoredFile, Stub};

const LOCK: &str = "LOCK";

/// A directory; only one process, and in it one `Disk`, can have it open.
#[derive(Debug)]
pub struct Disk {
    path: PathBuf,
    dir: File,
    _lock: File,
}

// === impl Disk ===

impl Disk {
    /// Opens the directory, and makes it durably where it is missing. The names in it are durable then, also if the process
    /// that made them died before it saw to that.
    pub fn open(path: impl Into<PathBuf>) -> io::Result<Arc<Self>> {
        let path = path.into();
        create_folder(&path)?;
        let lock = OpenOptions::new()
            .create(true)
            .truncate(false)
            .write(true)
            .open(path.join(LOCK))
            .map_err(|error| named(&path, &error))?;
        lock.try_lock().map_err(|error| named(&path, &error.into()))?;
        let dir = File::open(&path)?;
        dir.sync_all()?;
        Ok(Arc::new(Self { path, dir, _lock: lock }))
    }
}

impl Storage for Disk {
    fn create(&self, name: &str) -> io::Result<Arc<dyn StoredFile>> {
        let path = self.path.join(name);
        let file = OpenOptions::new().read(true).write(true).create_new(true).open(path)?;
        self.dir.sync_all()?;
        Ok(Arc::new(DiskFile(file)))
    }

    fn open(&self, name: &str) -> io::Result<Arc<dyn StoredFile>> {
        let file = OpenOptions::new().read(true).write(true).open(self.path.join(name))?;
        stored(file)
    }

    fn remove(&self, name: &str) -> io::Result<()> {
        fs::remove_file(self.path.join(name))?;
        self.dir.sync_all()
    }

    fn list(&self) -> io::Result<Vec<String>> {
        let mut names = Vec::new();
        for entry in fs::read_dir(&self.path)? {
            if let Ok(name) = entry?.file_name().into_string() {
                names.push(name);
            }
        }
        names.retain(|name| name != LOCK);
        names.sort();
        Ok(names)
    }

    fn describe(&self, name: &str) -> String {
        self.path.join(name).display().to_string()
    }
}

/// Opens a file of a log that may be in use. An archived segment is read from its archive.
pub fn open_read_only(path: &Path) -> io::Result<Arc<dyn StoredFile>> {
    stored(File::open(path)?)
}

fn stored(file: File) -> io::Result<Arc<dyn StoredFile>> {
    Ok(match Stub::read(&file)? {
        Some(stub) => Arc::new(stub),
        None => Arc::new(DiskFile(file)),
    })
}

#[derive(Debug)]
struct DiskFile(File);

impl StoredFile for DiskFile {
    fn size(&self) -> io::Result<u64> {
        Ok(self.0.metadata()?.len())
    }

    fn read_at(&self, buf: &mut [u8], offset: u64) -> io::Result<()> {
        self.0.read_exact_at(buf, offset)
    }

    fn write_at(&self, bytes: &[u8], offset: u64) -> io::Result<()> {
        self.0.write_all_at(bytes, offset)
    }

    fn truncate(&self, len: u64) -> io::Result<()> {
        self.0.set_len(len)
    }

    fn sync(&self) -> io::Result<()> {
        self.0.sync_data()
    }
}

/// Makes a directory and those above it where they are missing, each name durable in its parent.
pub fn create_folder(path: &Path) -> io::Result<()> {
    carecord_files::create_directory(path).map_err(|error| named(path, &error))
}

fn named(path: &Path, error: &io::Error) -> io::Error {
    io::Error::new(error.kind(), format!("{}: {error}", path.display()))
}
