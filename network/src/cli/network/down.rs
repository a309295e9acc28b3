//! `carecord network down`.

use clap::Args;
use serde_json::json;

use crate::base::plural::counted;
use crate::cli::target::Folder;
use crate::error::Outcome;
use crate::host::bringup;
use crate::output::Output;
use crate::state::NetworkDir;

#[derive(Debug, Args)]
pub(in crate::cli) struct Down {
    #[command(flatten)]
    folder: Folder,
    /// Stop only this node. Repeatable.
    #[arg(long = "node", value_name = "NAME")]
    nodes: Vec<String>,
}

// === impl Down ===

impl Down {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let dir = NetworkDir::new(&self.folder.dir)?;
        let _turn = bringup::take_turn(&dir, output).await?;
        let stopped = if self.nodes.is_empty() {
            crate::consortium::processes::stop_with_services(&dir)?
        } else {
            let file = dir.read()?;
            let named = self.nodes.iter().map(|name| file.own_node(name));
            bringup::stop_nodes(&named.collect::<Outcome<Vec<_>>>()?)?
        };
        let value = json!({"schema": "carecord.down/v1", "stopped": stopped});
        output.result(&value, || format!("{} stopped", counted(stopped, "node")));
        Ok(())
    }
}
