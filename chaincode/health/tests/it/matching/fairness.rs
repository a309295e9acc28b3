//! P6: how fair the matching is on a cohort of 615 synthetic patients, beside first come, first served.

use std::collections::BTreeMap;

use carecord_chaincode::serde_json::{self, Value};
use carecord_health::{
    appointments::words::{Mode, Specialty},
    ids::Id,
};
use rand::{RngExt, seq::IndexedRandom};
use rand_chacha::ChaCha8Rng;

use super::{
    Batch, Demand, Pay, Period, Supply, assign, class, fairness,
    instances::{id, msp, rng},
    report::{jain, share},
    score,
};

const HOUR: i64 = 3600;
const DAY: i64 = 24 * HOUR;
/// Requests come in over so many days; slots go on until everyone is served.
const DAYS: i64 = 30;
/// Smallest group whose mean counts.
const GROUP_MIN: usize = 30;

/// A patient of the cohort: the groups they belong to, and how many conditions they have.
struct Patient {
    groups: Vec<String>,
    conditions: usize,
}

/// One patient's request: when it was made, and its place in the cohort.
struct Made {
    created: i64,
    patient: usize,
    demand: Demand,
}

/// How a patient fared: the share of service, and the wait in thousandths of its target.
struct Served {
    patient: usize,
    share: u64,
    wait: u64,
}

fn cohort() -> Option<Vec<Patient>> {
    let path = carecord_proto::testdata::path("cohort/synthea-615.ndjson")?;
    let text = std::fs::read_to_string(path).unwrap();
    let patient = |line: &str| {
        let value: Value = serde_json::from_str(line).unwrap();
        let word = |field: &str| value[field].as_str().unwrap_or("unknown").to_owned();
        let born: u32 = word("birthDate")[..4].parse().unwrap();
        let age = match 2021 - born {
            0..18 => "minor",
            18..65 => "adult",
            _ => "senior",
        };
        let groups = vec![
            format!("gender:{}", word("gender")),
            format!("race:{}", word("race")),
            format!("ethnicity:{}", word("ethnicity")),
            format!("age:{age}"),
        ];
        Patient { groups, conditions: value["conditions"].as_array().unwrap().len() }
    };
    Some(text.lines().map(patient).collect())
}

/// Everybody asks once; urgency is drawn with a lean towards those with many conditions.
fn requests(rng: &mut ChaCha8Rng, cohort: &[Patient]) -> Vec<Made> {
    let mut made: Vec<Made> = (0..cohort.len())
        .map(|patient| {
            let created = rng.random_range(0..DAYS * DAY);
            let sick = cohort[patient].conditions > 6;
            let urgency = *(if sick { &[1, 2, 2, 3, 3, 4] } else { &[2, 3, 3, 4, 4, 4] })
                .choose(rng)
                .unwrap();
            Made { created, patient, demand: demand(rng, created, urgency) }
        })
        .collect();
    made.sort_by_key(|m| m.created);
    made
}

/// Can come in some of the half days of the next hundred days.
fn demand(rng: &mut ChaCha8Rng, created: i64, urgency: u32) -> Demand {
    let first = created.div_euclid(DAY / 2);
    // Who is in a hurry can come at any time.
    let chance = if urgency == 1 { 1.0 } else { rng.random_range(0.3..1.0) };
    let half_days = (first..first + 200).filter(|_| rng.random_bool(chance));
    let periods =
        half_days.map(|n| Period { start: n * DAY / 2, end: (n + 1) * DAY / 2 }).collect();
    Demand {
        id: id(rng),
        specialty: Specialty::General,
        urgency,
        waited: 0,
        bumps: 0,
        periods,
        languages: vec![],
        mode: *Mode::ALL.choose(rng).unwrap(),
        minutes: 20,
        pay: Pay::Budget { budget: rng.random_range(200..1000) },
        prefs: vec![],
        reach: vec![],
        seen: vec![],
        excluded: vec![],
    }
}

fn supply(rng: &mut ChaCha8Rng, doctors: &[Id], start: i64) -> Supply {
    Supply {
        id: id(rng),
        practitioner: doctors.choose(rng).unwrap().clone(),
        org: msp(1),
        start,
        end: start + 1800,
        mode: *Mode::ALL.choose(rng).unwrap(),
        specialties: vec![Specialty::General],
        languages: vec![],
        in_network: vec![],
        rate: rng.random_range(5..10),
        load: 0,
    }
}

/// First come, first served: the oldest request takes its earliest slot.
fn first_come(batch: &Batch) -> Vec<Option<u32>> {
    let mut order: Vec<usize> = (0..batch.demands().len()).collect();
    order.sort_by_key(|&row| std::cmp::Reverse(batch.demands()[row].waited));
    let mut slots = vec![None; order.len()];
    let mut taken = vec![false; batch.supplies().len()];
    for row in order {
        let fits = |&column: &usize| {
            !taken[column] && score(&batch.demands()[row], &batch.supplies()[column]).is_some()
        };
        let best = (0..taken.len()).filter(fits).min_by_key(|&c| batch.supplies()[c].start);
        if let Some(column) = best {
            taken[column] = true;
            slots[row] = Some(column as u32);
        }
    }
    slots
}

/// Runs a batch every two hours, with two slots each, until everyone is served; answers how each patient fared.
fn simulate(
    seed: u64,
    cohort: &[Patient],
    rule: impl Fn(&Batch) -> Vec<Option<u32>>,
) -> Vec<Served> {
    let mut rng = rng(seed);
    let mut coming = requests(&mut rng, cohort).into_iter().peekable();
    let doctors: Vec<Id> = (0..4).map(|_| id(&mut rng)).collect();
    let mut waiting: Vec<Made> = Vec::new();
    let mut served = Vec::new();
    let mut now = 0;
    while served.len() < cohort.len() {
        now += 2 * HOUR;
        assert!(now < 150 * DAY, "not everybody is ever served");
        while coming.peek().is_some_and(|m| m.created <= now) {
            waiting.extend(coming.next());
        }
        // The draws are the same whatever the rule is.
        let supplies: Vec<Supply> =
            [2, 3].map(|h| supply(&mut rng, &doctors, now + h * HOUR / 2)).to_vec();
        let demands = waiting.iter().map(|m| {
            let waited = u64::try_from(now - m.created).unwrap();
            Demand { waited, ..m.demand.clone() }
        });
        let batch = Batch::new(demands.collect(), supplies);
        let slots = rule(&batch);
        for (demand, slot) in batch.demands().iter().zip(&slots) {
            let Some(slot) = slot else { continue };
            let at = waiting.iter().position(|m| m.demand.id == demand.id).unwrap();
            let m = waiting.remove(at);
            let wait = batch.supplies()[*slot as usize].start - m.created;
            let wait = u64::try_from(wait).unwrap();
            let target = class::target(demand.urgency);
            let (share, wait) = (share(demand.urgency, wait), 1000 * wait / target);
            served.push(Served { patient: m.patient, share, wait });
        }
        assert_eq!(fairness(&batch, &slots, now).matched as usize, slots.iter().flatten().count());
    }
    served
}

/// Jain's index of the shares, the longest wait, and the largest difference of mean shares between two groups of a kind.
fn measure(cohort: &[Patient], served: &[Served]) -> (u32, u64, u64) {
    let shares: Vec<u64> = served.iter().map(|s| s.share).collect();
    let mut groups: BTreeMap<&str, Vec<u64>> = BTreeMap::new();
    for one in served {
        for group in &cohort[one.patient].groups {
            groups.entry(group).or_default().push(one.share);
        }
    }
    let mut kinds: BTreeMap<&str, Vec<u64>> = BTreeMap::new();
    for (group, shares) in groups.iter().filter(|(_, shares)| shares.len() >= GROUP_MIN) {
        let mean = shares.iter().sum::<u64>() / shares.len() as u64;
        kinds.entry(group.split(':').next().unwrap()).or_default().push(mean);
    }
    let gap = |means: &Vec<u64>| means.iter().max().unwrap() - means.iter().min().unwrap();
    let gap = kinds.values().map(gap).max().unwrap();
    (jain(&shares), served.iter().map(|s| s.wait).max().unwrap(), gap)
}

#[test]
fn p6_waits_are_spread_more_evenly_than_first_come_first_served_on_the_cohort() {
    let Some(cohort) = cohort() else {
        return carecord_proto::testdata::skipped("fairness of matching on the cohort");
    };
    assert_eq!(cohort.len(), 615);
    println!(
        "seed | Jain/1000, longest and parity gap in thousandths of the target wait: matching | first come"
    );
    for seed in 100..105 {
        let matched = measure(&cohort, &simulate(seed, &cohort, |batch| assign(batch).slots));
        let first = measure(&cohort, &simulate(seed, &cohort, first_come));
        println!("{seed} | {matched:?} | {first:?}");
        assert!(matched.0 >= first.0, "Jain's index: {matched:?} {first:?}");
        assert!(matched.1 <= first.1, "longest wait: {matched:?} {first:?}");
        assert!(matched.2 <= first.2, "parity gap: {matched:?} {first:?}");
    }
}
