//! One transaction in a collector, in the logs and in `tx explain`; and what that costs who has not asked for it.

use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::node::config::NodeConfig;
use carecord::state::{read_text, replace_file};
use opentelemetry_proto::tonic::trace::v1::Span;
use serde_json::Value;

use super::collector::Collector;
use crate::checks::released;
use crate::trial::{DEMO, Trial};
use crate::{Context, Finding};

const EXPLAIN_MAX: Duration = Duration::from_millis(100);
const EXPLANATIONS: usize = 9;
/// In which the nodes have sent their spans.
const SENDING: Duration = Duration::from_secs(2);
const PATIENCE: Duration = Duration::from_secs(120);

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let (followed, is_whole) = follow(context).await?;
    if !context.judges_speed() {
        return Ok(Finding::new(followed, is_whole));
    }
    let off = released::speed(context).await?;
    Ok(Finding::new(format!("{followed}; tracing off: {}", off.figure), is_whole && off.ok))
}

async fn follow(context: &Context) -> Outcome<(String, bool)> {
    let (trial, collector) = (Trial::up(context, "tracing", DEMO).await?, Collector::default());
    let server = collector.serve().await?;
    let otlp = format!("--otlp={}", server.address());
    trial.run(&["network", "down"], PATIENCE).await?;
    for node in trial.nodes() {
        let mut config = NodeConfig::load(&node.config_file)?;
        "info:tx=debug".clone_into(&mut config.log.spec);
        replace_file(&node.config_file, config.to_toml().as_bytes())?;
    }
    trial.run(&["network", "up", "--detach", &otlp], PATIENCE).await?;
    let put = ["tx", "submit", "--as", "alice", "bench", "put", "k", "v", "-ojson", &otlp];
    let said: Value =
        serde_json::from_str(&trial.run(&put, PATIENCE).await?.out).unwrap_or_default();
    let tx_id = said["tx_id"].as_str().unwrap_or_default();
    tokio::time::sleep(SENDING).await;

    let id = hex::decode(tx_id).map_err(|error| Failure::new(Code::Short, error))?;
    let spans = collector.trace(id.get(..16).unwrap_or_default());
    let (mut traced, mut logged) = (0, 0);
    for node in trial.nodes() {
        let last = if node.role == "peer" { "commit" } else { "append" };
        traced += usize::from(spans.iter().any(|(at, span)| *at == node.name && span.name == last));
        logged += usize::from(read_text(&node.log_file)?.contains(tx_id));
    }
    let (took, all) = (explaining(&trial, tx_id).await?, trial.nodes().len());
    let figure = format!(
        "{} spans, of {traced} of {all} nodes, {} the client's; the id in {logged} logs; explained in {} ms",
        spans.len(),
        if are_joined(&spans) { "all under" } else { "NOT under" },
        took.as_millis()
    );
    Ok((
        figure,
        are_joined(&spans) && [traced, logged] == [all; 2] && context.in_time(took, EXPLAIN_MAX),
    ))
}

/// Whether the client's span is the one root, and every stage begins after it as its child.
fn are_joined(spans: &[(String, Span)]) -> bool {
    let (roots, others): (Vec<_>, Vec<_>) =
        spans.iter().partition(|(_, it)| it.parent_span_id.is_empty());
    let [(service, root)] = roots[..] else { return false };
    let is_below = |it: &Span| {
        it.parent_span_id == root.span_id && it.start_time_unix_nano >= root.start_time_unix_nano
    };
    let has = |stage: &&str| others.iter().any(|(_, span)| span.name == *stage);
    service == "carecord"
        && others.iter().all(|(_, span)| is_below(span))
        && ["endorse", "simulate", "submit", "order"].iter().all(has)
}

/// The median time of the whole command, which must have heard of every peer.
async fn explaining(trial: &Trial, tx_id: &str) -> Outcome<Duration> {
    let mut times = Vec::new();
    for _ in 0..EXPLANATIONS {
        let said = trial.run(&["tx", "explain", tx_id], PATIENCE).await?;
        let commits = said.out.lines().filter(|line| line.trim_start().starts_with("commit "));
        if commits.count() != trial.session().file().nodes_of("peer").count() {
            return Err(Failure::new(Code::Short, said.out));
        }
        times.push(said.took);
    }
    times.sort();
    Ok(times[EXPLANATIONS / 2])
}
