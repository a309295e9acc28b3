//! A circle that is newer than a host's backup lives on at its other member. Starting it again would fork its chain.

use std::time::Duration;

use carecord_client::restored::Marker;
use carecord_health::circle;

use super::renew_process;
use crate::admin::configuring;
use crate::chain::{self, Range};
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::session::Session;
use crate::state::{ChannelEntry, NodeEntry};

const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);
const RESTART_TIMEOUT: Duration = Duration::from_secs(300);

/// Fails if `partner` is known to have a circle that this host is about to create.
pub(crate) async fn refuse_existing(session: &Session, circle: &str, partner: &str) -> Outcome<()> {
    match highest_peer(session, circle, partner).await {
        Some((_, 1..)) => Err(exists(circle, partner)),
        _ => Ok(()),
    }
}

/// Makes a circle's only orderer copy the chain from the other member, if that has one. Returns whether it did.
pub(super) async fn recover(
    session: &Session,
    orderer: &NodeEntry,
    channel: &ChannelEntry,
) -> Outcome<bool> {
    let name = &channel.name;
    let applies = session.file().is_host()
        && circle::parent(name).is_some()
        && channel.orderers == [orderer.name.as_str()];
    let partner = channel.organisations.iter().find(|it| **it != orderer.organisation);
    let Some(partner) = partner.filter(|_| applies) else { return Ok(false) };
    let (peer, height) = highest_peer(session, name, partner)
        .await
        .ok_or_else(|| Failure::new(Code::Waiting, format!("no peer of {partner} answers")))?;
    if height <= 1 {
        return Ok(false);
    }
    let own = configuring::genesis(channel)?.header;
    chain::stream(session, peer, name, Range::Between(0, 0), |first| {
        if first.header == own { Ok(()) } else { Err(exists(name, partner)) }
    })
    .await?;
    // The orderer copies the blocks before it serves, as after a restore. An interruption then leaves no short chain in use.
    Marker::default().write(&session.dir().node(&orderer.name))?;
    renew_process(session.file(), orderer, RESTART_TIMEOUT).await.map(|()| true)
}

/// Among the peers of `partner` that answer. One that is not in the circle has height 0.
async fn highest_peer<'a>(
    session: &'a Session,
    circle: &str,
    partner: &'a str,
) -> Option<(&'a NodeEntry, u64)> {
    let (peers, mut heights) = (Vec::from_iter(session.file().peers_of(partner)), Vec::new());
    for peer in peers {
        match tokio::time::timeout(ANSWER_TIMEOUT, chain::height(session, peer, circle)).await {
            Ok(Ok(height)) => heights.push((peer, height)),
            Ok(Err(failure)) if failure.code() == Code::NoBlock.text() => heights.push((peer, 0)),
            _ => {}
        }
    }
    heights.into_iter().max_by_key(|it| it.1)
}

fn exists(circle: &str, partner: &str) -> Failure {
    Failure::new(Code::OtherChannel, format!("{partner} already has a circle with this organisation")).hint(format!(
        "{partner} runs `carecord network export -C {circle} --out FILE`, and this host runs `carecord circle join FILE`"
    ))
}
