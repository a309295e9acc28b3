//! Starts a service that has no supervisor.

use std::path::Path;
use std::time::{Duration, Instant};

use crate::base::detached::{self, Started};
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::NetworkDir;

const TIMEOUT: Duration = Duration::from_secs(10);
const POLL: Duration = Duration::from_millis(10);

/// Runs this program with `arguments` in the background, and waits until it listens.
///
/// After the timeout it keeps running: a restored portal may still be catching up.
pub(crate) fn start(
    dir: &NetworkDir,
    arguments: &[&str],
    log: &Path,
    pid_file: &Path,
) -> Outcome<()> {
    let name = format!("the {}", arguments.first().unwrap_or(&"service"));
    let mut command = detached::command(arguments)?;
    command.arg("--dir").arg(dir.root());
    let mut started = Started::spawn(&name, command, log, pid_file)?;
    let deadline = Instant::now() + TIMEOUT;
    while !started.is_ready()? {
        if Instant::now() > deadline {
            let cause = format!("{name} is not listening");
            return Err(Failure::new(Code::NodeStopped, cause).at(log.display()));
        }
        std::thread::sleep(POLL);
    }
    Ok(())
}
