//! The checks of each channel across all nodes of the plan.

use std::collections::BTreeMap;

use carecord_channel::Bundle;
use carecord_proto::block;
use carecord_proto::common::{Block, ConfigGroup};
use carecord_proto::msp::MspConfig;
use prost::Message;

use super::Host;
use super::chain::{self, Chain};
use super::failure::{self, damaged};
use crate::base::topology::OrganisationRole as Role;
use crate::error::Outcome;

/// The type of an Idemix MSP.
const IDEMIX: i32 = 1;

/// The longest chain of each channel.
pub(super) fn longest(hosts: &[Host]) -> BTreeMap<&str, &Chain> {
    let mut chains = Vec::from_iter(hosts.iter().flat_map(Host::chains).map(|(_, chain)| chain));
    chains.sort_by_key(|chain| chain.height);
    chains.into_iter().map(|chain| (chain.channel.as_str(), chain)).collect()
}

/// Finds the earlier blocks for each peer that joined from a snapshot.
pub(super) fn complete_snapshots(hosts: &mut [Host]) -> Outcome<()> {
    let all = hosts.iter().flat_map(Host::chains).map(|(_, chain)| chain);
    let whole = Vec::from_iter(all.filter(|chain| chain.first() == 0).cloned());
    for node in hosts.iter_mut().flat_map(|host| &mut host.nodes) {
        for chain in node.chains.iter_mut().filter(|chain| chain.first() > 0) {
            let named = node.plan.earlier_blocks.as_ref().map(|dir| dir.join(&chain.channel));
            let named = named.map(|dir| Chain::scan(&dir, None)).transpose()?;
            let covers = |it: &&Chain| it.channel == chain.channel && it.height >= chain.first();
            let Some(earlier) = named.iter().chain(&whole).find(covers) else {
                let cause = format!(
                    "the peer joined channel {} from a snapshot, and no node in the plan has the blocks before block {}",
                    chain.channel,
                    chain.first()
                );
                return Err(failure::plan(cause).at(&node.label).hint(
                    "copy the channel's block files from an orderer or another peer to DIR/CHANNEL, and set the peer's `earlier_blocks` to DIR",
                ));
            };
            chain.prepend(earlier.clone());
        }
    }
    Ok(())
}

/// Fails unless Carecord can continue every channel.
pub(super) fn check(hosts: &[Host]) -> Outcome<()> {
    let longest = longest(hosts);
    let refusals = Vec::from_iter(longest.iter().filter_map(|(channel, chain)| {
        supported(chain)
            .err()
            .map(|reason| format!("channel {channel} cannot be imported: {reason}"))
    }));
    if !refusals.is_empty() {
        return Err(failure::unsupported(refusals.join("\n  ")));
    }
    for host in hosts {
        for (node, chain) in host.chains() {
            if chain.bundle()?.msps().msp(&host.plan.msp_id).is_none() {
                let cause =
                    format!("{} is not a member of channel {}", host.plan.msp_id, chain.channel);
                return Err(failure::plan(cause).at(&node.label));
            }
        }
    }
    longest.values().try_for_each(|chain| check_agreement(hosts, chain))
}

/// Every block is validated again, so every configuration that the channel ever had must be supported.
fn supported(chain: &Chain) -> Result<(), String> {
    let mut newest = None;
    for (number, block) in &chain.configs {
        newest = Some(
            supported_config(&chain.channel, block)
                .map_err(|it| format!("in block {number}, {it}"))?,
        );
    }
    match newest.as_ref().and_then(Bundle::orderer).and_then(|it| it.endpoints().next()) {
        Some(_) => Ok(()),
        None => Err("it has only global orderer addresses. Under Fabric, add `Endpoints` to each ordering organisation".to_owned()),
    }
}

fn supported_config(channel: &str, block: &Block) -> Result<Bundle, String> {
    let envelope = block::config_envelope(block).map_err(|error| error.to_string())?;
    let config = envelope.and_then(|it| it.config).unwrap_or_default();
    let root = config.channel_group.as_ref().ok_or("there is no configuration")?;
    if root.groups.contains_key("Consortiums") {
        return Err("it is configured as a system channel, which Carecord does not need".to_owned());
    }
    let mut organisations = root.groups.values().flat_map(|section| &section.groups);
    if let Some((name, _)) = organisations.find(|(_, group)| uses_idemix(group)) {
        return Err(format!("the organisation {name} uses Idemix"));
    }
    let bundle = Bundle::compile(channel, &config).map_err(|error| error.to_string())?;
    let consensus = bundle.orderer().map_or("missing", |it| it.consensus_type.as_str());
    if consensus != "etcdraft" {
        return Err(format!("the consensus type is {consensus}, and only etcdraft is supported"));
    }
    if !bundle.application().is_some_and(|it| it.capabilities.v2_0_validation()) {
        return Err("it lacks the application capability V2_0, so it uses the legacy chaincode lifecycle (lscc)".to_owned());
    }
    Bundle::from_block(block).map_err(|error| error.to_string())
}

fn uses_idemix(organisation: &ConfigGroup) -> bool {
    let msp =
        organisation.values.get("MSP").and_then(|it| MspConfig::decode(it.value.clone()).ok());
    msp.is_some_and(|msp| msp.r#type == IDEMIX)
}

/// Every node's chain must be a prefix of the longest, and the ordering service must have the longest.
fn check_agreement(hosts: &[Host], longest: &Chain) -> Outcome<()> {
    let all = hosts.iter().flat_map(Host::chains);
    let all = Vec::from_iter(all.filter(|(_, chain)| chain.channel == longest.channel));
    if all.iter().any(|(_, chain)| chain.tip != longest.tip) {
        longest.for_each(|found| {
            let number = block::number(&found);
            match all
                .iter()
                .find(|(_, it)| it.height == number + 1 && it.tip != chain::hash(&found))
            {
                Some((_, other)) => Err(damaged(
                    &other.dir,
                    format!("block {number} differs from the one in {}", longest.dir.display()),
                )),
                None => Ok(()),
            }
        })?;
    }
    let orderers = Vec::from_iter(all.iter().filter(|(node, _)| node.role == Role::Orderer));
    let raft = longest.bundle()?.orderer().and_then(|it| it.raft()).unwrap_or_default();
    if orderers.len() >= raft.consenters.len()
        && orderers.iter().all(|(_, it)| it.height < longest.height)
    {
        let cause = format!(
            "no orderer has this peer's block {}, so the orderers' data is out of date",
            longest.height - 1
        );
        return Err(damaged(&longest.dir, cause));
    }
    Ok(())
}
