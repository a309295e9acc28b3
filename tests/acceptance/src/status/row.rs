//! The last result of one check, as `docs/status.json` stores it.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::Finding;
use crate::provenance::{Build, Provenance};

/// The rows by the names of their checks.
pub(super) type Rows = BTreeMap<String, Row>;

#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Row {
    pub(super) day: String,
    pub(super) machine: String,
    pub(super) commit: String,
    /// The run did not record its commit. `commit` is the newest one that it can have been, by the git history.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(super) commit_is_inferred: bool,
    pub(super) build: Build,
    pub(super) ok: bool,
    pub(super) figure: String,
    pub(super) remark: Option<String>,
    pub(super) shortened_to: Option<String>,
}

// === impl Row ===

impl Row {
    pub(super) fn of(finding: &Finding, provenance: &Provenance) -> Self {
        let Finding { ok, figure, remark, shortened_to, is_of_debug_build, .. } = finding.clone();
        Self {
            day: time::OffsetDateTime::now_utc().date().to_string(),
            machine: machine(),
            commit: provenance.commit.clone(),
            commit_is_inferred: false,
            build: if is_of_debug_build { Build::Debug } else { provenance.build },
            ok,
            figure,
            remark,
            shortened_to,
        }
    }
}

fn machine() -> String {
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    let processors = std::fs::read_to_string("/proc/cpuinfo").unwrap_or_default();
    let model = processors.lines().find_map(|line| line.strip_prefix("model name\t: "));
    format!("{cores} cores ({})", model.unwrap_or(std::env::consts::ARCH))
}
