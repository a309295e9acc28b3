//! Guardians and key recovery on a home channel.

use carecord_health::identity::WAIT_SECONDS;

use super::*;

const ABSENT: &str = "CR-CC-030";

impl Home {
    fn call(&mut self, who: &TestIdentity, args: &[&str]) -> Value {
        self.town.ok(who, args)
    }

    /// Proposes and approves the main channel's patient as a guardian.
    fn appoint(&mut self) {
        let (ward, guardian) = (self.patient.id.clone(), self.town.patient.id.clone());
        let new = json!({"id": random_id(), "patient": ward, "guardian": guardian, "basis": "court",
            "evidence": "a".repeat(64), "powers": ["records", "consent"], "untilDay": self.town.ledger.now / 86_400 + 30});
        self.call(&self.town.admin_a.clone(), &["identity:AddGuardian", &new.to_string()]);
        self.call(&self.town.admin_i.clone(), &["identity:ApproveGuardian", &ward, &guardian]);
    }

    fn name_contacts(&mut self) {
        let contacts = json!({"contacts": [self.doctor.id, self.town.patient.id], "needed": 2});
        self.call(&self.patient.identity.clone(), &["identity:SetRecovery", &contacts.to_string()]);
    }

    /// Takes a recovery up to its last step, and returns the new certificate.
    fn recover(&mut self) -> TestIdentity {
        self.name_contacts();
        let (new, id) = (TestIdentity::new(HOLDERS[0], "patient"), self.patient.id.clone());
        for (who, function) in [
            (self.town.admin_a.clone(), "identity:StartRecovery"),
            (self.doctor.identity.clone(), "identity:VoteRecovery"),
            (self.town.patient.identity.clone(), "identity:VoteRecovery"),
            (self.town.admin_i.clone(), "identity:ApproveRecovery"),
        ] {
            self.call(&who, &[function, &id, &new.caller().key_hash]);
        }
        self.town.ledger.now += WAIT_SECONDS;
        self.town.ledger.other.as_mut().unwrap().now = self.town.ledger.now;
        new
    }
}

#[test]
fn two_witnesses_cannot_appoint_a_guardian_or_recovery_contacts() {
    let mut home = Home::new();
    for act in [Home::appoint, Home::name_contacts] {
        let wanted = home.after(act);
        home.forge(&wanted);
    }
    let Home { mut town, patient, .. } = home;
    town.refused(&town.patient.identity.clone(), &["identity:AcceptGuardian", &patient.id], ABSENT);
    let start = ["identity:StartRecovery", &patient.id, &"a".repeat(64)];
    town.refused(&town.admin_a.clone(), &start, carecord_health::error::RECOVERY.id);
}

#[test]
fn an_uninvolved_organisation_sees_no_guardians_and_no_contacts() {
    let mut home = Home::new();
    home.appoint();
    home.recover();
    let (id, visitor, holder) =
        (home.patient.id.clone(), home.town.admin_b.clone(), home.town.admin_a.clone());
    assert_ne!(home.call(&holder, &["identity:Guardians", &id]), json!([]));
    assert_eq!(home.call(&visitor, &["identity:Guardians", &id]), json!([]));
    home.town.refused(&visitor, &["identity:GetRecovery", &id], ABSENT);
}

#[test]
fn the_main_channel_takes_a_new_key_only_from_the_hospital_and_a_witness() {
    let mut home = Home::new();
    let (new, id) = (home.recover(), home.patient.id.clone());
    let confirm = ["identity:ConfirmRecovery", &id];
    let concluded = home.after(|home| drop(home.call(&new, &confirm)));
    home.forge(&concluded);
    switch(&mut home.town);
    home.town.refused(&new, &confirm, ABSENT);
    home.town.ledger.other = Some(Box::new(concluded));
    let known = home.call(&new, &["identity:Get", &id]);
    let lost = known["encryptionKey"]["registration"]["kid"].as_str();
    let key = key_registration(&new, &id, "care", 2, lost).to_string();
    let finish = ["identity:FinishRecovery", &id, &key];
    for is_done in [false, true] {
        home.town.refused(&new, &finish, ABSENT);
        assert_eq!(home.call(&new, &confirm), is_done);
    }
    let holders = HOLDERS.map(|it| MspId::new(it).unwrap());
    let fact = home.town.ledger.state().iter().find(|((_, key), _)| key.contains("attested"));
    assert_eq!(
        fact.unwrap().1.policy,
        carecord_health::policy::home_and_one_other(&holders[0], &holders)
    );
    home.call(&new, &finish);
    home.town.refused(&new, &finish, ABSENT);
}

#[test]
fn a_suspension_voids_a_recovery_at_home() {
    let mut home = Home::new();
    let (new, id) = (home.recover(), home.patient.id.clone());
    switch(&mut home.town);
    for function in ["identity:Suspend", "identity:Reinstate"] {
        home.call(&home.town.admin_a.clone(), &[function, &id]);
    }
    switch(&mut home.town);
    home.town.refused(&new, &["identity:ConfirmRecovery", &id], ABSENT);
}

#[test]
fn a_patient_of_the_main_channel_keeps_nothing_on_a_home_channel() {
    let mut town = Home::new().town;
    let preset = json!({"mode": "forbid", "summary": []}).to_string();
    town.refused(&town.patient.identity.clone(), &["consent:SetEmergency", &preset], WRONG_CHANNEL);
}
