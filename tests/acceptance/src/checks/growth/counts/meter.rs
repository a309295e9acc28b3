//! Counts calls by the nodes' metrics, syncs by strace, and bytes by the sizes of files.

use std::fmt;
use std::time::Duration;

use carecord::bench::stored_bytes;
use carecord::bringup::http_get;
use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::state::NodeEntry;
use carecord_wait::{holds, until};

use super::PATIENCE;
use crate::Context;
use crate::checks::syncs::{STRACE_OPTIONS, Trace, attach, synced_files};
use crate::program::Program;
use crate::trial::Trial;

/// The requests with which nodes watch each other. Commands also use `Deliver`, to wait for other peers, and that is not counted.
const WATCHING: [&str; 2] = ["method=\"Deliver\"", "method=\"Custodian\""];
const REQUESTS: [&str; 2] =
    ["grpc_server_unary_requests_received{", "grpc_server_stream_requests_received{"];
/// A command's work has ended when the peers get no call for so long.
const QUIET: Duration = Duration::from_millis(500);

/// What one command costs the whole network.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Cost {
    /// Calls that peers receive, from the command and from each other.
    pub(super) calls: u64,
    pub(super) transactions: u64,
    /// Of all nodes and of the command.
    pub(super) syncs: u64,
    /// Added to the peers' block logs and to their vaults' contents.
    pub(super) bytes: u64,
}

/// What all nodes do in a minute without a command.
#[derive(Clone, Copy)]
pub(super) struct Idle {
    pub(super) signed_requests: u64,
    pub(super) raft_messages: u64,
    pub(super) syncs: u64,
}

impl Cost {
    pub(super) const MAX: Self =
        Self { calls: u64::MAX, transactions: u64::MAX, syncs: u64::MAX, bytes: u64::MAX };

    pub(super) fn min_of_each(self, other: Self) -> Self {
        Self {
            calls: self.calls.min(other.calls),
            transactions: self.transactions.min(other.transactions),
            syncs: self.syncs.min(other.syncs),
            bytes: self.bytes.min(other.bytes),
        }
    }

    pub(super) fn is_within(self, limits: Self) -> bool {
        self.min_of_each(limits) == self
    }
}

impl fmt::Display for Cost {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { calls, transactions, syncs, bytes } = self;
        write!(formatter, "{calls} calls, {transactions} tx, {syncs} syncs, {bytes} bytes")
    }
}

impl Idle {
    pub(super) fn is_within(self, limits: Self) -> bool {
        self.signed_requests <= limits.signed_requests
            && self.raft_messages <= limits.raft_messages
            && self.syncs <= limits.syncs
    }
}

impl fmt::Display for Idle {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { signed_requests, raft_messages, syncs } = self;
        write!(
            formatter,
            "{signed_requests} signed requests, {raft_messages} Raft messages, {syncs} syncs"
        )
    }
}

/// Runs a command, and returns its cost and its output.
pub(super) async fn command(
    context: &Context,
    trial: &Trial,
    words: Vec<String>,
) -> Outcome<(Cost, String)> {
    let traces = attach(context, trial).await?;
    let before = so_far(trial).await?;
    let own_trace = context.work.join("strace-command");
    let said = Program::new("strace")
        .args(STRACE_OPTIONS)
        .args([&own_trace, &context.binary])
        .args(words)
        .args(["-o", "json", "--dir"])
        .args([trial.dir()])
        .succeed(PATIENCE)
        .await?;
    let after = so_far(trial).await?;
    let cost = Cost {
        calls: after.calls - before.calls,
        transactions: after.transactions - before.transactions,
        syncs: syncs_of(traces).await? + synced_files(&own_trace)?.len() as u64,
        bytes: after.bytes.saturating_sub(before.bytes),
    };
    Ok((cost, said.out))
}

pub(super) async fn idle_minute(context: &Context, trial: &Trial) -> Outcome<Idle> {
    let is_watching = |line: &str| is_request(line) && is_for_watching(line);
    let is_raft = |line: &str| {
        line.starts_with("grpc_server_stream_messages_received{") && line.contains("\"Step\"")
    };
    let nodes = || trial.nodes().iter();
    let traces = attach(context, trial).await?;
    let begun = tokio::time::Instant::now();
    let before = (sum(nodes(), is_watching)?, sum(nodes(), is_raft)?);
    tokio::time::sleep(Duration::from_secs(60)).await;
    let after = (sum(nodes(), is_watching)?, sum(nodes(), is_raft)?);
    let per_minute = |count: u64| count * 60 / begun.elapsed().as_secs();
    Ok(Idle {
        signed_requests: per_minute(after.0 - before.0),
        raft_messages: per_minute(after.1 - before.1),
        syncs: syncs_of(traces).await?,
    })
}

/// The totals since the network began, once it has come to rest. Syncs are not among them.
async fn so_far(trial: &Trial) -> Outcome<Cost> {
    trial.settle().await?;
    let peers = || trial.nodes().iter().filter(|node| node.role == "peer");
    let calls = || sum(peers(), |line| is_request(line) && !is_for_watching(line));
    let is_at_rest = async || {
        let before = calls().ok();
        tokio::time::sleep(QUIET).await;
        holds(before == calls().ok(), || "the peers keep getting calls")
    };
    until(PATIENCE, is_at_rest).await.map_err(|last| Failure::new(Code::Short, last))?;

    let mut bytes = 0;
    for peer in peers() {
        bytes += stored_bytes(&peer.data_dir.join("vault/contents"));
        for channel in &trial.session().file().channels {
            bytes +=
                stored_bytes(&peer.data_dir.join("ledgers").join(&channel.name).join("blocks"));
        }
    }
    // This peer holds every channel.
    let hospital = std::iter::once(trial.session().file().node("hospital-a")?);
    let transactions = sum(hospital, |line| line.starts_with("ledger_transaction_count{"))?;
    Ok(Cost { calls: calls()?, transactions, syncs: 0, bytes })
}

/// Leaves out the syncs that many operations share.
async fn syncs_of(traces: Vec<(String, Trace)>) -> Outcome<u64> {
    let is_shared = |file: &String| {
        // A quiet ledger flushes its state, and an orderer notes its neighbours' progress every few seconds.
        let is_periodic = file.contains("/state") || is_of_pins(file);
        // A vault makes each of its directories once.
        is_periodic || file.ends_with("/vault/contents")
    };
    let mut count = 0;
    for (_, trace) in traces {
        count += trace.end().await?.iter().filter(|file| !is_shared(file)).count() as u64;
    }
    Ok(count)
}

/// The file of an orderer's pins, or the channel's directory that has it.
fn is_of_pins(file: &str) -> bool {
    file.contains("/nodes/orderer") && !file.ends_with(".log")
}

fn is_request(line: &str) -> bool {
    REQUESTS.iter().any(|name| line.starts_with(name))
}

fn is_for_watching(line: &str) -> bool {
    WATCHING.iter().any(|label| line.contains(label))
}

/// The sum of the chosen series over some nodes.
fn sum<'a>(
    nodes: impl Iterator<Item = &'a NodeEntry>,
    is_chosen: impl Fn(&str) -> bool,
) -> Outcome<u64> {
    let mut total = 0;
    for node in nodes {
        let (_, metrics) = http_get(node, "/metrics")
            .map_err(|error| Failure::new(Code::Short, error).at(&node.name))?;
        for line in metrics.lines().filter(|line| is_chosen(line)) {
            total += line.rsplit(' ').next().and_then(|value| value.parse().ok()).unwrap_or(0_u64);
        }
    }
    Ok(total)
}
