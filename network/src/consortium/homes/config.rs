//! A home channel's members and policies, as they follow from the main channel's configuration and the three holders (decision 74).
//!
//! Any two holders change most of it. Whatever would let two witnesses sign in the hospital's name needs the hospital.

use std::collections::BTreeMap;

use bytes::Bytes;
use carecord_channel::acl::{GATEWAY_COMMIT_STATUS, WRITERS};
use carecord_channel::genesis::signature;
use carecord_channel::{Bundle, HOLDERS};
use carecord_health::homes::Home;
use carecord_proto::common::{ConfigGroup, ConfigPolicy, ConfigValue};
use carecord_proto::protos::{AcLs, ApiResource};
use prost::Message;

use crate::admin::configuring::compute_update;
use crate::admin::configuring::organisation::{
    APPLICATION, MEMBERS as WITH_HOSPITAL, ORDERER, msp_id,
};
use crate::codes::Code;
use crate::error::{Failure, Outcome};

const MSP: &str = "MSP";
const ANCHORS: &str = "AnchorPeers";
const READERS: &str = "Readers";

/// Organisations' groups by name.
type Members = BTreeMap<String, ConfigGroup>;

/// What a home channel's configuration follows from.
pub(crate) struct Wanted {
    members: Members,
    /// MSP ids, the hospital's first.
    holders: [String; 3],
}

impl Wanted {
    pub(crate) fn new(main: &Bundle, holders: impl Iterator<Item = String>) -> Outcome<Self> {
        let mut holders = <[String; 3]>::try_from(Vec::from_iter(holders))
            .map_err(|_| Failure::new(Code::Genesis, "a home channel has exactly three holders"))?;
        holders[1..].sort();
        let mut root = main.config().channel_group.clone().unwrap_or_default();
        Ok(Self { members: root.groups.remove(APPLICATION).unwrap_or_default().groups, holders })
    }

    pub(super) fn of(main: &Bundle, home: &Home) -> Outcome<Self> {
        Self::new(main, home.holders().map(ToString::to_string))
    }

    /// The names of the holders that are members of the main channel, the hospital first.
    pub(super) fn holder_names(&self) -> Vec<String> {
        self.holders.iter().filter_map(|it| self.name_of(it)).collect()
    }

    /// Turns the first configuration of a channel of the three holders into that of a home channel.
    pub(crate) fn shape(&self, root: &mut ConfigGroup) -> Outcome<()> {
        let values = &mut section(root, APPLICATION).values;
        let stored = values.remove("ACLs").unwrap_or_default().value;
        let mut acls = AcLs::decode(stored).map_err(|it| Failure::new(Code::Genesis, it))?;
        let writers = ApiResource { policy_ref: WRITERS.to_owned() };
        acls.acls.insert(GATEWAY_COMMIT_STATUS.to_owned(), writers);
        values.insert("ACLs".to_owned(), value(acls.encode_to_vec().into(), WITH_HOSPITAL));
        self.apply_all(root)
    }

    /// The updates that `home` lacks: the whole one, and then the part that needs no hospital.
    pub(super) fn updates(&self, home: &Bundle) -> Outcome<Vec<Bytes>> {
        let mut updates = Vec::new();
        if self.name_of(&self.holders[0]).is_some() {
            updates.extend(update(home, |root| self.apply_all(root))?);
        }
        updates.extend(update(home, |root| self.apply_by_any_two(root))?);
        updates.dedup();
        Ok(updates)
    }

    fn name_of(&self, msp: &str) -> Option<String> {
        self.members.iter().find(|(_, it)| msp_id(it) == msp).map(|(name, _)| name.clone())
    }

    fn apply_all(&self, root: &mut ConfigGroup) -> Outcome<()> {
        let ([hospital, one, other], application) = (&self.holders, section(root, APPLICATION));
        let any_two =
            |role: &str| format!("OutOf(2, '{hospital}.{role}', '{one}.{role}', '{other}.{role}')");
        let with_hospital =
            |role: &str| format!("AND('{hospital}.{role}', OR('{one}.{role}', '{other}.{role}'))");
        for (name, rule) in [
            ("Endorsement", any_two("peer")),
            ("LifecycleEndorsement", with_hospital("peer")),
            ("Admins", with_hospital("admin")),
            (HOLDERS.rsplit('/').next().unwrap_or_default(), any_two("admin")),
        ] {
            application.policies.insert(name.to_owned(), policy(&rule, WITH_HOSPITAL)?);
        }
        // A name cannot change its MSP id in one update. It is removed now, and the next update adds it again.
        let present = std::mem::replace(&mut application.groups, self.members.clone());
        let groups = &mut application.groups;
        groups.retain(|name, it| present.get(name).is_none_or(|old| msp_id(old) == msp_id(it)));
        groups.values_mut().for_each(|it| govern(it, WITH_HOSPITAL));
        self.apply_by_any_two(root)
    }

    fn apply_by_any_two(&self, root: &mut ConfigGroup) -> Outcome<()> {
        for (name, group) in &mut section(root, APPLICATION).groups {
            let id = msp_id(group);
            let on_main = self.members.get(name).filter(|it| msp_id(it) == id);
            if id == self.holders[0] {
                set_hospitals_access(group, on_main)?;
                continue;
            }
            *group = on_main.unwrap_or(group).clone();
            if on_main.is_none() || !self.holders.contains(&id) {
                // A visitor reads no blocks. It has no anchor peer, to which holders would send proposals and records.
                group.values.retain(|name, _| name == MSP);
                group.policies.retain(|name, _| name == "Writers");
            }
            govern(group, HOLDERS);
        }
        copy_msps_to_orderers(root);
        Ok(())
    }
}

/// The witnesses cannot delete a hospital that has left the main channel, but they stop sending it anything.
fn set_hospitals_access(group: &mut ConfigGroup, on_main: Option<&ConfigGroup>) -> Outcome<()> {
    let anchors = on_main.and_then(|it| it.values.get(ANCHORS)).cloned().unwrap_or_default();
    group.values.insert(ANCHORS.to_owned(), value(anchors.value, HOLDERS));
    // Nobody satisfies two out of one.
    let mut readers = policy(&format!("OutOf(2, '{}.admin')", msp_id(group)), HOLDERS)?;
    if let Some(on_main) = on_main.and_then(|it| it.policies.get(READERS)) {
        readers.policy.clone_from(&on_main.policy);
    }
    group.policies.insert(READERS.to_owned(), readers);
    Ok(())
}

/// An organisation that also orders must have the same MSP in both sections.
fn copy_msps_to_orderers(root: &mut ConfigGroup) {
    let members = section(root, APPLICATION).groups.values();
    let msps = members.filter_map(|it| Some((msp_id(it), it.values.get(MSP)?.value.clone())));
    let msps = BTreeMap::from_iter(msps);
    for group in section(root, ORDERER).groups.values_mut() {
        if let Some((msp, own)) = msps.get(&msp_id(group)).zip(group.values.get_mut(MSP)) {
            own.value.clone_from(msp);
        }
    }
}

/// Puts a group and everything in it under one modification policy, as a new group.
pub(super) fn govern(group: &mut ConfigGroup, policy: &str) {
    (group.version, group.mod_policy) = (0, policy.to_owned());
    for it in group.values.values_mut() {
        (it.version, it.mod_policy) = (0, policy.to_owned());
    }
    for it in group.policies.values_mut() {
        (it.version, it.mod_policy) = (0, policy.to_owned());
    }
    group.groups.values_mut().for_each(|it| govern(it, policy));
}

/// The update that `edit` leads to, if it changes anything.
pub(super) fn update(
    home: &Bundle,
    edit: impl FnOnce(&mut ConfigGroup) -> Outcome<()>,
) -> Outcome<Option<Bytes>> {
    let mut next = home.config().clone();
    edit(next.channel_group.get_or_insert_default())?;
    Ok(compute_update(home.channel_id(), home.config(), &next).ok())
}

pub(super) fn section<'a>(root: &'a mut ConfigGroup, name: &str) -> &'a mut ConfigGroup {
    root.groups.entry(name.to_owned()).or_default()
}

fn value(value: Bytes, mod_policy: &str) -> ConfigValue {
    ConfigValue { version: 0, value, mod_policy: mod_policy.to_owned() }
}

fn policy(rule: &str, mod_policy: &str) -> Outcome<ConfigPolicy> {
    let policy = signature(rule).map_err(|error| Failure::new(Code::Genesis, error))?;
    Ok(ConfigPolicy { version: 0, policy: Some(policy), mod_policy: mod_policy.to_owned() })
}
