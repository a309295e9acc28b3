//! The health workload among more and more hospitals, each with a home channel.
//!
//! Every run has a new network, the same number of patients and the same calls. Each hospital has the same number of concurrent
//! calls, so that block sizes are comparable. One more run gives the smallest network the concurrency of the largest. Its blocks are
//! larger and therefore cheaper. That comparison is reported, but not judged.

mod run;

use carecord::error::Outcome;

use crate::{Check, Context, Finding};
use run::{Run, Size};

const NAME: &str = "home-growth";
const HOSPITALS: [usize; 4] = [4, 8, 16, 24];
const RATIO_MAX: f64 = 1.5;
/// The totals of every run are these, times the hospitals of the largest network.
const PATIENTS_PER_HOSPITAL: usize = 12;
const CALLS_PER_HOSPITAL: usize = 250;
const IN_FLIGHT_PER_HOSPITAL: usize = 8;

pub(in crate::checks) const CHECK: Check = Check {
    name: NAME,
    group: "privacy",
    goal: "The health workload runs among 4, 8, 16 and 24 hospitals with home channels and 8 concurrent calls each. A transaction \
           with 24 costs at most 1.5 times the CPU time with 4. The same calls add fewer bytes to a peer at each step",
    work: |context| Box::pin(check(context)),
};

async fn check(context: &Context) -> Outcome<Finding> {
    let sizes = &HOSPITALS[..context.scaled(HOSPITALS.len(), 2)];
    let (few, many) = (sizes[0], sizes[sizes.len() - 1]);
    let size = |hospitals: usize| Size {
        hospitals,
        patients: many * PATIENTS_PER_HOSPITAL,
        calls: many * context.scaled(CALLS_PER_HOSPITAL, 100),
        in_flight: hospitals * IN_FLIGHT_PER_HOSPITAL,
    };
    let mut runs = Vec::new();
    for hospitals in sizes {
        runs.push(Run::measure(context, size(*hospitals)).await?);
    }
    // A machine's speed drifts, so the smallest network is measured before and after the largest.
    let again = Run::measure(context, size(few)).await?;
    let busy = Run::measure(context, Size { hospitals: few, ..size(many) }).await?;

    let costs = Vec::from_iter(runs.iter().map(Run::cpu_ms_per_transaction));
    let stored = Vec::from_iter(runs.iter().map(Run::megabytes_per_peer));
    let largest = costs[costs.len() - 1];
    let ratio = largest / costs[0].midpoint(again.cpu_ms_per_transaction());
    let figure = format!(
        "{ratio:.2} times ({:.2} at equal total concurrency); {costs:.1?} ms of CPU time and {stored:.0?} MB per peer with {sizes:?} hospitals",
        largest / busy.cpu_ms_per_transaction()
    );
    runs.extend([again, busy]);
    let faults = Vec::from_iter(runs.iter().filter_map(Run::fault));
    let is_met = ratio <= RATIO_MAX && stored.is_sorted_by(|a, b| a > b) && faults.is_empty();
    let remarks = faults.into_iter().chain(runs.iter().map(Run::summary));
    let finding = remarks.fold(Finding::new(figure, is_met).details(&runs), Finding::remark);
    Ok(context.scale_remark(finding, &format!("{many} hospitals and {} calls", size(many).calls)))
}
