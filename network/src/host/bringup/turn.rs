//! Commands that start, stop or remove the nodes of one directory take turns.

use std::fs::{File, TryLockError};
use std::io::ErrorKind;
use std::time::Duration;

use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::state::NetworkDir;

/// The lock is polled, so that Ctrl-C ends the wait.
const POLL: Duration = Duration::from_millis(100);

/// Other commands wait until this is dropped, or its process ends.
#[must_use = "the turn ends when this is dropped"]
pub(crate) struct Turn {
    _lock: Option<File>,
}

/// Waits for the command that has the turn. The network may have changed or gone by then, so callers read it afterwards.
pub(crate) async fn take_turn(dir: &NetworkDir, output: Output) -> Outcome<Turn> {
    // Scheduled backups lock the directory itself.
    let path = dir.root().join("nodes");
    let lock = match File::open(&path) {
        Ok(lock) => lock,
        Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => {
            return Ok(Turn { _lock: None });
        }
        Err(error) => return Err(Failure::file(&path, &error)),
    };
    let mut has_told = false;
    loop {
        match lock.try_lock() {
            Ok(()) => return Ok(Turn { _lock: Some(lock) }),
            Err(TryLockError::Error(error)) => return Err(Failure::file(&path, &error)),
            Err(TryLockError::WouldBlock) if !has_told => {
                output.note("waiting for another command that starts or stops this network");
                has_told = true;
            }
            Err(TryLockError::WouldBlock) => tokio::time::sleep(POLL).await,
        }
    }
}
