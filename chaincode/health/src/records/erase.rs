//! Erasure: the end of a record, which its patient wants and the law may delay.
//!
//! What goes from the state: the record with its tags and commitments, its versions, its place in the patient's list. What
//! stays: a tombstone, the ids of its data keys so that none serves again, grants that name its id, and the trail. Vaults
//! see the tombstone ([`crate::access::is_erased`]) and delete contents, wraps and shares.

use carecord_chaincode::{Context, ContractError};

use super::{add::change, retention, withdraw};
use crate::{
    audit::{self, Act},
    consent::lookup,
    error,
    events::RECORD_ERASED,
    ids::Id,
    model::{Record, RecordStatus, Tombstone},
    person, policy,
    records::keys,
};

/// `Erase(recordId)`: by the patient. A retracted or withdrawn record also by an administrator of the hospital that filed it.
pub(super) fn erase(context: &mut Context<'_>, id: Id) -> Result<Tombstone, ContractError> {
    let actor = person::actor(context)?;
    let absent = || error::ABSENT.because("no such record, or none that the caller may erase");
    let record: Record = context.get(&keys::record(&id))?.ok_or_else(absent)?;
    let is_own_error = record.status == RecordStatus::Retracted
        && withdraw::is_filed_by(context, &record, &actor)?;
    if record.owner != actor.id && !is_own_error {
        return Err(absent());
    }
    let patient = person::find(context, &record.owner)?.ok_or_else(absent)?;
    refuse_while_kept(context, &record)?;
    remove(context, &record)?;
    let (status, versions) = (RecordStatus::Erased, record.version);
    let (record_id, owner, erased) = (id.clone(), patient.id.clone(), context.now());
    let tombstone = Tombstone { record: record_id, owner, status, versions, erased };
    let key = keys::erased(&id);
    context.put(&key, &tombstone)?;
    policy::protect(context, &record.home, &[key])?;
    lookup::bump_epoch(context, &patient.id)?;
    audit::record(context, &actor, Act::Erase, &id, Some(&patient))?;
    context.event(RECORD_ERASED, &change(&record))?;
    Ok(tombstone)
}

/// `Tombstone(recordId)`: for everyone, since it says nothing but that there was a record.
pub(super) fn tombstone(context: &mut Context<'_>, id: Id) -> Result<Tombstone, ContractError> {
    let found: Option<Tombstone> = context.get(&keys::erased(&id))?;
    found.ok_or_else(|| error::ABSENT.because("no such record was erased"))
}

fn refuse_while_kept(context: &mut Context<'_>, record: &Record) -> Result<(), ContractError> {
    let kept = retention::reasons(context, record)?;
    if !kept.holds.is_empty() {
        return Err(error::HELD.because("an order of a court or authority keeps the record"));
    }
    match kept.until {
        Some(until) => {
            let reason = format!("the law keeps the record until {until} (seconds since 1970)");
            Err(error::RETAINED.because(reason))
        }
        None => Ok(()),
    }
}

fn remove(context: &mut Context<'_>, record: &Record) -> Result<(), ContractError> {
    let id = &record.id;
    let versions = (1..=record.version).map(|number| keys::version(id, number));
    let single = [
        keys::record(id),
        keys::owned(&record.owner, id),
        keys::retention(id),
        keys::withdrawn(id),
    ];
    for key in versions.chain(single) {
        context.delete(&key)?;
    }
    Ok(())
}
