//! A restored host lists its peer again, in case the organisation has removed it as lost.
//!
//! A host that was removed and merely runs on stays removed.

use std::path::{Path, PathBuf};
use std::time::Duration;

use super::{anchors, own_peer};
use crate::admin::configuring;
use crate::base::background::{host_of, in_thread};
use crate::error::{Failure, Outcome};
use crate::host::catch_up::CatchUp;
use crate::session::Session;
use crate::state::{NetworkDir, replace_file};

/// The pause before the first retry. Each further retry waits twice as long.
const FIRST_PAUSE: Duration = Duration::from_millis(500);
const PAUSE_MAX: Duration = Duration::from_secs(60);

/// Starts the work in the background, if it is due.
pub(crate) fn relist_if_restored(config_file: &Path, catch_up: &CatchUp) {
    let Some(dir) = host_of(config_file) else { return };
    if catch_up.health().is_err() && replace_file(&mark(&dir), b"").is_err() {
        tracing::warn!("check with `carecord peer status` that the channels list this peer");
    }
    if mark(&dir).exists() {
        tokio::spawn(keep_trying(dir, catch_up.clone()));
    }
}

async fn keep_trying(dir: NetworkDir, catch_up: CatchUp) {
    while catch_up.health().is_err() {
        tokio::time::sleep(FIRST_PAUSE).await;
    }
    let mut pause = FIRST_PAUSE;
    while let Err(failure) =
        in_thread("relist", dir.root().to_owned(), async |it| relist(it).await).await
    {
        tracing::info!(code = failure.code(), "cannot check yet that the channels list this peer");
        tokio::time::sleep(pause).await;
        pause = (pause * 2).min(PAUSE_MAX);
    }
}

async fn relist(session: &Session) -> Outcome<()> {
    anchors::announce(session, &own_peer(session.file())?.address).await?;
    configuring::follow(session).await;
    let mark = mark(session.dir());
    std::fs::remove_file(&mark).map_err(|error| Failure::file(&mark, &error))
}

/// This file exists from a restore until the peer is listed.
fn mark(dir: &NetworkDir) -> PathBuf {
    dir.genesis("peer").with_extension("relist")
}
