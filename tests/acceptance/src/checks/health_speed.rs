//! Group `health`: how fast single contracts decide. The benches of `chaincode/health/benches` say what they time, and the slowest
//! of their runs counts.

use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use serde::Deserialize;

use crate::program::Program;
use crate::suite::{cargo, sources};
use crate::{Check, Finding};

const SOLVE_MS_MAX: f64 = 100.0;
const VERIFY_MS_MAX: f64 = 1_000.0;
const STATES_MIN: f64 = 10_000.0;
/// Building a bench may take minutes on a machine that never did.
const BUILD_PATIENCE: Duration = Duration::from_secs(3_600);

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "matching-speed",
        group: "health",
        goal: "The contract matches 300 x 300 in under 100 ms, and verifies a matching of 2,000 x 2,000 in under 1 s",
        work: |_| Box::pin(matching()),
    },
    Check {
        name: "channel-state-speed",
        group: "health",
        goal: "One core verifies both signatures of over 10,000 payment channel states per second",
        work: |_| Box::pin(channel_states()),
    },
];

/// What the benches of the health contracts print on one line for each figure.
#[derive(Debug, Deserialize)]
struct Figure {
    figure: String,
    unit: String,
    best: f64,
    worst: f64,
}

async fn matching() -> Outcome<Finding> {
    let figures = bench("matching").await?;
    let [solve, verify] = &figures[..] else { return Err(missing("matching")) };
    let ok = solve.worst < SOLVE_MS_MAX && verify.worst < VERIFY_MS_MAX;
    Ok(Finding::new(format!("{solve}; {verify}"), ok))
}

async fn channel_states() -> Outcome<Finding> {
    let figures = bench("channel_states").await?;
    let [one, both] = &figures[..] else { return Err(missing("channel_states")) };
    let ok = one.worst > STATES_MIN && both.worst > STATES_MIN;
    Ok(Finding::new(format!("{one}; {both}"), ok))
}

/// Runs one of the benches of the health contracts.
async fn bench(name: &str) -> Outcome<Vec<Figure>> {
    // With the package that was built last: alone, the contracts and all below them would be compiled again.
    let packages = ["--package", "carecord-health", "--package", "carecord"];
    let args = [&["bench", "--locked", "--quiet"], &packages[..], &["--bench", name]].concat();
    let program = Program::new(cargo()).args(args).within(&sources());
    let said = program.succeed(BUILD_PATIENCE).await?;
    Ok(said.out.lines().filter_map(|line| serde_json::from_str(line).ok()).collect())
}

fn missing(bench: &str) -> Failure {
    Failure::new(Code::Short, format!("the bench {bench} did not print its two figures"))
}

impl std::fmt::Display for Figure {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { figure, unit, best, worst } = self;
        write!(f, "{figure} {worst:.0} {unit} (best {best:.0})")
    }
}
