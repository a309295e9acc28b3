//! Group `promises`: what the released commit stored and offered works, and no slower.
//!
//! For speed both programs run a network each, under the same load at the same moment: so they have the same neighbours.

use std::path::PathBuf;
use std::time::Duration;

use carecord::error::Outcome;

use super::bench;
use crate::checkout::{self, RELEASED};
use crate::program::Program;
use crate::suite;
use crate::trial::{BENCH, Trial};
use crate::{Check, Context, Finding};

/// The first release with commands for hosts, 0.2.0.
pub(super) const PREVIOUS: &str = "145e6ad";
/// Release 0.3.0.
pub(super) const V030: &str = "6a5fa75";
/// The latest release, 0.4.0.
pub(super) const LATEST: &str = "afdb3a80";
/// Names a program of the release to compare with, built with the same profile as the one under test.
pub(super) const BASELINE_VARIABLE: &str = "CARECORD_BASELINE_BIN";
const ROUNDS: usize = 5;
const SECONDS: usize = 10;
const IN_FLIGHT: usize = 256;
/// Leaves room for noise.
const COST_RATIO_MAX: f64 = 1.05;
const BUILD_PATIENCE: Duration = Duration::from_secs(4 * 3_600);

pub(super) const CHECKS: &[Check] = &[Check {
    name: "compat",
    group: "promises",
    goal: "The public Rust, JavaScript and Python interfaces contain those of every release",
    work: |_| Box::pin(compat()),
}];

async fn compat() -> Outcome<Finding> {
    let said =
        Program::new(suite::sources().join("scripts/semver.sh")).succeed(BUILD_PATIENCE).await?;
    let compared = said.out.lines().filter(|line| line.starts_with("ok ")).count();
    Ok(Finding::new(format!("{compared} comparisons found no break"), compared > 0))
}

pub(super) async fn speed(context: &Context) -> Outcome<Finding> {
    let released = Context { binary: released_program(context).await?, ..context.clone() };
    let old = Trial::up(&released, "bench-released", BENCH).await?;
    let new = Trial::up(context, "bench-current", BENCH).await?;
    let load = |trial| bench::run(trial, "submit", IN_FLIGHT, SECONDS, &[]);
    let mut rounds = Vec::new();
    for _ in 0..ROUNDS {
        rounds.push(tokio::try_join!(load(&new), load(&old))?);
    }
    let median = |of: fn(&bench::Report) -> f64| {
        let mut ratios: Vec<f64> = rounds.iter().map(|(new, old)| of(new) / of(old)).collect();
        ratios.sort_by(f64::total_cmp);
        ratios[ROUNDS / 2]
    };
    let (cost, rate) = (median(|it| it.cpu_ms_per_tx), median(|it| it.committed_per_second));
    let figure = format!(
        "{cost:.2} of {RELEASED}'s CPU time per transaction, {rate:.2} of its throughput; medians of {ROUNDS} rounds"
    );
    Ok(Finding::new(figure, cost > 0.0 && cost <= COST_RATIO_MAX).details(&rounds))
}

/// The released commit's program for servers, built once.
pub(super) async fn released_program(context: &Context) -> Outcome<PathBuf> {
    program_of(context, RELEASED).await
}

/// A release's program for checks that measure no speed.
pub(super) async fn any_build_of(commit: &str) -> Outcome<PathBuf> {
    let build = Program::new(suite::sources().join("scripts/released.sh")).args([commit]);
    Ok(build.succeed(BUILD_PATIENCE).await?.out.trim().into())
}

/// The same of the current commit with a patch.
pub(super) async fn patched_build(patch: &str) -> Outcome<PathBuf> {
    let build = Program::new(suite::sources().join("scripts/released.sh")).args(["HEAD", patch]);
    Ok(build.succeed(BUILD_PATIENCE).await?.out.trim().into())
}

/// The program in [`BASELINE_VARIABLE`], or else the release's server build.
pub(super) async fn baseline_of(context: &Context, commit: &str) -> Outcome<PathBuf> {
    match std::env::var_os(BASELINE_VARIABLE) {
        Some(given) => Ok(given.into()),
        None => program_of(context, commit).await,
    }
}

/// A release's program for servers, built once.
pub(super) async fn program_of(context: &Context, commit: &str) -> Outcome<PathBuf> {
    let cache = checkout::cache_of(commit);
    let program = cache.join("dist/carecord");
    if !program.exists() {
        let clone = checkout::clone(context, commit).await?;
        let make = Program::new("make").args(["release"]).within(&clone);
        checkout::cached_in(make, &cache).succeed(BUILD_PATIENCE).await?;
    }
    Ok(program)
}
