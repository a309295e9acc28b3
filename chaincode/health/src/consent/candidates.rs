//! Everyone whom a patient's grants may let read. The consent decision is then made for each of them.

use std::collections::{BTreeMap, BTreeSet};

use carecord_chaincode::{Context, ContractError};

use crate::{
    consent::{
        grant::{Grant, Grantee},
        groups,
    },
    ids::{Id, MspId},
    model::Subject,
    page, person,
    vocabulary::{Effect, Role, Verb},
};

pub(super) fn candidates(
    context: &mut Context<'_>,
    patient: &Id,
    grants: &[Grant],
) -> Result<BTreeMap<Id, Subject>, ContractError> {
    let lets_read = |it: &&Grant| it.effect == Effect::Permit && it.verbs.contains(&Verb::Read);
    let mut ids = BTreeSet::new();
    let mut includes_patients = BTreeMap::<&MspId, bool>::new();
    for grant in grants.iter().filter(lets_read) {
        match &grant.grantee {
            Grantee::Subject { subject } => ids.extend([subject.clone()]),
            Grantee::Group { group } => ids.extend(groups::members(context, patient, group)?),
            Grantee::Org { org } => _ = includes_patients.entry(org).or_default(),
            Grantee::Role { role, org } => {
                *includes_patients.entry(org).or_default() |= *role == Role::Patient;
            }
        }
    }
    for (org, with_patients) in includes_patients {
        ids.extend(members(context, org, with_patients)?);
    }
    let mut people = BTreeMap::new();
    for id in ids {
        people.extend(person::find(context, &id)?.map(|it| (id, it)));
    }
    Ok(people)
}

/// Nearly all members of a hospital are patients. The index has each member's role, so their entries need not be read.
fn members(
    context: &mut Context<'_>,
    org: &MspId,
    with_patients: bool,
) -> Result<Vec<Id>, ContractError> {
    let patient = format!("\"{}\"", Role::Patient.as_str());
    let is_wanted = |role: &[u8]| with_patients || role != patient.as_bytes();
    let listed = page::whole_where(context, "member", &[org.as_str()], is_wanted)?;
    Ok(listed.into_iter().flatten().filter_map(Id::new).collect())
}
