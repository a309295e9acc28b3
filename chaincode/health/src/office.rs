//! A hospital's records office, and its custody of what the hospital wrote (decision 88).
//!
//! The office is a reader like any other: a [`Subject`] whose encryption key is the records key. No certificate stands for it.
//! This module has the types and the rules that other contracts ask about. The functions are in `records/office/`.
//!
//! | key | value |
//! |---|---|
//! | `office` msp | [`Office`], on the main channel |
//! | `officerequest` patient, msp, id | [`OfficeRequest`] |

pub(crate) mod model;

use carecord_chaincode::{Context, ContractError};

use crate::{
    error,
    ids::{Id, MspId},
    keys::office_id,
    model::{DataKey, Record, Subject},
    page, person, state_keys,
    vocabulary::Role,
};

pub use model::{
    CUSTODY_ACCESS, CustodyAccess, Ground, KEYS_MAX, KeyCopy, NAMED_RECORDS_MAX, NewOfficeRequest,
    OFFICERS_MAX, Office, OfficeKeys, OfficeRequest, Officer, SealedKey,
};

/// The organisation that has custody of what this person writes. Patients and guardians write for no hospital.
pub(crate) fn custodian(author: &Subject) -> Option<&MspId> {
    (author.role != Role::Patient).then_some(&author.msp)
}

/// The office for which this author's data keys are wrapped, once it has a records key.
pub(crate) fn of_author(
    context: &mut Context<'_>,
    author: &Subject,
) -> Result<Option<Subject>, ContractError> {
    let Some(org) = custodian(author) else { return Ok(None) };
    Ok(person::find(context, &office_id(org))?.filter(|it| it.active && it.role == Role::Admin))
}

/// Who wrote a record's current version.
pub(crate) fn current_author(
    context: &mut Context<'_>,
    record: &Record,
) -> Result<Subject, ContractError> {
    let key: Option<DataKey> = context.get(&state_keys::records::data_key(&record.data_key))?;
    let author = person::find(context, key.as_ref().map_or(&record.author, |it| &it.author))?;
    author.ok_or_else(|| error::ABSENT.because("the record's author is not registered"))
}

pub(crate) fn get(context: &mut Context<'_>, org: &MspId) -> Result<Office, ContractError> {
    Ok(context.get(&Office::key(org))?.unwrap_or_else(Office::empty))
}

pub(crate) fn is_officer(
    context: &mut Context<'_>,
    person: &Subject,
) -> Result<bool, ContractError> {
    Ok(person.role == Role::Auditor && get(context, &person.msp)?.employs(person))
}

/// The caller, who must be a records officer.
pub(crate) fn officer(context: &mut Context<'_>) -> Result<Subject, ContractError> {
    let caller = person::caller(context)?;
    if is_officer(context, &caller)? {
        return Ok(caller);
    }
    Err(error::FOREIGN
        .because("two organisations have not appointed the caller as a records officer"))
}

/// The organisation of a calling registrar or records officer.
pub(crate) fn acting_org(context: &mut Context<'_>) -> Result<MspId, ContractError> {
    match context.caller()?.role() == Some(Role::Admin.as_str()) {
        true => Ok(person::admin_org(context)?.msp),
        false => Ok(officer(context)?.msp),
    }
}

/// A stored request, without the signatures of officers who have since been dismissed or suspended.
pub(crate) fn request(
    context: &mut Context<'_>,
    key: &str,
) -> Result<Option<OfficeRequest>, ContractError> {
    let Some(mut request) = context.get::<OfficeRequest>(key)? else { return Ok(None) };
    for id in std::mem::take(&mut request.signers) {
        if let Some(signer) = person::find(context, &id)?
            && is_officer(context, &signer)?
        {
            request.signers.push(id);
        }
    }
    Ok(Some(request))
}

/// The requests under which `caller` may act on the current version of a record. Nothing is read for other roles.
pub(crate) fn approved_requests(
    context: &mut Context<'_>,
    caller: &Subject,
    record: &Record,
) -> Result<Vec<OfficeRequest>, ContractError> {
    let mut approved = Vec::new();
    if !is_officer(context, caller)?
        || custodian(&current_author(context, record)?) != Some(&caller.msp)
    {
        return Ok(approved);
    }
    let ids = page::whole(context, "officerequest", &[record.owner.as_str(), caller.msp.as_str()])?;
    for id in ids.into_iter().flatten().filter_map(Id::new) {
        let found = request(context, &OfficeRequest::key(&record.owner, &caller.msp, &id))?;
        approved.extend(found.filter(|it| it.permits(&caller.id, &record.id, context.now())));
    }
    Ok(approved)
}
