//! Key shares that arrive before their version is committed, and who is told of a record's key holders.

use carecord_proto::carecord::vault::PendingKeys;
use carecord_vault::Limits;
use serde_json::json;

use crate::shares::{Scene, refused};
use crate::world::{Added, Person, Ward, cid, now, random, random_id};

const DENIED: &str = "CR-VLT-031";
const DAY: i64 = 86_400;

pub(crate) fn uncommitted() -> Added {
    Added { id: random_id(), data_key: random_id() }
}

pub(crate) fn keys(patient: &Person, record: &Added) -> PendingKeys {
    PendingKeys {
        record_id: record.id.clone(),
        data_key_id: record.data_key.clone(),
        patient_id: patient.id.clone(),
        wraps: vec![patient.wrap_of(record)],
        ..PendingKeys::default()
    }
}

pub(crate) fn commit(ward: &Ward, patient: &Person, record: &Added) {
    let new = json!({"id": record.id, "patient": patient.id, "cid": cid(&record.id), "size": 1, "suite": 1,
        "dataKey": record.data_key, "commitment": hex::encode(random::<32>())});
    ward.act(patient, &["records:Add", &new.to_string()]);
}

#[tokio::test]
async fn pending_shares_serve_once_their_version_is_committed_and_are_removed_if_it_never_is() {
    let (ward, dir) = (Ward::new(), tempfile::tempdir().unwrap());
    let (patient, kept, late) = (ward.person("patient"), uncommitted(), uncommitted());
    let running = ward.vault_with(dir.path(), Limits::default()).await;
    let vault = running.sdk(&patient).await;
    for record in [&kept, &late] {
        assert!(vault.store_pending(keys(&patient, record)).await.unwrap());
    }
    commit(&ward, &patient, &kept);
    ward.reaches(now() + 2 * DAY);
    running.service.sweep(now() + 2 * DAY).await.unwrap();
    commit(&ward, &patient, &late);
    let holders = vault.holders(vec![kept.id.clone(), late.id.clone()]).await.unwrap();
    assert_eq!((holders[&kept.id].len(), holders[&late.id].len()), (1, 0));
    vault.release_wrap(&kept.id, &patient.kid, &ward.open(&patient, &kept)).await.unwrap();
}

#[tokio::test]
async fn pending_shares_replace_nobody_elses_and_count_against_their_sender() {
    let (ward, dir) = (Ward::new(), tempfile::tempdir().unwrap());
    let (patient, stranger) = (ward.person("patient"), ward.person("patient"));
    let limits =
        Limits { unnamed_contents_per_person: 1, wraps_per_record: 1, ..Limits::default() };
    let running = ward.vault_with(dir.path(), limits).await;
    let (own, other) = (running.sdk(&patient).await, running.sdk(&stranger).await);
    let record = uncommitted();
    for _ in 0..2 {
        own.store_pending(keys(&patient, &record)).await.unwrap();
    }
    refused(other.store_pending(keys(&patient, &record)).await, DENIED);
    refused(own.store_pending(keys(&patient, &uncommitted())).await, "CR-VLT-019");
    commit(&ward, &patient, &record);
    refused(own.store_pending(keys(&patient, &record)).await, DENIED);
    own.put_wraps(&record.id, vec![patient.wrap_of(&record)], "").await.unwrap();
    own.store_pending(keys(&patient, &uncommitted())).await.unwrap();

    let empty = ward.record(&patient, &patient, &cid("without wraps"));
    let invented = Added { id: empty.id.clone(), data_key: random_id() };
    other.store_pending(keys(&stranger, &invented)).await.unwrap();
    own.put_wraps(&empty.id, vec![patient.wrap_of(&empty)], "").await.unwrap();
}

#[tokio::test]
async fn key_holders_are_told_to_the_patient_and_to_an_author_who_holds_the_key() {
    let scene = Scene::new().await;
    scene.store().await;
    let (running, id) = (&scene.keepers[0].1, &scene.record.id);
    let told = async |to: &Person| {
        running.sdk(to).await.holders(vec![id.clone()]).await.unwrap()[id].len()
    };
    assert_eq!((told(&scene.patient).await, told(&scene.author).await), (1, 0));
    let stranger = scene.ward.person("practitioner");
    let shares = [&scene.author, &stranger].map(|reader| scene.shares_for(reader).remove(0));
    running.sdk(&scene.patient).await.put_wraps(id, shares.into(), "").await.unwrap();
    assert_eq!((told(&scene.author).await, told(&stranger).await), (3, 0));
}
