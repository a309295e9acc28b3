//! Guardians in a circle, for a ward of a home channel (decision 72).
//!
//! The insurer's peer cannot read the guardianship, so the guardian copies it into the circle.
//! The hospital's peer compares the copy with the home channel at every use, and refuses if they differ.

use carecord_chaincode::{Context, ContractError, codes::CHANNEL};

use super::{
    Guardian,
    limits::{self, absent},
};
use crate::{
    consent::from_home,
    homes::{confirmed, model::Home, placement},
    ids::Id,
    person,
    state_keys::identity as keys,
};

/// How long a copy admits its guardian. It bounds how long the insurer's peer answers a former guardian's queries.
const COPY_SECONDS: i64 = 3600;

#[derive(serde::Serialize, serde::Deserialize)]
struct Copied {
    guardianship: Guardian,
    at: i64,
}

/// `ProveGuardianship(guardianship)`.
pub(crate) fn prove(
    context: &mut Context<'_>,
    guardianship: Guardian,
) -> Result<(), ContractError> {
    let (caller, at) = (person::visitor(context)?.id, context.now());
    if guardianship.guardian != caller || !guardianship.holds(at) {
        return Err(absent());
    }
    let Some(home) = from_home::home(context, &guardianship.patient)? else {
        let known = limits::active(context, &guardianship.patient, &caller)?;
        return known.filter(|it| *it == guardianship).map(drop).ok_or_else(absent);
    };
    compare(context, &home, &guardianship)?;
    context.put(&keys::guardian_copy(&guardianship.patient, &caller), &Copied { guardianship, at })
}

/// The guardianship under which the caller may act for a ward on this channel.
pub(in crate::identity) fn of_caller(
    context: &mut Context<'_>,
    ward: &Id,
    caller: &Id,
) -> Result<Guardian, ContractError> {
    let reason = "a guardian acts only on the ward's own channel and in circles";
    placement::check_patient(context, ward)
        .map_err(|it| if it.code == CHANNEL { CHANNEL.because(reason) } else { it })?;
    let since = context.now().saturating_sub(COPY_SECONDS);
    active_since(context, (ward, caller), since)?.ok_or_else(absent)
}

/// A guardianship that holds now. If it is a copy, that was made at `since` or later.
pub(in crate::identity) fn active_since(
    context: &mut Context<'_>,
    (ward, guardian): (&Id, &Id),
    since: i64,
) -> Result<Option<Guardian>, ContractError> {
    let Some(home) = from_home::home(context, ward)? else {
        return limits::active(context, ward, guardian);
    };
    let copy: Option<Copied> = context.get(&keys::guardian_copy(ward, guardian))?;
    let copy = copy.filter(|it| it.at >= since && it.guardianship.holds(context.now()));
    copy.map(|it| compare(context, &home, &it.guardianship).map(|()| it.guardianship)).transpose()
}

/// The copy of a guardian who is acting. [`of_caller`] has compared it; any other copy may be out of date.
pub(in crate::identity) fn in_use(
    context: &mut Context<'_>,
    ward: &Id,
    guardian: &Id,
) -> Result<Option<Guardian>, ContractError> {
    if context.proxy().is_none_or(|it| it.agent != guardian.as_str()) {
        return Ok(None);
    }
    Ok(context.get::<Copied>(&keys::guardian_copy(ward, guardian))?.map(|it| it.guardianship))
}

fn compare(context: &mut Context<'_>, home: &Home, copy: &Guardian) -> Result<(), ContractError> {
    let key = keys::guardian(&copy.patient, &copy.guardian);
    let original =
        from_home::read(context, &home.channel, |home| confirmed::get::<Guardian>(home, &key))?;
    let differs = original.is_some_and(|it| it.as_ref() != Some(copy));
    if differs || from_home::has_left(context, home) { Err(absent()) } else { Ok(()) }
}
