//! One check in a process of its own: `carecord-acceptance check NAME FILE` writes its finding to the file.

use std::path::Path;
use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::state::replace_file;

use crate::homes::{self, Homes};
use crate::program::{Program, Said};
use crate::{Context, Finding, checks, trial};

pub(super) const VERB: &str = "check";

/// The child's side. It works in a directory beside `file`, which its parent removes.
pub(super) async fn main(context: Context, name: &str, file: &Path) -> Outcome<()> {
    let check = checks::all().into_iter().find(|check| check.name == name);
    let check = check.ok_or_else(|| Failure::new(Code::Argument, "no such check").at(name))?;
    let context = Context { work: file.with_file_name("work"), ..context };
    std::fs::create_dir_all(&context.work).map_err(|error| Failure::file(&context.work, &error))?;
    let finding =
        homes::run(&context, &check).await.unwrap_or_else(|it| could_not_run(it.to_string()));
    trial::end_all_within(&context.work);
    replace_file(file, &serde_json::to_vec(&finding).expect("a finding is plain data"))
}

/// Completes the command line of `runner`, which ends with this program.
pub(super) fn command(runner: Program, context: &Context, name: &str, file: &Path) -> Program {
    runner
        .args([VERB, name])
        .args([file])
        .env("TIER", context.tier.to_string())
        .env("SCALE", context.scale.to_string())
        .env(homes::VARIABLE, context.homes.map_or("", Homes::word))
}

/// What a child that has exited found.
pub(super) fn finding(file: &Path, said: &Said) -> Finding {
    let written = std::fs::read(file).ok().and_then(|bytes| serde_json::from_slice(&bytes).ok());
    written.unwrap_or_else(|| could_not_run(said.last_words()))
}

/// Runs the check `name` again through `runner`, which gives it other namespaces or another clock.
pub(crate) async fn run(
    runner: Program,
    context: &Context,
    name: &str,
    timeout: Duration,
) -> Outcome<Finding> {
    let file = context.work.join("finding.json");
    Ok(finding(&file, &command(runner, context, name, &file).run(timeout).await?))
}

fn could_not_run(cause: String) -> Finding {
    Finding::new("could not run", false).remark(cause)
}
