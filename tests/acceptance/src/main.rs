//! The runner of all three test tiers, and the acceptance checks (`docs/internals/testing.md`).
//!
//! [`run`] selects tests and checks, and runs each in a process of its own. A check in [`checks`] is a function that measures or
//! proves one thing and reports the result.

mod chains;
mod checkout;
mod checks;
mod disk;
mod document;
mod homes;
mod lab;
mod ledgers;
mod load;
mod namespace;
mod program;
mod provenance;
mod registered;
mod run;
mod script;
mod status;
mod suite;
mod trial;
mod writer;

use std::future::Future;
use std::path::PathBuf;
use std::pin::Pin;
use std::process::ExitCode;

use serde::{Deserialize, Serialize};

use carecord::error::Outcome;
use carecord::output::Output;

fn main() -> ExitCode {
    let child = writer::if_asked()
        .or_else(checks::peer_if_asked)
        .or_else(checks::clerk_if_asked)
        .or_else(checks::listener_if_asked)
        .or_else(checks::patient_if_asked);
    child.unwrap_or_else(run::main)
}

/// What a check is given.
#[derive(Debug, Clone)]
pub struct Context {
    /// The tier of the run.
    pub tier: run::Tier,
    /// Part of the full length that long checks run at, 0 to 1.
    pub scale: f64,
    /// Folder for the networks and files of this run.
    pub work: PathBuf,
    /// Folder of the report, for what else a check leaves to be looked at.
    pub reports: PathBuf,
    /// The carecord binary beside this one.
    pub binary: PathBuf,
    /// Shows progress.
    pub output: Output,
    /// Whether the patients of its networks are on home channels.
    pub homes: Option<homes::Homes>,
}

/// What a check found.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Finding {
    /// The figure, with its unit.
    pub figure: String,
    /// Whether the goal is reached.
    pub ok: bool,
    /// Whether this machine cannot run the check: that is neither ok nor short.
    pub left_out: bool,
    /// What a reader should know beside it: scale, details of a shortfall.
    pub remark: Option<String>,
    /// What the run was shortened to, if it was.
    pub shortened_to: Option<String>,
    /// Figures in full, for programs; the JSON report has them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub details: Option<serde_json::Value>,
}

/// The work of a check.
pub type Work = fn(&Context) -> Pin<Box<dyn Future<Output = Outcome<Finding>> + '_>>;

/// A named check.
#[derive(Clone, Copy)]
pub struct Check {
    /// Name, for `ONLY=`.
    pub name: &'static str,
    /// Group, for `GROUP=`.
    pub group: &'static str,
    /// What must come out.
    pub goal: &'static str,
    /// How it is found out.
    pub work: Work,
}

// === impl Finding ===

impl Finding {
    /// A figure that reaches its goal or does not.
    pub fn new(figure: impl Into<String>, ok: bool) -> Self {
        Self {
            figure: figure.into(),
            ok,
            left_out: false,
            remark: None,
            shortened_to: None,
            details: None,
        }
    }

    /// Of a check for which this machine refuses `what`.
    pub fn left_out(what: &str, said: &str) -> Self {
        let finding = Self::new(format!("this machine refuses {what}"), false).remark(said);
        Self { left_out: true, ..finding }
    }

    /// `ok`, `short` or `left out`.
    pub fn verdict(&self) -> &'static str {
        match (self.ok, self.left_out) {
            (true, _) => "ok",
            (false, true) => "left out",
            (false, false) => "short",
        }
    }

    /// Adds a remark to those that are there.
    #[must_use]
    pub fn remark(mut self, remark: impl Into<String>) -> Self {
        let remark = remark.into();
        self.remark = Some(match self.remark.take() {
            Some(before) => format!("{before}; {remark}"),
            None => remark,
        });
        self
    }

    /// Joins the findings of two parts of a check.
    #[must_use]
    pub fn and(self, other: Self) -> Self {
        let (figure, ok) = (format!("{}. Then {}", self.figure, other.figure), self.ok && other.ok);
        other.remark.into_iter().fold(Self { figure, ok, ..self }, Self::remark)
    }

    /// Adds figures in full.
    #[must_use]
    pub fn details(mut self, details: &impl Serialize) -> Self {
        self.details = serde_json::to_value(details).ok();
        self
    }
}

// === impl Context ===

impl Context {
    /// Only the measure tier gives a check the whole machine, so only there does a duration say something about the program.
    pub fn judges_speed(&self) -> bool {
        self.tier == run::Tier::Measure
    }

    /// Whether a duration is within its limit, in a run that judges speed.
    pub fn in_time<T: PartialOrd>(&self, took: T, limit: T) -> bool {
        !self.judges_speed() || took <= limit
    }

    /// This program.
    pub fn runner(&self) -> PathBuf {
        self.binary.with_file_name("carecord-acceptance")
    }

    /// `full` times the scale, at least `least`.
    pub fn scaled(&self, full: usize, least: usize) -> usize {
        ((full as f64 * self.scale).round() as usize).clamp(least.min(full), full)
    }

    /// Says in `finding` what a run shorter than the full one was scaled to.
    pub fn scale_remark(&self, finding: Finding, what: &str) -> Finding {
        if self.scale >= 1.0 {
            return finding;
        }
        let finding = Finding { shortened_to: Some(what.to_owned()), ..finding };
        let remark = format!("scaled by {} to {what}", self.scale);
        // A check in namespaces of its own has said so there.
        if finding.remark.as_ref().is_some_and(|it| it.contains(&remark)) {
            finding
        } else {
            finding.remark(remark)
        }
    }
}
