//! A host's peer and orderer take its scheduled backups, whichever comes first, and export their age.

use std::path::Path;
use std::time::Duration;

use carecord_monitoring::Registry;
use carecord_monitoring::metrics::BackupMetrics;

use crate::base::background::in_session;
use crate::base::background::{host_of, spawn};
use crate::clock::{is_recent, now_unix_s};
use crate::error::Outcome;
use crate::host::backup::schedule::{self, Settings};
use crate::host::backup::status::{BackupStatus, check_presence};
use crate::host::catch_up;
use crate::state::NetworkDir;

const PAUSE: Duration = Duration::from_secs(5);
/// The longest wait after a backup has failed.
const RETRY_MAX_S: i64 = 3_600;

pub(super) fn start(config_file: &Path, registry: &Registry) {
    let Some(dir) = host_of(config_file) else { return };
    let metrics = BackupMetrics::new(registry);
    let export = move |dir: &NetworkDir| {
        let status = BackupStatus::of(dir);
        metrics.last_success.set(status.last_unix_s.unwrap_or(0));
        metrics.deadline.set(status.deadline_unix_s);
    };
    export(&dir);
    spawn("backups", move || {
        let mut failed_at = None;
        loop {
            std::thread::sleep(PAUSE);
            // A command replaces the schedule only while it has the lock.
            if dir.backup_schedule().exists()
                && let Some(_alone) = schedule::try_lock(&dir)
                && let Ok(Some(settings)) = Settings::load(&dir)
                && let Err(failure) = take_if_due(&dir, &settings, failed_at)
            {
                // A cause or a path can contain a user's name.
                tracing::error!(
                    code = failure.code(),
                    "a scheduled backup failed; check that its volume is mounted, and then repeat the command `carecord backup schedule --to ...` to see the cause"
                );
                failed_at = Some(now_unix_s());
            }
            export(&dir);
        }
    });
}

fn may_retry(failed_at: Option<i64>, settings: &Settings) -> bool {
    let pause = settings.interval_s().min(RETRY_MAX_S);
    !failed_at.is_some_and(|time| is_recent(time, pause, now_unix_s()))
}

fn take_if_due(dir: &NetworkDir, settings: &Settings, failed_at: Option<i64>) -> Outcome<()> {
    let checked = check_presence(dir);
    if !may_retry(failed_at, settings) {
        return Ok(());
    }
    checked?;
    let status = BackupStatus::of(dir);
    if status.last_unix_s.is_some_and(|last| is_recent(last, settings.interval_s(), now_unix_s()))
        && !status.lacks_key
        || catch_up::is_pending(&dir.read()?)
    {
        return Ok(());
    }
    in_session(dir.root(), async |session| schedule::take(session, settings).await)??;
    tracing::info!("a scheduled backup was taken and verified");
    Ok(())
}
