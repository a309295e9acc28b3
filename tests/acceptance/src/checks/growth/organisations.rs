//! What a transaction costs among more and more organisations, and whether any majority of them writes.

use std::time::Duration;

use carecord::error::Outcome;

use super::consortium::topology;
use crate::checks::bench;
use crate::load::Load;
use crate::trial::Trial;
use crate::{Context, Finding};

const SIZES: [usize; 4] = [4, 8, 16, 24];
const RATIO_MAX: f64 = 5.0;
const IN_FLIGHT: usize = 256;
const SECONDS: usize = 10;
const ROUNDS: usize = 5;
const CLIENTS: usize = 8;
const WRITES: u64 = 50;
const PATIENCE: Duration = Duration::from_secs(120);

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let (mut reports, mut failed) = (Vec::new(), 0);
    for size in SIZES {
        let trial = Trial::up(context, "organisations", &topology(size, 0)).await?;
        bench::run(&trial, "submit", IN_FLIGHT, 1, &[]).await?;
        reports.push(bench::run(&trial, "submit", IN_FLIGHT, SECONDS, &[]).await?);
        failed += without_minorities(&trial).await?;
    }
    failed += reports.iter().map(|report| report.errors).sum::<u64>();
    let costs = Vec::from_iter(reports.iter().map(|report| report.cpu_ms_per_tx));
    let ratio = in_turn(context).await?;
    let figure = format!(
        "{ratio:.1} times, median of {ROUNDS} rounds; {costs:.1?} ms of CPU time; {failed} writes failed"
    );
    let finding = Finding::new(figure, ratio <= RATIO_MAX && failed == 0).details(&reports);
    Ok(bench::with_errors(finding, &reports))
}

/// The cost among 16 by that among 4, each under load alone and right after the other: a machine's speed changes from minute to minute.
async fn in_turn(context: &Context) -> Outcome<f64> {
    let few = Trial::up(context, "few", &topology(SIZES[0], 0)).await?;
    let many = Trial::up(context, "many", &topology(SIZES[2], 0)).await?;
    let load = |trial| bench::run(trial, "submit", IN_FLIGHT, SECONDS, &[]);
    let mut ratios = Vec::new();
    for _ in 0..ROUNDS {
        let (few, many) = (load(&few).await?, load(&many).await?);
        ratios.push(many.cpu_ms_per_tx / few.cpu_ms_per_tx);
    }
    ratios.sort_by(f64::total_cmp);
    Ok(ratios[ROUNDS / 2])
}

/// Stops the largest minorities, until each peer was in one; answers how many writes of the others failed.
async fn without_minorities(trial: &Trial) -> Outcome<u64> {
    let peers = trial.session().file().nodes_of("peer");
    let mut peers = Vec::from_iter(peers.map(|peer| peer.name.as_str()));
    let (minority, mut failed) = ((peers.len() - 1) / 2, 0);
    for _ in 0..peers.len().div_ceil(minority) {
        trial.agreed().await?;
        let (stopped, others) = peers.split_at(minority);
        trial.kill(stopped).await?;
        let load = Load::start(trial, CLIENTS, others)?;
        load.wait_for(WRITES, PATIENCE).await?;
        failed += load.failed();
        load.stop()?;
        trial.restart().await?;
        peers.rotate_left(minority);
    }
    Ok(failed)
}
