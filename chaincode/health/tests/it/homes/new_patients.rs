//! Registering many patients, with their encryption keys, in one transaction on each channel.

use base64::{Engine, engine::general_purpose::STANDARD};
use carecord_chaincode::codes::VALUE;
use carecord_health::error::{PROOF, STATE, TAKEN};
use carecord_health::homes::NEW_PATIENTS_MAX;

use super::*;

const REGISTER: &str = "homes:RegisterPatients";

fn newcomer() -> Person {
    Person { identity: TestIdentity::new(HOLDERS[0], "patient"), id: random_id() }
}

fn entry(person: &Person) -> Value {
    json!({
        "id": person.id,
        "publicKey": STANDARD.encode(&person.identity.caller().public_key),
        "registration": key_registration(&person.identity, &person.id, "care", 1, None),
    })
}

#[test]
fn patients_who_are_registered_together_get_what_single_ones_get() {
    let Home { mut town, patient: single, .. } = Home::new();
    let admin = town.admin_a.clone();
    for count in [1, NEW_PATIENTS_MAX] {
        let people = Vec::from_iter((0..count).map(|_| newcomer()));
        let entries = Value::from_iter(people.iter().map(entry)).to_string();
        let mut has_event = Vec::new();
        for _ in ["home", "main"] {
            let done = town.ledger.submit("health", &admin, &[REGISTER, &entries]);
            assert_valid(&done);
            has_event.push(done.event.is_some());
            switch(&mut town);
        }
        assert_eq!(has_event, [false, count == 1]);

        let last = &people[count - 1];
        add_record(&mut town, last, &last.id);
        for _ in ["home", "main"] {
            for table in ["epoch", "subject", "homeof"] {
                let policy = |person: &Person| {
                    let key = ("health".to_owned(), composite(table, &[&person.id]).unwrap());
                    town.ledger.state().get(&key).map(|stored| stored.policy.clone())
                };
                assert_eq!(policy(last), policy(&single), "{table}");
            }
            let me: Value = town.ok(&last.identity, &["identity:Me"]);
            assert_eq!(me["encryptionKey"]["signer"], last.identity.caller().key_hash.as_str());
            switch(&mut town);
        }
    }
}

#[test]
fn one_faulty_patient_refuses_them_all() {
    let Home { mut town, patient: known, .. } = Home::new();
    let (admin, good) = (town.admin_a.clone(), newcomer());
    let mut forged = entry(&newcomer());
    forged["publicKey"] = entry(&newcomer())["publicKey"].clone();
    let same_key = Person { id: random_id(), ..good.clone() };
    let same_id = Person { id: good.id.clone(), ..newcomer() };
    let taken_id = Person { id: known.id.clone(), ..newcomer() };
    let too_many = Value::from_iter((0..=NEW_PATIENTS_MAX).map(|_| entry(&newcomer())));
    for _ in ["home", "main"] {
        for (entries, code) in [
            (json!([entry(&good), forged]), PROOF),
            (json!([entry(&good), entry(&same_key)]), VALUE),
            (json!([entry(&good), entry(&same_id)]), VALUE),
            (json!([entry(&good), entry(&taken_id)]), TAKEN),
            (json!([]), VALUE),
            (too_many.clone(), VALUE),
        ] {
            town.refused(&admin, &[REGISTER, &entries.to_string()], code.id);
        }
        switch(&mut town);
    }
    switch(&mut town);
    let taken_key = json!([entry(&good), entry(&Person { id: random_id(), ..known })]).to_string();
    town.refused(&admin, &[REGISTER, &taken_key], "CR-CC-040 ALREADY_EXISTS at /patients/1");
    let without_home = town.admin_b.clone();
    town.refused(&without_home, &[REGISTER, &json!([entry(&good)]).to_string()], STATE.id);
}

#[test]
fn a_patient_without_an_encryption_key_cannot_begin_a_record() {
    let Home { mut town, .. } = Home::new();
    let (admin, patient) = (town.admin_a.clone(), newcomer());
    let hash = patient.identity.caller().key_hash.clone();
    for _ in ["home", "main"] {
        let _: Value = town.ok(&admin, &["homes:RegisterPatient", &patient.id, &hash]);
        switch(&mut town);
    }
    let record = random_id();
    town.refused(&patient.identity, &["consent:Recipients", &patient.id, "[]"], STATE.id);
    town.refused(&patient.identity, &["consent:AudienceFor", &patient.id, "[]", &record], STATE.id);
}
