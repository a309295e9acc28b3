//! `carecord node health`.

use clap::Args;
use serde_json::json;

use crate::cli::target::Folder;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::host::bringup;
use crate::output::Output;
use crate::state::NetworkDir;

#[derive(Debug, Args)]
pub(in crate::cli) struct Health {
    #[command(flatten)]
    folder: Folder,
    /// Node to check.
    node: String,
    /// Fail only if a restart could help: the node does not respond, or is stuck while the others are fine. Use this for liveness probes.
    #[arg(long)]
    live: bool,
}

impl Health {
    pub(super) fn run(self, output: Output) -> Outcome<()> {
        let file = NetworkDir::new(&self.folder.dir)?.read()?;
        let node = file.own_node(&self.node)?;
        let (checked, state) = match self.live {
            true => (bringup::live(node), "live"),
            false => (bringup::healthy(node), "healthy"),
        };
        checked.map_err(|reason| {
            Failure::new(Code::Unhealthy, reason).at(&node.name).hint("look at the node's log")
        })?;
        let value = json!({"schema": "carecord.node-health/v1", "node": node.name, "state": state});
        output.result(&value, || format!("{} is {state}", node.name));
        Ok(())
    }
}
