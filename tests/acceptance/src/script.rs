//! Checks in JavaScript. Each ends with a line of JSON: its figure, and what is wrong.

use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use serde::Deserialize;

use crate::program::Program;
use crate::suite::sources;
use crate::{Context, Finding};

const PATIENCE: Duration = Duration::from_secs(1_800);

#[derive(Deserialize)]
struct Verdict {
    figure: String,
    wrong: Vec<String>,
}

/// `ROOM/checks/NAME.js`.
pub(super) fn check(context: &Context, room: &str, name: &str) -> Program {
    Program::new(sources().join("scripts/javascript.sh"))
        .args(["check", room, name])
        .env("CARECORD_BIN", &context.binary)
        .env("CARECORD_SHOTS", context.reports.join("portal"))
}

pub(super) async fn verdict(check: Program) -> Outcome<Finding> {
    verdict_within(check, PATIENCE).await
}

pub(super) async fn verdict_within(check: Program, timeout: Duration) -> Outcome<Finding> {
    let said = check.succeed(timeout).await?;
    let Verdict { figure, wrong } =
        serde_json::from_str(said.out.lines().last().unwrap_or_default())
            .map_err(|_| Failure::new(Code::Short, said.last_words()))?;
    let finding = Finding::new(figure, wrong.is_empty());
    Ok(wrong.into_iter().fold(finding, Finding::remark))
}
