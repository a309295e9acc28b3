//! Records the channels that this directory's peers have joined through Fabric's `peer` tool, so that our commands know them.

use std::time::Duration;

use carecord_channel::Bundle;
use carecord_health::home;
use carecord_proto::common::Block;
use prost::Message;

use super::consenters;
use crate::base::process::Process;
use crate::chain;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::session::Session;
use crate::state::{ChannelEntry, NetworkFile, NodeEntry, replace_file};

/// How long a command waits for this before it goes on without the channel.
const TIMEOUT: Duration = Duration::from_secs(3);
/// Of the file with the first block. Our own `channel create` writes `NAME.block` before any peer joins.
const GENESIS_EXTENSION: &str = "joined.block";

/// The running peers that hold a ledger which `file` does not give to their organisation, each with that channel. It reads only the disk.
pub(crate) fn unrecorded(file: &NetworkFile) -> Vec<(&NodeEntry, String)> {
    let mut found = Vec::new();
    for peer in file.nodes_of("peer") {
        let ledgers = std::fs::read_dir(peer.data_dir.join("ledgers")).into_iter().flatten();
        for channel in ledgers.flatten().filter_map(|entry| entry.file_name().into_string().ok()) {
            let entry = file.channel(Some(&channel)).ok();
            if entry.is_none_or(|entry| !entry.organisations.contains(&peer.organisation))
                && home::or_circle_parent(&channel).is_none()
                && Process::of_file(&peer.pid_file).is_some()
            {
                found.push((peer, channel));
            }
        }
    }
    found
}

/// Records each of them whose organisation is a member. What fails is tried again by the next command.
pub(crate) async fn record_all(session: &Session) {
    for (peer, channel) in unrecorded(session.file()) {
        let _ = tokio::time::timeout(TIMEOUT, Box::pin(record(session, peer, &channel))).await;
    }
}

async fn record(session: &Session, peer: &NodeEntry, channel: &str) -> Outcome<()> {
    let dir = session.dir();
    let mut file = dir.read()?;
    let entry = file.channel(Some(channel)).ok();
    if entry.is_none() && dir.genesis(channel).exists() {
        return Ok(());
    }
    // A removed organisation's peer keeps its ledger, and may never have seen its removal.
    let witness = entry.and_then(|entry| session.file().peers_on(entry).next()).unwrap_or(peer);
    let config = config_block(session, witness, channel).await?;
    let bundle = Bundle::from_block(&config).map_err(|error| Failure::new(Code::Deliver, error))?;
    if !bundle.application().is_some_and(|group| group.msp_ids().any(|id| id == peer.msp_id)) {
        return Ok(());
    }
    if entry.is_some() {
        return dir.record_member(channel, &peer.organisation);
    }
    let genesis_file = dir.genesis(channel).with_extension(GENESIS_EXTENSION);
    replace_file(&genesis_file, &chain::block(session, peer, channel, 0).await?.encode_to_vec())?;
    let orderers = file.nodes_of("orderer").filter(|node| consenters::names(&config, node));
    let orderers = orderers.map(|node| node.name.clone()).collect();
    let organisations = vec![peer.organisation.clone()];
    file.channels.push(ChannelEntry {
        name: channel.to_owned(),
        organisations,
        orderers,
        genesis_file,
    });
    dir.write(&file)
}

async fn config_block(session: &Session, peer: &NodeEntry, channel: &str) -> Outcome<Block> {
    let admin = session.file().admin(&peer.organisation)?;
    let arguments = vec!["GetConfigBlock".into(), channel.to_owned().into()];
    let answer = super::call(session, peer, admin, "", "cscc", arguments).await?;
    Block::decode(answer.response.unwrap_or_default().payload)
        .map_err(|error| Failure::new(Code::Deliver, error))
}
