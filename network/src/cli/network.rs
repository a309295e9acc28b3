//! `carecord network`: one file per verb.

mod charter;
mod check;
pub(super) mod demo;
mod down;
mod import;
mod init;
mod join;
mod profile;
mod prometheus;
mod refresh;
mod rekey;
mod remove;
mod run;
mod sample;
mod status;
mod up;

use clap::Subcommand;

use crate::error::Outcome;
use crate::output::Output;
use crate::state::NetworkDir;

pub(super) use charter::export;

#[derive(Debug, Subcommand)]
pub(super) enum Network {
    /// Start the demo network in the background, with its people registered and a portal. The tutorial and the guides use it.
    Demo(demo::Demo),
    /// Generate certificates, genesis blocks and node configurations, without starting anything.
    Init(init::Init),
    /// Start a network and deploy its chaincodes. With --demo, --test-network or --topology, create it first.
    Up(up::Up),
    /// Run all nodes, portals and synchronisations of a directory in the foreground, and restart any that ends. For systemd and containers.
    Run(run::Run),
    /// Run the downtime reader of this host in the foreground. `network run` and `network up` start it.
    #[command(hide = true)]
    DowntimeReader(super::target::Folder),
    /// Start a small network with a plan and pending claims, for testing an insurer's integration.
    Sample(sample::Sample),
    /// Import a stopped Hyperledger Fabric network into host directories.
    Import(import::Import),
    /// Stop a network or some of its nodes. Their data is kept.
    Down(down::Down),
    /// Stop a local network, and delete its directory with all keys and data.
    Remove(remove::Remove),
    /// Show which nodes are running, their block heights, and whether their chains agree.
    Status(status::Status),
    /// Combine the founding members' descriptors (.card files) into a network file.
    Draft(charter::Draft),
    /// Verify a network file's fingerprint, and start this host's nodes on its channel.
    Join(join::Join),
    /// Take missed configuration updates from a file, if this directory can no longer connect to the members. Restarts a running peer.
    Refresh(refresh::Refresh),
    /// Replace every key of a restored host whose old disk an intruder has read, and say what was exposed. Repeat it until it is done.
    Rekey(rekey::Rekey),
    /// Show the members and the twelve-word fingerprint of a channel or a network file.
    Show(charter::Show),
    /// Export a channel's network file, for a member that joins later.
    Export(charter::Export),
    /// Check all members' DNS names, ports, certificates, clocks and genesis blocks from this host.
    Check(check::Check),
    /// Print an organisation's connection profile for Fabric's SDKs, as YAML or with `-o json` as JSON.
    Profile(profile::Profile),
    /// Write the Prometheus configuration and alert rules for this directory's nodes and services.
    Prometheus(prometheus::Prometheus),
}

// === impl Network ===

impl Network {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        match self {
            Self::Demo(command) => command.run(output).await,
            Self::Init(command) => command.run(output),
            Self::Up(command) => command.run(output).await,
            Self::Run(command) => command.run(output).await,
            Self::DowntimeReader(folder) => {
                crate::consortium::downtime::run(&NetworkDir::new(&folder.dir)?, output).await
            }
            Self::Sample(command) => command.run(output).await,
            Self::Import(command) => command.run(output),
            Self::Down(command) => command.run(output).await,
            Self::Remove(command) => command.run(output).await,
            Self::Status(command) => command.run(output).await,
            Self::Draft(command) => command.run(output).await,
            Self::Refresh(command) => command.run(output).await,
            Self::Rekey(command) => command.run(output).await,
            Self::Join(command) => command.run(output).await,
            Self::Show(command) => command.run(output),
            Self::Export(command) => command.run(output).await,
            Self::Profile(command) => command.run(output),
            Self::Prometheus(command) => command.run(output),
            Self::Check(command) => command.run(output).await,
        }
    }
}
