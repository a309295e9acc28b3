//! A Jepsen-style test: a seeded load runs on five hosts while one host after another is harmed.
//!
//! The seed fixes the faults and the choice of operations, but not their timing. `CARECORD_SEED` names the first seed, and
//! `CARECORD_FAULTS` the number of faults for each. `CARECORD_KIND` allows only one kind of fault, such as `WrongClock`.

mod cluster;
mod faults;
mod history;
mod load;
pub(super) mod planted;
mod verdicts;

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use futures::StreamExt;
use rand::rngs::StdRng;
use rand::seq::SliceRandom;
use rand::{RngExt, SeedableRng};
use serde::{Deserialize, Serialize};

use crate::program::Program;
use crate::run::{child, cores};
use crate::{Context, Finding, lab};
use cluster::Cluster;
use faults::{KINDS, Kind, Nemesis};
use history::History;
use verdicts::Probes;

const NAME: &str = "nemesis";
const SEED_VARIABLE: &str = "CARECORD_SEED";
const FAULTS_VARIABLE: &str = "CARECORD_FAULTS";
const KIND_VARIABLE: &str = "CARECORD_KIND";
const SEEDS: usize = 20;
/// Seeds run side by side, because each mostly waits for elections and timeouts.
const SEEDS_PER_CORE: usize = 2;
const SEED_TIMEOUT: Duration = Duration::from_secs(3_600);
const FAULTS_PER_SEED: usize = 25;
/// Milliseconds from a host's return to the next fault.
const REST_MS: std::ops::Range<u64> = 2_000..5_000;

/// The faults of one run.
#[derive(Clone, Copy)]
struct Plan {
    seed: u64,
    faults: usize,
    kinds: &'static [Kind],
}

#[derive(Default, Serialize, Deserialize)]
struct Tally {
    faults: BTreeMap<String, usize>,
    operations: BTreeMap<String, usize>,
    verdicts: usize,
    violations: Vec<String>,
}

impl Tally {
    async fn add_run(&mut self, cluster: &Cluster, plan: Plan) {
        if let Err(failure) = Box::pin(run(cluster, plan, self)).await {
            self.violations.push(failure.placed_cause());
        }
    }

    /// Adds what the run of one seed has found.
    fn add_finding(&mut self, seed: u64, finding: Finding) {
        let Some(Ok(other)) = finding.details.map(serde_json::from_value::<Self>) else {
            let cause = finding.remark.unwrap_or_default();
            return self.violations.push(format!("seed {seed}: {}: {cause}", finding.figure));
        };
        for (sums, counts) in
            [(&mut self.faults, other.faults), (&mut self.operations, other.operations)]
        {
            counts.into_iter().for_each(|(kind, count)| *sums.entry(kind).or_default() += count);
        }
        self.verdicts += other.verdicts;
        self.violations.extend(other.violations);
    }

    fn finding(&self, seeds: usize) -> Finding {
        let Self { faults, operations, verdicts, violations } = self;
        let figure = format!(
            "{} faults over {seeds} seeds, {} acknowledged operations, {verdicts} verdicts compared: {}",
            faults.values().sum::<usize>(),
            operations.values().sum::<usize>(),
            if violations.is_empty() { "no violation" } else { "violated" }
        );
        let finding = Finding::new(figure, violations.is_empty()).details(self);
        violations
            .iter()
            .fold(finding.remark(format!("{faults:?}; {operations:?}")), Finding::remark)
    }
}

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let number = |name| std::env::var(name).ok().and_then(|it| it.parse::<u64>().ok());
    let (first, seeds) = (number(SEED_VARIABLE).unwrap_or(0), context.scaled(SEEDS, 1));
    let faults = number(FAULTS_VARIABLE)
        .map_or(if seeds > 1 { FAULTS_PER_SEED } else { KINDS.len() }, |it| it as usize);
    if seeds == 1 {
        return lab::apart(context, NAME, Box::pin(one_seed(context, first, faults))).await;
    }
    let mut runs = futures::stream::iter((first..).take(seeds))
        .map(async |seed| (seed, in_own_process(context, seed, faults).await))
        .buffer_unordered(SEEDS_PER_CORE * cores::count());
    let mut tally = Tally::default();
    while let Some((seed, finding)) = runs.next().await {
        tally.add_finding(seed, finding?);
    }
    Ok(tally.finding(seeds))
}

/// Each seed needs its own network namespace.
async fn in_own_process(context: &Context, seed: u64, faults: usize) -> Outcome<Finding> {
    let work = context.work.join(seed.to_string());
    let context = Context { scale: 1.0 / SEEDS as f64, work, ..context.clone() };
    let runner = Program::new(context.runner())
        .env(SEED_VARIABLE, seed.to_string())
        .env(FAULTS_VARIABLE, faults.to_string());
    child::run(runner, &context, NAME, SEED_TIMEOUT).await
}

fn kinds() -> Outcome<&'static [Kind]> {
    let Ok(name) = std::env::var(KIND_VARIABLE) else { return Ok(&KINDS) };
    let found = KINDS.iter().find(|kind| format!("{kind:?}") == name);
    let unknown =
        || Failure::new(Code::Argument, format!("the kinds are {KINDS:?}")).at(KIND_VARIABLE);
    found.map(std::slice::from_ref).ok_or_else(unknown)
}

async fn one_seed(context: &Context, seed: u64, faults: usize) -> Outcome<Finding> {
    let (cluster, mut tally) = (Cluster::up(context).await?, Tally::default());
    tally.add_run(&cluster, Plan { seed, faults, kinds: kinds()? }).await;
    if !tally.violations.is_empty() {
        let kept = context.reports.join(format!("nemesis-{seed}"));
        cluster.keep_logs(&kept).await?;
        let place = kept.display();
        tally
            .violations
            .push(format!("seed {seed}; the journal and the hosts' logs are in {place}"));
    }
    Ok(tally.finding(1))
}

async fn run(cluster: &Cluster, plan: Plan, tally: &mut Tally) -> Outcome<()> {
    Box::pin(cluster.found()).await?;
    let (probes, history, is_over) =
        (Probes::store(cluster).await?, RefCell::new(History::default()), Cell::new(false));
    let harming = async {
        let harmed = Box::pin(harm(cluster, &probes, plan, tally)).await;
        is_over.set(true);
        harmed
    };
    let (harmed, ()) = tokio::join!(harming, load::run(cluster, &history, plan.seed, &is_over));
    harmed?;
    let history = history.into_inner();
    history.acknowledged.iter().for_each(|(kind, count)| {
        *tally.operations.entry((*kind).to_owned()).or_default() += count
    });
    let agreement = cluster.await_agreement().await;
    tally.violations.extend(history.violations(cluster).await);
    agreement
}

/// Each round has every kind of fault once, in a random order.
async fn harm(
    cluster: &Cluster,
    probes: &Probes,
    Plan { seed, faults, kinds }: Plan,
    tally: &mut Tally,
) -> Outcome<()> {
    let (mut rng, mut round) = (StdRng::seed_from_u64(seed), Vec::new());
    let mut nemesis = Nemesis::new(cluster).await?;
    for _ in 0..faults {
        if round.is_empty() {
            round = kinds.to_vec();
            round.shuffle(&mut rng);
        }
        let Some(kind) = round.pop() else { break };
        tokio::time::sleep(Duration::from_millis(rng.random_range(REST_MS))).await;
        let fault = nemesis.begin(kind, &mut rng).await?;
        *tally.faults.entry(format!("{kind:?}")).or_default() += 1;
        let disagreements = probes.compare(cluster, fault.grace()).await;
        tally.verdicts += probes.len();
        tally
            .violations
            .extend(disagreements.into_iter().map(|it| format!("during {fault:?}: {it}")));
        nemesis.end(&fault).await.map_err(|it| it.at(format!("after {fault:?}")))?;
    }
    nemesis.await_latest_time().await;
    Ok(())
}
