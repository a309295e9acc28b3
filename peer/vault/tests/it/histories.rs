//! Seeded histories of three vaults in one process, on a paused clock (decision 103).
//!
//! Clients write, share and erase records while vaults crash, fall silent, fall behind, and lose their data. After each act of a
//! history the vaults must become idle, hold every confirmed record, and hold nothing of an erased one.
//!
//! `CARECORD_SEEDS` is the number of histories. `SEED=n` runs one, and prints what happened.

mod client;
mod cluster;
mod faults;
mod judge;
mod machine;

use std::time::Duration;

use futures::future::join_all;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

use client::Record;
use cluster::{Cluster, Shape};
use machine::Trace;

const SEEDS: u64 = 200;
const ACTS: usize = 2;
const NEW_RECORDS_PER_ACT: usize = 2;
/// No client is still trying by then, because every fault has ended.
const ACT_MAX: Duration = Duration::from_secs(300);

/// Each actor of a history draws from a generator of its own.
struct Dice(ChaCha8Rng);

impl Dice {
    fn split(&mut self) -> Self {
        Self(ChaCha8Rng::seed_from_u64(self.0.random()))
    }

    fn below(&mut self, bound: usize) -> usize {
        self.0.random_range(0..bound)
    }

    fn one_in(&mut self, count: usize) -> bool {
        self.below(count) == 0
    }

    fn bytes(&mut self, count: usize) -> Vec<u8> {
        let mut bytes = vec![0; count];
        self.0.fill(bytes.as_mut_slice());
        bytes
    }

    /// Half of the pauses are as short as a request, so that events meet.
    async fn pause(&mut self) {
        let bound = if self.one_in(2) { 100 } else { 6_000 };
        tokio::time::sleep(Duration::from_millis(self.0.random_range(0..bound))).await;
    }
}

fn shape_of(seed: u64) -> Shape {
    if seed.is_multiple_of(2) { Shape::ThreeOrganisations } else { Shape::TwoWithAReplica }
}

async fn play(cluster: &Cluster, mut dice: Dice) -> Result<(), String> {
    let mut records = Vec::new();
    for _ in 0..ACTS {
        records.extend((0..NEW_RECORDS_PER_ACT).map(|_| Record::new(&mut dice)));
        let faults = faults::strike(cluster, dice.split());
        let clients = join_all(records.iter_mut().map(|record| record.live(cluster, dice.split())));
        let act = tokio::time::timeout(ACT_MAX, futures::future::join(faults, clients));
        act.await.map_err(|_| "a write is never confirmed")?;
        judge::wait_until_idle(cluster).await?;
        for record in &records {
            judge::check(cluster, record).await?;
        }
    }
    Ok(())
}

/// Returns the history's trace, and its violation if it has one.
fn run(seed: u64) -> (Trace, Result<(), String>) {
    let mut builder = tokio::runtime::Builder::new_current_thread();
    let runtime = builder.enable_time().start_paused(true).build().unwrap();
    let panics = machine::panics();
    let (trace, outcome) = runtime.block_on(async {
        let mut dice = Dice(ChaCha8Rng::seed_from_u64(seed));
        let cluster = Cluster::start(shape_of(seed), dice.split());
        let mut outcome = Ok(());
        tokio::select! {
            biased;
            () = cluster.deliver_blocks() => {}
            played = play(&cluster, dice) => outcome = played,
        }
        (cluster.finish().await, outcome)
    });
    let has_panicked = machine::panics() > panics;
    (trace, if has_panicked { Err("a vault has panicked".to_owned()) } else { outcome })
}

fn no_history_has_a_violation(shape: Shape) {
    let number = |name| Some(std::env::var(name).ok()?.parse::<u64>().unwrap());
    let seeds = match number("SEED") {
        Some(seed) => seed..seed + 1,
        None => 0..number("CARECORD_SEEDS").unwrap_or(SEEDS),
    };
    let mut violations = Vec::new();
    let mut count = 0;
    for seed in seeds.filter(|seed| shape_of(*seed) == shape) {
        let (trace, outcome) = run(seed);
        if number("SEED").is_some() {
            eprintln!("{}", trace.events.join("\n"));
        }
        violations.extend(outcome.err().map(|violation| format!("SEED={seed}: {violation}")));
        count += 1;
    }
    eprintln!("{count} histories of {shape:?}, {} with a violation", violations.len());
    assert!(violations.is_empty(), "{}", violations.join("\n"));
}

#[test]
fn three_organisations_lose_no_confirmed_record() {
    no_history_has_a_violation(Shape::ThreeOrganisations);
}

#[test]
fn two_organisations_with_a_replica_lose_no_confirmed_record() {
    no_history_has_a_violation(Shape::TwoWithAReplica);
}

#[test]
fn a_seed_repeats_its_trace() {
    let mut earlier = None;
    for seed in 0..6 {
        let (trace, _) = run(seed);
        assert_eq!(trace, run(seed).0, "SEED={seed}");
        assert_ne!(earlier.replace(trace.disk_steps), Some(trace.disk_steps));
    }
}
