//! One event soon after another: a deletion and a write, an outage and a restore, a commit and a loss.

use carecord_proto::carecord::vault::PendingKeys;
use futures::future::join_all;

use super::*;
use crate::pending::{commit, keys, uncommitted};

impl Scene {
    /// One comparison: how many rows a vault has recovered, and how many it still misses.
    async fn recover(&self, at: usize) -> (u64, u64) {
        let operator = self.fleet.ward.with_certificate_of(at, "hospital-admin");
        let page = self.fleet.vault(at).sdk(&operator).await.recover_page("").await.unwrap();
        (page.recovered, page.missing)
    }

    /// Stores a second reader's shares at some vaults.
    async fn share_with_author(&self, vaults: &[usize]) {
        let to = &self.fleet.author;
        for at in vaults {
            let share = self.share(&self.record, *at).unwrap();
            let share =
                Wrap { recipient_id: to.id.clone(), recipient_kid: to.kid.clone(), ..share };
            let vault = self.fleet.vault(*at).sdk(&self.patient).await;
            vault.put_wraps(&self.record.id, vec![share], "").await.unwrap();
        }
    }

    async fn store_pending(&self, record: &Added, at: usize) -> Result<Wrap, Error> {
        let share =
            Wrap { data_key_id: record.data_key.clone(), ..self.share(&self.record, at).unwrap() };
        let keys = PendingKeys { wraps: vec![share.clone()], ..keys(&self.patient, record) };
        self.fleet.vault(at).sdk(&self.patient).await.store_pending(keys).await.map(|_| share)
    }
}

#[tokio::test(start_paused = true)]
async fn a_share_that_was_written_after_a_deletion_is_recovered_at_once() {
    let scene = Scene::of(3).await;
    scene.store(&scene.record).await;
    let vault = scene.fleet.vault(2).sdk(&scene.patient).await;
    vault.delete_wraps(&scene.record.id, Some(&scene.fleet.author.kid)).await.unwrap();
    scene.share_with_author(&[0, 1]).await;
    assert_eq!(scene.recover(2).await, (1, 0));
}

#[tokio::test(start_paused = true)]
async fn a_restored_vault_waits_for_a_readers_share_whose_spare_is_not_collected_yet() {
    let mut scene = Scene::of(3).await;
    scene.store(&scene.record).await;
    scene.stop(2).await;
    scene.share_with_author(&[0, 1]).await;
    scene.protect().await.unwrap();
    scene.start(2).await;
    scene.lose(0).await;
    scene.start(0).await;
    assert_eq!((scene.recover(0).await, scene.short()[0]), ((1, 1), 1));
    for at in [2, 0] {
        assert_eq!(scene.recover(at).await, (1, 0));
    }
}

#[tokio::test(start_paused = true)]
async fn what_an_interrupted_grant_left_at_one_vault_is_not_missing() {
    let scene = Scene::of(3).await;
    scene.store(&scene.record).await;
    scene.share_with_author(&[0]).await;
    assert_eq!(scene.recover(2).await, (0, 0));
}

#[tokio::test(start_paused = true)]
async fn either_of_two_holders_can_be_lost_just_before_the_commit() {
    for lost in [0, 1] {
        let (mut scene, record) = (Scene::of(2).await, uncommitted());
        let shares = join_all([0, 1].map(|at| scene.store_pending(&record, at))).await;
        let share = shares.into_iter().nth(lost).unwrap().unwrap();
        assert!(!on_disk(scene.fleet.dir(1 - lost), &share.ciphertext));
        scene.lose(lost).await;
        refused(scene.store_pending(&uncommitted(), 1 - lost).await, "CR-VLT-028");
        commit(&scene.fleet.ward, &scene.patient, &record);
        scene.start(lost).await;
        scene.recover(lost).await;
        assert_eq!(scene.released(&record, lost).await, Some(share));
    }
}
