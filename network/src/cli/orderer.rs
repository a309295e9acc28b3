//! `carecord orderer`: the ordering service of a channel, while it runs.

mod change;
mod propose;
mod status;

use clap::Subcommand;

use crate::error::Outcome;
use crate::output::Output;

#[derive(Debug, Subcommand)]
pub(super) enum Orderer {
    /// List the consenters in a channel's configuration.
    List(status::List),
    /// Show each orderer's relation to the channel, its block height and the Raft leader.
    Status(status::Status),
    /// Create and start an orderer, wait until it has caught up, and add it to the consenters.
    Add(change::Add),
    /// Remove an orderer from a channel's consenters.
    Remove(change::Remove),
    /// Replace an orderer with a new one that has new certificates and an empty data directory.
    Replace(change::Replace),
    /// Recover from a permanent loss of quorum: create the update that continues the channel with one orderer, from
    /// this host's snapshot.
    Recover(propose::Recover),
    /// Transfer Raft leadership to another orderer.
    TransferLeader(status::Transfer),
}

// === impl Orderer ===

impl Orderer {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        match self {
            Self::List(command) => command.run(output).await,
            Self::Status(command) => command.run(output),
            Self::Add(command) => command.run(output).await,
            Self::Remove(command) => command.run(output).await,
            Self::Replace(command) => command.run(output).await,
            Self::Recover(command) => command.run(output).await,
            Self::TransferLeader(command) => command.run(output).await,
        }
    }
}
