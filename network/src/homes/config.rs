//! The configuration of a home channel: three holders read and endorse, and every member of the main channel writes.

use std::collections::BTreeMap;

use carecord_channel::Bundle;
use carecord_channel::acl::{GATEWAY_COMMIT_STATUS, WRITERS};
use carecord_channel::genesis::{ApplicationSpec, OrganizationSpec, signature};
use carecord_proto::common::ConfigGroup;

use crate::codes::Code;
use crate::configuring::organisation::{APPLICATION, msp_id};
use crate::error::{Failure, Outcome};

const ADMINS: &str = "/Channel/Application/Admins";
const MSP: &str = "MSP";

/// Organisations' groups by name.
pub(super) type Members = BTreeMap<String, ConfigGroup>;

/// Sets a home channel's policies. The organisations of `spec` are its holders, the hospital first.
pub(crate) fn set_policies(spec: &mut ApplicationSpec) -> Outcome<()> {
    let holders = Vec::from_iter(
        spec.organizations.iter().map(OrganizationSpec::group).map(|it| msp_id(&it)),
    );
    let [hospital, one, other] = &holders[..] else {
        return Err(Failure::new(Code::Genesis, "a home channel has exactly three holders"));
    };
    let with_hospital =
        |role: &str| format!("AND('{hospital}.{role}', OR('{one}.{role}', '{other}.{role}'))");
    for (name, rule) in [
        ("Endorsement", format!("OutOf(2, '{hospital}.peer', '{one}.peer', '{other}.peer')")),
        ("LifecycleEndorsement", with_hospital("peer")),
        ("Admins", with_hospital("admin")),
    ] {
        let policy = signature(&rule).map_err(|error| Failure::new(Code::Genesis, error))?;
        spec.policies.insert(name.to_owned(), policy);
    }
    spec.acls.insert(GATEWAY_COMMIT_STATUS.to_owned(), WRITERS.to_owned());
    Ok(())
}

/// Makes a home channel's members those of the main channel. The groups of remaining holders are left to their own administrators.
pub(crate) fn copy_members(root: &mut ConfigGroup, main: &Bundle, holders: &[String]) {
    let (wanted, present) =
        (members(main), &mut root.groups.entry(APPLICATION.to_owned()).or_default().groups);
    present.retain(|name, _| wanted.contains_key(name));
    for (name, on_main) in wanted.into_iter().filter(|(name, _)| !holders.contains(name)) {
        present.insert(name, visitor(on_main));
    }
}

pub(super) fn members(bundle: &Bundle) -> Members {
    let root = bundle.config().channel_group.as_ref();
    root.and_then(|it| it.groups.get(APPLICATION)).map(|it| it.groups.clone()).unwrap_or_default()
}

/// A visitor's group has its MSP and its Writers policy, but no Readers policy.
///
/// Only the holders can change it. Otherwise the visitor could add an anchor peer, to which the holders would send proposals and copies of records.
fn visitor(mut group: ConfigGroup) -> ConfigGroup {
    group.values.retain(|name, _| name == MSP);
    group.policies.retain(|name, _| name == "Writers");
    (group.version, group.mod_policy) = (0, ADMINS.to_owned());
    for value in group.values.values_mut() {
        (value.version, value.mod_policy) = (0, ADMINS.to_owned());
    }
    for policy in group.policies.values_mut() {
        (policy.version, policy.mod_policy) = (0, ADMINS.to_owned());
    }
    group
}
