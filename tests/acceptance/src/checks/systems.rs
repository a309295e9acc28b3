//! Group `systems`: insurers' programs, a foreign EHR, foreign FHIR clients, and questions to many hospitals.

mod attack;
mod cohort;
mod insurer;
mod questions;

use std::time::Duration;

use carecord::error::Outcome;
use carecord_sdk::health::Person;

use super::released::{BASELINE_VARIABLE, LATEST, any_build_of};
use crate::ledgers::data;
use crate::program::Program;
use crate::registered::{enrol, register};
use crate::suite::sources;
use crate::trial::{DEMO, Trial};
use crate::{Check, Context, Finding, script};

const SYNTHEA_PATIENTS: usize = 31;
const MANY_PATIENTS: usize = 1_000;
const UPGRADE_TESTS: usize = 5;
const UPGRADE_TIMEOUT: Duration = Duration::from_secs(900);

pub(super) const CHECKS: &[Check] = &[
    Check {
        name: "sdk-insurer",
        group: "systems",
        goal: "Programs of 40 lines in TypeScript, Python and Rust adjudicate and pay claims with the packaged SDKs while they and \
               the peers are killed. 404 of 404 items match their explanations of benefit, and nothing is paid twice",
        work: |it| Box::pin(insurer::days(it)),
    },
    Check {
        name: "sync",
        group: "systems",
        goal: "31 Synthea patients are synchronised from the FHIR server sekmet through 20 kills, each of their own resources once and \
               byte for byte. A change arrives within 10 s. 1,000 patients take at most 15 times as long as 100",
        work: |it| Box::pin(with_patients(it, "sync", it.scaled(MANY_PATIENTS, 10))),
    },
    Check {
        name: "sync-upgrade",
        group: "systems",
        goal: "The records that the latest release has synchronised are divided into entries. Nobody gains or loses access to one",
        work: |it| Box::pin(after_upgrade(it)),
    },
    Check {
        name: "fhir-clients",
        group: "systems",
        goal: "fhir-kit-client, @medplum/core, fhirpy and fhirclient (SMART, in Chromium) read, search and write. The \
               conformance_smoke test of sekmet passes, and 31 summaries pass fhir.resources",
        work: |it| Box::pin(with_patients(it, "clients", 0)),
    },
    Check {
        name: "questions",
        group: "systems",
        goal: "On 615 people, exact federated counts equal a direct computation, the noise matches theory, the privacy budget \
               holds, and 100,000 queries single nobody out",
        work: |it| Box::pin(questions::asked(it)),
    },
];

pub(super) const ON_HOMES: Check = Check {
    name: "home-systems",
    group: "privacy",
    goal: "EHR synchronisation, the FHIR API and a federated query cover patients of the main channel and of two home channels, also \
           while patients move. A home channel that does not answer is reported, and its patients catch up afterwards",
    work: |it| Box::pin(on_homes(it)),
};

/// Runs the tests that need an earlier release, and are skipped without one.
async fn after_upgrade(context: &Context) -> Outcome<Finding> {
    let tests = Program::new("node")
        .args(["--test", "--test-reporter=tap", "--test-name-pattern", "an earlier release"])
        .args(["sdk/systems/test/sync-entries.test.js"])
        .env("CARECORD_BIN", &context.binary)
        .env(BASELINE_VARIABLE, any_build_of(LATEST).await?)
        .within(&sources());
    let said = tests.succeed(UPGRADE_TIMEOUT).await?;
    let have_all_run = said.out.contains(&format!("# pass {UPGRADE_TESTS}\n"));
    Ok(Finding::new(format!("{UPGRADE_TESTS} upgrades from {LATEST}"), have_all_run))
}

async fn on_homes(context: &Context) -> Outcome<Finding> {
    let hospitals = ["A", "B", "C", "D", "E", "F", "G"];
    let topology = super::privacy::town::topology(&hospitals, &[], &["orderer1"]);
    let trial = Trial::without_homes(context, ON_HOMES.name, &topology).await?;
    let check = script::check(context, "sdk/systems", "homes");
    script::verdict(check.env("CARECORD_DIR", trial.dir())).await
}

/// A script that needs Synthea's patients, `many` others, and a tenth as many again.
async fn with_patients(context: &Context, name: &str, many: usize) -> Outcome<Finding> {
    let synthea = context.scaled(SYNTHEA_PATIENTS, 4);
    let sizes = [("SYNTHEA_PATIENTS", synthea), ("MANY_PATIENTS", many)];
    let finding = with_sizes(context, name, synthea + many / 10 + many, &sizes).await?;
    Ok(context.scale_remark(finding, &format!("{synthea} Synthea patients")))
}

/// A script of `sdk/systems/checks`, on a network with `count` patients. It reads its sizes from environment variables.
pub(super) async fn with_sizes(
    context: &Context,
    name: &str,
    count: usize,
    sizes: &[(&str, usize)],
) -> Outcome<Finding> {
    let mut trial = Trial::up(context, name, DEMO).await?;
    people(&mut trial, &[("HospitalA", "patient", count)]).await?;
    let check = script::check(context, "sdk/systems", name).env("CARECORD_DIR", trial.dir());
    let check = sizes.iter().fold(check, |check, (name, size)| check.env(name, size.to_string()));
    script::verdict(check.env("CARECORD_TESTDATA", data(".")?)).await
}

/// Registers the staff, and new patients by hospital and name; answers the patients.
async fn people(trial: &mut Trial, wanted: &[(&str, &str, usize)]) -> Outcome<Vec<Person>> {
    let mut users = Vec::new();
    for (hospital, prefix, count) in wanted {
        users.extend(enrol(trial.session(), (hospital, prefix), *count)?);
    }
    trial.reopen()?;
    let staff = ["doctor-a", "doctor-b", "insurer-clerk", "researcher"]
        .map(|it| trial.session().file().user(it));
    let all = users.iter().map(Ok).chain(staff).collect::<Outcome<Vec<_>>>()?;
    Ok(register(trial.session(), &all).await?.into_iter().take(users.len()).collect())
}

/// A command on the network, as words between blanks and then as they are; answers its JSON.
async fn run(trial: &Trial, words: &str, more: &[&str]) -> Outcome<serde_json::Value> {
    let line = Vec::from_iter(words.split(' ').chain(more.iter().copied()).chain(["-o", "json"]));
    let said = trial.run(&line, std::time::Duration::from_secs(300)).await?;
    Ok(serde_json::from_str(&said.out).unwrap_or_default())
}
