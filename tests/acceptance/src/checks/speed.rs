//! Group `speed`: each figure is a ratio to the server build of an earlier release, as the median of alternating rounds.

mod round;

use carecord::error::Outcome;

use super::released::{PREVIOUS, program_of};
use crate::program::Program;
use crate::suite::sources;
use crate::{Check, Context, Finding};
use Bound::{AtLeast, AtMost};
use round::{Load, PATIENCE, Round};

/// The release with which throughput, storage and memory are compared.
const BASELINE: &str = "6a5fa75";
const ROUNDS: usize = 5;
const OVERLOAD_CALLERS: usize = 4_096;
/// The best throughput is that of one of these numbers of callers.
const USUAL_CALLERS: [usize; 2] = [256, 512];

#[derive(Clone, Copy)]
enum Bound {
    AtLeast(f64),
    AtMost(f64),
}

/// A figure's unit, how it is read from a round, and the bound of its ratio.
type Goal = (&'static str, fn(&Round) -> f64, Bound);

const STORED: Goal = ("bytes stored per transaction", |it| it.bytes_per_tx, AtMost(1.0));
const IDLE: Goal = ("MiB idle", |it| it.idle_mib, AtMost(1.0));
const LOADED: Goal = ("MiB under load", |it| it.loaded_mib, AtMost(1.0));
const LATENCY: Goal = ("ms", |it| it.report.p50_ms, AtMost(0.6));

/// A load that only today's program runs, and the bounds of its own figures.
type Floor = (Load, &'static [Goal]);

const WRITES_FLOOR: Floor = (
    Load::Writes(512),
    &[(
        "of the limit set by signature verification",
        |it| it.figure("share_of_limit"),
        AtLeast(0.45),
    )],
);
const LATENCY_FLOOR: Floor = (Load::Writes(1), &[("ms", |it| it.report.p50_ms, AtMost(20.0))]);
const QUERIES_FLOOR: Floor = (Load::Queries, &[rate(8_000.0)]);
const HEALTH_FLOOR: Floor = (
    Load::HealthOnMain,
    &[
        rate(1_200.0),
        (
            "ms from consent to first read (p99)",
            |it| it.figure("first_read_p99_ms"),
            AtMost(1_000.0),
        ),
    ],
);

impl Bound {
    fn admits(self, figure: f64) -> bool {
        match self {
            AtLeast(least) => figure >= least,
            AtMost(most) => figure <= most,
        }
    }
}

const fn rate(least: f64) -> Goal {
    ("per second", |it| it.report.committed_per_second, AtLeast(least))
}

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "speed-writes",
        group: "speed",
        goal: "With Fabric's standard calls, writes of 100 random bytes reach 1.4 times the throughput of 6a5fa75, with no more storage or memory. Carecord's own calls reach 0.45 of the limit set by signature verification",
        work: |it| {
            Box::pin(compare(
                it,
                BASELINE,
                Load::StandardWrites,
                vec![rate(1.4), STORED, IDLE, LOADED],
                Some(WRITES_FLOOR),
            ))
        },
    },
    Check {
        name: "speed-health",
        group: "speed",
        goal: "The health workload on home channels reaches 1.4 times the throughput of 6a5fa75, with no more storage or memory. On the main channel it reaches 1,200 calls a second, and a first read follows consent within 1 s (p99)",
        work: |it| {
            Box::pin(compare(
                it,
                BASELINE,
                Load::Health,
                vec![rate(1.4), STORED, LOADED],
                Some(HEALTH_FLOOR),
            ))
        },
    },
    Check {
        name: "speed-service",
        group: "speed",
        goal: "With Fabric's standard calls, writes through a chaincode service reach 1.3 times the throughput of 6a5fa75",
        work: |it| Box::pin(compare(it, BASELINE, Load::ServiceWrites, vec![rate(1.3)], None)),
    },
    Check {
        name: "speed-evaluations",
        group: "speed",
        goal: "Queries through a chaincode service reach 1.2 times the throughput of 6a5fa75. A built-in chaincode answers 8,000 a second out of 100,000 keys",
        work: |it| {
            Box::pin(compare(
                it,
                BASELINE,
                Load::ServiceQueries,
                vec![rate(1.2)],
                Some(QUERIES_FLOOR),
            ))
        },
    },
    Check {
        name: "speed-latency",
        group: "speed",
        goal: "With one transaction in flight, the median latency is at most 0.6 of that of 0.2.0, and under 20 ms",
        work: |it| {
            Box::pin(compare(it, PREVIOUS, Load::Writes(1), vec![LATENCY], Some(LATENCY_FLOOR)))
        },
    },
    Check {
        name: "speed-overload",
        group: "speed",
        goal: "4,096 callers that retry at once get at least 0.85 of the best throughput",
        work: |it| Box::pin(overload(it)),
    },
    Check {
        name: "pgo-profile",
        group: "speed",
        goal: "The PGO profile was made with this compiler and these dependencies, and most of its functions are in the program",
        work: |it| Box::pin(profile(it)),
    },
    Check {
        name: "speed-first-build",
        group: "speed",
        goal: "`make demo` from an empty cache takes at most 0.8 of the CPU time of 0.2.0",
        work: |it| Box::pin(super::clean_clone::first_run(it, PREVIOUS, 0.8)),
    },
];

async fn compare(
    context: &Context,
    baseline: &str,
    load: Load,
    goals: Vec<Goal>,
    floor: Option<Floor>,
) -> Outcome<Finding> {
    let programs = [program_of(context, baseline).await?, context.binary.clone()];
    let mut rounds = [Vec::new(), Vec::new()];
    for number in 0..context.scaled(ROUNDS, 1) {
        for side in [number % 2, 1 - number % 2] {
            rounds[side].push(Round::run(context, &programs[side], load).await?);
        }
    }
    let mut finding = judge(context, &rounds, &goals);
    if let Some((load, bounds)) = floor {
        let round = Round::run(context, &context.binary, load).await?;
        for (unit, read, bound) in bounds {
            finding.figure += &format!("; alone {:.2} {unit}", read(&round));
            finding.ok &= bound.admits(read(&round));
        }
    }
    Ok(finding)
}

async fn overload(context: &Context) -> Outcome<Finding> {
    let (mut best, mut overloaded) = (Vec::new(), Vec::new());
    let (run, goal) = (|load| Round::run(context, &context.binary, load), rate(0.85));
    for _ in 0..context.scaled(ROUNDS, 1) {
        let [few, many] = USUAL_CALLERS.map(Load::Writes);
        let (few, many) = (run(few).await?, run(many).await?);
        best.push(if goal.1(&few) > goal.1(&many) { few } else { many });
        overloaded.push(run(Load::Writes(OVERLOAD_CALLERS)).await?);
    }
    Ok(judge(context, &[best, overloaded], &[goal]))
}

fn judge(context: &Context, rounds: &[Vec<Round>; 2], goals: &[Goal]) -> Finding {
    let errors: u64 = rounds[1].iter().map(|it| it.report.errors).sum();
    let (mut figures, mut ok) = (Vec::new(), errors == 0);
    for (unit, read, bound) in goals {
        let ratio =
            median(rounds[0].iter().zip(&rounds[1]).map(|(old, new)| read(new) / read(old)));
        let [old, new] = rounds.each_ref().map(|side| median(side.iter().map(read)));
        figures.push(format!("{ratio:.2} ({new:.1} against {old:.1} {unit})"));
        ok &= bound.admits(ratio);
    }
    let finding = Finding::new(format!("{}; {errors} calls failed", figures.join("; ")), ok);
    context.scale_remark(finding.details(rounds), &format!("{} rounds", rounds[0].len()))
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
