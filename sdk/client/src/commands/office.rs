//! `carecord office`: a hospital's records office.

mod accounts;
mod evidence;
mod extension;
mod holds;
mod lists;
mod package;
mod policy;
mod requests;
pub(super) mod staff;

use carecord_health::error::SECOND_PERSON;
use carecord_sdk::Effect;
use clap::{Args, Subcommand};

use crate::commands::acting::{By, Nothing};
use crate::error::{Exit, Failure, Outcome};
use crate::output::Output;

pub use package::SYNC_MARK;

/// A command of the group `office`.
#[derive(Debug, Args)]
#[command(subcommand_required = true, arg_required_else_help = true)]
pub struct Office {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Appoint a records officer (a registrar of their hospital, and then one of another organisation).
    Appoint(By<staff::Named>),
    /// End a records officer's appointment (registrar).
    Dismiss(By<staff::Named>),
    /// Create the hospital's records key if it has none, and give it to every officer.
    Key(By<staff::Key>),
    /// Show the officers, and count the hospital's records that are not in its custody.
    Status(By<Nothing>),
    /// List a patient's records with their custody, retention period and legal holds.
    Records(By<lists::OfPatient>),
    /// Place a legal hold on a patient's records, or confirm another organisation's (also registrar or regulator).
    Hold(By<holds::Order>),
    /// Release your organisation's part of a legal hold (also registrar or regulator).
    Release(By<holds::Order>),
    /// Set how long a hospital retains a kind of record (registrars of two organisations).
    Policy(By<policy::Policy>),
    /// Set a record's retention category, or extend its retention period (also registrar).
    Retain(By<holds::Retained>),
    /// Write a signed package of a patient's records for a court or for the patient (two officers).
    Disclose(By<requests::Disclosed>),
    /// Give a patient, their guardians and other entitled readers the keys that they lack (two officers).
    Restore(By<requests::Stated>),
    /// Store a corrected version of a record whose author has left (two officers).
    Correct(By<requests::Corrected>),
    /// Show whether a patient's account is closed (also clinician), with its guardians and recovery contacts.
    Account(By<lists::OfPatient>),
    /// Record a patient's death (two officers).
    Death(By<accounts::Closed>),
    /// Move a duplicate account's records to the right account (an officer, and then a registrar of another organisation).
    Link(By<accounts::Linked>),
    /// Undo a recorded death, or withdraw a proposal. Undoing a link takes an officer, and then a registrar of another organisation.
    Reopen(By<accounts::Reopened>),
}

impl Office {
    /// Runs it.
    pub async fn run(self, output: Output) -> Outcome<()> {
        match self.command {
            Command::Appoint(by) => by.administer(output, staff::appoint).await,
            Command::Dismiss(by) => by.administer(output, staff::dismiss).await,
            Command::Key(by) => by.act(output, staff::key).await,
            Command::Status(by) => by.act(output, lists::status).await,
            Command::Records(by) => by.act(output, lists::records).await,
            Command::Hold(by) => by.administer(output, holds::hold).await,
            Command::Release(by) => by.administer(output, holds::release).await,
            Command::Policy(by) => by.administer(output, policy::set).await,
            Command::Retain(by) => by.administer(output, holds::retain).await,
            Command::Account(by) => by.act(output, accounts::account).await,
            Command::Death(by) => by.act(output, accounts::death).await,
            Command::Link(by) => by.administer(output, accounts::link).await,
            Command::Reopen(by) => by.administer(output, accounts::reopen).await,
            Command::Disclose(by) => Box::pin(by.act(output, requests::disclose)).await,
            Command::Restore(by) => Box::pin(by.act(output, requests::restore)).await,
            Command::Correct(by) => Box::pin(by.act(output, requests::correct)).await,
        }
    }
}

/// The first of two parties gets a failure, so that no script takes the work for done.
pub(super) fn awaiting(second: &str) -> Failure {
    let failure = Failure::foreign(
        SECOND_PERSON.id,
        Exit::Denied,
        "your signature is stored, and the second one is missing",
    );
    failure.after(Effect::Partial).hint(format!(
        "{second} must sign the request in their queue: see `carecord approval list`"
    ))
}
