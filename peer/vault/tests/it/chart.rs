//! Requests about many records at once.

use carecord_proto::carecord::vault::ChartWrap;
use carecord_sdk::vault::{NamedBy, Vault};
use carecord_vault::limits::CONTENTS_PER_REQUEST;
use serde_json::json;

use crate::shares::{Scene, on_disk, refused};
use crate::world::{Person, cid, content, random_id};

const DENIED: &str = "CR-VLT-031";

async fn vault(scene: &Scene, by: &Person) -> Vault {
    scene.keepers[0].1.sdk(by).await
}

fn share(scene: &Scene) -> ChartWrap {
    let wrap = scene.shares_for(&scene.patient).into_iter().next();
    ChartWrap { record_id: scene.record.id.clone(), wrap }
}

#[tokio::test]
async fn only_what_the_patient_stored_counts_as_done_and_only_the_patient_is_told() {
    let scene = Scene::new().await;
    let (patient, author) =
        (vault(&scene, &scene.patient).await, vault(&scene, &scene.author).await);
    let ids = vec![scene.record.id.clone()];
    let found = async |by: &Vault| by.find_many(ids.clone(), &scene.patient.kid).await.unwrap();
    scene.store().await;
    assert!(found(&patient).await.is_empty(), "an author's wrap may hold anything");
    patient.store_many(vec![share(&scene)]).await.unwrap();
    assert_eq!(found(&patient).await, ids);
    assert!(found(&author).await.is_empty());
    let stranger = vault(&scene, &scene.ward.person("patient")).await;
    refused(stranger.store_many(vec![share(&scene)]).await, DENIED);
}

#[tokio::test]
async fn an_access_to_many_records_serves_its_signer_once_and_not_after_a_withdrawal() {
    let scene = Scene::new().await;
    scene.store().await;
    let keyless = scene.ward.record(&scene.author, &scene.patient, &cid("another"));
    let ids = json!([scene.record.id, keyless.id]).to_string();
    let open = || scene.ward.act(&scene.patient, &["records:OpenMine", &ids]);
    let (patient, kid, tx_id) = (vault(&scene, &scene.patient).await, &scene.patient.kid, open());
    refused(vault(&scene, &scene.author).await.release_many(&tx_id, kid).await, DENIED);
    refused(patient.release_many(&tx_id, &scene.author.kid).await, DENIED);
    assert_eq!(patient.release_many(&tx_id, kid).await.unwrap(), [share(&scene)]);
    refused(patient.release_many(&tx_id, kid).await, DENIED);
    let tx_id = open();
    scene.ward.act(&scene.patient, &["records:Erase", &scene.record.id]);
    refused(patient.release_many(&tx_id, kid).await, DENIED);
}

#[tokio::test]
async fn many_records_lose_their_wraps_with_a_receipt_each_unless_one_is_somebody_elses_or_not_erased()
 {
    let scene = Scene::new().await;
    scene.store().await;
    let with = |owner: &Person| {
        vec![scene.record.id.clone(), scene.ward.record(&scene.author, owner, &cid("other")).id]
    };
    let bytes = share(&scene).wrap.unwrap().ciphertext;
    let (patient, folder) = (vault(&scene, &scene.patient).await, scene.keepers[0].0.path());
    let kid = Some(scene.patient.kid.as_str());
    refused(patient.delete_many(with(&scene.ward.person("patient")), kid).await, DENIED);
    let own = with(&scene.patient);
    for record in &own {
        refused(patient.delete_many(own.clone(), None).await, DENIED);
        scene.ward.act(&scene.patient, &["records:Erase", record]);
    }
    assert!(on_disk(folder, &bytes));
    assert_eq!(patient.delete_many(own, None).await.unwrap().len(), 2);
    assert!(!on_disk(folder, &bytes));
}

#[tokio::test]
async fn each_record_of_a_batch_is_released_or_refused_separately_to_its_signer_and_once() {
    let scene = Scene::new().await;
    scene.store().await;
    let Scene { ward, patient, author, .. } = &scene;
    let [keyless, changed] =
        ["keyless", "changed"].map(|it| ward.record(author, patient, &cid(it)));
    let foreign = ward.record(author, &ward.person("patient"), &cid("foreign"));
    let ids = json!([foreign.id, changed.id, scene.record.id, keyless.id]).to_string();
    let open = |by| ward.act(by, &["records:OpenMany", &patient.id, &ids, "PATRQT"]);
    let (own, tx_id) = (vault(&scene, patient).await, open(patient));
    let version = json!({"id": changed.id, "version": 2, "cid": cid("second"), "size": 9, "suite": 1,
                         "dataKey": random_id(), "commitment": "0".repeat(64)});
    ward.act(patient, &["records:AddVersion", &version.to_string()]);

    refused(vault(&scene, author).await.release_each(&tx_id, &patient.kid).await, DENIED);
    let without_share = ChartWrap { record_id: keyless.id.clone(), wrap: None };
    let released = own.release_each(&tx_id, &patient.kid).await.unwrap();
    assert_eq!(released, [share(&scene), without_share]);
    refused(own.release_each(&tx_id, &patient.kid).await, DENIED);
    assert_eq!(own.release_each(&open(patient), &author.kid).await.unwrap(), []);
    let denied = vault(&scene, author).await.release_each(&open(author), &author.kid).await;
    assert_eq!(denied.unwrap(), []);
}

#[tokio::test]
async fn many_ciphertexts_come_in_one_answer_without_those_that_are_absent_or_do_not_fit() {
    let scene = Scene::new().await;
    let (vault, mut cids) = (vault(&scene, &scene.author).await, vec![cid("absent")]);
    let contents = [600 << 10, (600 << 10) + 1, 100].map(content);
    for bytes in &contents {
        let named_by = NamedBy { record_id: &random_id(), version: 1 };
        cids.push(vault.put(bytes, named_by).await.unwrap());
    }
    let sent = vault.get_many(&Vec::from_iter(cids.iter().map(String::as_str))).await.unwrap();
    let sent = Vec::from_iter(sent.iter().map(Option::as_deref));
    assert!(sent == [None, Some(&contents[0][..]), None, Some(&contents[2][..])]);
    let too_many = vec![cids[3].as_str(); CONTENTS_PER_REQUEST + 1];
    assert!(vault.get_many(&too_many[1..]).await.unwrap().iter().all(Option::is_some));
    refused(vault.get_many(&too_many).await, "too many content ids");
}

/// These vaults have no gateway, so a client that fell back to `CommitStatus` would get another error.
#[tokio::test]
async fn a_request_waits_for_the_transaction_that_it_names_and_a_refusal_is_final() {
    let scene = Scene::new().await;
    scene.store().await;
    let ids = json!([scene.record.id]).to_string();
    let tx_id = scene.ward.act(&scene.patient, &["records:OpenMine", &ids]);
    let (patient, kid) = (vault(&scene, &scene.patient).await, &scene.patient.kid);
    let arrive = scene.ward.delay(&tx_id);
    refused(patient.release_many(&tx_id, kid).await, DENIED);
    let patient = patient.after(&tx_id);
    let later = async {
        tokio::time::sleep(std::time::Duration::from_millis(200)).await;
        arrive();
    };
    let (released, ()) = tokio::join!(patient.release_many(&tx_id, kid), later);
    assert_eq!(released.unwrap(), [share(&scene)]);
    refused(patient.release_many(&tx_id, kid).await, DENIED);
}
