//! What the health workload measures in addition on a network with home channels.

use carecord_health::vocabulary::Purpose;
use serde::Serialize;

use super::town::Town;
use super::trail::Meter;
use crate::error::Outcome;
use crate::session::{Session, from_sdk};
use crate::tools::bench::Plan;

/// How many lists are measured.
const LISTS: u64 = 50;

/// What one phase of a run cost the nodes. The client is not counted.
#[derive(Debug, Clone, Copy, Default, Serialize)]
pub(crate) struct Phase {
    /// CPU time of all nodes, idle work included.
    pub(crate) cpu_ms: f64,
    /// Mean growth of the files in a peer's data directory.
    pub(crate) bytes_per_peer: u64,
    pub(crate) main: Ledgers,
    pub(crate) homes: Ledgers,
}

/// What was added to some channels.
#[derive(Debug, Clone, Copy, Default, Serialize)]
pub(crate) struct Ledgers {
    /// Valid transactions of the health chaincode.
    pub(crate) transactions: u64,
    pub(crate) audit_entries: u64,
    pub(crate) blocks: u64,
    /// Size of one copy of the blocks.
    pub(crate) bytes: u64,
}

/// The field `homes` of the report.
#[derive(Debug, Serialize)]
pub(crate) struct HomesReport {
    pub(crate) channels: usize,
    /// Patients whose doctors' organisation does not hold their home channel.
    pub(crate) visited_patients: usize,
    /// Registering the patients and their encryption keys.
    pub(crate) registration: Phase,
    pub(crate) workload: Phase,
    /// CPU time of all nodes for one empty list that asks every channel.
    pub(crate) list_cpu_ms: f64,
}

impl HomesReport {
    /// `None` on a network without home channels.
    pub(super) async fn of(
        session: &Session,
        plan: &Plan,
        town: &Town,
        workload: Phase,
    ) -> Outcome<Option<Self>> {
        if !town.has_homes {
            return Ok(None);
        }
        let meter = Meter::start(session, plan).await?;
        for _ in 0..LISTS {
            let list = Box::pin(town.stranger.records_for_me(Purpose::Treatment));
            list.await.map_err(|error| from_sdk(&error))?;
        }
        let patients = 0..town.patients.len();
        Ok(Some(Self {
            channels: session.file().homes(&plan.channel).count(),
            visited_patients: patients.filter(|it| town.visiting_hospital(*it).is_some()).count(),
            registration: town.registration,
            workload,
            list_cpu_ms: meter.stop().await?.1.cpu_ms / LISTS as f64,
        }))
    }
}
