//! Processes that systemd or another outside supervisor restarts one by one. Commands must not start these themselves.

use std::os::linux::net::SocketAddrExt;
use std::os::unix::net::{SocketAddr, UnixDatagram};
use std::path::{Path, PathBuf};
use std::time::Duration;

use carecord_monitoring::HealthCheck;

use crate::base::process::Process;
use crate::codes::Code;
use crate::error::Failure;
use crate::state::replace_file;

/// The variable by which systemd tells a service where to report.
pub(crate) const NOTIFY_SOCKET: &str = "NOTIFY_SOCKET";
/// The variable by which systemd tells a service how long it may go without a sign of life.
pub(crate) const WATCHDOG_USEC: &str = "WATCHDOG_USEC";
/// How many signs of life are sent in that time.
const PINGS_PER_TIMEOUT: u32 = 4;
/// The variable that operators set under any other supervisor.
pub(crate) const SUPERVISED: &str = "CARECORD_SUPERVISED";
/// The variable by which the directory's own service tells a process that it has started it. Commands can start such a process.
pub(crate) const SERVICE_PID: &str = "CARECORD_SERVICE_PID";
/// What a supervised process must not pass on to one that it starts.
pub(crate) const VARIABLES: [&str; 4] = [NOTIFY_SOCKET, WATCHDOG_USEC, SUPERVISED, SERVICE_PID];
pub(crate) const READY: &str = "READY=1";
pub(crate) const WATCHDOG: &str = "WATCHDOG=1";

/// Whether `environment`, that of the process `pid`, shows a supervisor other than the directory's own service.
pub(crate) fn is_named_in(environment: &[u8], pid: i32) -> bool {
    let mut is_named = false;
    for variable in environment.split(|byte| *byte == 0) {
        match String::from_utf8_lossy(variable).split_once('=') {
            Some((SERVICE_PID, _)) => return false,
            Some((NOTIFY_SOCKET | SUPERVISED, _)) => is_named = true,
            // Units of every type have this one, and their child processes inherit it.
            Some(("SYSTEMD_EXEC_PID", main)) => is_named |= main.parse() == Ok(pid),
            _ => {}
        }
    }
    is_named
}

/// Whether this process has a supervisor.
pub(crate) fn is_present() -> bool {
    Process::running(std::process::id()).is_some_and(Process::is_supervised)
}

/// Whether the process of `pid_file` has a supervisor. If it is down, its last run counts.
pub(crate) fn manages(pid_file: &Path) -> bool {
    marker(pid_file).exists() || Process::of_file(pid_file).is_some_and(Process::is_supervised)
}

/// The file that a supervised process writes beside its pid file.
pub(crate) fn marker(pid_file: &Path) -> PathBuf {
    pid_file.with_extension("supervised")
}

/// Records this process in `pid_file`, so that commands find it whoever started it.
pub(crate) fn record(pid_file: &Path) {
    let own = Process::running(std::process::id());
    let Some(own) = own.filter(|own| Process::of_file(pid_file) != Some(*own)) else { return };
    let mark = |()| if is_present() { replace_file(&marker(pid_file), b"") } else { Ok(()) };
    if let Err(failure) = own.write(pid_file).and_then(mark) {
        tracing::warn!(%failure, "commands will not find this process");
    }
}

/// Tells systemd, or the command that has started this process, that it is ready.
pub(crate) fn notify_ready() {
    crate::base::detached::tell_ready();
    if let Ok(socket) = std::env::var(NOTIFY_SOCKET)
        && let Err(error) = send(&socket, READY)
    {
        tracing::warn!(%error, "systemd was not told that the process is ready");
    }
}

/// Pings systemd's watchdog while `is_live` passes, until the future is dropped. A runtime that hangs sends no ping either.
pub(crate) async fn feed_watchdog(is_live: HealthCheck) {
    let Ok(socket) = std::env::var(NOTIFY_SOCKET) else { return };
    let microseconds = std::env::var(WATCHDOG_USEC).ok().and_then(|text| text.parse().ok());
    let Some(timeout) = microseconds.filter(|count| *count > 0).map(Duration::from_micros) else {
        return;
    };
    loop {
        if is_live().is_ok()
            && let Err(error) = send(&socket, WATCHDOG)
        {
            tracing::warn!(%error, "systemd's watchdog was not told that the process is live");
        }
        tokio::time::sleep(timeout / PINGS_PER_TIMEOUT).await;
    }
}

fn send(socket: &str, message: &str) -> std::io::Result<usize> {
    let address = match socket.strip_prefix('@') {
        Some(name) => SocketAddr::from_abstract_name(name),
        None => SocketAddr::from_pathname(socket),
    };
    UnixDatagram::unbound()?.send_to_addr(message.as_bytes(), &address?)
}

/// Whether the process of `pid_file` is running, and would be restarted if a command stopped it.
pub(crate) fn would_restart(pid_file: &Path) -> bool {
    Process::of_file(pid_file).is_some() && manages(pid_file)
}

/// The refusal to stop the process of the systemd unit `unit`.
pub(crate) fn cannot_stop(unit: &str) -> Failure {
    Failure::new(Code::NodeRuns, "systemd or another supervisor manages it, and would restart it")
        .hint(format!(
            "`systemctl stop {unit}` stops it, `systemctl stop carecord.target` all of them"
        ))
}

/// The failure of waiting for the process of the systemd unit `unit`.
pub(crate) fn not_restarted(unit: &str) -> Failure {
    Failure::new(Code::NodeSlow, "its supervisor has not brought it back in time").hint(format!(
        "`systemctl status {unit}` says why. To run it without a supervisor, use `carecord network up`"
    ))
}
