//! `carecord visit`: from the request to the payment.

mod arranging;
mod paying;

use carecord_health::appointments::model::Match;
use carecord_health::appointments::words::MatchStatus::{
    self, Accepted, CheckedIn, Confirmed, Offered, Running,
};
use carecord_health::ids::Id;
use carecord_sdk::Error;
use carecord_sdk::health::Person;
use clap::{Args, Subcommand};

use crate::commands::acting::{Acting, By, Nothing, Sought, Thing, meant};
use crate::error::Outcome;
use crate::output::Output;

/// A command of the group `visit`.
#[derive(Debug, Args)]
#[command(subcommand_required = true, arg_required_else_help = true)]
pub struct Visit {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Certify a practitioner's specialties (registrar).
    Qualify(By<arranging::Qualify>),
    /// Set your rate, languages, insurers and daily capacity (practitioner).
    Profile(By<arranging::Terms>),
    /// Offer an appointment slot (practitioner).
    Offer(By<arranging::Offer>),
    /// Request an appointment (patient).
    Request(By<arranging::Ask>),
    /// List your appointment requests (patient).
    Requests(By<Nothing>),
    /// Cancel an appointment request, and its visit until the check-in (patient).
    Cancel(By<Thing>),
    /// Match waiting requests to open slots (registrar).
    Match(By<arranging::Matching>),
    /// List the waiting requests of a specialty (practitioner).
    Waiting(By<arranging::Pool>),
    /// Pick a waiting request for one of your slots (practitioner).
    Pick(By<arranging::Pick>),
    /// List your visits.
    List(By<Nothing>),
    /// Accept a matched visit (practitioner).
    Accept(By<Thing>),
    /// Decline a visit that is not confirmed yet.
    Decline(By<Thing>),
    /// Release a visit that you had accepted (practitioner). This counts against your right to pick requests freely.
    Release(By<Thing>),
    /// Confirm a visit and pay the deposit from which it is settled (patient).
    Confirm(By<paying::Confirm>),
    /// Check in for a visit (patient).
    CheckIn(By<Thing>),
    /// Start a visit (practitioner).
    Start(By<Thing>),
    /// Report that the other party did not attend a visit.
    NoShow(By<Thing>),
    /// End a visit.
    Stop(By<Thing>),
    /// Invoice a visit: each started minute, plus extras. Repeat it to lower an unpaid invoice (practitioner).
    Invoice(By<paying::Extras>),
    /// Pay a visit's invoice, if it charges no more than the time and the stated extras (patient). The rest of the
    /// deposit is returned.
    Pay(By<paying::Extras>),
    /// Refund the deposit of a visit that did not take place. The practitioner can refund any visit.
    Refund(By<Thing>),
}

// === impl Visit ===

impl Visit {
    /// Runs it.
    pub async fn run(self, output: Output) -> Outcome<()> {
        match self.command {
            Command::Qualify(by) => by.administer(output, arranging::qualify).await,
            Command::Profile(by) => by.act(output, arranging::profile).await,
            Command::Offer(by) => by.act(output, arranging::offer).await,
            Command::Request(by) => by.act(output, arranging::request).await,
            Command::Requests(by) => by.act(output, arranging::requests).await,
            Command::Cancel(by) => by.act(output, arranging::cancel).await,
            Command::Match(by) => by.administer(output, arranging::bring_together).await,
            Command::Waiting(by) => by.act(output, arranging::waiting).await,
            Command::Pick(by) => by.act(output, arranging::pick).await,
            Command::List(by) => by.act(output, list).await,
            Command::Accept(by) => by.act(output, step(&[Offered], Person::accept_visit)).await,
            Command::Decline(by) => {
                by.act(output, step(&[Offered, Accepted], Person::decline_visit)).await
            }
            Command::Release(by) => {
                by.act(output, step(&[Accepted, Confirmed], Person::release_visit)).await
            }
            Command::NoShow(by) => {
                by.act(output, step(&[Confirmed, CheckedIn], Person::no_show)).await
            }
            Command::Confirm(by) => by.act(output, paying::confirm).await,
            Command::CheckIn(by) => by.act(output, step(&[Confirmed], Person::check_in)).await,
            Command::Start(by) => by.act(output, step(&[CheckedIn], Person::start_visit)).await,
            Command::Stop(by) => by.act(output, step(&[Running], Person::stop_visit)).await,
            Command::Invoice(by) => by.act(output, paying::invoice).await,
            Command::Refund(by) => by.act(output, paying::refund).await,
            Command::Pay(by) => by.act(output, paying::pay).await,
        }
    }
}

/// A step that one side takes with a visit in one of these states.
fn step<T>(
    from: &[MatchStatus],
    take: impl AsyncFn(&Person, &Id) -> Result<T, Error>,
) -> impl AsyncFnOnce(&Acting, Thing) -> Outcome<()> {
    async move |me: &Acting, thing: Thing| {
        let Match { id, .. } = which(me, thing.id.as_deref(), from).await?;
        me.change(async |person| take(person, &id).await).await?;
        let visit = me.ask(async |person| person.visit(&id).await).await?;
        me.show("visit", &visit);
        Ok(())
    }
}

async fn list(me: &Acting, _: Nothing) -> Outcome<()> {
    let visits = visits(me).await?;
    let columns = [
        ("VISIT", "/id"),
        ("STATE", "/status"),
        ("BEGINS", "/start"),
        ("PATIENT", "/patient"),
        ("PRACTITIONER", "/practitioner"),
        ("A MINUTE", "/rate"),
    ];
    me.list(
        "visits",
        &visits,
        columns,
        "you have no visits. `carecord visit request --help` shows how to get one",
    );
    Ok(())
}

/// Such as "offered or accepted".
fn either(states: &[MatchStatus]) -> String {
    Vec::from_iter(states.iter().map(|state| state.as_str())).join(" or ")
}

const ORDER_OF_STEPS: &str = "after the match, the practitioner runs `carecord visit accept`, the patient `confirm` and `check-in`, \
    and the practitioner `start`, `stop` and `invoice`. `carecord visit list` shows how far each visit is";

/// The visit that is meant, among those in one of these states.
async fn which(me: &Acting, given: Option<&str>, states: &[MatchStatus]) -> Outcome<Match> {
    let visits = visits(me).await?;
    let fit = visits.into_iter().filter(|visit| states.contains(&visit.status));
    let what = format!("visit in the state {}", either(states));
    let mut fit = fit.peekable();
    let none_fits = fit.peek().is_none();
    let found = meant(Sought::new(&what, "visit list"), fit, |visit| visit.id.to_string(), given);
    if none_fits {
        return found.map_err(|failure| failure.hint(ORDER_OF_STEPS));
    }
    found
}

/// The caller's visits, oldest first.
async fn visits(me: &Acting) -> Outcome<Vec<Match>> {
    let mut visits = me.ask(async |person| person.visits().await).await?;
    visits.sort_by_key(|visit| visit.made);
    Ok(visits)
}
