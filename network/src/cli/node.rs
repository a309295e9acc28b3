//! `carecord node`.

mod health;
mod restart;

use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::Command;

use clap::{Args, Subcommand};

use crate::base::node_config::{Kind, NodeConfig};
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::node;
use crate::output::Output;

/// Settings of the allocator, which RocksDB uses too: all threads share one arena, and what is free goes back to the system
/// after a second, by a thread of its own, as a node at rest calls for nothing that would see to it.
/// Threads cache only small allocations, so that the buffers of a burst are returned too.
const ALLOCATOR: (&str, &str) = (
    "MALLOC_CONF",
    "narenas:1,dirty_decay_ms:1000,muzzy_decay_ms:0,background_thread:true,tcache_max:4096",
);

#[derive(Debug, Subcommand)]
pub(super) enum Node {
    /// Run a peer or an orderer in the foreground.
    Run(Run),
    /// Do a rolling restart: restart each node after the previous one has caught up.
    Restart(restart::Restart),
    /// Check the health of one node of this directory, for scripts and container probes.
    Health(health::Health),
}

#[derive(Debug, Args)]
pub(super) struct Run {
    /// Kind of node. Default: the role in its configuration.
    kind: Option<Kind>,
    /// The node's configuration file (node.toml).
    #[arg(long, short = 'f', env = "CARECORD_CONFIG", value_name = "FILE")]
    config: PathBuf,
}

impl Node {
    pub(super) fn run(self, output: Output) -> Outcome<()> {
        match self {
            Self::Run(command) => command.run(),
            Self::Health(command) => command.run(output),
            Self::Restart(command) => super::in_runtime(command.run(output)),
        }
    }
}

impl Run {
    pub(super) fn name(&self) -> Outcome<String> {
        Ok(NodeConfig::load(&self.config)?.name)
    }

    fn run(self) -> Outcome<()> {
        keep_small()?;
        let kind = match self.kind {
            Some(kind) => kind,
            None => NodeConfig::load(&self.config)?.role.ok_or_else(|| {
                Failure::new(Code::NodeConfig, "the configuration names no role")
                    .at(self.config.display())
                    .hint("give the role in the command: `carecord node run orderer|peer|ca`")
            })?,
        };
        node::run(kind, &self.config)
    }
}

/// Keeps a burst of load from leaving its trace in the size of a node; what the operator has set stays as it is. The
/// allocator reads its settings before `main`, hence the second start in place.
fn keep_small() -> Outcome<()> {
    let (name, settings) = ALLOCATOR;
    if std::env::var_os(name).is_some() {
        return Ok(());
    }
    let own = std::env::current_exe()
        .map_err(|error| Failure::new(Code::NodeStopped, error).at("the program's own file"))?;
    let error = Command::new(&own).args(std::env::args_os().skip(1)).env(name, settings).exec();
    Err(Failure::new(Code::NodeStopped, error).at(own.display()))
}
