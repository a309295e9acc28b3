//! `carecord org`: organisations come, agree, and go.

mod adopt;
mod invite;
mod list;
mod new;

use clap::Subcommand;

use super::channel::{Approve, Submit};
use crate::error::Outcome;
use crate::output::Output;

#[derive(Debug, Subcommand)]
pub(super) enum Org {
    /// Create an organisation with its CAs, nodes and users, on its own host or in an existing network directory.
    New(new::New),
    /// Create the update that adds an organisation to a channel, for the members to sign.
    Invite(invite::Invite),
    /// Review and sign a configuration update (administrator of a member).
    Approve(Approve),
    /// Submit a configuration update with the collected signatures.
    Submit(Submit),
    /// Approve, for your organisation, the chaincode definitions that a channel has already committed.
    Adopt(adopt::Adopt),
    /// List the organisations of a channel.
    List(list::List),
    /// Show one organisation of a channel.
    Show(list::Show),
    /// Create the update that removes an organisation from a channel, for the members to sign.
    Suspend(invite::Dismiss),
    /// Create the update that removes your own organisation from a channel.
    Leave(invite::Leave),
}

// === impl Org ===

impl Org {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        match self {
            Self::New(command) => command.run(output),
            Self::Invite(command) => command.run(output).await,
            Self::Approve(command) => command.run(output).await,
            Self::Submit(command) => command.run(output).await,
            Self::Adopt(command) => command.run(output).await,
            Self::List(command) => command.run(output).await,
            Self::Show(command) => command.run(output).await,
            Self::Suspend(command) => command.run(output).await,
            Self::Leave(command) => command.run(output).await,
        }
    }
}
