//! `carecord identity`.

mod at_ca;
mod enroll;
mod invite;
mod register;
mod revoke;
mod show;
mod standing;

use carecord_client::commands::status::StatusChange;
use clap::Subcommand;

use crate::error::Outcome;
use crate::output::Output;

#[derive(Debug, Subcommand)]
pub(super) enum Identity {
    /// List the users whose keys are in the network directory, or with --ca all identities of a CA.
    List(show::List),
    /// Show a user and their key files, or with --ca their registration at a CA.
    Show(show::Show),
    /// Register a user on the ledger, and issue a certificate if the user is new. With --ca, register only at the CA.
    Register(register::Register),
    /// Invite a user who will generate their keys on their own machine.
    Invite(invite::Invite),
    /// Accept an invitation: generate your keys and create your network directory.
    Accept(invite::Accept),
    /// Save a contact name for a user on another machine, whom the ledger knows only by id.
    Know(invite::Know),
    /// Get a certificate from a CA with an enrolment id and its secret.
    Enroll(enroll::Enroll),
    /// Get a new certificate from a CA with an existing one.
    Reenroll(enroll::Reenroll),
    /// Revoke a portal account, or certificates at a CA. Publish a CA's new CRL to the channels with `cert revoke`.
    Revoke(revoke::Revoke),
    /// Suspend a person on the ledger, on the channel and in all its circles (registrar).
    Suspend(StatusChange),
    /// Let a suspended person act again (registrar).
    Resume(StatusChange),
}

// === impl Identity ===

impl Identity {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        match self {
            Self::List(command) => command.run(output),
            Self::Show(command) => command.run(output).await,
            Self::Register(command) => command.run(output).await,
            Self::Invite(command) => command.run(output).await,
            Self::Accept(command) => command.run(output).await,
            Self::Know(command) => command.run(output).await,
            Self::Enroll(command) => command.run(output),
            Self::Reenroll(command) => command.run(output),
            Self::Revoke(command) => command.run(output).await,
            Self::Suspend(command) => command.suspend(output).await,
            Self::Resume(command) => command.resume(output).await,
        }
    }
}
