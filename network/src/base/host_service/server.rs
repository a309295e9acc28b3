//! The service's table of processes. One thread answers commands, and another looks after the processes.
//!
//! A process gets its signal when the *thread* that started it ends, so both threads last as long as the service.

use std::collections::BTreeMap;
use std::fs::{File, TryLockError};
use std::os::unix::net::{UnixListener, UnixStream};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;

use super::kept::Kept;
use super::{Request, SOCKET, State, receive, send, socket_in};
use crate::base::launch::{self, Launch, ROLES};
use crate::base::process::End;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::remove_if_present;

/// Locked while a service runs.
const LOCK: &str = "service.lock";
const STEP_INTERVAL: Duration = Duration::from_millis(250);
/// How long a process may take to finish what is under way.
const STOP_TIMEOUT: Duration = Duration::from_secs(10);

pub(crate) struct Server {
    root: PathBuf,
    table: Arc<Mutex<Table>>,
    _lock: File,
}

struct Table {
    /// Read once: after an upgrade the system reports this process's own file as deleted.
    program: PathBuf,
    /// By [`key_of`] their pid files.
    processes: BTreeMap<PathBuf, Kept>,
    is_stopping: bool,
}

impl Server {
    /// Becomes the only service of the network directory `root`. Commands do not find it before [`Self::serve`].
    pub(crate) fn claim(root: &Path) -> Outcome<Self> {
        super::hide_memory();
        let path = root.join(LOCK);
        let lock = File::create(&path).map_err(|error| Failure::file(&path, &error))?;
        lock.try_lock().map_err(|error| match error {
            TryLockError::WouldBlock => {
                Failure::new(Code::AlreadyUp, "a service already runs this directory")
                    .at(root.display())
                    .hint("`carecord network status` shows its processes")
            }
            TryLockError::Error(error) => Failure::file(&path, &error),
        })?;
        let table =
            Table { program: launch::program()?, processes: BTreeMap::new(), is_stopping: false };
        Ok(Self { root: root.to_owned(), table: Arc::new(Mutex::new(table)), _lock: lock })
    }

    /// Starts `launches`, and from now on takes requests.
    pub(crate) fn serve(&self, launches: Vec<Launch>) -> Outcome<()> {
        let path = self.root.join(SOCKET);
        let failed = |error| Failure::file(&path, &error);
        remove_if_present(&path)?;
        let directory = File::open(&self.root).map_err(failed)?;
        let listener = UnixListener::bind(socket_in(&directory)).map_err(failed)?;
        for launch in launches {
            let key = key_of(&launch.pid_file);
            self.table.lock().processes.insert(key, Kept::new(launch, Instant::now()));
        }
        let table = Arc::clone(&self.table);
        let keep = move || {
            loop {
                table.lock().step_all(Instant::now());
                std::thread::sleep(STEP_INTERVAL);
            }
        };
        std::thread::Builder::new().name("processes".to_owned()).spawn(keep).map_err(failed)?;
        let table = Arc::clone(&self.table);
        let answer_all = move || {
            loop {
                match listener.accept() {
                    Ok((stream, _)) => answer(&table, &stream),
                    Err(_) => std::thread::sleep(STEP_INTERVAL),
                }
            }
        };
        let requests = std::thread::Builder::new().name("requests".to_owned());
        requests.spawn(answer_all).map(drop).map_err(failed)
    }

    /// Whether each process has become ready, or has ended once.
    pub(crate) fn has_started(&self) -> bool {
        let table = self.table.lock();
        table.processes.values().all(|kept| !matches!(kept.state(), State::Starting))
    }

    /// Ends all processes.
    pub(crate) fn stop(self) -> Outcome<()> {
        let mut running = Vec::new();
        {
            let mut table = self.table.lock();
            table.is_stopping = true;
            for kept in table.processes.values_mut() {
                kept.release();
                running.extend(kept.process().map(|process| (kept.launch().clone(), process)));
            }
        }
        running.sort_by_key(|(launch, _)| ROLES.iter().position(|role| *role == launch.role));
        for (_, process) in &running {
            process.end(End::Gracefully);
        }
        for (launch, process) in &running {
            process.stop(&launch.name, STOP_TIMEOUT)?;
        }
        remove_if_present(&self.root.join(SOCKET))
    }
}

impl Table {
    fn step_all(&mut self, now: Instant) {
        for kept in self.processes.values_mut() {
            kept.step(&self.program, now);
        }
    }

    fn handle(&mut self, request: Request, now: Instant) -> State {
        let key = match &request {
            Request::Start(launch) => key_of(&launch.pid_file),
            Request::Release(pid_file) | Request::State(pid_file) => key_of(pid_file),
        };
        if let Request::Start(launch) = &request
            && !self.is_stopping
        {
            let kept = self.processes.entry(key.clone());
            kept.or_insert_with(|| Kept::new(launch.clone(), now)).want(launch.clone(), now);
        }
        let Some(kept) = self.processes.get_mut(&key) else { return State::Released };
        if let Request::Release(_) = request {
            kept.release();
        }
        kept.step(&self.program, now);
        kept.state()
    }
}

/// A connection without a request only asks whether the service runs.
fn answer(table: &Mutex<Table>, stream: &UnixStream) {
    if let Ok(request) = receive(stream) {
        let state = table.lock().handle(request, Instant::now());
        let _ = send(stream, &state);
    }
}

/// The part below the network directory, which commands can name in several ways.
fn key_of(pid_file: &Path) -> PathBuf {
    let depth = pid_file.components().count().saturating_sub(super::PID_FILE_DEPTH);
    pid_file.components().skip(depth).collect()
}
