//! Which circles and home channels will never work again, because a member has left the main channel.
//!
//! Their orderers may never answer, so nothing waits for them, and they get no verdict.

use carecord_health::home;
use carecord_peer::{Channel, Peer};

use crate::admin::member_status::lack_of_orderers;
use crate::session::Session;
use crate::state::{ChannelEntry, NetworkFile};

/// The directory's channels, without the abandoned ones that have lost most of their orderers. Nothing can change those, so they must
/// not hold up a renewal, a revocation or a restart.
pub(crate) async fn maintained_channels(session: &Session) -> Vec<&ChannelEntry> {
    let file = session.file();
    let mut maintained = Vec::new();
    for channel in &file.channels {
        if !is_abandoned(file, channel)
            || Box::pin(lack_of_orderers(session, channel)).await.is_none()
        {
            maintained.push(channel);
        }
    }
    maintained
}

/// According to a network directory.
pub(crate) fn is_abandoned(file: &NetworkFile, channel: &ChannelEntry) -> bool {
    let main = home::or_circle_parent(&channel.name).and_then(|main| file.channel(Some(main)).ok());
    let Some(main) = main else { return false };
    let msp_id =
        |name: &String| file.organisation(name).map_or(name, |found| &found.msp_id).clone();
    let msp_ids = |entry: &ChannelEntry| Vec::from_iter(entry.organisations.iter().map(msp_id));
    has_lost_its_user(&channel.name, &msp_ids(channel), &msp_ids(main))
}

/// According to a peer's ledgers.
pub(crate) fn is_abandoned_at(peer: &Peer, channel: &Channel) -> bool {
    let main = home::or_circle_parent(channel.id()).and_then(|main| peer.channel(main));
    let Some(main) = main else { return false };
    let msp_ids = |channel: &Channel| {
        let bundle = channel.bundle();
        let members = bundle.application().into_iter().flat_map(|group| group.msp_ids());
        Vec::from_iter(members.map(str::to_owned))
    };
    has_lost_its_user(channel.id(), &msp_ids(channel), &msp_ids(&main))
}

/// A circle needs both of its members. A home channel needs only its hospital, because a witness can be replaced.
fn has_lost_its_user(channel: &str, members: &[String], main_members: &[String]) -> bool {
    match home::parent(channel) {
        Some(main) => !main_members.iter().any(|member| home::name(main, member) == channel),
        None => members.iter().any(|member| !main_members.contains(member)),
    }
}
