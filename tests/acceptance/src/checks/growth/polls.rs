//! What a host costs while nobody gives care, among few and among many hospitals: its clinicians' polls, and its idle work.

use std::time::Duration;

use carecord::codes::Code;
use carecord::error::{Failure, Outcome};
use carecord::people::enrol_all;
use carecord_ca::{KeyKind, Person};
use serde::Deserialize;

use super::consortium::{hospital, with_homes};
use crate::registered::{enrol, register};
use crate::trial::Trial;
use crate::{Context, Finding, script};

pub(super) const NAME: &str = "home-polls";
const FEW: usize = 4;
const MANY: usize = 24;
const RATIO_MAX: f64 = 1.5;
/// Those of one hospital who are signed in: 5,000 among 100 hospitals.
const CLINICIANS: usize = 50;
const TIMEOUT: Duration = Duration::from_secs(900);

/// What `portal/checks/polls.js` reports.
#[derive(Deserialize)]
struct Costs {
    /// Calls that all peers receive for one poll.
    poll_calls: f64,
    /// Of all nodes and the portal, less their idle work.
    poll_cpu_ms: f64,
    /// Of all nodes in a minute, divided by the hospitals.
    idle_cpu_ms: f64,
}

pub(super) async fn check(context: &Context) -> Outcome<Finding> {
    let hospitals = context.scaled(MANY, 2 * FEW);
    let few = measure(context, FEW).await?;
    let many = measure(context, hospitals).await?;
    let mut figures = Vec::new();
    let mut is_met = true;
    for (unit, few, many) in [
        ("calls for a poll", few.poll_calls, many.poll_calls),
        ("ms for a poll", few.poll_cpu_ms, many.poll_cpu_ms),
        ("ms for a host's idle minute", few.idle_cpu_ms, many.idle_cpu_ms),
    ] {
        figures.push(format!("{:.2} ({many:.1} against {few:.1} {unit})", many / few));
        is_met &= many <= RATIO_MAX * few;
    }
    let finding = Finding::new(figures.join("; "), is_met);
    Ok(context.scale_remark(finding, &format!("{hospitals} hospitals")))
}

async fn measure(context: &Context, hospitals: usize) -> Outcome<Costs> {
    let mut trial = with_homes(context, NAME, hospitals).await?;
    people(&mut trial).await?;
    trial.run(&["portal", "add", &hospital(0)], TIMEOUT).await?;
    let polls = script::check(context, "portal", "polls").env("CARECORD_DIR", trial.dir());
    let said = polls.succeed(TIMEOUT).await?;
    serde_json::from_str(said.out.lines().last().unwrap_or_default())
        .map_err(|_| Failure::new(Code::Short, said.last_words()))
}

/// The first hospital's clinicians, one of its patients, and a patient of a home channel that it does not hold.
async fn people(trial: &mut Trial) -> Outcome<()> {
    let clinician = |number| Person {
        name: format!("clinician-{number}"),
        role: Some("practitioner".to_owned()),
        admin: false,
        key: KeyKind::P256,
    };
    let clinicians = Vec::from_iter((0..CLINICIANS).map(clinician));
    let mut users = enrol_all(trial.session().dir(), &hospital(0), &clinicians)?;
    users.extend(enrol(trial.session(), (&hospital(0), "near"), 1)?);
    users.extend(enrol(trial.session(), (&hospital(1), "far"), 1)?);
    trial.reopen()?;
    register(trial.session(), &Vec::from_iter(&users)).await.map(drop)
}
