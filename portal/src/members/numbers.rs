//! How many accounts each telephone number has.
//!
//! All numbers are in one sorted file. A file for each number would have the creation time of that number's account.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_client::state::{read_text, replace_secret};
use parking_lot::Mutex;

use crate::codes::Number;

const FILE: &str = "numbers.json";
/// Earlier versions kept a directory for each number, with an empty file for each account.
const OLD_DIRECTORY: &str = "numbers";

type Counts = BTreeMap<Number, usize>;

pub(super) struct Numbers {
    path: PathBuf,
    counts: Mutex<Counts>,
}

impl Numbers {
    /// Reads the file, and moves the directories of an earlier version into it.
    pub(super) fn open(home: &Path) -> Outcome<Self> {
        let (path, old) = (home.join(FILE), home.join(OLD_DIRECTORY));
        let mut counts = if path.exists() { read(&path)? } else { Counts::new() };
        if old.exists() {
            let failed = |error| Failure::file(&old, &error);
            // The larger count wins, so an interrupted migration can run again.
            for (number, count) in old_counts(&old).map_err(failed)? {
                let known = counts.entry(number).or_default();
                *known = count.max(*known);
            }
            write(&path, &counts)?;
            std::fs::remove_dir_all(&old).map_err(failed)?;
        }
        Ok(Self { path, counts: Mutex::new(counts) })
    }

    pub(super) fn accounts_of(&self, number: &Number) -> usize {
        self.counts.lock().get(number).copied().unwrap_or_default()
    }

    pub(super) fn add_account(&self, number: &Number) -> Outcome<()> {
        let mut counts = self.counts.lock();
        *counts.entry(number.clone()).or_default() += 1;
        let written = write(&self.path, &counts);
        if written.is_err() {
            counts.entry(number.clone()).and_modify(|count| *count -= 1);
        }
        written
    }
}

fn old_counts(directory: &Path) -> std::io::Result<Counts> {
    let mut counts = Counts::new();
    for entry in std::fs::read_dir(directory)? {
        let entry = entry?;
        if entry.file_type()?.is_dir() {
            let number = entry.file_name().to_string_lossy().into_owned();
            counts.insert(number, std::fs::read_dir(entry.path())?.count());
        }
    }
    Ok(counts)
}

fn read(path: &Path) -> Outcome<Counts> {
    serde_json::from_str(&read_text(path)?)
        .map_err(|error| Failure::new(Code::File, error).at(path.display()))
}

fn write(path: &Path, counts: &Counts) -> Outcome<()> {
    replace_secret(path, &serde_json::to_vec(counts).expect("it is plain data"))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn stored_after(numbers: &[&str]) -> Vec<(std::ffi::OsString, Vec<u8>)> {
        let home = tempfile::tempdir().unwrap();
        let kept = Numbers::open(home.path()).unwrap();
        numbers.iter().for_each(|number| kept.add_account(&(*number).to_owned()).unwrap());
        let entries = std::fs::read_dir(home.path()).unwrap().flatten();
        entries.map(|it| (it.file_name(), std::fs::read(it.path()).unwrap())).collect()
    }

    #[test]
    fn what_is_stored_does_not_show_the_order_of_sign_ups() {
        assert_eq!(stored_after(&["b", "a", "c", "a"]), stored_after(&["c", "a", "a", "b"]));
        assert_eq!(stored_after(&["b", "a"]).len(), 1);
    }

    #[test]
    fn the_directories_of_an_earlier_version_are_counted_once_and_removed() {
        let home = tempfile::tempdir().unwrap();
        let leave = |files: &[&str]| {
            for file in files {
                replace_secret(&home.path().join(OLD_DIRECTORY).join(file), b"").unwrap();
            }
        };
        leave(&["a/1", "a/2", "b/1"]);
        Numbers::open(home.path()).unwrap();
        // What is left when the portal is killed while it removes them.
        leave(&["a/1"]);
        let numbers = Numbers::open(home.path()).unwrap();
        assert_eq!(["a", "b", "c"].map(|it| numbers.accounts_of(&it.to_owned())), [2, 1, 0]);
        assert!(!home.path().join(OLD_DIRECTORY).exists());
    }
}
