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
    /// Extra endorser for a plan without a circle, if the policy needs more than insurer and hospital. Its peer sees
    /// the claim's amounts, dates and blinded codes. Repeatable.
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
    /// Create an insurance plan, and write the plan file for its hospitals (insurer).
    Plan(By<insurer::Terms>),
    /// Enrol a patient as a member of a plan (insurer).
    Enroll(By<insurer::Enroll>),
    /// Request prior authorisation for a service (practitioner).
    Ask(By<authorising::Ask>),
    /// Approve or deny a prior-authorisation request (insurer).
    Authorise(By<authorising::Answer>),
    /// Submit the claims in a FHIR file (practitioner).
    Submit(By<provider::Submit>),
    /// List your claims (patient, practitioner or insurer).
    List(By<Nothing>),
    /// Adjudicate the submitted claims of a plan (insurer).
    Adjudicate(By<insurer::BooksAt>),
    /// Appeal against the decision on a claim.
    Appeal(By<provider::Appeal>),
    /// Release a flagged claim for payment, such as one that the patient did not sign (insurer).
    Clear(By<insurer::Flagged>),
    /// Pay the adjudicated claims of a plan, in one remittance per practitioner (insurer).
    Remit(By<insurer::BooksAt>),
    /// Write a member's deductible and out-of-pocket accumulators for transfer between hospitals (insurer).
    Carry(By<carrying::Carry>),
    /// Sign transferred accumulators, so that they count towards your deductible at this hospital (patient).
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
