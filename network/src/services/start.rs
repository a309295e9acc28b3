//! Starts a service that has no supervisor.

use std::fs::OpenOptions;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::process::Process;
use crate::state::NetworkDir;
use crate::supervisor;

const TIMEOUT: Duration = Duration::from_secs(10);
const POLL: Duration = Duration::from_millis(10);

/// Runs this program with `arguments`, detached, and waits until it has written `pid_file`.
pub(crate) fn start(
    dir: &NetworkDir,
    arguments: &[&str],
    log: &Path,
    pid_file: &Path,
) -> Outcome<()> {
    let said_before = log.metadata().map_or(0, |it| it.len() as usize);
    let mut child = spawn(dir, arguments, log).map_err(|it| Failure::file(log, &it))?;
    let deadline = Instant::now() + TIMEOUT;
    while Process::of_file(pid_file).is_none() {
        if child.try_wait().is_ok_and(|it| it.is_some()) || Instant::now() > deadline {
            // A restored portal may still be catching up, and commands must be able to stop it.
            Process::running(child.id()).map(|it| it.write(pid_file)).transpose()?;
            let said = std::fs::read_to_string(log).unwrap_or_default();
            let failure = Failure::read(said.get(said_before..).unwrap_or_default());
            let cause = format!("the {} is not listening", arguments.first().unwrap_or(&"service"));
            return Err(
                failure.unwrap_or_else(|| Failure::new(Code::NodeStopped, cause).at(log.display()))
            );
        }
        std::thread::sleep(POLL);
    }
    Ok(())
}

fn spawn(dir: &NetworkDir, arguments: &[&str], log: &Path) -> std::io::Result<Child> {
    carecord_files::create_directory(&log.with_file_name(""))?;
    let log = OpenOptions::new().create(true).append(true).open(log)?;
    Command::new(std::env::current_exe()?)
        .args(arguments)
        .arg("--dir")
        .arg(dir.root())
        .env_remove(supervisor::NOTIFY_SOCKET)
        .env_remove(supervisor::SUPERVISED)
        .stdin(Stdio::null())
        .stdout(log.try_clone()?)
        .stderr(log)
        .process_group(0)
        .spawn()
}
