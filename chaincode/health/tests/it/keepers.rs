//! Who keeps the wraps of a record's data key, who may store them, and what custodians go by in an emergency.

use carecord_chaincode::{
    serde_json::{self, Value, json},
    test_util::TestIdentity,
};
use carecord_health::{
    access::{
        self, Committed, NotGranted, Passing, Ranged, emergency_granted, is_custodian, is_stale,
        may_pass_on, share_kept,
    },
    consent::{Grant, Recipient, Referral, SECONDS},
    identity::Custodian,
    ids::{Id, KeyHash, Kid, MspId},
    keys::custodian_id,
    model::Record,
};

use crate::{
    people,
    town::{
        Person, Town, YEAR, add_record, assert_valid, grant_to, key_registration, new_record,
        nobody, random_bytes, random_id,
    },
};

const ORGS: [&str; 4] = ["HospitalAMSP", "HospitalBMSP", "InsurerMSP", "ResearchMSP"];

pub(crate) struct State<'a>(pub(crate) &'a Town);

impl Committed for State<'_> {
    fn value(&self, key: &str) -> Option<Vec<u8>> {
        let key = ("health".to_owned(), key.to_owned());
        self.0.ledger.state().get(&key).map(|value| value.value.to_vec())
    }
}

impl Ranged for State<'_> {
    fn range(&self, start: &str, end: &str) -> Option<Vec<(String, Vec<u8>)>> {
        let [start, end] = [start, end].map(|key| ("health".to_owned(), key.to_owned()));
        let rows = self.0.ledger.state().range(start..end);
        Some(rows.map(|((_, key), value)| (key.clone(), value.value.to_vec())).collect())
    }
}

fn id(text: &str) -> Id {
    Id::new(text).unwrap()
}

fn hash(person: &Person) -> KeyHash {
    KeyHash::new(person.identity.caller().key_hash.clone()).unwrap()
}

/// Registers the key of an organisation's vault; answers its id.
fn register_custodian(town: &mut Town, admin: &TestIdentity, seq: u64, last: Option<&str>) -> Kid {
    let owner = custodian_id(&MspId::new(admin.caller().msp_id.clone()).unwrap());
    let key = key_registration(admin, owner.as_str(), "care", seq, last);
    let _: Value = town.ok(admin, &["identity:RegisterCustodian", &key.to_string()]);
    Kid::new(key["kid"].as_str().unwrap()).unwrap()
}

#[test]
fn three_organisations_keep_a_records_wraps_the_authors_first_and_for_good() {
    let mut town = Town::new();
    people!(town: patient, author);
    let mut seconds = std::collections::BTreeSet::new();
    for _ in 0..20 {
        let new = new_record(&patient.id);
        let record: Record = town.ok(&author.identity, &["records:Add", &new.to_string()]);
        assert_eq!(record.keepers.len(), 3);
        assert_eq!(record.keepers[0].as_str(), "HospitalAMSP");
        let mut shares: Vec<_> = ORGS
            .iter()
            .map(|org| share_kept(&State(&town), &record.id, &MspId::new(*org).unwrap()))
            .collect();
        shares.sort();
        assert_eq!(shares, [None, Some(1), Some(2), Some(3)]);
        seconds.insert(record.keepers[1].clone());

        let mut next = new_record(&patient.id);
        let body = next.as_object_mut().unwrap();
        body.remove("patient");
        body.insert("id".into(), json!(record.id));
        body.insert("version".into(), json!(2));
        let later: Record = town.ok(&author.identity, &["records:AddVersion", &next.to_string()]);
        assert_eq!(later.keepers, record.keepers);
    }
    assert!(seconds.len() > 1, "the others differ from record to record: {seconds:?}");
}

#[test]
fn a_sender_stores_wraps_for_whom_they_refer_to_and_for_nothing_else() {
    let mut town = Town::new();
    people!(town: patient, author, doctor, other_doctor);
    let admitted = id(&add_record(&mut town, &author, &patient.id));
    let left_out = id(&add_record(&mut town, &author, &patient.id));
    let given = random_id();
    let until = town.ledger.now + YEAR;
    let grant = json!({"id": given, "grantee": {"subject": doctor.id}, "verbs": ["read", "forward"],
        "purposes": ["TREAT"], "until": until, "delegate": 1});
    let _: Grant = town.ok(&patient.identity, &["consent:Grant", &grant.to_string()]);
    let referral = json!({"id": random_id(), "grant": given, "to": other_doctor.id, "verbs": ["read"],
        "purposes": ["TREAT"], "scope": {"records": [admitted]}, "until": until - 1});
    let made = id(referral["id"].as_str().unwrap());

    let may = |town: &Town, record: &Id, to: &Person, by: &Person, now: i64| {
        let state = State(town);
        let data_key = |record: &Id| -> Id {
            let rows = town.ledger.state().iter();
            let row = rows.map(|(_, value)| serde_json::from_slice::<Record>(&value.value));
            row.flatten().find(|row| row.id == *record).unwrap().data_key
        };
        let (to, data_key) = (id(&to.id), data_key(record));
        let passing = Passing { referral: &made, record, data_key: &data_key, to: &to, now };
        may_pass_on(&state, &passing, &hash(by))
    };
    let now = town.ledger.now;
    assert!(!may(&town, &admitted, &other_doctor, &doctor, now), "before there is a referral");
    let _: Referral = town.ok(&doctor.identity, &["consent:Refer", &referral.to_string()]);
    let accept = ["consent:AcceptReferral", made.as_str()];
    for accepted in [false, true] {
        if accepted {
            let _: Grant = town.ok(&other_doctor.identity, &accept);
        }
        assert!(may(&town, &admitted, &other_doctor, &doctor, now), "{accepted}");
        assert!(!may(&town, &left_out, &other_doctor, &doctor, now), "a record out of its scope");
        assert!(!may(&town, &admitted, &author, &doctor, now), "for somebody else");
        assert!(!may(&town, &admitted, &other_doctor, &other_doctor, now), "by somebody else");
        assert!(!may(&town, &admitted, &other_doctor, &author, now), "by somebody else");
        assert!(!may(&town, &admitted, &other_doctor, &doctor, until - 1), "after its end");
    }
    let _: Value = town.ok(&patient.identity, &["consent:Revoke", &given]);
    assert!(!may(&town, &admitted, &other_doctor, &doctor, now), "after the first grant ended");
}

#[test]
fn a_wrap_is_stale_once_all_that_let_its_reader_read_is_over_and_not_before_the_ledger_tells() {
    let mut town = Town::new();
    people!(town: patient, author, doctor, other_doctor);
    let record = id(&add_record(&mut town, &author, &patient.id));
    let stale = |town: &Town, who: &Person, later: i64| {
        let state = State(town);
        let own = MspId::new("HospitalAMSP").unwrap();
        let kid = Kid::new("0".repeat(32)).unwrap();
        is_stale(&state, &record, (&id(&who.id), &kid), &own, town.ledger.now + later)
    };
    assert!(!stale(&town, &doctor, 0), "no grant is known: this ledger may be behind");
    let first = grant_to(&mut town, &patient, &doctor.id, "TREAT");
    assert!(!stale(&town, &doctor, YEAR - 1) && stale(&town, &doctor, YEAR));
    let second = grant_to(&mut town, &patient, &doctor.id, "HOPERAT");
    let _: Value = town.ok(&patient.identity, &["consent:Revoke", &first]);
    assert!(!stale(&town, &doctor, 0), "the other grant holds");
    let _: Value = town.ok(&patient.identity, &["consent:Revoke", &second]);
    assert!(stale(&town, &doctor, 0));
    assert!(!stale(&town, &patient, 10 * YEAR), "the owner's is not while there is a record");
    assert!(!stale(&town, &other_doctor, 0));
    let _: Value = town.ok(&patient.identity, &["records:Erase", record.as_str()]);
    assert!(stale(&town, &patient, 0) && stale(&town, &other_doctor, 0));
}

#[test]
fn an_owner_and_an_author_are_told_for_whom_to_wrap_a_record_that_is_there() {
    let mut town = Town::new();
    people!(town: patient, author, doctor, other_doctor);
    let record = add_record(&mut town, &author, &patient.id);
    let other = add_record(&mut town, &author, &patient.id);
    let of_one = json!({"id": random_id(), "grantee": {"subject": doctor.id}, "verbs": ["read"],
        "purposes": ["TREAT"], "scope": {"records": [record]}, "until": town.ledger.now + YEAR});
    let _: Grant = town.ok(&patient.identity, &["consent:Grant", &of_one.to_string()]);
    let mut readers = |who: &Person, record: &str| -> Vec<String> {
        let list: Vec<Recipient> = town.ok(&who.identity, &["consent:RecipientsOf", record]);
        list.iter().map(|one| one.subject.to_string()).collect()
    };
    let mut both = vec![patient.id.clone(), doctor.id.clone()];
    both.sort();
    assert_eq!(readers(&patient, &record), both);
    assert_eq!(readers(&author, &record), both);
    assert_eq!(readers(&patient, &other), std::slice::from_ref(&patient.id));
    for function in ["consent:RecipientsOf", "consent:Custodians"] {
        town.refused(&other_doctor.identity, &[function, &record], "CR-CC-030");
        town.refused(&doctor.identity, &[function, &record], "CR-CC-030");
    }
}

#[test]
fn an_organisation_registers_the_key_of_its_own_vault_only() {
    let mut town = Town::new();
    people!(town: patient, author, auditor);
    let [admin_a, admin_b] =
        [&mut town.admin_a, &mut town.admin_b].map(|a| std::mem::replace(a, nobody().identity));
    let own = MspId::new("HospitalAMSP").unwrap();
    let foreign = key_registration(&admin_b, custodian_id(&own).as_str(), "care", 1, None);
    let call = ["identity:RegisterCustodian", &foreign.to_string()];
    town.refused(&admin_b, &call, "CR-CC-070");
    town.refused(&admin_a, &call, "CR-CC-070");
    town.refused(&auditor.identity, &call, "CR-CC-020");
    let first = register_custodian(&mut town, &admin_a, 1, None);
    let again = key_registration(&admin_a, custodian_id(&own).as_str(), "care", 1, None);
    town.refused(&admin_a, &["identity:RegisterCustodian", &again.to_string()], "CR-CC-050");
    let second = register_custodian(&mut town, &admin_a, 2, Some(first.as_str()));

    let record = id(&add_record(&mut town, &author, &patient.id));
    let owner = custodian_id(&own);
    let other = MspId::new("HospitalBMSP").unwrap();
    let state = State(&town);
    assert!(is_custodian(&state, &record, &own, (&owner, &second)));
    assert!(!is_custodian(&state, &record, &own, (&owner, &first)), "a key of before");
    assert!(!is_custodian(&state, &record, &other, (&owner, &second)), "at another vault");
    assert!(!is_custodian(&state, &record, &own, (&id(&patient.id), &second)));
}

#[test]
fn a_patient_who_forbids_emergencies_has_no_custodians() {
    let mut town = Town::new();
    people!(town: patient, author);
    let [admin_a, admin_b, admin_i] = [&mut town.admin_a, &mut town.admin_b, &mut town.admin_i]
        .map(|a| std::mem::replace(a, nobody().identity));
    let mut keys = Vec::new();
    for admin in [&admin_a, &admin_b, &admin_i] {
        keys.push((admin.caller().msp_id.clone(), register_custodian(&mut town, admin, 1, None)));
    }
    let new = new_record(&patient.id);
    let ask = ["consent:CustodiansFor", &patient.id, "[]", new["id"].as_str().unwrap()];
    let before: Vec<Custodian> = town.ok(&author.identity, &ask);
    let record: Record = town.ok(&author.identity, &["records:Add", &new.to_string()]);
    let custodians = |town: &mut Town| -> Vec<Custodian> {
        town.ok(&author.identity, &["consent:Custodians", record.id.as_str()])
    };
    let all = custodians(&mut town);
    assert_eq!(before, all);
    assert!(all.len() >= 2, "one organisation has no key");
    for custodian in &all {
        assert_eq!(record.keepers[custodian.share as usize - 1], custodian.org);
    }
    let kept = |town: &Town| {
        let kept = keys.iter().filter(|(org, kid)| {
            let org = MspId::new(org.clone()).unwrap();
            is_custodian(&State(town), &record.id, &org, (&custodian_id(&org), kid))
        });
        kept.count()
    };
    assert_eq!(kept(&town), 3);
    let forbid = json!({"mode": "forbid", "summary": []}).to_string();
    let _: Value = town.ok(&patient.identity, &["consent:SetEmergency", &forbid]);
    assert!(custodians(&mut town).is_empty());
    assert!(town.ok::<Vec<Custodian>>(&author.identity, &ask).is_empty());
    assert_eq!(kept(&town), 0);
}

/// An emergency access that custodians would serve.
struct Broken {
    town: Town,
    admin: TestIdentity,
    patient: Person,
    doctor: Person,
    auditor: Person,
    record: String,
    emergency: String,
}

fn broken() -> Broken {
    let mut town = Town::new();
    people!(town: patient, author, doctor, auditor);
    let admin = std::mem::replace(&mut town.admin_a, nobody().identity);
    let admin_b = std::mem::replace(&mut town.admin_b, nobody().identity);
    let record = add_record(&mut town, &author, &patient.id);
    let _: Value = town.ok(&admin_b, &["identity:NameEmergency", &doctor.id]);
    let _: Value = town.ok(&admin, &["identity:ApproveEmergency", &doctor.id]);
    let emergency = random_id();
    let glass = json!({"id": emergency, "patient": patient.id, "full": true,
        "reason": hex::encode(random_bytes::<32>())});
    let _: Grant = town.ok(&doctor.identity, &["consent:BreakGlass", &glass.to_string()]);
    Broken { town, admin, patient, doctor, auditor, record, emergency }
}

impl Broken {
    /// The doctor's access for a purpose, and what a custodian says to it `later` seconds afterwards.
    fn opens(&mut self, purpose: &str, later: i64) -> Result<Vec<u8>, NotGranted> {
        let args = ["records:Open", &self.record, purpose];
        let done = self.town.ledger.submit("health", &self.doctor.identity, &args);
        assert_valid(&done);
        let evidence = serde_json::from_slice(&done.event.unwrap().1).unwrap();
        let now = self.town.ledger.now + later;
        emergency_granted(&State(&self.town), &done.tx_id, &evidence, now)
    }
}

#[test]
fn custodians_go_by_an_emergency_that_holds_and_by_no_other_permit() {
    let mut broken = broken();
    assert_eq!(broken.opens("ETREAT", 0).unwrap().len(), 32);
    assert!(broken.opens("ETREAT", SECONDS - 1).is_ok());
    assert_eq!(broken.opens("ETREAT", SECONDS), Err(NotGranted::NoEmergency));
    // An ordinary consent opens the record, but not by the custodians.
    let Broken { town, patient, doctor, .. } = &mut broken;
    grant_to(town, patient, &doctor.id, "TREAT");
    assert_eq!(broken.opens("TREAT", 0), Err(NotGranted::NoEmergency));
}

#[test]
fn custodians_stop_with_a_revocation_a_review_or_the_end_of_the_right() {
    type Act = fn(&mut Broken);
    let acts: [(&str, Act); 3] = [
        ("revoked", |b| {
            let _: Value = b.town.ok(&b.patient.identity, &["consent:Revoke", &b.emergency]);
        }),
        ("reviewed", |b| {
            let args = ["consent:ReviewBreakGlass", &b.emergency, "unjustified"];
            let _: Value = b.town.ok(&b.auditor.identity, &args);
        }),
        ("right ended", |b| {
            let _: Value = b.town.ok(&b.admin, &["identity:EndEmergency", &b.doctor.id]);
        }),
    ];
    for (name, act) in acts {
        let mut broken = broken();
        assert!(broken.opens("ETREAT", 0).is_ok());
        act(&mut broken);
        assert_eq!(broken.opens("ETREAT", 0), Err(NotGranted::NoEmergency), "{name}");
    }
}

#[test]
fn only_auditors_and_regulators_see_refusals() {
    let mut town = Town::new();
    people!(town: patient, author, auditor);
    let may = |person: &Person| access::is_auditor(&State(&town), &hash(person));
    assert!(may(&auditor) && !may(&author) && !may(&patient));
}

#[test]
fn a_record_is_endangered_only_by_the_removal_that_leaves_one_holder() {
    let mut town = Town::new();
    people!(town: patient);
    let record: Record =
        town.ok(&patient.identity, &["records:Add", &new_record(&patient.id).to_string()]);
    let (admin, holders) = (town.admin_a.clone(), &record.keepers);
    let endangered = |town: &mut Town, leaving: &[MspId]| {
        town.ok::<Value>(&admin, &["records:Endangered", &json!(leaving).to_string(), ""])["items"]
            .take()
    };
    assert_eq!(endangered(&mut town, &holders[2..]), json!([]));
    assert_eq!(endangered(&mut town, &holders[1..]), json!(["HospitalAMSP"]));
    town.ledger.removed.insert(holders[1].to_string());
    assert_eq!(endangered(&mut town, &holders[2..]), json!(["HospitalAMSP"]));
    town.ledger.removed.insert(holders[2].to_string());
    assert_eq!(endangered(&mut town, &holders[..1]), json!([]));
}
