//! `up`: one process per node, each waited for until it is healthy.

use std::ffi::OsString;
use std::time::{Duration, Instant};

use carecord_monitoring::otlp;
use carecord_wait::{NotYet, holds, until_blocking};

use super::{health, moves};
use crate::admin::ca_client::ca_of;
use crate::base::background::directory_of;
use crate::base::launch::{Launch, Starting};
use crate::base::node_config::NodeConfig;
use crate::base::process::Process;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::state::{NetworkFile, NodeEntry};

/// How long a failing node gets to exit.
const EXIT_PATIENCE: Duration = Duration::from_secs(6);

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
    let step = output.step("nodes");
    let started = Vec::from_iter(
        waiting.iter().map(|node| check(node).and_then(|()| launch_of(node).start())),
    );
    let (deadline, mut failed) = (Instant::now() + patience, Vec::new());
    for (node, started) in waiting.iter().zip(started) {
        step.progress(&format!("waiting for {}", node.name));
        if let Err(failure) = started.and_then(|started| wait_healthy(node, started, deadline)) {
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
            |reason: &str| health::degraded(reason).is_some() || health::is_catching_up(reason);
        Process::of_file(&node.pid_file).is_some()
            && health::healthy(node).is_err_and(|it| !is_expected(&it))
    };
    let _ = until_blocking(EXIT_PATIENCE, || holds(!file.nodes.iter().any(is_failing), || ()));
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

pub(crate) fn launch_of(node: &NodeEntry) -> Launch {
    let mut arguments = Vec::from(["node", "run", &node.role, "--config"].map(OsString::from));
    arguments.push(node.config_file.clone().into());
    if let Some(address) = otlp::address() {
        arguments.extend(["--otlp", address].map(OsString::from));
    }
    Launch {
        name: node.name.clone(),
        role: node.role.clone(),
        arguments,
        pid_file: node.pid_file.clone(),
        log: node.log_file.clone(),
        signs_with_ca_keys: signs_with_ca_keys(node),
    }
}

fn wait_healthy(node: &NodeEntry, mut started: Starting, deadline: Instant) -> Outcome<()> {
    until_blocking(deadline, || {
        // Before it is ready, the answer at its address may be that of another network's node.
        let is_own_answer = started.is_ready()?;
        let reason = match health::healthy(node) {
            Ok(()) if is_own_answer => return Ok(()),
            Ok(()) => "it is still starting".to_owned(),
            Err(reason) => reason,
        };
        if let Some(failure) = health::degraded(&reason).filter(|_| is_own_answer) {
            return Err(failure.at(&node.name).into());
        }
        let slow = Failure::new(Code::NodeSlow, format!("not healthy in time: {reason}"));
        let hint = match started {
            Starting::Detached(_) => format!("its log is {}", node.log_file.display()),
            Starting::InService { .. } => "`journalctl -u carecord` shows its log".to_owned(),
        };
        Err(NotYet(slow.at(&node.name).hint(hint)))
    })
}
