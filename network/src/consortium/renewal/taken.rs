//! Whether a running node has taken over what was put into its files.

use std::time::Duration;

use carecord_wait::{holds, until};

use crate::base::process::Process;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::host::bringup::http_get;
use crate::state::NodeEntry;

const PATIENCE: Duration = Duration::from_secs(30);
const RELOADS: &str = "carecord_certificate_reloads_total";
const REFUSED_TLS: &str = "carecord_certificate_refused{kind=\"tls\"}";

/// How often a node has taken certificates over; none if it does not run.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Counts {
    pub(super) identity: Option<u64>,
    pub(super) tls: Option<u64>,
}

pub(super) fn counts(node: &NodeEntry) -> Counts {
    Counts { identity: count(node, "identity"), tls: count(node, "tls") }
}

/// Waits until the node has taken certificates over once more than `before`; a node that did not run reads them when
/// it starts.
pub(super) async fn wait(node: &NodeEntry, kind: &str, before: Option<u64>) -> Outcome<()> {
    let Some(before) = before else { return Ok(()) };
    until(PATIENCE, || async {
        let has_loaded = count(node, kind).is_some_and(|now| now > before);
        holds(has_loaded || Process::of_file(&node.pid_file).is_none(), || {
            let cause = format!("the node has not loaded its new {kind} certificate");
            Failure::new(Code::Renew, cause)
                .at(&node.name)
                .hint(format!("its log says why: {}", node.log_file.display()))
        })
    })
    .await
}

/// Whether the node runs, and its files hold a TLS pair that it does not take.
pub(super) fn has_refused_tls(node: &NodeEntry) -> bool {
    value(&metrics(node).unwrap_or_default(), REFUSED_TLS) == Some(1.0)
}

fn count(node: &NodeEntry, kind: &str) -> Option<u64> {
    let series = format!("{RELOADS}{{kind=\"{kind}\",outcome=\"applied\"}}");
    // Older nodes do not show a counter that is 0.
    Some(value(&metrics(node)?, &series).unwrap_or(0.0) as u64)
}

/// The value of a metric of one channel, of a node that runs.
pub(super) fn gauge(node: &NodeEntry, name: &str, channel: &str) -> Option<f64> {
    value(&metrics(node)?, &format!("{name}{{channel=\"{channel}\"}}"))
}

fn metrics(node: &NodeEntry) -> Option<String> {
    Process::of_file(&node.pid_file)?;
    http_get(node, "/metrics").ok().filter(|(status, _)| *status == 200).map(|(_, text)| text)
}

fn value(metrics: &str, series: &str) -> Option<f64> {
    metrics.lines().find_map(|line| line.strip_prefix(series)?.strip_prefix(' ')?.parse().ok())
}
