//! What must hold once all faults of an act have ended.

use std::time::Duration;

use carecord_sdk::wrap::join;
use tokio::time::{Instant, sleep};

use super::client::{Call, Record};
use super::cluster::{Cluster, VAULTS};
use crate::copies::file_of;
use crate::shares::on_disk;

/// Shorter than the pause between routine checks, so that those cannot hide forgotten work.
const RECOVERY_MAX: Duration = Duration::from_secs(200);
/// Longer than the second after which a vault notices that its replica has restarted.
const QUIET: Duration = Duration::from_secs(2);

/// Runs until all vaults are idle twice in a row, because one may give another new work.
pub(super) async fn wait_until_idle(cluster: &Cluster) -> Result<(), String> {
    cluster.deliver_new_blocks();
    let is_busy = |vault: &usize| {
        cluster.processes[*vault].borrow().as_ref().is_none_or(|it| !it.background.is_idle())
    };
    let deadline = Instant::now() + RECOVERY_MAX;
    for pause in [Duration::ZERO, QUIET] {
        sleep(pause).await;
        while let Some(vault) = (0..VAULTS).find(is_busy) {
            if Instant::now() >= deadline {
                return Err(format!("vault {vault} never becomes idle"));
            }
            sleep(Duration::from_millis(230)).await;
        }
    }
    cluster.timeline.note("all vaults are idle");
    Ok(())
}

pub(super) async fn check(cluster: &Cluster, record: &Record) -> Result<(), String> {
    let checked = if record.is_erased {
        check_erased(cluster, record)
    } else {
        check_confirmed(cluster, record).await
    };
    checked.map_err(|violation| format!("{}: {violation}", record.label()))
}

fn check_erased(cluster: &Cluster, record: &Record) -> Result<(), String> {
    let shares = Vec::from_iter(record.confirmed.iter().flat_map(|wrap| record.shares_of(wrap)));
    for vault in 0..VAULTS {
        let data = cluster.data_of(vault);
        if file_of(&data, &record.cid).exists() {
            return Err(format!("vault {vault} has the ciphertext of an erased record"));
        }
        if shares.iter().any(|share| on_disk(&data, &share.ciphertext)) {
            return Err(format!("vault {vault} has a key share of an erased record"));
        }
    }
    Ok(())
}

/// Every vault has the ciphertext, and the shares of any two organisations give each reader's wrap.
async fn check_confirmed(cluster: &Cluster, record: &Record) -> Result<(), String> {
    for vault in 0..VAULTS {
        let stored = std::fs::read(file_of(&cluster.data_of(vault), &record.cid)).ok();
        if stored.as_ref() != Some(&record.sealed) {
            return Err(format!("vault {vault} lacks the ciphertext"));
        }
    }
    let readers = [(&cluster.cast.patient, "PATRQT"), (&cluster.cast.doctor, "TREAT")];
    for (wrap, (reader, purpose)) in record.confirmed.iter().zip(readers) {
        let tx_id = cluster.commit(reader, &["records:Open", &record.ids.id, purpose], None);
        let mut shares = Vec::new();
        for vault in 0..VAULTS {
            let released = record.call(cluster, reader, vault, &Call::Release(&tx_id)).await;
            shares.push(
                released
                    .ok()
                    .flatten()
                    .ok_or_else(|| format!("vault {vault} lacks a key share"))?,
            );
        }
        for (one, other) in [(0, 1), (0, 2), (1, 2)] {
            let are_replicas = cluster.cast.organisations[one] == cluster.cast.organisations[other];
            if !are_replicas && join(&shares[one], &shares[other]).ok().as_ref() != Some(wrap) {
                return Err(format!("the shares of vaults {one} and {other} do not fit"));
            }
        }
    }
    Ok(())
}
