//! Has the vault delete its copies of patients who have moved away (decision 75).

use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use carecord_health::moves::vaults::changes_key;
use carecord_peer::Peer;
use carecord_vault::VaultService;
use carecord_vault::limits::{SWEEP_PAUSE, SWEEP_REST_MAX};

use crate::host::own_ledger::stored;

/// How soon the end of a move is noticed.
const PAUSE: Duration = Duration::from_secs(2);

/// Runs whenever a move has ended, and again until it succeeds. It also runs now and then while a move is open, because
/// that can expire. It reads every row, so an idle vault never runs it.
pub(super) async fn follow(peer: Arc<Peer>, vault: VaultService) {
    let (mut seen, mut due, mut retry) = (HashMap::new(), Instant::now(), PAUSE);
    let mut has_failed = false;
    loop {
        tokio::time::sleep(PAUSE).await;
        let (channels, begun) = (peer.channels(), Instant::now());
        let latest = HashMap::<_, _>::from_iter(
            channels
                .iter()
                .filter_map(|it| Some((it.id().to_owned(), stored(it, &changes_key())?))),
        );
        if latest != seen {
            (seen, retry) = (latest, PAUSE);
        } else if begun < due || !(has_failed || vault.take_open_moves()) {
            continue;
        }
        (due, has_failed) = (begun + SWEEP_PAUSE, false);
        for channel in &channels {
            if let Err(status) = vault.release_moved(channel.id()).await {
                tracing::warn!(
                    reason = status.message(),
                    "copies of a moved patient are kept for now"
                );
                has_failed = true;
                (due, retry) = (begun + retry, (retry * 2).min(SWEEP_PAUSE));
            }
        }
        tokio::time::sleep(begun.elapsed().min(SWEEP_REST_MAX)).await;
    }
}
