//! The last step: every peer holds the same chain.

use std::collections::BTreeSet;
use std::time::Duration;

use carecord_wait::{NotYet, until};

use crate::chain::{self, Tip};
use crate::error::Outcome;
use crate::session::Session;

use super::report::NodeTip;

const PATIENCE: Duration = Duration::from_secs(30);

/// Waits until all peers are at the same height; then whether hashes are equal too.
pub(super) async fn agree(session: &Session, channel: &str) -> Outcome<(Vec<NodeTip>, bool)> {
    let level = until(PATIENCE, || async {
        match tips(session, channel).await {
            Ok(tips) if count_among_peers(&tips, |tip| tip.height) != 1 => Err(NotYet(Ok(tips))),
            ended => Ok(ended),
        }
    });
    let tips = level.await.unwrap_or_else(|last| last)?;
    let chains = count_among_peers(&tips, |tip| {
        (tip.height, tip.header_hash.clone(), tip.commit_hash.clone())
    });
    Ok((tips, chains == 1))
}

/// How many different values the peers have.
fn count_among_peers<T: Ord>(tips: &[NodeTip], value: impl Fn(&crate::chain::Tip) -> T) -> usize {
    let peers = tips.iter().filter(|node| node.role == "peer");
    BTreeSet::from_iter(peers.map(|node| value(&node.tip))).len()
}

async fn tips(session: &Session, channel: &str) -> Outcome<Vec<NodeTip>> {
    let entry = session.file().channel(Some(channel))?;
    let mut tips = Vec::new();
    for node in &session.file().nodes {
        let serves = entry.orderers.contains(&node.name)
            || (node.role == "peer" && entry.organisations.contains(&node.organisation));
        if serves {
            let tip: Tip = chain::tip(session, node, channel).await?;
            tips.push(NodeTip { node: node.name.clone(), role: node.role.clone(), tip });
        }
    }
    Ok(tips)
}
