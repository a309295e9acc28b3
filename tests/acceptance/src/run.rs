//! Runs a tier: [`settings`] → [`plan`] → [`schedule`] → [`report`].

pub(crate) mod catalog;
pub(crate) mod child;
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
use crate::status;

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
    let results = schedule::run(&plan.jobs, settings).await?;
    let report = Report::new(settings, &plan, &results, provenance, begun.elapsed());
    report.publish(settings)?;
    if let Some(page) = settings.status_page() {
        status::record(page, &report)?;
    }
    Ok(if report.has_failed() { ExitCode::FAILURE } else { ExitCode::SUCCESS })
}
