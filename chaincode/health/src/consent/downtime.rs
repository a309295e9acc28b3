//! Downtime copies: a hospital's reader keeps the emergency summary of its patients, for use while records cannot be opened
//! (decision 109).
//!
//! No grant is stored. While a copy is announced, each decision about the reader gets one that follows from the patient's present
//! emergency setting. So that setting, denials and hiding apply as they do to break-glass access.

use carecord_chaincode::{Context, ContractError, codes, json_object};

use crate::{
    audit::{self, Act, Entry, Step},
    closure,
    common_events::{ConsentChange, EMERGENCY_ACCESS},
    consent::{
        emergency::{self, Emergency},
        emergency_terms::{DowntimeCopy, EmergencyMode, preset, running_copy},
        grant::{Grant, Scope},
        keys, lookup, writing,
    },
    error,
    homes::placement,
    identity::{
        self,
        designation::{is_designated, is_reader},
    },
    ids::{Commitment, Id},
    model::Subject,
    page, person,
    vocabulary::{Effect, Purpose, Role, Verb},
};

/// Seconds for which a downtime copy may be kept after its reader last renewed it.
pub const COPY_SECONDS: i64 = 7 * 24 * 3600;

json_object! {
    /// That a clinician has read a downtime copy.
    pub struct DowntimeReading {
        /// The id of the emergency that is reviewed for it.
        pub id: Id,
        /// Whose copy it was.
        pub patient: Id,
        /// Who read it.
        pub clinician: Id,
        /// A salted commitment to their reason.
        pub reason: Commitment,
        /// When, by the hospital's clock, seconds since 1970.
        pub at: i64,
    }
}

/// `KeepDowntimeCopy(patientId)`: announces or renews a copy. Only the announcement is logged.
pub(crate) fn keep(context: &mut Context<'_>, id: Id) -> Result<DowntimeCopy, ContractError> {
    let reader = designated_caller(context)?;
    let patient = copyable(context, &reader, &id)?;
    let now = context.now();
    let key = keys::downtime_copy(&id, &reader.id);
    let running = context.get::<DowntimeCopy>(&key)?.filter(|copy| now < copy.until);
    if running.is_none() {
        audit::step(context, Step::KeepDowntimeCopy, &reader.id, &patient.id)?;
    }
    let since = running.map_or(now, |copy| copy.since);
    let copy = DowntimeCopy { org: reader.msp, since, until: now.saturating_add(COPY_SECONDS) };
    context.put(&key, &copy)?;
    Ok(copy)
}

/// `EndDowntimeCopy(patientId)`: the reader has deleted its copy. It may have lost its designation.
pub(crate) fn end(context: &mut Context<'_>, patient: Id) -> Result<(), ContractError> {
    let key = keys::downtime_copy(&patient, &calling_reader(context)?.id);
    if context.bytes(&key)?.is_none() {
        return Err(error::ABSENT.because("the caller keeps no copy of this patient"));
    }
    context.delete(&key)
}

/// `ListDowntimeCopies()`: a copy is listed until its hospital has confirmed its deletion, or it has expired.
pub(crate) fn list(context: &mut Context<'_>) -> Result<Vec<DowntimeCopy>, ContractError> {
    let patient = person::caller(context)?;
    let mut copies = Vec::new();
    for reader in page::whole(context, "emcopy", &[patient.id.as_str()])?.concat() {
        let Some(reader) = Id::new(reader) else { continue };
        copies.extend(running_copy(context, &patient.id, &reader)?);
    }
    Ok(copies)
}

/// `ReportDowntimeReading(reading)`: it has happened, so neither an ended designation nor the patient's present setting prevents it.
///
/// It opens nothing, and does not count towards the clinician's daily limit.
pub(crate) fn report(
    context: &mut Context<'_>,
    reading: DowntimeReading,
) -> Result<(), ContractError> {
    let reader = calling_reader(context)?;
    let absent = || error::ABSENT.because("no such patient, or no such clinician at this hospital");
    let patient = person::find(context, &reading.patient)?;
    let patient = patient.filter(|found| found.role == Role::Patient).ok_or_else(absent)?;
    let clinician = person::find(context, &reading.clinician)?;
    let is_colleague =
        |found: &Subject| found.role == Role::Practitioner && found.msp == reader.msp;
    let clinician = clinician.filter(is_colleague).ok_or_else(absent)?;
    placement::check_patient(context, &patient.id)?;
    if reading.at < 0 {
        return Err(codes::VALUE.because("the time is before 1970").at("/reading/at"));
    }
    if context.bytes(&keys::emergency(&reading.id))?.is_some()
        || context.bytes(&keys::grant_ref(&reading.id))?.is_some()
    {
        return Err(error::TAKEN.because("it is reported already").at("/reading/id"));
    }
    let at = reading.at.min(context.now());
    let emergency = Emergency {
        id: reading.id.clone(),
        patient: patient.id.clone(),
        home: patient.msp.clone(),
        by: clinician.id.clone(),
        org: reader.msp,
        reason: reading.reason,
        full: false,
        at,
        review: None,
    };
    emergency::put_for_review(context, &emergency)?;
    let entry = audit::permitted(context, &clinician, Act::BreakGlass, &reading.id, Some(&patient));
    audit::write(context, &Entry { at, ..entry }, Some(&patient.msp))?;
    let epoch = lookup::epoch(context, &patient.id)?;
    context.event(EMERGENCY_ACCESS, &ConsentChange { grant: reading.id, epoch })
}

/// The patient, if the reader's hospital may add to their chart, and they allow emergency access by that hospital.
///
/// All refusals are one answer, as for break-glass access.
pub(crate) fn copyable(
    context: &mut Context<'_>,
    reader: &Subject,
    id: &Id,
) -> Result<Subject, ContractError> {
    let absent =
        || error::ABSENT.because("no such patient, or no downtime copy may be kept of them");
    let patient = person::patient(context, id)?.ok_or_else(absent)?;
    placement::check_patient(context, id)?;
    let as_reader = lookup::reader(context, reader, id)?;
    let now = context.now();
    let grants = lookup::grants_for(context, id, &as_reader)?;
    let is_blocked = grants.iter().any(|grant| {
        may_deny(grant, now) && grant.from <= now && grant.scope == Scope::everything()
    });
    if is_blocked
        || preset(context, id)?.mode == EmergencyMode::Forbid
        || closure::in_force(context, id)?.is_some()
        || writing::may_add(context, reader, &patient)?.is_none()
    {
        return Err(absent());
    }
    Ok(patient)
}

/// Whether a grant denies emergency reading of some record, now or later.
pub(crate) fn may_deny(grant: &Grant, now: i64) -> bool {
    grant.effect == Effect::Deny
        && grant.revoked.is_none()
        && now < grant.until
        && (grant.verbs.is_empty() || grant.verbs.contains(&Verb::Read))
        && (grant.purposes.is_empty() || grant.purposes.contains(&Purpose::EmergencyTreatment))
}

/// The caller, if it is a reader whose designation holds.
pub(crate) fn designated_caller(context: &mut Context<'_>) -> Result<Subject, ContractError> {
    let reader = calling_reader(context)?;
    if !is_designated(context, &reader.id)? {
        return Err(not_a_reader());
    }
    Ok(reader)
}

fn calling_reader(context: &mut Context<'_>) -> Result<Subject, ContractError> {
    let caller = person::caller(context)?;
    let role = identity::emergency_role(context, &caller.id)?;
    let was_approved = role.is_some_and(|role| role.approved_by.is_some());
    if was_approved && is_reader(context, &caller.id)? { Ok(caller) } else { Err(not_a_reader()) }
}

fn not_a_reader() -> ContractError {
    error::EMERGENCY.because("two organisations have to name the caller as a downtime reader")
}
