//! `carecord network init`.

use std::path::PathBuf;

use clap::Args;
use serde_json::json;

use crate::base::topology::Topology;
use crate::cli::target::Folder;
use crate::error::Outcome;
use crate::host::bringup;
use crate::output::{Output, shell_word};
use crate::state::NetworkDir;

#[derive(Debug, Args)]
pub(in crate::cli) struct Init {
    #[command(flatten)]
    folder: Folder,
    /// Topology file. Default: the demo network.
    #[arg(long, env = "CARECORD_TOPOLOGY", value_name = "FILE")]
    topology: Option<PathBuf>,
    /// Create a development network with the names, ports and paths of fabric-samples/test-network.
    #[arg(long, conflicts_with = "topology")]
    test_network: bool,
}

// === impl Init ===

impl Init {
    pub(super) fn run(self, output: Output) -> Outcome<()> {
        let (topology, text) = match self.test_network {
            true => Topology::test_network()?,
            false => Topology::load(self.topology.as_deref())?,
        };
        let dir = NetworkDir::new(&self.folder.dir)?;
        let file = bringup::init(&dir, &topology, &text, output)?;
        let value = json!({
            "schema": "carecord.init/v1",
            "dir": dir.root(),
            "network_file": dir.network_file(),
            "nodes": file.nodes.len(),
            "users": file.users.len(),
        });
        output.result(&value, || {
            let root = shell_word(dir.root());
            format!(
                "{root} holds the network {}; start it with `carecord network up --dir {root}`",
                file.name
            )
        });
        Ok(())
    }
}
