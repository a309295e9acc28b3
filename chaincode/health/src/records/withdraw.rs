//! A hospital withdraws a record that it filed under the wrong patient (decision 40).
//!
//! A retracted record stays open to its patient. A withdrawn one is about somebody else, so it is closed to her, too. Its ciphertext
//! stays in the vaults until it is erased: withdrawing destroys no evidence.

use carecord_chaincode::{Context, ContractError};

use super::{add::change, derived, retention};
use crate::{
    audit::{self, Step},
    claims::header::queue_misfiled,
    common_events::RECORD_RETRACTED,
    consent::lookup,
    error,
    ids::{Id, KeyHash},
    model::{Record, RecordStatus, Subject},
    motion::MOTION_SECONDS_MAX,
    office, person, policy,
    state_keys::records as keys,
    store,
    vocabulary::Role,
};

/// One person's request to withdraw a retained record.
#[derive(serde::Serialize, serde::Deserialize)]
struct Request {
    /// Registrars have no pseudonyms, so people are told apart by their keys.
    by: KeyHash,
    at: i64,
}

/// `RequestWithdrawal(recordId)`: replaces an earlier request.
pub(crate) fn request(context: &mut Context<'_>, id: Id) -> Result<(), ContractError> {
    let (actor, record) = filed_by_caller(context, &id)?;
    audit::step(context, Step::AskWithdrawal, &id, &record.owner)?;
    let key = keys::withdrawal_request(&id);
    context.put(&key, &Request { by: actor.key_hash, at: context.now() })?;
    policy::protect(context, &record.org, &[key])
}

/// `Withdraw(recordId)`. Repeating it changes nothing.
pub(crate) fn withdraw(context: &mut Context<'_>, id: Id) -> Result<(), ContractError> {
    let (actor, record) = filed_by_caller(context, &id)?;
    if context.bytes(&keys::withdrawn(&id))?.is_some() {
        return Ok(());
    }
    let kept = retention::reasons(context, &record)?;
    if !kept.holds.is_empty() {
        return Err(error::HELD.because("a legal hold keeps the record as it is"));
    }
    let patient = person::find(context, &record.owner)?.ok_or_else(absent)?;
    let mut closes_retained = kept.until.is_some();
    for copy in derived::of(context, &record)? {
        let kept = retention::reasons(context, &copy)?;
        if !kept.holds.is_empty() {
            derived::restrict(context, &actor, copy, false, true)?;
        } else if context.bytes(&keys::withdrawn(&copy.id))?.is_none() {
            closes_retained |= kept.until.is_some();
            close(context, &actor, &patient, copy)?;
        }
    }
    if closes_retained {
        require_request(context, &actor, &id)?;
    }
    let record = close(context, &actor, &patient, record)?;
    lookup::bump_epoch(context, &patient.id)?;
    context.event(RECORD_RETRACTED, &change(&record))
}

/// Nobody makes a retained record unreadable alone.
fn require_request(
    context: &mut Context<'_>,
    actor: &Subject,
    id: &Id,
) -> Result<(), ContractError> {
    let request: Option<Request> = context.get(&keys::withdrawal_request(id))?;
    let oldest = context.now().saturating_sub(MOTION_SECONDS_MAX);
    if request.is_some_and(|it| it.by != actor.key_hash && it.at >= oldest) {
        return Ok(());
    }
    Err(error::SECOND_PERSON
        .because("withdrawing a record within its retention period takes two people"))
}

fn filed_by_caller(context: &mut Context<'_>, id: &Id) -> Result<(Subject, Record), ContractError> {
    let actor = person::actor(context)?;
    let record: Record = context.get(&keys::record(id))?.ok_or_else(absent)?;
    if is_filed_by(context, &record, &actor)? { Ok((actor, record)) } else { Err(absent()) }
}

fn absent() -> ContractError {
    error::ABSENT.because("no such record, or none that the caller may withdraw")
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

/// Whether a practitioner filed the record, and `actor` is that practitioner, or a registrar or records officer of their hospital.
pub(super) fn is_filed_by(
    context: &mut Context<'_>,
    record: &Record,
    actor: &Subject,
) -> Result<bool, ContractError> {
    let author = person::find(context, &record.author)?;
    let is_official = actor.role == Role::Admin || office::is_officer(context, actor)?;
    let is_theirs = actor.id == record.author || (is_official && actor.msp == record.org);
    Ok(is_theirs && author.is_some_and(|author| author.role == Role::Practitioner))
}
