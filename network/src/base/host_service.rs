//! The service of a network directory, `carecord network run`, as commands and its own processes see it (decision 106).
//!
//! Commands reach it at the socket `service.sock` in the directory, with one request and one answer on each connection. The service
//! keeps its version until it is restarted, so requests and answers may gain fields and variants, but not change.

mod kept;
mod server;

use std::fs::File;
use std::io::{self, ErrorKind, Read};
use std::net::Shutdown;
use std::os::fd::AsRawFd;
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::time::Duration;

use rustix::process::{DumpableBehavior, Signal};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::base::launch::Launch;
use crate::base::supervisor::SERVICE_PID;
use crate::codes::Code;
use crate::error::{Failure, Outcome};

pub(crate) use server::Server;

const SOCKET: &str = "service.sock";
const MESSAGE_BYTES_MAX: u64 = 1 << 20;
const MESSAGE_TIMEOUT: Duration = Duration::from_secs(30);
/// A pid file is `nodes/NAME/pid`, `portals/ORGANISATION/pid` or `services/ORGANISATION/NAME.pid`.
const PID_FILE_DEPTH: usize = 3;

#[derive(Serialize, Deserialize)]
enum Request {
    /// Start this process at once unless it runs, and again whenever it ends.
    Start(Launch),
    /// Do not start the process of this pid file again.
    Release(PathBuf),
    State(PathBuf),
}

/// The answer to every request.
#[derive(Serialize, Deserialize)]
enum State {
    Starting,
    Ready,
    /// It has ended since the last request to start it, and is not ready again.
    Ended {
        name: String,
        status: String,
        output: String,
    },
    Released,
}

/// Whether a service runs for the network directory `root`.
pub(crate) fn runs(root: &Path) -> bool {
    matches!(connect(root), Ok(Some(_)))
}

/// Returns whether there is a service, which has then taken the process on.
pub(super) fn start(launch: &Launch) -> Outcome<bool> {
    Ok(ask(&launch.pid_file, &Request::Start(launch.clone()))?.is_some())
}

/// Keeps the service, if there is one, from restarting this process.
pub(crate) fn release(pid_file: &Path) -> Outcome<()> {
    ask(pid_file, &Request::Release(pid_file.to_owned())).map(drop)
}

pub(super) fn is_ready(pid_file: &Path) -> Outcome<bool> {
    match ask(pid_file, &Request::State(pid_file.to_owned()))? {
        Some(State::Starting) => Ok(false),
        Some(State::Ready) => Ok(true),
        Some(State::Ended { name, status, output }) => {
            let hint =
                "the service keeps trying to start it. `journalctl -u carecord` shows its log";
            Err(crate::base::launch::cause_of_end(&name, &status, &output, hint))
        }
        Some(State::Released) | None => {
            Err(Failure::new(Code::NodeStopped, "it was stopped while it was starting")
                .at(pid_file.display())
                .hint("run the same command again"))
        }
    }
}

/// In a process that a service has started: it ends with the service, and hides its memory and variables from the others.
pub(super) fn attach() {
    let Ok(service) = std::env::var(SERVICE_PID) else { return };
    hide_memory();
    let _ = rustix::process::set_parent_process_death_signal(Some(Signal::TERM));
    if service != std::os::unix::process::parent_id().to_string() {
        std::process::exit(1);
    }
}

/// Other processes of the same user can then neither trace this one nor read its environment, and it leaves no core file.
fn hide_memory() {
    let _ = rustix::process::set_dumpable_behavior(DumpableBehavior::NotDumpable);
}

/// `None` if no service runs.
fn ask(pid_file: &Path, request: &Request) -> Outcome<Option<State>> {
    let Some(root) = pid_file.ancestors().nth(PID_FILE_DEPTH) else { return Ok(None) };
    let exchange = || {
        let Some(stream) = connect(root)? else { return Ok(None) };
        send(&stream, request)?;
        receive(&stream).map(Some)
    };
    exchange().map_err(|error: io::Error| {
        Failure::new(Code::NodeStopped, format!("the host's service does not answer: {error}"))
            .at(root.join(SOCKET).display())
            .hint("it may be stopping. `systemctl status carecord` shows its state")
    })
}

fn connect(root: &Path) -> io::Result<Option<UnixStream>> {
    match File::open(root).and_then(|directory| UnixStream::connect(socket_in(&directory))) {
        Ok(stream) => Ok(Some(stream)),
        Err(error)
            if matches!(error.kind(), ErrorKind::NotFound | ErrorKind::ConnectionRefused) =>
        {
            Ok(None)
        }
        Err(error) => Err(error),
    }
}

/// A socket's path can have only 107 bytes, and that of the directory may be longer.
fn socket_in(directory: &File) -> String {
    format!("/proc/self/fd/{}/{SOCKET}", directory.as_raw_fd())
}

fn send(mut stream: &UnixStream, message: &impl Serialize) -> io::Result<()> {
    stream.set_write_timeout(Some(MESSAGE_TIMEOUT))?;
    io::Write::write_all(&mut stream, &serde_json::to_vec(message)?)?;
    stream.shutdown(Shutdown::Write)
}

fn receive<T: DeserializeOwned>(stream: &UnixStream) -> io::Result<T> {
    stream.set_read_timeout(Some(MESSAGE_TIMEOUT))?;
    let mut bytes = Vec::new();
    stream.take(MESSAGE_BYTES_MAX).read_to_end(&mut bytes)?;
    Ok(serde_json::from_slice(&bytes)?)
}
