//! Many records at once: their patient may, and nobody else.

use carecord_proto::carecord::vault::ChartWrap;
use carecord_sdk::vault::Vault;
use serde_json::json;

use crate::shares::{Scene, on_disk, refused};
use crate::world::{Person, cid};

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
