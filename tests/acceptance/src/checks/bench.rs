//! Runs `carecord bench` for the checks that measure speed.

use std::collections::BTreeMap;
use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use serde::{Deserialize, Serialize};

use crate::trial::{CHANNEL, Trial};
use crate::{Context, Finding};

/// Loading the keys takes most of it.
const PATIENCE: Duration = Duration::from_secs(1_200);
const NODE: &str = "hospital-a";

/// What `carecord bench -o json` reports.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Report {
    pub(super) in_flight: usize,
    seconds: f64,
    committed: u64,
    pub(super) committed_per_second: f64,
    pub(super) p50_ms: f64,
    p95_ms: f64,
    pub(super) p99_ms: f64,
    pub(super) cpu_ms_per_tx: f64,
    cpu_seconds: BTreeMap<String, f64>,
    disk_bytes_per_tx: f64,
    fsyncs: BTreeMap<String, u64>,
    share_of_limit: f64,
    verify_us: f64,
    /// The released commit does not tell it.
    #[serde(default)]
    pub(super) turned_away: u64,
    pub(super) errors: u64,
    pub(super) error_kinds: BTreeMap<String, u64>,
}

pub(super) async fn run(
    trial: &Trial,
    kind: &str,
    in_flight: usize,
    seconds: usize,
    more: &[&str],
) -> Outcome<Report> {
    let (in_flight, seconds) = (in_flight.to_string(), seconds.to_string());
    let args =
        ["bench", kind, "--in-flight", &in_flight, "--seconds", &seconds, "-o", "json", "--quiet"];
    let said = trial.run(&[&args, more].concat(), PATIENCE).await?;
    serde_json::from_str(&said.out)
        .map_err(|error| Failure::new(Code::Short, format!("report of bench: {error}")))
}

/// VALID transactions in the exported chain of a peer.
pub(super) async fn valid_in_chain(trial: &Trial, context: &Context) -> Outcome<u64> {
    #[derive(Deserialize)]
    struct Export {
        valid: u64,
    }
    let out = context.work.join("bench.blocks").display().to_string();
    let whole = ["ledger", "export", "--node", NODE, "--channel", CHANNEL];
    let args = [&whole[..], &["--out", &out, "--force", "-o", "json"]].concat();
    let said = trial.run(&args, PATIENCE).await?;
    let export: Export = serde_json::from_str(&said.out)
        .map_err(|error| Failure::new(Code::Short, format!("report of export: {error}")))?;
    Ok(export.valid)
}

pub(super) fn best(reports: &[Report]) -> Outcome<&Report> {
    reports
        .iter()
        .max_by(|a, b| a.committed_per_second.total_cmp(&b.committed_per_second))
        .ok_or_else(|| Failure::new(Code::Short, "nothing was measured"))
}

pub(super) fn with_errors(finding: Finding, reports: &[Report]) -> Finding {
    let errors: u64 = reports.iter().map(|report| report.errors).sum();
    if errors == 0 {
        return finding;
    }
    let kinds: Vec<&String> = reports.iter().flat_map(|report| report.error_kinds.keys()).collect();
    finding.remark(format!("{errors} calls failed: {kinds:?}"))
}
