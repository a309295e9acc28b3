//! What goes wrong in one act: several outages, also two at once, and at most one loss of data.

use std::fs;
use std::path::Path;

use futures::lock::Mutex;

use super::Dice;
use super::cluster::{Cluster, Shape, VAULTS, address};
use crate::world::CHANNEL;

/// One fault at a time strikes each vault.
type Targets = [Mutex<()>; VAULTS];

/// Returns when every fault has ended.
pub(super) async fn strike(cluster: &Cluster, mut dice: Dice) {
    let targets = Targets::default();
    futures::future::join4(
        outages(cluster, &targets, dice.split()),
        outages(cluster, &targets, dice.split()),
        loss(cluster, &targets, dice.split()),
        refresh(cluster, dice.split()),
    )
    .await;
}

async fn outages(cluster: &Cluster, targets: &Targets, mut dice: Dice) {
    for _ in 0..dice.below(3) {
        dice.pause().await;
        let vault = dice.below(VAULTS);
        let _target = targets[vault].lock().await;
        let note = |what| cluster.timeline.note(format_args!("vault {vault} {what}"));
        match dice.below(3) {
            0 => {
                note("crashes");
                cluster.kill(vault).await;
                dice.pause().await;
                cluster.start_vault(vault);
            }
            1 => {
                note("falls silent");
                cluster.ward.network.set_silent(&address(vault), true);
                dice.pause().await;
                cluster.ward.network.set_silent(&address(vault), false);
            }
            _ => {
                note("gets no blocks");
                let view = cluster.processes[vault].borrow().as_ref().unwrap().running.view.clone();
                view.set_behind(true);
                dice.pause().await;
                view.set_behind(false);
            }
        }
        note("is back");
    }
}

/// A vault loses everything but its key, or is restored from its last backup, or loses its ciphertexts while it is down.
async fn loss(cluster: &Cluster, targets: &Targets, mut dice: Dice) {
    dice.pause().await;
    let vault = dice.below(VAULTS);
    let _target = targets[vault].lock().await;
    let note = |what| cluster.timeline.note(format_args!("vault {vault} {what}"));
    let data = cluster.data_of(vault);
    let backup = cluster.directory.path().join("backup");
    let has_backup = dice.one_in(3);
    if has_backup {
        note("is backed up");
        cluster.kill(vault).await;
        copy_directory(&data, &backup);
        cluster.start_vault(vault);
        dice.pause().await;
    }
    let keeps_database = !has_backup && dice.one_in(3);
    note(if keeps_database { "loses its ciphertexts" } else { "loses its data" });
    cluster.kill(vault).await;
    fs::remove_dir_all(if keeps_database { data.join("contents") } else { data.clone() }).unwrap();
    if has_backup {
        fs::rename(backup, data).unwrap();
    }
    dice.pause().await;
    cluster.start_vault(vault);
    note("is back");
}

/// The hospital has the key shares refreshed, as after a change of witnesses.
async fn refresh(cluster: &Cluster, mut dice: Dice) {
    if cluster.shape != Shape::ThreeOrganisations || !dice.one_in(4) {
        return;
    }
    dice.pause().await;
    let service = cluster.processes[0].borrow().as_ref().map(|it| it.running.service.clone());
    if let Some(service) = service {
        let is_begun = service.refresh_channel(CHANNEL).await.is_ok();
        cluster.timeline.note(format_args!("a refresh is begun: {is_begun}"));
    }
}

fn copy_directory(from: &Path, to: &Path) {
    fs::create_dir(to).unwrap();
    for entry in fs::read_dir(from).unwrap().map(Result::unwrap) {
        let copy = to.join(entry.file_name());
        if entry.file_type().unwrap().is_dir() {
            copy_directory(&entry.path(), &copy);
        } else {
            fs::copy(entry.path(), copy).unwrap();
        }
    }
}
