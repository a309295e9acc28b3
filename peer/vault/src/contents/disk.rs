//! Files in a folder of the peer's disk, in which each ciphertext is synced before it has its name, and its folder after.
//!
//! Not `object_store`'s own local files: those leave half-written ones beside the others after a crash, and do not sync what they
//! delete, so that a receipt could say more than the disk.

use std::fs::{self, File};
use std::io::{self, Read, Seek, SeekFrom, Write};
use std::ops::Range;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use parking_lot::Mutex;

use super::files::{Draft, Files, Source};
use crate::Error;
use crate::pulse::{Pulse, Writes};

/// The folder of files that have no name yet.
const INCOMING: &str = "incoming";

/// A folder.
pub(super) struct Disk {
    root: Arc<Root>,
}

struct Root {
    path: PathBuf,
    /// The directory's device and inode at the start. They change when its volume is unmounted.
    inode: (u64, u64),
    /// Held while a folder is made: nobody names a file in it before its own name is durable.
    making: Mutex<()>,
    /// The directory can be a volume of its own, which the node's disk probe does not reach.
    pulse: Pulse,
}

struct Unnamed {
    file: File,
    path: PathBuf,
    root: Arc<Root>,
    name: String,
}

struct Part {
    file: io::Take<File>,
    path: PathBuf,
}

// === impl Disk ===

impl Disk {
    /// Opens the folder, creating it if need be, and removes what an earlier run left half-written.
    pub(super) fn open(root: &Path) -> Result<Self, Error> {
        let incoming = root.join(INCOMING);
        if incoming.exists() {
            fs::remove_dir_all(&incoming).map_err(Error::disk(&incoming))?;
        }
        carecord_files::create_directory(&incoming).map_err(Error::disk(&incoming))?;
        sync_folder(root)?;
        let root = Root {
            path: root.to_owned(),
            inode: inode(root)?,
            making: Mutex::default(),
            pulse: Pulse::new(),
        };
        Ok(Self { root: Arc::new(root) })
    }

    fn path(&self, name: &str) -> PathBuf {
        self.root.path.join(name)
    }

    fn begin(&self, name: &str) -> Result<Unnamed, Error> {
        match self.root.pulse.writes() {
            Writes::Recent => {}
            Writes::Idle => self.root.pulse.watch(|| sync_folder(&self.root.path))?,
            Writes::Stalled => {
                return Err(Error::disk(&self.root.path)(io::ErrorKind::TimedOut.into()));
            }
        }
        let mut random = [0; 16];
        getrandom::fill(&mut random).map_err(|_| Error::Malformed("no randomness"))?;
        let path = self.path(INCOMING).join(hex::encode(random));
        // A directory that was emptied is filled again, but nothing is written to an empty mount point.
        if inode(&self.root.path)? == self.root.inode {
            // If this fails for another reason than that it exists, so does the next step.
            let _ = fs::create_dir(self.path(INCOMING));
        }
        let file = File::create_new(&path).map_err(Error::disk(&path))?;
        Ok(Unnamed { file, path, root: Arc::clone(&self.root), name: name.to_owned() })
    }
}

// === impl Root ===

impl Root {
    /// Makes a folder, unless it is there, and its name durable.
    fn make(&self, folder: &Path) -> Result<(), Error> {
        let _making = self.making.lock();
        if folder.exists() {
            return Ok(());
        }
        fs::create_dir_all(folder).map_err(Error::disk(folder))?;
        sync_folder(&self.path).inspect_err(|_| {
            let _ = fs::remove_dir(folder); // the next one tries again
        })
    }
}

impl Files for Disk {
    fn check(&self) -> Result<(), Error> {
        Ok(())
    }

    fn create(&self, name: &str, _: u64) -> Result<Box<dyn Draft>, Error> {
        Ok(Box::new(self.begin(name)?))
    }

    fn put(&self, name: &str, bytes: &[u8]) -> Result<(), Error> {
        let mut file = self.begin(name)?;
        file.write(bytes)?;
        self.root.pulse.watch(|| file.rename()).map(drop)
    }

    fn open(&self, name: &str, part: Range<u64>) -> Result<Box<dyn Source>, Error> {
        let path = self.path(name);
        let mut file = match File::open(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Err(Error::NoContent),
            opened => opened.map_err(Error::disk(&path))?,
        };
        file.seek(SeekFrom::Start(part.start)).map_err(Error::disk(&path))?;
        Ok(Box::new(Part { file: file.take(part.end.saturating_sub(part.start)), path }))
    }

    fn has(&self, name: &str) -> Result<bool, Error> {
        let path = self.path(name);
        path.try_exists().map_err(Error::disk(&path))
    }

    fn remove(&self, name: &str) -> Result<(), Error> {
        let path = self.path(name);
        match fs::remove_file(&path) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => Err(Error::disk(&path)(error)),
            // Also if it is gone: who removed it may not have come to this.
            _ if folder_of(&path).exists() => sync_folder(folder_of(&path)),
            _ => Ok(()),
        }
    }

    fn free_bytes(&self) -> Result<Option<u64>, Error> {
        free_bytes(&self.root.path).map(Some)
    }
}

/// Bytes that are free on the disk of a folder.
pub(crate) fn free_bytes(folder: &Path) -> Result<u64, Error> {
    let disk = rustix::fs::statvfs(folder).map_err(|error| Error::disk(folder)(error.into()))?;
    Ok(disk.f_bavail.saturating_mul(disk.f_frsize))
}

// === impl Unnamed ===

impl Unnamed {
    /// Gives the file its name, and returns its path.
    fn rename(&self) -> Result<PathBuf, Error> {
        let place = self.root.path.join(&self.name);
        self.root.make(folder_of(&place))?;
        fs::rename(&self.path, &place).map_err(Error::disk(&place))?;
        Ok(place)
    }
}

impl Draft for Unnamed {
    fn write(&mut self, bytes: &[u8]) -> Result<(), Error> {
        self.file.write_all(bytes).map_err(Error::disk(&self.path))
    }

    fn sync(&mut self) -> Result<(), Error> {
        self.root.pulse.watch(|| self.file.sync_all()).map_err(Error::disk(&self.path))
    }

    fn place(self: Box<Self>) -> Result<(), Error> {
        self.root.pulse.watch(|| sync_folder(folder_of(&self.rename()?)))
    }
}

impl Drop for Unnamed {
    fn drop(&mut self) {
        // Once it has its name, this one is gone already; if this fails, the next start removes it.
        let _ = fs::remove_file(&self.path);
    }
}

// === impl Part ===

impl Source for Part {
    fn fill(&mut self, buffer: &mut [u8]) -> Result<usize, Error> {
        let mut filled = 0;
        while filled < buffer.len() {
            match self.file.read(&mut buffer[filled..]) {
                Ok(0) => break,
                Ok(count) => filled += count,
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) => return Err(Error::disk(&self.path)(error)),
            }
        }
        Ok(filled)
    }
}

fn inode(path: &Path) -> Result<(u64, u64), Error> {
    fs::metadata(path).map(|it| (it.dev(), it.ino())).map_err(Error::disk(path))
}

fn folder_of(path: &Path) -> &Path {
    path.parent().expect("a content lies in a folder")
}

fn sync_folder(folder: &Path) -> Result<(), Error> {
    let opened = File::open(folder).map_err(Error::disk(folder))?;
    opened.sync_all().map_err(Error::disk(folder))
}
