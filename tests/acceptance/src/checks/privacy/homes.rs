//! Home channels through the commands. Hospital A's is held by A, B and C. Hospital D visits.

pub(super) mod money;
pub(super) mod moves;
mod probes;
pub(super) mod relations;
pub(super) mod routing;
mod scenario;
mod shares;
mod stranger;
pub(super) mod witness;

use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::session::takes_connections;
use carecord::state::replace_file;
use carecord_wait::{holds, until};

use super::town::{Town, topology};
use crate::{Context, Finding};
use scenario::Scenario;

const START: Duration = Duration::from_secs(60);

pub(super) async fn visitor(context: &Context) -> Outcome<Finding> {
    let mut scenario = begin(context, "home-visitor").await?;
    scenario.play(include_str!("homes/care.txt")).await?;
    scenario.town.trial.reopen()?;
    let session = scenario.town.trial.session();
    let refused = probes::ledger_access(session).await?;
    let calls =
        probes::read_sets(&scenario).await? + stranger::learns_nothing(&mut scenario).await?;
    scenario.play(include_str!("homes/membership.txt")).await?;
    let steps = scenario.steps;
    let figure = format!(
        "{steps} commands as expected, {refused} ledger reads refused, {calls} read-write sets without foreign ids"
    );
    Ok(Finding::new(figure, true))
}

pub(super) async fn failover(context: &Context) -> Outcome<Finding> {
    let mut scenario = begin(context, "home-failover").await?;
    for holder in ["a", "b", "c"] {
        scenario
            .play(&format!(
                "
            identity register p-{holder} --organisation A --role patient
            record add note.txt --as p-{holder} => RECORD=/record/id
            consent grant --to doctor-D --as p-{holder} => GRANT=/grant/id
            record open $RECORD --as doctor-D => +penicillin"
            ))
            .await?;
        scenario.town.trial.kill(&[holder]).await?;
        scenario
            .play(&format!(
                "
            record open $RECORD --as doctor-D => +penicillin
            consent revoke $GRANT --as p-{holder}
            record open $RECORD --as doctor-D => CR-VLT-031
            emergency declare --of p-{holder} unconscious --as doctor-D
            emergency open $RECORD --out opened.txt --as doctor-D"
            ))
            .await?;
        scenario.town.trial.restart().await?;
        scenario.play("record open $RECORD --as doctor-D => CR-VLT-031").await?;
    }
    without_main_channel(&mut scenario).await?;
    scenario.town.trial.kill(&["a", "b", "c"]).await?;
    scenario.play("consent permissions --as doctor-D => CR-GW-001 +$OLD_GRANT").await?;
    let figure = format!(
        "each of 3 holders killed, one without the main channel, then all killed: {} commands as expected",
        scenario.steps
    );
    Ok(Finding::new(figure, true))
}

/// The hospital's peer serves, but cannot tell anybody's status.
async fn without_main_channel(scenario: &mut Scenario) -> Outcome<()> {
    scenario.play("consent grant --to doctor-D --as p-c => GRANT=/grant/id").await?;
    let trial = &scenario.town.trial;
    let peer = trial.session().file().node("a")?;
    trial.kill(&["a"]).await?;
    for (path, _) in crate::disk::files(&peer.data_dir.join("ledgers/care"))? {
        replace_file(&path, b"this ledger cannot be opened")?;
    }
    trial.spawn(peer)?;
    let closed = || Failure::new(Code::Deadline, "it takes no connections").at(&peer.name);
    until(START, || async { holds(takes_connections(peer), closed) }).await?;
    let lines = "record open $RECORD --as doctor-D => +penicillin
        consent revoke $GRANT --as p-c
        record open $RECORD --as doctor-D => CR-VLT-031";
    scenario.play(lines).await
}

async fn begin(context: &Context, name: &str) -> Outcome<Scenario> {
    let topology = topology(&["A", "B", "C", "D"], &[], &["orderer1"]);
    let mut scenario = Scenario::new(Town::of(context, name, &topology).await?)?;
    scenario.play(include_str!("homes/setup.txt")).await?;
    Ok(scenario)
}
