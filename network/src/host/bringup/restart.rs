//! One node ended and started again, so that its channels go on meanwhile.

use std::time::{Duration, Instant};

use carecord_wait::{holds, until};

use super::{health, start, stop};
use crate::admin::{configuring, member_status};
use crate::base::node_data;
use crate::base::process::Process;
use crate::base::supervisor;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::host::verdict::maintained_channels;
use crate::output::{Format, Output};
use crate::session::Session;
use crate::state::{NetworkFile, NodeEntry};

/// Starts `node` anew as this program, and waits until it has what the others have. An orderer hands leadership over as it ends, and
/// does not end while another is missing. Nor does a peer that the channel cannot spare, or a node that could not start on its data.
/// `force` skips these checks.
pub async fn restart(
    session: &Session,
    node: &NodeEntry,
    force: bool,
    patience: Duration,
) -> Outcome<()> {
    start::check(node)?;
    if !force {
        refuse_unless_startable(node)?;
    }
    let serves = |channel: &&_| configuring::nodes_of(session, channel).contains(&node);
    let channels = Vec::from_iter(maintained_channels(session).await.into_iter().filter(serves));
    if node.role == "orderer" && Process::of_file(&node.pid_file).is_some() && !force {
        for channel in &channels {
            member_status::refuse_missing_orderers(session, channel).await?;
        }
    }
    if node.role != "ca" && Process::of_file(&node.pid_file).is_some() && !force {
        Box::pin(crate::host::verdict::refuse_last_needed(session, node)).await?;
    }
    let deadline = Instant::now() + patience;
    replace_process(session.file(), node, patience).await?;
    for channel in channels {
        let heights = member_status::heights(session, channel).await;
        if let Some(newest) = heights.iter().map(|(_, height)| height.saturating_sub(1)).max() {
            configuring::settled(session, node, &channel.name, newest, deadline).await.map_err(
                |failure| {
                    let cause = format!(
                        "the node is running again, but has not caught up on channel {}: {}",
                        channel.name,
                        failure.cause()
                    );
                    Failure::new(Code::NodeSlow, cause)
                        .at(&node.name)
                        .hint("the remaining nodes were not restarted")
                },
            )?;
        }
    }
    Ok(())
}

/// Ends the process of `node`, if it has one, and waits until another is healthy.
pub async fn renew_process(
    file: &NetworkFile,
    node: &NodeEntry,
    patience: Duration,
) -> Outcome<()> {
    refuse_unless_startable(node)?;
    replace_process(file, node, patience).await
}

/// A running node can still serve from open files and memory, which a restart would take away.
fn refuse_unless_startable(node: &NodeEntry) -> Outcome<()> {
    Process::of_file(&node.pid_file).map_or(Ok(()), |_| node_data::check(node))
}

async fn replace_process(file: &NetworkFile, node: &NodeEntry, patience: Duration) -> Outcome<()> {
    let is_supervised = supervisor::manages(&node.pid_file);
    if let Some(process) = Process::of_file(&node.pid_file) {
        process.stop(&node.name, stop::PATIENCE)?;
    }
    if is_supervised {
        return back(node, Instant::now() + patience).await;
    }
    start::start_node(file, node, patience, Output::new(Format::Table, true))
}

/// Waits until its supervisor has started it.
async fn back(node: &NodeEntry, deadline: Instant) -> Outcome<()> {
    until(deadline, || async {
        let health = health::healthy(node);
        if let Some(failure) = health.as_ref().err().and_then(|reason| health::degraded(reason)) {
            return Err(failure.at(&node.name).into());
        }
        holds(Process::of_file(&node.pid_file).is_some() && health.is_ok(), || {
            supervisor::not_restarted(&format!("carecord@{}", node.name)).at(&node.name)
        })
    })
    .await
}
