//! What the main channel says about a circle's grants (decision 39).
//!
//! A circle needs both members to endorse. So that a patient can end access while the insurer's peer is down, she may do it on the
//! main channel. Every read of a permit in a circle therefore looks there for:
//!
//! * a revocation of that permit, or of the guardianship under which it was given;
//! * an ending of its grantee's access that the circle has not carried out yet.

use carecord_chaincode::{Context, ContractError};

use crate::{
    circle,
    consent::{
        grant::{Grant, GrantRef, Grantee},
        keys,
    },
    ids::Id,
    model::Subject,
    policy, state_keys, status,
    vocabulary::Effect,
};

/// That a patient ended a person's access.
#[derive(serde::Serialize, serde::Deserialize)]
pub(crate) struct AccessEnd {
    /// Tells this ending from earlier ones.
    pub(crate) id: Id,
    /// The denial that keeps the person out on that channel.
    pub(crate) denial: Id,
    /// When, seconds since 1970.
    pub(crate) at: i64,
}

/// Ends the circles' grant with this id, or all that were given there under the guardianship with this id.
pub(crate) fn revoke_in_circles(
    context: &mut Context<'_>,
    patient: &Subject,
    id: &Id,
) -> Result<(), ContractError> {
    let key = keys::revoked_in_circles(&patient.id, id);
    context.put(&key, &context.now())?;
    policy::protect(context, &patient.msp, &[key])
}

/// A stored grant as it counts now, with a revocation on the main channel or without the home organisation.
pub(crate) fn current(context: &mut Context<'_>, mut grant: Grant) -> Result<Grant, ContractError> {
    if grant.effect == Effect::Permit && grant.revoked.is_none() {
        grant.revoked = match circle::parent(context.channel_id()).is_some() {
            true => revoked(context, &grant)?,
            false => context.peek(&keys::revoked_without_home(&grant.id))?,
        };
    }
    Ok(grant)
}

/// The main channel's ending of a person's access, unless this circle has carried it out.
pub(crate) fn pending_end(
    context: &mut Context<'_>,
    patient: &Id,
    subject: &Id,
) -> Result<Option<AccessEnd>, ContractError> {
    Ok(end_on_parent(context, patient, subject)?.filter(|(_, is_seen)| !is_seen).map(|it| it.0))
}

/// The main channel's denial for an ending, if a later permit in this circle has lifted it here.
pub(crate) fn lifted_denial(
    context: &mut Context<'_>,
    patient: &Id,
    subject: &Id,
) -> Result<Option<Id>, ContractError> {
    Ok(end_on_parent(context, patient, subject)?
        .filter(|(_, is_seen)| *is_seen)
        .map(|it| it.0.denial))
}

/// The main channel's last ending of a person's access, and whether this circle has carried it out.
fn end_on_parent(
    context: &mut Context<'_>,
    patient: &Id,
    subject: &Id,
) -> Result<Option<(AccessEnd, bool)>, ContractError> {
    let end: Option<AccessEnd> =
        status::parent_value(context, &keys::access_end(patient, subject))?;
    let Some(end) = end else { return Ok(None) };
    let is_seen =
        context.get::<Id>(&keys::access_end_seen(patient, subject))?.as_ref() == Some(&end.id);
    Ok(Some((end, is_seen)))
}

fn revoked(context: &mut Context<'_>, grant: &Grant) -> Result<Option<i64>, ContractError> {
    if grant.revoked.is_some() {
        return Ok(grant.revoked);
    }
    if let Some(at) = revoked_on_parent(context, grant)? {
        return Ok(Some(at));
    }
    if let Grantee::Subject { subject } = &grant.grantee {
        if let Some(end) = pending_end(context, &grant.patient, subject)? {
            return Ok(Some(end.at));
        }
        if let Some(at) = guardianship_ended(context, grant, subject)? {
            return Ok(Some(at));
        }
    }
    match origin(context, grant)? {
        Some(origin) => revoked(context, &origin),
        None => Ok(None),
    }
}

/// When the main channel revoked a permit, or ended the guardianship under which it was given.
fn revoked_on_parent(
    context: &mut Context<'_>,
    grant: &Grant,
) -> Result<Option<i64>, ContractError> {
    let first = |parent: &mut Context<'_>| {
        parent.composite_range(keys::REVOKED_IN_CIRCLES, &[grant.patient.as_str()], 1)
    };
    if status::of_parent(context, first)?.is_none_or(|first| first.is_empty()) {
        return Ok(None);
    }
    let guardianship: Option<Id> = context.get(&keys::given_under(&grant.id))?;
    for id in std::iter::once(&grant.id).chain(&guardianship) {
        let key = keys::revoked_in_circles(&grant.patient, id);
        if let Some(at) = status::parent_value(context, &key)? {
            return Ok(Some(at));
        }
    }
    Ok(None)
}

/// Versions up to 0.2.0 needed a guardianship repeated in each circle. Its grant ends when the main channel's guardianship does.
fn guardianship_ended(
    context: &mut Context<'_>,
    grant: &Grant,
    guardian: &Id,
) -> Result<Option<i64>, ContractError> {
    #[derive(serde::Deserialize)]
    struct Guardianship {
        id: Id,
        ended: Option<i64>,
    }
    let key = state_keys::identity::guardian(&grant.patient, guardian);
    let ended = status::parent_value::<Guardianship>(context, &key)?.and_then(|it| it.ended);
    let is_its_grant =
        ended.is_some() && context.get::<Guardianship>(&key)?.is_some_and(|it| it.id == grant.id);
    Ok(ended.filter(|_| is_its_grant))
}

/// The grant that was passed on to make this one.
pub(super) fn origin(
    context: &mut Context<'_>,
    grant: &Grant,
) -> Result<Option<Grant>, ContractError> {
    let Some(id) = &grant.parent else { return Ok(None) };
    let Some(place) = context.get::<GrantRef>(&keys::grant_ref(id))? else { return Ok(None) };
    match context.get(&keys::grant(&place.patient, &place.grantee, id))? {
        Some(origin) => Ok(Some(origin)),
        None => context.get(&keys::ended(&place.patient, &place.grantee, id)),
    }
}
