//! Patients move between the main channel, A's home (witnesses B and C) and D's (witnesses C and E).
//!
//! In `moves.txt`, a line that starts with `@` is one of the steps below.

use std::collections::BTreeSet;
use std::time::Duration;

use carecord::error::Outcome;
use carecord::session::{from_sdk, retry};
use carecord::state::read_text;
use carecord_health::ids::Id;
use carecord_health::vocabulary::Purpose;
use carecord_wait::{NotYet, holds, until};

use super::probes::failed;
use super::scenario::Scenario;
use super::{Town, shares, topology};
use crate::program::Started;
use crate::suite::sources;
use crate::{Context, Finding, disk};

const STEPS: &str = "tests/acceptance/src/checks/privacy/homes/moves.txt";
const PATIENCE: Duration = Duration::from_secs(180);
const FIRST_KILL: Duration = Duration::from_millis(30);
/// Enough for several imports, and for several requests between vaults.
const CHART_RECORDS: usize = 55;

pub(in crate::checks::privacy) async fn check(context: &Context) -> Outcome<Finding> {
    let topology = topology(&["A", "B", "C", "D", "E"], &[], &["orderer1"]);
    let mut scenario = Scenario::new(Town::of(context, "home-move", &topology).await?)?;
    let mut kills = 0;
    for line in read_text(&sources().join(STEPS))?.lines() {
        scenario.town.trial.reopen()?;
        let outcome = match line.split_once(' ') {
            Some(("@chart", rest)) => Box::pin(chart(&scenario, rest)).await,
            Some(("@killed", rest)) => killed(&mut scenario, rest).await.map(|it| kills += it),
            Some(("@both", rest)) => together(&scenario, rest, 2).await,
            Some(("@one-of", rest)) => together(&scenario, rest, 1).await,
            Some(("@stored", rest)) => stored(&scenario, rest).await,
            Some(("@refreshed", rest)) => shares::refreshed(&mut scenario, rest).await,
            _ => scenario.play(line).await,
        };
        outcome.map_err(|failure| failure.at(line))?;
    }
    Ok(Finding::new(
        format!("{} commands as expected, {kills} moves killed", scenario.steps),
        kills > 0,
    ))
}

/// `@chart PATIENT RECORD`: adds a version to the record, and many more records.
async fn chart(scenario: &Scenario, line: &str) -> Outcome<()> {
    let (session, words) = (scenario.town.trial.session(), scenario.words(line)?);
    let patient = session.person(session.file().user(&words[0])?, "care")?;
    let id = Id::new(words[1].as_str()).ok_or_else(|| failed("not a record id"))?;
    let adding = async {
        let record = retry(|| patient.open_record(&id, Purpose::PatientRequest)).await?.record;
        retry(|| patient.add_version(&record, b"allergic to latex")).await?;
        for _ in 0..CHART_RECORDS {
            retry(|| patient.add_record(patient.id(), b"routine")).await?;
        }
        Ok(())
    };
    adding.await.map_err(|error| from_sdk(&error))
}

/// `@killed COMMAND | LINE`: kills the command ever later, until it succeeds. The line must hold after each kill.
async fn killed(scenario: &mut Scenario, line: &str) -> Outcome<usize> {
    let (command, afterwards) = line.split_once('|').unwrap_or((line, ""));
    let (mut delay, mut kills) = (FIRST_KILL, 0);
    while delay < PATIENCE {
        let mut running = start(scenario, command)?;
        tokio::time::sleep(delay).await;
        if running.has_ended() {
            let said = running.end(PATIENCE).await?;
            return if said.ok { Ok(kills) } else { Err(failed(said.last_words())) };
        }
        running.kill().await?;
        scenario.play(afterwards).await?;
        (delay, kills) = (delay * 4 / 3, kills + 1);
    }
    Err(failed("the command never ended"))
}

/// `@both COMMAND | COMMAND` and `@one-of COMMAND | COMMAND`: runs them at once, and counts the successes.
async fn together(scenario: &Scenario, line: &str, expected: usize) -> Outcome<()> {
    let (mut succeeded, mut output) = (0, String::new());
    for running in line.split('|').map(|it| start(scenario, it)).collect::<Outcome<Vec<_>>>()? {
        let said = running.end(PATIENCE).await?;
        succeeded += usize::from(said.ok);
        output += &said.last_words();
    }
    if succeeded == expected {
        Ok(())
    } else {
        Err(failed(format!("{succeeded} succeeded: {output}")))
    }
}

/// `@stored ID NODE...`: waits until exactly these vaults have the ciphertext with this id, or key shares of the record with this id.
async fn stored(scenario: &Scenario, line: &str) -> Outcome<()> {
    let words = scenario.words(line)?;
    until(PATIENCE, || async {
        let nodes = vaults_with(scenario, &words[0]).map_err(NotYet)?;
        holds(nodes == words[1..], || failed(format!("stored at {nodes:?}")))
    })
    .await
}

fn vaults_with(scenario: &Scenario, id: &str) -> Outcome<Vec<String>> {
    let mut nodes = Vec::new();
    for node in scenario.town.trial.session().file().nodes.iter().filter(|it| it.role == "peer") {
        let vault = node.data_dir.join("vault");
        let files = disk::files(&vault.join("contents"))?;
        let copies = files.iter().filter(|(path, _)| path.ends_with(id)).count();
        let channels = BTreeSet::from_iter(shares::rows(&vault, id)?.into_iter().map(|it| it.0));
        nodes.extend(vec![node.name.clone(); copies + channels.len()]);
    }
    Ok(nodes)
}

fn start(scenario: &Scenario, command: &str) -> Outcome<Started> {
    let words = scenario.words(command)?;
    let words = Vec::from_iter(words.iter().map(String::as_str));
    scenario.town.trial.carecord(&words).within(&scenario.town.desk).start()
}
