//! A running break-glass grant is revoked as soon as what it rests on has ended: the clinician's authorisation, or the patient's setting.

use carecord_chaincode::{Context, ContractError};

use crate::{
    consent::{grant::Grant, keys, lookup, passed, scan},
    ids::Id,
    model::Subject,
    page, person, store,
    vocabulary::Purpose,
};

/// How far back declarations are looked for: a day, far longer than such a grant lasts.
const LOOK_BACK_SECONDS: i64 = 24 * 3600;
/// More than a clinician can declare in that time.
const DECLARATIONS_MAX: usize = 16;

/// Whether a clinician gave themselves this grant by breaking the glass.
pub(super) fn is_break_glass(
    context: &mut Context<'_>,
    grant: &Grant,
) -> Result<bool, ContractError> {
    Ok(grant.purposes == [Purpose::EmergencyTreatment]
        && context.bytes(&keys::emergency(&grant.id))?.is_some())
}

/// Revokes a clinician's running break-glass grants, for all patients.
pub(crate) fn of_clinician(context: &mut Context<'_>, clinician: &Id) -> Result<(), ContractError> {
    let (actor, now) = (person::actor(context)?, context.now());
    let since = store::padded(u64::try_from(now.saturating_sub(LOOK_BACK_SECONDS)).unwrap_or(0));
    let declared = page::index(context, "emuse", &[clinician.as_str()], &since, DECLARATIONS_MAX)?;
    for id in declared.items.iter().filter_map(|it| Id::new(it.last()?.as_str())) {
        let found =
            passed::find(context, &id)?.filter(|(_, it)| it.revoked.is_none() && now < it.until);
        let Some(found) = found else { continue };
        let Some(patient) = person::find(context, &found.1.patient)? else { continue };
        passed::end(context, &actor, &patient, found)?;
        lookup::bump_epoch(context, &patient.id)?;
    }
    Ok(())
}

/// Revokes the running break-glass grants to a patient's chart that `is_too_wide` picks.
pub(super) fn of_patient(
    context: &mut Context<'_>,
    patient: &Subject,
    is_too_wide: impl Fn(&Grant) -> bool,
) -> Result<(), ContractError> {
    for grant in scan::all_grants(context, &patient.id)? {
        if is_too_wide(&grant) && is_break_glass(context, &grant)? {
            let key = keys::grant(&patient.id, &grant.grantee.tag(), &grant.id);
            passed::end(context, patient, patient, (key, grant))?;
            lookup::bump_epoch(context, &patient.id)?;
        }
    }
    Ok(())
}
