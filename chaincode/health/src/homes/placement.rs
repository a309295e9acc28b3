//! One channel has a patient's care. Every other channel refuses calls about that patient.
//!
//! The reads here stay out of the read set, so transactions on a network without home channels are unchanged.

use carecord_chaincode::{Context, ContractError, codes::CHANNEL};

use super::model::{Home, home_of_key};
use crate::{
    home,
    ids::{Id, MspId},
    model::Subject,
    status,
    vocabulary::Role,
};

/// What the main channel still does for a patient of a home channel.
const REGISTRATION: &[&str] = &[
    "homes:RegisterPatient",
    "identity:Get",
    "identity:Locate",
    "identity:Me",
    "identity:RegisterKey",
    "identity:RevokeKey",
    "identity:RotateKey",
    "identity:SetContact",
];

/// Refuses a call that involves a person who cannot take part on this channel.
pub(crate) fn check(context: &mut Context<'_>, person: &Subject) -> Result<(), ContractError> {
    match person.role {
        Role::Patient => check_patient(context, &person.id),
        Role::Practitioner | Role::Auditor | Role::Regulator => Ok(()),
        _ if home::parent(context.channel_id()).is_none() => Ok(()),
        role => {
            Err(CHANNEL.because(format!("home channels do not support the role {}", role.as_str())))
        }
    }
}

/// Refuses a call about a patient whose care is on another channel.
pub(super) fn check_patient(context: &mut Context<'_>, id: &Id) -> Result<(), ContractError> {
    let theirs: Option<String> = context.peek(&home_of_key(id))?;
    let is_allowed = match home::parent(context.channel_id()) {
        Some(_) => theirs.as_deref() == Some(context.channel_id()),
        None => theirs.is_none() || is_registration(context),
    };
    if is_allowed { Ok(()) } else { Err(elsewhere(theirs.as_deref())) }
}

/// Refuses `identity:RegisterPatient` for a patient who belongs on a home channel.
pub(crate) fn check_new_patient(
    context: &mut Context<'_>,
    hospital: &MspId,
    id: &Id,
) -> Result<(), ContractError> {
    if let Some(theirs) = status::parent_value::<String>(context, &home_of_key(id))? {
        return Err(elsewhere(Some(&theirs)));
    }
    let key = Home::key(&home::name(context.channel_id(), hospital.as_str()));
    match context.peek(&key)?.filter(Home::is_open) {
        Some(_) => Err(CHANNEL.because("this hospital registers new patients on its home channel")),
        None => Ok(()),
    }
}

/// Treats a person of another channel as absent, for code that goes through all members of an organisation.
pub(crate) fn if_here(
    found: Result<Option<Subject>, ContractError>,
) -> Result<Option<Subject>, ContractError> {
    found.or_else(|error| if error.code == CHANNEL { Ok(None) } else { Err(error) })
}

fn is_registration(context: &mut Context<'_>) -> bool {
    let function = context.stub().args().first();
    function.is_some_and(|function| REGISTRATION.iter().any(|it| it.as_bytes() == &function[..]))
}

fn elsewhere(home: Option<&str>) -> ContractError {
    CHANNEL.because(match home {
        Some(name) => format!("the call involves a patient of home channel {name}, and is not supported outside it"),
        None => "the call involves a patient of the main channel, and is not supported on a home channel".to_owned(),
    })
}
