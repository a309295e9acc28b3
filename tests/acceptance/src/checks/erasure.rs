//! Group `health`: an erased record is gone from every disk, and one that a law or an order keeps is not.

mod traces;
mod ward;

use std::time::{Duration, Instant};

use carecord::error::Outcome;

use self::traces::Found;
use self::ward::Ward;
use crate::homes::{self, Homes};
use crate::registered::enrol;
use crate::trial::{DEMO, Trial};
use crate::{Check, Context, Finding};

/// Versions of the record that is erased.
const VERSIONS: u64 = 3;
/// After the ledger has the erasure, or after a peer that was away is back, nothing is left on its disk.
const DEADLINE: Duration = Duration::from_secs(120);
const PATIENCE: Duration = Duration::from_secs(180);
const POLL: Duration = Duration::from_millis(500);

pub(super) const CHECKS: &[Check] = &[Check {
    name: "erasure",
    group: "health",
    goal: "No node's disk holds the ciphertext, wrapped key or data key of an erased record, including a node that was down. \
           Records under retention or legal hold stay readable",
    work: |context| Box::pin(erasure(context)),
}];

async fn erasure(context: &Context) -> Outcome<Finding> {
    let mut trial = Trial::without_homes(context, "erasure", DEMO).await?;
    homes::arrange(context, &mut trial, "HospitalB").await?;
    let first = Box::pin(erase_for(&trial, "alice")).await?;
    if context.homes != Some(Homes::Mixed) {
        return Ok(first);
    }
    let at_home = enrol(trial.session(), ("HospitalA", "patient"), 1)?;
    trial.restart().await?;
    trial.reopen()?;
    Ok(first.and(Box::pin(erase_for(&trial, &at_home[0].name)).await?))
}

/// Erases one of a patient's records, and leaves the network stopped.
async fn erase_for(trial: &Trial, patient: &str) -> Outcome<Finding> {
    let ward = Ward::settled(trial, patient).await?;
    let doomed = ward.record(VERSIONS).await?;
    let lawful = ward.record(1).await?;
    let ordered = ward.record(1).await?;
    ward.keep_by_law(&lawful.id).await?;
    ward.keep_by_order(&ordered.id).await?;
    let away = copied(trial, &doomed.cids).await?;
    let before = searched(trial, &doomed, &lawful).await?;
    trial.restart().await?;
    trial.kill(&[away.as_str()]).await?;
    let refused = ward.is_refused(&lawful.id, "CR-CC-052").await?
        && ward.is_refused(&ordered.id, "CR-CC-053").await?;
    let erased = ward.erase(&doomed.id).await?;
    trial.restart().await?;
    trial.agreed().await?;
    let removed = removed(trial, &doomed.cids).await;
    let denied = ward.nobody_opens(&doomed.id).await?;
    let readable = ward.opens(&lawful).await? && ward.opens(&ordered).await?;
    let after = searched(trial, &doomed, &lawful).await?;
    let seen = before.saw_all(&doomed) && before.saw_all(&lawful) && after.saw_all(&lawful);
    let ok =
        seen && refused && denied && readable && after.doomed == 0 && before.keys + after.keys == 0;
    let (were, are) = (before.doomed, after.doomed);
    let figure = format!(
        "of {} ciphertext pieces and wraps {were} were on disks before, {are} after; data keys {} and {}; \
         law and order {}",
        doomed.pieces(),
        before.keys,
        after.keys,
        if refused && readable { "kept theirs" } else { "did not keep theirs" }
    );
    let files = match removed {
        Some(time) => format!("files were gone {:.1} s after {away} was back", time.as_secs_f64()),
        None => format!("files were still there {} s after {away} was back", DEADLINE.as_secs()),
    };
    let receipts =
        format!("{} receipts, {} vaults silent", erased.receipts.len(), erased.silent.len());
    let finding = Finding::new(figure, ok).remark(files).remark(receipts);
    Ok(match after.first {
        Some(first) => finding.remark(format!("first left: {first}")),
        None => finding,
    })
}

/// Waits until three nodes have every content; answers one that is not the patient's home.
async fn copied(trial: &Trial, cids: &[String]) -> Outcome<String> {
    traces::copies(trial, cids, Instant::now() + PATIENCE, POLL).await
}

/// Waits until no node has a file of these contents; answers how long that took.
async fn removed(trial: &Trial, cids: &[String]) -> Option<Duration> {
    let began = Instant::now();
    while began.elapsed() < DEADLINE {
        if cids.iter().all(|cid| traces::holders(trial, cid).is_empty()) {
            return Some(began.elapsed());
        }
        tokio::time::sleep(POLL).await;
    }
    None
}

/// Stops the network and looks through all disks.
async fn searched(trial: &Trial, doomed: &ward::Stored, kept: &ward::Stored) -> Outcome<Found> {
    trial.run(&["network", "down", "--quiet"], PATIENCE).await?;
    traces::search(trial, doomed, kept)
}
