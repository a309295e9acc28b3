//! Whom to ask for endorsements: groups of peers, and how many of which group are enough.

use std::{collections::BTreeMap, sync::Arc};

use carecord_proto::{
    common::{MspPrincipal, SignaturePolicy, signature_policy},
    discovery::{ChaincodeQuery, ChaincodeQueryResult, EndorsementDescriptor, Layout, Peers},
    protos::{ChaincodeCall, ChaincodeInterest},
};

use super::{Refused, members::serving};
use crate::{channel::Channel, gateway::ways, membership::Member, peer::Peer};

/// How many chaincodes, collections and rules of key policies one query may name: each may multiply the ways to agree.
const MAX_NAMED: usize = 256;

/// A descriptor for each interest; if one cannot be had, none.
pub(super) async fn answer(
    peer: &Arc<Peer>,
    channel: &Arc<Channel>,
    asked: ChaincodeQuery,
) -> Result<ChaincodeQueryResult, Refused> {
    check(&asked.interests)?;
    let members = peer.membership().of(peer, channel).await;
    let channel = Arc::clone(channel);
    // Many organisations have very many ways to agree.
    let planned = tokio::task::spawn_blocking(move || {
        let described = asked.interests.iter().map(|interest| {
            descriptor(&channel, &members, interest).map_err(|cause| {
                let text = format!("failed constructing descriptor for {}", shown(interest));
                Refused::because(text, cause)
            })
        });
        described.collect::<Result<Vec<_>, _>>()
    });
    let content = planned.await.map_err(|error| Refused::new(error.to_string()))??;
    Ok(ChaincodeQueryResult { content })
}

fn check(interests: &[ChaincodeInterest]) -> Result<(), Refused> {
    let calls = || interests.iter().flat_map(|interest| &interest.chaincodes);
    let named = |call: &ChaincodeCall| {
        let rules = call.key_policies.iter().filter_map(|policy| policy.rule.as_ref()).map(rules);
        1 + call.collection_names.len() + rules.sum::<usize>()
    };
    let count: usize = calls().map(named).sum();
    let text = if interests.is_empty() {
        "chaincode query must have at least one chaincode interest".to_owned()
    } else if interests.iter().any(|interest| interest.chaincodes.is_empty()) {
        "chaincode interest must contain at least one chaincode".to_owned()
    } else if calls().any(|call| call.name.is_empty()) {
        "chaincode name in interest cannot be empty".to_owned()
    } else if count > MAX_NAMED {
        format!(
            "a chaincode query may name {MAX_NAMED} chaincodes, collections and rules of keys, not {count}"
        )
    } else {
        return Ok(());
    };
    Err(Refused::new(text))
}

fn rules(rule: &SignaturePolicy) -> usize {
    match &rule.r#type {
        Some(signature_policy::Type::NOutOf(gate)) => {
            1 + gate.rules.iter().map(rules).sum::<usize>()
        }
        _ => 1,
    }
}

fn descriptor(
    channel: &Channel,
    members: &[Member],
    interest: &ChaincodeInterest,
) -> Result<EndorsementDescriptor, String> {
    let serving = serving(channel, members, interest)?;
    let size = |group: &str| positions(group).count();
    let ways = ways(channel, &channel.bundle(), interest, &|it| group(&serving, it), &size)?;
    if ways.is_empty() {
        return Err("no peer combination can satisfy the endorsement policy".to_owned());
    }
    let mut groups: BTreeMap<&String, String> = BTreeMap::new();
    for group in ways.iter().flat_map(|way| way.keys()) {
        let next = format!("G{}", groups.len());
        groups.entry(group).or_insert(next);
    }
    let layouts = ways.iter().map(|way| {
        let quantities = way.iter().map(|(group, wanted)| {
            (groups[group].clone(), u32::try_from(*wanted).unwrap_or(u32::MAX))
        });
        Layout { quantities_by_group: quantities.collect() }
    });
    let endorsers = groups.iter().map(|(group, name)| {
        let peers = positions(group).map(|at| serving[at].introduction.clone());
        (name.clone(), Peers { peers: peers.collect() })
    });
    Ok(EndorsementDescriptor {
        chaincode: interest.chaincodes[0].name.clone(),
        layouts: layouts.collect(),
        endorsers_by_groups: endorsers.collect(),
    })
}

/// The peers that can sign for a principal, by their positions; two principals with the same peers are one group, so that
/// one endorsement can serve both.
fn group(serving: &[&Member], principal: &MspPrincipal) -> Option<String> {
    let can_sign = |at: &usize| serving[*at].identity.satisfies(principal).is_ok();
    let positions: Vec<String> =
        (0..serving.len()).filter(can_sign).map(|at| at.to_string()).collect();
    (!positions.is_empty()).then(|| positions.join(" "))
}

fn positions(group: &str) -> impl Iterator<Item = usize> {
    group.split(' ').filter_map(|at| at.parse().ok())
}

/// An interest as Fabric's errors show it; policies of keys are left out.
fn shown(interest: &ChaincodeInterest) -> String {
    let flag = |name: &str, is_set| if is_set { format!(" {name}:true") } else { String::new() };
    let call = |call: &ChaincodeCall| {
        let collections = call.collection_names.iter();
        let collections: String =
            collections.map(|name| format!(" collection_names:{name:?}")).collect();
        format!(
            "chaincodes:{{name:{:?}{collections}{}{}{}}}",
            call.name,
            flag("no_private_reads", call.no_private_reads),
            flag("no_public_writes", call.no_public_writes),
            flag("disregard_namespace_policy", call.disregard_namespace_policy),
        )
    };
    interest.chaincodes.iter().map(call).collect::<Vec<_>>().join(" ")
}
