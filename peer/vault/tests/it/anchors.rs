//! A device batch stays for as long as an anchor names it, although no record does.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use carecord_health::ids::{ContentId, Id};
use carecord_health::merkle::Hash;
use carecord_health::telemetry::model::{NewBatch, Tip};
use carecord_health::telemetry::statement;
use carecord_sdk::vault::NamedBy;
use carecord_vault::Ledger;
use serde_json::json;

use crate::copies::Fleet;
use crate::world::{CHANNEL, Person, content, now, random_id};

struct Monitoring {
    fleet: Fleet,
    patient: Person,
    device: Person,
    link: String,
}

impl Monitoring {
    async fn new() -> Self {
        let fleet = Fleet::of(&["WardMSP", "ClinicMSP", "LabMSP"]).await;
        let (patient, device, link) =
            (fleet.ward.person("patient"), fleet.ward.person("device"), random_id());
        let new = json!({"id": link, "device": device.id, "until": now() + 86_400});
        fleet.ward.act(&patient, &["telemetry:LinkDevice", &new.to_string()]);
        fleet.ward.act(&device, &["telemetry:AcceptLink", &link]);
        Self { fleet, patient, device, link }
    }

    async fn upload(&self, sealed: &[u8], record_id: &str) -> String {
        let vault = self.fleet.vault(0).sdk(&self.device).await;
        vault.put(sealed, NamedBy { record_id, version: 1 }).await.unwrap()
    }

    fn anchor(&self, cid: &str) {
        let tip =
            self.fleet.vault(0).view.health_value(CHANNEL, &format!("\0tltip\0{}\0", self.link));
        let tip: Tip = serde_json::from_slice(&tip.unwrap()).unwrap();
        let from = if tip.seq == 0 { now() * 1_000 } else { tip.to };
        let mut batch = NewBatch {
            link: Id::new(self.link.as_str()).unwrap(),
            seq: tip.seq + 1,
            prev_hash: tip.hash,
            from,
            to: from + 10,
            samples: 1,
            root: Hash::of(&[0; 32]),
            cid: ContentId::new(cid).unwrap(),
            gap: None,
            signature: String::new(),
        };
        batch.signature =
            STANDARD.encode(self.device.identity.sign(&statement::batch(CHANNEL, &batch)));
        self.fleet.ward.act(&self.device, &["telemetry:Anchor", &json!(batch).to_string()]);
    }

    async fn after_two_days(&self) {
        let later = now() + 2 * 86_400;
        self.fleet.ward.reaches(later);
        for at in 0..3 {
            self.fleet.vault(at).service.sweep(later).await.unwrap();
        }
        self.fleet.round(0).await;
    }
}

#[tokio::test]
async fn anchored_uploads_get_three_copies_and_the_others_expire() {
    let monitoring = Monitoring::new().await;
    for size in [100, 200] {
        let (batch, stray) = (content(size), content(size + 1));
        let cids = [
            monitoring.upload(&batch, &random_id()).await,
            monitoring.upload(&stray, &random_id()).await,
        ];
        monitoring.anchor(&cids[0]);
        monitoring.after_two_days().await;
        assert_eq!(monitoring.fleet.readable(&cids[0], &batch).await, [0, 1, 2]);
        assert!(monitoring.fleet.readable(&cids[1], &stray).await.is_empty());
    }
}

#[tokio::test]
async fn an_anchor_does_not_keep_a_record_that_the_patient_has_erased() {
    let (monitoring, batch, id) = (Monitoring::new().await, content(100), random_id());
    let (ward, cid) = (&monitoring.fleet.ward, monitoring.upload(&batch, &id).await);
    monitoring.anchor(&cid);
    ward.record_as(&monitoring.patient, &monitoring.patient, &cid, id.clone());
    ward.act(&monitoring.patient, &["records:Erase", &id]);
    monitoring.after_two_days().await;
    assert!(monitoring.fleet.readable(&cid, &batch).await.is_empty());
}

#[tokio::test]
async fn erasing_batches_removes_every_copy_and_spares_records() {
    let (monitoring, id) = (Monitoring::new().await, random_id());
    let (ward, patient) = (&monitoring.fleet.ward, &monitoring.patient);
    let (batch, record) = (content(100), content(200));
    let cids =
        [monitoring.upload(&batch, &random_id()).await, monitoring.upload(&record, &id).await];
    monitoring.anchor(&cids[0]);
    monitoring.anchor(&cids[1]);
    ward.record_as(patient, patient, &cids[1], id.clone());
    monitoring.after_two_days().await;
    assert_eq!(monitoring.fleet.readable(&cids[0], &batch).await, [0, 1, 2]);
    // The second link has the record's id.
    let new = json!({"id": id, "device": monitoring.device.id, "until": now() + 30 * 86_400});
    ward.act(patient, &["telemetry:LinkDevice", &new.to_string()]);
    for link in [monitoring.link.as_str(), id.as_str()] {
        ward.act(patient, &["telemetry:UnlinkDevice", link]);
        ward.act(patient, &["telemetry:EraseBatches", link]);
    }
    monitoring.after_two_days().await;
    assert!(monitoring.fleet.readable(&cids[0], &batch).await.is_empty());
    assert_eq!(monitoring.fleet.readable(&cids[1], &record).await, [0, 1, 2]);
}

#[tokio::test]
async fn erasing_batches_spares_a_record_that_is_not_committed_yet() {
    let (monitoring, record) = (Monitoring::new().await, content(100));
    let Monitoring { fleet, patient, link, .. } = &monitoring;
    let cid = monitoring.upload(&record, link).await;
    for function in ["telemetry:UnlinkDevice", "telemetry:EraseBatches"] {
        fleet.ward.act(patient, &[function, link.as_str()]);
    }
    assert_eq!(fleet.vault(0).service.sweep(now()).await.unwrap().removed, 0);
    fleet.ward.record_as(patient, patient, &cid, link.clone());
    monitoring.after_two_days().await;
    assert_eq!(fleet.readable(&cid, &record).await, [0, 1, 2]);
}
