//! Appointments, studies and circles for a patient of hospital A's home channel.

mod circles;
mod studies;
mod visits;

use carecord_chaincode::{
    serde_json::{Value, json},
    test_util::{MemoryLedger, TestIdentity},
};
use carecord_health::home;

use crate::town::{PUBLISHED, Person, Town, key_registration, random_id};

const HOSPITAL: &str = "HospitalAMSP";
const CIRCLE: &str = "care-circle-0123456789abcdef0123456789abcdef";

#[derive(Clone, Copy)]
enum On {
    Main,
    Home,
    Circle,
}

/// The three ledgers of the hospital's peer.
struct Network {
    town: Town,
    ledgers: [MemoryLedger; 3],
    now: i64,
    patient: Person,
}

impl Network {
    fn new() -> Self {
        let town = Town::new();
        let named = |name: &str| {
            MemoryLedger::new(carecord_health::chaincode()).held_to(&PUBLISHED).named(name)
        };
        let ledgers = [town.ledger.clone(), named(&home::name("care", HOSPITAL)), named(CIRCLE)];
        let patient = Person { identity: TestIdentity::new(HOSPITAL, "patient"), id: random_id() };
        let mut net = Self { now: town.ledger.now, town, ledgers, patient: patient.clone() };
        for holder in [HOSPITAL, "HospitalBMSP", "ResearchMSP"] {
            net.ok(
                On::Main,
                &admin(holder),
                &["homes:Agree", HOSPITAL, r#"["HospitalBMSP","ResearchMSP"]"#],
            );
        }
        for on in [On::Home, On::Main] {
            net.ok(
                on,
                &admin(HOSPITAL),
                &["homes:RegisterPatient", &patient.id, &patient.identity.caller().key_hash],
            );
        }
        let key = key_registration(&patient.identity, &patient.id, "care", 1, None);
        net.ok(On::Main, &patient, &["identity:RegisterKey", &key.to_string()]);
        net.agree("token:Init", &json!({"id": random_id(), "network": random_id(), "careCap": "9000", "creditCap": "1"}));
        for to in [patient.id, net.town.researcher.id.clone()] {
            net.agree(
                "token:Mint",
                &json!({"id": random_id(), "to": to, "currency": "CARE", "amount": "1000"}),
            );
        }
        net
    }

    fn agree(&mut self, function: &str, motion: &Value) {
        for org in [HOSPITAL, "HospitalBMSP"] {
            self.ok(On::Main, &admin(org), &[function, &motion.to_string()]);
        }
    }

    /// Works on one ledger, a second after the last work.
    fn on<T>(&mut self, on: On, work: impl FnOnce(&mut Town) -> T) -> T {
        let mut main = self.ledgers[On::Main as usize].clone();
        main.other = Some(Box::new(self.ledgers[On::Home as usize].clone()));
        self.now += 1;
        self.town.ledger = self.ledgers[on as usize].clone();
        (self.town.ledger.other, self.town.ledger.now) = (Some(Box::new(main)), self.now);
        let done = work(&mut self.town);
        self.town.ledger.other = None;
        self.ledgers[on as usize] = self.town.ledger.clone();
        done
    }

    fn ok(&mut self, on: On, who: &Person, args: &[&str]) -> Value {
        self.on(on, |town| town.ok(&who.identity, args))
    }

    fn refused(&mut self, on: On, who: &Person, args: &[&str], code: &str) {
        self.on(on, |town| town.refused(&who.identity, args, code));
    }

    fn balance(&mut self) -> Value {
        let patient = self.patient.clone();
        self.ok(On::Main, &patient, &["token:BalanceOf", &patient.id, "CARE"])["amount"].clone()
    }
}

fn admin(org: &str) -> Person {
    Person { identity: TestIdentity::new(org, "hospital-admin"), id: random_id() }
}

fn id(thing: &Value) -> &str {
    thing["id"].as_str().unwrap()
}
