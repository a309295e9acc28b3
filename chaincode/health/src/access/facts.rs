//! What several of a vault's checks ask the committed state.

use crate::{
    closure::{Closure, Origin, refiled_key},
    committed::{Committed, NotGranted, read},
    consent::{self, Grant, grant::GrantRef},
    identity::Guardian,
    ids::{Id, KeyHash},
    model::{Record, Subject},
    state_keys,
    vocabulary::Role,
};

/// How far the clock of who signed may run ahead of the vault's, in seconds.
pub const CLOCK_SKEW: i64 = 60;

/// Whether the ledger knows this record as erased: vaults then delete its contents, wraps and shares for good.
///
/// The tombstone alone does not count. The record has to be gone as well, and no organisation alone can remove that: its key
/// has the policy of [`crate::policy`]. All functions that let in or hand out deny what is erased, since they find no record.
pub fn is_erased(state: &dyn Committed, record: &Id) -> bool {
    state.value(&state_keys::records::record(record)).is_none()
        && state.value(&state_keys::records::erased(record)).is_some()
}

pub(super) fn subject(state: &dyn Committed, key: &KeyHash) -> Result<Subject, NotGranted> {
    let id: Id = read(state, &state_keys::identity::key_ref(key))?;
    let subject: Subject = read(state, &state_keys::identity::subject(&id))?;
    // After a recovery the old key still leads to the person, and speaks for them no more.
    if subject.key_hash == *key { Ok(subject) } else { Err(NotGranted::Withdrawn) }
}

/// The account under which a record was filed, if a link has moved it. Vaults keep its key shares, because the link can be undone.
pub fn former_owner(state: &dyn Committed, record: &Record) -> Option<Id> {
    read::<Origin>(state, &refiled_key(&record.owner, &record.id)).ok().map(|it| it.account)
}

pub(super) fn has_died(state: &dyn Committed, patient: &Id) -> bool {
    read::<Closure>(state, &Closure::key(patient)).is_ok_and(|it| it.is_recorded_death())
}

pub(super) fn is_guardian(state: &dyn Committed, patient: &Id, guardian: &Id, now: i64) -> bool {
    read::<Guardian>(state, &state_keys::identity::guardian(patient, guardian))
        .is_ok_and(|found| found.holds(now))
}

pub(super) fn is_of_stopped_study(state: &dyn Committed, reader: Role, tags: &[Id]) -> bool {
    state_keys::stopped_studies(reader, tags).any(|key| state.value(&key).is_some())
}

/// Whether a grant is there, not revoked and not over.
pub(super) fn holds(state: &dyn Committed, id: &Id, now: i64) -> bool {
    let grant = read::<GrantRef>(state, &consent::keys::grant_ref(id)).and_then(|place| {
        read::<Grant>(state, &consent::keys::grant(&place.patient, &place.grantee, id))
    });
    grant.is_ok_and(|grant| !has_ended(state, &grant, now))
}

/// Whether a stored grant is revoked or over.
pub(super) fn has_ended(state: &dyn Committed, grant: &Grant, now: i64) -> bool {
    grant.revoked.is_some()
        || now >= grant.until
        || state.value(&consent::keys::revoked_without_home(&grant.id)).is_some()
}
