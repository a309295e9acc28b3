//! `carecord ledger archive|unarchive`: moves a node's closed segments. The node may be running.

use std::path::{Path, PathBuf};

use carecord_blocks::Error;
use carecord_blocks::record_log::{self, Moved};
use clap::Args;
use serde_json::json;

use crate::base::node_config::NodeConfig;
use crate::base::node_data::{block_logs, channels_dir};
use crate::base::process::Process;
use crate::cli::target::Folder;
use crate::codes::Code;
use crate::error::{Failure, Missing, Outcome};
use crate::node::failure::stopped;
use crate::output::{Output, table};
use crate::session::Session;
use crate::state::NodeEntry;

/// Which node, and which of its channels.
#[derive(Debug, Args)]
pub(in crate::cli) struct Logs {
    #[command(flatten)]
    folder: Folder,
    /// Name of the peer or orderer.
    #[arg(long, env = "CARECORD_NODE")]
    node: String,
    /// Name of the channel. Default: all channels of the node.
    #[arg(short = 'C', long)]
    channel: Option<String>,
}

impl Logs {
    pub(super) fn archive(&self, to: &str, keep: usize, output: Output) -> Outcome<()> {
        if !to.contains("://") && !Path::new(to).is_dir() {
            return Err(Failure::new(Code::Argument, "the archive is not a directory")
                .at(to)
                .hint("mount or create it first"));
        }
        let (to, node) = (to.trim_end_matches('/'), &self.node);
        let why_none =
            "The open segment is never archived, and --keep sets how many closed ones stay";
        self.each(output, why_none, "to free the space", |channel, log| {
            record_log::archive(log, &format!("{to}/{node}/{channel}"), keep)
        })
    }

    pub(super) fn unarchive(&self, output: Output) -> Outcome<()> {
        self.each(output, "No segment is archived", "before you delete the archive", |_, log| {
            record_log::unarchive(log)
        })
    }

    fn each(
        &self,
        output: Output,
        why_none: &str,
        why_restart: &str,
        step: impl Fn(&str, &Path) -> Result<Moved, Error>,
    ) -> Outcome<()> {
        let session = Session::open(&self.folder.dir)?;
        let (node, mut all) = (session.file().own_node(&self.node)?, Vec::new());
        for (channel, log) in self.of(node)? {
            all.push((step(&channel, &log).map_err(|error| failed(node, &error))?, channel));
        }
        report(node, &all, output);
        if all.iter().all(|it| it.0.segments == 0) {
            output.note(&format!("nothing to move. {why_none}"));
        } else if Process::of_file(&node.pid_file).is_some() {
            output.note(&format!("restart {} {why_restart}", node.name));
        }
        Ok(())
    }

    /// The selected channels, each with the directory of its log.
    fn of(&self, node: &NodeEntry) -> Outcome<Vec<(String, PathBuf)>> {
        let parent = channels_dir(node, &NodeConfig::load(&node.config_file)?.data_dir);
        let mut logs = block_logs(node, &parent)?;
        logs.retain(|(name, _)| self.channel.as_ref().is_none_or(|it| it == name));
        if logs.is_empty() {
            let cause = format!(
                "the node has no data for {}",
                self.channel.as_deref().unwrap_or("any channel")
            );
            return Err(Failure::missing(Missing::LedgerData, cause).at(parent.display()));
        }
        Ok(logs)
    }
}

fn report(node: &NodeEntry, all: &[(Moved, String)], output: Output) {
    let channels = Vec::from_iter(all.iter().map(
        |(moved, name)| json!({"channel": name, "segments": moved.segments, "bytes": moved.bytes}),
    ));
    let value =
        json!({"schema": "carecord.ledger-archive/v1", "node": node.name, "channels": channels});
    let rows =
        all.iter().map(|(it, name)| [name.clone(), it.segments.to_string(), it.bytes.to_string()]);
    output.result(&value, || table(["CHANNEL", "SEGMENTS MOVED", "BYTES"], rows));
}

fn failed(node: &NodeEntry, error: &Error) -> Failure {
    match error {
        Error::Io { .. } => Failure::new(Code::File, error)
            .at(&node.name)
            .hint("fix the cause and run the command again. It continues where it stopped"),
        error => stopped(&node.name, error),
    }
}
