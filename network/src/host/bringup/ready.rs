//! A network is ready when every node serves its channels: the orderers have a leader, the peers have joined.
//!
//! An orderer that lost its data folder, and whose own configuration names no first blocks because it came later, knows
//! nothing of its channels: it is handed the configuration that the other orderers have. It follows from then on, and does
//! not vote before it is removed from the consenters and added again.

use std::time::{Duration, Instant};

use carecord_health::home;
use carecord_wait::{NotYet, holds, until};
use prost::Message;

use crate::admin::configuring;
use crate::admin::participation;
use crate::chain;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::output::{Output, Step};
use crate::session::Session;
use crate::state::{ChannelEntry, NodeEntry};

/// A channel that some node does not serve.
#[derive(Debug)]
pub struct Unserved {
    /// Its name.
    pub channel: String,
    /// Which node, and why.
    pub failure: Failure,
}

/// Waits until every node answers for every channel that it serves; a channel that cannot be served is returned, and
/// does not stand in the way of the others.
///
/// # Errors
/// If no channel at all is served.
pub async fn ready(
    session: &Session,
    patience: Duration,
    output: Output,
) -> Outcome<Vec<Unserved>> {
    let step = output.step("channels");
    let deadline = Instant::now() + patience;
    let (mut names, mut unserved) = (Vec::new(), Vec::new());
    for channel in &session.file().channels {
        match served(session, channel, deadline, &step).await {
            Ok(()) => names.push(channel.name.as_str()),
            Err(failure) => unserved.push(Unserved { channel: channel.name.clone(), failure }),
        }
    }
    if names.is_empty() && !unserved.is_empty() {
        return Err(unserved.remove(0).failure);
    }
    step.end(unserved.is_empty(), &names.join(", "));
    Ok(unserved)
}

async fn served(
    session: &Session,
    channel: &ChannelEntry,
    deadline: Instant,
    step: &Step,
) -> Outcome<()> {
    for node in configuring::nodes_of(session, channel) {
        step.progress(&format!("{} on {}", channel.name, node.name));
        wait(session, node, channel, deadline).await?;
    }
    Ok(())
}

async fn wait(
    session: &Session,
    node: &NodeEntry,
    channel: &ChannelEntry,
    deadline: Instant,
) -> Outcome<()> {
    until(deadline, || async {
        let mut failure = match chain::tip(session, node, &channel.name).await {
            Ok(_) => return Ok(()),
            Err(failure) => failure,
        };
        if node.role == "orderer" && failure.code() == Code::NoBlock.text() {
            failure = take_all_in(session, channel).await.err().unwrap_or(failure);
        }
        // A restored peer lacks the circles and home channels that are newer than its backup.
        if node.role == "peer" && node.is_here() && home::or_circle_parent(&channel.name).is_some()
        {
            failure = Box::pin(rejoin(session, node, channel)).await.err().unwrap_or(failure);
        }
        Err(NotYet(failure))
    })
    .await
}

/// Joins every orderer of this directory that lacks the channel. If most do, none is served before the others have joined.
async fn take_all_in(session: &Session, channel: &ChannelEntry) -> Outcome<()> {
    let mut outcome = Ok(());
    for node in configuring::nodes_of(session, channel) {
        if node.role == "orderer" {
            outcome = outcome.and(take_in(session, node, channel).await);
        }
    }
    outcome
}

/// A node that is not on one of its channels yet.
#[derive(PartialEq)]
pub(crate) struct Unjoined {
    node: String,
    channel: String,
    cause: String,
}

impl std::fmt::Display for Unjoined {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{} is not on channel {} yet: {}", self.node, self.channel, self.cause)
    }
}

/// Rejoins the directory's nodes to all their channels, or `only` those that an earlier call has returned.
pub(crate) async fn rejoin_all(session: &Session, only: Option<&[Unjoined]>) -> Vec<Unjoined> {
    let mut unjoined = Vec::new();
    for channel in &session.file().channels {
        for node in configuring::nodes_of(session, channel) {
            let is_this = |one: &Unjoined| one.node == node.name && one.channel == channel.name;
            if only.is_none_or(|only| only.iter().any(is_this))
                && let Err(failure) = rejoin(session, node, channel).await
            {
                unjoined.push(Unjoined {
                    node: node.name.clone(),
                    channel: channel.name.clone(),
                    cause: failure.cause().to_owned(),
                });
            }
        }
    }
    unjoined
}

/// Joins an orderer or peer to a channel whose data it has lost.
pub(crate) async fn rejoin(
    session: &Session,
    node: &NodeEntry,
    channel: &ChannelEntry,
) -> Outcome<()> {
    if node.role == "orderer" {
        return take_in(session, node, channel).await;
    }
    match chain::tip(session, node, &channel.name).await {
        Err(failure) if failure.code() == Code::NoBlock.text() => {
            let admin = session.file().admin(&node.organisation)?;
            configuring::join_peer(session, node, admin, &configuring::genesis(channel)?).await
        }
        _ => Ok(()),
    }
}

/// Hands an orderer that is not on its channel the configuration in force.
pub(crate) async fn take_in(
    session: &Session,
    node: &NodeEntry,
    channel: &ChannelEntry,
) -> Outcome<()> {
    if participation::is_on(session, node, &channel.name)?
        || Box::pin(super::lost_circle::recover(session, node, channel)).await?
    {
        return Ok(());
    }
    let block = configuring::join_block(session, channel, node).await?;
    participation::join(session, node, &block.encode_to_vec())
}

/// Joins an orderer that is about to be added. Its data of an earlier life go first, so that it cannot take over old votes.
pub(crate) async fn join_anew(
    session: &Session,
    node: &NodeEntry,
    current: &configuring::Current,
    timeout: Duration,
) -> Outcome<()> {
    if participation::is_on(session, node, &current.channel)? {
        participation::remove(session, node, &current.channel)?;
    }
    until(timeout, || async {
        let is_removed = !participation::is_on(session, node, &current.channel)?;
        let cause = "its old data has not been removed yet";
        holds(is_removed, || Failure::new(Code::Participation, cause).at(&node.name))
    })
    .await?;
    participation::join(session, node, &current.block.encode_to_vec())
}
