//! A hospital withdraws a record that it filed under the wrong patient (decision 40).
//!
//! A retracted record stays open to its patient. A withdrawn one is about somebody else, so it is closed to her, too. Its ciphertext
//! stays in the vaults until it is erased: withdrawing destroys no evidence.

use carecord_chaincode::{Context, ContractError};

use super::{add::change, derived, retention};
use crate::{
    audit,
    claims::header::queue_misfiled,
    common_events::RECORD_RETRACTED,
    consent::lookup,
    error,
    ids::Id,
    model::{Record, RecordStatus, Subject},
    person, policy,
    state_keys::records as keys,
    store,
    vocabulary::Role,
};

/// `Withdraw(recordId)`. Repeating it changes nothing.
pub(super) fn withdraw(context: &mut Context<'_>, id: Id) -> Result<(), ContractError> {
    let actor = person::actor(context)?;
    let absent = || error::ABSENT.because("no such record, or none that the caller may withdraw");
    let record: Record = context.get(&keys::record(&id))?.ok_or_else(absent)?;
    if !is_filed_by(context, &record, &actor)? {
        return Err(absent());
    }
    if context.bytes(&keys::withdrawn(&id))?.is_some() {
        return Ok(());
    }
    if is_held(context, &record)? {
        return Err(error::HELD.because("a legal hold keeps the record as it is"));
    }
    let patient = person::find(context, &record.owner)?.ok_or_else(absent)?;
    for copy in derived::of(context, &record)? {
        if is_held(context, &copy)? {
            derived::restrict(context, &actor, copy, false, true)?;
        } else if context.bytes(&keys::withdrawn(&copy.id))?.is_none() {
            close(context, &actor, &patient, copy)?;
        }
    }
    let record = close(context, &actor, &patient, record)?;
    lookup::bump_epoch(context, &patient.id)?;
    context.event(RECORD_RETRACTED, &change(&record))
}

fn is_held(context: &mut Context<'_>, record: &Record) -> Result<bool, ContractError> {
    Ok(!retention::reasons(context, record)?.holds.is_empty())
}

/// Marks a record as withdrawn, and takes it out of its patient's list.
fn close(
    context: &mut Context<'_>,
    actor: &Subject,
    patient: &Subject,
    record: Record,
) -> Result<Record, ContractError> {
    let (mark, record) =
        (keys::withdrawn(&record.id), Record { status: RecordStatus::Retracted, ..record });
    context.put(&keys::record(&record.id), &record)?;
    context.delete(&keys::owned(&record.owner, &record.id))?;
    context.put_bytes(&mark, store::MARK)?;
    policy::protect(context, &record.org, &[mark])?;
    queue_misfiled(context, &record)?;
    audit::record_withdrawal(context, actor, &record.id, patient)?;
    Ok(record)
}

/// Whether a practitioner filed the record, and `actor` is that practitioner or an administrator of their hospital.
pub(super) fn is_filed_by(
    context: &mut Context<'_>,
    record: &Record,
    actor: &Subject,
) -> Result<bool, ContractError> {
    let author = person::find(context, &record.author)?;
    let is_theirs =
        actor.id == record.author || (actor.role == Role::Admin && actor.msp == record.org);
    Ok(is_theirs && author.is_some_and(|author| author.role == Role::Practitioner))
}
