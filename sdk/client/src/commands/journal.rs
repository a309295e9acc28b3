//! A file in the wallet that remembers an unfinished operation, so that the same command finishes it instead of starting another.

use std::fs::{File, TryLockError};
use std::path::{Path, PathBuf};

use carecord_health::ids::Id;
use carecord_sdk::Effect;
use sha2::{Digest, Sha256};

use crate::acting::Acting;
use crate::error::{Failure, Outcome};
use crate::state::{alone, replace_secret};
use crate::wallet::folder;

/// An unfinished operation. Its file is locked while a command works on it.
pub(super) struct Journal<T> {
    /// What an interrupted command left in it.
    pub(super) earlier: Option<T>,
    path: PathBuf,
    _lock: File,
}

impl<T> Journal<T> {
    /// Resumes an interrupted operation with this name, or begins one. Commands that run at the same time each get their own.
    pub(super) fn open(
        name: &Path,
        new: &[u8],
        parse: impl Fn(&[u8]) -> Option<T>,
    ) -> Outcome<Self> {
        let failed = |error: std::io::Error| Failure::file(name, &error);
        let directory = name.parent().unwrap_or(name);
        carecord_files::create_directory(directory).map_err(failed)?;
        let _alone = alone(name)?;
        for entry in std::fs::read_dir(directory).map_err(failed)? {
            let path = entry.map_err(failed)?.path();
            if path.file_stem() == name.file_name()
                && let Some(earlier) = parse(&std::fs::read(&path).map_err(failed)?)
            {
                let lock = File::open(&path).map_err(failed)?;
                match lock.try_lock() {
                    Ok(()) => return Ok(Self { earlier: Some(earlier), path, _lock: lock }),
                    Err(TryLockError::WouldBlock) => {}
                    Err(TryLockError::Error(error)) => return Err(failed(error)),
                }
            }
        }
        let mut paths = (0..u32::MAX).map(|number| name.with_extension(number.to_string()));
        let path = paths.find(|it| !it.exists()).expect("a directory has fewer files");
        replace_secret(&path, new)?;
        let lock = File::open(&path).map_err(failed)?;
        lock.lock().map_err(failed)?;
        Ok(Self { earlier: None, path, _lock: lock })
    }

    /// Forgets the operation. If that fails, the same command reports its result once more.
    pub(super) fn close(self) {
        let _alone = alone(&self.path);
        let _ = std::fs::remove_file(&self.path);
    }
}

/// The id under which a command pays.
pub(super) struct Attempt {
    pub(super) id: Id,
    /// Whether an earlier command may have used it.
    pub(super) is_repeat: bool,
}

impl Acting {
    /// Runs a payment under the id of an interrupted one with the same `terms`, or else under `new`.
    ///
    /// `pay` prints the result, so a command that is killed before it has answered counts as interrupted.
    pub(super) async fn pay_once(
        &self,
        terms: &str,
        new: Id,
        pay: impl AsyncFnOnce(Attempt) -> Outcome<()>,
    ) -> Outcome<()> {
        let name = hex::encode(Sha256::digest(format!("{} {terms}", self.channel)));
        let path = folder(&self.user).join("payments").join(name);
        let parse = |bytes: &[u8]| Id::new(std::str::from_utf8(bytes).ok()?);
        let journal = Journal::open(&path, new.as_str().as_bytes(), parse).ok();
        if journal.is_none() {
            self.output.warning(
                "the wallet cannot be written to. If this command is interrupted, check `carecord money statement` before you repeat it",
            );
        }
        let earlier = journal.as_ref().and_then(|it| it.earlier.clone());
        let is_repeat = earlier.is_some();
        let paid = Box::pin(pay(Attempt { id: earlier.unwrap_or(new), is_repeat })).await;
        let is_void = |it: &Failure| !is_repeat && it.is_refusal() && it.effect() == Effect::None;
        if let Some(journal) = journal.filter(|_| paid.as_ref().err().is_none_or(is_void)) {
            journal.close();
        }
        paid
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_interrupted_operation_is_resumed_even_if_a_concurrent_one_has_finished() {
        let directory = tempfile::tempdir().unwrap();
        let open = |name: &str, new: u8| {
            Journal::open(&directory.path().join(name), &[new], |it| it.first().copied()).unwrap()
        };
        let (finished, interrupted) = (open("a", 1), open("a", 2));
        assert_eq!((finished.earlier, interrupted.earlier), (None, None));
        finished.close();
        drop(interrupted);
        assert_eq!(open("b", 3).earlier, None);
        let resumed = open("a", 4);
        assert_eq!(resumed.earlier, Some(2));
        resumed.close();
        assert_eq!(open("a", 5).earlier, None);
    }
}
