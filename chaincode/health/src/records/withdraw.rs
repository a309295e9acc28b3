//! A hospital withdraws a record that it filed under the wrong patient (decision 40).
//!
//! A retracted record stays open to its patient. A withdrawn one is about somebody else, so it is closed to her, too. Its ciphertext
//! stays in the vaults until it is erased: withdrawing destroys no evidence.

use carecord_chaincode::{Context, ContractError};

use super::{add::change, derived, retention};
use crate::{
    approval::{ApprovalKind, Draft, Matter, SecondParty},
    audit::{self, Step},
    claims::header::queue_misfiled,
    closure,
    common_events::RECORD_RETRACTED,
    consent::lookup,
    error,
    ids::{Id, KeyHash},
    keys::{custodian_id, office_id},
    model::{Record, RecordStatus, Subject},
    motion::MOTION_SECONDS_MAX,
    office, person, policy,
    state_keys::{self, records as keys},
    store,
    vocabulary::Role,
};

/// One person's request to withdraw a retained record, as 0.4.0 stored it.
#[derive(serde::Deserialize)]
struct EarlierRequest {
    by: KeyHash,
    at: i64,
}

/// `RequestWithdrawal(recordId)`: replaces another person's request.
pub(crate) fn request(context: &mut Context<'_>, id: Id) -> Result<(), ContractError> {
    let (actor, record) = filed_by_caller(context, &id)?;
    let earlier = matter(&record).find(context)?;
    if earlier.is_some_and(|request| !request.status.is_over() && request.is_signed_by(&actor.id)) {
        return Ok(());
    }
    audit::step(context, Step::AskWithdrawal, &id, &record.owner)?;
    let draft = Draft::new(&id, SecondParty::Colleague, context.now() + MOTION_SECONDS_MAX);
    let signers = [record.author.clone(), office_id(&record.org), custodian_id(&record.org)];
    matter(&record).open(context, draft.about(&record.author).shown_to(signers)).map(drop)
}

/// `Withdraw(recordId)`. Repeating it changes nothing. A legal hold does not prevent it, because every version stays in the vaults.
pub(crate) fn withdraw(context: &mut Context<'_>, id: Id) -> Result<(), ContractError> {
    let (actor, record) = filed_by_caller(context, &id)?;
    if context.bytes(&keys::withdrawn(&id))?.is_some() {
        return matter(&record).close(context);
    }
    let mut needs_two = retention::reasons(context, &record)?.applies();
    let patient = person::find(context, &record.owner)?.ok_or_else(absent)?;
    for copy in derived::of(context, &record)? {
        let is_copy_kept = retention::reasons(context, &copy)?.applies();
        if context.bytes(&keys::withdrawn(&copy.id))?.is_none() {
            needs_two |= is_copy_kept;
            close(context, &actor, &patient, copy)?;
        }
    }
    if needs_two {
        require_request(context, &actor, &record)?;
    }
    matter(&record).close(context)?;
    let record = close(context, &actor, &patient, record)?;
    lookup::bump_epoch(context, &patient.id)?;
    context.event(RECORD_RETRACTED, &change(&record))
}

/// Whether somebody has asked to withdraw the record, and the request can still be signed.
pub(super) fn is_requested(
    context: &mut Context<'_>,
    record: &Record,
) -> Result<bool, ContractError> {
    matter(record).is_waiting(context)
}

/// Whether the record came from a duplicate, and the undoing of that link waits for its second signature.
pub(super) fn is_claimed_back(
    context: &mut Context<'_>,
    record: &Record,
) -> Result<bool, ContractError> {
    match closure::former_owner(context, &record.owner, &record.id)? {
        Some(duplicate) => {
            Matter::new(ApprovalKind::Unlink, Some(&duplicate), "").is_waiting(context)
        }
        None => Ok(false),
    }
}

/// Removes the request to withdraw a record that is erased.
pub(super) fn close_request(
    context: &mut Context<'_>,
    record: &Record,
) -> Result<(), ContractError> {
    matter(record).close(context)
}

/// A request to withdraw a record is about the account that has the record, so it changes accounts with it.
pub(super) fn follow_record(
    context: &mut Context<'_>,
    record: &Record,
    to: &Id,
) -> Result<(), ContractError> {
    let former = matter(record);
    let Some(request) = former.peek(context)? else { return Ok(()) };
    former.close(context)?;
    matter_about(to, &record.id).open_like(context, request)
}

/// Nobody alone closes a record that is retained or under a legal hold.
fn require_request(
    context: &mut Context<'_>,
    actor: &Subject,
    record: &Record,
) -> Result<(), ContractError> {
    let is_requested = match matter(record).find(context)? {
        Some(request) => !request.status.is_over(),
        None => is_requested_earlier(context, actor, &record.id)?,
    };
    if !is_requested {
        return Err(error::SECOND_PERSON.because(
            "withdrawing a record that is retained or under a legal hold takes two people",
        ));
    }
    matter(record).check_second(context, None).map(drop)
}

fn is_requested_earlier(
    context: &mut Context<'_>,
    actor: &Subject,
    id: &Id,
) -> Result<bool, ContractError> {
    let request: Option<EarlierRequest> = context.get(&keys::withdrawal_request(id))?;
    let oldest = context.now().saturating_sub(MOTION_SECONDS_MAX);
    let Some(request) = request.filter(|request| request.at >= oldest) else { return Ok(false) };
    // A key without a registration is a registrar's.
    Ok(match context.get::<Id>(&state_keys::identity::key_ref(&request.by))? {
        Some(person) => person != actor.id,
        None => actor.role != Role::Admin,
    })
}

fn matter(record: &Record) -> Matter {
    matter_about(&record.owner, &record.id)
}

fn matter_about(patient: &Id, record: &Id) -> Matter {
    Matter::new(ApprovalKind::Withdrawal, Some(patient), record.as_str())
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
