//! Where a chain ends at a node, and waiting until all peers are there.

use std::time::Duration;

use carecord_proto::block as wire;
use carecord_proto::common::{Block, BlockchainInfo};
use carecord_proto::envelope::Opened;
use carecord_proto::protos::TxValidationCode;
use carecord_proto::wellformed::open_envelope;
use carecord_wait::{NotYet, until};
use futures::future::try_join_all;
use prost::Message;
use serde::Serialize;

use super::fetch::{Range, arrival, headers_as};
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::session::Session;
use crate::state::NodeEntry;

const SETTLE: Duration = Duration::from_secs(30);
/// For another host's peer, which may have a whole chain to catch up with.
const SETTLE_AWAY: Duration = Duration::from_secs(2);
/// For an answer from a peer whose organisation has another one.
const ANSWER_REDUNDANT: Duration = Duration::from_millis(300);
/// For a block that is on its way to a distant peer.
const BLOCK_IN_FLIGHT: Duration = Duration::from_millis(500);

/// The time of a committed block's last valid transaction, in Unix seconds. Its endorsers have compared it with their clocks.
pub fn time_of(block: &Block) -> Option<i64> {
    let mut transactions = wire::flags(block).iter().zip(wire::envelopes(block));
    let (_, last) = transactions.rfind(|(flag, _)| **flag == TxValidationCode::Valid as u8)?;
    let opened = Opened::open(&open_envelope(last).ok()?).ok()?;
    Some(opened.channel_header.timestamp?.seconds)
}

/// The end of a chain as one node sees it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Tip {
    /// How many blocks there are.
    pub height: u64,
    /// Hash of the newest block's header, hexadecimal.
    pub header_hash: String,
    /// Commit hash in the newest block, hexadecimal; only peers have one.
    pub commit_hash: Option<String>,
}

/// How many blocks `node` has of `channel`.
pub async fn height(session: &Session, node: &NodeEntry, channel: &str) -> Outcome<u64> {
    Ok(tip(session, node, channel).await?.height)
}

/// The height of a peer that another one can stand in for, if it answers promptly.
pub(crate) async fn prompt_height(
    session: &Session,
    node: &NodeEntry,
    channel: &str,
) -> Option<u64> {
    tokio::time::timeout(ANSWER_REDUNDANT, height(session, node, channel)).await.ok()?.ok()
}

/// The height; none if the node is away or silent, or if it is somebody else's and fails in any way.
async fn height_if_there(
    session: &Session,
    node: &NodeEntry,
    channel: &str,
) -> Outcome<Option<u64>> {
    if !node.is_here() && session.file().has_several_peers(&node.organisation) {
        return Ok(prompt_height(session, node, channel).await);
    }
    match session.unless_silent(node, Box::pin(height(session, node, channel))).await? {
        Some(Err(failure)) if failure.code() == Code::GatewayUnreachable.text() => Ok(None),
        Some(Err(_)) if !node.is_here() => Ok(None),
        height => height.transpose(),
    }
}

/// The newest block of `channel` at `node`.
pub async fn tip(session: &Session, node: &NodeEntry, channel: &str) -> Outcome<Tip> {
    let mut newest = None;
    let reader = session.file().reader(&node.organisation)?;
    let read = headers_as(session, node, reader, channel, Range::Newest, |block| {
        newest = Some(block);
        Ok(())
    })
    .await;
    match read {
        // A peer that has just begun with a snapshot has no block yet, but knows where its chain ends.
        Err(failure) if failure.code() == Code::NoBlock.text() && node.role == "peer" => {
            return known_tip(session, node, channel).await.map_err(|_| failure);
        }
        read => read?,
    }
    let block = newest
        .ok_or_else(|| Failure::new(Code::Deliver, "the node sent no block").at(&node.name))?;
    let header = block.header.clone().unwrap_or_default();
    Ok(Tip {
        height: header.number + 1,
        header_hash: hex::encode(wire::header_hash(&header)),
        commit_hash: wire::commit_hash(&block).map(hex::encode),
    })
}

/// The end of the chain as the peer's `qscc` tells it; its block's commit hash is not part of that.
async fn known_tip(session: &Session, node: &NodeEntry, channel: &str) -> Outcome<Tip> {
    let reader = session.file().reader(&node.organisation)?;
    let gateway = session.gateway(reader, Some(&node.name))?;
    let contract = gateway.network(channel).contract("qscc");
    let answer = contract.evaluate("GetChainInfo", [channel.to_owned()]).await;
    let answer = answer.map_err(|error| crate::session::from_sdk(&error))?;
    let info = BlockchainInfo::decode(&answer[..])
        .map_err(|error| Failure::new(Code::Deliver, error).at(&node.name))?;
    let header_hash = hex::encode(&info.current_block_hash);
    Ok(Tip { height: info.height, header_hash, commit_hash: None })
}

/// Waits until every peer of `channel` that can be reached has what the foremost of them had at the beginning.
///
/// Endorsers that are a block behind refuse what builds on that block, so whoever goes on with the next step of a job
/// waits for them first. Who is away endorses nothing, and delays nobody.
pub async fn settle(session: &Session, channel: &str) -> Outcome<()> {
    let file = session.file();
    let (here, away): (Vec<&NodeEntry>, Vec<_>) =
        file.peers_on(file.channel(Some(channel))?).partition(|node| node.is_here());
    let mut heights =
        try_join_all(here.iter().map(|it| height_if_there(session, it, channel))).await?;
    let expected = heights.iter().copied().max().flatten();
    heights.extend(
        try_join_all(away.iter().map(|it| height_soon(session, it, channel, expected))).await?,
    );
    let Some(target) = heights.iter().copied().max().flatten() else {
        let cause = format!("no peer of channel {channel} can be reached");
        return Err(Failure::new(Code::GatewayUnreachable, cause));
    };
    for (node, height) in here.into_iter().chain(away).zip(heights) {
        if height.is_none_or(|it| it >= target) {
            continue;
        }
        let reached = until(settle_timeout(session, node), || async {
            match height_if_there(session, node, channel).await {
                Ok(Some(height)) if height < target => Err(NotYet(height)),
                answer => Ok(answer),
            }
        });
        match reached.await {
            Ok(answer) => answer.map(drop)?,
            Err(_) if !node.is_here() => {}
            Err(height) => {
                let cause = format!(
                    "the peer does not reach height {target} of channel {channel}; it is at {height}"
                );
                return Err(Failure::new(Code::Deadline, cause).at(&node.name));
            }
        }
    }
    Ok(())
}

/// Opens the connections to other hosts that [`settle`] will need.
pub(crate) fn connect_to_settle(session: &Session, channel: &str) {
    let file = session.file();
    let peers = file.channel(Some(channel)).into_iter().flat_map(|it| file.peers_on(it));
    let connect = |node: &NodeEntry| session.connect(node, file.reader(&node.organisation)?);
    peers.filter(|node| !node.is_here()).flat_map(connect).for_each(carecord_comm::connect_early);
}

/// A distant peer gets a block at about the same moment as the question. Waiting for it there saves asking again.
async fn height_soon(
    session: &Session,
    node: &NodeEntry,
    channel: &str,
    expected: Option<u64>,
) -> Outcome<Option<u64>> {
    let reached = async {
        let arrived = arrival(session, node, channel, expected?.checked_sub(1)?);
        let patience = BLOCK_IN_FLIGHT.min(settle_timeout(session, node));
        tokio::time::timeout(patience, Box::pin(arrived)).await.ok()?.and(expected)
    };
    let (height, reached) = futures::join!(height_if_there(session, node, channel), reached);
    Ok(height?.max(reached))
}

fn settle_timeout(session: &Session, peer: &NodeEntry) -> Duration {
    match (peer.is_here(), session.file().has_several_peers(&peer.organisation)) {
        (true, _) => SETTLE,
        // It may be returning from an outage. Its organisation's other peer serves until it has caught up.
        (false, true) => ANSWER_REDUNDANT,
        (false, false) => SETTLE_AWAY,
    }
}
