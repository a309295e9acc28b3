//! When a host was last backed up, and when its next backup is overdue.

use std::time::UNIX_EPOCH;

use serde::Serialize;

use super::Manifest;
use super::schedule::Settings;
use crate::clock::now_unix_s;
use crate::error::Outcome;
use crate::founding::Card;
use crate::state::{NetworkDir, read_text, replace_file};

/// In the host directory. It holds a time in Unix seconds.
const FILE: &str = "last-backup";
/// How old the last backup of a host without a schedule may be.
const UNSCHEDULED_AGE_MAX_S: i64 = 7 * 86_400;

/// A host's backups.
#[derive(Serialize)]
pub(crate) struct BackupStatus {
    /// When the last complete backup was taken, on a schedule or by a command.
    pub(crate) last_unix_s: Option<i64>,
    /// The schedule's interval.
    pub(crate) every: Option<String>,
    pub(crate) deadline_unix_s: i64,
    pub(crate) overdue: bool,
    /// Whether the vault's key or a user's rotated key is newer than the last backup. A restore without it loses records.
    pub(crate) lacks_key: bool,
}

impl BackupStatus {
    /// One missed backup is tolerated. A schedule that cannot be read is overdue at once.
    pub(crate) fn of(dir: &NetworkDir) -> Self {
        let last_unix_s =
            read_text(&dir.root().join(FILE)).ok().and_then(|it| it.trim().parse().ok());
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
        let deadline_unix_s = if lacks_key { 0 } else { deadline_unix_s };
        let overdue = now_unix_s() > deadline_unix_s;
        Self { last_unix_s, every, deadline_unix_s, overdue, lacks_key }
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

fn created(dir: &NetworkDir) -> Option<i64> {
    let modified = std::fs::metadata(Card::own_file(dir)).and_then(|it| it.modified()).ok()?;
    modified.duration_since(UNIX_EPOCH).ok()?.as_secs().try_into().ok()
}
