//! The recovery of a patient of a home channel. Contacts and votes stay there, and the main channel learns only the new key.
//!
//! The new key calls `ConfirmRecovery` at home, then on the main channel until it returns true, and then `FinishRecovery`.

use carecord_chaincode::{Context, ContractError};

use super::{absent, claimed, conclude, ready};
use crate::{
    error,
    home::is_at_home,
    homes::{attested::Fact, confirmed, model::Home, placement},
    ids::{Id, KeyHash},
    model::Subject,
    person, policy,
    state_keys::identity as keys,
};

/// A recovery that has concluded at home. It counts until the patient's key or status changes.
#[derive(PartialEq, serde::Serialize, serde::Deserialize)]
struct Replacement {
    old: KeyHash,
    new: KeyHash,
    /// See [`note_status_change`].
    status: i64,
}

impl Replacement {
    fn by_caller(context: &mut Context<'_>, id: &Id) -> Result<Self, ContractError> {
        let old = person::patient(context, id)?.ok_or_else(absent)?.key_hash;
        let status = context.get(&keys::status_change(id))?.unwrap_or(0);
        Ok(Self { old, new: person::key_hash(context)?, status })
    }

    fn fact<'a>(&self, home: &'a Home) -> Fact<'a> {
        Fact::new(
            home,
            &["recovery", self.old.as_str(), self.new.as_str(), &self.status.to_string()],
        )
    }
}

/// `ConfirmRecovery(patientId)`: idempotent. Returns whether this channel's part is done.
pub(crate) fn confirm(context: &mut Context<'_>, id: Id) -> Result<bool, ContractError> {
    let (wanted, key) = (Replacement::by_caller(context, &id)?, keys::recovered(&id));
    if is_at_home(context) {
        placement::check_patient(context, &id)?;
        if context.get::<Replacement>(&key)?.as_ref() != Some(&wanted) {
            conclude(context, &id)?;
        }
        let hospital = claimed(context, &id)?.msp;
        context.put(&key, &wanted)?;
        return policy::protect(context, &hospital, &[key]).map(|()| true);
    }
    let Some(home) = placement::home_of(context, &id)? else {
        return ready(context, &id).map(|_| true);
    };
    claimed(context, &id)?;
    wanted.fact(&home).advance(context, |home| {
        confirmed::get::<Replacement>(home, &key)?
            .filter(|it| *it == wanted)
            .map(drop)
            .ok_or_else(absent)
    })
}

/// The patient, if the holders have attested a recovery for the calling key.
pub(super) fn confirmed_patient(
    context: &mut Context<'_>,
    home: &Home,
    id: &Id,
) -> Result<Subject, ContractError> {
    if !Replacement::by_caller(context, id)?.fact(home).is_attested(context)? {
        let reason = "the patient's home channel has confirmed no such recovery: call identity:ConfirmRecovery";
        return Err(error::ABSENT.because(reason));
    }
    claimed(context, id)
}

/// A suspended patient cannot veto. The main channel cannot delete a recovery at home, so it voids those that started earlier.
pub(in crate::identity) fn note_status_change(
    context: &mut Context<'_>,
    person: &Subject,
) -> Result<(), ContractError> {
    if placement::home_of(context, &person.id)?.is_some() {
        context.put(&keys::status_change(&person.id), &context.now())?;
    }
    Ok(())
}
