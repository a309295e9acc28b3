//! Group `health`: every function called by every role, and with every id spoofed, on a running network.
//!
//! The cases are those of the crate `carecord-cases`. Some need days to pass, so the check runs itself again with a clock
//! that it can set forward; the nodes inherit it.

mod clock;
mod world;

use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord_cases::cast::ORGS;
use carecord_cases::{Homes, Report, play, play_with_homes};

use crate::trial::Trial;
use crate::{Check, Context, Finding};

pub(super) use clock::{Clock, with_clock};

const NAME: &str = "role-matrix";
const PATIENCE: Duration = Duration::from_secs(3_600);
const CELLS_MIN: usize = 1_000;
/// A shortened run makes a sample of the calls. The quick tier makes all of them, on a ledger in memory.
const SAMPLING_INTERVAL_MAX: usize = 7;
/// Findings that a remark shows.
const SHOWN: usize = 12;

pub(super) const CHECKS: &[Check] = &[Check {
    name: NAME,
    group: "health",
    goal: "Every function is called by every role and with every id spoofed, in over 1,000 combinations. No unauthorised call \
           succeeds or changes state",
    work: |context| {
        Box::pin(with_clock(context, NAME, PATIENCE, |context| Box::pin(matrix(context))))
    },
}];

async fn matrix(context: &Context) -> Outcome<Finding> {
    let trial = Trial::without_homes(context, NAME, &topology()).await?;
    let mut running = world::Running::new(trial)?;
    running.sampling_interval = SAMPLING_INTERVAL_MAX / context.scaled(SAMPLING_INTERVAL_MAX, 1);
    let homes = context.homes;
    let played = tokio::task::spawn_blocking(move || match homes {
        None => play(&mut running),
        Some(crate::homes::Homes::All) => play_with_homes(&mut running, Homes::All),
        Some(crate::homes::Homes::Mixed) => play_with_homes(&mut running, Homes::Mixed),
    })
    .await;
    let report = played
        .map_err(|error| Failure::new(Code::Short, error))?
        .map_err(|cause| Failure::new(Code::Short, cause))?;
    Ok(context.scale_remark(finding(&report), "a sample of the calls"))
}

fn finding(report: &Report) -> Finding {
    let ok = report.ok() && report.cells.len() >= CELLS_MIN;
    let missing = report.missing.iter().map(|name| format!("{name} has no case"));
    let problems = missing.chain(report.breaches.iter().cloned());
    problems.take(SHOWN).fold(Finding::new(report.figure(), ok), Finding::remark)
}

/// One orderer, and a peer for each organisation of the cases; any two of them endorse.
pub(super) fn topology() -> String {
    let orgs: Vec<&str> = ORGS.iter().flatten().copied().collect();
    let mut text = String::from("name = \"carecord-cases\"\n");
    let mut organisation = |name: &str, role: &str| {
        text += &format!(
            "[[organisations]]\nname = \"{name}\"\nmsp_id = \"{name}MSP\"\ndomain = \"{}.carecord.test\"\nrole = \"{role}\"\n\
             [[nodes]]\nname = \"{}\"\norganisation = \"{name}\"\n",
            name.to_lowercase(),
            name.to_lowercase()
        );
    };
    organisation("Orderer", "orderer");
    orgs.iter().for_each(|name| organisation(name, "peer"));
    let members = orgs.iter().map(|name| format!("\"{name}\"")).collect::<Vec<_>>().join(", ");
    let peers = orgs.iter().map(|name| format!("'{name}MSP.peer'")).collect::<Vec<_>>().join(", ");
    text + &format!(
        "[[channels]]\nname = \"care\"\norganisations = [{members}]\norderers = [\"orderer\"]\n\
         batch = {{ max_messages = 500, max_bytes = 10485760, preferred_bytes = 2097152, timeout_ms = 200 }}\n\
         raft = {{ tick_ms = 100, election_ticks = 10, heartbeat_ticks = 1 }}\n\
         [[channels.chaincodes]]\nname = \"health\"\nversion = \"1.0\"\nendorsement = \"OutOf(2, {peers})\"\n"
    )
}
