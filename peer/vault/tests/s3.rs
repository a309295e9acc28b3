//! Contents in an object store in place of the peer's disk: in memory, and in a server that speaks S3 and is not ours. `CARECORD_S3` is a bucket's address, such as `s3://vault/hospital-a`; the
//! variables that begin with `AWS_` say where and who.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on should stop")]

#[path = "it/objects.rs"]
#[allow(dead_code)]
mod objects;
#[path = "it/world/mod.rs"]
#[allow(dead_code)]
mod world;

use carecord_sdk::seal::{Binding, DataKey};
use carecord_vault::Contents;
use world::{Ward, content, now, random_id};

/// Asks the server with a client that is not ours.
fn control(words: &[&str]) -> String {
    let command = std::env::var("CARECORD_S3_CONTROL").unwrap();
    let (python, script) = command.split_once(':').unwrap();
    let done = std::process::Command::new(python).arg(script).args(words).output().unwrap();
    assert!(done.status.success(), "{done:?}");
    String::from_utf8(done.stdout).unwrap()
}

/// Stores a record, changes the bucket's versioning to each of `states`, and erases the record.
async fn a_receipt_leaves_no_version(contents: Contents, states: &[&str]) {
    let (ward, dir) = (Ward::new(), tempfile::tempdir().unwrap());
    let (patient, vault) = (ward.person("patient"), ward.vault_over(contents, dir.path()).await);
    let (sdk, key, id) = (vault.sdk(&patient).await, DataKey::random().unwrap(), random_id());
    let (plain, binding) =
        (std::io::Cursor::new(content(1000)), Binding { record_id: &id, version: 1 });
    let cid = sdk.put_large(plain, &key, binding).await.unwrap().cid;
    ward.record_as(&patient, &patient, &cid, id.clone());
    vault.service.sweep(now()).await.unwrap();
    for state in states {
        control(&["versioning", state]);
    }
    assert!(control(&["keys"]).contains(&cid));
    ward.act(&patient, &["records:Erase", &id]);
    vault.service.sweep(now()).await.unwrap();
    assert_eq!(sdk.erasures(&id, 0).await.unwrap().len(), 1);
    assert!(!control(&["keys"]).contains(&cid), "{states:?}");
}

#[tokio::test]
async fn a_vault_serves_and_erases_contents_in_s3() {
    let address = std::env::var("CARECORD_S3").expect("CARECORD_S3 names a bucket");
    let options = std::env::vars().filter(|(name, _)| name.starts_with("AWS_"));
    let contents = Contents::at(&address, options).unwrap();
    objects::a_vault_serves(contents.clone()).await;
    for states in [&[][..], &["Enabled"], &["Suspended"]] {
        a_receipt_leaves_no_version(contents.clone(), states).await;
    }
}
