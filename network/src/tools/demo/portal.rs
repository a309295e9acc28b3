//! The content of the demo network: its people and institutions, and for `carecord portal demo` three synthetic patients
//! with something to see for every role.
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
mod institutions;
mod journal;
mod messages;
mod money;
mod monitoring;
mod pdf;
mod private;
mod seeder;
mod settings;
mod studies;
mod users;

use journal::Journal;
use seeder::Seeder;
pub(crate) use settings::{add_portal, at_localhost};
pub(crate) use users::SIGN_INS;

use crate::base::demo_network::{DIRECTORY, files};
use crate::consortium::portals::Home;
use crate::error::Outcome;
use crate::output::Output;
use crate::session::Session;
use crate::state::NetworkDir;

/// Runs a `carecord` command line without output.
pub(crate) type RunCommand = fn(&[&str]) -> Outcome<()>;

/// Gives a running demo network the shape of a production network: registered people, a circle and a records office.
pub(crate) async fn establish(dir: &NetworkDir, run: RunCommand, output: Output) -> Outcome<()> {
    let progress = output.step("people");
    let seeder = &prepare(dir, run)?;
    seeder.step("users", users::register(seeder)).await?;
    progress.done("patients and staff are registered");

    let progress = output.step("institutions");
    institutions::create(seeder).await?;
    progress.done("a circle for claims, and a records office");
    Ok(())
}

/// Adds the synthetic patients' data that an established demo network still lacks.
pub(crate) async fn fill(
    dir: &NetworkDir,
    portal: &Home,
    run: RunCommand,
    output: Output,
) -> Outcome<()> {
    let progress = output.step("charts");
    let seeder = &prepare(dir, run)?;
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
    seeder.step("claim", claim::submit_and_adjudicate(seeder)).await?;
    seeder.step("plan", async { claim::import_plan(seeder, &portal.path()) }).await?;
    progress.done("messages, appointments, studies and a claim");
    Ok(())
}

fn prepare(dir: &NetworkDir, run: RunCommand) -> Outcome<Seeder> {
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
        run,
    })
}
