//! `up`: one process per node, each waited for until it is healthy.

use std::fs::OpenOptions;
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use carecord_ca::service::PASSPHRASE_VARIABLE;
use carecord_monitoring::otlp;

use super::{health, lost_chain, moves};
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::membership::ca_of;
use crate::node::config::NodeConfig;
use crate::output::Output;
use crate::process::Process;
use crate::renewal::automatic::directory_of;
use crate::state::{NetworkFile, NodeEntry};
use crate::supervisor;

const POLL: Duration = Duration::from_millis(20);
/// How long a failing node gets to exit.
const EXIT_PATIENCE: Duration = Duration::from_secs(6);
/// Lines of a log that a failure shows.
const LOG_LINES: usize = 5;
/// A node that ends without a word on a disk with less room had none to say so.
const FULL_BYTES: u64 = 1 << 20;

/// A node that was just spawned.
struct Started<'a> {
    node: &'a NodeEntry,
    /// Where the log of this run begins.
    log_begin: u64,
    child: Child,
}

/// The nodes that do not run.
pub fn waiting(file: &NetworkFile) -> Vec<&NodeEntry> {
    file.nodes.iter().filter(|node| Process::of_file(&node.pid_file).is_none()).collect()
}

/// Starts every node that is not running and waits until all are healthy; returns how many were started.
///
/// A node that does not come up keeps no other from it: those run on, and the failure names it.
pub fn start(file: &NetworkFile, patience: Duration, output: Output) -> Outcome<usize> {
    await_exits(file);
    let waiting = waiting(file);
    // Before anything runs, since the remedy gives the nodes other addresses.
    waiting.iter().try_for_each(|node| moves::check_free(file, node))?;
    lost_chain::restore(file, &waiting, output)?;
    let step = output.step("nodes");
    let started = Vec::from_iter(waiting.iter().map(|node| Started::new(node)));
    let (deadline, mut failed) = (Instant::now() + patience, Vec::new());
    for (node, started) in waiting.iter().zip(started) {
        step.progress(&format!("waiting for {}", node.name));
        if let Err(failure) = started.and_then(|mut started| started.wait_healthy(deadline)) {
            failed.push((node.name.as_str(), failure));
        }
    }
    if let Some((_, first)) = failed.first() {
        let names = Vec::from_iter(failed.iter().map(|(name, _)| *name)).join(", ");
        step.end(false, &format!("{names} did not come up"));
        failed[1..].iter().for_each(|(name, failure)| output.note(&format!("{name}: {failure}")));
        return Err(first.clone());
    }
    let orderers = file.nodes_of("orderer").count();
    let peers = file.nodes_of("peer").count();
    let cas = match file.nodes_of("ca").count() {
        0 => String::new(),
        cas => format!(", {cas} CAs"),
    };
    step.done(&format!("{orderers} orderers, {peers} peers{cas} are healthy"));
    Ok(waiting.len())
}

/// A node whose disk has failed still runs while it shuts down. It would be taken for started, and then stay down.
fn await_exits(file: &NetworkFile) {
    let is_failing = |node: &NodeEntry| {
        let is_expected =
            |reason: &str| health::degraded(reason).is_some() || reason.contains("catching up");
        Process::of_file(&node.pid_file).is_some()
            && health::healthy(node).is_err_and(|it| !is_expected(&it))
    };
    let deadline = Instant::now() + EXIT_PATIENCE;
    while file.nodes.iter().any(is_failing) && Instant::now() < deadline {
        std::thread::sleep(POLL);
    }
}

/// The same for one node.
pub fn start_node(
    file: &NetworkFile,
    node: &NodeEntry,
    patience: Duration,
    output: Output,
) -> Outcome<()> {
    start(&NetworkFile { nodes: vec![node.clone()], ..file.clone() }, patience, output).map(drop)
}

/// What would make the node fail at once, or keep the folder's clients from accepting it.
pub(super) fn check(node: &NodeEntry) -> Outcome<()> {
    let config = NodeConfig::load(&node.config_file)?;
    config.check()?;
    let (name, hosts) = (&node.tls_server_name, config.own_hosts().unwrap_or_default());
    if hosts.is_empty()
        || hosts.iter().any(|host| host.eq_ignore_ascii_case(name) || host.starts_with('*'))
    {
        return Ok(());
    }
    Err(Failure::new(
        Code::Certificate,
        format!("the certificate is for {}, not for {name}", hosts.join(", ")),
    )
    .at(config.tls.certificate.display())
    .hint("restore the node's own certificate and key"))
}

/// Only such a node gets the passphrase of the CA keys. Without a CA node, each node signs its own renewals with them.
fn signs_with_ca_keys(node: &NodeEntry) -> bool {
    let file = directory_of(&node.config_file).and_then(|dir| dir.read().ok());
    node.role == super::cas::ROLE || file.is_some_and(|it| ca_of(&it, &node.organisation).is_err())
}

fn spawn(node: &NodeEntry, log_begin: u64) -> Outcome<Child> {
    let failed = |path: &Path, error: &std::io::Error| Failure::file(path, error);
    let own = std::env::current_exe().map_err(|error| {
        Failure::new(Code::File, format!("cannot find the carecord binary: {error}"))
    })?;
    if let Some(folder) = node.log_file.parent() {
        carecord_files::create_directory(folder).map_err(|error| failed(folder, &error))?;
    }
    let log = OpenOptions::new()
        .create(true)
        .append(true)
        .open(&node.log_file)
        .map_err(|error| failed(&node.log_file, &error))?;
    let errors = log.try_clone().map_err(|error| failed(&node.log_file, &error))?;
    let mut command = Command::new(&own);
    if !signs_with_ca_keys(node) {
        command.env_remove(PASSPHRASE_VARIABLE);
    }
    let mut child = command
        .args(["node", "run", &node.role, "--config"])
        .arg(&node.config_file)
        .args(otlp::address().into_iter().flat_map(|address| ["--otlp", address]))
        .env_remove(supervisor::NOTIFY_SOCKET)
        .env_remove(supervisor::SUPERVISED)
        .env(supervisor::PID_FILE, &node.pid_file)
        .stdin(Stdio::piped())
        .stdout(log)
        .stderr(errors)
        // A group of its own, so that Ctrl-C at the terminal reaches only the command that the user started.
        .process_group(0)
        .spawn()
        .map_err(|error| failed(&own, &error))?;
    match Process::running(child.id()) {
        Some(process) => process.write(&node.pid_file)?,
        None => return Err(stopped(node, log_begin, "at once")),
    }
    // The node waits for this.
    drop(child.stdin.take());
    Ok(child)
}

// === impl Started ===

impl<'a> Started<'a> {
    fn new(node: &'a NodeEntry) -> Outcome<Self> {
        check(node)?;
        let log_begin = std::fs::metadata(&node.log_file).map_or(0, |log| log.len());
        Ok(Self { node, log_begin, child: spawn(node, log_begin)? })
    }

    fn wait_healthy(&mut self, deadline: Instant) -> Outcome<()> {
        let node = self.node;
        loop {
            let reason = match health::healthy(node) {
                Ok(()) => return Ok(()),
                Err(reason) => reason,
            };
            if let Some(failure) = health::degraded(&reason) {
                return Err(failure.at(&node.name));
            }
            if let Ok(Some(status)) = self.child.try_wait() {
                return Err(stopped(node, self.log_begin, &status.to_string()));
            }
            if Instant::now() >= deadline {
                return Err(Failure::new(Code::NodeSlow, format!("not healthy in time: {reason}"))
                    .at(&node.name)
                    .hint(format!("its log is {}", node.log_file.display())));
            }
            std::thread::sleep(POLL);
        }
    }
}

/// In the node's own words if it said why it ended, else with the end of its log.
fn stopped(node: &NodeEntry, log_begin: u64, how: &str) -> Failure {
    Process::forget(&node.pid_file);
    let log = std::fs::read(&node.log_file).unwrap_or_default();
    let begin = usize::try_from(log_begin).unwrap_or(usize::MAX).min(log.len());
    let log = String::from_utf8_lossy(&log[begin..]);
    if let Some(failure) = Failure::read(&log) {
        return failure;
    }
    let is_full =
        |disk: rustix::fs::StatVfs| disk.f_bavail.saturating_mul(disk.f_frsize) < FULL_BYTES;
    if rustix::fs::statvfs(&node.log_file).is_ok_and(is_full) {
        return Failure::file(&node.log_file, &std::io::ErrorKind::StorageFull.into());
    }
    let lines: Vec<&str> = log.lines().rev().take(LOG_LINES).collect();
    let end: Vec<&str> = lines.into_iter().rev().collect();
    let cause = if end.is_empty() {
        format!("the node stopped ({how}) and wrote no log")
    } else {
        format!("the node stopped ({how}); its log ends:\n    {}", end.join("\n    "))
    };
    Failure::new(Code::NodeStopped, cause)
        .at(&node.name)
        .hint(format!("the whole log is {}", node.log_file.display()))
}
