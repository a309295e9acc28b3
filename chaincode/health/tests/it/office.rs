//! The rules of custody that depend on time or on a dishonest caller. `network/tests/it/office.rs` runs the whole path.

pub(crate) mod closure;

use carecord_chaincode::{
    serde_json::{Value, json},
    test_util::KeyKind,
};
use carecord_health::{
    access::{is_stale, reclaim_granted},
    audit::Entry,
    ids::{Id, Kid, MspId},
    keys::office_id,
    page::Page,
};

use crate::{
    keepers::State,
    people,
    town::{
        Person, Town, YEAR, add_record, appoint, grant_to, key_registration, open, random_id,
        register,
    },
};

fn hospital() -> MspId {
    MspId::new("HospitalAMSP").unwrap()
}

pub(crate) fn officers(town: &mut Town) -> [Person; 2] {
    [(); 2].map(|()| {
        let officer = register(&mut town.ledger, &town.admin_a, "auditor", KeyKind::P256);
        for admin in [town.admin_a.clone(), town.admin_a.clone(), town.admin_b.clone()] {
            town.refused(&officer.identity, &["office:Get"], "CR-CC-023");
            let _: Value = town.ok(&admin, &["office:Appoint", &officer.id]);
        }
        officer
    })
}

fn kid_of(town: &mut Town, person: &Person) -> Value {
    town.ok::<Value>(&person.identity, &["identity:Me"])["encryptionKey"]["registration"]["kid"]
        .take()
}

fn copies(town: &mut Town, officers: &[Person; 2], kid: &Value, digit: &str) -> [Value; 2] {
    officers.each_ref().map(|it| json!({"kid": kid, "officer": it.id, "officerKid": kid_of(town, it), "sealed": digit.repeat(160)}))
}

#[test]
fn a_request_covers_only_its_own_terms_and_only_for_a_week() {
    let mut town = Town::new();
    people!(town: patient, other_patient, author);
    let [one, two] = officers(&mut town);
    let [named, other] = [(); 2].map(|()| add_record(&mut town, &author, &patient.id));
    let terms = json!({"patient": patient.id, "ground": "court-order", "reason": "a".repeat(64), "records": [named]});
    let sign = |town: &mut Town, by: &Person, terms: &Value| {
        town.ok::<Value>(&by.identity, &["office:Sign", &terms.to_string()])
    };
    let id = sign(&mut town, &one, &terms)["id"].as_str().unwrap().to_owned();
    for (field, value) in [
        ("patient", json!(other_patient.id)),
        ("ground", json!("lost-keys")),
        ("reason", json!("b".repeat(64))),
        ("records", json!([])),
    ] {
        let mut changed = terms.clone();
        changed[field] = value;
        assert_eq!(sign(&mut town, &two, &changed)["signers"], json!([two.id]), "{field}");
    }
    sign(&mut town, &two, &terms);
    town.ok::<()>(&town.admin_a.clone(), &["identity:Suspend", &patient.id]);
    let _: Value = town.ok(&one.identity, &["office:Open", &named, &id]);
    town.refused(&one.identity, &["office:Open", &other, &id], "CR-CC-030");
    let for_patient = json!({"patient": patient.id, "ground": "subject-access", "reason": "a".repeat(64), "records": [named]});
    let [_, copy] = [&one, &two].map(|by| sign(&mut town, by, &for_patient));
    town.ok::<()>(&one.identity, &["records:Withdraw", &named]);
    town.refused(
        &one.identity,
        &["office:Open", &named, copy["id"].as_str().unwrap()],
        "CR-CC-050",
    );
    town.ledger.now += 7 * 86_400 + 1;
    town.refused(&one.identity, &["office:Open", &named, &id], "CR-CC-030");
    assert_eq!(sign(&mut town, &two, &terms)["signers"], json!([two.id]));
}

#[test]
fn neither_an_officer_nor_the_sweep_takes_a_key_from_the_office() {
    let mut town = Town::new();
    people!(town: patient, author, doctor);
    let (officers, office) = (officers(&mut town), office_id(&hospital()));
    town.refused(
        &town.admin_b.clone(),
        &["identity:RegisterPractitioner", office.as_str(), &"c".repeat(64)],
        "CR-CC-040",
    );
    let (by, mut kids) = (&officers[0].identity, Vec::<Value>::new());
    for seq in 1..=3 {
        let key =
            key_registration(by, office.as_str(), "care", seq, kids.last().and_then(Value::as_str));
        let new =
            json!({"registration": key, "copies": copies(&mut town, &officers, &key["kid"], "1")});
        let stored: Value = town.ok(by, &["office:AddKeys", &new.to_string()]);
        let spoilt = json!({"copies": copies(&mut town, &officers, &key["kid"], "0")});
        assert_eq!(town.ok::<Value>(by, &["office:AddKeys", &spoilt.to_string()]), stored);
        kids.push(key["kid"].clone());
    }
    let record = Id::new(add_record(&mut town, &author, &patient.id)).unwrap();
    let grant = grant_to(&mut town, &patient, &doctor.id, "TREAT");
    let _: Value = town.ok(&patient.identity, &["consent:Revoke", &grant]);
    let first = Kid::new(kids[0].as_str().unwrap()).unwrap();
    let stale = |town: &Town| {
        [office.clone(), Id::new(&doctor.id).unwrap()]
            .map(|to| is_stale(&State(town), &record, (&to, &first), &hospital(), town.ledger.now))
    };
    assert_eq!(stale(&town), [false; 2]);
    let _: Value = town.ok(&patient.identity, &["records:Erase", record.as_str()]);
    assert_eq!(stale(&town), [true; 2]);
}

#[test]
fn a_reader_cannot_have_a_reading_logged_as_passing_on_a_key() {
    let mut town = Town::new();
    people!(town: patient, author, doctor, other_doctor);
    let [referred, other] = [(); 2].map(|()| add_record(&mut town, &author, &patient.id));
    let (given, referral, until) = (random_id(), random_id(), town.ledger.now + YEAR);
    let grant = json!({"id": given, "grantee": {"subject": doctor.id}, "verbs": ["read", "forward"], "purposes": ["TREAT"], "until": until, "delegate": 1});
    let _: Value = town.ok(&patient.identity, &["consent:Grant", &grant.to_string()]);
    let new = json!({"id": referral, "grant": given, "to": other_doctor.id, "verbs": ["read"], "purposes": ["TREAT"],
        "scope": {"records": [referred]}, "until": until});
    let _: Value = town.ok(&doctor.identity, &["consent:Refer", &new.to_string()]);
    let _: Value = town.ok(&other_doctor.identity, &["consent:AcceptReferral", &referral]);
    for (later, who, record, referral, expected) in [
        (1, &doctor, &referred, referral.as_str(), true),
        (1, &doctor, &referred, "", false),
        (1, &doctor, &other, &referral, false),
        (1, &other_doctor, &referred, &referral, false),
        (3600, &doctor, &referred, &referral, false),
    ] {
        town.ledger.now += later;
        let attempt: Value =
            town.ok(&who.identity, &["records:OpenToPass", record, "TREAT", referral]);
        assert_eq!(attempt["access"]["decision"], "permit");
        let log: Page<Entry> = town.ok(&patient.identity, &["audit:ListMine", "", "100"]);
        assert_eq!(log.items.last().unwrap().is_key_passing(), expected, "{later} {referral}");
    }
}

#[test]
fn a_grant_or_a_rotated_key_gives_no_emergency_shares_and_a_guardianship_does() {
    let mut town = Town::new();
    people!(town: patient, other_patient, author);
    let record = add_record(&mut town, &author, &patient.id);
    let gets = |town: &mut Town, who: &Person| {
        let evidence = open(town, who, &record, "PATRQT");
        reclaim_granted(&State(town), &evidence, town.ledger.now).is_some()
    };
    let next = key_registration(
        &patient.identity,
        &patient.id,
        "care",
        2,
        kid_of(&mut town, &patient).as_str(),
    );
    town.ok::<()>(&patient.identity, &["identity:RotateKey", &next.to_string()]);
    grant_to(&mut town, &patient, &other_patient.id, "PATRQT");
    assert!(!gets(&mut town, &patient) && !gets(&mut town, &other_patient));
    appoint(&mut town, &other_patient, &patient);
    assert!(gets(&mut town, &other_patient));
    let _: Value =
        town.ok(&patient.identity, &["consent:SetEmergency", r#"{"mode":"forbid","summary":[]}"#]);
    assert!(!gets(&mut town, &other_patient));
}

#[test]
fn an_emergency_awaits_review_for_its_reviewers_and_the_patients_records_office() {
    let mut town = Town::new();
    people!(town: patient, author);
    let ([officer, _], admins) =
        (officers(&mut town), [town.admin_a.clone(), town.admin_b.clone(), town.admin_i.clone()]);
    let [colleague, reviewer, stranger] =
        admins.each_ref().map(|it| register(&mut town.ledger, it, "auditor", KeyKind::P256));
    let _: Value = town.ok(&admins[0], &["identity:NameEmergency", &author.id]);
    let _: Value = town.ok(&admins[1], &["identity:ApproveEmergency", &author.id]);
    let id = random_id();
    let glass = json!({"id": id, "patient": patient.id, "full": true, "reason": "a".repeat(64)});
    let _: Value = town.ok(&author.identity, &["consent:BreakGlass", &glass.to_string()]);
    let counts = |town: &mut Town| {
        [&officer, &reviewer, &colleague, &stranger].map(|who| {
            let page: Page<Value> = town.ok(&who.identity, &["consent:AwaitingReview", "", "1"]);
            assert_eq!(
                page.items.is_empty(),
                page.next.is_empty(),
                "a bookmark names only what was listed"
            );
            page.items.len()
        })
    };
    assert_eq!(counts(&mut town), [1, 1, 0, 0]);
    let _: Value = town.ok(&reviewer.identity, &["consent:ReviewBreakGlass", &id, "justified"]);
    assert_eq!(counts(&mut town), [0; 4]);
}
