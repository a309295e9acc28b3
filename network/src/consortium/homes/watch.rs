//! Runs in every peer: looks in its own ledgers for home channels that need a step, and has the network directory take it.

mod seen;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use carecord_monitoring::PeerMetrics;
use carecord_peer::Peer;
use carecord_vault::VaultService;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

use super::{Main, members, waiting};
use crate::base::background::directory_of;
use crate::base::background::in_thread;
use crate::error::Outcome;
use crate::host::catch_up;
use crate::session::Session;
use crate::state::{NetworkDir, host};
use seen::Seen;
pub(crate) use seen::held_channels;

/// The pause between two looks at the ledgers, and before the first retry. Each further retry waits twice as long.
const TICK: Duration = Duration::from_secs(2);
/// The longest pause between two passes of a holder's host. Its orderer's state and certificate are on no ledger.
const PASS_INTERVAL: Duration = Duration::from_secs(60);
/// In a single directory, the command that changed the main channel gets this long to update the home channels itself.
const COMMAND_FIRST: Duration = Duration::from_secs(15);

/// Starts watching. A peer outside a network directory has no administrator's key, and only reports.
pub(crate) fn start(config_file: &Path, peer: &Arc<Peer>, vault: &VaultService) {
    let (dir, (tell, told)) = (directory_of(config_file), watch::channel(Vec::new()));
    tokio::spawn(look(Arc::clone(peer), vault.clone(), tell));
    if let Some(dir) = dir {
        tokio::spawn(act(dir, Arc::clone(peer), told));
    }
}

async fn look(peer: Arc<Peer>, vault: VaultService, tell: watch::Sender<Vec<Seen>>) {
    let gauge = PeerMetrics::homes_lagging(&peer.config().metrics.registry);
    let (mut heights, mut seen, mut released) = (0, Vec::new(), BTreeSet::new());
    loop {
        let now: u64 = peer.channels().iter().map(|it| *it.height().borrow()).sum();
        if std::mem::replace(&mut heights, now) != now {
            seen = Seen::all(&peer);
        }
        if *tell.borrow() != seen {
            gauge.set(seen.iter().map(|it| i64::from(it.lags(&peer))).sum());
            released
                .retain(|name| seen.iter().any(|it| it.is_released && it.home.channel == *name));
            tell.send_replace(seen.clone());
        }
        for Seen { home, is_released, .. } in &seen {
            let is_due = *is_released && !released.contains(&home.channel);
            if is_due && vault.release_home(home.channel.clone()).await.is_ok() {
                tracing::info!(
                    channel = home.channel,
                    "the vault has no data of this former home channel"
                );
                released.insert(home.channel.clone());
            }
        }
        sleep(TICK).await;
    }
}

async fn act(dir: NetworkDir, peer: Arc<Peer>, mut told: watch::Receiver<Vec<Seen>>) {
    let mut pause = TICK;
    while told.wait_for(|it| !it.is_empty()).await.is_ok() {
        let is_host = dir.read().is_ok_and(|it| it.is_host());
        if !is_host {
            sleep(COMMAND_FIRST).await;
        }
        let mut due = told.borrow_and_update().clone();
        due.retain(|it| is_host || it.lags(&peer));
        let mains = BTreeSet::from_iter(due.iter().map(|it| it.main.clone()));
        let outcome = pass(dir.root().to_owned(), mains).await;
        due.iter().for_each(|it| expect_newest(&dir, &peer, it));
        match outcome {
            Ok(()) => pause = PASS_INTERVAL,
            Err(failure) => {
                tracing::info!(
                    code = failure.code(),
                    "a home channel waits; see `carecord home sync`"
                );
            }
        }
        let has_news = timeout(pause, told.changed()).await.is_ok();
        pause = if has_news { TICK } else { (pause * 2).min(PASS_INTERVAL) };
    }
}

/// The orderers and roots that an old ledger names may all have been replaced.
fn expect_newest(dir: &NetworkDir, peer: &Peer, seen: &Seen) {
    if let Ok((_, newest)) = host::newest_kept(&dir.genesis(&seen.home.channel))
        && Some(newest.sequence()) > seen.sequence
    {
        peer.expect_configuration(newest);
    }
}

async fn pass(root: PathBuf, mains: BTreeSet<String>) -> Outcome<()> {
    if mains.is_empty() {
        return Ok(());
    }
    in_thread("homes", root, async move |session| steps(session, &mains).await).await
}

async fn steps(session: &Session, mains: &BTreeSet<String>) -> Outcome<()> {
    if catch_up::is_pending(session.file()) {
        return Err(waiting("this host is catching up after a restore".to_owned()));
    }
    let mut synced = Ok(());
    for name in mains {
        let outcome = members::sync(Main { session, name }).await;
        synced = synced.and(outcome);
    }
    synced
}
