//! A hospital's confirmation that an account belongs to one of its patients (decision 52).
//!
//! The ledger holds a salted commitment to the name, date of birth and record number. The values are in an encrypted record.

use carecord_chaincode::{Context, ContractError, codes, json_object};

use crate::{
    audit::{self, Step},
    consent::{
        decision::{is_fellow_patient, purposes_of},
        lookup,
    },
    error,
    homes::placement,
    ids::{Commitment, Id, MspId},
    model::Subject,
    page, person, policy,
    state_keys::identity as keys,
    vocabulary::{Effect, OrgKind, Purpose, Role, Verb},
};

/// Most patients in one call of `Confirmations`.
const PATIENTS_MAX: usize = 100;

json_object! {
    /// What one hospital last said about an account.
    pub struct PatientConfirmation {
        /// The account.
        pub patient: Id,
        /// The hospital.
        pub org: MspId,
        /// The commitment to the confirmed details; none if the hospital has withdrawn its confirmation.
        pub commitment: Option<Commitment>,
        /// When, seconds since 1970.
        pub at: i64,
    }
}

/// `ConfirmPatient(patientId, commitment)`: replaces the hospital's earlier confirmation.
pub(crate) fn confirm(
    context: &mut Context<'_>,
    patient: Id,
    commitment: Commitment,
) -> Result<(), ContractError> {
    write(context, patient, Some(commitment))
}

/// `UnconfirmPatient(patientId)`. The entry stays, so that readers also distrust what the hospital's EHR wrote about the account.
pub(crate) fn unconfirm(context: &mut Context<'_>, patient: Id) -> Result<(), ContractError> {
    write(context, patient, None)
}

fn write(
    context: &mut Context<'_>,
    patient: Id,
    commitment: Option<Commitment>,
) -> Result<(), ContractError> {
    let org = person::admin_org_of(context, OrgKind::Hospital)?.msp;
    if person::find(context, &patient)?.is_none_or(|it| it.role != Role::Patient) {
        return Err(error::ABSENT.because("no such patient"));
    }
    audit::step(
        context,
        if commitment.is_some() { Step::Confirm } else { Step::Unconfirm },
        &patient,
        &patient,
    )?;
    let key = keys::confirmation(&patient, org.as_str());
    let confirmation = PatientConfirmation { patient, org, commitment, at: context.now() };
    context.put(&key, &confirmation)?;
    policy::protect(context, &confirmation.org, &[key])
}

/// `Confirmations(patientIds)`. They reveal where somebody is treated, so other patients are left out.
pub(crate) fn list(
    context: &mut Context<'_>,
    patients: Vec<Id>,
) -> Result<Vec<PatientConfirmation>, ContractError> {
    let caller = person::caller(context)?;
    if patients.len() > PATIENTS_MAX {
        let reason = format!("at most {PATIENTS_MAX} patients are asked for");
        return Err(codes::VALUE.because(reason).at("/patientIds"));
    }
    let mut found = Vec::new();
    for patient in &patients {
        placement::check_patient(context, patient)?;
        if caller.id != *patient && !has_permit(context, &caller, patient)? {
            continue;
        }
        for org in page::whole(context, "confirmed", &[patient.as_str()])?.iter().flatten() {
            found.extend(context.get::<PatientConfirmation>(&keys::confirmation(patient, org))?);
        }
    }
    Ok(found)
}

/// Whether a permit to read is in force, for a purpose of the caller's role that is not denied. A break-glass declaration counts.
fn has_permit(
    context: &mut Context<'_>,
    caller: &Subject,
    patient: &Id,
) -> Result<bool, ContractError> {
    let (reader, now) = (lookup::reader(context, caller, patient)?, context.now());
    let mut grants = lookup::grants_for(context, patient, &reader)?;
    grants.retain(|it| it.revoked.is_none() && it.from <= now && now < it.until);
    // A denial that names no verb or no purpose covers them all.
    let is_denied = |purpose: &Purpose| {
        grants.iter().filter(|it| it.effect == Effect::Deny && !it.scope.names_records()).any(
            |it| {
                (it.verbs.is_empty() || it.verbs.contains(&Verb::Read))
                    && (it.purposes.is_empty() || it.purposes.contains(purpose))
            },
        )
    };
    let permits =
        grants.iter().filter(|it| it.effect == Effect::Permit && it.verbs.contains(&Verb::Read));
    let mut purposes =
        permits.filter(|it| !is_fellow_patient(&it.grantee, &reader)).flat_map(|it| &it.purposes);
    Ok(purposes.any(|it| purposes_of(caller.role).contains(it) && !is_denied(it)))
}
