//! The one way in which nodes, portals and synchronisations are started and stopped.
//!
//! If the directory's [service](host_service) runs, it starts the process and keeps it running. Otherwise the command starts it
//! [in the background](detached).

use std::ffi::{OsStr, OsString};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use carecord_ca::service::PASSPHRASE_VARIABLE;
use serde::{Deserialize, Serialize};

use crate::base::detached::{self, Started};
use crate::base::process::Process;
use crate::base::{host_service, supervisor};
use crate::codes::Code;
use crate::error::{Failure, Outcome};

/// The kinds of process, in the order in which they stop: clients first, and peers before the orderers that should see them leave.
pub(crate) const ROLES: [&str; 6] = ["sync", "portal", "downtime", "peer", "orderer", "ca"];
/// The variable `PEER__NAME` reaches only peers, as `NAME`. The same holds for each of [`ROLES`].
const SCOPE_SEPARATOR: &str = "__";
/// Lines of a process's output that a failure shows.
pub(crate) const LAST_LINES: usize = 5;

/// How to start one process. A service also gets these from newer commands, so fields may be added but not changed.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Launch {
    /// The node's name, `portal-ORGANISATION`, `downtime-reader` or `sync-SOURCE`.
    pub(crate) name: String,
    /// One of [`ROLES`].
    pub(crate) role: String,
    pub(crate) arguments: Vec<OsString>,
    /// Two levels below the network directory.
    pub(crate) pid_file: PathBuf,
    /// Where its output goes if there is no service.
    pub(crate) log: PathBuf,
    /// Only such a process gets the passphrase of the CA keys.
    pub(crate) signs_with_ca_keys: bool,
}

/// A process that may not be ready yet.
pub(crate) enum Starting {
    Detached(Started),
    InService { pid_file: PathBuf },
}

impl Launch {
    pub(crate) fn start(&self) -> Outcome<Starting> {
        if host_service::start(self)? {
            return Ok(Starting::InService { pid_file: self.pid_file.clone() });
        }
        Started::spawn(self).map(Starting::Detached)
    }

    /// `program` with this process's arguments and variables, in a process group of its own.
    pub(super) fn command(&self, program: &Path) -> Command {
        let mut command = Command::new(program);
        command.args(&self.arguments);
        for (name, value) in std::env::vars_os() {
            let Some((role, unscoped)) = scope_of(&name) else { continue };
            command.env_remove(&name);
            if role == self.role {
                command.env(unscoped, value);
            }
        }
        if !self.signs_with_ca_keys {
            command.env_remove(PASSPHRASE_VARIABLE);
        }
        for variable in supervisor::VARIABLES {
            command.env_remove(variable);
        }
        // Ctrl-C at the terminal must reach only the command that the user started.
        command.process_group(0);
        command
    }
}

impl Starting {
    /// Whether the process holds its data and its ports.
    ///
    /// # Errors
    /// If it has ended.
    pub(crate) fn is_ready(&mut self) -> Outcome<bool> {
        match self {
            Self::Detached(started) => started.is_ready(),
            Self::InService { pid_file } => host_service::is_ready(pid_file),
        }
    }
}

fn scope_of(variable: &OsStr) -> Option<(&'static str, &str)> {
    let (prefix, unscoped) = variable.to_str()?.split_once(SCOPE_SEPARATOR)?;
    let role = ROLES.into_iter().find(|role| role.to_ascii_uppercase() == prefix)?;
    Some((role, unscoped))
}

/// The path of this program. Once a package has replaced the file, this path names the new version.
pub(crate) fn program() -> Outcome<PathBuf> {
    std::env::current_exe().map_err(|error| {
        Failure::new(Code::File, format!("cannot find the carecord binary: {error}"))
    })
}

/// The first step of a node, a portal or a synchronisation.
pub(crate) fn begin() {
    host_service::attach();
    detached::await_starter();
}

/// Ends the process of `pid_file`, which then stays down until a command starts it or the service restarts.
pub(crate) fn stop(name: &str, pid_file: &Path, timeout: Duration) -> Outcome<()> {
    host_service::release(pid_file)?;
    if let Some(process) = Process::of_file(pid_file) {
        process.stop(name, timeout)?;
    }
    Process::forget(pid_file);
    Ok(())
}

/// Why a process has ended with `status`: in its own words if its `output` has them, and else with its last lines.
pub(super) fn cause_of_end(name: &str, status: &str, output: &str, hint: &str) -> Failure {
    if let Some(failure) = Failure::read(output) {
        return failure;
    }
    let lines = Vec::from_iter(output.lines());
    let end = &lines[lines.len().saturating_sub(LAST_LINES)..];
    let cause = if end.is_empty() {
        format!("the process stopped ({status}) and wrote no log")
    } else {
        format!("the process stopped ({status}); its log ends:\n    {}", end.join("\n    "))
    };
    Failure::new(Code::NodeStopped, cause).at(name).hint(hint)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_name_of_a_role_scopes_a_variable() {
        assert_eq!(scope_of("PEER__AWS_REGION".as_ref()), Some(("peer", "AWS_REGION")));
        assert_eq!(scope_of("SYNC__A__B".as_ref()), Some(("sync", "A__B")));
        for other in ["peer__X", "PEER_X", "DOTNET__X", "PEER"] {
            assert_eq!(scope_of(other.as_ref()), None, "{other}");
        }
    }
}
