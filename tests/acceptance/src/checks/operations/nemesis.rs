//! A Jepsen-style test: a seeded load runs on five hosts while one host after another is harmed.
//!
//! The seed fixes the faults and the choice of operations, but not their timing. `CARECORD_SEED` names the first seed, and
//! `CARECORD_FAULTS` the number of faults for each.

mod cluster;
mod faults;
mod history;
mod load;
pub(super) mod planted;
mod verdicts;

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;
use std::time::Duration;

use carecord::error::Outcome;
use rand::rngs::StdRng;
use rand::seq::SliceRandom;
use rand::{Rng, SeedableRng};

use crate::{Context, Finding};
use cluster::Cluster;
use faults::{KINDS, Nemesis};
use history::History;
use verdicts::Probes;

const SEEDS: u64 = 20;
const FAULTS_PER_SEED: usize = 25;
/// Milliseconds from a host's return to the next fault.
const REST_MS: std::ops::Range<u64> = 2_000..5_000;

#[derive(Default)]
struct Tally {
    faults: BTreeMap<String, usize>,
    operations: BTreeMap<&'static str, usize>,
    verdicts: usize,
    violations: Vec<String>,
}

impl Tally {
    async fn add_run(&mut self, cluster: &Cluster, seed: u64, faults: usize) {
        if let Err(failure) = Box::pin(run(cluster, seed, faults, self)).await {
            self.violations.push(failure.placed_cause());
        }
    }
}

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let number = |name| std::env::var(name).ok().and_then(|it| it.parse::<u64>().ok());
    let seeds = ((SEEDS as f64 * context.scale) as u64).max(1);
    let faults = number("CARECORD_FAULTS")
        .map_or(if seeds > 1 { FAULTS_PER_SEED } else { KINDS.len() }, |it| it as usize);
    let first = number("CARECORD_SEED").unwrap_or(0);
    let (cluster, mut tally) = (Cluster::up(context).await?, Tally::default());
    for seed in first..first + seeds {
        tally.add_run(&cluster, seed, faults).await;
        if !tally.violations.is_empty() {
            let kept = context.reports.join(format!("nemesis-{seed}"));
            cluster.keep_logs(&kept).await?;
            tally.violations.push(format!(
                "seed {seed}; the journal and the hosts' logs are in {}",
                kept.display()
            ));
            break;
        }
    }
    let Tally { faults, operations, verdicts, violations } = tally;
    let figure = format!(
        "{} faults over {seeds} seeds, {} acknowledged operations, {verdicts} verdicts compared: {}",
        faults.values().sum::<usize>(),
        operations.values().sum::<usize>(),
        if violations.is_empty() { "no violation" } else { "violated" }
    );
    let finding =
        Finding::new(figure, violations.is_empty()).remark(format!("{faults:?}; {operations:?}"));
    Ok(violations.into_iter().fold(finding, Finding::remark))
}

async fn run(cluster: &Cluster, seed: u64, faults: usize, tally: &mut Tally) -> Outcome<()> {
    Box::pin(cluster.found()).await?;
    let (probes, history, is_over) =
        (Probes::store(cluster).await?, RefCell::new(History::default()), Cell::new(false));
    let harming = async {
        let harmed = Box::pin(harm(cluster, &probes, (seed, faults), tally)).await;
        is_over.set(true);
        harmed
    };
    let (harmed, ()) = tokio::join!(harming, load::run(cluster, &history, seed, &is_over));
    harmed?;
    let history = history.into_inner();
    history
        .acknowledged
        .iter()
        .for_each(|(kind, count)| *tally.operations.entry(kind).or_default() += count);
    let agreement = cluster.await_agreement().await;
    tally.violations.extend(history.violations(cluster).await);
    agreement
}

/// Each round has every kind of fault once, in a random order.
async fn harm(
    cluster: &Cluster,
    probes: &Probes,
    (seed, faults): (u64, usize),
    tally: &mut Tally,
) -> Outcome<()> {
    let (mut rng, mut round) = (StdRng::seed_from_u64(seed), Vec::new());
    let mut nemesis = Nemesis::new(cluster).await?;
    for _ in 0..faults {
        if round.is_empty() {
            round = KINDS.to_vec();
            round.shuffle(&mut rng);
        }
        let Some(kind) = round.pop() else { break };
        tokio::time::sleep(Duration::from_millis(rng.random_range(REST_MS))).await;
        let fault = nemesis.begin(kind, &mut rng).await?;
        *tally.faults.entry(format!("{kind:?}")).or_default() += 1;
        let disagreements = probes.compare(cluster).await;
        tally.verdicts += probes.len();
        tally
            .violations
            .extend(disagreements.into_iter().map(|it| format!("during {fault:?}: {it}")));
        nemesis.end(&fault).await.map_err(|it| it.at(format!("after {fault:?}")))?;
    }
    Ok(())
}
