//! A patient of a home channel answers a study twice: at home for the grant, and then on the main channel for place and reward.
//!
//! The first call can be repeated. In this order nobody is paid before consenting, or listed as withdrawn while the grant holds.

use carecord_chaincode::{Context, ContractError};

use super::{Party, studies, tag};
use crate::{
    consent::{self, Grantee, NewGrant, lookup},
    home,
    homes::placement,
    ids::Id,
    model::Subject,
    vocabulary::{Effect, Role},
};

/// The part of a patient's answer that this channel records.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Part {
    Grant,
    Place,
    Both,
}

/// The second call has the prefix `main:`. Without it, routing has refused the call already.
pub(super) fn part(context: &mut Context<'_>, patient: &Id) -> Result<Part, ContractError> {
    if home::parent(context.channel_id()).is_some() {
        return Ok(Part::Grant);
    }
    Ok(if placement::home_of(context, patient)?.is_some() { Part::Place } else { Part::Both })
}

/// Leaves `wanted` as the patient's only permit for a study. An interrupted acceptance may have left another.
pub(super) fn set_grant(
    context: &mut Context<'_>,
    patient: &Subject,
    party: &Party,
    mut wanted: Option<NewGrant>,
) -> Result<(), ContractError> {
    let sponsor = studies::find(context, &party.study)?.ok_or_else(studies::absent)?.sponsor;
    let grantee = Grantee::Role { role: Role::Researcher, org: sponsor }.tag();
    for grant in lookup::grants_to(context, &patient.id, &grantee)? {
        let is_live = grant.effect == Effect::Permit && grant.revoked.is_none();
        let is_for_study =
            party.grant.as_ref() == Some(&grant.id) || grant.scope.tags == [tag(&party.study)];
        if is_live && is_for_study && wanted.take_if(|it| it.id == grant.id).is_none() {
            consent::end(context, patient, &grant.id)?;
        }
    }
    wanted.map_or(Ok(()), |grant| consent::give(context, patient, grant).map(drop))
}
