//! Syncs many new files together. A file system commits concurrent syncs at once, which is far quicker than one after another.

use std::cell::RefCell;
use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

use crate::create_directory;

/// Syncs in flight at once.
const THREADS_MAX: usize = 16;

thread_local! {
    /// The directory of this thread's batch.
    static ROOT: RefCell<Option<PathBuf>> = const { RefCell::new(None) };
}

/// Ends the batch, also after a panic.
struct Running;

impl Drop for Running {
    fn drop(&mut self) {
        ROOT.set(None);
    }
}

/// Creates the directory `root`, and runs `fill`. What this thread writes below `root` is synced only at the end.
///
/// A power failure before then can leave any of these files empty. So nothing may rely on them until this has returned.
pub fn batch<T>(root: &Path, fill: impl FnOnce() -> T) -> io::Result<T> {
    create_directory(root)?;
    if ROOT.with_borrow(Option::is_some) {
        return Ok(fill());
    }
    ROOT.set(Some(root.to_owned()));
    let running = Running;
    let filled = fill();
    drop(running);
    sync_tree(root)?;
    Ok(filled)
}

/// Whether the running batch will sync `directory` and its files.
pub(crate) fn covers(directory: &Path) -> bool {
    ROOT.with_borrow(|root| root.as_ref().is_some_and(|root| directory.starts_with(root)))
}

/// Syncs a directory, and every file and directory below it. Symbolic links are not followed.
pub fn sync_tree(root: &Path) -> io::Result<()> {
    let mut paths = Vec::new();
    collect(root, &mut paths)?;
    std::thread::scope(|scope| {
        let mut threads = Vec::new();
        for share in paths.chunks(paths.len().div_ceil(THREADS_MAX)) {
            threads.push(std::thread::Builder::new().spawn_scoped(scope, || sync_each(share))?);
        }
        for thread in threads {
            thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic))?;
        }
        Ok(())
    })
}

fn collect(directory: &Path, paths: &mut Vec<PathBuf>) -> io::Result<()> {
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        let kind = entry.file_type()?;
        // The root of a volume has `lost+found`, which only the superuser can read.
        if kind.is_dir() && entry.file_name() != "lost+found" {
            collect(&entry.path(), paths)?;
        } else if kind.is_file() {
            paths.push(entry.path());
        }
    }
    paths.push(directory.to_owned());
    Ok(())
}

fn sync_each(paths: &[PathBuf]) -> io::Result<()> {
    for path in paths {
        match File::open(path) {
            Err(error) if error.kind() == ErrorKind::NotFound => {}
            opened => opened?.sync_all()?,
        }
    }
    Ok(())
}
