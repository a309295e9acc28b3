//! The temporary file that becomes a file's new content.

use std::fs::{self, File};
use std::io::{self, BufWriter, ErrorKind, Write};
use std::os::unix::fs::{MetadataExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

use crate::{batch, directory_of, sync_directory};

/// A file has only one temporary name, so the next write removes what a crash has left.
const EXTENSION: &str = "carecord-draft";

/// The new content of a file. It replaces the file at [`Draft::commit`], and is removed if it is dropped before.
#[derive(Debug)]
pub struct Draft {
    /// Locked, so that concurrent writers of one file take turns. Only the holder of the lock renames or removes it.
    file: BufWriter<File>,
    temporary: PathBuf,
    target: PathBuf,
}

impl Draft {
    /// Begins a new content of `target`, whose directory must exist. Waits while another writer has a draft of it.
    pub fn create(target: &Path, mode: u32) -> io::Result<Self> {
        let temporary = target.with_added_extension(EXTENSION);
        loop {
            // Never reused: a leftover may have wider permissions, or be a link.
            match File::options().write(true).create_new(true).mode(mode).open(&temporary) {
                Ok(file) if lock(&file, &temporary) => {
                    let file = BufWriter::new(file);
                    return Ok(Self { file, temporary, target: target.to_owned() });
                }
                // Another writer took it for a leftover before it was locked.
                Ok(_) => {}
                Err(error) if error.kind() == ErrorKind::AlreadyExists => {
                    match remove_leftover(&temporary) {
                        Err(error) if error.kind() != ErrorKind::NotFound => return Err(error),
                        _ => {}
                    }
                }
                Err(error) => return Err(error),
            }
        }
    }

    /// Syncs the content, gives it the file's name, and syncs the directory.
    pub fn commit(mut self) -> io::Result<()> {
        self.file.flush()?;
        let directory = directory_of(&self.target);
        if !batch::covers(directory) {
            self.file.get_ref().sync_all()?;
        }
        fs::rename(&self.temporary, &self.target)?;
        sync_directory(directory)
    }
}

impl Write for Draft {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.file.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}

impl Drop for Draft {
    fn drop(&mut self) {
        if has_name(self.file.get_ref(), &self.temporary) {
            let _ = fs::remove_file(&self.temporary);
        }
        // Closing is not enough while a child process that is being started shares the descriptor.
        let _ = self.file.get_ref().unlock();
    }
}

/// Whether `path` is the temporary file of a write that is running or was interrupted.
pub fn is_draft(path: &Path) -> bool {
    path.extension().is_some_and(|extension| extension == EXTENSION)
}

/// Waits for the writer of a temporary file, and removes the file if that writer has died.
fn remove_leftover(path: &Path) -> io::Result<()> {
    if !fs::symlink_metadata(path)?.is_file() {
        return fs::remove_file(path);
    }
    match File::options().write(true).open(path) {
        Ok(file) if lock(&file, path) => fs::remove_file(path),
        Ok(_) => Ok(()),
        // Left by another user.
        Err(error) if error.kind() == ErrorKind::PermissionDenied => fs::remove_file(path),
        Err(error) => Err(error),
    }
}

/// Locks `file`, and returns whether it still has the name `path`.
fn lock(file: &File, path: &Path) -> bool {
    // A file system without locks must still be writable. Its writers then do not take turns.
    while file.lock().is_err_and(|error| error.kind() == ErrorKind::Interrupted) {}
    has_name(file, path)
}

fn has_name(file: &File, path: &Path) -> bool {
    match (file.metadata(), fs::symlink_metadata(path)) {
        (Ok(open), Ok(named)) => (open.dev(), open.ino()) == (named.dev(), named.ino()),
        _ => false,
    }
}
