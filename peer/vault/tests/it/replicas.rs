//! Two vaults of one organisation.

use std::time::Duration;

use carecord_proto::carecord::vault::Wrap;
use carecord_sdk::vault::{NamedBy, Vault};
use carecord_wait::eventually;
use tempfile::TempDir;

use crate::world::running::acquaint;
use crate::world::{Added, Person, Running, Ward, now, random, random_id};

const HOUR: Duration = Duration::from_secs(3_600);

struct Pair {
    ward: Ward,
    patient: Person,
    vaults: [Running; 2],
    /// The patient's client of each.
    clients: [Vault; 2],
    _dirs: [TempDir; 2],
}

impl Pair {
    async fn new() -> Self {
        let ward = Ward::among(&["ClinicMSP", "LabMSP"]);
        let patient = ward.person("patient");
        let dirs = [(); 2].map(|()| tempfile::tempdir().unwrap());
        let start = |at: usize| ward.vault_of("WardMSP", dirs[at].path());
        let vaults = [start(0).await, start(1).await];
        acquaint(&vaults.each_ref()).await;
        let clients = [vaults[0].sdk(&patient).await, vaults[1].sdk(&patient).await];
        Self { ward, patient, vaults, clients, _dirs: dirs }
    }

    /// Replicates until both are in sync, and then separates them again.
    async fn sync(&self) {
        let work = self.vaults.each_ref().map(|vault| vault.service.start(HOUR));
        for vault in &self.vaults {
            self.wait_for(vault, 1).await;
        }
        drop(work);
        for vault in &self.vaults {
            self.wait_for(vault, 0).await;
        }
    }

    /// Waits until so many replicas have all of the vault's data.
    async fn wait_for(&self, vault: &Running, in_sync: usize) {
        let operator = self.ward.with_certificate("hospital-admin");
        eventually(|| async { vault.in_sync(&operator).await == in_sync }).await;
    }

    /// A record with its content and the patient's share in one vault.
    async fn store(&self, at: usize) -> (Added, String) {
        let id = random_id();
        let named_by = NamedBy { record_id: &id, version: 1 };
        let cid = self.clients[at].put(&random::<64>(), named_by).await.unwrap();
        let record = self.ward.record_as(&self.patient, &self.patient, &cid, id);
        self.share(at, &record, &self.patient).await;
        (record, cid)
    }

    async fn share(&self, at: usize, record: &Added, to: &Person) {
        let share = Wrap { share: 1, ..to.wrap_of(record) };
        self.clients[at].put_wraps(&record.id, vec![share], "").await.unwrap();
    }

    async fn shares(&self, record: &Added) -> [usize; 2] {
        let count = async |at: usize| {
            self.clients[at].holders(vec![record.id.clone()]).await.unwrap()[&record.id].len()
        };
        [count(0).await, count(1).await]
    }
}

#[tokio::test(start_paused = true)]
async fn each_catches_up_and_both_hold_the_same_share() {
    let pair = Pair::new().await;
    let stored = [pair.store(0).await, pair.store(1).await];
    pair.sync().await;
    for (record, cid) in &stored {
        let (tx_id, mut shares) = (pair.ward.open(&pair.patient, record), Vec::new());
        for client in &pair.clients {
            client.get(cid).await.unwrap();
            shares.push(client.release_wrap(&record.id, &pair.patient.kid, &tx_id).await.unwrap());
            let second = Wrap { share: 2, ..pair.patient.wrap_of(record) };
            client.put_wraps(&record.id, vec![second], "").await.unwrap_err();
        }
        assert_eq!(shares[0], shares[1]);
    }
    let round = pair.vaults[0].service.replicate().await.unwrap();
    assert_eq!((round.proven, round.short), (0, 2), "a replica is no second copy");
    pair.clients[0].replicas_in_sync().await.unwrap_err();
}

#[tokio::test(start_paused = true)]
async fn a_deletion_reaches_shares_that_it_never_saw_but_not_later_ones() {
    let pair = Pair::new().await;
    let (old, _) = pair.store(0).await;
    pair.sync().await;
    let (unseen, _) = pair.store(0).await;
    for record in [&old, &unseen] {
        pair.clients[1].delete_wraps(&record.id, Some(&pair.patient.kid)).await.unwrap();
    }
    pair.sync().await;
    assert_eq!([pair.shares(&old).await, pair.shares(&unseen).await], [[0, 0]; 2]);
    pair.share(0, &old, &pair.patient).await;
    pair.sync().await;
    assert_eq!(pair.shares(&old).await, [1, 1]);
}

#[tokio::test(start_paused = true)]
async fn an_erased_record_does_not_come_back_from_a_replica() {
    let pair = Pair::new().await;
    let (record, cid) = pair.store(0).await;
    pair.sync().await;
    pair.vaults[1].view.set_behind(true);
    pair.ward.act(&pair.patient, &["records:Erase", &record.id]);
    pair.vaults[0].service.sweep(now()).await.unwrap();
    // The vault that is behind still offers the record to the other.
    let _work = pair.vaults[1].service.start(HOUR);
    pair.wait_for(&pair.vaults[1], 1).await;
    pair.clients[1].get(&cid).await.unwrap();
    pair.clients[0].get(&cid).await.unwrap_err();
    assert_eq!(pair.clients[0].delete_wraps(&record.id, None).await.unwrap(), 0);
}

#[tokio::test(start_paused = true)]
async fn a_revocation_without_the_home_voids_earlier_accesses_and_the_share_is_swept() {
    let pair = Pair::new().await;
    let Pair { ward, patient, .. } = &pair;
    let (doctor, id, (record, _)) = (ward.person("practitioner"), random_id(), pair.store(0).await);
    let grant = serde_json::json!({"id": id, "grantee": {"subject": doctor.id}, "verbs": ["read"],
        "purposes": ["TREAT"], "until": now() + 3_600});
    ward.act(patient, &["consent:Grant", &grant.to_string()]);
    pair.share(0, &record, &doctor).await;
    let [used, saved] = [(); 2].map(|()| ward.act(&doctor, &["records:Open", &record.id, "TREAT"]));
    let client = pair.vaults[0].sdk(&doctor).await;
    client.release_wrap(&record.id, &doctor.kid, &used).await.unwrap();
    ward.act(patient, &["consent:RevokeWithoutHome", &id]);
    client.release_wrap(&record.id, &doctor.kid, &saved).await.unwrap_err();
    let own = ward.open(patient, &record);
    pair.clients[0].release_wrap(&record.id, &patient.kid, &own).await.unwrap();
    pair.vaults[0].service.sweep(now()).await.unwrap();
    assert_eq!(pair.shares(&record).await[0], 1);
}
