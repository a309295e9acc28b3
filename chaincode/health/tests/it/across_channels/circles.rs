//! What the patient decides at home counts in a circle, at the hospital's peer.

use carecord_chaincode::serde_json::{Value, json};
use carecord_health::access::{denials_at_home, key_at_home, still_granted};
use carecord_health::events::RecordAccess;

use super::{
    CIRCLE, HOSPITAL, Network,
    On::{self, Circle, Home},
    admin, id,
};
use crate::town::{Person, add_record, key_registration, new_record, open, opens, terms};

const REFUSED: &str = "CR-CC-030";

/// The network, with a record in the circle that the clerk may read.
struct Claim {
    net: Network,
    patient: Person,
    clerk: Person,
    record: String,
}

impl Claim {
    fn new() -> Self {
        let mut net = Network::new();
        let (patient, clerk, doctor) =
            (net.patient.clone(), net.town.insurer.clone(), net.town.author.clone());
        let (hospital, insurer) = (admin(HOSPITAL), admin("InsurerMSP"));
        let key = |person: &Person| person.identity.caller().key_hash.clone();
        net.ok(Circle, &hospital, &["identity:RegisterOrg", "hospital"]);
        net.ok(Circle, &insurer, &["identity:RegisterOrg", "insurer"]);
        net.ok(Circle, &hospital, &["identity:RegisterPatient", &patient.id, &key(&patient)]);
        net.ok(Circle, &hospital, &["identity:RegisterPractitioner", &doctor.id, &key(&doctor)]);
        net.ok(Circle, &insurer, &["identity:RegisterMember", &clerk.id, &key(&clerk), "insurer"]);
        for person in [&patient, &clerk, &doctor] {
            let registration = key_registration(&person.identity, &person.id, CIRCLE, 1, None);
            net.ok(Circle, person, &["identity:RegisterKey", &registration.to_string()]);
        }
        let record = net.on(Circle, |town| add_record(town, &doctor, &patient.id));
        let mut claim = Self { net, patient, clerk, record };
        claim.permit(&json!({"subject": claim.clerk.id}));
        claim.clerk_reads();
        claim
    }

    fn grant(&mut self, on: On, grantee: &Value, more: &Value) -> Value {
        let grant = terms(&self.net.town, grantee, "HPAYMT", more);
        self.net.ok(on, &self.patient, &["consent:Grant", &grant.to_string()])
    }

    fn permit(&mut self, grantee: &Value) -> Value {
        self.grant(Circle, grantee, &json!({"scope": {"records": [self.record]}}))
    }

    fn clerk_reads(&mut self) {
        assert!(self.net.on(Circle, |town| opens(town, &self.clerk, &self.record, "HPAYMT")));
        let permit = self.net.on(Circle, |town| open(town, &self.clerk, &self.record, "HPAYMT"));
        assert!(self.vault_releases(&permit));
        let list =
            self.net.ok(Circle, &self.clerk, &["records:Browse", &self.patient.id, "HPAYMT"]);
        assert_eq!(list["decision"], "permit");
    }

    fn clerk_is_refused(&mut self) {
        self.net.refused(Circle, &self.clerk, &["records:Open", &self.record, "HPAYMT"], REFUSED);
        self.net.refused(
            Circle,
            &self.clerk,
            &["records:Browse", &self.patient.id, "HPAYMT"],
            REFUSED,
        );
    }

    fn vault_releases(&self, permit: &RecordAccess) -> bool {
        let state = |key: &str| {
            let (on, key) =
                key_at_home(key).map_or_else(|| (Circle, key.to_owned()), |key| (Home, key));
            let stored = self.net.ledgers[on as usize].state().get(&("health".to_owned(), key));
            stored.map(|it| it.value.to_vec())
        };
        let range = |start: &str, end: &str| {
            let rows = self.net.ledgers[Home as usize].state().iter();
            let rows = rows.filter(|((_, key), _)| (start..end).contains(&key.as_str()));
            Some(rows.map(|((_, key), it)| (key.clone(), it.value.to_vec())).collect())
        };
        still_granted(&|key: &str| denials_at_home(key, range).or_else(|| state(key)), permit)
            .is_ok()
    }
}

#[test]
fn a_denial_counts_until_it_is_lifted() {
    let mut it = Claim::new();
    let earlier = it.net.on(Circle, |town| open(town, &it.clerk, &it.record, "HPAYMT"));
    let denial = it.grant(Home, &json!({"org": "InsurerMSP"}), &json!({"effect": "deny"}));
    assert!(!it.vault_releases(&earlier));
    it.clerk_is_refused();
    it.net.ok(Home, &it.patient, &["consent:Revoke", id(&denial)]);
    it.clerk_reads();
    let other = it.net.on(Home, |town| add_record(town, &it.patient, &it.patient.id));
    it.grant(
        Home,
        &json!({"org": "InsurerMSP"}),
        &json!({"effect": "deny", "scope": {"records": [other]}}),
    );
    it.clerk_reads();
}

#[test]
fn an_ending_counts_until_a_new_permit_names_the_person() {
    let mut it = Claim::new();
    let earlier = it.net.on(Circle, |town| open(town, &it.clerk, &it.record, "HPAYMT"));
    assert!(it.vault_releases(&earlier));
    it.net.ok(Home, &it.patient, &["consent:EndAccess", &it.clerk.id]);
    assert!(!it.vault_releases(&earlier));
    let to_all = it.permit(&json!({"org": "InsurerMSP"}));
    it.clerk_is_refused();
    let by_name = it.permit(&json!({"subject": it.clerk.id}));
    it.clerk_reads();
    for permit in [to_all, by_name] {
        it.net.ok(Circle, &it.patient, &["consent:Revoke", id(&permit)]);
    }
    it.clerk_is_refused();
}

#[test]
fn a_permit_that_an_ending_would_void_is_refused() {
    let Claim { mut net, patient, clerk, .. } = Claim::new();
    net.ok(Home, &patient, &["consent:EndAccess", &clerk.id]);
    let permit = terms(&net.town, &json!({"subject": clerk.id}), "HPAYMT", &json!({})).to_string();
    net.now -= 1;
    net.refused(Circle, &patient, &["consent:Grant", &permit], "CR-CC-008");
    net.ok(Circle, &patient, &["consent:Grant", &permit]);
}

#[test]
fn an_ended_doctor_adds_no_record() {
    let Claim { mut net, patient, .. } = Claim::new();
    let doctor = net.town.author.clone();
    net.ok(Home, &patient, &["consent:EndAccess", &doctor.id]);
    net.refused(Circle, &doctor, &["records:Add", &new_record(&patient.id).to_string()], REFUSED);
}

#[test]
fn a_hospital_that_cannot_read_its_home_channel_endorses_no_access() {
    let Claim { mut net, clerk, record, .. } = Claim::new();
    net.on(Circle, |town| {
        town.ledger.other.as_mut().unwrap().other = None;
        let stale = carecord_chaincode::codes::STALE.id;
        town.refused(&clerk.identity, &["records:Open", &record, "HPAYMT"], stale);
    });
}
