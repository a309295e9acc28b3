//! Lets a command stop what it has started when the user interrupts it.

use tokio::signal::unix::{Signal, SignalKind, signal};

use crate::codes::Code;
use crate::error::{Failure, Outcome};

/// Waits for Ctrl-C or SIGTERM. From its first poll on, neither ends the process.
async fn wait_for_interrupt() -> Outcome<()> {
    let mut interrupt = catch(SignalKind::interrupt())?;
    let mut terminate = catch(SignalKind::terminate())?;
    tokio::select! {
        _ = interrupt.recv() => Ok(()),
        _ = terminate.recv() => Ok(()),
    }
}

/// Also waits for the terminal to close, unless the process runs under `nohup`.
pub async fn wait_for_interrupt_or_hangup() -> Outcome<()> {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    if ignores_hangup(&status) {
        return wait_for_interrupt().await;
    }
    let mut hangup = catch(SignalKind::hangup())?;
    tokio::select! {
        interrupt = wait_for_interrupt() => interrupt,
        _ = hangup.recv() => Ok(()),
    }
}

fn catch(kind: SignalKind) -> Outcome<Signal> {
    signal(kind)
        .map_err(|error| Failure::new(Code::File, format!("cannot wait for signals: {error}")))
}

/// SIGHUP is the lowest bit of the mask of ignored signals.
fn ignores_hangup(status: &str) -> bool {
    let mask = status.lines().find_map(|line| line.strip_prefix("SigIgn:"));
    mask.and_then(|it| u64::from_str_radix(it.trim(), 16).ok()).is_some_and(|it| it & 1 == 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nohup_is_recognised_by_the_mask_of_ignored_signals() {
        assert!(ignores_hangup("SigBlk:\t0000000000000000\nSigIgn:\t0000000000001001\n"));
        assert!(!ignores_hangup("SigBlk:\t0000000000000001\nSigIgn:\t0000000000001000\n"));
    }
}
