//! Finds a host's certificates and keys, and checks them against its channels.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use carecord_ca::layout::OrganisationFolder;
use carecord_channel::Bundle;
use carecord_comm::TlsIdentity;

use super::authorities::Authorities;
use super::identity::{Identity, KeyPair, public_key};
use super::plan::HostPlan;
use super::source::Source;
use super::{Host, channels, failure, files};
use crate::base::certificates::Certificate;
use crate::clock::now_unix_s;
use crate::error::Outcome;
use crate::host::bringup::tree_of;
use crate::state::host::{address_of, host_of, orderers};

pub(super) struct Credentials {
    pub(super) domain: String,
    /// Where they are written.
    pub(super) folder: OrganisationFolder,
    pub(super) authorities: Authorities,
    /// In the order of the host's nodes.
    pub(super) nodes: Vec<NodeCredentials>,
    pub(super) users: BTreeMap<String, Identity>,
    /// Why other users are not imported.
    pub(super) skipped_users: Vec<String>,
}

pub(super) struct NodeCredentials {
    pub(super) identity: Identity,
    pub(super) tls: KeyPair,
    /// The address of the consenter that has this TLS key.
    pub(super) consenter: Option<String>,
}

impl Credentials {
    pub(super) fn read(host: &Host) -> Outcome<Self> {
        let plan = &host.plan;
        let refused = |cause: &str| failure::plan(cause).at(&plan.msp_id);
        let domain = plan.domain.as_deref().or_else(|| plan.crypto.as_deref().map(files::name));
        let domain =
            domain.ok_or_else(|| refused("the host needs `crypto` or `domain`"))?.to_owned();
        let folder =
            OrganisationFolder::new(&host.dir.organizations(), tree_of(plan.role()), &domain);
        let folder = folder.map_err(failure::plan)?;
        let chain = channels::longest(std::slice::from_ref(host)).into_values().next();
        let bundle = chain.ok_or_else(|| refused("the host has no channel"))?.bundle()?;
        let authorities = Authorities::read(plan, &domain, &bundle)?;
        let (nodes, users, skipped_users) = Default::default();
        let mut all = Self { domain, folder, authorities, nodes, users, skipped_users };
        for node in &host.nodes {
            all.nodes.push(all.read_node(plan, node, &bundle)?);
        }
        all.add_users(plan, &bundle)?;
        if !all.users.values().any(|user| user.is_admin) {
            let causes =
                [&["the host has no usable administrator".to_owned()], &all.skipped_users[..]]
                    .concat();
            return Err(refused(&causes.join("\n  "))
                .hint("name one in the plan: users = { Admin = \"MSP_DIRECTORY\" }"));
        }
        Ok(all)
    }

    fn add_users(&mut self, plan: &HostPlan, bundle: &Bundle) -> Outcome<()> {
        for (name, msp) in &plan.users {
            self.add_user(name, Identity::read(msp, &plan.msp_id, bundle)?)?;
        }
        let Some(crypto) = &plan.crypto else { return Ok(()) };
        for dir in files::list(&crypto.join("users"))? {
            let name = files::name(&dir).split('@').next().unwrap_or_default();
            let identity = Identity::read(&dir.join("msp"), &plan.msp_id, bundle);
            if let Err(failure) = identity.and_then(|it| self.add_user(name, it)) {
                self.skipped_users.push(failure.placed_cause());
            }
        }
        Ok(())
    }

    fn add_user(&mut self, name: &str, identity: Identity) -> Outcome<()> {
        self.folder.user(name).map_err(failure::plan)?;
        if self.users.contains_key(name) {
            return Err(failure::plan(format!("another user has the name {name}")));
        }
        self.users.insert(name.to_owned(), identity);
        Ok(())
    }

    fn read_node(
        &self,
        host: &HostPlan,
        node: &Source,
        bundle: &Bundle,
    ) -> Outcome<NodeCredentials> {
        let plan = &node.plan;
        let member = self.folder.node(&plan.name).map_err(failure::plan)?;
        let home = format!("{}s/{}", node.role.word(), member.full_name());
        let path = |key: &str, given: &Option<PathBuf>, default: &str| {
            let found = host.crypto.as_ref().map(|dir| dir.join(&home).join(default));
            given.clone().or_else(|| found.filter(|it| it.exists())).ok_or_else(|| {
                failure::plan(format!("`{key}` is not set, and `crypto` has no {home}/{default}"))
                    .at(&node.label)
            })
        };
        let identity = Identity::read(&path("msp", &plan.msp, "msp")?, &host.msp_id, bundle)?;
        let certificate = path("tls_certificate", &plan.tls_certificate, "tls/server.crt")?;
        let tls = KeyPair::read(&certificate, &path("tls_key", &plan.tls_key, "tls/server.key")?)?;
        self.check_tls(&tls, server_name(&plan.address)).map_err(|cause| {
            failure::plan(format!("the TLS certificate cannot be used: {cause}"))
                .at(certificate.display())
        })?;
        Ok(NodeCredentials {
            identity,
            consenter: consenter(node, &self.authorities.name, &tls)?,
            tls,
        })
    }

    fn check_tls(&self, tls: &KeyPair, host: &str) -> Result<(), String> {
        let identity =
            TlsIdentity::from_pem(&tls.certificate, &tls.key).map_err(|it| it.to_string())?;
        identity
            .check(&self.authorities.tls_cas(), now_unix_s().unsigned_abs())
            .map_err(|it| it.to_string())?;
        let hosts =
            Certificate::of_der(&identity.leaf_der()).map(|it| it.hosts).unwrap_or_default();
        let wildcard = host.split_once('.').map(|(_, parent)| format!("*.{parent}"));
        if hosts.iter().any(|it| it.eq_ignore_ascii_case(host) || Some(it) == wildcard.as_ref()) {
            return Ok(());
        }
        Err(format!("it is for {}, but the node's address names {host}", hosts.join(", ")))
    }
}

/// The name that clients expect in the certificate of the node at `address`.
pub(super) fn server_name(address: &str) -> &str {
    host_of(address).trim_matches(['[', ']'])
}

/// Commands recognise a consenter by its endpoint. Without one, a renewal would not update the channel.
fn check_endpoint(node: &Source, organisation: &str, bundle: &Bundle) -> Outcome<()> {
    let (address, channel) = (node.plan.address.as_str(), bundle.channel_id());
    if orderers(bundle)
        .iter()
        .any(|(name, endpoint, _)| (*name, *endpoint) == (organisation, address))
    {
        return Ok(());
    }
    let cause = format!(
        "channel {channel} does not list {address} as the endpoint of a consenter of {organisation}"
    );
    Err(failure::plan(cause).at(&node.label).hint("correct `address`, or update the channel under Fabric. The endpoint and the consenter must have the same host name"))
}

/// A Carecord orderer has one TLS certificate and one cluster address.
fn consenter(node: &Source, organisation: &str, tls: &KeyPair) -> Outcome<Option<String>> {
    let (own, mut addresses) = (public_key(&tls.certificate), BTreeSet::new());
    for chain in &node.chains {
        let bundle = chain.bundle()?;
        let raft = bundle.orderer().and_then(|it| it.raft()).unwrap_or_default();
        for consenter in &raft.consenters {
            let address = address_of(consenter);
            match [&consenter.client_tls_cert, &consenter.server_tls_cert]
                .map(|it| public_key(it) == own)
            {
                [true, true] => {
                    check_endpoint(node, organisation, &bundle)?;
                    addresses.insert(address);
                }
                [false, false] if address != node.plan.address => {}
                _ => {
                    let cause = format!(
                        "channel {} lists another TLS certificate for the consenter {address}",
                        chain.channel
                    );
                    return Err(failure::plan(cause).at(&node.label).hint(
                        "check the node's `address` and `tls_certificate`. If its client and server certificates differ, update the channel under Fabric to use one for both",
                    ));
                }
            }
        }
    }
    if addresses.len() > 1 {
        let cause = "the orderer's channels list different consenter addresses for it. Under Fabric, update them to one";
        return Err(failure::unsupported(cause).at(&node.label));
    }
    Ok(addresses.pop_first())
}
