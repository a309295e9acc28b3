//! Who may write a patient's records.

use carecord_chaincode::{Context, ContractError};

use crate::{
    closure,
    consent::{
        decision::{Facts, Reason},
        lookup,
    },
    error::ABSENT,
    ids::Id,
    model::Subject,
    person,
    vocabulary::{Decision, Purpose, Role, Verb},
};

/// Why somebody may write records of a patient.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Ground {
    /// They are the patient, or the patient granted them `submit`.
    Permitted,
    /// They practise where the patient is at home, and the patient does not forbid it.
    AtHome,
}

/// The patient for whom `author` may write such a record; that there is none and that it is not allowed look the same.
pub(crate) fn writable_patient(
    context: &mut Context<'_>,
    author: &Subject,
    patient: &Id,
    draft: &Facts,
) -> Result<Subject, ContractError> {
    let absent = || ABSENT.because("no such patient, or no right to write for them");
    let patient = person::patient(context, patient)?.ok_or_else(absent)?;
    closure::check_not_duplicate(context, &patient.id)?;
    match may_write(context, author, &patient, draft)? {
        Some(_) => Ok(patient),
        None => Err(absent()),
    }
}

/// On what ground `author` may write such a record of a patient; none if they may not.
pub(crate) fn may_write(
    context: &mut Context<'_>,
    author: &Subject,
    patient: &Subject,
    draft: &Facts,
) -> Result<Option<Ground>, ContractError> {
    let purpose = match author.role {
        Role::Patient => Purpose::PatientRequest,
        _ => Purpose::Treatment,
    };
    let (verdict, _) = lookup::ask(context, author, &patient.id, draft, Verb::Submit, purpose)?;
    let at_home = author.role == Role::Practitioner && author.msp == patient.msp;
    Ok(match verdict.decision {
        Decision::Permit => Some(Ground::Permitted),
        Decision::Deny if at_home && verdict.reason == Reason::Default => Some(Ground::AtHome),
        Decision::Deny => None,
    })
}

/// The patient, if a grant of theirs lets `author` add records.
pub(crate) fn permitting(
    context: &mut Context<'_>,
    author: &Subject,
    patient: &Id,
) -> Result<Option<Subject>, ContractError> {
    let Some(patient) = person::patient(context, patient)? else { return Ok(None) };
    Ok((may_add(context, author, &patient)? == Some(Ground::Permitted)).then_some(patient))
}

/// On which ground `author` may add a record without tags.
pub(crate) fn may_add(
    context: &mut Context<'_>,
    author: &Subject,
    patient: &Subject,
) -> Result<Option<Ground>, ContractError> {
    // No record has its patient's id.
    let draft = Facts {
        id: patient.id.clone(),
        tags: Vec::new(),
        created: context.now(),
        withdrawn: false,
    };
    may_write(context, author, patient, &draft)
}
