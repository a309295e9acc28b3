//! A child process whose descendants end with it, and with the peer.

use std::{
    io,
    process::{ExitStatus, Stdio},
    time::Duration,
};

use rustix::process::{Pid, Signal, kill_process_group};
use tokio::{
    process::{Child, Command},
    sync::oneshot,
    time::timeout,
};

use super::Output;

pub(super) const SHELL: &str = "/bin/sh";
/// Seconds between SIGTERM and SIGKILL, as in Fabric.
const GRACE_SECONDS: u64 = 5;
const GRACE: Duration = Duration::from_secs(GRACE_SECONDS);

/// A process in its own process group. Dropping this value ends the group.
///
/// The group's leader is a watchdog that waits for the end of its standard input. The kernel closes that pipe however
/// the peer ends, SIGKILL included. The watchdog is not reaped earlier, so the group's id is never reused meanwhile.
pub(in crate::chaincode) struct Process {
    child: Child,
    group: Pid,
    _watchdog: Child,
    /// Closed when all output is in the log.
    copied: oneshot::Receiver<()>,
}

impl Process {
    pub(in crate::chaincode) fn start(mut command: Command, output: &Output) -> io::Result<Self> {
        let watchdog = watchdog()?;
        let group = watchdog.id().and_then(|id| Pid::from_raw(id.try_into().ok()?));
        let group = group.ok_or_else(|| io::Error::other("the watchdog has no process id"))?;
        let (reader, writer) = io::pipe()?;
        command.stdin(Stdio::null()).stdout(writer.try_clone()?).stderr(writer);
        let child = spawn(command.process_group(group.as_raw_nonzero().get()))?;
        let (copying, copied) = oneshot::channel::<()>();
        let output = output.clone();
        std::thread::Builder::new().name("chaincode-log".to_owned()).spawn(move || {
            output.copy(reader);
            drop(copying);
        })?;
        Ok(Self { child, group, _watchdog: watchdog, copied })
    }

    pub(in crate::chaincode) fn id(&self) -> Option<u32> {
        self.child.id()
    }

    pub(in crate::chaincode) async fn wait(&mut self) -> io::Result<ExitStatus> {
        self.child.wait().await
    }

    /// Ends the whole group, and waits for its last output.
    pub(in crate::chaincode) async fn stop(mut self) {
        // Signalling fails only if no process is left.
        let _ = kill_process_group(self.group, Signal::TERM);
        let ended = async {
            let _ = self.child.wait().await;
            let _ = (&mut self.copied).await;
        };
        let _ = timeout(GRACE, ended).await;
        let _ = kill_process_group(self.group, Signal::KILL);
    }
}

fn watchdog() -> io::Result<Child> {
    let script = format!(
        "trap '' HUP INT TERM; read -r _; kill -s TERM 0; sleep {GRACE_SECONDS}; kill -s KILL 0"
    );
    let mut command = Command::new(SHELL);
    command.args(["-c", &script, "chaincode-watchdog"]).env_clear().current_dir("/");
    command.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null());
    spawn(command.process_group(0))
}

fn spawn(command: &mut Command) -> io::Result<Child> {
    command.spawn().map_err(|error| {
        let program = command.as_std().get_program().display();
        io::Error::new(error.kind(), format!("cannot run {program}: {error}"))
    })
}
