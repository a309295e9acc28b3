//! Lost keys: nobody alone gives a patient's pseudonym to another key.

use carecord_chaincode::{
    serde_json::{Value, json},
    test_util::{KeyKind, TestIdentity},
};
use carecord_health::{
    access::{NotGranted, may_store, still_granted},
    identity::WAIT_SECONDS,
    ids::KeyHash,
    keys::EncryptionKey,
    model::Subject,
    vocabulary::Decision,
};

use crate::{
    people,
    town::{Person, Town, add_record, appoint, key_registration, open, random_bytes, random_id},
};

/// A patient who named three contacts, two of whom have to agree, and a certificate with a new key.
struct Lost {
    town: Town,
    admin_a: TestIdentity,
    admin_b: TestIdentity,
    patient: Person,
    contacts: [Person; 3],
    new: TestIdentity,
}

fn lost() -> Lost {
    let mut town = Town::new();
    people!(town: patient, author, doctor, other_patient);
    let contacts = [author, doctor, other_patient];
    let named = contacts.each_ref().map(|c| c.id.clone());
    let named = json!({"contacts": named, "needed": 2}).to_string();
    let _: Value = town.ok(&patient.identity, &["identity:SetRecovery", &named]);
    let admin_a = town.admin_a.clone();
    let admin_b = town.admin_b.clone();
    let new = TestIdentity::with("HospitalAMSP", Some("patient"), KeyKind::P256);
    Lost { town, admin_a, admin_b, patient, contacts, new }
}

impl Lost {
    fn key(&self) -> String {
        self.new.caller().key_hash.clone()
    }

    fn call(&mut self, who: &TestIdentity, function: &str) {
        let args = [function, &self.patient.id, &self.key()];
        let _: Value = self.town.ok(who, &args);
    }

    fn refused(&mut self, who: &TestIdentity, function: &str, code: &str) {
        let args = [function, &self.patient.id, &self.key()];
        self.town.refused(who, &args, code);
    }

    /// Everything but the wait: started, two votes, approved.
    fn agreed(&mut self) {
        let admin_a = self.admin_a.clone();
        let admin_b = self.admin_b.clone();
        let [one, two, _] = self.contacts.clone();
        self.call(&admin_a, "identity:StartRecovery");
        self.call(&one.identity, "identity:VoteRecovery");
        self.call(&two.identity, "identity:VoteRecovery");
        self.call(&admin_b, "identity:ApproveRecovery");
    }

    fn finish(&mut self) -> [String; 3] {
        let me: Value = self.town.ok(&self.admin_b, &["identity:Get", &self.patient.id]);
        let kid = me["encryptionKey"]["registration"]["kid"].as_str();
        let next = key_registration(&self.new, &self.patient.id, "care", 2, kid);
        ["identity:FinishRecovery".to_owned(), self.patient.id.clone(), next.to_string()]
    }

    fn cannot_finish(&mut self, code: &str) {
        let args = self.finish();
        let new = self.new.clone();
        self.town.refused(&new, &args.each_ref().map(String::as_str), code);
    }
}

#[test]
fn after_votes_approval_and_the_wait_the_new_key_is_the_patient_and_the_old_one_nobody() {
    let mut lost = lost();
    let author = lost.contacts[0].clone();
    let record = add_record(&mut lost.town, &author, &lost.patient.id);
    let before = open(&mut lost.town, &lost.patient, &record, "PATRQT");
    lost.agreed();
    lost.town.ledger.now += WAIT_SECONDS;
    let args = lost.finish();
    let done = lost.town.ledger.submit("health", &lost.new, &args);
    crate::town::assert_valid(&done);
    assert_eq!(done.event.unwrap().0, "RewrapNeeded");
    let Lost { town, patient, new, .. } = &mut lost;
    let me: Subject = town.ok(new, &["identity:Me"]);
    assert_eq!(me.id.as_str(), patient.id);
    town.refused(&patient.identity, &["identity:Me"], "CR-CC-022");
    // The chain shows the recovery, and that the lost key counts no more.
    let chain: Vec<EncryptionKey> = town.ok(new, &["identity:Keys", &patient.id]);
    let old = KeyHash::new(patient.identity.caller().key_hash.clone()).unwrap();
    assert_eq!(chain[1].recovered_from.as_ref(), Some(&old));
    assert!(chain[0].revoked.is_some() && chain[0].recovered_from.is_none());
    let moved = Person { identity: new.clone(), id: patient.id.clone() };
    assert_eq!(open(town, &moved, &record, "PATRQT").decision, Decision::Permit);
    // A vault releases nothing to the old key, not even for what it opened before.
    let state = town.ledger.state();
    let state =
        |key: &str| state.get(&("health".to_owned(), key.to_owned())).map(|v| v.value.to_vec());
    assert_eq!(still_granted(&state, &before), Err(NotGranted::Withdrawn));
    assert!(!may_store(&state, &old));
}

#[test]
fn a_recovery_with_too_few_votes_without_approval_or_before_its_time_changes_nothing() {
    let mut lost = lost();
    let admin_a = lost.admin_a.clone();
    let admin_b = lost.admin_b.clone();
    let [one, two, _] = lost.contacts.clone();
    lost.refused(&admin_b, "identity:StartRecovery", "CR-CC-023");
    lost.call(&admin_a, "identity:StartRecovery");
    lost.town.ledger.now += WAIT_SECONDS - 1;
    lost.cannot_finish("CR-CC-055");
    lost.call(&one.identity, "identity:VoteRecovery");
    lost.refused(&one.identity, "identity:VoteRecovery", "CR-CC-050");
    lost.cannot_finish("CR-CC-055");
    lost.call(&two.identity, "identity:VoteRecovery");
    lost.cannot_finish("CR-CC-055");
    lost.refused(&admin_a, "identity:ApproveRecovery", "CR-CC-023");
    lost.call(&admin_b, "identity:ApproveRecovery");
    lost.cannot_finish("CR-CC-055");
    lost.town.ledger.now += 1;
    let args = lost.finish();
    crate::town::assert_valid(&lost.town.ledger.submit("health", &lost.new, &args));
}

#[test]
fn the_old_key_vetoes_until_the_end_and_a_new_start_begins_at_nothing() {
    let mut lost = lost();
    lost.agreed();
    lost.town.ledger.now += WAIT_SECONDS;
    let _: Value = lost.town.ok(&lost.patient.identity, &["identity:VetoRecovery"]);
    lost.cannot_finish("CR-CC-030");
    let admin_a = lost.admin_a.clone();
    lost.call(&admin_a, "identity:StartRecovery");
    lost.town.ledger.now += WAIT_SECONDS;
    lost.cannot_finish("CR-CC-055");
}

#[test]
fn a_suspension_does_not_take_the_veto_away() {
    let mut lost = lost();
    lost.agreed();
    let Lost { town, admin_a, patient, .. } = &mut lost;
    let _: Value = town.ok(admin_a, &["identity:Suspend", &patient.id]);
    town.ledger.now += WAIT_SECONDS;
    let _: Value = town.ok(admin_a, &["identity:Reinstate", &patient.id]);
    lost.cannot_finish("CR-CC-030");
}

#[test]
fn votes_of_strangers_and_for_other_keys_do_not_count() {
    let mut lost = lost();
    let admin_a = lost.admin_a.clone();
    let stranger = lost.town.other_doctor.clone();
    lost.call(&admin_a, "identity:StartRecovery");
    lost.refused(&stranger.identity, "identity:VoteRecovery", "CR-CC-030");
    lost.refused(&lost.patient.identity.clone(), "identity:VoteRecovery", "CR-CC-030");
    let other_key = hex::encode(random_bytes::<32>());
    let Lost { town, patient, contacts, admin_b, .. } = &mut lost;
    let vote = ["identity:VoteRecovery", &patient.id, &other_key];
    town.refused(&contacts[0].identity, &vote, "CR-CC-030");
    let vote = ["identity:VoteRecovery", &random_id(), &other_key];
    town.refused(&contacts[0].identity, &vote, "CR-CC-030");
    let taken = contacts[0].identity.caller().key_hash.clone();
    let start = ["identity:StartRecovery", &patient.id, &taken];
    town.refused(&admin_a, &start, "CR-CC-040");
    // Whoever has another key than the one that was agreed to gets nothing.
    let thief = TestIdentity::with("HospitalAMSP", Some("patient"), KeyKind::P256);
    let key = key_registration(&thief, &patient.id, "care", 1, None).to_string();
    town.refused(&thief, &["identity:FinishRecovery", &patient.id, &key], "CR-CC-030");
    for bad in [
        json!({"contacts": [patient.id, contacts[0].id], "needed": 2}),
        json!({"contacts": [contacts[0].id, contacts[0].id], "needed": 2}),
        json!({"contacts": [contacts[0].id, contacts[1].id], "needed": 1}),
        json!({"contacts": [contacts[0].id, contacts[1].id], "needed": 3}),
    ] {
        town.refused(&patient.identity, &["identity:SetRecovery", &bad.to_string()], "CR-CC-010");
    }
    town.refused(admin_b, &["identity:SetRecovery", "{}"], "CR-CC-020");
}

#[test]
fn a_removed_guardian_loses_their_vote_and_cannot_vote_again() {
    let mut lost = Lost { town: Town::new(), ..lost() };
    (lost.admin_a, lost.admin_b) = (lost.town.admin_a.clone(), lost.town.admin_b.clone());
    lost.patient = lost.town.patient.clone();
    let (home, guardian) = (lost.admin_a.clone(), lost.town.other_patient.clone());
    appoint(&mut lost.town, &guardian, &lost.patient);
    lost.call(&home, "identity:StartRecovery");
    lost.call(&guardian.identity, "identity:VoteRecovery");
    lost.call(&lost.admin_b.clone(), "identity:ApproveRecovery");
    let _: Value = lost.town.ok(&home, &["identity:EndGuardian", &lost.patient.id, &guardian.id]);
    lost.refused(&guardian.identity, "identity:VoteRecovery", "CR-CC-030");
    lost.town.ledger.now += WAIT_SECONDS;
    lost.cannot_finish("CR-CC-055");
}

#[test]
fn a_contact_whom_the_patient_named_still_votes_after_their_guardianship() {
    let mut lost = lost();
    let guardian = lost.contacts[2].clone();
    appoint(&mut lost.town, &guardian, &lost.patient);
    lost.agreed();
    let _: Value =
        lost.town.ok(&lost.admin_a, &["identity:EndGuardian", &lost.patient.id, &guardian.id]);
    lost.call(&guardian.identity, "identity:VoteRecovery");
}

#[test]
fn a_parent_stops_being_a_contact_when_the_child_comes_of_age_unless_she_names_them_again() {
    let mut lost = lost();
    let (parent, child, home) =
        (lost.contacts[2].clone(), lost.patient.clone(), lost.admin_a.clone());
    let proposal = json!({"id": crate::town::random_id(), "patient": child.id, "guardian": parent.id, "basis": "parent",
        "evidence": "a".repeat(64), "untilDay": lost.town.ledger.now / 86_400 + 2, "powers": ["records"]});
    let _: Value = lost.town.ok(&home, &["identity:AddGuardian", &proposal.to_string()]);
    let _: Value =
        lost.town.ok(&lost.admin_b, &["identity:ApproveGuardian", &child.id, &parent.id]);
    let _: Value = lost.town.ok(&parent.identity, &["identity:AcceptGuardian", &child.id]);
    lost.call(&home, "identity:StartRecovery");
    lost.call(&parent.identity, "identity:VoteRecovery");
    lost.call(&lost.contacts[0].identity.clone(), "identity:VoteRecovery");
    lost.call(&lost.admin_b.clone(), "identity:ApproveRecovery");
    lost.town.ledger.now += WAIT_SECONDS;
    lost.cannot_finish("CR-CC-055");
    lost.call(&home, "identity:StartRecovery");
    lost.refused(&parent.identity, "identity:VoteRecovery", "CR-CC-030");

    let named = json!({"contacts": [parent.id, lost.contacts[0].id], "needed": 2});
    let _: Value = lost.town.ok(&child.identity, &["identity:SetRecovery", &named.to_string()]);
    lost.call(&home, "identity:StartRecovery");
    lost.call(&parent.identity, "identity:VoteRecovery");
}
