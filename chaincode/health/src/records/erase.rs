//! Erasure: the end of a record, which its patient wants and the law may delay.
//!
//! What goes from the state: the record with its tags and commitments, its versions, its place in the patient's list. What
//! stays: a tombstone, the ids of its data keys so that none serves again, grants that name its id, and the trail. Vaults
//! see the tombstone ([`crate::access::is_erased`]) and delete contents, wraps and shares.

use std::collections::BTreeSet;

use carecord_chaincode::{Context, ContractError, codes};
use x509_parser::time::ASN1Time;

use super::{add::change, derived, retention, withdraw};
use crate::{
    audit::{self, Act},
    common_events::{RECORD_ERASED, RECORDS_ERASED},
    consent::lookup,
    error,
    ids::Id,
    model::{Record, RecordStatus, Subject, Tombstone},
    page::PAGE_MAX,
    person, policy,
    record_limits::VERSIONS_MAX,
    state_keys::records as keys,
};

/// `Erase(recordId)`: by the patient. A retracted or withdrawn record also by an administrator of the hospital that filed it.
pub(crate) fn erase(context: &mut Context<'_>, id: Id) -> Result<Tombstone, ContractError> {
    let actor = person::actor(context)?;
    let (record, tombstone) = erase_one(context, &actor, &id)?;
    lookup::bump_epoch(context, &record.owner)?;
    context.event(RECORD_ERASED, &change(&record))?;
    Ok(tombstone)
}

/// `EraseMany(recordIds)`: each record is checked and logged as `Erase` would do it.
pub(crate) fn erase_many(
    context: &mut Context<'_>,
    ids: Vec<Id>,
) -> Result<Vec<Tombstone>, ContractError> {
    let patient = person::caller(context)?;
    if !(1..=PAGE_MAX as usize).contains(&ids.len()) || BTreeSet::from_iter(&ids).len() < ids.len()
    {
        let reason = format!("name 1 to {PAGE_MAX} records, each of them once");
        return Err(codes::VALUE.because(reason).at("/recordIds"));
    }
    let (mut tombstones, mut changes, mut versions) = (Vec::new(), Vec::new(), 0);
    for id in ids {
        let (record, tombstone) = erase_one(context, &patient, &id)?;
        versions += record.version;
        if versions > VERSIONS_MAX {
            let reason = format!("one transaction erases at most {VERSIONS_MAX} versions");
            return Err(error::LIMIT.because(reason));
        }
        changes.push(change(&record));
        tombstones.push(tombstone);
    }
    lookup::bump_epoch(context, &patient.id)?;
    context.event(RECORDS_ERASED, &changes)?;
    Ok(tombstones)
}

fn erase_one(
    context: &mut Context<'_>,
    actor: &Subject,
    id: &Id,
) -> Result<(Record, Tombstone), ContractError> {
    let absent = || error::ABSENT.because("no such record, or none that the caller may erase");
    let record: Record = context.get(&keys::record(id))?.ok_or_else(absent)?;
    let may_erase = record.owner == actor.id
        || (record.status == RecordStatus::Retracted
            && withdraw::is_filed_by(context, &record, actor)?);
    if !may_erase {
        return Err(absent());
    }
    let patient = person::find(context, &record.owner)?.ok_or_else(absent)?;
    refuse_while_kept(context, &record)?;
    if record.owner == actor.id && withdraw::is_claimed_back(context, &record)? {
        let reason = "a request to undo a link says that this record is another person's";
        return Err(error::STATE.because(reason));
    }
    for copy in derived::of(context, &record)? {
        let kept = retention::against_erasure(context, &copy)?;
        if kept.until.is_none() && kept.holds.is_empty() {
            bury(context, actor, &patient, &copy)?;
        } else {
            derived::restrict(context, actor, copy, true, true)?;
        }
    }
    let tombstone = bury(context, actor, &patient, &record)?;
    Ok((record, tombstone))
}

/// Replaces a record by its tombstone.
fn bury(
    context: &mut Context<'_>,
    actor: &Subject,
    patient: &Subject,
    record: &Record,
) -> Result<Tombstone, ContractError> {
    remove(context, record)?;
    withdraw::close_request(context, record)?;
    let (status, versions) = (RecordStatus::Erased, record.version);
    let (id, owner, erased) = (record.id.clone(), patient.id.clone(), context.now());
    let tombstone = Tombstone { record: id, owner, status, versions, erased };
    let key = keys::erased(&record.id);
    context.put(&key, &tombstone)?;
    policy::protect(context, &record.home, &[key])?;
    audit::record(context, actor, Act::Erase, &record.id, Some(patient))?;
    Ok(tombstone)
}

/// `Tombstone(recordId)`: for everyone, since it says nothing but that there was a record.
pub(crate) fn tombstone(context: &mut Context<'_>, id: Id) -> Result<Tombstone, ContractError> {
    let found: Option<Tombstone> = context.get(&keys::erased(&id))?;
    found.ok_or_else(|| error::ABSENT.because("no such record was erased"))
}

fn refuse_while_kept(context: &mut Context<'_>, record: &Record) -> Result<(), ContractError> {
    let kept = retention::against_erasure(context, record)?;
    if !kept.holds.is_empty() {
        return Err(error::HELD.because("an order of a court or authority keeps the record"));
    }
    match kept.until {
        Some(until) => {
            let end = ASN1Time::from_timestamp(until).map_or_else(
                |_| "further notice".to_owned(),
                |it| it.to_datetime().date().to_string(),
            );
            Err(error::RETAINED.because(format!("the law keeps the record until {end}")))
        }
        None => Ok(()),
    }
}

/// The mark of a withdrawal stays, so that a claim on the record is never paid.
fn remove(context: &mut Context<'_>, record: &Record) -> Result<(), ContractError> {
    let id = &record.id;
    let versions = (1..=record.version).map(|number| keys::version(id, number));
    let single = [keys::record(id), keys::owned(&record.owner, id), keys::retention(id)];
    // Only where it can exist: an ordinary erasure must write the same keys as on a peer of the previous release.
    let derived = derived::is_source(record).then(|| keys::derived(id));
    let screened = context.peek::<u64>(&keys::screened(id))?.map(|_| keys::screened(id));
    for key in versions.chain(single).chain(derived).chain(screened) {
        context.delete(&key)?;
    }
    Ok(())
}
