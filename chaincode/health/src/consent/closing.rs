//! What the closure of an account does to its grants.

use carecord_chaincode::{Context, ContractError};
use carecord_proto::hash::sha256;

use crate::{
    audit::{self, Act},
    closure::FINAL_REPORT_SECONDS,
    consent::{
        emergency_terms::{self, EmergencyMode},
        functions,
        grant::{Grant, Grantee},
        groups, keys, lookup, passed, scan,
    },
    error,
    ids::Id,
    model::Subject,
    vocabulary::{Effect, Purpose, Verb},
};

/// Revokes a patient's permits. Those for payment stay, so that the last bills can be settled.
///
/// With `awaits_reports`, a clinician's permit to add records is narrowed to that instead.
pub(crate) fn end_permits(
    context: &mut Context<'_>,
    actor: &Subject,
    patient: &Subject,
    awaits_reports: bool,
) -> Result<(), ContractError> {
    let last = context.now().saturating_add(FINAL_REPORT_SECONDS);
    for grant in scan::all_grants(context, &patient.id)? {
        if grant.effect == Effect::Deny || grant.purposes == [Purpose::Payment] {
            continue;
        }
        let key = keys::grant(&patient.id, &grant.grantee.tag(), &grant.id);
        if awaits_reports
            && grant.verbs.contains(&Verb::Submit)
            && grant.purposes.contains(&Purpose::Treatment)
        {
            audit::record(context, actor, Act::Amend, &grant.id, Some(patient))?;
            let (verbs, until) = (vec![Verb::Submit], grant.until.min(last));
            context.put(&key, &Grant { verbs, until, delegate: None, ..grant })?;
        } else {
            passed::end(context, actor, patient, (key, grant))?;
        }
    }
    lookup::bump_epoch(context, &patient.id).map(drop)
}

/// Copies a duplicate's denials to the account that gets its records, so that a link lifts no block. Returns the copies' ids.
pub(crate) fn copy_denials(
    context: &mut Context<'_>,
    duplicate: &Id,
    kept: &Subject,
) -> Result<Vec<Id>, ContractError> {
    let mut copies = Vec::new();
    for denial in
        scan::all_grants(context, duplicate)?.into_iter().filter(|it| it.effect == Effect::Deny)
    {
        let grantees = match &denial.grantee {
            Grantee::Group { group } => groups::members(context, duplicate, group)?
                .into_iter()
                .map(|subject| Grantee::Subject { subject })
                .collect(),
            other => vec![other.clone()],
        };
        for grantee in grantees {
            let hash = sha256(&[context.tx_id().as_bytes(), copies.len().to_string().as_bytes()]);
            let id = Id::new(hex::encode(&hash[..16])).expect("16 bytes are 32 hex digits");
            let copy = Grant {
                id,
                grantee,
                patient: kept.id.clone(),
                created: context.now(),
                // A denial from 0 is one that a permit lifts. This one must be revoked.
                from: denial.from.max(1),
                ..denial.clone()
            };
            functions::write(context, kept, &copy, "")?;
            copies.push(copy.id);
        }
    }
    Ok(copies)
}

/// Two accounts that disagree about emergency access leave the patient's wish unclear, and a link must not widen that access.
pub(crate) fn check_emergency_settings(
    context: &mut Context<'_>,
    duplicate: &Id,
    kept: &Id,
) -> Result<(), ContractError> {
    let (before, after) =
        (emergency_terms::preset(context, duplicate)?, emergency_terms::preset(context, kept)?);
    let is_within_summary =
        before.mode == after.mode && after.summary.iter().all(|it| before.summary.contains(it));
    if before.mode == EmergencyMode::Allow
        || after.mode == EmergencyMode::Forbid
        || is_within_summary
    {
        return Ok(());
    }
    Err(error::STATE.because("the duplicate restricts emergency access more than the other account: the patient must first give both the same setting"))
}
