//! Commands that start, stop or remove the nodes of one directory take turns.

use std::fs::{File, TryLockError};
use std::io::ErrorKind;
use std::path::Path;

use carecord_wait::{Deadline, NotYet, until};

use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::state::NetworkDir;

const WAITING: &str = "waiting for another command that starts or stops this network";

/// Other commands wait until this is dropped, or its process ends.
#[must_use = "the turn ends when this is dropped"]
pub(crate) struct Turn {
    _lock: Option<File>,
}

/// Waits for the command that has the turn. The network may have changed or gone by then, so callers read it afterwards.
pub(crate) async fn take_turn(dir: &NetworkDir, output: Output) -> Outcome<Turn> {
    // A command that creates the network holds this lock instead, until there are nodes.
    drop(lock(&dir.root().join(super::unfinished::MARKER), output).await?);
    // The directory itself is the lock of `network.json`.
    Ok(Turn { _lock: lock(&dir.root().join("nodes"), output).await? })
}

/// `None` if there is nothing at `path`.
async fn lock(path: &Path, output: Output) -> Outcome<Option<File>> {
    let file = match File::open(path) {
        Ok(file) => file,
        Err(error) if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::NotADirectory) => {
            return Ok(None);
        }
        Err(error) => return Err(Failure::file(path, &error)),
    };
    let mut has_told = false;
    let mut try_lock = || match file.try_lock() {
        Err(TryLockError::WouldBlock) => {
            if !std::mem::replace(&mut has_told, true) {
                output.note(WAITING);
            }
            Err(NotYet(Failure::new(Code::Waiting, WAITING)))
        }
        locked => Ok(locked.map_err(|error| Failure::file(path, &error.into()))?),
    };
    // The lock is polled, so that Ctrl-C ends the wait.
    until(Deadline::NEVER, || std::future::ready(try_lock())).await?;
    Ok(Some(file))
}
