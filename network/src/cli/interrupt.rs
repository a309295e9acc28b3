//! Lets a command stop what it has started when the user interrupts it.

use tokio::signal::unix::{SignalKind, signal};

use crate::codes::Code;
use crate::error::{Failure, Outcome};

/// Waits for Ctrl-C or SIGTERM. From its first poll on, neither ends the process.
pub(super) async fn wait_for_interrupt() -> Outcome<()> {
    let failed = |error| Failure::new(Code::File, format!("cannot wait for signals: {error}"));
    let mut terminate = signal(SignalKind::terminate()).map_err(failed)?;
    tokio::select! {
        result = tokio::signal::ctrl_c() => result.map_err(failed),
        _ = terminate.recv() => Ok(()),
    }
}
