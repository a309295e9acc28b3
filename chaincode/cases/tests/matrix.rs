//! The matrix on a ledger in memory.

#![allow(clippy::unwrap_used, reason = "a test that cannot go on should stop")]

use std::sync::Arc;

use bytes::Bytes;
use carecord_cases::{Call, Hand, Told, Wanted, World, cast::Signs};
use carecord_chaincode::test_util::{KeyKind, MemoryLedger, Published, TestIdentity, Verdict};
use sha2::{Digest, Sha256};

static PUBLISHED: std::sync::LazyLock<Published> =
    std::sync::LazyLock::new(|| Published::of(&carecord_health::chaincode().metadata()));

/// A ledger in memory, and everybody's keys.
struct Memory {
    ledger: MemoryLedger,
    people: Vec<Arc<Member>>,
}

struct Member(TestIdentity);

impl Signs for Member {
    fn creator(&self) -> Bytes {
        self.0.creator().clone()
    }

    fn sign(&self, message: &[u8]) -> Vec<u8> {
        let signatures = std::iter::repeat_with(|| self.0.sign(message));
        let mut low = signatures.filter(|s| carecord_msp::signature::is_low_s(s));
        low.next().unwrap()
    }
}

impl World for Memory {
    fn people(&mut self, wanted: &[Wanted]) -> Result<Vec<Hand>, String> {
        let member = |wanted: &Wanted| {
            let (msp, role) = (format!("{}MSP", wanted.org), wanted.role.as_deref());
            Arc::new(Member(TestIdentity::with(&msp, role, KeyKind::P256)))
        };
        self.people = wanted.iter().map(member).collect();
        Ok(self.people.iter().map(|member| Arc::clone(member) as Hand).collect())
    }

    fn call(&mut self, calls: Vec<Call>) -> Vec<Told> {
        calls.into_iter().map(|call| self.one(call)).collect()
    }

    fn now(&self) -> i64 {
        self.ledger.now
    }

    fn pass(&mut self, seconds: i64) -> Result<(), String> {
        self.ledger.now += seconds;
        Ok(())
    }

    fn digest(&mut self) -> Result<String, String> {
        let mut hash = Sha256::new();
        for ((_, key), value) in self.ledger.state() {
            hash.update(key);
            hash.update(&value.value);
            hash.update(value.version.to_be_bytes());
        }
        Ok(hex::encode(hash.finalize()))
    }
}

impl Memory {
    fn one(&mut self, call: Call) -> Told {
        let creator = call.who.hand.creator();
        let who = self.people.iter().find(|member| *member.0.creator() == creator).unwrap().clone();
        let args: Vec<String> = [call.function].into_iter().chain(call.args).collect();
        self.ledger.transient = call.transient;
        let simulation = self.ledger.simulate("health", &who.0, &args);
        self.ledger.transient.clear();
        let response = simulation.response.clone().unwrap();
        if !response.is_endorsable() {
            return Err(response.message);
        }
        if call.commit {
            assert_eq!(self.ledger.commit(simulation).verdict, Verdict::Valid);
        }
        Ok(response.payload)
    }
}

#[test]
fn nobody_does_what_is_not_theirs_and_everybody_what_is() {
    let ledger = MemoryLedger::new(carecord_health::chaincode()).held_to(&PUBLISHED);
    let mut memory = Memory { ledger, people: Vec::new() };
    let report = carecord_cases::play(&mut memory).unwrap_or_else(|error| panic!("{error}"));
    println!("{}", report.figure());
    assert!(report.missing.is_empty(), "without a step: {:?}", report.missing);
    assert!(report.breaches.is_empty(), "{}", report.breaches.join("\n"));
    assert!(report.cells.len() > 1_000, "{}", report.cells.len());
}
