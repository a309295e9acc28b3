//! `carecord claim`: argument parsing and output for [`crate::claims`].

mod accumulators;
mod adjudication;
mod authorising;
mod eligibility;
mod explanation;
mod import;
mod lines;
mod listing;
mod members;
mod options;
mod payees;
mod payment_plans;
mod payments;
mod plans;
mod provider;
mod remittances;
mod report;
mod tray;
mod trial;

use clap::{Args, Subcommand};

use crate::commands::Found;
use crate::commands::acting::By;
use crate::error::Outcome;
use crate::output::Output;

/// A command of the group `claim`.
#[derive(Debug, Args)]
#[command(subcommand_required = true, arg_required_else_help = true)]
pub struct Claim {
    #[command(subcommand)]
    command: Box<Command>,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Create an insurance plan, and write the plan file for its hospitals (insurer).
    Plan(By<plans::NewPlan>),
    /// Decide sample claims under a plan that does not exist yet. It needs no network.
    Try(trial::Try),
    /// Add or change prices within a plan (insurer).
    Prices(By<plans::Prices>),
    /// Enrol a patient as a member of a plan (insurer).
    Enroll(By<members::Enroll>),
    /// Bring the cover under a plan up to date with a member list in CSV (insurer).
    ImportMembers(By<import::Import>),
    /// Extend a member's cover (insurer).
    Renew(By<members::Renew>),
    /// Move a member to another plan (insurer).
    ChangePlan(By<members::ChangePlan>),
    /// End a member's cover, on a past or future day (insurer).
    Terminate(By<members::Terminate>),
    /// List a plan's members and their periods of cover (insurer).
    Members(By<options::Plans>),
    /// Link one member's identities at several hospitals, so that they share one deductible (insurer).
    Link(By<accumulators::Link>),
    /// Undo a patient's links, and remove their member number and subscriber id (insurer).
    Unlink(By<accumulators::Unlink>),
    /// Show a member's cover, benefits and remaining deductible on a day.
    Eligibility(By<eligibility::Eligibility>),
    /// Correct a member's deductible and out-of-pocket total for a benefit year (insurer).
    Adjust(By<accumulators::Adjust>),
    /// Request prior authorisation for a service (practitioner).
    Ask(By<authorising::Ask>),
    /// Approve or deny a prior-authorisation request (insurer).
    Authorise(By<authorising::Answer>),
    /// List a member's prior authorisations, with their periods and units.
    Authorisations(By<authorising::List>),
    /// Withdraw a prior authorisation (insurer or practitioner).
    WithdrawAuthorisation(By<authorising::Withdraw>),
    /// Submit the claims, replacements and voids in a FHIR file (practitioner).
    Submit(By<provider::Submit>),
    /// Cancel a claim (practitioner or insurer).
    Void(By<adjudication::Change>),
    /// Appeal against the decision on a claim (patient or practitioner).
    Appeal(By<provider::Appeal>),
    /// List your claims (patient, practitioner or insurer).
    List(By<listing::List>),
    /// Show a claim's amounts and reasons per line, its payments and its history.
    Show(By<options::NamedClaim>),
    /// Export the decision on a claim as a FHIR ClaimResponse or ExplanationOfBenefit.
    Export(By<explanation::Export>),
    /// Adjudicate the waiting claims of a plan (insurer).
    Adjudicate(By<adjudication::Adjudicate>),
    /// Let a held claim be decided by the plan's rules as they are (insurer).
    Release(By<adjudication::Release>),
    /// Put a claim on hold until it is reopened (insurer).
    Pend(By<adjudication::Pend>),
    /// Deny a claim with a reason (insurer).
    Deny(By<adjudication::Deny>),
    /// Queue a pended, denied or adjudicated claim for a new decision (insurer).
    Reopen(By<adjudication::Change>),
    /// Release a flagged claim for payment, such as one that the patient did not sign (insurer).
    Clear(By<adjudication::Clear>),
    /// Pay the adjudicated claims of a plan to their payees, and offset overpayments (insurer).
    Remit(By<payments::Remit>),
    /// List remittances, or show their claim numbers and amounts, also as CSV.
    Remittance(By<remittances::Remittances>),
    /// List what payees owe the insurer.
    Overpayments(By<options::OptionalPlans>),
    /// Record that a payee has returned an overpayment (insurer).
    Refund(By<payments::Refund>),
    /// Set or list who is paid for your hospital's claims (registrar).
    Payee(By<payees::Payee>),
    /// Pay a member's share of claims to the hospital in instalments.
    PaymentPlan(payment_plans::PaymentPlans),
    /// Link a member's identities, and write their accumulators for programs of version 0.2.0 (insurer).
    #[command(hide = true)]
    Carry(By<accumulators::Carry>),
    /// Sign the accumulators that `claim carry` wrote. Only programs of version 0.2.0 need this (patient).
    #[command(hide = true)]
    Sign(By<accumulators::Sign>),
}

impl Claim {
    /// Runs it.
    pub async fn run(self, output: Output, found: Found) -> Outcome<()> {
        match *self.command {
            Command::Plan(by) => {
                by.act(output, async |me, step| plans::create(me, step, found).await).await
            }
            Command::Try(step) => trial::run(&step, output),
            Command::Prices(by) => by.act(output, plans::set_prices).await,
            Command::Enroll(by) => by.act(output, members::enroll).await,
            Command::ImportMembers(by) => by.act(output, import::import).await,
            Command::Renew(by) => by.act(output, members::renew).await,
            Command::ChangePlan(by) => by.act(output, members::change_plan).await,
            Command::Terminate(by) => by.act(output, members::terminate).await,
            Command::Members(by) => by.act(output, members::list).await,
            Command::Link(by) => by.act(output, accumulators::link).await,
            Command::Unlink(by) => by.act(output, accumulators::unlink).await,
            Command::Eligibility(by) => by.act(output, eligibility::show).await,
            Command::Adjust(by) => by.act(output, accumulators::adjust).await,
            Command::Ask(by) => by.act(output, authorising::ask).await,
            Command::Authorise(by) => by.act(output, authorising::authorise).await,
            Command::Authorisations(by) => by.act(output, authorising::list).await,
            Command::WithdrawAuthorisation(by) => by.act(output, authorising::withdraw).await,
            Command::Submit(by) => by.act(output, provider::submit).await,
            Command::Void(by) => by.act(output, adjudication::void).await,
            Command::Appeal(by) => by.act(output, provider::appeal).await,
            Command::List(by) => by.act(output, listing::list).await,
            Command::Show(by) => by.act(output, explanation::show).await,
            Command::Export(by) => by.act(output, explanation::export).await,
            Command::Adjudicate(by) => by.act(output, adjudication::adjudicate).await,
            Command::Release(by) => by.act(output, adjudication::release).await,
            Command::Pend(by) => by.act(output, adjudication::pend).await,
            Command::Deny(by) => by.act(output, adjudication::deny).await,
            Command::Reopen(by) => by.act(output, adjudication::reopen).await,
            Command::Clear(by) => by.act(output, adjudication::clear).await,
            Command::Remit(by) => by.act(output, payments::remit).await,
            Command::Remittance(by) => by.act(output, remittances::show).await,
            Command::Overpayments(by) => by.act(output, payments::overpayments).await,
            Command::Refund(by) => by.act(output, payments::refund).await,
            Command::Payee(by) => by.administer(output, payees::set_or_list).await,
            Command::PaymentPlan(group) => Box::pin(group.run(output)).await,
            Command::Carry(by) => by.act(output, accumulators::carry).await,
            Command::Sign(by) => by.act(output, accumulators::sign).await,
        }
    }
}
