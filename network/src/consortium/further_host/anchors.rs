//! An organisation's anchor peers, from which clients and peers learn its addresses. Its own administrator may change them.

use std::time::Duration;

use carecord_proto::common::ConfigGroup;
use carecord_proto::protos::AnchorPeer;

use super::{is_original, own_peer};
use crate::admin::configuring::organisation::edit_anchors;
use crate::admin::configuring::{self, Change, port_of};
use crate::codes::Code;
use crate::error::{Failure, Missing, Outcome};
use crate::session::Session;
use crate::state::host::host_of;

const TIMEOUT: Duration = Duration::from_secs(30);

/// Lists this host's peer on all of its channels. The original host comes first, because that one has the orderer.
pub(super) async fn announce(session: &Session, address: &str) -> Outcome<()> {
    let anchor = anchor(address)?;
    let add = |all: &mut Vec<AnchorPeer>| {
        if !all.contains(&anchor) {
            all.insert(if is_original(session.file()) { 0 } else { all.len() }, anchor.clone());
        }
    };
    change_all(session, &add).await.map(drop)
}

/// Takes another host's peer of this organisation off all of this host's channels, and returns those that listed it.
pub(crate) async fn remove(session: &Session, address: &str) -> Outcome<Vec<String>> {
    let own = own_peer(session.file())?;
    let (gone, stays) = (anchor(address)?, anchor(&own.address)?);
    if gone == stays {
        return Err(Failure::new(Code::Argument, "this is the peer of this host")
            .hint("run the command on a host that stays"));
    }
    // A host that was removed itself must not remove the last peer.
    let remove = |all: &mut Vec<AnchorPeer>| {
        if all.contains(&stays) {
            all.retain(|it| *it != gone);
        }
    };
    let changed = change_all(session, &remove).await?;
    configuring::follow(session).await;
    if changed.is_empty() {
        let cause = format!(
            "no channel lists both this host's peer and {address} for {}",
            own.organisation
        );
        return Err(
            Failure::missing(Missing::Name, cause).hint("`carecord peer status` lists the peers")
        );
    }
    Ok(changed)
}

/// Returns the channels that `edit` has changed.
async fn change_all(
    session: &Session,
    edit: &impl Fn(&mut Vec<AnchorPeer>),
) -> Outcome<Vec<String>> {
    let peer = own_peer(session.file())?;
    let (signers, nodes) = (&[session.file().admin(&peer.organisation)?], &[peer]);
    let mut changed = Vec::new();
    let channels = session.file().channels.iter().map(|it| it.name.as_str());
    for channel in channels.filter(|it| carecord_health::home::parent(it).is_none()) {
        let change = Change { channel, signers, nodes, patience: TIMEOUT, force: false };
        let edit = |root: &mut ConfigGroup| edit_anchors(root, &peer.organisation, edit);
        match Box::pin(crate::consortium::reconfiguration::change(session, &change, edit)).await {
            Ok(_) => changed.push(channel.to_owned()),
            Err(failure) if failure.code() == Code::ConfigSame.text() => {}
            Err(failure) => return Err(failure),
        }
    }
    Ok(changed)
}

fn anchor(address: &str) -> Outcome<AnchorPeer> {
    Ok(AnchorPeer { host: host_of(address).to_owned(), port: port_of(address)?.into() })
}
