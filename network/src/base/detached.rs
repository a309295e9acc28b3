//! Nodes and services that a command starts in the background, where no supervisor does.
//!
//! The standard input of such a process is a socket to the command that starts it:
//!
//! 1. The command records the process in its pid file, and then shuts its side down for writing. If the command is killed before
//!    that, the process ends. So it never holds data or ports unless later commands can find it.
//! 2. The process writes one byte when it holds its data and its ports. An answer at those ports would not prove that, because
//!    another network's node may have taken them.
//!
//! The process ends when its directory is deleted, because no command could find it any more.

use std::fs::{File, OpenOptions};
use std::io::{self, ErrorKind, Read};
use std::net::Shutdown;
use std::os::fd::OwnedFd;
use std::os::unix::fs::{FileTypeExt, MetadataExt};
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};
use std::process::{Child, Command};
use std::time::Duration;

use carecord_files::directory_of;
use rustix::fs::AtFlags;
use rustix::io::Errno;

use crate::base::launch::{self, Launch};
use crate::base::process::Process;
use crate::base::supervisor;
use crate::error::{Failure, Outcome};

/// Names the pid file of a process that a command has started.
const PID_FILE_VARIABLE: &str = "CARECORD_STARTED_PID_FILE";
/// How soon a process notices that its directory is deleted.
pub(crate) const DELETION_CHECK_INTERVAL: Duration = Duration::from_millis(500);
/// The network file, as seen from the directory of any pid file.
const NETWORK_FILE_ABOVE: &str = "../../network.json";
/// The first descriptor after standard error.
const FIRST_OTHER_DESCRIPTOR: i32 = 3;
/// A process that ends without a message on a disk with less free space had no room to write one.
const FULL_BYTES: u64 = 1 << 20;

/// A process that this command has started.
pub(crate) struct Started {
    name: String,
    child: Child,
    socket: UnixStream,
    is_ready: bool,
    pid_file: PathBuf,
    log: PathBuf,
    /// Where the log of this run begins.
    log_begin: u64,
}

// === impl Started ===

impl Started {
    /// Starts the process, which appends its output to its log.
    pub(super) fn spawn(launch: &Launch) -> Outcome<Self> {
        let Launch { name, log, pid_file, .. } = launch;
        let mut command = launch.command(&launch::program()?);
        let log_begin = log.metadata().map_or(0, |found| found.len());
        let socket = connect(&mut command, log).map_err(|error| Failure::file(log, &error))?;
        // A job's lock or pipe would otherwise stay open for as long as the network runs.
        close_fds::set_fds_cloexec_threadsafe(FIRST_OTHER_DESCRIPTOR, &[]);
        let child = command
            .env(PID_FILE_VARIABLE, pid_file)
            .spawn()
            .map_err(|error| Failure::file(command.get_program().as_ref(), &error))?;
        if let Some(process) = Process::running(child.id()) {
            process.write(pid_file)?;
        }
        // It fails only if the process has ended, which `is_ready` reports.
        let _ = socket.shutdown(Shutdown::Write);
        Ok(Self {
            name: name.clone(),
            child,
            socket,
            is_ready: false,
            pid_file: pid_file.clone(),
            log: log.clone(),
            log_begin,
        })
    }

    /// Whether the process holds its data and its ports.
    ///
    /// # Errors
    /// If it has ended.
    pub(crate) fn is_ready(&mut self) -> Outcome<bool> {
        if let Ok(Some(status)) = self.child.try_wait() {
            Process::forget(&self.pid_file);
            return Err(self.cause_of_end(&status.to_string()));
        }
        self.is_ready |= self.socket.read(&mut [0]).is_ok_and(|count| count > 0);
        Ok(self.is_ready)
    }

    /// In the process's own words if it said why it ended, else with the end of its log.
    fn cause_of_end(&self, status: &str) -> Failure {
        let log = std::fs::read(&self.log).unwrap_or_default();
        let begin = usize::try_from(self.log_begin).unwrap_or(usize::MAX).min(log.len());
        let log = String::from_utf8_lossy(&log[begin..]);
        let is_full =
            |disk: rustix::fs::StatVfs| disk.f_bavail.saturating_mul(disk.f_frsize) < FULL_BYTES;
        if Failure::read(&log).is_none() && rustix::fs::statvfs(&self.log).is_ok_and(is_full) {
            return Failure::file(&self.log, &ErrorKind::StorageFull.into());
        }
        let hint = format!("the whole log is {}", self.log.display());
        launch::cause_of_end(&self.name, status, &log, &hint)
    }
}

/// Sets the command's three standard streams, and returns our end of its input.
fn connect(command: &mut Command, log: &Path) -> io::Result<UnixStream> {
    carecord_files::create_directory(directory_of(log))?;
    let log = OpenOptions::new().create(true).append(true).open(log)?;
    let (ours, theirs) = UnixStream::pair()?;
    ours.set_nonblocking(true)?;
    command.stdin(OwnedFd::from(theirs)).stdout(log.try_clone()?).stderr(log);
    Ok(ours)
}

/// Does nothing unless a command has started this process.
pub(super) fn await_starter() {
    let Some(pid_file) = std::env::var_os(PID_FILE_VARIABLE).map(PathBuf::from) else { return };
    let _ = io::copy(&mut io::stdin(), &mut io::sink());
    // A node that replaces its own process passes no socket on.
    let has_starter =
        Path::new("/proc/self/fd/0").metadata().is_ok_and(|input| input.file_type().is_socket());
    if has_starter && Process::of_file(&pid_file) != Process::running(std::process::id()) {
        std::process::exit(1);
    }
    supervisor::record(&pid_file);
    if let Ok(directory) = File::open(directory_of(&pid_file)) {
        let watch = move || end_when_deleted(&directory, &pid_file);
        crate::base::background::spawn("deletion-watch", watch);
    }
}

/// Tells the command that has started this process, if it still waits.
pub(crate) fn tell_ready() {
    if std::env::var_os(PID_FILE_VARIABLE).is_some() {
        let _ = rustix::io::write(io::stdin(), b"\n");
    }
}

/// The pid file's directory is held open, so a new one at the same path is not mistaken for it.
fn is_deleted(directory: &File, pid_file: &Path) -> bool {
    let lacks = |path: &Path| {
        matches!(rustix::fs::statat(directory, path, AtFlags::empty()), Err(Errno::NOENT))
    };
    let pid_name = Path::new(pid_file.file_name().unwrap_or_default());
    // `rm -r` leaves a directory standing if the process has just written a file into it.
    let is_emptied = lacks(pid_name) && lacks(Path::new(NETWORK_FILE_ABOVE));
    is_emptied || directory.metadata().is_ok_and(|found| found.nlink() == 0)
}

fn end_when_deleted(directory: &File, pid_file: &Path) {
    while !is_deleted(directory, pid_file) {
        std::thread::sleep(DELETION_CHECK_INTERVAL);
    }
    // There is nothing left to save, and a graceful end could write into the next network at this path.
    let _ = rustix::process::kill_process(rustix::process::getpid(), rustix::process::Signal::KILL);
}
