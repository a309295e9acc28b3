//! Grants that have ended are put aside: every decision reads all that a patient has for a grantee, so these are limited.

use carecord_chaincode::{Context, ContractError};

use crate::{
    consent::{grant::Grant, keys, lookup::GRANTS_PER_GRANTEE_MAX},
    error,
    model::Subject,
    policy,
};

/// So many are put aside at a time, as soon as there are so many.
const ASIDE_AT_ONCE: usize = 50;
/// How long a grant stays after its end: the time is the caller's, and a denial must be over by everybody's clock.
const GRACE_S: i64 = 3_600;

/// Sees to it that a patient can have one more grant for a grantee.
pub(super) fn make_room(
    context: &mut Context<'_>,
    patient: &Subject,
    grantee: &str,
    grants: &[Grant],
) -> Result<(), ContractError> {
    let long_ago = context.now().saturating_sub(GRACE_S);
    let has_ended = |grant: &&Grant| grant.revoked.is_some() || grant.until <= long_ago;
    let ended: Vec<&Grant> = grants.iter().filter(has_ended).take(ASIDE_AT_ONCE).collect();
    if grants.len() < GRANTS_PER_GRANTEE_MAX && ended.len() < ASIDE_AT_ONCE {
        return Ok(());
    }
    if ended.is_empty() {
        return Err(error::LIMIT.because("the patient has too many grants for this grantee"));
    }
    let mut aside = Vec::with_capacity(ended.len());
    for grant in ended {
        context.delete(&keys::grant(&patient.id, grantee, &grant.id))?;
        context.delete(&keys::granted(grantee, &patient.id, &grant.id))?;
        let key = keys::ended(&patient.id, grantee, &grant.id);
        context.put(&key, grant)?;
        aside.push(key);
    }
    policy::protect(context, &patient.msp, &aside)
}
