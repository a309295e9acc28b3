//! How many accounts each telephone number has, and how many of them are recent.
//!
//! All numbers are in one sorted file. A file for each number would have the creation time of that number's account.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use carecord_client::clock::now_unix_s;
use carecord_client::error::{Failure, Outcome};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

use crate::codes::Number;
use crate::json_file::{read_or_default, write};
use crate::limits::ACCOUNTS_PER_NUMBER;
use crate::refusal::{Answer, Refusal};

const FILE: &str = "numbers.json";
const RECENT_FILE: &str = "numbers-recent.json";
/// The quota starts again for all numbers at once, because a date for each would link it to an account.
const QUOTA_SECONDS: i64 = 30 * 86_400;
const OVER_QUOTA: Refusal = Refusal::TooMany(
    "this number has too many new accounts; use another number, or try again in 30 days",
);
/// Earlier versions kept a directory for each number, with an empty file for each account.
const OLD_DIRECTORY: &str = "numbers";

type Counts = BTreeMap<Number, usize>;

pub(super) struct Numbers {
    path: PathBuf,
    counts: Mutex<Counts>,
    recent: Mutex<Recent>,
}

/// The sign-ups of one period.
#[derive(Clone, Default, Serialize, Deserialize)]
struct Recent {
    period: i64,
    counts: Counts,
}

impl Recent {
    fn current(&mut self) -> &mut Counts {
        let period = now_unix_s() / QUOTA_SECONDS;
        if self.period != period {
            *self = Self { period, counts: Counts::new() };
        }
        &mut self.counts
    }
}

impl Numbers {
    /// Reads the file, and moves the directories of an earlier version into it.
    pub(super) fn open(home: &Path) -> Outcome<Self> {
        let (path, old) = (home.join(FILE), home.join(OLD_DIRECTORY));
        let mut counts: Counts = read_or_default(&path)?;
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
        let recent = Mutex::new(read_or_default(&home.join(RECENT_FILE))?);
        Ok(Self { path, counts: Mutex::new(counts), recent })
    }

    pub(super) fn check_quota(&self, number: &Number) -> Answer<()> {
        let used = self.recent.lock().current().get(number).copied().unwrap_or_default();
        (used < ACCOUNTS_PER_NUMBER).then_some(()).ok_or(OVER_QUOTA)
    }

    pub(super) fn accounts_of(&self, number: &Number) -> usize {
        self.counts.lock().get(number).copied().unwrap_or_default()
    }

    pub(super) fn add_account(&self, number: &Number) -> Outcome<()> {
        let mut counts = self.counts.lock();
        *counts.entry(number.clone()).or_default() += 1;
        let written = write(&self.path, &*counts);
        if written.is_err() {
            counts.entry(number.clone()).and_modify(|count| *count -= 1);
        }
        written.and_then(|()| self.add_recent(number))
    }

    fn add_recent(&self, number: &Number) -> Outcome<()> {
        let mut recent = self.recent.lock();
        let mut next = recent.clone();
        *next.current().entry(number.clone()).or_default() += 1;
        write(&self.path.with_file_name(RECENT_FILE), &next).map(|()| *recent = next)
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

#[cfg(test)]
mod tests {
    use carecord_client::state::replace_secret;

    use super::*;

    fn stored_after(numbers: &[&str]) -> BTreeMap<std::ffi::OsString, Vec<u8>> {
        let home = tempfile::tempdir().unwrap();
        let kept = Numbers::open(home.path()).unwrap();
        numbers.iter().for_each(|number| kept.add_account(&(*number).to_owned()).unwrap());
        let entries = std::fs::read_dir(home.path()).unwrap().flatten();
        entries.map(|it| (it.file_name(), std::fs::read(it.path()).unwrap())).collect()
    }

    #[test]
    fn what_is_stored_does_not_show_the_order_of_sign_ups() {
        assert_eq!(stored_after(&["b", "a", "c", "a"]), stored_after(&["c", "a", "a", "b"]));
        assert_eq!(stored_after(&["b", "a"]).len(), 2);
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
