//! The hidden directory in which a backup is written. It holds patients' data, so none may outlive its command for long.
//!
//! ```text
//! PARENT/.NAME.PID.partial/lock      locked for as long as the command runs
//! PARENT/.NAME.PID.partial/backup/   renamed to PARENT/NAME when it is complete
//! ```

use std::fs::{self, File};
use std::io;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

use super::sources::entries;
use crate::error::{Failure, Outcome};

const SUFFIX: &str = ".partial";
const LOCK: &str = "lock";

/// Removes its directory when it is dropped.
pub(super) struct Draft {
    directory: PathBuf,
    _lock: File,
}

impl Draft {
    /// First removes the drafts in `parent` that killed commands have left.
    pub(super) fn begin(parent: &Path, name: &str) -> Outcome<Self> {
        for directory in abandoned(parent)? {
            remove(&directory).map_err(|error| Failure::file(&directory, &error))?;
        }
        let directory = parent.join(format!(".{name}.{}{SUFFIX}", std::process::id()));
        let lock = create_locked(&directory).map_err(|error| Failure::file(&directory, &error))?;
        Ok(Self { directory, _lock: lock })
    }

    /// Where the backup's files are written.
    pub(super) fn backup(&self) -> PathBuf {
        self.directory.join("backup")
    }
}

impl Drop for Draft {
    fn drop(&mut self) {
        // The next backup removes what is left, or reports why it cannot.
        let _ = remove(&self.directory);
    }
}

/// Deletes a finished backup. It becomes a draft first, so that an interruption leaves no half of it in the list.
pub(super) fn discard(backup: &Path) -> Outcome<()> {
    let name = backup.file_name().unwrap_or_default().to_string_lossy();
    let draft = Draft::begin(backup.parent().unwrap_or(backup), &name)?;
    fs::rename(backup, draft.backup()).map_err(|error| Failure::file(backup, &error))
}

/// The drafts in `parent` that no running command owns.
pub(crate) fn abandoned(parent: &Path) -> Outcome<Vec<PathBuf>> {
    let is_draft = |name: &str| {
        let pid = name.strip_suffix(SUFFIX).and_then(|it| it.rsplit_once('.')).map(|it| it.1);
        name.starts_with('.') && pid.is_some_and(|it| it.parse::<u32>().is_ok())
    };
    let names = entries(parent)?.into_iter().filter(|name| name.to_str().is_some_and(is_draft));
    Ok(names.map(|name| parent.join(name)).filter(|it| it.is_dir() && !is_owned(it)).collect())
}

/// Drafts of 0.3.0 and earlier have no lock. One that cannot be examined is another user's, and counts as owned.
fn is_owned(directory: &Path) -> bool {
    match File::open(directory.join(LOCK)) {
        Ok(lock) => lock.try_lock_shared().is_err(),
        Err(error) => error.kind() != io::ErrorKind::NotFound,
    }
}

fn create_locked(directory: &Path) -> io::Result<File> {
    fs::DirBuilder::new().recursive(true).mode(0o700).create(directory)?;
    let lock = File::create_new(directory.join(LOCK))?;
    lock.lock()?;
    Ok(lock)
}

fn remove(directory: &Path) -> io::Result<()> {
    match fs::remove_dir_all(directory) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        removed => removed,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_draft_removes_abandoned_ones_and_nothing_else() {
        let parent = tempfile::tempdir().unwrap();
        let running = Draft::begin(parent.path(), "peer-1").unwrap();
        for name in [".peer-2.77.partial/backup", ".old-3.78.partial", ".mine.partial", "peer-0"] {
            fs::create_dir_all(parent.path().join(name)).unwrap();
        }
        fs::write(parent.path().join(".peer-2.77.partial/lock"), "").unwrap();
        assert_eq!(abandoned(parent.path()).unwrap().len(), 2);

        drop(Draft::begin(parent.path(), "peer-4").unwrap());
        let kept =
            [".mine.partial".as_ref(), running.directory.file_name().unwrap(), "peer-0".as_ref()];
        assert_eq!(entries(parent.path()).unwrap(), kept);
    }
}
