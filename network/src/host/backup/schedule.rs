//! A host's scheduled backups: `backup.toml`, and one backup with its verification and the expiry of older ones.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::{Job, Listed, back_up_host, draft, key_copies, readable, restic, status, verify};
use crate::admin::vault_check::Check;
use crate::base::phrase_encryption::passphrase;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::session::Session;
use crate::state::{NetworkDir, read_text, remove_if_present, replace_file};

pub(crate) const INTERVAL_MIN_S: i64 = 10;
/// The first upload to a restic repository sends the whole ledger.
const UPLOAD_TIMEOUT: Duration = Duration::from_secs(24 * 3_600);

/// The content of `backup.toml`.
#[derive(Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Settings {
    /// Tells this schedule's backups from those of other hosts in the same place.
    id: String,
    pub(crate) to: PathBuf,
    pub(crate) passphrase_file: PathBuf,
    pub(crate) every: String,
    pub(crate) keep: usize,
    /// The URL is in a file because it can contain a password.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) restic_repository_file: Option<PathBuf>,
}

impl Settings {
    /// A changed schedule keeps its id, so its earlier backups still expire.
    pub(crate) fn new(
        dir: &NetworkDir,
        [to, passphrase_file]: [PathBuf; 2],
        every: String,
        keep: usize,
    ) -> Outcome<Self> {
        let id = Self::load(dir)
            .ok()
            .flatten()
            .map_or_else(|| hex::encode(rand::random::<[u8; 8]>()), |it| it.id);
        Self { id, to, passphrase_file, every, keep, restic_repository_file: None }.checked()
    }

    pub(crate) fn load(dir: &NetworkDir) -> Outcome<Option<Self>> {
        let path = dir.backup_schedule();
        if !path.exists() {
            return Ok(None);
        }
        let settings =
            toml::from_str::<Self>(&read_text(&path)?).map_err(|error| invalid(error.message()));
        settings.and_then(Self::checked).map(Some).map_err(|it| it.at(path.display()))
    }

    fn save(&self, dir: &NetworkDir) -> Outcome<()> {
        let text = toml::to_string(self).map_err(|error| invalid(&error.to_string()))?;
        replace_file(&dir.backup_schedule(), text.as_bytes())
    }

    pub(crate) fn remove(dir: &NetworkDir) -> Outcome<()> {
        remove_if_present(&dir.backup_schedule())
    }

    /// Creates the directory for the backups, with a file by which it is told from an empty mount point.
    fn prepare_target(&self) -> Outcome<()> {
        std::fs::create_dir_all(&self.to).map_err(|error| Failure::file(&self.to, &error))?;
        replace_file(&self.marker(), b"")
    }

    /// An unmounted volume must not be replaced by a directory on the disk below it.
    pub(super) fn require_target(&self) -> Outcome<()> {
        if self.marker().exists() {
            return Ok(());
        }
        Err(Failure::new(Code::BackupCopy, "the directory for backups is missing, or was emptied")
            .at(self.to.display())
            .hint("mount its volume, or run `carecord backup schedule` again"))
    }

    /// The directory of this schedule's [`key_copies`], beside the backups in `parent`.
    pub(super) fn key_copies(&self, parent: &Path) -> PathBuf {
        parent.join(format!(".keys-{}", self.id))
    }

    fn marker(&self) -> PathBuf {
        self.to.join(format!(".schedule-{}", self.id))
    }

    pub(crate) fn interval_s(&self) -> i64 {
        carecord_channel::duration::parse_nanos(&self.every).unwrap_or(0) / 1_000_000_000
    }

    fn checked(self) -> Outcome<Self> {
        if self.interval_s() < INTERVAL_MIN_S {
            return Err(invalid(&format!(
                "the interval must be at least {INTERVAL_MIN_S}s, in the units h, m or s"
            )));
        }
        if self.keep == 0 { Err(invalid("at least one backup must be kept")) } else { Ok(self) }
    }
}

fn invalid(cause: &str) -> Failure {
    Failure::new(Code::Argument, cause).hint("see `carecord backup schedule --help`")
}

/// Lets one process at a time take the host's scheduled backups. `None` if another has the lock.
pub(crate) fn try_lock(dir: &NetworkDir) -> Option<File> {
    lock_file(dir).ok().filter(|file| file.try_lock().is_ok())
}

/// A file of its own: a change of the schedule replaces `backup.toml`, and the directory's lock would hold up registrations.
fn lock_file(dir: &NetworkDir) -> std::io::Result<File> {
    crate::base::lock_file(&dir.root().join("backup.lock"))
}

/// Waits for a backup that a node is taking, and then for a second in which none has begun.
async fn lock(dir: &NetworkDir) -> Outcome<File> {
    let locked = lock_file(dir).and_then(|file| file.lock().map(|()| file));
    let locked = locked.map_err(|error| Failure::file(dir.root(), &error))?;
    // A backup is named after its second.
    if dir.backup_schedule().exists() {
        tokio::time::sleep(Duration::from_secs(1)).await;
    }
    Ok(locked)
}

/// Stores a schedule and takes its first backup, so that a mistake shows at once. If that fails, the earlier schedule stays.
pub(crate) async fn start(session: &Session, settings: &Settings) -> Outcome<PathBuf> {
    let dir = session.dir();
    let (path, _alone) = (dir.backup_schedule(), lock(dir).await?);
    let earlier = path.exists().then(|| read_text(&path)).transpose()?;
    settings.prepare_target()?;
    restic::prepare(dir, settings)?;
    // The first backup must contain the schedule, or a host that is restored from it would take no more.
    settings.save(dir)?;
    let first = take(session, settings).await;
    if first.is_err() {
        earlier.map_or_else(|| Settings::remove(dir), |it| replace_file(&path, it.as_bytes()))?;
    }
    first
}

/// Takes and verifies one backup, and returns its directory. Older ones are deleted only after that.
pub(crate) async fn take(session: &Session, settings: &Settings) -> Outcome<PathBuf> {
    settings.require_target()?;
    let key_copies = key_copies::waiting(session.dir(), settings)?;
    let (missing_records, is_checked) =
        Check { node: None, repair: true }.count_missing(session).await;
    if !is_checked {
        tracing::warn!("the vault did not answer, so this backup is not compared with the ledger");
    }
    let job =
        Job { missing_records, schedule: Some(settings.id.clone()), ..Job::new(&settings.to) };
    let Listed { folder, manifest } =
        back_up_host(&job, session.dir(), &passphrase(&settings.passphrase_file)?)?;
    if manifest.missing_records == 0
        && let Err(failure) = verify(&folder)
    {
        return draft::discard(&folder).and(Err(failure));
    }
    expired(settings, &folder)?.iter().try_for_each(|it| draft::discard(it))?;
    // An incomplete backup may be the only copy of everything else, so it is uploaded too.
    restic::upload(session.dir(), settings, &folder, "host", UPLOAD_TIMEOUT)?;
    manifest.require_all_records(&folder)?;
    let oldest = own_backups(settings)?.iter().map(|listed| listed.manifest.sequence).min();
    key_copies::settle(settings, &key_copies, manifest.sequence, oldest.unwrap_or(0))?;
    status::record_scheduled(session.dir(), &manifest, &folder).map(|()| folder)
}

fn own_backups(settings: &Settings) -> Outcome<Vec<Listed>> {
    let is_own = |listed: &Listed| listed.manifest.schedule.as_ref() == Some(&settings.id);
    Ok(readable(&settings.to)?.filter(is_own).collect())
}

/// All of this schedule's backups but the newest `keep` complete ones. An incomplete one stays only while it is the newest of all.
///
/// The backup that was just `taken` is the newest whatever the others say, so it never expires.
fn expired(settings: &Settings, taken: &Path) -> Outcome<Vec<PathBuf>> {
    let mut own = own_backups(settings)?;
    own.sort_by_key(|listed| {
        let is_taken = listed.folder.file_name() == taken.file_name();
        std::cmp::Reverse((is_taken, listed.manifest.order()))
    });
    let (mut complete, mut expired) = (0, Vec::new());
    for (rank, Listed { manifest, folder }) in own.into_iter().enumerate() {
        complete += usize::from(manifest.missing_records == 0);
        if complete > settings.keep || manifest.missing_records > 0 && rank > 0 {
            expired.push(folder);
        }
    }
    Ok(expired)
}

#[cfg(test)]
mod tests {
    use super::super::{Manifest, list, next_sequence};
    use super::*;

    fn keeping_two(to: &Path) -> Settings {
        Settings {
            id: "own".to_owned(),
            to: to.to_owned(),
            passphrase_file: PathBuf::new(),
            every: "1h".to_owned(),
            keep: 2,
            restic_repository_file: None,
        }
    }

    #[tokio::test]
    async fn a_replaced_schedule_keeps_its_lock() {
        let root = tempfile::tempdir().unwrap();
        let dir = NetworkDir::new(root.path()).unwrap();
        let alone = lock(&dir).await.unwrap();
        replace_file(&dir.backup_schedule(), b"").unwrap();
        assert!(try_lock(&dir).is_none());
        drop(alone);
        assert!(try_lock(&dir).is_some());
    }

    #[test]
    fn incomplete_backups_never_displace_complete_ones_and_foreign_ones_stay() {
        let to = tempfile::tempdir().unwrap();
        let backups = [
            (1, Some("own"), 0),
            (2, None, 0),
            (3, Some("other"), 0),
            (4, Some("own"), 0),
            (5, Some("own"), 0),
            (6, Some("own"), 1),
            (7, Some("own"), 1),
        ];
        for (created_unix_s, schedule, missing_records) in backups {
            let (schedule, config) = (schedule.map(str::to_owned), "network.json".to_owned());
            let manifest =
                Manifest { created_unix_s, schedule, missing_records, config, ..Manifest::new() };
            manifest.write(&to.path().join(created_unix_s.to_string())).unwrap();
        }
        let found = expired(&keeping_two(to.path()), Path::new("7")).unwrap();
        assert_eq!(found, ["6", "1"].map(|it| to.path().join(it)));
    }

    #[test]
    fn backups_expire_in_the_order_in_which_they_were_taken_whatever_the_clock_said() {
        let to = tempfile::tempdir().unwrap();
        let backups =
            [("old", 500), ("old-ahead", 9_000), ("ahead", 8_000), ("behind", 1), ("right", 600)];
        for (name, created_unix_s) in backups {
            let is_released = name.starts_with("old");
            let manifest = Manifest {
                created_unix_s,
                sequence: if is_released { 0 } else { next_sequence(to.path()).unwrap() },
                schedule: Some("own".to_owned()),
                config: "network.json".to_owned(),
                ..Manifest::new()
            };
            manifest.write(&to.path().join(name)).unwrap();
        }
        replace_file(&to.path().join("damaged/manifest.json"), b"").unwrap();
        let listed = list(to.path()).unwrap().into_iter().map(|listed| listed.folder);
        assert_eq!(Vec::from_iter(listed), backups.map(|(name, _)| to.path().join(name)));
        let found = expired(&keeping_two(to.path()), Path::new("right")).unwrap();
        assert_eq!(found, ["ahead", "old-ahead", "old"].map(|name| to.path().join(name)));
    }
}
