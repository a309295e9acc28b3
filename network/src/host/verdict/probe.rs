//! Finds out which nodes serve each channel that has records.

use std::collections::BTreeMap;
use std::time::Duration;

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

pub(super) async fn channels(session: &Session) -> Vec<Channel> {
    let file = session.file();
    let is_judged = |entry: &&ChannelEntry| has_records(file, entry) && !is_abandoned(file, entry);
    let entries = Vec::from_iter(file.channels.iter().filter(is_judged));
    let heights = futures::stream::iter(&entries)
        .map(|it| join(current_nodes(session, it), member_status::voting(session, it)))
        .buffered(CHANNELS_AT_ONCE);
    let (heights, vaults) =
        futures::join!(heights.collect::<Vec<_>>(), serving_vaults(session, &entries));
    let found = entries.iter().zip(heights).map(|(entry, (current, voting))| {
        let is_ready = |node: &NodeEntry| match node.role == "orderer" {
            true => voting.contains(&node),
            false => vaults.contains_key(node.name.as_str()),
        };
        let node = |it: &NodeEntry| Node {
            write_obstacle: vaults.get(it.name.as_str()).and_then(write_obstacle),
            ..described(file, it, current.contains(&it) && is_ready(it))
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

/// The nodes that have the channel's newest block, or are seen to be getting it.
async fn current_nodes<'a>(session: &'a Session, channel: &'a ChannelEntry) -> Vec<&'a NodeEntry> {
    let heights = member_status::heights(session, channel).await;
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

fn hospital(file: &NetworkFile, channel: &ChannelEntry) -> Option<String> {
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
) -> BTreeMap<&'a str, CustodianResponse> {
    let mut peers =
        Vec::from_iter(channels.iter().flat_map(|channel| {
            session.file().peers_on(channel).map(move |peer| (peer, *channel))
        }));
    peers.sort_by_key(|(peer, _)| &peer.name);
    peers.dedup_by_key(|(peer, _)| &peer.name);
    let asking = peers.into_iter().map(async |(peer, channel)| {
        let reader = session.file().reader(&peer.organisation).ok()?;
        let at =
            PeerAt { channel: session.connect(peer, reader).ok()?, address: peer.address.clone() };
        let vault = Vault::new(&at, &peer.msp_id, &channel.name, session.signer(reader).ok()?);
        let status = tokio::time::timeout(VAULT_TIMEOUT, Box::pin(vault.status()));
        let (status, introduction) = join(status, member_status::probe(session, peer)).await;
        // Such a vault releases no key to a client with this host's clock.
        let clock_ahead_ms = introduction.ok().and_then(|found| found.clock_ahead_ms);
        if clock_ahead_ms.is_some_and(|ahead| ahead < -CLOCK_SKEW * 1_000) {
            return None;
        }
        Some((peer.name.as_str(), status.ok()?.ok()?))
    });
    futures::future::join_all(asking).await.into_iter().flatten().collect()
}

/// Another member chooses this text, and it is printed.
fn write_obstacle(status: &CustodianResponse) -> Option<String> {
    let text = &status.write_obstacle;
    (!text.is_empty()).then(|| text.chars().filter(|it| !it.is_control()).take(100).collect())
}
