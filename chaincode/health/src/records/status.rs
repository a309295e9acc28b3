//! Hiding, showing again and retracting.

use carecord_chaincode::{Context, ContractError};

use crate::{
    audit::{self, Act},
    closure,
    common_events::{RECORD_HIDDEN, RECORD_RETRACTED, RECORD_UNHIDDEN},
    consent::{decision::Facts, lookup, writing::may_write},
    error,
    ids::Id,
    model::{Record, RecordStatus},
    person,
    records::{add::change, derived},
    state_keys::records as keys,
};

/// `Hide(recordId)`.
pub(crate) fn hide(context: &mut Context<'_>, id: Id) -> Result<(), ContractError> {
    set_hidden(context, &id, true)
}

/// `Unhide(recordId)`.
pub(crate) fn unhide(context: &mut Context<'_>, id: Id) -> Result<(), ContractError> {
    set_hidden(context, &id, false)
}

fn set_hidden(context: &mut Context<'_>, id: &Id, hidden: bool) -> Result<(), ContractError> {
    let patient = person::caller(context)?;
    let mut record = existing(context, id)?;
    if record.owner != patient.id {
        return Err(absent());
    }
    if record.hidden == hidden {
        return Err(error::STATE.because("the record is in that state already"));
    }
    record.hidden = hidden;
    context.put(&keys::record(id), &record)?;
    let (act, event) =
        if hidden { (Act::Hide, RECORD_HIDDEN) } else { (Act::Unhide, RECORD_UNHIDDEN) };
    if hidden {
        derived::follow(context, &patient, &record)?;
        lookup::bump_epoch(context, &patient.id)?;
    }
    audit::record(context, &patient, act, id, Some(&patient))?;
    context.event(event, &change(&record))
}

/// `Retract(recordId)`.
pub(crate) fn retract(context: &mut Context<'_>, id: Id) -> Result<(), ContractError> {
    let caller = person::caller(context)?;
    let mut record = existing(context, &id)?;
    let owner = person::find(context, &record.owner)?.ok_or_else(absent)?;
    let draft = Facts { withdrawn: false, ..Facts::from(&record) };
    let own = record.owner == caller.id
        || (record.author == caller.id && may_write(context, &caller, &owner, &draft)?.is_some());
    if !own {
        return Err(absent());
    }
    if record.status != RecordStatus::Active {
        return Err(error::STATE.because("the record is retracted already"));
    }
    record.status = RecordStatus::Retracted;
    context.put(&keys::record(&id), &record)?;
    derived::follow(context, &caller, &record)?;
    lookup::bump_epoch(context, &record.owner)?;
    if caller.id == owner.id && closure::former_owner(context, &owner.id, &id)?.is_some() {
        return Err(error::STATE.because("the record came from a linked account, and a retraction could not be undone with the link: hide it instead"));
    }
    audit::record(context, &caller, Act::Retract, &id, Some(&owner))?;
    context.event(RECORD_RETRACTED, &change(&record))
}

fn existing(context: &mut Context<'_>, id: &Id) -> Result<Record, ContractError> {
    context.get(&keys::record(id))?.ok_or_else(absent)
}

fn absent() -> ContractError {
    error::ABSENT.because("no such record, or none that the caller may change")
}
