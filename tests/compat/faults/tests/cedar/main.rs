//! The consent decision against Cedar, a policy language that others wrote, and each clause of it that is missing.

mod translation;
mod world;

#[path = "../../faults.rs"]
#[allow(dead_code, reason = "planted bugs are for the contracts' own tests")]
mod faults;

use carecord_health::consent::decision::{Question, Verdict, decide};
use carecord_health::ids::Id;
use carecord_health::switch;
use carecord_health::vocabulary::Decision;
use rand::SeedableRng;
use rand_chacha::ChaCha8Rng;

use translation::Judge;
use world::World;

/// The variable that says how many requests are compared.
const VARIABLE: &str = "CARECORD_REQUESTS";
const REQUESTS: usize = 10_000;
/// Requests to the same grants.
const PER_WORLD: usize = 20;

/// What both must agree on: the decision, the row that made it, and the grants behind it.
fn comparable(verdict: Verdict) -> (Decision, String, Vec<Id>) {
    let mut grants = verdict.grants;
    grants.sort();
    (verdict.decision, format!("{:?}", verdict.reason), grants)
}

#[test]
fn cedar_decides_alike_and_notices_each_clause_that_is_missing() {
    let requests = std::env::var(VARIABLE).map_or(REQUESTS, |n| n.parse().unwrap());
    let seed = 17;
    let mut rng = ChaCha8Rng::seed_from_u64(seed);
    let mut unnoticed: Vec<usize> =
        (0..faults::ALL.len()).filter(|n| faults::ALL[*n].tests.is_empty()).collect();
    let clauses = unnoticed.len();
    let (mut permits, mut denies) = (0, 0);
    for number in 0..requests.div_ceil(PER_WORLD) {
        let world = World::draw(&mut rng);
        let judge = Judge::of(&world);
        for _ in 0..PER_WORLD {
            let asked = world.ask(&mut rng);
            let question = Question {
                reader: asked.reader,
                owner: &asked.record.owner,
                record: &asked.record.facts,
                verb: asked.verb,
                purpose: asked.purpose,
                now: asked.now,
            };
            let expected = judge.decide(&asked);
            let found = comparable(decide(&question, &world.grants));
            assert_eq!(
                found, expected,
                "seed {seed}, world {number}: {question:?} {:?}",
                world.grants
            );
            match expected.0 {
                Decision::Permit => permits += 1,
                Decision::Deny => denies += 1,
            }
            unnoticed.retain(|fault| {
                switch::turn(*fault);
                comparable(decide(&question, &world.grants)) == expected
            });
            switch::turn(switch::NONE);
        }
    }
    let unnoticed: Vec<&str> = unnoticed.into_iter().map(|n| faults::ALL[n].name).collect();
    println!(
        "seed {seed}: {permits} permits and {denies} denies as Cedar decides, \
         {} of {clauses} missing clauses noticed",
        clauses - unnoticed.len()
    );
    assert!(permits.min(denies) * 5 >= permits + denies, "a fifth of each");
    assert!(unnoticed.is_empty(), "nobody notices that these are missing: {unnoticed:#?}");
}
