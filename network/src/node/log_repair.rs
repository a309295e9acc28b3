//! Repairs a host's damaged block logs with the help of other hosts (decision 85).

use std::path::Path;
use std::sync::Arc;

use carecord_blocks::record_log::{Damage, remove_checkpoints};
use carecord_blocks::verify::{BlockVerifier, check_structure};
use carecord_channel::Bundle;
use carecord_proto::common::Block;
use prost::Message;

use crate::admin::member_status;
use crate::base::background::in_session;
use crate::chain;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::session::Session;
use crate::state::host::all_kept;
use crate::state::{ChannelEntry, NetworkDir, NodeEntry, remove_if_present};

/// Writes a peer's damaged blocks again, as the first other peer has them whose blocks fit.
pub(super) fn mend_blocks(host: &NetworkDir, channel: &str, damage: &Damage) -> Outcome<()> {
    let (entry, serving) = serving(host, channel)?;
    for source in serving.iter().filter(|it| it.role == "peer" && !it.is_here()) {
        let original = |number| {
            in_session(host.root(), async |it| signed_block(it, source, &entry, number).await)
                .ok()?
        };
        if damage.mend(original).map_err(|error| Failure::node(channel, &error))? {
            return Ok(());
        }
    }
    Err(waiting(
        "no other peer that answers has blocks that fit. If this lasts, fetch the ledger again (docs/operate/recovery.md)",
    ))
}

/// Makes a stopped orderer's log an old backup of itself. The orderer then fetches the rest, and is readmitted.
pub(super) fn cut_raft_log(
    host: &NetworkDir,
    channel: &str,
    log: &Path,
    damage: &Damage,
) -> Outcome<()> {
    let (entry, serving) = serving(host, channel)?;
    if entry.orderers.len() < 2 || serving.iter().all(NodeEntry::is_here) {
        return Err(waiting("the channel has no other orderer, or no other host answers"));
    }
    // The others must refuse this node's votes before it forgets any.
    remove_if_present(&log.join(carecord_orderer::INCARNATION))?;
    std::fs::File::open(log)
        .and_then(|it| it.sync_all())
        .map_err(|error| Failure::file(log, &error))?;
    if damage.is_at_start() {
        return std::fs::remove_dir_all(log).map_err(|error| Failure::file(log, &error));
    }
    damage.cut().map_err(|error| Failure::node(channel, &error))
}

/// A running orderer still orders with a damaged old block. It gives up its vote only when it can get it back at once.
pub(super) fn prepare_cut(host: &NetworkDir, channel: &str, log: &Path) -> Outcome<()> {
    let (entry, serving) = serving(host, channel)?;
    let orderers = serving.iter().filter(|it| it.role == "orderer" && !it.is_here()).count();
    if orderers == 0 || orderers + 1 < entry.orderers.len() {
        return Err(waiting("another orderer of the channel is down, or there is none"));
    }
    // The next start then reads the whole log, and cuts it at the damage.
    remove_checkpoints(log).map_err(|error| Failure::node(channel, &error))
}

fn serving(host: &NetworkDir, channel: &str) -> Outcome<(ChannelEntry, Vec<NodeEntry>)> {
    in_session(host.root(), async |session| {
        let entry = session.file().channel(Some(channel))?;
        let heights = member_status::heights(session, entry).await;
        Ok((entry.clone(), heights.into_iter().map(|(node, _)| node.clone()).collect()))
    })?
}

/// A checksum does not stop a dishonest member, so the block must be signed under one of the channel's configurations.
async fn signed_block(
    session: &Session,
    source: &NodeEntry,
    channel: &ChannelEntry,
    number: u64,
) -> Option<Vec<u8>> {
    let block = chain::block(session, source, &channel.name, number).await.ok()?;
    check_structure(&block, &channel.name, number, None).ok()?;
    let files =
        all_kept(&channel.genesis_file).into_iter().rev().chain([channel.genesis_file.clone()]);
    let mut configurations =
        files.filter_map(|it| Block::decode(std::fs::read(it).ok()?.as_slice()).ok());
    let vouches = |configuration: Block| {
        configuration.header == block.header
            || Bundle::from_block(&configuration)
                .is_ok_and(|it| BlockVerifier::new(Arc::new(it)).verify_signatures(&block).is_ok())
    };
    configurations.any(vouches).then(|| block.encode_to_vec())
}

fn waiting(cause: &str) -> Failure {
    Failure::new(Code::Waiting, cause)
}
