//! `carecord node restart`.

use std::time::Duration;

use clap::Args;
use serde_json::json;

use crate::base::version;
use crate::cli::target::Folder;
use crate::error::Outcome;
use crate::host::bringup;
use crate::output::Output;
use crate::session::Session;

#[derive(Debug, Args)]
pub(in crate::cli) struct Restart {
    #[command(flatten)]
    folder: Folder,
    /// Nodes to restart.
    #[arg(value_name = "NODE", required_unless_present = "all", conflicts_with = "all")]
    nodes: Vec<String>,
    /// Restart every node of the network directory.
    #[arg(long)]
    all: bool,
    /// Restart a node even if its data is damaged or out of reach, or if the channel cannot spare it because another node is down.
    #[arg(long)]
    force: bool,
    /// Seconds to wait for each node to catch up.
    #[arg(long, default_value_t = 120, value_name = "SECONDS")]
    timeout: u64,
}

impl Restart {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let session = Session::open(&self.folder.dir)?;
        let file = session.file();
        let mut nodes =
            self.nodes.iter().map(|name| file.own_node(name)).collect::<Outcome<Vec<_>>>()?;
        nodes.extend(file.nodes.iter().filter(|_| self.all));
        // They are who may refuse, and then nothing has changed.
        nodes.sort_by_key(|node| node.role != "orderer");
        for node in &nodes {
            let step = output.step(&node.name);
            bringup::restart(&session, node, self.force, Duration::from_secs(self.timeout)).await?;
            step.done("runs again, and has caught up");
        }
        let names = Vec::from_iter(nodes.iter().map(|node| node.name.as_str()));
        let value = json!({"schema": "carecord.restart/v1", "nodes": names});
        output.result(&value, || format!("restarted by {}: {}", version::text(), names.join(", ")));
        Ok(())
    }
}
