//! The way back when most orderers are lost for good (decision 30): an update that leaves one, and names the snapshot to go on from.
//!
//! ```text
//! propose (the newest peer's snapshot) ─▶ each member compares its own, and signs ─▶ carry out, at the orderer that is left
//! ```

use std::time::{Duration, Instant};

use bytes::Bytes;
use carecord_orderer::{Recovery, RecoveryError};
use carecord_proto::block;
use carecord_proto::common::{ConfigUpdate, Envelope};
use prost::Message;
use serde::{Deserialize, Serialize};

use crate::admin::configuring::{Changed, Current, Proposal, consenters, missing};
use crate::admin::snapshots::Snapshots;
use crate::admin::{member_status, participation};
use crate::base::node_config::NodeConfig;
use crate::base::process::Process;
use crate::base::supervisor;
use crate::chain::{self, Range};
use crate::clock;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::host::bringup;
use crate::output::Output;
use crate::session::Session;
use crate::state::host::address_of;
use crate::state::{ChannelEntry, NodeEntry, UserEntry};

/// Under this name an update carries its point; signatures cover it, and nobody else reads it.
const KEY: &str = "carecord.recovery";
const SNAPSHOT_PATIENCE: Duration = Duration::from_secs(3_600);

/// Where the channel is to go on from.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Point {
    /// The last block that counts.
    pub block: u64,
    /// The hash of its header.
    pub header_hash: String,
    /// The hash of the snapshot of the state after it.
    pub snapshot: String,
}

/// The update by which `channel` goes on with `orderer` alone, from where the peer of this folder is.
pub async fn propose(
    session: &Session,
    channel: &ChannelEntry,
    current: &Current,
    orderer: &NodeEntry,
) -> Outcome<Proposal> {
    let file = session.file();
    if !channel.orderers.contains(&orderer.name) {
        let hint = format!("its orderers are {}", channel.orderers.join(", "));
        return Err(refused("this is not an orderer of the channel").at(&orderer.name).hint(hint));
    }
    let update = crate::admin::configuring::edited(current, |root| {
        let mut lost = channel.orderers.iter().filter(|name| **name != orderer.name);
        lost.try_for_each(|name| consenters::remove(root, file, file.node(name)?))
    })?;
    let is_lost = refuse_unless_lost(session, channel, u64::MAX).await;
    // Scripts for 0.3.0 run this after each restore, although the other orderer now returns by itself.
    if is_lost.is_err() && channel.orderers.len() == 2 {
        let title = format!("only {} orders", orderer.organisation);
        return Ok(Proposal {
            channel: channel.name.clone(),
            title,
            update,
            signatures: Vec::new(),
        });
    }
    is_lost?;
    let point = Point::of_own_peer(session, channel).await?;
    refuse_unless_lost(session, channel, point.block).await?;
    let mut update = ConfigUpdate::decode(update).map_err(refused)?;
    let told = serde_json::to_vec(&point).expect("texts have a JSON form");
    update.isolated_data.insert(KEY.to_owned(), told.into());
    let title = format!("the channel goes on from block {}", point.block);
    Ok(Proposal {
        channel: channel.name.clone(),
        title,
        update: update.encode_to_vec().into(),
        signatures: Vec::new(),
    })
}

/// Gives the orderer that is left the chain up to `point` and the block of the signed update, and starts it.
pub async fn carry_out(
    session: &Session,
    (channel, current): (&ChannelEntry, &Current),
    (point, envelope): (&Point, &Envelope),
    patience: Duration,
    output: Output,
) -> Outcome<Changed> {
    let (_, next) = current
        .bundle
        .propose_update(envelope)
        .map_err(|it| missing(&current.bundle, envelope, &it))?;
    let left = next.orderer().and_then(|it| it.raft()).unwrap_or_default().consenters;
    let is_left =
        |node: &&NodeEntry| left.iter().any(|it| address_of(it) == node.consenter_address());
    let orderer = session
        .file()
        .all_nodes()
        .find(is_left)
        .ok_or_else(|| refused("no orderer is left"))?
        .here()?;
    let source = refuse_unless_lost(session, channel, point.block).await?;
    let source =
        source.ok_or_else(|| refused(format!("no reachable peer has block {}", point.block)))?;
    let config = NodeConfig::load(&orderer.config_file)?;
    let (signer, _) = config.judged_signer()?;
    let is_supervised = supervisor::manages(&orderer.pid_file);
    bringup::stop_nodes(&[orderer])?;
    let recovery = copied(session, source, (current, point), &config).await?;
    let finished = recovery.finish(&current.bundle, envelope, &signer, clock::now_unix_s());
    let number = finished.map_err(|error: RecoveryError| refused(error).at(&orderer.name))?;
    let changed = Changed { block: number, sequence: next.sequence() };
    if is_supervised {
        output.note(&format!(
            "the peers get the update once you start the orderer: `systemctl start carecord@{}`",
            orderer.name
        ));
        return Ok(changed);
    }
    bringup::start_node(session.file(), orderer, patience, output)?;
    let deadline = Instant::now() + patience;
    let peers = crate::admin::configuring::nodes_of(session, channel)
        .into_iter()
        .filter(|node| node.role == "peer");
    crate::admin::configuring::everywhere(
        session,
        channel,
        &Vec::from_iter(peers),
        changed,
        deadline,
    )
    .await?;
    Ok(changed)
}

/// The chain as `source` has it, which must end as the members have signed.
async fn copied(
    session: &Session,
    source: &NodeEntry,
    (current, point): (&Current, &Point),
    config: &NodeConfig,
) -> Outcome<Recovery> {
    let failed = |error: carecord_orderer::Error| Failure::node(&config.name, &error);
    let mut recovery = Recovery::begin(&config.data_dir, &current.channel).map_err(failed)?;
    let mut end = None;
    chain::stream(session, source, &current.channel, Range::Between(0, point.block), |block| {
        let hash = block.header.as_ref().map(|header| hex::encode(block::header_hash(header)));
        end = hash.zip(block::last_config(&block).ok());
        recovery.push(block).map_err(failed)
    })
    .await?;
    if end != Some((point.header_hash.clone(), current.number)) {
        return Err(refused(format!(
            "block {} differs from the block that the members signed for",
            point.block
        ))
        .at(&source.name));
    }
    Ok(recovery)
}

/// Fails if the channel orders, or if a peer has more than block `last`; answers a peer that has that.
async fn refuse_unless_lost<'a>(
    session: &'a Session,
    channel: &'a ChannelEntry,
    last: u64,
) -> Outcome<Option<&'a NodeEntry>> {
    let heights = member_status::heights(session, channel).await;
    if let Some((node, _)) = heights.iter().find(|(node, _)| node.role == "orderer")
        && may_have_quorum(session, channel).await
    {
        let hint = "while the channel has a quorum, remove a lost orderer with `carecord orderer remove`. If this orderer was restored and only follows, stop it first";
        return Err(refused(format!("channel {} has a leader", channel.name))
            .at(&node.name)
            .hint(hint));
    }
    if let Some((node, height)) = heights.iter().find(|(_, height)| height - 1 > last) {
        let hint = format!(
            "have {} run `carecord orderer recover`, because it has the newest block",
            node.organisation
        );
        return Err(refused(format!("it has block {}, which would be lost", height - 1))
            .at(&node.name)
            .hint(hint));
    }
    Ok(heights.iter().find(|(_, height)| height - 1 == last).map(|(node, _)| *node))
}

/// A restored orderer serves blocks without voting, so an orderer that answers does not prove that there is a leader.
///
/// Every orderer counts as a possible member of a quorum, unless it is known not to be in one.
async fn may_have_quorum(session: &Session, channel: &ChannelEntry) -> bool {
    let seen = member_status::seen(session, channel).await;
    let is_out = |node: &NodeEntry| {
        let Some(seen) = seen.iter().find(|it| it.node == node.name) else { return false };
        let is_stopped =
            || seen.round_trip_ms.is_none() && Process::of_file(&node.pid_file).is_none();
        let follows = || {
            participation::standing(session, node, &channel.name)
                .is_ok_and(|it| it.relation == "follower")
        };
        seen.problem.as_deref() == Some(member_status::NO_LEADER)
            || (node.is_here() && (is_stopped() || follows()))
    };
    let possible =
        channel.orderers.iter().filter(|name| !session.file().node(name).is_ok_and(is_out));
    2 * possible.count() > channel.orderers.len()
}

fn refused(cause: impl std::fmt::Display) -> Failure {
    Failure::new(Code::Recovery, cause)
}

// === impl Point ===

impl Point {
    /// The point of an update, if it is a recovery.
    pub fn of(update: &Bytes) -> Option<Self> {
        serde_json::from_slice(ConfigUpdate::decode(update.clone()).ok()?.isolated_data.get(KEY)?)
            .ok()
    }

    /// Holds it against the peer of this folder, for `user` who is to sign; says how they stand.
    pub async fn compare(
        &self,
        session: &Session,
        channel: &ChannelEntry,
        user: &UserEntry,
    ) -> Outcome<String> {
        refuse_unless_lost(session, channel, self.block).await?;
        let own = Self::of_own_peer(session, channel).await?;
        let goes_on = format!(
            "channel {} goes on from snapshot {} of block {}",
            channel.name, self.snapshot, self.block
        );
        if own.block < self.block {
            return Ok(format!(
                "{goes_on}; {} is at block {}, and will fetch and verify the rest",
                user.organisation, own.block
            ));
        }
        if own != *self {
            return Err(refused(format!(
                "{goes_on}, but your peer's is {} of block {}",
                own.snapshot, own.block
            )));
        }
        Ok(format!("{goes_on}; that of {} is the same", user.organisation))
    }

    async fn of_own_peer(session: &Session, channel: &ChannelEntry) -> Outcome<Self> {
        let peer = session
            .file()
            .peer_of(channel.organisations.first().map_or("", String::as_str))?
            .here()?;
        let tip = chain::tip(session, peer, &channel.name).await?;
        let snapshots = Snapshots::of(session, peer, &channel.name)?;
        let block = tip.height - 1;
        let snapshot = match snapshots.completed()?.remove(&block) {
            Some(made) => made,
            None => snapshots.make(block, SNAPSHOT_PATIENCE).await?,
        };
        Ok(Self { block, header_hash: tip.header_hash, snapshot: snapshot.hash })
    }
}
