//! The files by which commands tell a host's nodes when to take a backup.

use std::path::PathBuf;

use super::{NetworkDir, read_text, remove_if_present, replace_file};
use crate::clock::now_unix_s;
use crate::error::Outcome;

/// This file exists from a change of a key until the next backup. It holds the time of the change in Unix seconds.
const NEW_KEY: &str = "backup-lacks-key";

impl NetworkDir {
    /// The file with the host's backup schedule.
    pub fn backup_schedule(&self) -> PathBuf {
        self.root.join("backup.toml")
    }

    /// Makes the next backup due at once, because records now depend on a key that no backup has.
    pub fn note_new_key(&self) -> Outcome<()> {
        replace_file(&self.root.join(NEW_KEY), now_unix_s().to_string().as_bytes())
    }

    /// Whether a key has changed since the last backup began.
    pub fn backup_lacks_key(&self) -> bool {
        self.root.join(NEW_KEY).exists()
    }

    /// Notes a complete backup. A key that changed after it began still needs another.
    pub fn note_backup(&self, begun_unix_s: i64) -> Outcome<()> {
        let path = self.root.join(NEW_KEY);
        let changed = read_text(&path).ok().and_then(|it| it.parse::<i64>().ok());
        // A time in the future comes from a wrong clock, and must not cause backups without end.
        let is_newer = changed.is_some_and(|it| begun_unix_s < it && it <= now_unix_s());
        if is_newer { Ok(()) } else { remove_if_present(&path) }
    }
}
