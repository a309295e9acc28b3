//! Confirming an account in person, and undoing a confirmation.

use carecord_client::record_numbers;
use carecord_health::ids::Id;
use carecord_health::vocabulary::Role;
use carecord_sdk::health::calls;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::{Value, json};
use tokio::runtime::Handle;

use super::callers::{Caller, subject};
use super::pending::Entry;
use super::{Statement, lookups, submit};
use crate::Portal;
use crate::devices::record_now;
use crate::refusal::{Answer, Refusal};

#[derive(Deserialize)]
pub(super) struct Confirm {
    patient: Id,
    statement: Statement,
}

#[derive(Deserialize)]
pub(super) struct Undo {
    patient: Id,
}

/// The public keys for which the caller's browser encrypts a date of birth.
pub(super) fn sync_keys(portal: &Portal, caller: &Caller, _: IgnoredAny) -> Answer<Value> {
    caller.staff()?;
    let keys = Vec::from_iter(record_numbers::sync_keys(&portal.home)?.into_values());
    Ok(json!({"keys": keys}))
}

/// Repeating it with the same number corrects the name or the date of birth.
pub(super) fn confirm(portal: &Portal, caller: &Caller, request: Confirm) -> Answer<Value> {
    let (by, Confirm { patient, statement }) = (caller.staff()?, request);
    lookups::count(portal, caller)?;
    let account = subject(portal, &patient)?;
    if account.role != Role::Patient || !account.active {
        return Err(Refusal::Forbidden("only an active patient's account can be confirmed"));
    }
    let mut stores = portal.confirmations.stores()?;
    if let Some(refusal) = statement.conflict(portal, Some(&patient))? {
        return Ok(refusal);
    }
    stores.invitations.remove(|it| it.value.is_for(&statement.number))?;
    stores.waiting.put(Entry::new(patient.clone(), statement.sealed.clone()))?;
    statement.apply(portal, &patient, by)?;
    Ok(json!({}))
}

/// Idempotent. The link goes last, so that the desk still finds an interrupted undo.
pub(super) fn undo(portal: &Portal, caller: &Caller, Undo { patient }: Undo) -> Answer<Value> {
    let by = caller.staff()?;
    lookups::count(portal, caller)?;
    let mut stores = portal.confirmations.stores()?;
    if let Some(link) =
        record_numbers::current(&portal.home)?.iter().find(|it| it.patient == patient)
    {
        stores.invitations.remove(|it| it.value.is_used_by(&patient))?;
        stores.waiting.remove(|it| it.id == patient)?;
        submit(portal, calls::identity::unconfirm_patient(&patient))?;
        portal.devices.sign_outs.enqueue_undo(link)?;
        record_numbers::unlink(&portal.home, &patient, by)?;
        drop(stores);
        Handle::current().block_on(record_now(portal));
    }
    Ok(json!({}))
}

/// The encrypted details that the desk has left for the caller.
pub(super) fn waiting(portal: &Portal, caller: &Caller, _: IgnoredAny) -> Answer<Value> {
    let (patient, stores) = (caller.patient()?, portal.confirmations.stores()?);
    Ok(json!({"sealed": stores.waiting.get(patient).map(|it| &it.value)}))
}

/// The caller has stored them in a record.
pub(super) fn collected(portal: &Portal, caller: &Caller, _: IgnoredAny) -> Answer<Value> {
    let patient = caller.patient()?;
    portal.confirmations.stores()?.waiting.remove(|it| it.id == *patient)?;
    Ok(json!({}))
}
