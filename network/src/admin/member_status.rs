//! The nodes of a channel as this host sees them, by their addresses: who answers, how far they are, whose clock is off.
//!
//! Place in the flow: `network status` and `check` show it, `join` says by it who is missing, and commands pass silent nodes by.

mod line;
mod seen;

use std::time::Duration;

use carecord_comm::Introduction;
use futures::future::join_all;

use crate::chain;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::session::Session;
use crate::state::{ChannelEntry, NodeEntry};

pub(crate) use line::socket_failure;
pub use line::{Line, line, resolves};
pub(crate) use seen::NO_LEADER;
pub use seen::{Seen, seen};

/// How long a node may take to answer a probe, its handshake included.
const PROBE: Duration = Duration::from_secs(2);
/// The same for its newest block.
const READ: Duration = Duration::from_secs(5);

/// The peers and orderers of `channel`, on whatever host. The host of an organisation that only orders may not read from peers.
pub fn nodes<'a>(session: &'a Session, channel: &'a ChannelEntry) -> Vec<&'a NodeEntry> {
    let file = session.file();
    let only_orders = file.is_host() && file.organisations.iter().any(|it| it.role == "orderer");
    file.peers_on(channel)
        .filter(|_| !only_orders)
        .chain(channel.orderers.iter().filter_map(|name| file.node(name).ok()))
        .collect()
}

/// Those of `nodes` that answer, or that are in this folder and refuse; all of them if that leaves none, so that a call says why.
pub async fn answering<'a>(session: &Session, nodes: Vec<&'a NodeEntry>) -> Vec<&'a NodeEntry> {
    let answers = nodes.iter().map(async |node| match node.is_here() {
        true => (!session.is_silent(node).await).then_some(*node),
        false => probe(session, node).await.is_ok().then_some(*node),
    });
    let answering = Vec::from_iter(join_all(answers).await.into_iter().flatten());
    if answering.is_empty() { nodes } else { answering }
}

/// The nodes that serve `channel`, with their heights; an orderer does so only while it has a leader, or follows.
pub async fn heights<'a>(
    session: &'a Session,
    channel: &'a ChannelEntry,
) -> Vec<(&'a NodeEntry, u64)> {
    let heights = nodes(session, channel).into_iter().map(async |node| {
        probe(session, node).await.ok()?;
        Some((node, height(session, node, &channel.name).await?))
    });
    join_all(heights).await.into_iter().flatten().collect()
}

/// `None` if `node` does not serve `channel`, or does not answer in time.
pub(crate) async fn height(session: &Session, node: &NodeEntry, channel: &str) -> Option<u64> {
    tokio::time::timeout(READ, chain::height(session, node, channel)).await.ok()?.ok()
}

/// Like [`height`], but an orderer must also vote and have a leader.
pub(crate) async fn serving_height(
    session: &Session,
    node: &NodeEntry,
    channel: &str,
) -> Option<u64> {
    if node.role != "orderer" {
        return height(session, node, channel).await;
    }
    tokio::time::timeout(READ, chain::height_with_leader(session, node, channel))
        .await
        .ok()?
        .ok()?
}

/// Whether `node` answers that it does not serve `channel`. A node that is only slow does not lack it.
pub(crate) async fn lacks(session: &Session, node: &NodeEntry, channel: &str) -> bool {
    let height = tokio::time::timeout(READ, Box::pin(chain::height(session, node, channel))).await;
    let refusals = [Code::NoBlock.text(), Code::Refused.text()];
    matches!(height, Ok(Err(failure)) if refusals.contains(&failure.code()))
}

/// In words that too few orderers of `channel` answer, and who does not; nothing if enough do.
pub async fn lack_of_orderers(session: &Session, channel: &ChannelEntry) -> Option<String> {
    let (missing, all) = (missing_orderers(session, channel).await, channel.orderers.len());
    let (answer, needed) = (all - missing.len(), all / 2 + 1);
    let verb = if answer == 1 { "answers" } else { "answer" };
    (answer < needed).then(|| {
        format!("{answer} of {all} orderers {verb}, {needed} are needed: {}", missing.join("; "))
    })
}

/// Fails unless every orderer of `channel` answers.
pub async fn refuse_missing_orderers(session: &Session, channel: &ChannelEntry) -> Outcome<()> {
    match &missing_orderers(session, channel).await[..] {
        [] => Ok(()),
        missing => Err(Failure::new(Code::Unhealthy, format!("an orderer is already down: {}", missing.join("; ")))
            .at(format!("channel {}", channel.name))
            .hint("with one more down, the channel might lose its quorum. Wait until it is back, or add --force")),
    }
}

async fn missing_orderers(session: &Session, channel: &ChannelEntry) -> Vec<String> {
    let orderers = nodes(session, channel).into_iter().filter(|node| node.role == "orderer");
    let asked = orderers
        .map(async |node| Some(format!("{}: {}", node.name, probe(session, node).await.err()?)));
    join_all(asked).await.into_iter().flatten().collect()
}

/// What `node` tells of itself, or in a few words why it does not.
pub(crate) async fn probe(session: &Session, node: &NodeEntry) -> Result<Introduction, String> {
    let reader = session.file().reader(&node.organisation);
    let connection =
        reader.and_then(|user| session.connect(node, user)).map_err(|it| it.cause().to_owned())?;
    let answer = tokio::time::timeout(PROBE, Introduction::of(connection)).await;
    answer.map_err(|_| line::SILENT.to_owned())?.map_err(|error| line::words(&error))
}
