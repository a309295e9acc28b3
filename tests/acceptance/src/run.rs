//! Runs a tier: [`settings`] → [`plan`] → [`schedule`] → [`report`].

pub(crate) mod catalog;
pub(crate) mod child;
pub(crate) mod cores;
mod job;
mod plan;
pub(crate) mod report;
mod schedule;
mod settings;
pub(crate) mod tally;
mod tiers;

use std::path::Path;
use std::process::ExitCode;
use std::time::Instant;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};

use self::plan::Plan;
use self::report::Report;
use self::settings::Settings;
pub(crate) use self::settings::cache;
pub(crate) use self::tiers::Tier;
use self::tiers::Tiers;
use crate::provenance::Provenance;
use crate::{checks, status, suite};

/// Exits with 1 if a test or check fails.
pub(crate) fn main() -> ExitCode {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.map_err(|error| Failure::new(Code::File, error));
    match runtime.and_then(|it| it.block_on(dispatch())) {
        Ok(code) => code,
        Err(failure) => {
            settings::output().failure(&failure);
            failure.exit_code()
        }
    }
}

async fn dispatch() -> Outcome<ExitCode> {
    let tiers = Tiers::read()?;
    let settings = Settings::from_environment(&tiers)?;
    let arguments = Vec::from_iter(std::env::args().skip(1));
    match Vec::from_iter(arguments.iter().map(String::as_str))[..] {
        [] => return run(&settings, &tiers).await,
        // For scripts/acceptance.sh, which must know which program to build.
        ["tier"] => println!("{}", settings.context.tier),
        ["list"] if settings.context.tier == Tier::Quick => list_tests(&settings, &tiers).await?,
        ["list"] => list(&settings, &tiers)?,
        [child::VERB, name, file] => child::main(settings.context, name, Path::new(file)).await?,
        _ => {
            return Err(Failure::new(Code::Argument, "this program takes no arguments")
                .hint("docs/internals/testing.md lists its variables"));
        }
    }
    Ok(ExitCode::SUCCESS)
}

async fn run(settings: &Settings, tiers: &Tiers) -> Outcome<ExitCode> {
    let (begun, provenance) = (Instant::now(), Provenance::of_this_run());
    let tests = catalog::all().await?;
    let plan = Plan::new(settings, tiers, &tests)?;
    let mut results = schedule::Results::new();
    let outcome = schedule::run(&plan.jobs, settings, &mut results).await;
    let report = Report::new(settings, &plan, &results, provenance, begun.elapsed());
    // An interrupted run reports what it has found so far, but it fails and is not recorded.
    report.publish(settings)?;
    outcome?;
    if let Some(page) = settings.status_page() {
        status::record(page, &report)?;
    }
    Ok(if report.has_failed() { ExitCode::FAILURE } else { ExitCode::SUCCESS })
}

async fn list_tests(settings: &Settings, tiers: &Tiers) -> Outcome<()> {
    let plan = Plan::new(settings, tiers, &catalog::all().await?)?;
    let ids = Vec::from_iter(plan.jobs.iter().map(|it| it.id.as_str()));
    settings.context.output.result(&ids, || ids.join("\n"));
    Ok(())
}

/// Prints the selected checks of all tiers, with their goals.
fn list(settings: &Settings, tiers: &Tiers) -> Outcome<()> {
    let rows = suite::rows()?;
    let mut all = Vec::from_iter(checks::all().iter().map(|it| [it.group, it.name, it.goal]));
    all.extend(rows.iter().map(|(name, row)| [&row.group, name, &row.goal].map(String::as_str)));
    let [name, group, goal] = plan::SLOW_TESTS;
    all.push([group, name, goal]);
    all.retain(|[group, name, _]| settings.selection.includes(name, group));
    settings.selection.require(&Vec::from_iter(all.iter().map(|it| it[1])), "the project")?;
    all.sort_unstable();
    let line = |[group, name, goal]: &[&str; 3]| {
        let tier = if tiers.is_measurement(name) { Tier::Measure } else { Tier::Full };
        format!("{group:10} {name:24} {:7} {goal}", tier.to_string())
    };
    settings.context.output.result(&all, || Vec::from_iter(all.iter().map(line)).join("\n"));
    Ok(())
}
