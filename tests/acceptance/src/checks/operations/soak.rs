//! Leaves a whole network running, and checks that nothing grows with time. The scripts are in `checks/soak`.

use std::path::Path;
use std::process::ExitCode;
use std::time::Duration;

use carecord::error::Outcome;
use carecord_client::insurer::{Options, connect};

use super::deployment::in_namespaces;
use crate::checks::released::any_build_of;
use crate::program::Program;
use crate::suite::sources;
use crate::{Context, Finding, script};

const TIMEOUT: Duration = Duration::from_secs(6 * 3_600);
/// The simulated hours that are judged, at the full size and at the smallest. The warm-up comes before them.
const HOURS: usize = 30 * 24;
const HOURS_MIN: usize = 24;
const REAL_MINUTES: usize = 120;
const REAL_MINUTES_MIN: usize = 6;
/// The release whose peers leak a block stream after each silence.
const LEAKING_RELEASE: &str = "afdb3a80";
/// Words of the violations that the release must cause, and those that the leaks of `leaks.c` must cause.
const RELEASE_VIOLATIONS: [&str; 2] = ["orderer: block streams grew", "blocks were sent"];
const PLANTED_VIOLATIONS: [&str; 3] = [
    "HospitalA portal: connections grew",
    "HospitalB orderer: threads grew",
    "HospitalA sync: heap grew",
];

pub(super) async fn simulated(context: &Context) -> Outcome<Finding> {
    let hours = context.scaled(HOURS, HOURS_MIN);
    let finding = run(context, "soak", &context.binary, &[format!("--hours={hours}")]).await?;
    Ok(context.scale_remark(finding, &format!("{hours} simulated hours")))
}

pub(super) async fn in_real_time(context: &Context) -> Outcome<Finding> {
    let minutes = context.scaled(REAL_MINUTES, REAL_MINUTES_MIN);
    let options = [format!("--real-minutes={minutes}")];
    let finding = run(context, "soak-real-time", &context.binary, &options).await?;
    Ok(context.scale_remark(finding, &format!("{minutes} minutes")))
}

/// Runs the shortest `soak`, because a leak is hardest to see there.
pub(super) async fn planted(context: &Context) -> Outcome<Finding> {
    let release = any_build_of(LEAKING_RELEASE).await?;
    let options = [format!("--hours={HOURS_MIN}"), "--plant-leaks".to_owned()];
    let with_leaks = run(context, "soak-planted", &context.binary, &options).await?;
    if with_leaks.left_out {
        return Ok(with_leaks);
    }
    let with_release = run(context, "soak-release", &release, &options[..1]).await?;
    let caught = count_reported(&with_leaks, &PLANTED_VIOLATIONS);
    let seen = count_reported(&with_release, &RELEASE_VIOLATIONS);
    let figure = format!(
        "{caught} of {} planted leaks caught; {seen} of {} signs of the leak in {LEAKING_RELEASE} seen",
        PLANTED_VIOLATIONS.len(),
        RELEASE_VIOLATIONS.len()
    );
    let ok = caught == PLANTED_VIOLATIONS.len() && seen == RELEASE_VIOLATIONS.len();
    let remarks = [with_leaks.remark, with_release.remark].into_iter().flatten();
    Ok(remarks.fold(Finding::new(figure, ok), Finding::remark))
}

fn count_reported(finding: &Finding, violations: &[&str]) -> usize {
    let reported = finding.remark.as_deref().unwrap_or_default();
    violations.iter().filter(|words| reported.contains(**words)).count()
}

async fn run(context: &Context, name: &str, binary: &Path, options: &[String]) -> Outcome<Finding> {
    // The script cannot fetch anything in its namespace.
    let install = Program::new(sources().join("scripts/javascript.sh")).args(["install", "portal"]);
    install.succeed(TIMEOUT).await?;
    let soak = match in_namespaces(context, name, "soak/soak.sh").await {
        Ok(soak) => soak,
        Err(left_out) => return Ok(left_out),
    };
    let soak = soak
        .args(options)
        .env("CARECORD_BIN", binary)
        .env("SOAK_CHAINCODE", context.binary.with_file_name("carecord-chaincode-template"))
        .env("SOAK_LISTENER", context.runner())
        .env("SOAK_SAMPLES", context.reports.join(format!("{name}.jsonl")));
    script::verdict_within(soak, TIMEOUT).await
}

/// The Rust SDK's listener as a child process: `print-events NETWORK CLERK PLAN`. It prints the name of each event.
pub(crate) fn listener_if_asked() -> Option<ExitCode> {
    let args = Vec::from_iter(std::env::args().skip(1));
    let [verb, network, clerk, plan] = args.as_slice() else { return None };
    if verb != "print-events" {
        return None;
    }
    if let Err(error) = print_events(Options::new(network, clerk, plan)) {
        eprintln!("{error}");
    }
    Some(ExitCode::FAILURE)
}

/// Returns only with an error.
#[tokio::main(flavor = "current_thread")]
async fn print_events(options: Options) -> Result<(), carecord_client::insurer::Error> {
    let insurer = connect(options).await?;
    let mut events = insurer.events(&[], None).await?;
    loop {
        println!("{}", events.next().await?.name);
    }
}
