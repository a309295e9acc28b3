//! The health workload: records opened, consents granted and telemetry anchored, in equal parts.
//!
//! Every call is the work of the person whom it is for: a patient's doctor opens, the patient grants, the patient's
//! device anchors, each with a key of their own. Patients take turns. Each tenth call is one that must be refused; it
//! costs what it costs and does not count. Meanwhile some patients let a new doctor read, and the time is taken until
//! that doctor holds the plaintext. Afterwards the ledger is read: every transaction has left one entry in the trail.

mod care;
mod first_read;
mod homes;
mod town;
mod trail;
mod work;

use serde::Serialize;

use super::{HEALTH, Plan, Report, cost, load};
use crate::error::Outcome;
use crate::output::Output;
use crate::session::Session;
pub(crate) use care::care;
pub(crate) use homes::HomesReport;
use town::Town;
use trail::Meter;

/// Result of a health run: a [`Report`] and what only this workload has.
#[derive(Debug, Clone, Serialize)]
pub struct HealthReport {
    /// Calls that count.
    #[serde(flatten)]
    pub load: Report,
    /// Patients who took turns.
    pub patients: usize,
    /// Calls that were refused, as they had to be.
    pub refused: u64,
    /// Valid transactions that the calls must have left on the ledger, by what the client was told.
    pub told: u64,
    /// Those that are there.
    pub transactions: u64,
    /// Entries that they wrote into the trail.
    pub audit_entries: u64,
    /// How often a doctor read a record for the first time.
    pub first_reads: u64,
    /// Half of them held the plaintext so soon after the patient began to grant.
    pub first_read_p50_ms: f64,
    /// 99 of 100 did.
    pub first_read_p99_ms: f64,
}

/// Makes a town of `patients`, keeps it busy for as long as `plan` says, and reads the trail.
pub async fn health(
    session: &Session,
    plan: &Plan,
    patients: usize,
    output: Output,
) -> Outcome<HealthReport> {
    Ok(Box::pin(health_run(session, plan, patients, None, output)).await?.0)
}

/// Like [`health`], with a fixed number of `calls` if one is given. Also returns the figures of home channels.
pub(crate) async fn health_run(
    session: &Session,
    plan: &Plan,
    patients: usize,
    calls: Option<u64>,
    output: Output,
) -> Outcome<(HealthReport, Option<HomesReport>)> {
    let town = &Box::pin(Town::settled(session, plan, patients, output)).await?;
    cost::copied(session.file()).await;
    let meter = Meter::start(session, plan).await?;
    let work = |number| town.retrying(move || town.work(number));
    let read = |number| town.first_read(number);
    let (mut tally, reads) = match calls {
        Some(calls) => tokio::join!(
            load::run_count(plan.in_flight, calls, work),
            load::run_count(first_read::LANES, calls.div_ceil(first_read::EVERY), read),
        ),
        None => tokio::join!(
            load::run(plan.in_flight, plan.seconds, work),
            load::run(first_read::LANES, plan.seconds, read),
        ),
    };
    let (spent, phase) = meter.stop().await?;
    let first_reads = reads.latencies_us.len() as u64;
    let (refused, done) = (tally.refused + tally.denied, tally.latencies_us.len() as u64);
    let told = done + tally.denied + first_reads * first_read::TRANSACTIONS;
    for (kind, times) in reads.errors {
        *tally.errors.entry(kind).or_default() += times;
    }
    let reads = load::Latencies::new(reads.latencies_us);
    let report = HealthReport {
        load: Report::new(HEALTH, plan, tally, spent),
        patients,
        refused,
        told,
        transactions: phase.main.transactions + phase.homes.transactions,
        audit_entries: phase.main.audit_entries + phase.homes.audit_entries,
        first_reads,
        first_read_p50_ms: reads.quantile_ms(0.50),
        first_read_p99_ms: reads.quantile_ms(0.99),
    };
    Ok((report, HomesReport::of(session, plan, town, phase).await?))
}
