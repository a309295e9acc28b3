//! A clock that a check can set forward, for itself and the nodes that it starts.

use std::future::Future;
use std::path::PathBuf;
use std::pin::Pin;
use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord_harness::clock;

use crate::program::Program;
use crate::run::child;
use crate::{Context, Finding};

type Work<'a> = Pin<Box<dyn Future<Output = Outcome<Finding>> + 'a>>;

/// The clock of this process and of its children.
pub(in crate::checks) struct Clock {
    file: PathBuf,
    ahead_s: i64,
}

// === impl Clock ===

impl Clock {
    /// The clock that this process was started with.
    pub(in crate::checks) fn open() -> Outcome<Self> {
        let file = std::env::var_os(clock::VARIABLE).map(PathBuf::from);
        let file = file.ok_or_else(|| Failure::new(Code::Short, "the clock cannot be set"))?;
        Ok(Self { file, ahead_s: 0 })
    }

    /// Sets it forward, for every process at once.
    pub(in crate::checks) fn forward(&mut self, seconds: i64) -> Outcome<()> {
        self.ahead_s += seconds;
        clock::set(&self.file, self.ahead_s).map_err(|it| Failure::file(&self.file, &it))
    }
}

/// Runs `work` in a process of its own whose clock can be set, and answers what that process found.
pub(in crate::checks) async fn with_clock<'a>(
    context: &'a Context,
    name: &'static str,
    patience: Duration,
    work: impl FnOnce(&'a Context) -> Work<'a>,
) -> Outcome<Finding> {
    if std::env::var_os(clock::VARIABLE).is_some() {
        return work(context).await;
    }
    let variables =
        clock::install(&context.work, 0).map_err(|it| Failure::file(&context.work, &it))?;
    let again = variables
        .iter()
        .fold(Program::new(context.runner()), |it, (name, value)| it.env(name, value));
    child::run(again, context, name, patience).await
}
