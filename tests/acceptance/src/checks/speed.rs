//! Group `speed`: the figures of the benchmarks page, each the median of five rounds on new networks.
//!
//! Rates depend on the machine, so they are reported and not judged. The check `counts` guards the cost of an operation.

mod round;

use carecord::error::Outcome;

use super::released::PREVIOUS;
use crate::program::Program;
use crate::suite::sources;
use crate::{Check, Context, Finding};
use round::{Load, PATIENCE, Round};

const ROUNDS: usize = 5;
const OVERLOAD_CALLERS: usize = 4_096;
/// The best throughput is that of one of these numbers of callers.
const USUAL_CALLERS: [usize; 2] = [256, 512];
/// The share of the best throughput that an overloaded network must keep.
const OVERLOAD_SHARE_MIN: f64 = 0.85;

/// A figure's unit, and how it is read from a round.
type Figure = (&'static str, fn(&Round) -> f64);

const RATE: Figure = ("per second", |round| round.report.committed_per_second);
const LATENCY: Figure = ("ms (median)", |round| round.report.p50_ms);
const SLOWEST: Figure = ("ms (p99)", |round| round.figure("p99_ms"));
const STORED: Figure = ("bytes stored for each", |round| round.bytes_per_tx);
const IDLE: Figure = ("MiB idle", |round| round.idle_mib);
const LOADED: Figure = ("MiB under load", |round| round.loaded_mib);
const CPU: Figure = ("ms of CPU time for each", |round| round.figure("cpu_ms_per_tx"));

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "speed-writes",
        group: "speed",
        goal: "With Fabric's standard calls, no write of 100 random bytes fails under full load. It reports their rate, latency, storage and memory",
        work: |context| {
            let figures = &[RATE, LATENCY, SLOWEST, STORED, IDLE, LOADED];
            Box::pin(measure(context, Load::StandardWrites, figures))
        },
    },
    Check {
        name: "speed-care",
        group: "speed",
        goal: "Among four hospitals with home channels, no operation of `bench care` fails under full load. It reports their rate, latency and cost",
        work: |context| {
            Box::pin(measure(context, Load::Care, &[RATE, LATENCY, SLOWEST, CPU, LOADED]))
        },
    },
    Check {
        name: "speed-service",
        group: "speed",
        goal: "No write through a chaincode service fails under full load. It reports their rate",
        work: |context| Box::pin(measure(context, Load::ServiceWrites, &[RATE])),
    },
    Check {
        name: "speed-evaluations",
        group: "speed",
        goal: "No query through a chaincode service fails under full load. It reports their rate",
        work: |context| Box::pin(measure(context, Load::ServiceQueries, &[RATE])),
    },
    Check {
        name: "speed-latency",
        group: "speed",
        goal: "With one write in flight, the chain has every write that the client counted. It reports their latency",
        work: |context| Box::pin(measure(context, Load::Writes(1), &[LATENCY])),
    },
    Check {
        name: "speed-overload",
        group: "speed",
        goal: "4,096 callers that retry at once get at least 0.85 of the best throughput",
        work: |context| Box::pin(overload(context)),
    },
    Check {
        name: "pgo-profile",
        group: "speed",
        goal: "The PGO profile was made with this compiler and these dependencies, and most of its functions are in the program",
        work: |context| Box::pin(profile(context)),
    },
    Check {
        name: "speed-first-build",
        group: "speed",
        goal: "`make demo` from an empty cache takes at most 0.8 of the CPU time of 0.2.0",
        work: |context| Box::pin(super::clean_clone::first_run(context, PREVIOUS, 0.8)),
    },
];

async fn measure(context: &Context, load: Load, figures: &[Figure]) -> Outcome<Finding> {
    let mut rounds = Vec::new();
    for _ in 0..context.scaled(ROUNDS, 1) {
        rounds.push(Round::run(context, load).await?);
    }
    let mut medians = Vec::new();
    for (unit, read) in figures {
        medians.push(format!("{:.1} {unit}", median(rounds.iter().map(read))));
    }
    Ok(finding(context, &rounds, &medians.join(", "), true))
}

async fn overload(context: &Context) -> Outcome<Finding> {
    let (_, rate) = RATE;
    let mut shares = Vec::new();
    let mut rounds = Vec::new();
    for _ in 0..context.scaled(ROUNDS, 1) {
        let mut best = 0.0_f64;
        for callers in USUAL_CALLERS {
            best = best.max(rate(&Round::run(context, Load::Writes(callers)).await?));
        }
        let overloaded = Round::run(context, Load::Writes(OVERLOAD_CALLERS)).await?;
        shares.push(rate(&overloaded) / best);
        rounds.push(overloaded);
    }
    let share = median(shares);
    let figure = format!("{share:.2} of the best throughput");
    Ok(finding(context, &rounds, &figure, share >= OVERLOAD_SHARE_MIN))
}

fn finding(context: &Context, rounds: &[Round], figure: &str, is_met: bool) -> Finding {
    let errors: u64 = rounds.iter().map(|round| round.report.errors).sum();
    let finding = Finding::new(format!("{figure}; {errors} calls failed"), is_met && errors == 0);
    context.scale_remark(finding.details(&rounds), &format!("{} rounds", rounds.len()))
}

async fn profile(context: &Context) -> Outcome<Finding> {
    let check = Program::new(sources().join("scripts/profile-fits.sh")).args([&context.binary]);
    let said = check.run(PATIENCE).await?;
    Ok(Finding::new(said.out.trim().replace('\n', "; "), said.ok))
}

pub(super) fn median(figures: impl IntoIterator<Item = f64>) -> f64 {
    let mut figures = Vec::from_iter(figures);
    figures.sort_by(f64::total_cmp);
    figures.get(figures.len() / 2).copied().unwrap_or_default()
}
