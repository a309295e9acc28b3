//! `carecord claim`: from the plan to the payment.

mod authorising;
mod books;
mod carrying;
pub(crate) mod deciding;
mod insurer;
pub(crate) mod papers;
pub(crate) mod paying;
mod provider;
mod tray;

use clap::{Args, Subcommand};

use crate::commands::Found;
use crate::commands::acting::{Acting, By, Nothing};
use crate::error::Outcome;
use crate::output::Output;

/// Who may see a claim beside its two sides.
#[derive(Debug, Args)]
struct Witnesses {
    /// For a plan without a circle: an organisation whose peer may see the claim's amounts, days and tags, where the channel wants more
    /// endorsers than two; may be given again.
    #[arg(
        long = "witness",
        env = "CARECORD_WITNESS",
        value_delimiter = ',',
        value_name = "ORGANISATION"
    )]
    names: Vec<String>,
}

impl Witnesses {
    fn of(&self, me: &Acting) -> Outcome<Acting> {
        let witnesses = self.names.iter().map(|name| me.msp_of(name)).collect::<Outcome<_>>()?;
        Ok(Acting { person: me.person.clone().with_witnesses(witnesses), ..me.clone() })
    }
}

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
    /// As an insurer, say what a member has paid at other hospitals this year.
    Carry(By<carrying::Carry>),
    /// As that member, sign it: then it counts towards your deductible here.
    Sign(By<carrying::Sign>),
}

// === impl Claim ===

impl Claim {
    /// Runs it.
    pub async fn run(self, output: Output, found: Found) -> Outcome<()> {
        match self.command {
            Command::Plan(by) => {
                by.act(output, async |me, step| insurer::plan(me, step, found).await).await
            }
            Command::Enroll(by) => by.act(output, insurer::enroll).await,
            Command::Ask(by) => by.act(output, authorising::ask).await,
            Command::Authorise(by) => by.act(output, authorising::authorise).await,
            Command::Submit(by) => by.act(output, provider::submit).await,
            Command::List(by) => by.act(output, list).await,
            Command::Adjudicate(by) => by.act(output, deciding::adjudicate).await,
            Command::Appeal(by) => by.act(output, provider::appeal).await,
            Command::Clear(by) => by.act(output, insurer::clear).await,
            Command::Remit(by) => by.act(output, paying::remit).await,
            Command::Carry(by) => by.act(output, carrying::carry).await,
            Command::Sign(by) => by.act(output, carrying::sign).await,
        }
    }
}

async fn list(me: &Acting, _: Nothing) -> Outcome<()> {
    let claims = me.joined(async |person| person.claims().await).await?;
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
