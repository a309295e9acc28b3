//! A loss that will never be repaired can be acknowledged, and nothing else can.

use std::fs;

use carecord_proto::carecord::vault::Loss;
use carecord_sdk::Error;
use carecord_sdk::vault::Vault;

use crate::recovery::{SEALED, Scene};
use crate::shares::refused;
use crate::world::{Added, CHANNEL};

const REASON: &str = "no backup has it";

impl Scene {
    async fn operator(&self, at: usize) -> Vault {
        self.fleet.vault(at).sdk(&self.fleet.ward.with_certificate_of(at, "hospital-admin")).await
    }

    async fn acknowledge(&self, at: usize, reason: &str) -> Result<Vec<Loss>, Error> {
        let records = std::slice::from_ref(&self.record.id);
        self.operator(at).await.acknowledge_losses(records, reason).await
    }

    async fn store_at(&self, record: &Added, at: usize) {
        let vault = self.fleet.vault(at).sdk(&self.fleet.author).await;
        vault.put_wraps(&record.id, Vec::from_iter(self.share(record, at)), "").await.unwrap();
    }

    async fn is_lost_for_readers(&self, at: usize) -> bool {
        let vault = self.fleet.vault(at).sdk(&self.patient).await;
        !vault.find_lost(std::slice::from_ref(&self.record.id)).await.unwrap().is_empty()
    }

    fn check_all(&self) {
        for at in self.running() {
            self.fleet.vault(at).service.check_channel(CHANNEL);
        }
    }

    async fn until_unrepairable(&self, at: usize) {
        self.until(async || self.fleet.vault(at).service.unrepairable_records() == 1).await;
    }

    /// Every vault has the content, and only the first has its key share.
    async fn with_one_share() -> Self {
        let scene = Self::of(3).await;
        scene.store_at(&scene.record, 0).await;
        scene.fleet.round(0).await;
        scene.check_all();
        scene
    }
}

#[tokio::test(start_paused = true)]
async fn an_acknowledged_key_is_not_short_at_any_holder_until_its_shares_come_back() {
    let mut scene = Scene::with_one_share().await;
    refused(scene.acknowledge(1, REASON).await, "CR-VLT-032");
    scene.until_unrepairable(1).await;
    assert!(!scene.is_lost_for_readers(1).await);

    scene.stop(2).await;
    refused(scene.acknowledge(1, REASON).await, "CR-VLT-032");
    let listed = scene.operator(1).await.losses_page("").await.unwrap();
    assert_eq!((listed.losses, listed.incomplete), (vec![], vec![scene.record.id.clone()]));
    scene.restart(2).await;

    for reason in ["", "two\nlines", &"x".repeat(501)] {
        refused(scene.acknowledge(1, reason).await, "CR-VLT-040");
    }
    let stored = scene.acknowledge(1, REASON).await.unwrap();
    let acknowledgement = stored[0].acknowledgement.clone().unwrap();
    assert!(acknowledgement.by.starts_with("ClinicMSP (") && acknowledgement.reason == REASON);
    assert_eq!(scene.fleet.vault(1).service.short_records(), 0);
    assert_eq!(scene.acknowledge(1, "another reason").await.unwrap(), stored);
    scene.until(async || scene.is_idle()).await;
    assert_eq!(scene.operator(2).await.losses_page("").await.unwrap().losses, stored);

    // One vault restarts with its data, and the other from a backup that is older than the acknowledgement.
    scene.stop(2).await;
    scene.lose(1).await;
    scene.restart(2).await;
    assert!(scene.is_lost_for_readers(2).await);
    scene.restart(1).await;
    scene.until(async || scene.is_idle()).await;
    assert!(scene.is_lost_for_readers(1).await);

    scene.store_at(&scene.record, 2).await;
    scene.check_all();
    scene.until(async || scene.is_idle()).await;
    assert!(scene.has_its_share(1).await);
    assert!(!scene.is_lost_for_readers(1).await && !scene.is_lost_for_readers(2).await);

    scene.lose(1).await;
    scene.lose(2).await;
    scene.start(2).await;
    scene.restart(1).await;
    scene.until_unrepairable(1).await;
}

#[tokio::test(start_paused = true)]
async fn an_acknowledged_content_is_neither_damaged_nor_short_until_a_copy_comes_back() {
    let scene = Scene::of(3).await;
    scene.store(&scene.record).await;
    scene.fleet.round(0).await;
    fs::write(scene.fleet.file(0, &scene.cid), [0]).unwrap();
    fs::write(scene.fleet.file(1, &scene.cid), [0]).unwrap();
    fs::remove_file(scene.fleet.file(2, &scene.cid)).unwrap();
    let faults = async |at| scene.operator(at).await.verify_page("", true).await.unwrap().faults;
    for at in 0..3 {
        assert_eq!(faults(at).await.len(), 1);
    }
    scene.until_unrepairable(0).await;
    scene.acknowledge(0, REASON).await.unwrap();
    scene.until(async || scene.is_idle()).await;
    for at in 0..3 {
        assert!(faults(at).await.is_empty() && scene.is_lost_for_readers(at).await);
        assert_eq!(scene.fleet.vault(at).metrics.damaged.get(), 0);
        assert_eq!(scene.fleet.round(at).await.short, 0);
    }

    fs::write(scene.fleet.file(1, &scene.cid), SEALED).unwrap();
    scene.check_all();
    scene.until(async || scene.is_idle()).await;
    assert_eq!(scene.fleet.readable(&scene.cid, SEALED).await, [0, 1, 2]);
    for at in 0..3 {
        assert!(!scene.is_lost_for_readers(at).await);
    }
}

#[tokio::test(start_paused = true)]
async fn a_lost_record_that_is_retracted_needs_no_operator() {
    let scene = Scene::with_one_share().await;
    scene.until(async || scene.fleet.vault(1).service.short_records() == 1).await;
    scene.fleet.ward.act(&scene.fleet.author, &["records:Retract", &scene.record.id]);
    scene.until(async || scene.is_idle()).await;
    assert!(scene.is_lost_for_readers(1).await);
}

#[tokio::test(start_paused = true)]
async fn a_retracted_record_that_can_be_repaired_is_repaired() {
    let mut scene = Scene::of(3).await;
    scene.store(&scene.record).await;
    scene.fleet.round(0).await;
    scene.fleet.ward.act(&scene.fleet.author, &["records:Retract", &scene.record.id]);
    scene.lose(1).await;
    scene.stop(2).await;
    scene.restart(1).await;
    scene.until(async || scene.fleet.vault(1).service.short_records() == 1).await;
    assert!(!scene.is_lost_for_readers(1).await);
    scene.start(2).await;
    scene.until(async || scene.has_its_share(1).await).await;
}

#[tokio::test(start_paused = true)]
async fn a_spare_share_for_a_removed_holder_keeps_no_record_short() {
    let mut scene = Scene::of(3).await;
    scene.stop(2).await;
    scene.store(&scene.record).await;
    scene.protect().await.unwrap();
    assert!(!scene.is_idle());
    scene.fleet.ward.remove_last_member();
    scene.until(async || scene.is_idle()).await;
    assert_eq!(scene.fleet.round(0).await.short, 0);
}

#[tokio::test(start_paused = true)]
async fn users_and_other_members_registrars_can_neither_list_nor_acknowledge() {
    let scene = Scene::with_one_share().await;
    let records = std::slice::from_ref(&scene.record.id);
    for caller in [&scene.patient, &scene.fleet.ward.with_certificate("hospital-admin")] {
        let vault = scene.fleet.vault(1).sdk(caller).await;
        refused(vault.losses_page("").await, "CR-VLT-031");
        refused(vault.acknowledge_losses(records, REASON).await, "CR-VLT-031");
    }
}
