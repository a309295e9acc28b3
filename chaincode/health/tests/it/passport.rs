//! Issuers of passports, and revocation.

use carecord_chaincode::{
    serde_json::{Value, json},
    test_util::KeyKind,
};
use carecord_health::{
    ids::Id,
    model::{Record, RecordStatus},
    page::Page,
    passport::{Address, Issuer, Standing},
};

use crate::{
    people,
    town::{Town, add_record, random_id, register},
};

const PORTAL: &str = "https://portal.hospital.example";

#[test]
fn a_passport_is_revoked_once_and_only_by_its_issuer_or_their_hospital() {
    let mut town = Town::new();
    people!(town: author, doctor, other_doctor);
    let (own, other) = (town.admin_b.clone(), town.admin_a.clone());
    let issuer: Issuer = town.ok(&own, &["passport:NameIssuer", &doctor.id, PORTAL]);
    let (key, first, second) = (issuer.key.as_str(), random_id(), random_id());
    for stranger in [&author.identity, &other_doctor.identity, &other] {
        town.refused(stranger, &["passport:Revoke", key, &first], "CR-CC-023");
    }
    let _: Issuer = town.ok(&doctor.identity, &["passport:Revoke", key, &first]);
    town.refused(&doctor.identity, &["passport:Revoke", key, &first], "CR-CC-040");
    let issuer: Issuer = town.ok(&own, &["passport:Revoke", key, &second]);
    let revoked: Vec<Id> = town.ok(&author.identity, &["passport:Revoked", key]);
    assert_eq!((issuer.revoked, revoked.len()), (2, 2));
}

#[test]
fn a_retired_issuer_comes_back_at_the_same_address_and_a_withdrawn_one_never() {
    let mut town = Town::new();
    people!(town: doctor);
    let admin = town.admin_b.clone();
    let Issuer { key, .. } = town.ok(&admin, &["passport:NameIssuer", &doctor.id, PORTAL]);
    let again = ["passport:NameIssuer", &doctor.id, "https://elsewhere.example"];
    town.refused(&admin, &again, "CR-CC-040");
    let _: Issuer = town.ok(&admin, &["passport:EndIssuer", key.as_str(), "retired"]);
    let back: Issuer = town.ok(&admin, &again);
    assert_eq!((back.standing, back.address.as_str()), (Standing::Active, PORTAL));
    let _: Issuer = town.ok(&admin, &["passport:EndIssuer", key.as_str(), "withdrawn"]);
    town.refused(&admin, &["passport:EndIssuer", key.as_str(), "retired"], "CR-CC-050");
    town.refused(&admin, &again, "CR-CC-040");
}

#[test]
fn a_key_that_no_verifier_takes_is_not_named() {
    let mut town = Town::new();
    let admin = town.admin_a.clone();
    let doctor = register(&mut town.ledger, &admin, "practitioner", KeyKind::Ed25519);
    town.refused(&admin, &["passport:NameIssuer", &doctor.id, PORTAL], "CR-CC-050");
}

#[test]
fn an_address_is_a_host_under_tls_or_this_machine_and_holds_nothing_else() {
    for good in [PORTAL, "https://a.example:8443", "http://127.0.0.1:8080", "http://[::1]:80"] {
        assert!(Address::new(good).is_some(), "{good}");
    }
    for bad in ["http://a.example", "https://", "https://a.example/", "https://a b", "https://a:+1"]
    {
        assert!(Address::new(bad).is_none(), "{bad}");
    }
}

#[test]
fn an_issuer_is_suspended_with_the_person_unless_they_were_retired() {
    let mut town = Town::new();
    people!(town: doctor);
    let admin = town.admin_b.clone();
    let Issuer { key, .. } = town.ok(&admin, &["passport:NameIssuer", &doctor.id, PORTAL]);
    let keys = json!([key]).to_string();
    let steps: [(&[&str], usize); 4] = [
        (&["identity:Suspend", &doctor.id], 1),
        (&["identity:Reinstate", &doctor.id], 0),
        (&["identity:Suspend", &doctor.id], 1),
        (&["passport:EndIssuer", key.as_str(), "retired"], 0),
    ];
    for (step, count) in steps {
        let _: Value = town.ok(&admin, step);
        let suspended: Vec<String> = town.ok(&admin, &["passport:Suspended", &keys]);
        assert_eq!(suspended.len(), count, "{step:?}");
    }
}

#[test]
fn a_certified_record_lapses_by_retraction_and_erasure_but_not_when_hidden_or_unknown() {
    let mut town = Town::new();
    people!(town: patient);
    let mut versions = vec![json!({"record": random_id(), "version": 1})];
    for function in ["records:Hide", "records:Retract", "records:Erase"] {
        let record = add_record(&mut town, &patient, &patient.id);
        let _: Value = town.ok(&patient.identity, &[function, &record]);
        versions.push(json!({"record": record, "version": 1}));
    }
    let (admin, asked) = (town.admin_a.clone(), json!(versions).to_string());
    assert_eq!(town.ok::<Vec<Value>>(&admin, &["passport:Lapsed", &asked]), versions[2..]);
}

#[test]
fn a_derived_record_is_hidden_retracted_withdrawn_and_erased_with_its_source() {
    let ends = [
        ("records:Hide", Some((true, RecordStatus::Active))),
        ("records:Retract", Some((false, RecordStatus::Retracted))),
        ("records:Withdraw", None),
        ("records:Erase", None),
    ];
    for (function, expected) in ends {
        let mut town = Town::new();
        people!(town: patient, author);
        let [source, derived, second_step, other] =
            [(); 4].map(|()| add_record(&mut town, &author, &patient.id));
        for _ in 0..2 {
            let _: Value = town.ok(&author.identity, &["records:Derive", &derived, &source]);
        }
        let _: Value = town.ok(&author.identity, &["records:Derive", &second_step, &derived]);
        let by = if function == "records:Withdraw" { &author } else { &patient };
        let _: Value = town.ok(&by.identity, &[function, &source]);
        let listed: Page<Record> = town.ok(&patient.identity, &["records:ListMine", "", "10"]);
        let state = |id: &str| {
            listed.items.iter().find(|it| it.id.as_str() == id).map(|it| (it.hidden, it.status))
        };
        assert_eq!([state(&derived), state(&second_step)], [expected; 2], "{function}");
        assert_eq!(state(&other), Some((false, RecordStatus::Active)), "{function}");
    }
}

#[test]
fn a_record_that_is_derived_from_a_hidden_one_is_hidden_at_once() {
    let mut town = Town::new();
    people!(town: patient, author);
    let [source, derived] = [(); 2].map(|()| add_record(&mut town, &author, &patient.id));
    let _: Value = town.ok(&patient.identity, &["records:Hide", &source]);
    let _: Value = town.ok(&author.identity, &["records:Derive", &derived, &source]);
    assert!(town.ok::<Record>(&patient.identity, &["records:Get", &derived, "PATRQT"]).hidden);
}
