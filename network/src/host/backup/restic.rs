//! Uploads to a restic repository, which encrypts a backup as a whole, and whose server can refuse every deletion (decision 107).
//!
//! The host only ever adds snapshots. Whoever administers the repository lets them expire.

use std::ffi::OsStr;
use std::io::{Read, Seek};
use std::path::Path;
use std::process::{Command, Stdio};
use std::time::Duration;

use carecord_wait::{NotYet, until_blocking};

use super::schedule::Settings;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::NetworkDir;

const PROGRAM: &str = "restic";
/// In the host directory. Without it, each upload would download the repository's index.
const CACHE: &str = "restic-cache";
const SETUP_TIMEOUT: Duration = Duration::from_secs(60);
const UNLOCK_TIMEOUT: Duration = Duration::from_secs(10);
/// How much of restic's message a failure shows.
const MESSAGE_BYTES_MAX: u64 = 2_000;

/// Creates the repository, unless it exists.
pub(super) fn prepare(dir: &NetworkDir, settings: &Settings) -> Outcome<()> {
    let ask = |words: &[&str]| run(dir, settings, dir.root(), words, SETUP_TIMEOUT);
    // restic refuses to initialise a repository that exists. Why that cannot be opened is then the better message.
    ask(&["cat", "config", "--no-lock"]).or_else(|failure| ask(&["init"]).map_err(|_| failure))
}

/// Adds a snapshot of `directory`, which a restore puts directly below its target.
pub(super) fn upload(
    dir: &NetworkDir,
    settings: &Settings,
    directory: &Path,
    tag: &str,
    timeout: Duration,
) -> Outcome<()> {
    let name = directory.file_name().unwrap_or_default();
    let words = ["backup".as_ref(), "--tag".as_ref(), OsStr::new(tag), "--".as_ref(), name];
    // This removes only stale locks, such as that of a `restic prune` that was killed.
    let unlock = || run(dir, settings, dir.root(), &["unlock"], UNLOCK_TIMEOUT);
    let back_up = || run(dir, settings, carecord_files::directory_of(directory), &words, timeout);
    back_up().or_else(|failure| unlock().map_err(|_| failure).and_then(|()| back_up()))
}

/// Does nothing if the schedule names no repository.
fn run(
    dir: &NetworkDir,
    settings: &Settings,
    within: &Path,
    words: &[impl AsRef<OsStr>],
    timeout: Duration,
) -> Outcome<()> {
    let Some(repository_file) = &settings.restic_repository_file else { return Ok(()) };
    let failed = |cause: String| {
        Failure::new(Code::BackupCopy, format!("{PROGRAM}: {cause}"))
            .at(repository_file.display())
            .hint("restic must be installed, and reach the repository in this file. A repository keeps its first passphrase, so a new passphrase needs a new repository")
    };
    let of_system = |error: std::io::Error| failed(error.to_string());
    let mut said = tempfile::tempfile_in(dir.root()).map_err(of_system)?;
    let mut child = Command::new(PROGRAM)
        .arg("--quiet")
        .args(["--repository-file".as_ref(), repository_file.as_os_str()])
        .args(["--password-file".as_ref(), settings.passphrase_file.as_os_str()])
        .args(["--cache-dir".as_ref(), dir.root().join(CACHE).as_os_str()])
        .args(words)
        .current_dir(within)
        .env_remove("RESTIC_REPOSITORY")
        .stdin(Stdio::null())
        .stdout(Stdio::null())
        .stderr(said.try_clone().map_err(of_system)?)
        .spawn()
        .map_err(of_system)?;
    let ended = until_blocking(timeout, || {
        let late = || NotYet(failed(format!("no result within {} s", timeout.as_secs())));
        child.try_wait().map_err(of_system)?.ok_or_else(late)
    });
    if ended.is_err() {
        let _ = child.kill().and_then(|()| child.wait());
    }
    if ended?.success() {
        return Ok(());
    }
    let mut message = Vec::new();
    said.rewind()
        .and_then(|()| said.take(MESSAGE_BYTES_MAX).read_to_end(&mut message))
        .map_err(of_system)?;
    Err(failed(String::from_utf8_lossy(&message).trim().to_owned()))
}
