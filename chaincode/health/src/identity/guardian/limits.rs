//! Who acts for a patient, and how far their grants may go.

use std::collections::BTreeSet;

use carecord_chaincode::{Context, ContractError};

use crate::{
    consent::{
        self,
        decision::is_grantee,
        grant::{Grant, Grantee},
        lookup,
        within::is_scope_within,
    },
    error,
    identity::guardian::model::{Basis, Guardian},
    ids::Id,
    model::Subject,
    page, person, policy,
    state_keys::identity as keys,
    status,
    vocabulary::{Effect, Purpose},
};

/// Most current and proposed guardians of one patient.
pub const GUARDIANS_MAX: usize = 16;

/// The guardianship by which one person may act for another now.
pub(crate) fn active(
    context: &mut Context<'_>,
    patient: &Id,
    guardian: &Id,
) -> Result<Option<Guardian>, ContractError> {
    Ok(find(context, patient, guardian)?.filter(|found| found.holds(context.now())))
}

/// A guardianship in any state. In a circle the main channel's entry counts, if it has one.
fn find(
    context: &mut Context<'_>,
    patient: &Id,
    guardian: &Id,
) -> Result<Option<Guardian>, ContractError> {
    if consent::from_home::home(context, patient)?.is_some() {
        return super::copies::in_use(context, patient, guardian);
    }
    let key = keys::guardian(patient, guardian);
    match status::parent_value(context, &key)? {
        Some(on_parent) => Ok(Some(on_parent)),
        None => context.get(&key),
    }
}

/// Everyone who is or was a guardian of a patient, those who have not accepted included.
pub(crate) fn all(context: &mut Context<'_>, patient: &Id) -> Result<Vec<Guardian>, ContractError> {
    let listed = |context: &mut Context<'_>| {
        let listed = page::whole(context, "guardian", &[patient.as_str()])?;
        Ok(BTreeSet::from_iter(listed.into_iter().flatten().filter_map(Id::new)))
    };
    let mut ids = listed(context)?;
    ids.extend(status::of_parent(context, listed)?.into_iter().flatten());
    ids.extend(context.proxy().and_then(|it| Id::new(it.agent.as_str())));
    let mut guardians = Vec::with_capacity(ids.len());
    for id in &ids {
        guardians.extend(find(context, patient, id)?);
    }
    Ok(guardians)
}

/// Whether somebody was a patient's guardian as a parent, and the patient has come of age. It adds nothing to the read set.
pub(crate) fn is_former_parent(
    context: &mut Context<'_>,
    patient: &Id,
    person: &Id,
) -> Result<bool, ContractError> {
    let found: Option<Guardian> = context.peek(&keys::guardian(patient, person))?;
    Ok(found.is_some_and(|it| {
        it.basis == Basis::Parent && it.accepted.is_some() && it.until <= context.now()
    }))
}

pub(crate) fn absent() -> ContractError {
    error::ABSENT.because("no such guardianship, or none that concerns the caller")
}

/// Refuses a grant that a guardian gives in a ward's name and that reaches beyond the guardianship; a denial only may not
/// outlast it.
pub(crate) fn check_grant(context: &mut Context<'_>, grant: &Grant) -> Result<(), ContractError> {
    let Some(guardian) = acting(context)? else { return Ok(()) };
    if grant.effect == Effect::Deny && concerns_guardians(context, grant)? {
        let reason = "one guardian does not shut another out";
        return Err(error::GUARDIAN.because(reason));
    }
    let within = is_scope_within(&grant.scope, &guardian.scope())
        && !grant.purposes.contains(&Purpose::PatientRequest);
    if grant.until <= guardian.until && (within || grant.effect == Effect::Deny) {
        return Ok(());
    }
    let reason = "a guardian grants within the guardianship's period and records, to professionals";
    Err(error::GUARDIAN.because(reason))
}

/// Notes the guardianship under which a permit is given or widened, if there is one: the permit ends with it.
pub(crate) fn note_guardian(
    context: &mut Context<'_>,
    patient: &Subject,
    grant: &Grant,
) -> Result<(), ContractError> {
    match acting(context)?.filter(|_| grant.effect == Effect::Permit) {
        Some(guardian) => note_giver(context, patient, &grant.id, &guardian.id),
        None => Ok(()),
    }
}

/// Notes on whose authority a permit rests: a guardianship's, or the patient's own.
pub(crate) fn note_giver(
    context: &mut Context<'_>,
    patient: &Subject,
    grant: &Id,
    giver: &Id,
) -> Result<(), ContractError> {
    let key = consent::keys::given_under(grant);
    context.put(&key, giver)?;
    policy::protect(context, &patient.msp, &[key])
}

/// Whether somebody whom a grant is about acts for its patient now.
fn concerns_guardians(context: &mut Context<'_>, grant: &Grant) -> Result<bool, ContractError> {
    for guardian in all(context, &grant.patient)? {
        if !guardian.holds(context.now()) {
            continue;
        }
        let on_parent = status::parent_value(context, &keys::subject(&guardian.guardian))?;
        let Some(person) = person::find(context, &guardian.guardian)?.or(on_parent) else {
            continue;
        };
        if is_grantee(&grant.grantee, &lookup::reader(context, &person, &grant.patient)?) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Refuses to change the grant that a guardianship rests on, and lets no guardian lift what the ward forbids guardians: two could do
/// so for each other.
pub(crate) fn check_change(context: &mut Context<'_>, grant: &Grant) -> Result<(), ContractError> {
    if let Grantee::Subject { subject } = &grant.grantee {
        let rests = active(context, &grant.patient, subject)?;
        if rests.is_some_and(|guardian| guardian.reads() && guardian.id == grant.id) {
            let reason = "it ends with the guardianship: call identity:EndGuardian";
            return Err(error::STATE.because(reason));
        }
    }
    if acting(context)?.is_some()
        && grant.effect == Effect::Deny
        && concerns_guardians(context, grant)?
    {
        let reason = "what the ward forbids a guardian is not for guardians to allow";
        return Err(error::GUARDIAN.because(reason));
    }
    Ok(())
}

/// The guardianship under which the current function runs.
pub(crate) fn acting(context: &mut Context<'_>) -> Result<Option<Guardian>, ContractError> {
    let Some(proxy) = context.proxy().cloned() else { return Ok(None) };
    let (Some(patient), Some(agent)) = (Id::new(proxy.principal), Id::new(proxy.agent)) else {
        return Ok(None);
    };
    active(context, &patient, &agent)
}
