//! Consenters and where orderers are reached: two places of a configuration that are kept in step.

use carecord_channel::Bundle;
use carecord_channel::genesis::OrganizationSpec;
use carecord_proto::common::{Block, ConfigGroup, ConfigValue, OrdererAddresses};
use carecord_proto::etcdraft::{ConfigMetadata, Consenter};
use carecord_proto::msp::MspConfig;
use carecord_proto::orderer::ConsensusType;
use prost::Message;

use super::organisation::{APPLICATION, ORDERER};
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::{NetworkFile, NodeEntry, read_credential};

const CONSENSUS_TYPE: &str = "ConsensusType";
const ENDPOINTS: &str = "Endpoints";
const ADMINS: &str = "Admins";
/// Addresses of all organisations together, on channels below V3_0.
const GLOBAL: &str = "OrdererAddresses";

/// A node as a consenter: where the others reach it, and its TLS certificate.
pub fn consenter(node: &NodeEntry) -> Outcome<Consenter> {
    let (host, port) = node
        .consenter_address()
        .rsplit_once(':')
        .filter(|_| node.role == "orderer")
        .and_then(|(host, port)| Some((host, port.parse().ok()?)))
        .ok_or_else(|| Failure::new(Code::Argument, "the node is not an orderer").at(&node.name))?;
    let config = crate::base::node_config::NodeConfig::load(&node.config_file)?;
    let certificate: bytes::Bytes = read_credential(&config.tls.certificate)?.into();
    Ok(Consenter {
        host: host.to_owned(),
        port,
        client_tls_cert: certificate.clone(),
        server_tls_cert: certificate,
    })
}

/// Adds `node` to the consenters, and its address to those of its organisation.
pub fn add(root: &mut ConfigGroup, file: &NetworkFile, node: &NodeEntry) -> Outcome<()> {
    let organisation = file.organisation(&node.organisation)?;
    if file.is_host() {
        let_order(root, &organisation.name, &organisation.msp_id)?;
    }
    list(root, &organisation.name, &node.address, consenter(node)?).map_err(|it| it.at(&node.name))
}

/// Adds a consenter of an ordering organisation, and the address at which clients reach it.
pub(crate) fn list(
    root: &mut ConfigGroup,
    organisation: &str,
    address: &str,
    new: Consenter,
) -> Outcome<()> {
    edit(root, |consenters| {
        if consenters.iter().any(|other| (&other.host, other.port) == (&new.host, new.port)) {
            return Err(Failure::new(Code::ConfigMember, "the orderer is already a consenter"));
        }
        consenters.push(new);
        Ok(())
    })?;
    addresses(root, organisation, |list| {
        if !list.iter().any(|it| it == address) {
            list.push(address.to_owned());
        }
    })
}

/// Whether the configuration in `block` names `node` among the consenters.
pub fn names(block: &Block, node: &NodeEntry) -> bool {
    let Ok(bundle) = Bundle::from_block(block) else { return false };
    let raft = bundle.orderer().and_then(|orderer| orderer.raft());
    let is =
        |other: &Consenter| node.consenter_address() == format!("{}:{}", other.host, other.port);
    raft.is_some_and(|raft| raft.consenters.iter().any(is))
}

/// Takes `node` from the consenters, and its address from those of its organisation.
pub fn remove(root: &mut ConfigGroup, file: &NetworkFile, node: &NodeEntry) -> Outcome<()> {
    edit(root, |consenters| {
        let before = consenters.len();
        consenters
            .retain(|other| format!("{}:{}", other.host, other.port) != node.consenter_address());
        match consenters.len() {
            after if after < before => Ok(()),
            _ => Err(Failure::new(
                Code::ConfigMember,
                "the orderer is not a consenter of the channel",
            )
            .at(&node.name)
            .hint("`carecord orderer list` shows the consenters")),
        }
    })?;
    let organisation = file.organisation(&node.organisation)?;
    addresses(root, &organisation.name, |list| list.retain(|other| *other != node.address))?;
    // Its addresses are an organisation's own matter, but whether it orders at all is the others'.
    if let Some(section) = root.groups.get_mut(ORDERER).filter(|_| file.is_host()) {
        section
            .groups
            .retain(|_, it| it.values.get(ENDPOINTS).is_none_or(|it| !it.value.is_empty()));
    }
    Ok(())
}

/// Gives a member a place among those who order, with the MSP that it transacts with.
fn let_order(root: &mut ConfigGroup, name: &str, msp_id: &str) -> Outcome<()> {
    let msp = root.groups.get(APPLICATION).and_then(|it| it.groups.get(name)?.values.get("MSP"));
    let msp = msp.and_then(|msp| MspConfig::decode(msp.value.clone()).ok());
    let msp = msp.ok_or_else(|| {
        Failure::new(Code::ConfigMember, format!("{name} is not a member of the channel"))
    })?;
    let spec = OrganizationSpec::orderer(name, msp_id, msp, Vec::new());
    let group = spec.map_err(|error| Failure::new(Code::ConfigFile, error))?.group();
    root.groups
        .entry(ORDERER.to_owned())
        .or_default()
        .groups
        .entry(name.to_owned())
        .or_insert(group);
    Ok(())
}

/// Names another port wherever an orderer of `organisation` is reached at `from`.
pub(crate) fn readdress(
    root: &mut ConfigGroup,
    organisation: &str,
    (from, to): (&str, &str),
) -> Outcome<()> {
    edit(root, |consenters| {
        for it in consenters.iter_mut().filter(|it| format!("{}:{}", it.host, it.port) == from) {
            it.port = super::port_of(to)?.into();
        }
        Ok(())
    })?;
    addresses(root, organisation, |list| {
        list.iter_mut().filter(|it| *it == from).for_each(|it| to.clone_into(it));
    })
}

pub(crate) fn edit(
    root: &mut ConfigGroup,
    change: impl FnOnce(&mut Vec<Consenter>) -> Outcome<()>,
) -> Outcome<()> {
    let wrong =
        |error: prost::DecodeError| Failure::new(Code::ConfigFile, error).at(CONSENSUS_TYPE);
    let value = root
        .groups
        .get_mut(ORDERER)
        .and_then(|orderer| orderer.values.get_mut(CONSENSUS_TYPE))
        .ok_or_else(|| Failure::new(Code::ConfigFile, "the configuration has no consensus type"))?;
    let mut kind = ConsensusType::decode(value.value.clone()).map_err(wrong)?;
    let mut metadata = ConfigMetadata::decode(kind.metadata.clone()).map_err(wrong)?;
    change(&mut metadata.consenters)?;
    kind.metadata = metadata.encode_to_vec().into();
    value.value = kind.encode_to_vec().into();
    Ok(())
}

/// Changes the addresses of an organisation, and those of all where a channel has them.
fn addresses(
    root: &mut ConfigGroup,
    organisation: &str,
    change: impl Fn(&mut Vec<String>),
) -> Outcome<()> {
    let own = root.groups.get_mut(ORDERER).and_then(|orderer| orderer.groups.get_mut(organisation));
    let own = own.ok_or_else(|| {
        Failure::new(Code::ConfigMember, format!("{organisation} is not an ordering organisation of this channel"))
            .hint("an organisation that is new to the ordering service is added by `carecord channel config propose`")
    })?;
    let value = own
        .values
        .entry(ENDPOINTS.to_owned())
        .or_insert_with(|| ConfigValue { mod_policy: ADMINS.to_owned(), ..Default::default() });
    put(value, &change)?;
    match root.values.get_mut(GLOBAL) {
        Some(value) => put(value, &change),
        None => Ok(()),
    }
}

fn put(value: &mut ConfigValue, change: &impl Fn(&mut Vec<String>)) -> Outcome<()> {
    let mut list = OrdererAddresses::decode(value.value.clone())
        .map_err(|error| Failure::new(Code::ConfigFile, error).at(ENDPOINTS))?;
    change(&mut list.addresses);
    value.value = list.encode_to_vec().into();
    Ok(())
}
