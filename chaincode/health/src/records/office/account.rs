//! Whether an account is closed, and for its records office who can act for the patient.

use carecord_chaincode::{Context, ContractError, json_object};

use super::closing;
use crate::{
    closure::{AccountLinks, Closure},
    consent::{decision::is_fellow_patient, lookup, resuming, writing::permitting},
    error,
    identity::{Guardian, guardian::limits, recovery},
    ids::Id,
    model::Subject,
    person,
    vocabulary::{Effect, Role},
};

json_object! {
    /// The state of a patient's account. Only the hospital's records officers get the last four fields, but the patient gets `closure`
    /// and `duplicates`, and the hospital's registrars and a clinician whom the patient lets write get `duplicates`.
    pub struct PatientAccount {
        /// Whether the patient's death is recorded.
        pub deceased: bool,
        /// The account that has its records, if it is a duplicate.
        pub duplicate_of: Option<Id>,
        /// Whether it has received records from another account, whose keys the patient's client can fetch.
        pub was_linked: bool,
        /// The duplicates whose records it has.
        pub duplicates: Vec<Id>,
        /// Its closure, proposed or in force.
        pub closure: Option<Closure>,
        /// Who is the patient's guardian or representative now, and is not blocked.
        pub guardians: Vec<Guardian>,
        /// Who can agree to a key recovery now.
        pub recovery_contacts: Vec<Id>,
    }
}

/// `Account(patientId)`: for the patient, their hospital's staff, and who has a permit or lost it with the closure.
pub(crate) fn get(context: &mut Context<'_>, id: Id) -> Result<PatientAccount, ContractError> {
    let caller = person::actor(context)?;
    let patient = closing::patient(context, &id)?;
    let now = context.now();
    let closure = closing::current(context, &patient)?;
    let in_force = closure.as_ref().filter(|it| it.is_in_force());
    let links = AccountLinks::of(context, &id)?;
    let mut account = PatientAccount {
        deceased: in_force.is_some_and(Closure::is_recorded_death),
        duplicate_of: in_force.and_then(|it| it.terms.duplicate_of.clone()),
        was_linked: patient
            .encryption_key
            .as_ref()
            .is_some_and(|it| it.registration.seq == links.key_number),
        duplicates: Vec::new(),
        closure: closure.clone().filter(|_| caller.id == id),
        guardians: Vec::new(),
        recovery_contacts: Vec::new(),
    };
    if closing::is_officer_of(context, &caller, &patient)? {
        account.duplicates = links.duplicates;
        account.closure = closure;
        for guardianship in limits::all(context, &id)? {
            if guardianship.holds(now)
                && !resuming::is_blocked(context, &id, &guardianship.guardian)?
            {
                account.guardians.push(guardianship);
            }
        }
        account.recovery_contacts = recovery::contacts(context, &id)?.contacts;
        return Ok(account);
    }
    if caller.role == Role::Admin {
        if caller.msp != patient.msp {
            return Err(error::ABSENT.because("no such patient"));
        }
        return Ok(PatientAccount { duplicates: links.duplicates, ..account });
    }
    if caller.id == id
        || caller.role == Role::Practitioner && permitting(context, &caller, &id)?.is_some()
    {
        account.duplicates = links.duplicates;
    }
    let is_at_home = caller.role == Role::Practitioner && caller.msp == patient.msp;
    if caller.id == id
        || is_at_home
        || had_permit(context, &caller, &id, in_force.map_or(now, |it| it.at))?
    {
        return Ok(account);
    }
    Err(error::ABSENT.because("no such patient, or none whose account the caller may see"))
}

fn had_permit(
    context: &mut Context<'_>,
    caller: &Subject,
    patient: &Id,
    at: i64,
) -> Result<bool, ContractError> {
    let reader = lookup::reader(context, caller, patient)?;
    let grants = lookup::grants_for(context, patient, &reader)?;
    let held = || grants.iter().filter(|it| at <= it.revoked.unwrap_or(it.until));
    let is_blocked = held()
        .any(|it| it.effect == Effect::Deny && it.revoked.is_none() && !it.scope.names_records());
    Ok(!is_blocked
        && held().any(|it| it.effect == Effect::Permit && !is_fellow_patient(&it.grantee, &reader)))
}
