//! The packages that run a committed definition. Each organisation can have its own.

use std::collections::BTreeMap;

use super::{calls, refuse_unknown};
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::session::Session;
use crate::state::{ChannelEntry, NodeEntry};

/// A package, and the version of the definition that it runs.
pub(crate) struct InUse {
    pub(crate) package_id: String,
    pub(crate) version: String,
}

/// The installed packages that run chaincode `name`, by local organisation.
pub(crate) async fn packages_in_use(
    session: &Session,
    channel: &ChannelEntry,
    name: &str,
) -> Outcome<BTreeMap<String, InUse>> {
    let mut found = BTreeMap::new();
    for peer in session.file().peers_on(channel).filter(|peer| peer.is_here()) {
        found.extend(
            package_on(session, peer, channel, name)
                .await?
                .map(|it| (peer.organisation.clone(), it)),
        );
    }
    Ok(found)
}

/// The installed package with which `peer` runs chaincode `name`.
pub(crate) async fn package_on(
    session: &Session,
    peer: &NodeEntry,
    channel: &ChannelEntry,
    name: &str,
) -> Outcome<Option<InUse>> {
    let (prefix, admin) =
        (format!("{}/{name}:", channel.name), session.file().admin(&peer.organisation)?);
    Ok(calls::installed(session, peer, admin).await?.into_iter().find_map(|package| {
        let version = package.runs.iter().find_map(|it| it.strip_prefix(&prefix))?.to_owned();
        Some(InUse { package_id: package.package_id, version })
    }))
}

/// Whether the channel runs the built-in chaincode under `name`. It does not if every approval names a package.
pub(crate) async fn means_built_in(
    session: &Session,
    peer: &NodeEntry,
    channel: &ChannelEntry,
    name: &str,
) -> Outcome<bool> {
    Ok(refuse_unknown(name).is_ok()
        && !are_all_packages(
            &calls::package_approvals(session, peer, &channel.name, name).await?.1,
        ))
}

fn are_all_packages(approvals: &BTreeMap<String, bool>) -> bool {
    !approvals.is_empty() && approvals.values().all(|names_package| *names_package)
}

/// The package ids that the local ones of `organisations` approve again if no package is given.
/// Fails where an approval without a package would put built-in chaincode in the place of the channel's own.
pub(crate) async fn kept_packages(
    session: &Session,
    channel: &ChannelEntry,
    name: &str,
    organisations: &[String],
) -> Outcome<BTreeMap<String, String>> {
    let mut kept = BTreeMap::new();
    for organisation in organisations {
        let mut peers = session.file().peers_on(channel);
        if let Some(peer) = peers.find(|it| it.is_here() && it.organisation == *organisation) {
            let id = Box::pin(kept_by(session, peer, channel, name)).await?;
            kept.extend(id.map(|id| (organisation.clone(), id)));
        }
    }
    Ok(kept)
}

async fn kept_by(
    session: &Session,
    peer: &NodeEntry,
    channel: &ChannelEntry,
    name: &str,
) -> Outcome<Option<String>> {
    if let Some(used) = package_on(session, peer, channel, name).await? {
        return Ok(Some(used.package_id));
    }
    let (sequence, approvals) =
        calls::package_approvals(session, peer, &channel.name, name).await?;
    if approvals.get(&peer.msp_id) == Some(&true) {
        return calls::approved_package(session, peer, &channel.name, name, sequence).await;
    }
    if refuse_unknown(name).is_ok() && are_all_packages(&approvals) {
        let cause = format!(
            "the channel runs {name} from a package, and {} has approved none",
            peer.organisation
        );
        return Err(Failure::new(Code::ChaincodePackage, cause).hint(format!(
            "nothing was approved. First run `carecord org adopt --package {name}=PATH` as its administrator"
        )));
    }
    Ok(None)
}
