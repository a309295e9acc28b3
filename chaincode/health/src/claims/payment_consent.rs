//! Whether a member consents to a claim. Consent to the insurer, or to any of its clerks, is enough.

use carecord_chaincode::{Context, ContractError};

use crate::claims::index;
use crate::claims::model::Plan;
use crate::ids::Id;
use crate::model::{Record, Subject};
use crate::vocabulary::{Decision, Purpose, Role, Verb};
use crate::{claimed_records, error, person};
use crate::{
    consent::{
        decision::{Facts, Question, Reader, decide},
        from_home, lookup as grants,
    },
    state_keys,
};

/// Refuses a record that is not the provider's for this patient, or that nobody at the insurer may read for payment.
///
/// With `is_draft`, the record need not be stored yet.
pub(super) fn check(
    context: &mut Context<'_>,
    practitioner: &Subject,
    plan: &Plan,
    patient: &Id,
    id: &Id,
    is_draft: bool,
) -> Result<(), ContractError> {
    let absent = || error::ABSENT.because("no such enrolment or record, or no consent to claim");
    let stored: Option<Record> = context.get(&state_keys::records::record(id))?;
    if stored.as_ref().is_some_and(|it| it.owner != *patient || it.org != practitioner.msp) {
        return Err(absent());
    }
    let draft = is_draft.then(|| draft(context, id));
    let facts = draft.or_else(|| stored.as_ref().map(Facts::from)).ok_or_else(absent)?;
    if is_given(context, plan, patient, facts)? { Ok(()) } else { Err(absent()) }
}

/// The facts of a record that would be stored now.
pub(super) fn draft(context: &Context<'_>, id: &Id) -> Facts {
    Facts { id: id.clone(), tags: Vec::new(), created: context.now(), withdrawn: false }
}

/// Whether somebody at the insurer may read a claim's record for payment.
pub(super) fn is_given(
    context: &mut Context<'_>,
    plan: &Plan,
    patient: &Id,
    mut facts: Facts,
) -> Result<bool, ContractError> {
    // It is about to be one of the insurer's claims, whether or not it was labelled as one.
    facts.tags.push(claimed_records::record_tag(&plan.insurer));
    // Read, so that a withdrawal that is ordered first makes the claim invalid.
    grants::epoch(context, patient)?;
    // With a home channel the two endorsers can accept different clerks. Both then read all, so that their read sets agree.
    let may_stop = from_home::home(context, patient)?.is_none();
    let mut is_permitted = may_read(context, plan, &plan.clerk, patient, &facts)?;
    if is_permitted && may_stop {
        return Ok(true);
    }
    for member in index::ids(context, "member", &[plan.insurer.as_str()])? {
        let is_clerk =
            person::find(context, &member)?.is_some_and(|it| it.active && it.role == Role::Insurer);
        is_permitted |= is_clerk && may_read(context, plan, &member, patient, &facts)?;
        if is_permitted && may_stop {
            break;
        }
    }
    Ok(is_permitted)
}

fn may_read(
    context: &mut Context<'_>,
    plan: &Plan,
    clerk: &Id,
    owner: &Id,
    record: &Facts,
) -> Result<bool, ContractError> {
    let groups = grants::groups_of(context, clerk, owner)?;
    let reader =
        Reader { id: clerk.clone(), role: Role::Insurer, msp: plan.insurer.clone(), groups };
    let given = grants::grants_for(context, owner, &reader)?;
    let given = from_home::restricted(context, owner, &reader, &given)?.unwrap_or(given);
    let question = Question {
        reader: &reader,
        owner,
        record,
        verb: Verb::Read,
        purpose: Purpose::Payment,
        now: context.now(),
    };
    Ok(decide(&question, &given).decision == Decision::Permit)
}
