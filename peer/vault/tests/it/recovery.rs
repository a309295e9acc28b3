//! A confirmed write survives the loss of any one vault, and vaults recover what they lack without a command.

mod sequences;

use std::time::Duration;

use carecord_health::access;
use carecord_health::ids::Id;
use carecord_proto::carecord::vault::{ComparedRecord, Protect, Wrap};
use carecord_sdk::Error;
use carecord_sdk::seal::{Binding, DataKey};
use carecord_sdk::vault::NamedBy;
use carecord_sdk::wrap;
use carecord_vault::Ledger;
use carecord_vault::limits::RECORDS_PER_COMPARISON;
use carecord_wait::eventually;

use crate::copies::Fleet;
use crate::shares::{on_disk, refused};
use crate::world::{Added, CHANNEL, Person, random_id};

const MEMBERS: [&str; 4] = ["WardMSP", "ClinicMSP", "LabMSP", "InsurerMSP"];
/// The test ledger gives every record a size of one byte.
pub(crate) const SEALED: &[u8] = &[7];

/// One record, whose ciphertext only the first vault has, and whose key shares are not stored yet.
pub(crate) struct Scene {
    pub(crate) fleet: Fleet,
    members: &'static [&'static str],
    pub(crate) patient: Person,
    pub(crate) record: Added,
    pub(crate) cid: String,
    down: Vec<usize>,
}

impl Scene {
    pub(crate) async fn of(count: usize) -> Self {
        let members = &MEMBERS[..count];
        let fleet = Fleet::of(members).await;
        for at in 0..count {
            fleet.ward.register_custodian(fleet.vault(at));
        }
        let patient = fleet.ward.person("patient");
        let (record, cid) = fleet.record_of(&patient, &fleet.author, SEALED).await;
        Self { fleet, members, patient, record, cid, down: Vec::new() }
    }

    pub(crate) fn running(&self) -> impl Iterator<Item = usize> {
        (0..self.members.len()).filter(|it| !self.down.contains(it))
    }

    /// The patient's share of a record that belongs at a vault, if it is a holder.
    pub(crate) fn share(&self, record: &Added, at: usize) -> Option<Wrap> {
        let (key, to) = (DataKey::from_bytes(&[3; 32]).unwrap(), &self.patient);
        let binding = Binding { record_id: &record.id, version: 1 };
        let whole =
            wrap::wrap(&key, &record.data_key, binding, &to.kid, to.encryption.public()).unwrap();
        let view = &self.fleet.vault(self.running().next().unwrap()).view;
        let state = |key: &str| view.health_value(CHANNEL, key);
        let keepers =
            access::record(&state, &Id::new(record.id.as_str()).unwrap()).unwrap().keepers;
        let place = keepers.iter().position(|it| it.as_str() == self.members[at])?;
        Some(
            wrap::in_shares(&Wrap { recipient_id: to.id.clone(), ..whole }, &key, keepers.len())
                .remove(place),
        )
    }

    pub(crate) async fn store(&self, record: &Added) {
        for at in self.running() {
            let vault = self.fleet.vault(at).sdk(&self.fleet.author).await;
            vault.put_wraps(&record.id, Vec::from_iter(self.share(record, at)), "").await.unwrap();
        }
    }

    pub(crate) async fn protect(&self) -> Result<(), Error> {
        let absent = Vec::from_iter(self.down.iter().map(|it| self.members[*it].to_owned()));
        for at in self.running() {
            let write = Protect {
                record_ids: vec![self.record.id.clone()],
                absent: absent.clone(),
                contents: at == 0,
            };
            self.fleet.vault(at).sdk(&self.fleet.author).await.protect(write).await?;
        }
        Ok(())
    }

    pub(crate) async fn stop(&mut self, at: usize) {
        self.fleet.stop(at).await;
        self.down.push(at);
        self.miss_the_stopped();
    }

    pub(crate) async fn start(&mut self, at: usize) {
        self.fleet.start(at).await;
        self.down.retain(|it| *it != at);
        self.miss_the_stopped();
    }

    fn miss_the_stopped(&self) {
        for at in self.running() {
            self.down.iter().for_each(|down| self.fleet.vault(at).miss(self.members[*down]));
        }
    }

    /// Stops a vault, and leaves it what a backup from before the record has: its key.
    pub(crate) async fn lose(&mut self, at: usize) {
        self.stop(at).await;
        // It opens only when the stopped vault has let go of it.
        drop(crate::world::starting::open(&self.fleet.dir(at).join("wraps")).await);
        for store in ["wraps", "contents"] {
            std::fs::remove_dir_all(self.fleet.dir(at).join(store)).unwrap();
        }
    }

    pub(crate) async fn released(&self, record: &Added, at: usize) -> Option<Wrap> {
        let tx_id = self.fleet.ward.open(&self.patient, record);
        let vault = self.fleet.vault(at).sdk(&self.patient).await;
        vault.release_wrap(&record.id, &self.patient.kid, &tx_id).await.ok()
    }

    pub(crate) async fn has_its_share(&self, at: usize) -> bool {
        self.released(&self.record, at).await == self.share(&self.record, at)
    }

    fn short(&self) -> Vec<usize> {
        self.running().map(|it| self.fleet.vault(it).service.short_records()).collect()
    }

    pub(crate) fn is_idle(&self) -> bool {
        let mut vaults = self.running().map(|it| &self.fleet.vault(it).service);
        vaults.all(|it| it.unchecked_channels() + it.short_records() + it.refreshing_records() == 0)
    }

    /// Runs the vaults' own work until the condition holds.
    pub(crate) async fn until(&self, condition: impl AsyncFn() -> bool) {
        let _work = Vec::from_iter(self.running().map(|at| self.fleet.work(at)));
        eventually(|| condition()).await;
    }

    /// Starts a vault as a peer does.
    pub(crate) async fn restart(&mut self, at: usize) {
        self.start(at).await;
        self.fleet.vault(at).service.check_channel(CHANNEL);
    }
}

#[tokio::test(start_paused = true)]
async fn a_write_during_an_outage_survives_the_loss_of_either_vault_that_took_it() {
    for lost in [0, 1] {
        let mut scene = Scene::of(3).await;
        scene.stop(2).await;
        scene.store(&scene.record).await;
        scene.protect().await.unwrap();
        // A repeated write must not drop the spare shares.
        let own = Vec::from_iter(scene.share(&scene.record, 1 - lost));
        scene
            .fleet
            .vault(1 - lost)
            .sdk(&scene.patient)
            .await
            .put_wraps(&scene.record.id, own, "")
            .await
            .unwrap();
        assert_eq!(scene.short(), [1, 1]);
        let absent = scene.share(&scene.record, 2).unwrap().ciphertext;
        assert!(!on_disk(scene.fleet.dir(0), &absent) && !on_disk(scene.fleet.dir(1), &absent));

        scene.lose(lost).await;
        // It returns from a network partition, so it does not know that it has missed something.
        scene.start(2).await;
        scene.until(async || scene.has_its_share(2).await).await;
        scene.fleet.vault(2).service.check_channel(CHANNEL);
        scene.restart(lost).await;
        scene.until(async || scene.is_idle()).await;
        assert!(scene.has_its_share(lost).await);
        assert_eq!(scene.fleet.readable(&scene.cid, SEALED).await, [0, 1, 2]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_record_with_one_share_left_is_reported_and_no_share_is_made_up() {
    let mut scene = Scene::of(3).await;
    scene.stop(2).await;
    scene.store(&scene.record).await;
    scene.fleet.round(0).await;
    scene.lose(0).await;
    scene.start(2).await;
    scene.restart(0).await;
    scene
        .until(async || {
            scene.fleet.vault(0).service.unrepairable_records() == 1
                && scene.fleet.file(0, &scene.cid).exists()
        })
        .await;
    assert_eq!(scene.released(&scene.record, 0).await, None);
}

#[tokio::test(start_paused = true)]
async fn a_share_that_an_older_client_left_out_is_recovered_when_its_block_arrives() {
    let mut scene = Scene::of(3).await;
    scene.stop(2).await;
    scene.store(&scene.record).await;
    scene.start(2).await;
    scene.fleet.vault(2).service.expect_record(CHANNEL, Id::new(scene.record.id.as_str()).unwrap());
    scene.until(async || scene.has_its_share(2).await).await;
}

#[tokio::test(start_paused = true)]
async fn a_lost_vault_recovers_every_page_from_the_holders_of_each_record() {
    let mut scene = Scene::of(4).await;
    let add = |_| scene.fleet.ward.record(&scene.fleet.author, &scene.patient, &scene.cid);
    let records = Vec::from_iter((0..RECORDS_PER_COMPARISON + 20).map(add));
    let mut stored = Vec::from_iter(records.iter());
    stored.sort_by_key(|it| &it.id);
    stored.drain(10..RECORDS_PER_COMPARISON - 10);
    for record in &stored {
        scene.store(record).await;
    }
    scene.lose(1).await;
    scene.restart(1).await;
    scene.until(async || scene.fleet.vault(1).service.unchecked_channels() == 0).await;
    for record in stored {
        assert_eq!(scene.released(record, 1).await, scene.share(record, 1));
    }
}

#[tokio::test(start_paused = true)]
async fn each_of_two_holders_gets_its_shares_back_from_the_other() {
    let mut scene = Scene::of(2).await;
    scene.store(&scene.record).await;
    scene.protect().await.unwrap();
    assert_eq!(scene.short(), [0, 0]);
    for lost in [0, 1, 0] {
        let share = scene.share(&scene.record, lost).unwrap().ciphertext;
        assert!(!on_disk(scene.fleet.dir(1 - lost), &share));
        scene.lose(lost).await;
        scene.restart(lost).await;
        scene.until(async || scene.is_idle()).await;
        assert!(scene.has_its_share(lost).await);
        assert_eq!(scene.fleet.readable(&scene.cid, SEALED).await, [0, 1]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_deleted_share_takes_its_spare_share_along() {
    let mut scene = Scene::of(3).await;
    scene.stop(2).await;
    scene.store(&scene.record).await;
    scene.protect().await.unwrap();
    scene.start(2).await;
    let asked = ComparedRecord { record_id: scene.record.id.clone(), ..ComparedRecord::default() };
    let offered =
        async || scene.fleet.vault(0).compare(scene.fleet.vault(2), asked.clone()).await.offered;
    let spare = offered().await.remove(0).spare.unwrap().parts.remove(0).ciphertext;
    assert!(on_disk(scene.fleet.dir(0), &spare));
    let vault = scene.fleet.vault(0).sdk(&scene.patient).await;
    assert_eq!(vault.delete_wraps(&scene.record.id, Some(&scene.patient.kid)).await.unwrap(), 1);
    assert!(offered().await.is_empty() && !on_disk(scene.fleet.dir(0), &spare));
}

#[tokio::test(start_paused = true)]
async fn a_share_that_only_waits_after_a_deletion_is_not_reported_as_lost() {
    let scene = Scene::of(3).await;
    scene.store(&scene.record).await;
    let (vault, begun) = (scene.fleet.vault(0), tokio::time::Instant::now());
    let client = vault.sdk(&scene.patient).await;
    client.delete_wraps(&scene.record.id, Some(&scene.patient.kid)).await.unwrap();
    vault.service.check_channel(CHANNEL);
    // A record counts as lost after ten attempts, which are two seconds apart.
    scene.until(async || begun.elapsed() > Duration::from_secs(25)).await;
    assert_eq!((vault.service.short_records(), vault.service.unrepairable_records()), (1, 0));
}

#[tokio::test(start_paused = true)]
async fn a_write_is_not_confirmed_while_one_vault_alone_has_it() {
    let mut scene = Scene::of(3).await;
    scene.store(&scene.record).await;
    scene.stop(1).await;
    scene.stop(2).await;
    refused(scene.protect().await, "CR-VLT-028");
    scene.start(1).await;
    scene.protect().await.unwrap();
    assert_eq!(scene.fleet.readable(&scene.cid, SEALED).await, [0, 1]);
}

#[tokio::test(start_paused = true)]
async fn only_a_holder_gets_parts_and_never_a_spare_share_that_it_could_read() {
    let scene = Scene::of(4).await;
    scene.store(&scene.record).await;
    let (holders, others): (Vec<_>, Vec<_>) =
        (1..4).partition(|it| scene.share(&scene.record, *it).is_some());
    let ask = async |by: usize, spare_for: usize, unprotected: &[u64]| {
        let (record_id, spare_for) = (scene.record.id.clone(), scene.members[spare_for].to_owned());
        let asked = ComparedRecord {
            record_id,
            spare_for,
            unprotected: unprotected.into(),
            ..ComparedRecord::default()
        };
        scene.fleet.vault(0).compare(scene.fleet.vault(by), asked).await
    };
    let rows = [ask(holders[0], 0, &[]).await.offered[0].row];
    assert_eq!(ask(others[0], holders[1], &rows).await, Default::default());
    assert_eq!(ask(holders[0], holders[1], &rows).await.sealed.len(), 1);
    for spare_for in [holders[0], others[0], 0] {
        assert!(ask(holders[0], spare_for, &rows).await.sealed.is_empty(), "{spare_for}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_record_that_is_committed_after_its_vault_was_lost_has_its_ciphertext() {
    let mut scene = Scene::of(3).await;
    let (id, sealed) = (random_id(), &[8]);
    let vault = scene.fleet.vault(0).sdk(&scene.fleet.author).await;
    let cid = vault.put(sealed, NamedBy { record_id: &id, version: 1 }).await.unwrap();
    drop(vault);
    scene.lose(0).await;
    scene.fleet.ward.record_as(&scene.fleet.author, &scene.patient, &cid, id);
    scene.restart(0).await;
    scene.until(async || scene.fleet.readable(&cid, sealed).await.contains(&0)).await;
}

#[tokio::test(start_paused = true)]
async fn a_partners_spare_shares_are_renewed_when_it_registers_another_key() {
    let mut scene = Scene::of(2).await;
    scene.store(&scene.record).await;
    scene.protect().await.unwrap();
    scene.stop(1).await;
    std::fs::remove_file(scene.fleet.dir(1).join("custodian.key")).unwrap();
    scene.start(1).await;
    assert!(scene.fleet.vault(1).service.has_other_key(CHANNEL));
    scene.fleet.ward.register_custodian(scene.fleet.vault(1));
    scene.fleet.vault(0).service.check_channel(CHANNEL);
    scene.until(async || scene.is_idle()).await;
    scene.lose(1).await;
    scene.restart(1).await;
    scene.until(async || scene.has_its_share(1).await).await;
}

#[tokio::test(start_paused = true)]
async fn a_record_whose_shares_every_holder_has_lost_is_reported() {
    let scene = Scene::of(2).await;
    scene.fleet.vault(0).service.check_channel(CHANNEL);
    scene.until(async || scene.fleet.vault(0).service.unrepairable_records() == 1).await;
}
