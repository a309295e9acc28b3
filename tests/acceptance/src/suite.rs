//! Checks that consist of tests: the rows of `tests/suites.toml`, and tests that a check runs as one of its steps.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use serde::Deserialize;
use serde::de::DeserializeOwned;

use crate::program::Program;
use crate::run::catalog::{self, Test};
use crate::run::tally::Tally;
use crate::{Context, Finding, checks};

/// Includes the first build of a separate workspace.
const TIMEOUT: Duration = Duration::from_secs(3_600);

/// A check that consists of tests. `tests/suites.toml` describes the fields.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Row {
    pub(crate) group: String,
    pub(crate) goal: String,
    pub(crate) tests: Vec<Suite>,
    #[serde(default)]
    pub(crate) sizes: BTreeMap<String, Size>,
}

#[derive(Debug, Deserialize)]
pub(crate) struct Size {
    pub(crate) full: usize,
    pub(crate) least: usize,
}

/// Tests of one test program.
#[derive(Debug, Deserialize)]
pub(crate) struct Suite {
    pub(crate) program: String,
    pub(crate) names: Vec<String>,
    pub(crate) min: usize,
}

impl Suite {
    pub(crate) fn all_of(program: &str, min: usize) -> Self {
        Self { program: program.to_owned(), names: vec![String::new()], min }
    }

    /// Its tests. It is an error if some are missing.
    pub(crate) fn select<'a>(&self, all: &'a [Test]) -> Outcome<Vec<&'a Test>> {
        let Self { program, names, min } = self;
        let found = Vec::from_iter(
            all.iter().filter(|it| names.iter().any(|part| it.matches(program, part))),
        );
        if found.len() >= *min {
            return Ok(found);
        }
        let cause = format!("{} tests match {names:?}, but there should be {min}", found.len());
        Err(Failure::new(Code::Short, cause).at(program))
    }
}

/// The rows by the names of their checks.
pub(crate) fn rows() -> Outcome<BTreeMap<String, Row>> {
    let mut rows: BTreeMap<String, Row> = read_toml("tests/suites.toml")?;
    rows.insert("bad-input".to_owned(), checks::threats::row()?);
    Ok(rows)
}

/// Reads a file of the checkout.
pub(crate) fn read_toml<T: DeserializeOwned>(path: &str) -> Outcome<T> {
    let text = carecord::state::read_text(&sources().join(path))?;
    toml::from_str(&text).map_err(|error| Failure::new(Code::File, error).at(path))
}

/// Runs the tests of `suite` one after another, with these variables set. A test that lacks its data fails the check.
pub(crate) async fn run(
    context: &Context,
    suite: &Suite,
    variables: &[(&str, String)],
) -> Outcome<Finding> {
    let (all, mut tally) = (catalog::all().await?, Tally::default());
    let left_out = context.work.join("left-out");
    for test in suite.select(&all)? {
        let program =
            variables.iter().fold(test.command(&left_out), |it, (name, value)| it.env(name, value));
        tally.add(&Tally::of(&program.run(TIMEOUT).await?).with_left_out(&left_out));
    }
    Ok(tally.strict_finding())
}

/// Runs a whole test program, in which at least `tests_min` tests must pass.
pub(crate) async fn finding_of(tests: Program, tests_min: usize) -> Outcome<Finding> {
    let tally = Tally::of(&tests.succeed(TIMEOUT).await?);
    let finding = tally.strict_finding();
    Ok(Finding { ok: finding.ok && tally.passed >= tests_min, ..finding })
}

/// The folder with the workspace's sources: where the run was started, or else where this binary was built.
///
/// Checkouts share a build cache, so the second may be another checkout than the first.
pub(super) fn sources() -> PathBuf {
    let here = std::env::current_dir().unwrap_or_default();
    if here.join("network/Cargo.toml").exists() {
        return here;
    }
    let built = Path::new(env!("CARGO_MANIFEST_DIR"));
    built.ancestors().nth(2).unwrap_or(built).to_owned()
}

pub(super) fn cargo() -> OsString {
    std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into())
}
