//! Group `health`: how fast the health application works on a network, and how fast single contracts decide.
//!
//! | check | method |
//! |---|---|
//! | `bench-health` | `carecord bench health` on a new network of 3 orderers and 2 organisations, each process on its own, every sync made; both organisations endorse. The rate counts calls that the client holds VALID, first call to last answer, without those that had to be refused; up to three runs, of which one must be fast and all complete |
//! | `matching-speed`, `channel-state-speed` | the release benches of `chaincode/health/benches`, which say what they time; the slowest of their runs counts |

use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use serde::{Deserialize, Serialize};

use crate::program::Program;
use crate::suite::{cargo, sources};
use crate::trial::{BENCH, Trial};
use crate::{Check, Context, Finding};

const RATE_MIN: f64 = 1_200.0;
const FIRST_READ_MS_MAX: f64 = 1_000.0;
const PATIENTS: usize = 1_000;
/// Enough to keep two cores busy; with more, calls mostly wait longer for each other.
const IN_FLIGHT: &str = "160";
const SECONDS: usize = 30;
/// Neighbours on the machine can only take speed away: one run that meets both goals is enough. Every run must be complete.
const RUNS_MAX: usize = 3;
const SOLVE_MS_MAX: f64 = 100.0;
const VERIFY_MS_MAX: f64 = 1_000.0;
const STATES_MIN: f64 = 10_000.0;
const PATIENCE: Duration = Duration::from_secs(600);
/// Building a bench may take minutes on a machine that never did.
const BUILD_PATIENCE: Duration = Duration::from_secs(3_600);

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "bench-health",
        group: "health",
        goal: "1,200 VALID opens, grants and anchors per second on 1,000 patients, with one audit entry each. From consent to \
               first read takes under 1 s (p99)",
        work: |context| Box::pin(workload(context)),
    },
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

/// What `carecord bench health -o json` reports, as far as it is needed.
#[derive(Debug, Serialize, Deserialize)]
struct Report {
    committed_per_second: f64,
    committed: u64,
    p50_ms: f64,
    p99_ms: f64,
    cpu_ms_per_tx: f64,
    verify_us: f64,
    share_of_limit: f64,
    errors: u64,
    error_kinds: std::collections::BTreeMap<String, u64>,
    fsyncs: std::collections::BTreeMap<String, u64>,
    refused: u64,
    told: u64,
    transactions: u64,
    audit_entries: u64,
    first_reads: u64,
    first_read_p50_ms: f64,
    first_read_p99_ms: f64,
}

/// What the benches of the health contracts print on one line for each figure.
#[derive(Debug, Deserialize)]
struct Figure {
    figure: String,
    unit: String,
    best: f64,
    worst: f64,
}

async fn workload(context: &Context) -> Outcome<Finding> {
    let trial = Trial::up(context, "bench-health", BENCH).await?;
    let (patients, seconds) = (context.scaled(PATIENTS, 50), context.scaled(SECONDS, 5));
    let mut rates = Vec::new();
    let report = loop {
        let report = load(&trial, patients, seconds).await?;
        trial.agreed().await?;
        rates.push(format!("{:.0}", report.committed_per_second));
        if report.is_fast() || !report.is_complete() || rates.len() == RUNS_MAX {
            break report;
        }
    };
    let ok = report.is_fast() && report.is_complete();
    let finding = Finding::new(report.figure(), ok)
        .remark(report.remark())
        .remark(format!("runs: {} a second", rates.join(", ")))
        .details(&report);
    Ok(context.scale_remark(finding, &format!("{patients} patients, {seconds} s")))
}

async fn load(trial: &Trial, patients: usize, seconds: usize) -> Outcome<Report> {
    let (patients, seconds) = (patients.to_string(), seconds.to_string());
    let args = ["--in-flight", IN_FLIGHT, "--seconds", &seconds, "--patients", &patients];
    let said = trial
        .run(&[&["bench", "health"], &args[..], &["-o", "json", "--quiet"]].concat(), PATIENCE)
        .await?;
    serde_json::from_str(&said.out)
        .map_err(|error| Failure::new(Code::Short, format!("report of bench: {error}")))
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

// === impl Report ===

impl Report {
    /// Whether every call ended as it had to and left its entry.
    fn is_complete(&self) -> bool {
        self.told == self.transactions
            && self.told == self.audit_entries
            && self.errors == 0
            && self.refused * 11 > self.committed
            && self.fsyncs.values().sum::<u64>() > 0
            && self.first_reads > 0
    }

    fn is_fast(&self) -> bool {
        self.committed_per_second >= RATE_MIN && self.first_read_p99_ms < FIRST_READ_MS_MAX
    }

    fn figure(&self) -> String {
        format!(
            "{:.0} a second; consent to first read p99 {:.0} ms; {} entries for {} transactions",
            self.committed_per_second,
            self.first_read_p99_ms,
            self.audit_entries,
            self.transactions
        )
    }

    fn remark(&self) -> String {
        let Self { committed, refused, told, errors, error_kinds, .. } = self;
        let failed = match errors {
            0 => String::new(),
            _ => format!("; {errors} calls failed: {error_kinds:?}"),
        };
        format!(
            "{committed} counted and {refused} refused, {told} on the ledger by what clients were told; {IN_FLIGHT} in \
             flight, p50 {:.0} p99 {:.0} ms; {:.2} ms CPU each, verify {:.1} µs, share of limit {:.2}; {} first reads, p50 {:.0} ms{failed}",
            self.p50_ms,
            self.p99_ms,
            self.cpu_ms_per_tx,
            self.verify_us,
            self.share_of_limit,
            self.first_reads,
            self.first_read_p50_ms
        )
    }
}
