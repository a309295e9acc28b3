//! Tells the channels the new addresses of nodes that `network up --move-ports` has moved.

use std::time::{Duration, Instant};

use carecord_wait::{NotYet, until};

use crate::admin::configuring::{self, Change, consenters, organisation};
use crate::codes::Code;
use crate::consortium::reconfiguration;
use crate::error::Outcome;
use crate::host::bringup::moves::{Move, noted};
use crate::session::Session;
use crate::state::ChannelEntry;

/// Tells the channels, whose nodes run.
pub(crate) async fn announce(session: &Session, moves: &[Move], patience: Duration) -> Outcome<()> {
    let deadline = Instant::now() + patience;
    for channel in &session.file().channels {
        let nodes = configuring::nodes_of(session, channel);
        for one in moves.iter().filter(|one| nodes.iter().any(|node| node.name == one.node)) {
            // The orderers were just started, and may have no leader yet.
            until(deadline, || async {
                announce_on(one, session, channel, patience).await.map_err(NotYet)
            })
            .await?;
        }
    }
    // A note that stays does no harm: all of it is found done the next time.
    let _ = std::fs::remove_file(noted(session.dir()));
    Ok(())
}

async fn announce_on(
    moved: &Move,
    session: &Session,
    channel: &ChannelEntry,
    patience: Duration,
) -> Outcome<()> {
    let node = session.file().node(&moved.node)?;
    let signers = &configuring::administrators(session, channel)?;
    let mut nodes = configuring::nodes_of(session, channel);
    nodes.retain(|node| node.role == "peer");
    let change = Change { channel: &channel.name, signers, nodes: &nodes, patience, force: false };
    let addresses = (moved.from.as_str(), moved.to.as_str());
    let changed = reconfiguration::change(session, &change, |root| match node.role.as_str() {
        "orderer" => consenters::readdress(root, &node.organisation, addresses),
        _ => organisation::readdress(root, &node.organisation, addresses),
    });
    match changed.await {
        Err(failure) if failure.code() != Code::ConfigSame.text() => Err(failure),
        _ => Ok(()),
    }
}
