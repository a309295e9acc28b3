//! `carecord network`: one file per verb.

mod charter;
mod check;
mod down;
mod init;
mod join;
mod sample;
mod status;
mod up;

use clap::Subcommand;

use crate::error::Outcome;
use crate::output::Output;

pub(super) use charter::export;

#[derive(Debug, Subcommand)]
pub(super) enum Network {
    /// Make certificates, first blocks and configurations, and start nothing.
    Init(init::Init),
    /// Start a network, making it first if asked to, and deploy its chaincodes.
    Up(up::Up),
    /// Start a small network with a plan and claims that wait, for the tests of an insurer's program.
    Sample(sample::Sample),
    /// Stop a network or some of its nodes; their data stays.
    Down(down::Down),
    /// Which nodes run, how far their chains are, and whether they agree.
    Status(status::Status),
    /// Put the cards of several organisations together as a network's file.
    Draft(charter::Draft),
    /// Compare the words of a network's file, and start this host's nodes on its channel.
    Join(join::Join),
    /// The members and the words of a channel, or of a network's file.
    Show(charter::Show),
    /// Write the network's file of a channel, for a member that comes later.
    Export(charter::Export),
    /// Names, firewalls, certificates, clocks and first blocks of all members, seen from here.
    Check(check::Check),
}

// === impl Network ===

impl Network {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        match self {
            Self::Init(command) => command.run(output),
            Self::Up(command) => command.run(output).await,
            Self::Sample(command) => command.run(output).await,
            Self::Down(command) => command.run(output),
            Self::Status(command) => command.run(output).await,
            Self::Draft(command) => command.run(output).await,
            Self::Join(command) => command.run(output).await,
            Self::Show(command) => command.run(output),
            Self::Export(command) => command.run(output).await,
            Self::Check(command) => command.run(output).await,
        }
    }
}
