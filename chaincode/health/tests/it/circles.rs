//! A circle takes each person's status from the main channel.

use carecord_chaincode::{
    serde_json::{Value, from_value, json},
    test_util::{KeyKind, MemoryLedger, TestIdentity},
};
use carecord_health::{
    access::{MainChannel, still_granted, value_in_circle},
    channels::Channel,
    claims::{
        opening::{Kind, seal},
        outcome::EncounterFacts,
    },
    events::RecordAccess,
    identity::WAIT_SECONDS,
};

use crate::town::{
    PUBLISHED, Person, Town, YEAR, act_for, add_record, appoint, assert_valid, grant_to,
    key_registration, open, opens, random_id, terms,
};
use crate::{cover, money::Bank};

const CIRCLE: &str = "care-circle-0123456789abcdef0123456789abcdef";

/// The circle of hospital A and the insurer, with a record that the clerk may read. `town.ledger` is the circle's.
struct Circle {
    town: Town,
    patient: Person,
    clerk: Person,
    record: String,
    grant: String,
}

impl Circle {
    fn new() -> Self {
        Self::of(Town::new())
    }

    fn of(mut town: Town) -> Self {
        let circle =
            MemoryLedger::new(carecord_health::chaincode()).held_to(&PUBLISHED).named(CIRCLE);
        let main = std::mem::replace(&mut town.ledger, circle);
        town.ledger.other = Some(Box::new(main));
        let (hospital, insurer) = (town.admin_a.clone(), town.admin_i.clone());
        let (patient, clerk) = (town.patient.clone(), town.insurer.clone());
        let _: Value = town.ok(&hospital, &["identity:RegisterOrg", "hospital"]);
        let _: Value = town.ok(&insurer, &["identity:RegisterOrg", "insurer"]);
        let key = |person: &Person| person.identity.caller().key_hash.clone();
        let _: Value =
            town.ok(&hospital, &["identity:RegisterPatient", &patient.id, &key(&patient)]);
        let _: Value =
            town.ok(&insurer, &["identity:RegisterMember", &clerk.id, &key(&clerk), "insurer"]);
        for person in [&patient, &clerk] {
            let registration = key_registration(&person.identity, &person.id, CIRCLE, 1, None);
            let _: Value =
                town.ok(&person.identity, &["identity:RegisterKey", &registration.to_string()]);
        }
        let record = add_record(&mut town, &patient, &patient.id);
        let mut circle = Self { town, patient, clerk, record, grant: String::new() };
        circle.grant = circle.permit(&json!({"subject": circle.clerk.id}));
        assert!(circle.clerk_reads());
        circle
    }

    fn terms(&self, grantee: &Value) -> Value {
        terms(&self.town, grantee, "HPAYMT", &json!({"scope": {"records": [self.record]}}))
    }

    fn permit(&mut self, grantee: &Value) -> String {
        let grant = self.terms(grantee);
        let _: Value = self.town.ok(&self.patient.identity, &["consent:Grant", &grant.to_string()]);
        grant["id"].as_str().unwrap().to_owned()
    }

    /// Does something on the main channel.
    fn on_main<T>(&mut self, work: impl FnOnce(&mut Town) -> T) -> T {
        let main = self.town.ledger.other.take().unwrap();
        let circle = std::mem::replace(&mut self.town.ledger, *main);
        let done = work(&mut self.town);
        let main = std::mem::replace(&mut self.town.ledger, circle);
        self.town.ledger.other = Some(Box::new(main));
        done
    }

    fn call_main(&mut self, who: &TestIdentity, args: &[&str]) {
        let _: Value = self.on_main(|town| town.ok(who, args));
    }

    fn patient_calls_main(&mut self, function: &str, argument: &str) {
        self.call_main(&self.patient.identity.clone(), &[function, argument]);
    }

    fn clerk_reads(&mut self) -> bool {
        opens(&mut self.town, &self.clerk, &self.record, "HPAYMT")
    }

    fn clerks_permit(&mut self) -> RecordAccess {
        open(&mut self.town, &self.clerk, &self.record, "HPAYMT")
    }

    fn clerk_is_refused(&mut self, code: &str) {
        self.town.refused(&self.clerk.identity, &["records:Open", &self.record, "HPAYMT"], code);
    }

    /// Whether a vault would release a key against this permit now.
    fn vault_releases(&self, permit: &RecordAccess) -> bool {
        let value = |ledger: &MemoryLedger, key: &str| {
            ledger.state().get(&("health".to_owned(), key.to_owned())).map(|it| it.value.to_vec())
        };
        let circle = |key: &str| value(&self.town.ledger, key);
        let main = self.town.ledger.other.as_deref();
        let state = &|key: &str| value(main?, key);
        let is_member = &|msp: &str| main.is_some_and(|main| !main.removed.contains(msp));
        let main = main.map(|_| MainChannel { state, is_member });
        still_granted(&|key: &str| value_in_circle(&circle, main.as_ref(), key), permit).is_ok()
    }
}

#[test]
fn a_suspension_on_the_main_channel_counts_for_contract_and_vault_until_it_is_lifted() {
    let mut circle = Circle::new();
    let (registrar, clerk, permit) =
        (circle.town.admin_i.clone(), circle.clerk.id.clone(), circle.clerks_permit());
    assert!(circle.vault_releases(&permit));
    circle.call_main(&registrar, &["identity:Suspend", &clerk]);
    circle.clerk_is_refused("CR-CC-022");
    assert!(!circle.vault_releases(&permit));
    circle.call_main(&registrar, &["identity:Reinstate", &clerk]);
    assert!(circle.clerk_reads());
}

#[test]
fn the_people_and_administrators_of_a_removed_organisation_are_refused() {
    let mut circle = Circle::new();
    let permit = circle.clerks_permit();
    circle.on_main(|town| town.ledger.removed.insert("InsurerMSP".to_owned()));
    circle.clerk_is_refused("CR-CC-022");
    assert!(!circle.vault_releases(&permit));
    let registrar = circle.town.admin_i.clone();
    circle.town.refused(&registrar, &["identity:Suspend", &circle.clerk.id], "CR-CC-021");
    assert!(opens(&mut circle.town, &circle.patient, &circle.record, "PATRQT"));
}

#[test]
fn without_the_main_channel_a_circle_lets_nobody_in() {
    let mut circle = Circle::new();
    let permit = circle.clerks_permit();
    circle.town.ledger.other = None;
    circle.clerk_is_refused("CR-CC-008");
    assert!(!circle.vault_releases(&permit));
}

#[test]
fn a_denial_on_the_main_channel_counts_in_the_circle_while_it_lasts() {
    let mut circle = Circle::new();
    let (group, permit) = (random_id(), circle.clerks_permit());
    circle.call_main(
        &circle.patient.identity.clone(),
        &["consent:Link", &group, &circle.clerk.id.clone()],
    );
    for grantee in
        [json!({"subject": circle.clerk.id}), json!({"org": "InsurerMSP"}), json!({"group": group})]
    {
        let denial = terms(&circle.town, &grantee, "HPAYMT", &json!({"effect": "deny"}));
        circle.patient_calls_main("consent:Grant", &denial.to_string());
        assert!(!circle.clerk_reads(), "{grantee}");
        assert!(!circle.vault_releases(&permit));
        let recipients: Vec<Value> =
            circle.town.ok(&circle.patient.identity, &["consent:RecipientsOf", &circle.record]);
        assert_eq!(recipients.len(), 1);
        circle.patient_calls_main("consent:Revoke", denial["id"].as_str().unwrap());
        assert!(circle.clerk_reads(), "{grantee}");
    }
}

#[test]
fn a_grant_is_revoked_from_the_main_channel_and_only_by_its_patient() {
    let mut circle = Circle::new();
    let (grant, stranger) = (circle.grant.clone(), circle.town.other_patient.identity.clone());
    circle.call_main(&stranger, &["consent:RevokeInCircles", &grant]);
    let permit = circle.clerks_permit();
    assert!(circle.vault_releases(&permit));
    circle.patient_calls_main("consent:RevokeInCircles", &grant);
    assert!(!circle.clerk_reads());
    assert!(!circle.vault_releases(&permit));
    let listed: Value = circle.town.ok(&circle.patient.identity, &["consent:ListMine", "", "10"]);
    assert!(listed["items"][0]["revoked"].is_i64());
    circle.permit(&json!({"subject": circle.clerk.id}));
    assert!(circle.clerk_reads());
}

#[test]
fn an_ending_on_the_main_channel_counts_until_a_new_permit_in_the_circle_and_again_the_second_time()
{
    let mut circle = Circle::new();
    let (patient, clerk) = (circle.patient.clone(), circle.clerk.id.clone());
    let to_insurer = circle.permit(&json!({"org": "InsurerMSP"}));
    for _ in 0..2 {
        circle.patient_calls_main("consent:EndAccess", &clerk);
        assert!(!circle.clerk_reads());
        circle.permit(&json!({"subject": clerk}));
        assert!(circle.clerk_reads());
    }
    let _: Value = circle.town.ok(&patient.identity, &["consent:Revoke", &to_insurer]);
    circle.patient_calls_main("consent:EndAccess", &clerk);
    circle.on_main(|town| grant_to(town, &patient, &clerk, "HPAYMT"));
    assert!(!circle.clerk_reads(), "a permit on the main channel revives none in the circle");
    let last = circle.permit(&json!({"subject": clerk}));
    let _: Value = circle.town.ok(&patient.identity, &["consent:Revoke", &last]);
    assert!(!circle.clerk_reads(), "nor does one in the circle");
}

#[test]
fn after_a_recovery_the_new_key_acts_in_the_circle_and_the_lost_one_does_not() {
    let mut circle = Circle::new();
    let (lost, new) = (
        circle.patient.clone(),
        TestIdentity::with("HospitalAMSP", Some("patient"), KeyKind::P256),
    );
    let permit = open(&mut circle.town, &lost, &circle.record, "PATRQT");
    circle.on_main(|town| recover(town, &lost, &new));
    circle.town.refused(&lost.identity, &["records:Open", &circle.record, "PATRQT"], "CR-CC-022");
    assert!(!circle.vault_releases(&permit));
    let _: Value = circle.town.ok(&new, &["consent:Revoke", &circle.grant]);
    assert!(!circle.clerk_reads());

    let returned = Person { identity: new, id: lost.id };
    assert!(
        !opens(&mut circle.town, &returned, &circle.record, "PATRQT"),
        "nothing goes to the lost encryption key"
    );
    let next = next_key(&mut circle.town, &returned, CIRCLE);
    let _: Value = circle.town.ok(&returned.identity, &["identity:RotateKey", &next]);
    let permit = open(&mut circle.town, &returned, &circle.record, "PATRQT");
    assert!(circle.vault_releases(&permit));
}

fn recover(town: &mut Town, patient: &Person, new: &TestIdentity) {
    let (contacts, key) = ([town.author.clone(), town.doctor.clone()], &new.caller().key_hash);
    let named = json!({"contacts": [contacts[0].id, contacts[1].id], "needed": 2}).to_string();
    let _: Value = town.ok(&patient.identity, &["identity:SetRecovery", &named]);
    let _: Value = town.ok(&town.admin_a.clone(), &["identity:StartRecovery", &patient.id, key]);
    for contact in &contacts {
        let _: Value = town.ok(&contact.identity, &["identity:VoteRecovery", &patient.id, key]);
    }
    let _: Value = town.ok(&town.admin_b.clone(), &["identity:ApproveRecovery", &patient.id, key]);
    town.ledger.now += WAIT_SECONDS;
    let next = next_key(town, &Person { identity: new.clone(), id: patient.id.clone() }, "care");
    let _: Value = town.ok(new, &["identity:FinishRecovery", &patient.id, &next]);
}

fn next_key(town: &mut Town, person: &Person, channel: &str) -> String {
    let known: Value = town.ok(&town.admin_a.clone(), &["identity:Get", &person.id]);
    let kid = known["encryptionKey"]["registration"]["kid"].as_str();
    key_registration(&person.identity, &person.id, channel, 2, kid).to_string()
}

#[test]
fn a_guardian_of_the_main_channel_acts_in_the_circle_and_their_permits_there_end_with_the_guardianship()
 {
    let mut circle = Circle::new();
    let (guardian, ward) = (circle.town.other_patient.clone(), circle.patient.clone());
    circle.on_main(|town| appoint(town, &guardian, &ward));
    act_for(&mut circle.town, &guardian, &ward, "consent:Revoke", &circle.grant);
    assert!(!circle.clerk_reads());
    let grant = circle.terms(&json!({"subject": circle.clerk.id}));
    act_for(&mut circle.town, &guardian, &ward, "consent:Grant", &grant.to_string());
    assert!(circle.clerk_reads());

    circle
        .call_main(&circle.town.admin_a.clone(), &["identity:EndGuardian", &ward.id, &guardian.id]);
    assert!(!circle.clerk_reads());
    let call = json!({"function": "consent:ListMine", "args": ["", "10"]}).to_string();
    circle.town.refused(&guardian.identity, &["identity:ActFor", &ward.id, &call], "CR-CC-030");
    circle.on_main(|town| appoint(town, &guardian, &ward));
    assert!(!circle.clerk_reads(), "a second guardianship revives nothing of the first");
}

#[test]
fn a_mandate_of_the_main_channel_shows_the_circles_audit_log_until_it_or_its_auditor_is_ended() {
    let mut circle = Circle::new();
    let (auditor, registrar, id) =
        (circle.town.auditor.clone(), circle.town.admin_a.clone(), random_id());
    let mandate = json!({"id": id, "auditor": auditor.id, "purpose": "HOPERAT", "since": 0,
                         "until": circle.town.ledger.now + YEAR});
    circle.patient_calls_main("audit:Mandate", &mandate.to_string());
    let list = ["audit:ListForAuditor", &id, "", "100"];
    let log: Value = circle.town.ok(&auditor.identity, &list);
    assert!(
        log["items"]
            .as_array()
            .unwrap()
            .iter()
            .any(|it| it["act"] == "open" && it["actor"] == circle.clerk.id)
    );
    circle.call_main(&registrar, &["identity:Suspend", &auditor.id]);
    circle.town.refused(&auditor.identity, &list, "CR-CC-022");
    circle.call_main(&registrar, &["identity:Reinstate", &auditor.id]);
    circle.patient_calls_main("audit:EndMandate", &id);
    circle.town.refused(&auditor.identity, &list, "CR-CC-030");
}

#[test]
fn a_patients_own_calls_do_not_depend_on_her_revocations_on_the_main_channel() {
    let mut circle = Circle::new();
    let before = open(&mut circle.town, &circle.patient, &circle.record, "PATRQT");
    circle.patient_calls_main("consent:RevokeInCircles", &random_id());
    // The peer of a removed insurer never gets that block, and has to endorse the same answer.
    assert_eq!(open(&mut circle.town, &circle.patient, &circle.record, "PATRQT"), before);
    assert!(circle.vault_releases(&before));
}

#[test]
fn an_ending_on_the_main_channel_stops_mandates_and_requests_in_the_circle() {
    let mut circle = Circle::new();
    let (auditor, registrar) = (circle.town.auditor.clone(), circle.town.admin_a.clone());
    let (key, until) = (auditor.identity.caller().key_hash.clone(), circle.town.ledger.now + YEAR);
    let _: Value =
        circle.town.ok(&registrar, &["identity:RegisterMember", &auditor.id, &key, "auditor"]);
    let mandate = |id: &str| {
        json!({"id": id, "auditor": auditor.id, "purpose": "HOPERAT", "since": 0, "until": until})
            .to_string()
    };
    let (on_main, here, patient) = (random_id(), random_id(), circle.patient.clone());
    circle.patient_calls_main("audit:Mandate", &mandate(&on_main));
    let _: Value = circle.town.ok(&patient.identity, &["audit:Mandate", &mandate(&here)]);
    circle.patient_calls_main("consent:EndAccess", &auditor.id);
    for id in [on_main, here] {
        circle.town.refused(
            &auditor.identity,
            &["audit:ListForAuditor", &id, "", "10"],
            "CR-CC-030",
        );
    }
    circle.town.refused(&patient.identity, &["audit:Mandate", &mandate(&random_id())], "CR-CC-050");

    let clerk = circle.clerk.clone();
    circle.patient_calls_main("consent:EndAccess", &clerk.id);
    let request = json!({"id": random_id(), "patient": patient.id, "verbs": ["read"],
                         "purposes": ["HPAYMT"], "until": until});
    circle.town.refused(&clerk.identity, &["consent:Request", &request.to_string()], "CR-CC-030");
}

#[test]
fn a_claims_flags_count_the_meter_and_the_encounters_of_the_main_channel() {
    let Bank { town, admin_a, patient, insurer, .. } = Bank::with(10_000);
    let mut circle = Circle::of(Town { admin_a, patient, insurer, ..town });
    let (doctor, patient, clerk) =
        (circle.town.author.clone(), circle.patient.clone(), circle.clerk.clone());
    let new = json!({"payee": doctor.id, "mode": "uni", "currency": "CARE", "rate": "1",
        "depositPayer": "30", "depositPayee": "0", "expires": circle.town.ledger.now + 86_400});
    let paid: Channel =
        circle.on_main(|it| it.ok(&patient.identity, &["channels:Open", &new.to_string()]));
    let invoice =
        json!({"hash": "e".repeat(64), "meterSeconds": 600, "extras": "0", "total": "10"});
    circle
        .call_main(&doctor.identity, &["channels:Invoice", paid.id.as_str(), &invoice.to_string()]);
    let facts = json!({"salt": random_id(), "practitioner": doctor.id, "patient": patient.id,
        "from": 1_699_900_000, "until": 1_699_901_800, "channel": paid.id});
    let facts: EncounterFacts = from_value(facts).unwrap();
    let ((bytes, sealed), [own, other]) =
        (seal(Kind::Encounter, &facts).unwrap(), [random_id(), random_id()]);
    circle.call_main(
        &doctor.identity,
        &["claims:SignEncounter", &other, &patient.id, sealed.as_str()],
    );

    let (town, key) = (&mut circle.town, doctor.identity.caller().key_hash.clone());
    let _: Value =
        town.ok(&town.admin_a.clone(), &["identity:RegisterPractitioner", &doctor.id, &key]);
    let _: Value =
        town.ok(&doctor.identity, &["claims:SignEncounter", &own, &patient.id, sealed.as_str()]);
    let plan = cover::cover(town, &clerk, &patient, cover::terms(), vec![]);
    for (minutes, flags) in
        [(10, json!(["unsigned", "overlap"])), (11, json!(["unsigned", "meter", "overlap"]))]
    {
        let mut lines = cover::lines(&[(&cover::id(), 100)]);
        (lines.lines[0].minutes, lines.encounter) = (minutes, Some(facts.clone()));
        let (mut new, held) = plan.draft(town, &doctor, &patient, lines);
        new["encounter"] = json!(own);
        assert_valid(&town.submit_with(
            &doctor.identity,
            &["claims:Submit", &new.to_string()],
            &plan.submission(&held.bytes),
        ));
        town.ledger.transient = cover::fields([("claim", &held.bytes), ("other", &bytes)]);
        let claim: Value =
            town.ok(&clerk.identity, &["claims:ReportOverlap", held.id.as_str(), &other]);
        town.ledger.transient.clear();
        assert_eq!(claim["flags"], flags);
    }
}
