//! One run of `carecord bench health` on a new network in which every hospital has a home channel.

use std::collections::BTreeMap;
use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use serde::{Deserialize, Serialize};

use super::NAME;
use crate::Context;
use crate::checks::growth::consortium::with_homes;
use crate::checks::growth::spent::Spent;

const TIMEOUT: Duration = Duration::from_secs(1_200);
const IDLE: Duration = Duration::from_secs(5);
/// One in so many patients must have a visiting doctor.
const VISITED_EVERY: usize = 4;
const MEGABYTE: f64 = 1e6;

#[derive(Clone, Copy, Serialize)]
pub(super) struct Size {
    pub(super) hospitals: usize,
    pub(super) patients: usize,
    pub(super) calls: usize,
    pub(super) in_flight: usize,
}

#[derive(Serialize)]
pub(super) struct Run {
    size: Size,
    /// CPU cores that all nodes use before the first patient is registered.
    idle_cores: f64,
    report: Report,
}

#[derive(Serialize, Deserialize)]
struct Report {
    committed_per_second: f64,
    p50_ms: f64,
    verify_us: f64,
    cpu_seconds: BTreeMap<String, f64>,
    error_kinds: BTreeMap<String, u64>,
    told: u64,
    first_reads: u64,
    audit_entries: u64,
    homes: Homes,
}

#[derive(Serialize, Deserialize)]
struct Homes {
    channels: usize,
    visited_patients: usize,
    registration: Phase,
    workload: Phase,
    list_cpu_ms: f64,
}

#[derive(Serialize, Deserialize)]
struct Phase {
    cpu_ms: f64,
    bytes_per_peer: f64,
    main: Ledgers,
    homes: Ledgers,
}

#[derive(Serialize, Deserialize)]
struct Ledgers {
    transactions: u64,
    blocks: u64,
    bytes: u64,
}

impl Run {
    pub(super) async fn measure(context: &Context, size: Size) -> Outcome<Self> {
        let Size { hospitals, patients, calls, in_flight } = size;
        let trial = with_homes(context, NAME, hospitals).await?;
        let before = Spent::so_far(&trial)?;
        tokio::time::sleep(IDLE).await;
        let idle_cores = before.since(&trial)?.seconds / IDLE.as_secs_f64();
        let line = format!(
            "bench health --patients {patients} --calls {calls} --in-flight {in_flight} -o json --quiet"
        );
        let said = trial.run(&Vec::from_iter(line.split(' ')), TIMEOUT).await?;
        let report = serde_json::from_str(&said.out)
            .map_err(|error| Failure::new(Code::Short, format!("report of bench: {error}")))?;
        Ok(Self { size, idle_cores, report })
    }

    /// CPU time of all peers and orderers, by valid transactions in the blocks.
    pub(super) fn cpu_ms_per_transaction(&self) -> f64 {
        let workload = &self.report.homes.workload;
        workload.cpu_ms / workload.homes.transactions as f64
    }

    pub(super) fn megabytes_per_peer(&self) -> f64 {
        self.report.homes.workload.bytes_per_peer / MEGABYTE
    }

    /// Why the run does not count.
    pub(super) fn fault(&self) -> Option<String> {
        let Report { error_kinds, told, first_reads, audit_entries, homes, .. } = &self.report;
        // A first read opens the record while it grants. If that grant conflicts, its repetition logs another access.
        let expected = *told..=told + first_reads;
        let found = homes.workload.homes.transactions;
        let fault = if !error_kinds.is_empty() {
            format!("calls failed: {error_kinds:?}")
        } else if homes.channels != self.size.hospitals || homes.workload.main.transactions > 0 {
            "not all care was on home channels".to_owned()
        } else if found != *audit_entries || !expected.contains(&found) {
            format!(
                "{told} transactions reported, {found} in blocks, {audit_entries} audit entries"
            )
        } else if homes.visited_patients * VISITED_EVERY < self.size.patients {
            format!("only {} patients had a visiting doctor", homes.visited_patients)
        } else {
            return None;
        };
        Some(format!("{} hospitals: {fault}", self.size.hospitals))
    }

    pub(super) fn summary(&self) -> String {
        let Size { hospitals, in_flight, patients, .. } = self.size;
        let Homes { workload, registration, list_cpu_ms, .. } = &self.report.homes;
        format!(
            "{hospitals} hospitals, {in_flight} in flight: {:.2} ms, {:.1} transactions per block, registration {:.0} ms and {:.0} KB \
             per peer, list {list_cpu_ms:.1} ms",
            self.cpu_ms_per_transaction(),
            workload.homes.transactions as f64 / workload.homes.blocks as f64,
            registration.cpu_ms / patients as f64,
            registration.bytes_per_peer / patients as f64 / 1e3,
        )
    }
}
