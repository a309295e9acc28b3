//! A copied certificate key is replaced by its owner and their organisation together.

use base64::{Engine, engine::general_purpose::STANDARD};
use carecord_chaincode::serde_json::{Value, json};
use carecord_chaincode::test_util::TestIdentity;
use carecord_health::ids::{Id, KeyHash};
use carecord_health::keys::replacement_statement;

use crate::town::{Town, add_record, key_registration, opens};

/// The call by which `signer` hands the account of the town's patient on to `successor`.
fn replacement(town: &mut Town, signer: &TestIdentity, successor: &TestIdentity) -> String {
    let patient = town.patient.clone();
    let me: Value = town.ok(&patient.identity, &["identity:Me"]);
    let previous = me["encryptionKey"]["registration"]["kid"].as_str();
    let hash = KeyHash::new(successor.caller().key_hash.as_str()).unwrap();
    let statement = replacement_statement("care", &Id::new(patient.id.as_str()).unwrap(), &hash);
    json!({
        "oldKey": STANDARD.encode(&signer.caller().public_key),
        "newKey": STANDARD.encode(&successor.caller().public_key),
        "signature": STANDARD.encode(signer.sign(&statement)),
        "registration": key_registration(successor, &patient.id, "care", 2, previous),
    })
    .to_string()
}

#[test]
fn it_takes_the_old_key_and_the_own_organisation_and_then_only_the_new_key_acts() {
    let mut town = Town::new();
    let mut patient = town.patient.clone();
    let record = add_record(&mut town, &patient, &patient.id);
    let admin = town.admin_a.clone();
    let successor = TestIdentity::new("HospitalAMSP", "patient");

    let by_admin = replacement(&mut town, &admin, &successor);
    town.refused(
        &admin,
        &["identity:ReplaceKey", &patient.id, &by_admin],
        carecord_health::error::PROOF.id,
    );
    let signed = replacement(&mut town, &patient.identity, &successor);
    let call = ["identity:ReplaceKey", &patient.id.clone(), &signed];
    town.refused(&patient.identity, &call, "CR-CC-020");
    town.refused(&town.admin_b.clone(), &call, "CR-CC-023");
    let _: Value = town.ok(&admin, &call);

    town.refused(&patient.identity, &["records:ListMine", "", "10"], "CR-CC-022");
    town.refused(&admin, &call, carecord_health::error::PROOF.id);
    patient.identity = successor;
    assert!(opens(&mut town, &patient, &record, "PATRQT"));
}
