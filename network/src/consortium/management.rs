//! A network of several hosts, managed from one file (decision 90).
//!
//! ```text
//! file ─┬─▶ conflicts ─▶ plan ─▶ approval ─▶ apply: one attempt at each step ─▶ observed again, until no step is left
//! observed (ledger and directory) ─▶ describe, checklist
//! ```
//!
//! Each step calls the code behind an existing command. `exchange` carries what operators otherwise send each other as files.

pub(crate) mod apply;
pub(crate) mod checklist;
mod conflicts;
pub(crate) mod describe;
mod exchange;
pub(crate) mod file;
pub(crate) mod observed;
pub(crate) mod operator;
mod plan;
mod portal;
mod progress;
pub(crate) mod sources;
pub(crate) mod systemd;

use futures::FutureExt;

use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::NetworkDir;

/// Runs `carecord` command lines on one directory, without output.
#[derive(Clone, Copy)]
pub(crate) struct Commands<'a> {
    pub(crate) dir: &'a NetworkDir,
    pub(crate) run: fn(&[&str]) -> Outcome<()>,
}

impl Commands<'_> {
    fn run(self, words: &[&str]) -> Outcome<()> {
        (self.run)(&[words, &["--dir", &self.dir.root().to_string_lossy()]].concat())
    }
}

/// Each step has a runtime of its own, because commands start theirs, and cannot do so within another.
fn block_on<T>(work: impl Future<Output = Outcome<T>>) -> Outcome<T> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.map_err(|error| Failure::new(Code::NodeConfig, error))?;
    let outcome = runtime.block_on(work.boxed_local());
    runtime.shutdown_background();
    outcome
}

fn waiting(cause: impl std::fmt::Display) -> Failure {
    Failure::new(Code::Waiting, cause)
}

fn random_words() -> Outcome<String> {
    let words =
        carecord_sdk::keys::Words::random().map_err(|error| Failure::new(Code::Seal, error))?;
    Ok(words.to_text().to_string())
}
