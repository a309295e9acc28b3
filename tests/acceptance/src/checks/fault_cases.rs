//! Runs the fault cases of the test data.
//!
//! Each case is a script that exits with 0 if the product behaves correctly, and reports what it saw in its last line.

use std::path::{Path, PathBuf};
use std::time::Duration;

use carecord::error::{Failure, Outcome};

use crate::ledgers::data;
use crate::program::{Program, Said};
use crate::suite::sources;
use crate::{Check, Context, Finding};

const SCRIPT: &str = "run.sh";
const LAUNCHER: &str = include_str!("../../checks/fault-case.sh");
const TIMEOUT: Duration = Duration::from_secs(600);
/// Cases that no correct product can pass, each with the JavaScript test that runs in its place: file and name.
///
/// This one launches its app without PKCE, which the case `smart-launch-without-pkce` requires the server to refuse.
const REPLACED: [(&str, &str, &str); 1] = [(
    "warning-none-for-a-narrow-app",
    "sdk/systems/test/smart.test.js",
    "an app that may not read allergies still gets the warning against an order",
)];

macro_rules! cases {
    ($name:literal, $group:literal, $directory:literal, $count:literal) => {
        Check {
            name: $name,
            group: $group,
            goal: concat!($count, " of ", $count, " cases are right"),
            work: |context| Box::pin(run(context, $directory, $count)),
        }
    };
}

pub(super) const CHECKS: &[Check] = &[
    cases!("faults-access", "access", "faults/access", 19),
    cases!("faults-authority", "access", "faults/authority", 8),
    cases!("faults-chart", "chart", "faults/chart", 41),
    cases!("faults-claims", "claims", "faults/claims", 28),
    cases!("faults-clinical", "chart", "faults/clinical", 11),
    cases!("faults-meaning", "chart", "faults/meaning", 11),
    cases!("faults-custody", "access", "faults/custody", 9),
    cases!("faults-fabric", "fabric", "faults/fabric", 4),
    cases!("faults-projects", "fabric", "faults/projects", 8),
    cases!("faults-manual", "manual", "faults/manual", 2),
    cases!("faults-operations", "operations", "faults/operations", 9),
    cases!("faults-feed", "portal", "faults/feed", 4),
    cases!("faults-pages", "portal", "faults/pages", 6),
    cases!("faults-portal", "portal", "faults/portal", 8),
    cases!("faults-benefits", "claims", "faults/benefits", 11),
    cases!("faults-payers", "claims", "faults/payers", 8),
    cases!("faults-durability", "operations", "faults/durability", 12),
    cases!("faults-uptime", "operations", "faults/uptime", 6),
    cases!("faults-host", "operations", "faults/host", 3),
    cases!("faults-commands", "manual", "faults/commands", 3),
    cases!("faults-ci", "fabric", "faults/ci", 4),
    cases!("cases", "outside", "cases", 21),
];

/// Runs the cases in a directory of the test data on one demo network. Fewer than `cases_min` mean that the data is incomplete.
async fn run(context: &Context, directory: &str, cases_min: usize) -> Outcome<Finding> {
    let directory = match data(directory) {
        Ok(directory) => directory,
        Err(missing) => return Ok(left_out(&missing)),
    };
    let cases = cases_in(&directory).map_err(|error| Failure::file(&directory, &error))?;
    let dir = context.work.join("network");
    let network = |args: &[&str]| {
        Program::new(&context.binary).args(["network"]).args(args).env("CARECORD_DIR", &dir)
    };
    // The cases need the portal, which only `--demo` starts and only `network down` stops.
    let started = network(&["up", "--demo", "--detach", "--quiet"]).succeed(TIMEOUT).await;
    let (mut wrong, mut replaced) = (Vec::new(), Vec::new());
    if started.is_ok() {
        for case in &cases {
            wrong.extend(match REPLACED.iter().find(|(name, ..)| case.ends_with(name)) {
                Some((name, file, test)) => {
                    replaced.push(format!("{name} is replaced by a test in {file}"));
                    fault_of_test(context, file, test).await
                }
                None => fault_of(context, &dir, case).await,
            });
        }
    }
    let stopped = network(&["down"]).succeed(TIMEOUT).await;
    started.and(stopped)?;
    let figure = format!("{} of {} cases are right", cases.len() - wrong.len(), cases.len());
    let finding = Finding::new(figure, wrong.is_empty() && cases.len() >= cases_min);
    Ok(wrong.into_iter().chain(replaced).fold(finding, Finding::remark))
}

fn left_out(missing: &Failure) -> Finding {
    Finding { left_out: true, ..Finding::new("no test data", false).remark(missing.in_one_line()) }
}

/// The directory may itself be one case.
fn cases_in(directory: &Path) -> std::io::Result<Vec<PathBuf>> {
    let entries = std::fs::read_dir(directory.canonicalize()?)?;
    let mut cases: Vec<PathBuf> =
        entries.map(|entry| entry.map(|it| it.path())).collect::<Result<_, _>>()?;
    cases.push(directory.canonicalize()?);
    cases.retain(|case| case.join(SCRIPT).exists());
    cases.sort();
    Ok(cases)
}

/// Runs one case against the network in `dir`, and returns what it reports if it fails.
async fn fault_of(context: &Context, dir: &Path, case: &Path) -> Option<String> {
    let script = Program::new("bash")
        .args(["-c", LAUNCHER])
        .args([case.join(SCRIPT)])
        .env("CARECORD", &context.binary)
        .env("CARECORD_DIR", dir)
        .env("CARECORD_SOURCE", sources());
    let report = match script.run(TIMEOUT).await {
        Ok(said) if said.ok => return None,
        Ok(said) if said.out.is_empty() => said.last_words(),
        // A case whose set-up fails prints the cause before its last line.
        Ok(said) => Said { err: String::new(), ..said }.last_words(),
        Err(failure) => failure.in_one_line(),
    };
    Some(format!("{}: {report}", case.file_name().unwrap_or_default().display()))
}

/// Runs one JavaScript test, and returns a report unless exactly that test passes.
async fn fault_of_test(context: &Context, file: &str, test: &str) -> Option<String> {
    let node = Program::new("node")
        .args(["--test", "--test-reporter=tap", "--test-name-pattern", test, file])
        .env("CARECORD_BIN", &context.binary)
        .within(&sources());
    match node.succeed(TIMEOUT).await {
        Ok(said) if said.out.contains(test) && said.out.contains("# pass 1\n") => None,
        Ok(_) => Some(format!("{file} has no test {test:?}")),
        Err(failure) => Some(failure.in_one_line()),
    }
}
