//! `carecord claim`: from the plan to the payment.

mod authorising;
mod books;
mod deciding;
mod insurer;
mod papers;
mod paying;
mod provider;
mod tray;

use clap::{Args, Subcommand};

use crate::commands::acting::{Acting, By, Nothing};
use crate::error::Outcome;
use crate::output::Output;

/// A command of the group `claim`.
#[derive(Debug, Args)]
#[command(subcommand_required = true, arg_required_else_help = true)]
pub struct Claim {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// As an insurer, make a plan; its file goes to the hospitals of the network.
    Plan(By<insurer::Terms>),
    /// As an insurer, make a patient a member.
    Enroll(By<insurer::Enroll>),
    /// As a practitioner, ask whether a service will be paid.
    Ask(By<authorising::Ask>),
    /// As an insurer, answer that.
    Authorise(By<authorising::Answer>),
    /// As a practitioner, hand in the claims of a FHIR bundle.
    Submit(By<provider::Submit>),
    /// Your claims, as patient, practitioner or insurer.
    List(By<Nothing>),
    /// As an insurer, decide what was handed in.
    Adjudicate(By<insurer::BooksAt>),
    /// Ask for another decision.
    Appeal(By<provider::Appeal>),
    /// As an insurer, let a claim be paid that has flags, as one has that the patient did not sign for.
    Clear(By<insurer::Flagged>),
    /// As an insurer, pay what is decided, each practitioner at once.
    Remit(By<insurer::BooksAt>),
}

// === impl Claim ===

impl Claim {
    /// Runs it.
    pub async fn run(self, output: Output) -> Outcome<()> {
        match self.command {
            Command::Plan(by) => by.act(output, insurer::plan).await,
            Command::Enroll(by) => by.act(output, insurer::enroll).await,
            Command::Ask(by) => by.act(output, authorising::ask).await,
            Command::Authorise(by) => by.act(output, authorising::authorise).await,
            Command::Submit(by) => by.act(output, provider::submit).await,
            Command::List(by) => by.act(output, list).await,
            Command::Adjudicate(by) => by.act(output, deciding::adjudicate).await,
            Command::Appeal(by) => by.act(output, provider::appeal).await,
            Command::Clear(by) => by.act(output, insurer::clear).await,
            Command::Remit(by) => by.act(output, paying::remit).await,
        }
    }
}

async fn list(me: &Acting, _: Nothing) -> Outcome<()> {
    let claims = me.ask(async |person| person.claims().await).await?;
    let columns = [
        ("CLAIM", "/id"),
        ("STATE", "/status"),
        ("PATIENT", "/patient"),
        ("PRACTITIONER", "/practitioner"),
        ("INSURER", "/insurer"),
        ("FLAGS", "/flags"),
        ("HANDED IN", "/submitted"),
    ];
    me.list("claims", &claims, columns);
    Ok(())
}
