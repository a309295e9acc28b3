//! `carecord query`: counts over people at many hospitals, within a privacy budget.

mod answering;
mod asking;
mod census;
mod journal;
mod pools;

use carecord_client::commands::target::Caller;
use carecord_client::error::Outcome;
use carecord_client::output::Output;
use clap::{Args, Subcommand};

/// The group of commands.
#[derive(Debug, Args)]
#[command(subcommand_required = true, arg_required_else_help = true)]
pub struct Question {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Create a cohort with its hospitals and its privacy budget (researcher or care team).
    #[command(name = "cohort", visible_alias = "pool")]
    Pool(pools::Open),
    /// List all cohorts with their remaining privacy budgets.
    #[command(name = "cohorts", visible_alias = "pools")]
    Pools(Caller),
    /// Agree to a cohort for your hospital, and name its responder (registrar).
    Agree(pools::Agree),
    /// Opt in to being counted in a cohort (patient).
    Join(pools::At),
    /// Opt out of a cohort (patient).
    Leave(pools::At),
    /// Submit a count query to a cohort. Its epsilon is charged to the budget immediately.
    Ask(asking::Ask),
    /// Answer all pending queries from your hospital's EHR data (responder).
    Answer(Box<answering::Answer>),
    /// Show the result of a query, once all hospitals have answered.
    Result(asking::Read),
}

impl Question {
    /// Runs it.
    pub async fn run(self, output: Output) -> Outcome<()> {
        match &self.command {
            Command::Pool(step) => step.caller.placed(pools::open(step, output).await),
            Command::Pools(caller) => caller.placed(pools::list(caller, output).await),
            Command::Agree(step) => step.at.caller.placed(pools::agree(step, output).await),
            Command::Join(at) => at.caller.placed(pools::join(at, output).await),
            Command::Leave(at) => at.caller.placed(pools::leave(at, output).await),
            Command::Ask(step) => step.at.caller.placed(asking::ask(step, output).await),
            Command::Answer(step) => step.caller.placed(answering::answer(step, output).await),
            Command::Result(step) => step.caller.placed(asking::read(step, output).await),
        }
    }
}

/// Epsilon as people write it, in thousandths.
fn thousandths(text: &str) -> Result<u32, String> {
    let (whole, fraction) = text.split_once('.').unwrap_or((text, ""));
    let digits = format!("{whole}{fraction:0<3}");
    let is_plain =
        fraction.len() <= 3 && !text.is_empty() && digits.bytes().all(|it| it.is_ascii_digit());
    digits
        .parse()
        .ok()
        .filter(|_| is_plain)
        .ok_or_else(|| "expected a number with at most three decimals, such as 0.25".to_owned())
}

fn epsilon(thousandths: u32) -> String {
    format!("{}.{:03}", thousandths / 1000, thousandths % 1000)
        .trim_end_matches('0')
        .trim_end_matches('.')
        .to_owned()
}
