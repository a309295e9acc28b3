//! Revoking a permit while no peer of the patient's home organisation can endorse (decision 60).
//!
//! A grant and the consent epoch cannot change without the home organisation. This revocation therefore writes new keys, which need
//! only the chaincode's endorsement policy. Removing them again needs the home organisation.

use carecord_chaincode::{Context, ContractError};

use crate::{
    audit::{self, Act},
    circle,
    common_events::{CONSENT_REVOKED, ConsentChange},
    consent::{grant::Grant, keys, lookup, passed},
    error::{ABSENT, LIMIT, STATE},
    identity::guardian::limits,
    ids::Id,
    model::Subject,
    person, policy,
    vocabulary::Effect,
};

/// Most revocations of this kind for one patient. Every decision about that patient reads one key for each.
const REVOCATIONS_MAX: u64 = 1_000;

/// `RevokeWithoutHome(grantId)`: idempotent.
pub(crate) fn revoke(context: &mut Context<'_>, id: Id) -> Result<(), ContractError> {
    let patient = person::caller(context)?;
    let found = passed::find(context, &id)?.filter(|(_, grant)| grant.patient == patient.id);
    let (_, grant) = found.ok_or_else(|| ABSENT.because("no such grant of the caller"))?;
    if circle::parent(context.channel_id()).is_some() {
        return Err(STATE.because("this is a circle: call consent:Revoke here"));
    }
    if grant.effect == Effect::Deny {
        return Err(STATE.because("lifting a denial needs a peer of the patient's organisation"));
    }
    if grant.revoked.is_some() {
        return Ok(());
    }
    limits::check_change(context, &grant)?;
    mark_revoked(context, &patient, &grant)?;
    let epoch = raise_epoch(context, &patient)?;
    context.event(CONSENT_REVOKED, &ConsentChange { grant: id, epoch })
}

/// Marks a permit as revoked, and every referral that came from it.
fn mark_revoked(
    context: &mut Context<'_>,
    patient: &Subject,
    grant: &Grant,
) -> Result<(), ContractError> {
    put_protected(context, patient, keys::revoked_without_home(&grant.id))?;
    // The mark is in no read set. A new version of the reference invalidates referrals and amendments that were endorsed before.
    let reference = keys::grant_ref(&grant.id);
    if let Some(unchanged) = context.bytes(&reference)? {
        context.put_bytes(&reference, unchanged)?;
    }
    if let Some(parent) = &grant.parent {
        context.delete(&keys::passed(parent, &grant.id))?;
    }
    audit::record(context, patient, Act::Revoke, &grant.id, Some(patient))?;
    for child in passed::children(context, &grant.id)? {
        if let Some((_, child)) = passed::find(context, &child)? {
            mark_revoked(context, patient, &child)?;
        }
    }
    Ok(())
}

/// Adds one to the consent epoch, so that vaults refuse every access that was decided before. Returns the new epoch.
fn raise_epoch(context: &mut Context<'_>, patient: &Subject) -> Result<u64, ContractError> {
    let count = lookup::extra_epochs(context, &patient.id)?;
    if count >= REVOCATIONS_MAX {
        return Err(LIMIT.because("the patient has revoked too many permits in this way"));
    }
    let key = keys::extra_epoch(&patient.id, count);
    // This read makes two concurrent revocations conflict.
    context.bytes(&key)?;
    put_protected(context, patient, key)?;
    Ok(lookup::epoch(context, &patient.id)?.saturating_add(1))
}

fn put_protected(
    context: &mut Context<'_>,
    patient: &Subject,
    key: String,
) -> Result<(), ContractError> {
    context.put(&key, &context.now())?;
    policy::protect(context, &patient.msp, &[key])
}
