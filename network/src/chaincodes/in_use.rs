//! The packages that run a committed definition. Each organisation can have its own.

use std::collections::BTreeMap;

use super::calls;
use crate::error::Outcome;
use crate::session::Session;
use crate::state::ChannelEntry;

/// A package, and the version of the definition that it runs.
pub(crate) struct InUse {
    pub(crate) package_id: String,
    pub(crate) version: String,
}

/// What runs chaincode `name`, by local organisation. Empty unless each of them runs a package.
pub(crate) async fn packages_in_use(
    session: &Session,
    channel: &ChannelEntry,
    name: &str,
) -> Outcome<BTreeMap<String, InUse>> {
    let (prefix, mut found) = (format!("{}/{name}:", channel.name), BTreeMap::new());
    let peers = Vec::from_iter(session.file().peers_on(channel).filter(|peer| peer.is_here()));
    for peer in &peers {
        let admin = session.file().admin(&peer.organisation)?;
        for package in calls::installed(session, peer, admin).await? {
            if let Some(version) = package.runs.iter().find_map(|it| it.strip_prefix(&prefix)) {
                let used = InUse { package_id: package.package_id, version: version.to_owned() };
                found.insert(peer.organisation.clone(), used);
            }
        }
    }
    if peers.iter().any(|peer| !found.contains_key(&peer.organisation)) {
        found.clear();
    }
    Ok(found)
}
