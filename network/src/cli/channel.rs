//! `carecord channel`.

mod config;
mod create;
mod join;
mod show;
mod sign;

use clap::Subcommand;

use crate::error::Outcome;
use crate::output::Output;

pub(super) use config::{Reader, proposed};
pub(super) use sign::{Approve, Submit};

#[derive(Debug, Subcommand)]
pub(super) enum Channel {
    /// List channels with their members and each node's block height.
    List(show::List),
    /// Show a channel's organisations, orderers, policies and limits.
    Show(show::Show),
    /// Read, compare and update a channel's configuration.
    #[command(subcommand)]
    Config(config::Config),
    /// Create a channel for organisations and orderers of this network.
    Create(create::Create),
    /// Join a peer or an orderer to a channel.
    Join(join::Join),
    /// Remove a channel and its data from an orderer.
    Leave(join::Leave),
}

// === impl Channel ===

impl Channel {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        match self {
            Self::List(command) => command.run(output).await,
            Self::Show(command) => command.run(output).await,
            Self::Config(command) => command.run(output).await,
            Self::Create(command) => command.run(output).await,
            Self::Join(command) => command.run(output).await,
            Self::Leave(command) => command.run(output).await,
        }
    }
}
