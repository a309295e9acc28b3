//! Starts a service that has no supervisor.

use std::path::Path;
use std::time::Duration;

use carecord_wait::{holds, until_blocking};

use crate::base::detached::{self, Started};
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::NetworkDir;

const TIMEOUT: Duration = Duration::from_secs(10);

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
    let silent =
        || Failure::new(Code::NodeStopped, format!("{name} is not listening")).at(log.display());
    until_blocking(TIMEOUT, || holds(started.is_ready()?, silent))
}
