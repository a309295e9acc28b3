//! `carecord channel create`: one more channel of a network that runs.

use std::time::Duration;

use clap::Args;
use serde_json::json;

use crate::cli::target::Folder;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::output::Output;
use crate::session::Session;
use crate::state::ChannelEntry;

#[derive(Debug, Args)]
pub(in crate::cli) struct Create {
    #[command(flatten)]
    folder: Folder,
    /// Name of the channel.
    name: String,
    /// Member organisation. Repeatable. Default: all peer organisations.
    #[arg(long = "member", value_name = "ORGANISATION")]
    members: Vec<String>,
    /// Orderer of the channel. Repeatable. Default: all orderers.
    #[arg(long = "orderer", value_name = "NODE")]
    orderers: Vec<String>,
    /// Seconds to wait until every node serves the channel.
    #[arg(long, default_value_t = 60, value_name = "SECONDS")]
    timeout: u64,
}

// === impl Create ===

impl Create {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        let session = Session::open(&self.folder.dir)?;
        crate::cli::host::refused(
            session.file(),
            "its members create it from their descriptors with `carecord network draft`, and each of them joins it",
        )?;
        let entry = self.entry(&session)?;
        crate::consortium::new_channel::create_channel(
            &session,
            &entry,
            Duration::from_secs(self.timeout),
        )
        .await?;
        crate::consortium::renewal::inherit_crls(&self.folder.dir, &entry.name, output).await;
        let peers = Vec::from_iter(session.file().peers_on(&entry));
        let value =
            json!({"schema": "carecord.channel-create/v1", "channel": entry, "peers": peers.len()});
        output.result(&value, || {
            format!(
                "channel {} is served by {} and {} peers",
                entry.name,
                entry.orderers.join(", "),
                peers.len()
            )
        });
        Ok(())
    }

    fn entry(&self, session: &Session) -> Outcome<ChannelEntry> {
        let file = session.file();
        carecord_channel::config::names::check_channel_id(&self.name).map_err(|error| {
            Failure::new(Code::Argument, error)
                .at(&self.name)
                .hint("a channel name starts with a lower-case letter, followed by lower-case letters, digits, dots and dashes")
        })?;
        if file.channels.iter().any(|channel| channel.name == self.name) {
            return Err(Failure::new(Code::ConfigMember, "the network already has this channel")
                .at(&self.name)
                .hint("`carecord channel list` names the channels"));
        }
        let role = |role: &'static str| {
            file.organisations.iter().filter(move |organisation| organisation.role == role)
        };
        let organisations = match self.members.is_empty() {
            true => role("peer").map(|organisation| organisation.name.clone()).collect(),
            false => self.members.clone(),
        };
        let orderers = match self.orderers.is_empty() {
            true => file.nodes_of("orderer").map(|node| node.name.clone()).collect(),
            false => self.orderers.clone(),
        };
        let genesis_file = session.dir().genesis(&self.name);
        Ok(ChannelEntry { name: self.name.clone(), organisations, orderers, genesis_file })
    }
}
