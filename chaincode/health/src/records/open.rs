//! Opening a record: the attempt, the decision, the trace of both, and the evidence for the vault.

use std::collections::BTreeSet;

use carecord_chaincode::{Context, ContractError, codes, json_object};

use super::passing::Intent;
use crate::{
    account,
    audit::{self, Act, Entry},
    common_events::{ACCESS_SECONDS_MAX, CHART_ACCESS, EVIDENCE_FORM, RECORD_ACCESS, RecordAccess},
    consent::{
        decision::{Facts, Verdict},
        lookup::{self, Consents},
    },
    error,
    ids::{Id, Kid},
    model::{Record, Subject, Version},
    person,
    record_limits::{OPEN_MANY_MAX, OPENED_MAX},
    state_keys::records as keys,
    vocabulary::{Decision, Purpose, Verb},
};

json_object! {
    /// What came of an attempt to open a record.
    pub struct Attempt {
        /// The evidence.
        pub access: RecordAccess,
        /// The record's entry; absent on a denial.
        pub record: Option<Record>,
    }
}

json_object! {
    /// The result for one record of `OpenMany`.
    pub struct OpenResult {
        /// Permit or deny.
        pub decision: Decision,
        /// The record's entry; absent on a denial.
        pub record: Option<Record>,
        /// When its current version was stored, seconds since 1970; 0 on a denial.
        pub stored: i64,
    }
}

/// A record that exists, with the verdict on it and the consent epoch that the verdict saw.
type Found = (Record, Verdict, u64);

/// `Open(recordId, purpose)`: never an error for want of consent, always a trace.
pub(crate) fn open(
    context: &mut Context<'_>,
    id: Id,
    purpose: Purpose,
) -> Result<RecordAccess, ContractError> {
    Ok(open_and_get(context, id, purpose)?.access)
}

/// `OpenAndGet(recordId, purpose)`. A function of its own, since released clients refuse a further field in what `Open` answers.
pub(crate) fn open_and_get(
    context: &mut Context<'_>,
    id: Id,
    purpose: Purpose,
) -> Result<Attempt, ContractError> {
    open_one(context, id, purpose, Intent::Read)
}

/// `OpenToPass(recordId, purpose, referralId)`.
pub(crate) fn open_to_pass(
    context: &mut Context<'_>,
    id: Id,
    purpose: Purpose,
    referral: Option<Id>,
) -> Result<Attempt, ContractError> {
    open_one(context, id, purpose, Intent::Pass { referral: referral.as_ref() })
}

fn open_one(
    context: &mut Context<'_>,
    id: Id,
    purpose: Purpose,
    intent: Intent<'_>,
) -> Result<Attempt, ContractError> {
    let reader = person::caller(context)?;
    let attempt = attempt(context, &reader, id, purpose, intent)?;
    context.event(RECORD_ACCESS, &attempt.access)?;
    Ok(attempt)
}

/// `OpenMine(recordIds)`: all or none, each with its entry in the trail.
pub(crate) fn open_mine(context: &mut Context<'_>, ids: Vec<Id>) -> Result<(), ContractError> {
    open_own(context, ids, Intent::Read)
}

/// `OpenMineToPass(recordIds)`.
pub(crate) fn open_mine_to_pass(
    context: &mut Context<'_>,
    ids: Vec<Id>,
) -> Result<(), ContractError> {
    open_own(context, ids, Intent::Pass { referral: None })
}

fn open_own(
    context: &mut Context<'_>,
    ids: Vec<Id>,
    intent: Intent<'_>,
) -> Result<(), ContractError> {
    let patient = person::caller(context)?;
    if !(1..=OPENED_MAX).contains(&ids.len()) {
        let reason = format!("1 to {OPENED_MAX} records are opened at once");
        return Err(codes::VALUE.because(reason).at("/recordIds"));
    }
    let mut evidence = Vec::with_capacity(ids.len());
    for id in ids {
        let Attempt { access, record } =
            attempt(context, &patient, id, Purpose::PatientRequest, intent)?;
        record.filter(|record| record.owner == patient.id).ok_or_else(absent)?;
        evidence.push(access);
    }
    context.event(CHART_ACCESS, &evidence)
}

/// `OpenMany(patientId, recordIds, purpose)`: each record is decided and logged as `Open` would do it.
///
/// Another patient's record counts as one that does not exist. Each patient receives the events of the transactions that
/// name them, so one transaction must not describe two charts.
pub(crate) fn open_many(
    context: &mut Context<'_>,
    patient: Id,
    ids: Vec<Id>,
    purpose: Purpose,
) -> Result<Vec<OpenResult>, ContractError> {
    let reader = person::caller(context)?;
    if !(1..=OPEN_MANY_MAX).contains(&ids.len()) || BTreeSet::from_iter(&ids).len() < ids.len() {
        let reason = format!("name 1 to {OPEN_MANY_MAX} records, each of them once");
        return Err(codes::VALUE.because(reason).at("/recordIds"));
    }
    let mut consents = Consents::of(context, &reader, &patient)?;
    let (mut evidence, mut results) = (Vec::new(), Vec::new());
    for id in ids {
        let record = context.get::<Record>(&keys::record(&id))?.filter(|it| it.owner == patient);
        let decide = |record: Record| -> Result<Found, ContractError> {
            let (verdict, epoch) =
                consents.ask(context, &Facts::from(&record), Verb::Read, purpose)?;
            Ok((record, verdict, epoch))
        };
        let found = record.map(decide).transpose()?;
        let Attempt { access, record } =
            logged(context, &reader, (id, found), purpose, Intent::Read)?;
        let stored = record.as_ref().map_or(Ok(0), |record| stored_at(context, record))?;
        results.push(OpenResult { decision: access.decision, record, stored });
        evidence.push(access);
    }
    context.event(CHART_ACCESS, &evidence)?;
    Ok(results)
}

fn stored_at(context: &mut Context<'_>, record: &Record) -> Result<i64, ContractError> {
    if record.version == 1 {
        return Ok(record.created);
    }
    let version = context.get::<Version>(&keys::version(&record.id, record.version))?;
    Ok(version.map_or(record.created, |it| it.at))
}

/// Decides, and writes the audit log entry.
fn attempt(
    context: &mut Context<'_>,
    reader: &Subject,
    id: Id,
    purpose: Purpose,
    intent: Intent<'_>,
) -> Result<Attempt, ContractError> {
    let found = find(context, reader, &id, purpose)?;
    logged(context, reader, (id, found), purpose, intent)
}

/// Turns a verdict into evidence and an audit log entry. A reader without a usable encryption key is denied: nothing could be
/// released to them.
fn logged(
    context: &mut Context<'_>,
    reader: &Subject,
    (id, found): (Id, Option<Found>),
    purpose: Purpose,
    intent: Intent<'_>,
) -> Result<Attempt, ContractError> {
    let key = usable_key(reader);
    let at = context.now();
    let (patient, home, grants) = match &found {
        None => (None, None, vec![]),
        Some((record, verdict, _)) => {
            (Some(record.owner.clone()), Some(record.home.clone()), verdict.grants.clone())
        }
    };
    let mut evidence = RecordAccess {
        form: EVIDENCE_FORM,
        record: id.clone(),
        decision: Decision::Deny,
        reader: person::key_hash(context)?,
        version: 0,
        data_key: None,
        recipient: None,
        epoch: 0,
        at,
        from: at,
        expires: at,
    };
    let mut is_passing = false;
    if let (Some((record, verdict, epoch)), Some(kid)) = (&found, key)
        && verdict.decision == Decision::Permit
    {
        evidence.decision = Decision::Permit;
        evidence.version = record.version;
        evidence.data_key = Some(record.data_key.clone());
        evidence.recipient = Some(kid);
        evidence.epoch = *epoch;
        evidence.from = verdict.from;
        evidence.expires = at.saturating_add(ACCESS_SECONDS_MAX).min(verdict.until);
        is_passing = intent.is_passing(context, reader, record)?;
    }
    let entry = Entry {
        act: Act::Open,
        object: id,
        actor: reader.id.clone(),
        on_behalf_of: None,
        org: reader.msp.clone(),
        patient,
        purpose: (!is_passing).then_some(purpose),
        decision: evidence.decision,
        grants,
        at,
        tx: context.tx_id().to_owned(),
    };
    audit::write(context, &entry, home.as_ref())?;
    let permitted = found.filter(|_| evidence.decision == Decision::Permit);
    Ok(Attempt { access: evidence, record: permitted.map(|(record, ..)| record) })
}

/// `Get(recordId, purpose)`.
pub(crate) fn get(
    context: &mut Context<'_>,
    id: Id,
    purpose: Purpose,
) -> Result<Record, ContractError> {
    let reader = person::caller(context)?;
    match find(context, &reader, &id, purpose)? {
        Some((record, verdict, _)) if verdict.decision == Decision::Permit => Ok(record),
        _ => Err(absent()),
    }
}

pub(super) fn absent() -> ContractError {
    error::ABSENT.because("no such record, or no consent to it")
}

/// `History(recordId, purpose)`.
pub(crate) fn history(
    context: &mut Context<'_>,
    id: Id,
    purpose: Purpose,
) -> Result<Vec<Version>, ContractError> {
    let record = get(context, id, purpose)?;
    let mut versions = Vec::new();
    for number in 1..=record.version {
        versions.extend(context.get::<Version>(&keys::version(&record.id, number))?);
    }
    Ok(versions)
}

/// `IsByOwner(recordId, version, purpose)`. A linked account's records keep their author, who is then not their owner.
pub(crate) fn is_by_owner(
    context: &mut Context<'_>,
    id: Id,
    version: u64,
    purpose: Purpose,
) -> Result<bool, ContractError> {
    let record = get(context, id, purpose)?;
    let version: Option<Version> = context.get(&keys::version(&record.id, version))?;
    let version = version.ok_or_else(|| error::ABSENT.because("no such version"))?;
    Ok(account::with_duplicates(context, &record.owner)?.contains(&version.author))
}

fn find(
    context: &mut Context<'_>,
    reader: &Subject,
    id: &Id,
    purpose: Purpose,
) -> Result<Option<Found>, ContractError> {
    let Some(record) = context.get::<Record>(&keys::record(id))? else { return Ok(None) };
    let facts = Facts::from(&record);
    let (verdict, epoch) =
        lookup::ask(context, reader, &record.owner, &facts, Verb::Read, purpose)?;
    Ok(Some((record, verdict, epoch)))
}

fn usable_key(reader: &Subject) -> Option<Kid> {
    let key = reader.encryption_key.as_ref().filter(|k| k.revoked.is_none())?;
    Some(key.registration.kid.clone())
}
