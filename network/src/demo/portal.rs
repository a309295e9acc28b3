//! The data of `carecord portal demo`: three synthetic patients, and something to see for every role.
//!
//! Everything goes through the contracts, as the user who would do it. `demo/progress.json` in the network directory
//! lists the finished steps.

mod access;
mod appointments;
mod calendar;
mod charts;
mod claim;
mod data;
mod fhir;
mod journal;
mod messages;
mod money;
mod monitoring;
mod pdf;
mod private;
mod seeder;
mod studies;
mod users;

use std::collections::BTreeMap;
use std::path::PathBuf;

use journal::Journal;
use seeder::Seeder;
pub(crate) use users::SIGN_INS;

use crate::error::Outcome;
use crate::output::Output;
use crate::portals::Home;
use crate::session::Session;
use crate::state::{NetworkDir, replace_file};

const DIRECTORY: &str = "demo";

/// Runs a `carecord` command line without output.
pub(crate) type RunCommand = fn(&[&str]) -> Outcome<()>;

/// Adds whatever a running demo network still lacks.
pub(crate) async fn fill(
    dir: &NetworkDir,
    portal: &Home,
    run: RunCommand,
    output: Output,
) -> Outcome<()> {
    let progress = output.step("users");
    let seeder = &prepare(dir)?;
    seeder.step("users", users::register(seeder)).await?;
    name_staff(seeder, portal)?;
    progress.done("patients and staff");

    let progress = output.step("charts");
    seeder.step("grants", access::grant(seeder)).await?;
    seeder.step("charts", charts::store(seeder)).await?;
    seeder.step("record numbers", charts::link_numbers(seeder, portal)).await?;
    progress.done("three synthetic patients at two hospitals");

    let progress = output.step("activity");
    seeder.step("access log", access::read(seeder)).await?;
    seeder.step("emergencies", access::authorise_emergencies(seeder)).await?;
    seeder.step("access request", access::request(seeder)).await?;
    seeder.step("audit", access::allow_audit(seeder)).await?;
    seeder.step("messages", messages::send(seeder)).await?;
    seeder.step("money", money::issue(seeder)).await?;
    appointments::schedule(seeder, &portal.path()).await?;
    seeder.step("studies", studies::publish_and_invite(seeder, &portal.path())).await?;
    seeder.step("monitoring", monitoring::measure(seeder)).await?;
    seeder.step("claim", claim::submit_and_adjudicate(seeder, run)).await?;
    seeder.step("plan", async { claim::import_plan(seeder, &portal.path()) }).await?;
    progress.done("messages, appointments, studies and a claim");
    Ok(())
}

/// The directory with the plan file and the studies' information sheets, which staff load in the portal.
pub(crate) fn files(dir: &NetworkDir) -> PathBuf {
    dir.root().join(DIRECTORY).join("files")
}

fn prepare(dir: &NetworkDir) -> Outcome<Seeder> {
    let journal = Journal::open(&dir.root().join(DIRECTORY))?;
    users::enrol(dir)?;
    let session = Session::open(dir.root())?;
    Ok(Seeder {
        channel: session.file().channel(None)?.name.clone(),
        catalogue: data::catalogue(),
        patients: data::patients(),
        calendar: journal.calendar(),
        session,
        journal,
        files: files(dir),
    })
}

/// Gives the portal the display names of the staff, unless it has a list of names.
fn name_staff(seeder: &Seeder, portal: &Home) -> Outcome<()> {
    let path = portal.path().join("names.toml");
    if path.exists() {
        return Ok(());
    }
    let mut names = BTreeMap::from_iter(
        seeder.catalogue.doctors.iter().map(|(user, it)| (user.as_str(), it.name())),
    );
    names.extend(users::DISPLAY_NAMES.map(|(user, name)| (user, name.to_owned())));
    replace_file(&path, toml::to_string(&names).expect("names are plain text").as_bytes())
}
