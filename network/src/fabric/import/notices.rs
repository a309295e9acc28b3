//! What an import does not carry over, and what the operator has to do about it.

use super::chain::Chain;
use super::credentials::Credentials;
use super::source::Source;
use super::{Host, channels, files};
use crate::base::topology::OrganisationRole as Role;
use crate::error::Outcome;

const ALWAYS: [&str; 2] = [
    "A Fabric CA's database is not imported: registrations, secrets, affiliations and unpublished revocations stay there.",
    "core.yaml and orderer.yaml are not read: mutual TLS, address overrides, builders and plugins are not carried over.",
];

pub(super) fn of(hosts: &[Host]) -> Outcome<Vec<String>> {
    let (mut notices, longest) = (ALWAYS.map(str::to_owned).to_vec(), channels::longest(hosts));
    for host in hosts {
        notices.extend(host.credentials.iter().flat_map(|it| of_credentials(host, it)));
        for node in &host.nodes {
            notices.extend(of_node(node)?.iter().map(|it| format!("{}: {it}", node.label)));
        }
        for (node, chain) in host.chains() {
            let found = of_chain(node, chain, longest[chain.channel.as_str()])?;
            notices.extend(
                found.iter().map(|it| format!("{} on {}: {it}", node.label, chain.channel)),
            );
        }
    }
    Ok(notices)
}

fn of_credentials(host: &Host, credentials: &Credentials) -> Vec<String> {
    let (msp_id, skipped) = (&host.plan.msp_id, credentials.skipped_users.iter());
    let mut notices =
        Vec::from_iter(skipped.map(|why| format!("{msp_id}: a user is not imported: {why}")));
    if credentials.authorities.issuer.is_none() {
        notices.push(format!("{msp_id}: no root CA keys are imported, so Carecord cannot issue or renew certificates. Keep your CA, or set `ca_keys`."));
    }
    for (node, own) in host.nodes.iter().zip(&credentials.nodes) {
        if node.role == Role::Orderer && own.consenter.is_none() {
            notices.push(format!("{}: no consenter has its TLS certificate, so it will only follow. If it should vote, set `tls_certificate` and `tls_key`.", node.label));
        }
    }
    notices
}

fn of_node(node: &Source) -> Outcome<Vec<String>> {
    let data = &node.plan.data;
    let mut notices =
        Vec::from_iter(node.skipped.iter().map(|it| format!("channel {it} is left behind.")));
    if node.used_couchdb() {
        notices.push("CouchDB is not read. The state is rebuilt from the blocks, and only indexes in chaincode packages are carried over.".to_owned());
    }
    if !files::list(&data.join("chaincodes"))?.is_empty() {
        notices.push("packages of the legacy lifecycle (lscc) are not imported.".to_owned());
    }
    for path in &node.packages {
        if let Err(why) =
            carecord_peer::check_package(&files::read(path)?, &node.plan.chaincode_values)
        {
            let name = files::name(path);
            notices.push(format!("the package {name} will not run: {why}. If it needs `chaincode_values`, add them to the plan."));
        }
    }
    if !node.packages.is_empty() {
        notices.push("chaincode packages are copied, but images and builds are not. Source packages need `carecord chaincode builders enable`.".to_owned());
    }
    Ok(notices)
}

fn of_chain(node: &Source, chain: &Chain, longest: &Chain) -> Outcome<Vec<String>> {
    let (mut notices, bundle, address) = (Vec::new(), longest.bundle()?, &node.plan.address);
    if chain.is_torn {
        notices.push(format!("block {} was only partly written, and is ignored.", chain.height));
    }
    if chain.height < longest.height {
        notices.push(format!(
            "it has {} of {} blocks, and will fetch the rest.",
            chain.height, longest.height
        ));
    }
    if chain.first() > 0 {
        notices.push(format!(
            "it joined from a snapshot. The first {} blocks come from another node.",
            chain.first()
        ));
    }
    let organisations = bundle.application().into_iter().flat_map(|it| it.organizations.values());
    let mut anchors = organisations.flat_map(|it| &it.anchor_peers);
    if node.role == Role::Peer && !anchors.any(|it| format!("{}:{}", it.host, it.port) == *address)
    {
        notices.push(format!("{address} is not an anchor peer. Carecord has no gossip, so other peers will not ask it for endorsements or private data."));
    }
    let mut endpoints = bundle.orderer().into_iter().flat_map(|it| it.endpoints());
    if node.role == Role::Orderer && !endpoints.any(|(_, it)| it == address) {
        notices.push(format!(
            "{address} is not an orderer endpoint of the channel, so peers will not connect to it."
        ));
    }
    Ok(notices)
}
