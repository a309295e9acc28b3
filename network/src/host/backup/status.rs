//! When a host was last backed up, and when its next backup is overdue.

use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

use serde::{Deserialize, Serialize};

use super::Manifest;
use super::manifest::MANIFEST;
use super::schedule::Settings;
use crate::base::documents::own_card;
use crate::clock::{is_in_future, now_unix_s};
use crate::error::{Failure, Outcome};
use crate::state::{NetworkDir, read_text, remove_if_present, replace_file};

/// In the host directory. It holds a time in Unix seconds.
const FILE: &str = "last-backup";
/// In the host directory. It holds the [`Place`] of the last scheduled backup.
const PLACE_FILE: &str = "last-backup-place";
/// What every scheduled backup contains.
const HOST_BACKUP_PARTS: [&str; 3] = [MANIFEST, super::ARCHIVE, "nodes"];
/// How old the last backup of a host without a schedule may be.
const UNSCHEDULED_AGE_MAX_S: i64 = 7 * 86_400;

/// A host's backups.
#[derive(Serialize)]
pub(crate) struct BackupStatus {
    /// When the last complete backup was taken, on a schedule or by a command. `None` if it is dated in the future.
    pub(crate) last_unix_s: Option<i64>,
    /// The schedule's interval.
    pub(crate) every: Option<String>,
    pub(crate) deadline_unix_s: i64,
    pub(crate) overdue: bool,
    /// Whether the vault's key or a user's rotated key is newer than the last backup. A restore without it loses records.
    pub(crate) lacks_key: bool,
    /// Why a backup that was taken does not count.
    #[serde(skip)]
    pub(crate) discounted: Option<&'static str>,
}

#[derive(Serialize, Deserialize)]
struct Place {
    created_unix_s: i64,
    folder: PathBuf,
}

impl BackupStatus {
    /// One missed backup is tolerated. A schedule that cannot be read is overdue at once, and so is a backup of unknown age.
    pub(crate) fn of(dir: &NetworkDir) -> Self {
        let recorded = recorded(dir);
        let is_in_future = recorded.is_some_and(|time| is_in_future(time, now_unix_s()));
        let last_unix_s = recorded.filter(|_| !is_in_future);
        let (every, age_max) = match Settings::load(dir) {
            Ok(Some(settings)) => {
                (Some(settings.every.clone()), settings.interval_s().saturating_mul(2))
            }
            Ok(None) => (None, UNSCHEDULED_AGE_MAX_S),
            Err(failure) => (Some(format!("unknown ({})", failure.placed_cause())), 0),
        };
        let deadline_unix_s =
            last_unix_s.or_else(|| created(dir)).unwrap_or(0).saturating_add(age_max);
        let lacks_key = dir.backup_lacks_key();
        let is_missing = recorded.is_none() && every.is_some() && place(dir).is_some();
        let discounted = match (is_in_future, is_missing) {
            (true, _) => Some("dated in the future"),
            (_, true) => Some("missing from its directory"),
            _ => None,
        };
        let deadline_unix_s = if lacks_key || discounted.is_some() { 0 } else { deadline_unix_s };
        let overdue = now_unix_s() > deadline_unix_s;
        Self { last_unix_s, every, deadline_unix_s, overdue, lacks_key, discounted }
    }
}

/// Only a complete backup counts.
pub(crate) fn record(dir: &NetworkDir, backup: &Manifest) -> Outcome<()> {
    if backup.missing_records > 0 {
        return Ok(());
    }
    replace_file(&dir.root().join(FILE), backup.created_unix_s.to_string().as_bytes())?;
    dir.note_backup(backup.created_unix_s)
}

/// Like [`record`], and remembers the directory. A backup that was taken by a command may be moved elsewhere on purpose.
pub(super) fn record_scheduled(dir: &NetworkDir, backup: &Manifest, folder: &Path) -> Outcome<()> {
    record(dir, backup)?;
    let place = Place { created_unix_s: backup.created_unix_s, folder: folder.to_owned() };
    let json = serde_json::to_vec(&place).map_err(|error| Failure::file(folder, &error.into()))?;
    replace_file(&dir.root().join(PLACE_FILE), &json)
}

/// Stops counting the last backup if it was a scheduled one and is gone, and counts it again if its volume is back.
///
/// Only the nodes call this, because other processes need not see the backups' volume.
pub(crate) fn check_presence(dir: &NetworkDir) -> Outcome<()> {
    let Some(place) = place(dir) else { return Ok(()) };
    let file = dir.root().join(FILE);
    match (recorded(dir), is_present(&place.folder)) {
        (Some(last), Ok(false)) if last == place.created_unix_s => {
            tracing::warn!("the last scheduled backup is no longer in its directory");
            remove_if_present(&file)
        }
        (None, Ok(true)) => replace_file(&file, place.created_unix_s.to_string().as_bytes()),
        _ => Ok(()),
    }
}

/// Looks at the top level only, because it runs every few seconds. Reading every file is left to `backup verify`.
fn is_present(folder: &Path) -> std::io::Result<bool> {
    for part in HOST_BACKUP_PARTS {
        if !folder.join(part).try_exists()? {
            return Ok(false);
        }
    }
    Ok(true)
}

fn place(dir: &NetworkDir) -> Option<Place> {
    serde_json::from_str(&read_text(&dir.root().join(PLACE_FILE)).ok()?).ok()
}

fn recorded(dir: &NetworkDir) -> Option<i64> {
    read_text(&dir.root().join(FILE)).ok()?.trim().parse().ok()
}

fn created(dir: &NetworkDir) -> Option<i64> {
    let modified = std::fs::metadata(own_card(dir)).and_then(|it| it.modified()).ok()?;
    modified.duration_since(UNIX_EPOCH).ok()?.as_secs().try_into().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn taken_at(created_unix_s: i64) -> Manifest {
        Manifest { created_unix_s, ..Manifest::new() }
    }

    #[test]
    fn a_backup_that_is_dated_in_the_future_is_not_fresh() {
        let root = tempfile::tempdir().unwrap();
        let dir = NetworkDir::new(root.path()).unwrap();
        record(&dir, &taken_at(now_unix_s())).unwrap();
        assert!(!BackupStatus::of(&dir).overdue);
        record(&dir, &taken_at(now_unix_s() + 30 * 86_400)).unwrap();
        let status = BackupStatus::of(&dir);
        assert!(status.overdue && status.last_unix_s.is_none());
    }

    #[test]
    fn a_deleted_scheduled_backup_is_forgotten_until_it_is_back_or_a_later_one_is_taken() {
        let root = tempfile::tempdir().unwrap();
        let dir = NetworkDir::new(root.path()).unwrap();
        let folder = root.path().join("backup");
        let last = || check_presence(&dir).map(|()| recorded(&dir)).unwrap();
        let parts = HOST_BACKUP_PARTS.map(|part| folder.join(part));
        parts.iter().for_each(|part| replace_file(part, b"").unwrap());
        record_scheduled(&dir, &taken_at(1), &folder).unwrap();
        assert_eq!(last(), Some(1));
        let elsewhere = root.path().join("elsewhere");
        for moved in parts.iter().chain([&folder]) {
            std::fs::rename(moved, &elsewhere).unwrap();
            assert_eq!(last(), None);
            std::fs::rename(&elsewhere, moved).unwrap();
            assert_eq!(last(), Some(1));
        }
        std::fs::remove_dir_all(&folder).unwrap();
        assert_eq!(last(), None);
        record(&dir, &taken_at(2)).unwrap();
        assert_eq!(last(), Some(2));
    }
}
