//! A hospital withdraws a record that it filed under the wrong patient (decision 40).
//!
//! A retracted record stays open to its patient. A withdrawn one is about somebody else, so it is closed to her, too. Its ciphertext
//! stays in the vaults until it is erased: withdrawing destroys no evidence.

use carecord_chaincode::{Context, ContractError};

use super::{add::change, retention};
use crate::{
    audit,
    consent::lookup,
    error,
    events::RECORD_RETRACTED,
    ids::Id,
    model::{Record, RecordStatus, Subject},
    person, policy,
    records::keys,
    store,
    vocabulary::Role,
};

/// `Withdraw(recordId)`. Repeating it changes nothing.
pub(super) fn withdraw(context: &mut Context<'_>, id: Id) -> Result<(), ContractError> {
    let actor = person::actor(context)?;
    let absent = || error::ABSENT.because("no such record, or none that the caller may withdraw");
    let mut record: Record = context.get(&keys::record(&id))?.ok_or_else(absent)?;
    if !is_filed_by(context, &record, &actor)? {
        return Err(absent());
    }
    let mark = keys::withdrawn(&id);
    if context.bytes(&mark)?.is_some() {
        return Ok(());
    }
    if !retention::reasons(context, &record)?.holds.is_empty() {
        return Err(error::HELD.because("a legal hold keeps the record as it is"));
    }
    let patient = person::find(context, &record.owner)?.ok_or_else(absent)?;
    record.status = RecordStatus::Retracted;
    context.put(&keys::record(&id), &record)?;
    context.delete(&keys::owned(&record.owner, &id))?;
    context.put_bytes(&mark, store::MARK)?;
    policy::protect(context, &record.org, &[mark])?;
    lookup::bump_epoch(context, &patient.id)?;
    audit::record_withdrawal(context, &actor, &id, &patient)?;
    context.event(RECORD_RETRACTED, &change(&record))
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
