//! Finds out which nodes serve each channel that has records.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use carecord_comm::Introduction;
use carecord_health::access::CLOCK_SKEW;
use carecord_health::home;
use carecord_proto::carecord::vault::CustodianResponse;
use carecord_sdk::vault::{PeerAt, Vault};
use carecord_wait::{Deadline, holds, until};
use futures::StreamExt;
use futures::future::{join, join_all};

use super::abandoned::is_abandoned;
use super::availability::{Channel, Node};
use crate::admin::member_status;
use crate::session::Session;
use crate::state::{ChannelEntry, NetworkFile, NodeEntry};

/// Channels that are probed at a time.
pub(super) const CHANNELS_AT_ONCE: usize = 16;
/// A peer that lacks more blocks than these endorses nothing that is current.
const LAG_MAX: u64 = 100;
/// A node that lacks a block must commit one in this time. Otherwise it is stuck, however few it lacks.
const PROGRESS_TIMEOUT: Duration = Duration::from_secs(5);
const VAULT_TIMEOUT: Duration = Duration::from_secs(3);

/// What the nodes that answer say of themselves, by name.
type Answering<'a> = BTreeMap<&'a str, Introduction>;

/// Asks every node of every channel that has records.
pub(super) async fn channels(session: &Session) -> Vec<Channel> {
    survey(session, &judged(session.file()), &BTreeSet::new()).await
}

/// The channels that have records, or could have.
pub(super) fn judged(file: &NetworkFile) -> Vec<&ChannelEntry> {
    let is_judged = |entry: &&ChannelEntry| has_records(file, entry) && !is_abandoned(file, entry);
    file.channels.iter().filter(is_judged).collect()
}

/// Asks the nodes of these channels. The peers named in `skipped` are not asked, and count as serving.
pub(super) async fn survey(
    session: &Session,
    entries: &[&ChannelEntry],
    skipped: &BTreeSet<String>,
) -> Vec<Channel> {
    let file = session.file();
    let answering = &answering(session, entries, skipped).await;
    let current = futures::stream::iter(entries)
        .map(|entry| current_nodes(session, entry, answering))
        .buffered(CHANNELS_AT_ONCE);
    let (current, vaults) =
        join(current.collect::<Vec<_>>(), serving_vaults(session, entries, answering)).await;
    let found = entries.iter().zip(current).map(|(entry, current)| {
        let serves = |node: &NodeEntry| {
            let is_ready = node.role == "orderer" || vaults.contains_key(node.name.as_str());
            skipped.contains(&node.name) || current.contains(&node) && is_ready
        };
        let node = |node: &NodeEntry| Node {
            write_obstacle: vaults.get(node.name.as_str()).and_then(write_obstacle),
            ..described(file, node, serves(node))
        };
        let shortage =
            |it: &NodeEntry| vaults.get(it.name.as_str())?.shortages.get(&entry.name).copied();
        let nodes = member_status::nodes(session, entry).into_iter().map(node).collect();
        Channel {
            name: entry.name.clone(),
            hospital: hospital(file, entry),
            nodes,
            main_orderers: None,
            shortages: file.peers_on(entry).filter_map(shortage).collect(),
        }
    });
    let mut found = Vec::from_iter(found);
    for at in 0..found.len() {
        let main = found
            .iter()
            .find(|it| home::or_circle_parent(&found[at].name) == Some(it.name.as_str()));
        found[at].main_orderers =
            main.map(|it| it.nodes.iter().filter(|it| it.is_orderer).cloned().collect());
    }
    found.retain(|it| it.nodes.iter().any(|node| !node.is_orderer));
    found
}

/// Probes each node once, however many of the channels it has.
async fn answering<'a>(
    session: &'a Session,
    channels: &[&'a ChannelEntry],
    skipped: &BTreeSet<String>,
) -> Answering<'a> {
    let mut nodes = BTreeMap::new();
    for channel in channels {
        for node in member_status::nodes(session, channel) {
            nodes.insert(node.name.as_str(), node);
        }
    }
    nodes.retain(|name, _| !skipped.contains(*name));
    let asking = nodes
        .into_iter()
        .map(async |(name, node)| Some((name, member_status::probe(session, node).await.ok()?)));
    join_all(asking).await.into_iter().flatten().collect()
}

/// The nodes that have the channel's newest block, or are seen to be getting it. An orderer must also have a leader.
async fn current_nodes<'a>(
    session: &'a Session,
    channel: &'a ChannelEntry,
    answering: &Answering<'_>,
) -> Vec<&'a NodeEntry> {
    let mut nodes = member_status::nodes(session, channel);
    nodes.retain(|node| answering.contains_key(node.name.as_str()));
    let asking = nodes.into_iter().map(async |node| {
        Some((node, member_status::serving_height(session, node, &channel.name).await?))
    });
    let heights = Vec::from_iter(join_all(asking).await.into_iter().flatten());
    let highest = heights.iter().map(|(_, height)| *height).max().unwrap_or(0);
    let judging = heights.into_iter().map(async |(node, height)| {
        let advances = until(Deadline::NEVER, || async {
            holds(member_status::height(session, node, &channel.name).await > Some(height), || ())
        });
        let is_current = match highest - height {
            0 => true,
            1..=LAG_MAX => tokio::time::timeout(PROGRESS_TIMEOUT, Box::pin(advances)).await.is_ok(),
            _ => false,
        };
        is_current.then_some(node)
    });
    join_all(judging).await.into_iter().flatten().collect()
}

/// The main channel says whether the health application is deployed.
fn has_records(file: &NetworkFile, channel: &ChannelEntry) -> bool {
    let is_deployed = || {
        file.chaincodes
            .iter()
            .any(|it| it.channel == channel.name && it.name == carecord_health::NAME)
    };
    let is_member = file.organisations.iter().any(|it| channel.organisations.contains(&it.name));
    is_member && (home::or_circle_parent(&channel.name).is_some() || is_deployed())
}

pub(super) fn hospital(file: &NetworkFile, channel: &ChannelEntry) -> Option<String> {
    let main = home::parent(&channel.name)?;
    let owns = |name: &&String| {
        file.organisation(name).is_ok_and(|it| home::name(main, &it.msp_id) == channel.name)
    };
    Some(channel.organisations.iter().find(owns).cloned().unwrap_or_default())
}

/// A host has one peer, and its orderer is on the organisation's first host. In a single directory, nodes fail one by one.
fn described(file: &NetworkFile, node: &NodeEntry, serves: bool) -> Node {
    let is_orderer = node.role == "orderer";
    let beside = file.peers_of(&node.organisation).next().filter(|_| is_orderer && file.is_host());
    Node {
        name: node.name.clone(),
        organisation: node.organisation.clone(),
        machine: beside.unwrap_or(node).name.clone(),
        is_orderer,
        serves,
        write_obstacle: None,
        failed_probe: None,
    }
}

/// The peers whose vaults answer, each with its answer. A restored peer delivers blocks before its vault does.
async fn serving_vaults<'a>(
    session: &'a Session,
    channels: &[&'a ChannelEntry],
    answering: &Answering<'_>,
) -> BTreeMap<&'a str, CustodianResponse> {
    let mut peers =
        Vec::from_iter(channels.iter().flat_map(|channel| {
            session.file().peers_on(channel).map(move |peer| (peer, *channel))
        }));
    peers.sort_by_key(|(peer, _)| &peer.name);
    peers.dedup_by_key(|(peer, _)| &peer.name);
    let asking = peers.into_iter().map(async |(peer, channel)| {
        // Such a vault releases no key to a client with this host's clock.
        let clock_ahead_ms = answering.get(peer.name.as_str())?.clock_ahead_ms;
        if clock_ahead_ms.is_some_and(|ahead| ahead < -CLOCK_SKEW * 1_000) {
            return None;
        }
        let reader = session.file().reader(&peer.organisation).ok()?;
        let at =
            PeerAt { channel: session.connect(peer, reader).ok()?, address: peer.address.clone() };
        let vault = Vault::new(&at, &peer.msp_id, &channel.name, session.signer(reader).ok()?);
        let status = tokio::time::timeout(VAULT_TIMEOUT, Box::pin(vault.status())).await;
        Some((peer.name.as_str(), status.ok()?.ok()?))
    });
    futures::future::join_all(asking).await.into_iter().flatten().collect()
}

/// Another member chooses this text, and it is printed.
fn write_obstacle(status: &CustodianResponse) -> Option<String> {
    let text = &status.write_obstacle;
    (!text.is_empty()).then(|| text.chars().filter(|it| !it.is_control()).take(100).collect())
}
