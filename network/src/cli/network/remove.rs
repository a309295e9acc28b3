//! `carecord network remove`.

use clap::Args;
use serde_json::json;

use crate::base::plural::counted;
use crate::cli::host;
use crate::cli::target::Folder;
use crate::error::Outcome;
use crate::host::bringup::{take_turn, unfinished};
use crate::output::Output;
use crate::state::NetworkDir;

const SCHEMA: &str = "carecord.remove/v1";

#[derive(Debug, Args)]
pub(in crate::cli) struct Remove {
    #[command(flatten)]
    folder: Folder,
}

impl Remove {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let dir = NetworkDir::new(&self.folder.dir)?;
        let _turn = take_turn(&dir, output).await?;
        // A job's last step also runs when the job has failed before it created the network.
        let is_empty =
            std::fs::read_dir(dir.root()).is_ok_and(|mut entries| entries.next().is_none());
        if is_empty || !dir.root().exists() {
            let value = json!({"schema": SCHEMA, "dir": dir.root(), "stopped": 0});
            output.result(&value, || format!("there is no network in {}", dir.root().display()));
            return Ok(());
        }
        let stopped = if unfinished::is_unfinished(&dir) {
            // No node is started before the network is complete.
            unfinished::discard(&dir)?;
            0
        } else {
            let file = dir.read().map_err(|failure| match dir.has_network() {
                true => failure,
                false => failure.hint("nothing was removed. Check --dir or CARECORD_DIR"),
            })?;
            host::refused(
                &file,
                "this is a consortium's host, and its data may be needed for years. If it has partners, leave with `carecord org leave` first. Then stop it with `carecord network down`, and delete its directory yourself",
            )?;
            let stopped = crate::consortium::processes::stop_with_services(&dir)?;
            unfinished::empty(&dir)?;
            stopped
        };
        // A mount point or a link stays, and so does a directory with somebody else's files.
        let _ = std::fs::remove_dir(dir.root());
        let value = json!({"schema": SCHEMA, "dir": dir.root(), "stopped": stopped});
        output.result(&value, || {
            format!(
                "{} stopped, and the network in {} removed",
                counted(stopped, "node"),
                dir.root().display()
            )
        });
        Ok(())
    }
}
