//! Which organisations must endorse what a simulation has touched.

use std::sync::Arc;

use carecord_channel::{
    Bundle,
    policy::{self, Layout, Need, Policy, Search, from_application_policy},
};
use carecord_ledger::{Definition, definition::implicit_collection_msp_id};
use carecord_proto::{
    common::MspPrincipal,
    protos::{ChaincodeCall, ChaincodeInterest, collection_config},
};

use crate::channel::Channel;

/// How many alternatives are kept; the smallest are.
const MAX_LAYOUTS: usize = 256;
/// How many pairs of alternatives are joined for one policy; of more, the smallest are.
const MAX_JOINED: usize = 16_384;

/// What all policies need that `interest` brings in.
///
/// Mostly these are of one chaincode and its collections, looked at once and then known.
pub(super) fn need(channel: &Channel, interest: &ChaincodeInterest) -> Result<Arc<Need>, String> {
    let bundle = channel.bundle();
    let make = || {
        let (group, policies) =
            (members(channel, interest)?, policies(channel, &bundle, interest)?);
        let mut needs: Vec<Need> = policies.iter().map(|policy| Need::of(policy, &group)).collect();
        // Mostly the keys of a transaction have the same policy.
        needs.dedup();
        Ok::<_, String>(Need::all(needs))
    };
    if let [call] = &interest.chaincodes[..]
        && call.key_policies.is_empty()
        && let Some(deployed) = channel.definitions().known(&call.name)
    {
        return deployed.need(bundle.sequence(), call, make);
    }
    make().map(Into::into)
}

/// The same policies, for when every way that [`need`] lists has a peer that does not answer.
pub(super) fn search(channel: &Channel, interest: &ChaincodeInterest) -> Result<Search, String> {
    Ok(Search::new(&policies(channel, &channel.bundle(), interest)?, &members(channel, interest)?))
}

/// Nobody is planned with who is no member of a collection that is read: only members can.
fn members(
    channel: &Channel,
    interest: &ChaincodeInterest,
) -> Result<impl Fn(&MspPrincipal) -> Option<String>, String> {
    let mut read = Vec::new();
    for call in interest.chaincodes.iter().filter(|call| !call.no_private_reads) {
        for name in &call.collection_names {
            let found = channel.ledger().collection(&call.name, name);
            read.push(found.map_err(|error| error.to_string())?);
        }
    }
    let may_read = move |org: &str| {
        read.iter().all(|found| found.as_ref().is_some_and(|collection| collection.has_member(org)))
    };
    Ok(move |who: &MspPrincipal| policy::organisation(who).filter(|org| may_read(org)))
}

/// For discovery, a list of ways to satisfy the policies, with endorsers counted by `group`: who of them can sign for a principal.
///
/// `size` is the number of peers in a group.
pub(crate) fn ways(
    channel: &Channel,
    bundle: &Bundle,
    interest: &ChaincodeInterest,
    group: &dyn Fn(&MspPrincipal) -> Option<String>,
    size: &dyn Fn(&str) -> usize,
) -> Result<Vec<Layout>, String> {
    Ok(usable(&policies(channel, bundle, interest)?, group, size))
}

/// The listed ways that have enough peers. If all of them need one peer and the policies do not, a way without it is added.
fn usable(
    policies: &[Policy],
    group: &dyn Fn(&MspPrincipal) -> Option<String>,
    size: &dyn Fn(&str) -> usize,
) -> Vec<Layout> {
    let (mut ways, search) = (joined(policies, group), Search::new(policies, group));
    ways.retain(|way| way.iter().all(|(group, wanted)| size(group) >= *wanted));
    let groups = search.groups();
    for short in std::iter::once(None).chain(groups.iter().copied().map(Some)) {
        let left = |group: &str| size(group).saturating_sub(usize::from(short == Some(group)));
        if ways.iter().any(|way| way.iter().all(|(group, wanted)| left(group) >= *wanted)) {
            continue;
        }
        let signers =
            Vec::from_iter(groups.iter().flat_map(|it| std::iter::repeat_n(*it, left(it))));
        let mut way = Layout::new();
        for at in search.choose(&signers).unwrap_or_default() {
            *way.entry(signers[at].to_owned()).or_default() += 1;
        }
        ways.extend((!way.is_empty()).then_some(way));
    }
    ways
}

fn policies(
    channel: &Channel,
    bundle: &Bundle,
    interest: &ChaincodeInterest,
) -> Result<Vec<Policy>, String> {
    let mut policies = Vec::new();
    for call in &interest.chaincodes {
        policies_of(channel, bundle, call, &mut policies)?;
    }
    Ok(policies)
}

/// What Fabric says of a chaincode that the channel has not defined, or of any on a channel that does not exist.
pub(crate) fn no_metadata(chaincode: &str, channel: &str) -> String {
    format!("No metadata was found for chaincode {chaincode} in channel {channel}")
}

fn policies_of(
    channel: &Channel,
    bundle: &Bundle,
    call: &ChaincodeCall,
    policies: &mut Vec<Policy>,
) -> Result<(), String> {
    for key_policy in &call.key_policies {
        policies.push(Policy::signature(key_policy.clone()).map_err(|error| error.to_string())?);
    }
    if call.name == "_lifecycle" {
        policies.push((*bundle.lifecycle_endorsement()).clone());
        return Ok(());
    }
    let definition = channel
        .ledger()
        .definition(&call.name)
        .map_err(|error| error.to_string())?
        .ok_or_else(|| no_metadata(&call.name, channel.id()))?;
    let chaincode = || policy_from(bundle, &definition.policy);
    if call.collection_names.is_empty() {
        if !call.disregard_namespace_policy {
            policies.push(chaincode()?);
        }
        return Ok(());
    }
    for collection in &call.collection_names {
        policies.push(match collection_policy(bundle, &definition, collection)? {
            Some(policy) => policy,
            None => chaincode()?,
        });
    }
    Ok(())
}

fn collection_policy(
    bundle: &Bundle,
    definition: &Definition,
    collection: &str,
) -> Result<Option<Policy>, String> {
    if let Some(msp_id) = implicit_collection_msp_id(collection) {
        let policy = bundle.implicit_collection_endorsement(msp_id);
        return Ok(policy.map(|policy| (*policy).clone()));
    }
    let found = definition.collections.config.iter().find_map(|config| match &config.payload {
        Some(collection_config::Payload::StaticCollectionConfig(found))
            if found.name == collection =>
        {
            found.endorsement_policy.as_ref()
        }
        _ => None,
    });
    let Some(found) = found else { return Ok(None) };
    policy_from(bundle, &prost::Message::encode_to_vec(found)).map(Some)
}

fn policy_from(bundle: &Bundle, bytes: &[u8]) -> Result<Policy, String> {
    let policy = from_application_policy(bytes, bundle).map_err(|error| error.to_string())?;
    Ok((*policy).clone())
}

/// The layouts that satisfy every policy: of each organisation as many as any one policy wants.
fn joined(policies: &[Policy], group: &dyn Fn(&MspPrincipal) -> Option<String>) -> Vec<Layout> {
    let mut all = vec![Layout::new()];
    let mut seen: Vec<Vec<Layout>> = Vec::new();
    for one in policies {
        let ways = policy::layouts_by(one, group);
        // Mostly several chaincodes have the channel's own policy.
        if seen.contains(&ways) {
            continue;
        }
        let share = MAX_JOINED / all.len().max(1);
        let mut next: Vec<Layout> = Vec::new();
        for before in &all {
            for way in ways.iter().take(share) {
                let mut layout = before.clone();
                for (msp_id, count) in way {
                    let wanted = layout.entry(msp_id.clone()).or_default();
                    *wanted = (*wanted).max(*count);
                }
                next.push(layout);
            }
        }
        next.sort_by_key(|layout| (layout.values().sum::<usize>(), layout.clone()));
        next.dedup();
        next.truncate(MAX_LAYOUTS);
        all = next;
        seen.push(ways);
    }
    all.retain(|layout| !layout.is_empty());
    all
}

#[cfg(test)]
mod tests {
    use carecord_channel::policy::dsl;

    use super::*;

    fn read(text: &str) -> Policy {
        Policy::signature(dsl::parse(text).expect("a policy")).expect("it compiles")
    }

    fn check(policies: &[&str], expected: &[&[(&str, usize)]]) {
        let policies: Vec<_> = policies.iter().map(|text| read(text)).collect();
        let expected: Vec<Layout> = expected
            .iter()
            .map(|layout| layout.iter().map(|(org, n)| ((*org).to_owned(), *n)).collect())
            .collect();
        assert_eq!(joined(&policies, &policy::organisation), expected);
    }

    #[test]
    fn one_policy_gives_its_own_ways() {
        check(&["AND('A.peer','B.peer')"], &[&[("A", 1), ("B", 1)]]);
        check(&["OR('A.peer','B.peer')"], &[&[("A", 1)], &[("B", 1)]]);
    }

    #[test]
    fn one_endorsement_serves_every_policy() {
        check(&["OR('A.peer','B.peer')", "AND('A.peer','B.peer')"], &[&[("A", 1), ("B", 1)]]);
        check(
            &["OR('A.peer','B.peer')", "OR('B.peer','C.peer')"],
            &[&[("B", 1)], &[("A", 1), ("B", 1)], &[("A", 1), ("C", 1)], &[("B", 1), ("C", 1)]],
        );
    }

    #[test]
    fn a_list_that_is_cut_has_a_way_without_each_peer() {
        let names = Vec::from_iter(('A'..='N').map(|org| format!("'{org}.peer'"))).join(",");
        let policies = [read(&format!("OutOf(4, {names})"))];
        assert!(joined(&policies, &policy::organisation).iter().all(|way| way.contains_key("A")));
        let ways = usable(&policies, &policy::organisation, &|_| 1);
        assert!(ways.iter().all(|way| way.len() == 4));
        assert!(('A'..='N').all(|org| ways.iter().any(|way| !way.contains_key(&org.to_string()))));
    }

    #[test]
    fn nothing_to_satisfy_gives_no_way() {
        check(&[], &[]);
    }
}
