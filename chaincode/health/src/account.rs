//! The state of a patient's account, the same on every channel (decision 89).
//!
//! A closure is stored on the patient's own channel. Other channels cannot read a home channel, so the main channel has a copy
//! of its result. All reads here stay out of the read set, so transactions are the same as on an older peer.
//!
//! | key | value |
//! |---|---|
//! | `accountstate` patient | [`Published`], on the main channel |

use carecord_chaincode::{Context, ContractError};

use crate::{
    closure::{self, AccountLinks},
    error,
    home::on_main,
    ids::Id,
    model::Subject,
    state_keys,
    store::build,
    vocabulary::Role,
};

/// Whether an account's key may act. A represented account is an active one that has a guardian.
#[derive(Clone, Debug, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum AccountState {
    #[default]
    Active,
    /// It is a duplicate of this account.
    Merged(Id),
    Deceased,
}

/// What the main channel knows about an account of any channel.
#[derive(Default, serde::Serialize, serde::Deserialize)]
pub(crate) struct Published {
    pub(crate) state: AccountState,
    /// The accounts that are merged into this one.
    pub(crate) duplicates: Vec<Id>,
    /// How often `state` has changed.
    pub(crate) changes: u64,
}

// === impl AccountState ===

impl AccountState {
    /// By the closure in force.
    pub(crate) fn after(closure: Option<closure::Closure>) -> Self {
        match closure.filter(closure::Closure::is_in_force).map(|closed| closed.terms.duplicate_of)
        {
            None => Self::Active,
            Some(Some(kept)) => Self::Merged(kept),
            Some(None) => Self::Deceased,
        }
    }

    /// Whoever has the key of a closed account may be somebody else, so that key can do nothing.
    pub(crate) fn check_may_act(&self) -> Result<(), ContractError> {
        match self {
            Self::Active => Ok(()),
            Self::Merged(_) => Err(error::PERSON
                .because("a records office has linked this account to the patient's other one: use that. If you have none, contact the hospital")
                .at("/account/merged")),
            Self::Deceased => Err(error::PERSON
                .because("this patient's death is recorded. If that is wrong, the hospital's records office reopens the account: do not register again")
                .at("/account/deceased")),
        }
    }
}

// === impl Published ===

impl Published {
    pub(crate) fn of(main: &mut Context<'_>, patient: &Id) -> Result<Self, ContractError> {
        Ok(main.peek(&Self::key(patient))?.unwrap_or_default())
    }

    /// Records an account's new state on the main channel, also with the account that it is or was merged into.
    pub(crate) fn change(
        main: &mut Context<'_>,
        patient: &Id,
        state: AccountState,
    ) -> Result<(), ContractError> {
        let before: Self = main.get(&Self::key(patient))?.unwrap_or_default();
        if before.state == state {
            return Ok(());
        }
        for (each, is_merged) in [(&before.state, false), (&state, true)] {
            let AccountState::Merged(kept) = each else { continue };
            let mut other: Self = main.get(&Self::key(kept))?.unwrap_or_default();
            other.duplicates.retain(|duplicate| duplicate != patient);
            other.duplicates.extend(is_merged.then(|| patient.clone()));
            main.put(&Self::key(kept), &other)?;
        }
        main.put(&Self::key(patient), &Self { state, changes: before.changes + 1, ..before })
    }

    fn key(patient: &Id) -> String {
        build("accountstate", &[patient.as_str()])
    }
}

/// The state of a patient's account.
pub(crate) fn state(
    context: &mut Context<'_>,
    patient: &Id,
) -> Result<AccountState, ContractError> {
    let stored = |own: &mut Context<'_>| closure::in_force(own, patient).map(AccountState::after);
    read(context, patient, stored, |published| published.state)
}

/// The ids under which a person's bills, visits, log and grants are stored: their own, and then those of their duplicates.
pub(crate) fn all_of(
    context: &mut Context<'_>,
    person: &Subject,
) -> Result<Vec<Id>, ContractError> {
    match person.role {
        Role::Patient => with_duplicates(context, &person.id),
        _ => Ok(vec![person.id.clone()]),
    }
}

/// The same for a patient.
pub(crate) fn with_duplicates(
    context: &mut Context<'_>,
    patient: &Id,
) -> Result<Vec<Id>, ContractError> {
    let mut ids = vec![patient.clone()];
    ids.extend(duplicates(context, patient)?);
    Ok(ids)
}

/// Whether `account` is the person's own, or is merged into it.
pub(crate) fn is_of(
    context: &mut Context<'_>,
    person: &Subject,
    account: &Id,
) -> Result<bool, ContractError> {
    Ok(person.id == *account || all_of(context, person)?.contains(account))
}

pub(crate) fn duplicates(
    context: &mut Context<'_>,
    patient: &Id,
) -> Result<Vec<Id>, ContractError> {
    let stored = |own: &mut Context<'_>| {
        let links: Option<AccountLinks> = own.peek(&AccountLinks::key(patient))?;
        Ok(links.unwrap_or_default().duplicates)
    };
    read(context, patient, stored, |published| published.duplicates)
}

/// Reads from the patient's own channel if that is this one or the main channel, and otherwise from the published copy.
fn read<T>(
    context: &mut Context<'_>,
    patient: &Id,
    stored: impl Fn(&mut Context<'_>) -> Result<T, ContractError>,
    published: impl Fn(Published) -> T,
) -> Result<T, ContractError> {
    let key = state_keys::home_of(patient);
    let here = context.channel_id().to_owned();
    // A home channel's view has this row of the main channel already. A move runs without that view.
    if context.peek::<String>(&key)?.as_ref() == Some(&here) {
        return stored(context);
    }
    let elsewhere = on_main(context, |main| match main.peek::<String>(&key)? {
        None => stored(main).map(Some),
        Some(home) if home == here => Ok(None),
        Some(_) => Ok(Some(published(Published::of(main, patient)?))),
    })?;
    elsewhere.map_or_else(|| stored(context), Ok)
}
