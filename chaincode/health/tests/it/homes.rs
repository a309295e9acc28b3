//! Hospital A's home channel, with the insurer and the research institute as witnesses. Hospital B's doctor visits.

mod designations;
mod new_patients;
mod polls;
mod relations;
mod routing;

use carecord_chaincode::{
    Chaincode, Response, Stub,
    key::composite,
    serde_json::{self, Value, json},
    test_util::{KeyKind, MemoryLedger, TestIdentity},
};
use carecord_health::{home, ids::MspId, policy::only};

use crate::town::{
    PUBLISHED, Person, Town, add_record, assert_valid, grant, grant_to, key_registration, opens,
    random_id, register,
};

const HOLDERS: [&str; 3] = ["HospitalAMSP", "InsurerMSP", "ResearchMSP"];
const AGREE: [&str; 3] = ["homes:Agree", HOLDERS[0], r#"["InsurerMSP","ResearchMSP"]"#];
const WRONG_CHANNEL: &str = "CR-CC-011";

/// `town.ledger` is the home channel's.
struct Home {
    town: Town,
    patient: Person,
    doctor: Person,
    record: String,
}

/// What two witnesses can endorse without the hospital: any value under a key that has no key-level policy.
struct Witnesses;

impl Chaincode for Witnesses {
    fn name(&self) -> &str {
        "health"
    }

    fn invoke(&self, stub: &mut dyn Stub) -> Response {
        let args = stub.args().to_vec();
        let key = std::str::from_utf8(&args[0]).unwrap();
        if stub.get_state_validation_parameter(key).unwrap().is_none() {
            stub.put_state(key, args[1].clone()).unwrap();
        }
        Response::success(bytes::Bytes::new())
    }
}

impl Home {
    fn new() -> Self {
        let mut town = Town::new();
        for holder in HOLDERS {
            let _: Value = town.ok(&TestIdentity::new(holder, "hospital-admin"), &AGREE);
        }
        let ledger = MemoryLedger::new(carecord_health::chaincode()).held_to(&PUBLISHED);
        town.ledger.other = Some(Box::new(ledger.named(&home::name("care", HOLDERS[0]))));
        let patient =
            Person { identity: TestIdentity::new(HOLDERS[0], "patient"), id: random_id() };
        let (admin, doctor) = (town.admin_a.clone(), town.doctor.clone());
        let hash = patient.identity.caller().key_hash.clone();
        for _ in ["home", "main"] {
            switch(&mut town);
            let _: Value = town.ok(&admin, &["homes:RegisterPatient", &patient.id, &hash]);
        }
        let key = key_registration(&patient.identity, &patient.id, "care", 1, None).to_string();
        let _: Value = town.ok(&patient.identity, &["identity:RegisterKey", &key]);
        let _: Value = town.ok(&town.admin_b.clone(), &["identity:NameEmergency", &doctor.id]);
        let _: Value = town.ok(&admin, &["identity:ApproveEmergency", &doctor.id]);
        switch(&mut town);
        let record = add_record(&mut town, &patient, &patient.id);
        Self { town, patient, doctor, record }
    }

    fn opens(&mut self, purpose: &str) -> bool {
        opens(&mut self.town, &self.doctor, &self.record, purpose)
    }

    /// Whether clients would wrap the record's key for the doctor.
    fn gets_keys(&mut self) -> bool {
        let all: Value =
            self.town.ok(&self.patient.identity, &["consent:RecipientsOf", &self.record]);
        all.to_string().contains(&self.doctor.id)
    }

    fn permit(&mut self) {
        grant_to(&mut self.town, &self.patient, &self.doctor.id, "TREAT");
    }

    fn break_glass(&mut self) {
        let new = json!({"id": random_id(), "patient": self.patient.id, "reason": "a".repeat(64), "full": true});
        let _: Value =
            self.town.ok(&self.doctor.identity, &["consent:BreakGlass", &new.to_string()]);
    }

    /// The state that `act` would lead to. The ledger stays as it is.
    fn after(&mut self, act: impl FnOnce(&mut Self)) -> MemoryLedger {
        let before = self.town.ledger.clone();
        act(self);
        std::mem::replace(&mut self.town.ledger, before)
    }

    /// The witnesses write as much of this state as they can.
    fn forge(&mut self, wanted: &MemoryLedger) {
        let ledger = &mut self.town.ledger;
        let keys = ledger.state().len();
        ledger.define(Witnesses);
        for ((_, key), stored) in wanted.state() {
            assert_valid(&ledger.submit(
                "health",
                &self.doctor.identity,
                &[key.as_bytes(), &stored.value[..]],
            ));
        }
        ledger.define(carecord_health::chaincode());
        assert!(ledger.state().len() > keys);
    }
}

/// Makes the other channel the one that is called.
fn switch(town: &mut Town) {
    let other = town.ledger.other.take().unwrap();
    let this = std::mem::replace(&mut town.ledger, *other);
    town.ledger.other = Some(Box::new(this));
}

#[test]
fn an_access_reads_the_main_channel_once() {
    let mut home = Home::new();
    home.permit();
    let open = ["records:Open", &home.record, "TREAT"];
    let simulation = home.town.ledger.simulate("health", &home.doctor.identity, &open);
    assert_eq!(simulation.other_channel_reads(), 1);
    assert_valid(&home.town.ledger.commit(simulation));
}

#[test]
fn nothing_changes_until_both_witnesses_agree() {
    let mut town = Town::new();
    let (hospital, witness) = (town.admin_a.clone(), town.admin_i.clone());
    town.refused(&witness, &AGREE, "CR-CC-030");
    for admin in [&hospital, &witness, &witness] {
        let _: Value = town.ok(admin, &AGREE);
    }
    town.refused(&town.admin_b.clone(), &AGREE, "CR-CC-030");
    register(&mut town.ledger, &hospital, "patient", KeyKind::P256);
    let _: Value = town.ok(&town.doctor.identity.clone(), &["consent:ListForMe", "", "10"]);
}

#[test]
fn two_witnesses_cannot_forge_a_grant() {
    let mut home = Home::new();
    let key = ("health".to_owned(), composite("consenthashes", &[&home.patient.id]).unwrap());
    let holders = HOLDERS.map(|it| MspId::new(it).unwrap());
    assert_eq!(home.town.ledger.state()[&key].policy, Some(only(&holders[0])));
    for _ in 0..8 {
        let granted = home.after(Home::permit);
        home.forge(&granted);
    }
    assert!(!home.opens("TREAT") && !home.gets_keys());
    home.permit();
    assert!(home.opens("TREAT") && home.gets_keys());
    let page: Value = home.town.ok(&home.patient.identity, &["consent:ListMine", "", "1"]);
    assert_eq!(page["items"].as_array().unwrap().len(), 1, "forged entries do not end a page");
}

#[test]
fn two_witnesses_cannot_add_somebody_to_a_group() {
    let (mut home, group) = (Home::new(), random_id());
    grant(&mut home.town, &home.patient, &json!({"group": group}), "TREAT");
    let linked = home.after(|home| {
        let _: Value =
            home.town.ok(&home.patient.identity, &["consent:Link", &group, &home.doctor.id]);
        assert!(home.gets_keys());
    });
    home.forge(&linked);
    assert!(!home.opens("TREAT") && !home.gets_keys());
}

#[test]
fn two_witnesses_can_break_the_glass_unless_the_patient_forbids_it() {
    for (mode, opens) in [("allow", true), ("forbid", false)] {
        let mut home = Home::new();
        let broken = home.after(Home::break_glass);
        let preset = json!({"mode": mode, "summary": []}).to_string();
        let _: Value = home.town.ok(&home.patient.identity, &["consent:SetEmergency", &preset]);
        home.forge(&broken);
        assert_eq!((home.opens("ETREAT"), home.gets_keys()), (opens, false));
    }
}

#[test]
fn the_main_channel_decides_who_may_still_act() {
    let mut home = Home::new();
    home.break_glass();
    let main = home.town.ledger.other.as_mut().unwrap();
    assert_valid(&main.submit(
        "health",
        &home.town.admin_b,
        &["identity:EndEmergency", &home.doctor.id],
    ));
    assert!(!home.opens("ETREAT"));
    let open = ["records:Open", &home.record, "TREAT"];
    home.town.ledger.other.as_mut().unwrap().removed.insert("HospitalBMSP".to_owned());
    home.town.refused(&home.doctor.identity, &open, "CR-CC-022");
    home.town.ledger.other = None;
    home.town.refused(&home.doctor.identity, &open, "CR-CC-008");
}

#[test]
fn the_main_channel_refuses_what_it_cannot_answer_in_full() {
    let Home { mut town, patient, doctor, record } = Home::new();
    switch(&mut town);
    let bookmark = format!("{}~{:032}", patient.id, 0);
    let records = serde_json::to_string(&[&record]).unwrap();
    for call in [
        &["records:ListForMe", "TREAT", "", "10"][..],
        &["records:ListForMe", "TREAT", &bookmark, "10"],
        &["records:ListWritable", "", "10"],
        &["records:Open", &record, "TREAT"],
        &["records:OpenMany", &patient.id, &records, "TREAT"],
        &["records:Browse", &patient.id, "TREAT"],
    ] {
        town.refused(&doctor.identity, call, WRONG_CHANNEL);
    }
    town.refused(&patient.identity, &["records:ListMine", "", "10"], WRONG_CHANNEL);
    let new = ["identity:RegisterPatient", &random_id(), &"a".repeat(64)];
    town.refused(&town.admin_a.clone(), &new, WRONG_CHANNEL);
    let _: Value = town.ok(&doctor.identity, &["main:records:ListForMe", "TREAT", "", "10"]);
}

#[test]
fn a_grant_to_an_organisation_skips_its_patients_of_other_channels() {
    let Home { mut town, patient, .. } = Home::new();
    for owner in [patient, town.patient.clone()] {
        grant(&mut town, &owner, &json!({"org": HOLDERS[0]}), "TREAT");
        let all: Value = town.ok(&owner.identity, &["consent:Recipients", &owner.id, "[]"]);
        assert!(all.to_string().contains(&town.author.id));
        switch(&mut town);
    }
}
