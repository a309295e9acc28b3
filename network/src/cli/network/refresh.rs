//! `carecord network refresh`.

use std::path::PathBuf;
use std::time::Duration;

use carecord_proto::block;
use clap::Args;
use serde_json::json;

use crate::admin::configuring;
use crate::admin::configuring::Current;
use crate::base::process::Process;
use crate::cli::host;
use crate::cli::target::Folder;
use crate::codes::Code;
use crate::consortium::founding::Charter;
use crate::error::{Failure, Outcome};
use crate::host::bringup;
use crate::output::Output;
use crate::state::host::newest_kept;
use crate::state::{ChannelEntry, NetworkDir};

const RESTART_TIMEOUT: Duration = Duration::from_secs(60);

#[derive(Debug, Args)]
pub(in crate::cli) struct Refresh {
    #[command(flatten)]
    folder: Folder,
    /// Network file from another member's `network export`.
    file: PathBuf,
}

impl Refresh {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let file = NetworkDir::new(&self.folder.dir)?.read()?;
        host::required(&file, "all its members are in this directory")?;
        let charter = Charter::read(&self.file)?;
        let channel = file.channel(Some(charter.channel()))?;
        let missed = missed(&charter, channel).map_err(|it| it.at(self.file.display()))?;
        missed.iter().try_for_each(|it| configuring::keep(&channel.genesis_file, it))?;
        for peer in file.nodes_of("peer").filter(|it| Process::of_file(&it.pid_file).is_some()) {
            output.note(&format!("restarting {}, and waiting until it serves", peer.name));
            bringup::renew_process(&file, peer, RESTART_TIMEOUT).await?;
        }
        let (name, count) = (&channel.name, missed.len());
        let value = json!({"schema": "carecord.refreshed/v1", "channel": name, "updates": count});
        output.result(&value, || {
            format!("configuration updates of {name} that were new here: {count}")
        });
        Ok(())
    }
}

/// Only what follows from the directory's newest configuration counts, so keys that it knows as retired cannot sign another history.
fn missed<'a>(charter: &'a Charter, channel: &ChannelEntry) -> Outcome<&'a [Current]> {
    let (own, history) = (newest_kept(&channel.genesis_file)?.0, charter.history());
    let position = history.iter().position(|it| it.block.header == own.header).ok_or_else(|| {
        let cause = format!("the file lacks this directory's configuration block {}", block::number(&own));
        Failure::new(Code::OtherChannel, cause)
            .hint("it is older than this directory, or belongs to another network. Ask for a new export")
    })?;
    Ok(&history[position + 1..])
}
