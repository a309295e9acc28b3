//! Issuers of passports, and revocation.

use carecord_chaincode::test_util::KeyKind;
use carecord_health::{
    ids::Id,
    passport::{Address, Issuer, Standing},
};

use crate::{
    people,
    town::{Town, random_id, register},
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
