//! One process that the service keeps running.
//!
//! It reports as it would to systemd: `READY=1` once, and `WATCHDOG=1` for as long as it is not stuck.

use std::collections::VecDeque;
use std::io::{self, BufRead, BufReader, PipeReader, Read, Write};
use std::os::linux::net::SocketAddrExt;
use std::os::unix::net::{SocketAddr, UnixDatagram};
use std::path::Path;
use std::process::{Child, Stdio};
use std::sync::Arc;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use carecord_wait::{holds, until_blocking};
use parking_lot::Mutex;
use rustix::process::{Pid, Signal};

use super::State;
use crate::base::launch::{LAST_LINES, Launch};
use crate::base::process::Process;
use crate::base::supervisor::{NOTIFY_SOCKET, READY, SERVICE_PID, WATCHDOG, WATCHDOG_USEC};

/// The pause before a restart. It doubles for a process that keeps ending.
const PAUSE_MIN: Duration = Duration::from_secs(2);
const PAUSE_MAX: Duration = Duration::from_secs(30);
/// How long a node may go without a sign of life.
const WATCHDOG_TIMEOUT: Duration = Duration::from_secs(120);
/// A longer line of output is passed on in pieces.
const LINE_BYTES_MAX: u64 = 16 << 10;
/// How long the last output of an ended process is waited for. A process that it has started may hold the pipe open.
const OUTPUT_TIMEOUT: Duration = Duration::from_millis(500);

pub(super) struct Kept {
    launch: Launch,
    is_wanted: bool,
    run: Option<Run>,
    next_start: Instant,
    pause: Duration,
    /// The status and the last output of the run that ended last, unless a command has asked for a start since.
    last_end: Option<(String, String)>,
}

struct Run {
    child: Child,
    started: Instant,
    reports: UnixDatagram,
    is_ready: bool,
    last_ping: Option<Instant>,
    last_lines: Arc<Mutex<VecDeque<String>>>,
    forwarding: JoinHandle<()>,
}

impl Kept {
    pub(super) fn new(launch: Launch, now: Instant) -> Self {
        Self {
            launch,
            is_wanted: true,
            run: None,
            next_start: now,
            pause: PAUSE_MIN,
            last_end: None,
        }
    }

    pub(super) fn launch(&self) -> &Launch {
        &self.launch
    }

    pub(super) fn process(&self) -> Option<Process> {
        Process::running(self.run.as_ref()?.child.id())
    }

    /// The next step starts it, unless it runs.
    pub(super) fn want(&mut self, launch: Launch, now: Instant) {
        // The command may just have ended it, and that end is no answer to this request.
        self.note_end(now);
        self.launch = launch;
        self.is_wanted = true;
        self.next_start = now;
        self.last_end = None;
    }

    pub(super) fn release(&mut self) {
        self.is_wanted = false;
    }

    pub(super) fn state(&self) -> State {
        match &self.last_end {
            _ if !self.is_wanted => State::Released,
            _ if self.run.as_ref().is_some_and(|run| run.is_ready) => State::Ready,
            Some((status, output)) => State::Ended {
                name: self.launch.name.clone(),
                status: status.clone(),
                output: output.clone(),
            },
            None => State::Starting,
        }
    }

    /// Does what is due at `now`.
    pub(super) fn step(&mut self, program: &Path, now: Instant) {
        self.note_end(now);
        if let Some(run) = &mut self.run {
            run.read_reports(now);
            if run.is_silent(now) {
                tracing::error!(process = self.launch.name, "it hangs or is stuck, and is killed");
                run.last_ping = None;
                let _ = run.child.kill();
            }
        } else if self.is_wanted && now >= self.next_start {
            self.start(program, now);
        }
    }

    fn start(&mut self, program: &Path, now: Instant) {
        let Launch { name, pid_file, .. } = &self.launch;
        // Somebody has started it by hand. Its pid file must go on naming it.
        if Process::of_file(pid_file).is_some() {
            self.next_start = now + PAUSE_MIN;
            return;
        }
        match Run::start(&self.launch, program, now) {
            Ok(run) => {
                tracing::info!(process = name, pid = run.child.id(), "started");
                let recorded = Process::running(run.child.id()).map(|child| child.write(pid_file));
                if let Some(Err(failure)) = recorded {
                    tracing::warn!(process = name, %failure, "commands will not find it");
                }
                self.run = Some(run);
            }
            Err(error) => self.plan_restart(format!("cannot start: {error}"), String::new(), now),
        }
    }

    fn note_end(&mut self, now: Instant) {
        let Some(run) = &mut self.run else { return };
        let Ok(Some(status)) = run.child.try_wait() else { return };
        if now.saturating_duration_since(run.started) > PAUSE_MAX {
            self.pause = PAUSE_MIN;
        }
        let output = run.finish();
        self.run = None;
        self.plan_restart(status.to_string(), output, now);
    }

    fn plan_restart(&mut self, status: String, output: String, now: Instant) {
        if self.is_wanted {
            let pause_s = self.pause.as_secs();
            tracing::warn!(process = self.launch.name, status, pause_s, "ended, and will restart");
        }
        self.last_end = Some((status, output));
        self.next_start = now + self.pause;
        self.pause = (self.pause * 2).min(PAUSE_MAX);
    }
}

impl Run {
    fn start(launch: &Launch, program: &Path, now: Instant) -> io::Result<Self> {
        let socket_name = format!("carecord-{:032x}", rand::random::<u128>());
        let reports = UnixDatagram::bind_addr(&SocketAddr::from_abstract_name(&socket_name)?)?;
        reports.set_nonblocking(true)?;
        let (output, writer) = io::pipe()?;
        let last_lines = Arc::new(Mutex::new(VecDeque::new()));
        let forward = {
            let name = launch.name.clone();
            let last_lines = Arc::clone(&last_lines);
            move || forward(&name, output, &last_lines)
        };
        let forwarding = std::thread::Builder::new().name("output".to_owned()).spawn(forward)?;
        let child = launch
            .command(program)
            .env(SERVICE_PID, std::process::id().to_string())
            .env(NOTIFY_SOCKET, format!("@{socket_name}"))
            .env(WATCHDOG_USEC, WATCHDOG_TIMEOUT.as_micros().to_string())
            .stdin(Stdio::null())
            .stdout(writer.try_clone()?)
            .stderr(writer)
            .spawn()?;
        Ok(Self {
            child,
            started: now,
            reports,
            is_ready: false,
            last_ping: None,
            last_lines,
            forwarding,
        })
    }

    fn read_reports(&mut self, now: Instant) {
        let mut report = [0; 64];
        while let Ok(length) = self.reports.recv(&mut report) {
            if report[..length] == *READY.as_bytes() {
                self.is_ready = true;
                self.last_ping = self.last_ping.map(|_| now);
            } else if report[..length] == *WATCHDOG.as_bytes() {
                self.last_ping = Some(now);
            }
        }
    }

    /// A start may take any time, because a peer may have to rebuild its state. A process that has never sent a ping is left alone.
    fn is_silent(&self, now: Instant) -> bool {
        let is_overdue = |ping| now.saturating_duration_since(ping) > WATCHDOG_TIMEOUT;
        self.is_ready && self.last_ping.is_some_and(is_overdue)
    }

    /// Ends what the process has left running, such as chaincodes, and returns its last output.
    fn finish(&self) -> String {
        let _ = rustix::process::kill_process_group(Pid::from_child(&self.child), Signal::KILL);
        let _ = until_blocking(OUTPUT_TIMEOUT, || holds(self.forwarding.is_finished(), || ()));
        Vec::from_iter(self.last_lines.lock().iter().cloned()).join("\n")
    }
}

/// Copies a process's output to the service's. A line of text gets the process's name in front, and JSON stays JSON.
fn forward(name: &str, output: PipeReader, last_lines: &Mutex<VecDeque<String>>) {
    let mut output = BufReader::new(output);
    loop {
        let mut bytes = Vec::new();
        let read = (&mut output).take(LINE_BYTES_MAX).read_until(b'\n', &mut bytes);
        if !read.is_ok_and(|length| length > 0) {
            return;
        }
        let line = String::from_utf8_lossy(&bytes).trim_end().to_owned();
        let _ = match line.starts_with('{') {
            true => writeln!(io::stdout(), "{line}"),
            false => writeln!(io::stdout(), "{name}: {line}"),
        };
        let mut last_lines = last_lines.lock();
        if last_lines.len() == LAST_LINES {
            last_lines.pop_front();
        }
        last_lines.push_back(line);
    }
}

#[cfg(test)]
mod tests {
    use carecord_wait::eventually_blocking;

    use super::*;

    const SHELL: &str = "/bin/sh";

    fn script(directory: &Path, text: &str) -> Launch {
        Launch {
            name: "script".to_owned(),
            role: "peer".to_owned(),
            arguments: vec!["-c".into(), text.into()],
            pid_file: directory.join("pid"),
            log: directory.join("log"),
            signs_with_ca_keys: false,
        }
    }

    fn until_ended(kept: &mut Kept, now: Instant) {
        eventually_blocking(|| {
            kept.step(SHELL.as_ref(), now);
            kept.run.is_none()
        });
    }

    fn report(kept: &mut Kept, message: &str, now: Instant) {
        let address = kept.run.as_ref().unwrap().reports.local_addr().unwrap();
        UnixDatagram::unbound().unwrap().send_to_addr(message.as_bytes(), &address).unwrap();
        kept.step(SHELL.as_ref(), now);
    }

    #[test]
    fn a_process_that_keeps_ending_is_restarted_after_growing_pauses_and_its_last_words_are_kept() {
        let directory = tempfile::tempdir().unwrap();
        let mut now = Instant::now();
        let mut kept = Kept::new(script(directory.path(), "echo the cause >&2; exit 3"), now);
        for pause_s in [2, 4, 8, 16, 30, 30] {
            kept.step(SHELL.as_ref(), now);
            assert!(kept.run.is_some());
            until_ended(&mut kept, now);
            assert!(matches!(kept.state(), State::Ended { output, .. } if output == "the cause"));
            now += Duration::from_secs(pause_s);
            kept.step(SHELL.as_ref(), now - Duration::from_millis(1));
            assert!(kept.run.is_none());
        }
        kept.release();
        kept.step(SHELL.as_ref(), now + PAUSE_MAX);
        assert!(kept.run.is_none() && matches!(kept.state(), State::Released));
    }

    #[test]
    fn only_a_ready_process_that_stops_its_pings_is_killed() {
        let directory = tempfile::tempdir().unwrap();
        let mut now = Instant::now();
        let mut kept = Kept::new(script(directory.path(), "exec sleep 600"), now);
        kept.step(SHELL.as_ref(), now);
        report(&mut kept, WATCHDOG, now);
        now += 10 * WATCHDOG_TIMEOUT;
        assert!(!kept.run.as_ref().unwrap().is_silent(now));
        report(&mut kept, READY, now);
        assert!(matches!(kept.state(), State::Ready));
        now += WATCHDOG_TIMEOUT;
        assert!(!kept.run.as_ref().unwrap().is_silent(now));
        until_ended(&mut kept, now + Duration::from_secs(1));
        assert!(matches!(kept.state(), State::Ended { status, .. } if status.contains("SIGKILL")));
    }
}
