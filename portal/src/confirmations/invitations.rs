//! Printed invitations. The proof is an HMAC of the date of birth under the secret in the QR code. The portal lacks that secret,
//! and whoever finds the letter lacks the proof's hash, so neither can try dates offline.

use carecord_health::ids::{Commitment, Id};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use sha2::{Digest, Sha256};

use super::Statement;
use super::callers::Caller;
use super::pending::Entry;
use crate::Portal;
use crate::refusal::{Answer, Refusal};

/// Wrong dates of birth after which an invitation is locked.
const TRIES_MAX: u8 = 5;

#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Invitation {
    statement: Statement,
    /// SHA-256 of the proof.
    check: Commitment,
    by: Id,
    tries_left: u8,
    /// The account that has used it. Only that account can repeat an interrupted acceptance.
    patient: Option<Id>,
}

impl Invitation {
    pub(super) fn is_for(&self, number: &str) -> bool {
        self.statement.number.eq_ignore_ascii_case(number)
    }

    pub(super) fn is_used_by(&self, patient: &Id) -> bool {
        self.patient.as_ref() == Some(patient)
    }
}

#[derive(Deserialize)]
pub(super) struct Invite {
    id: Id,
    check: Commitment,
    statement: Statement,
}

#[derive(Deserialize)]
pub(super) struct ByNumber {
    number: String,
}

#[derive(Deserialize)]
pub(super) struct Redeem {
    id: Id,
    proof: String,
    /// Without it, the patient only looks at the details.
    #[serde(default)]
    accept: bool,
}

/// Replaces any earlier invitation for the number.
pub(super) fn invite(portal: &Portal, caller: &Caller, request: Invite) -> Answer<Value> {
    let (by, Invite { id, check, statement }) = (caller.staff()?.clone(), request);
    super::lookups::count(portal, caller)?;
    let mut stores = portal.confirmations.stores()?;
    if let Some(refusal) = statement.conflict(portal, None)? {
        return Ok(refusal);
    }
    stores.invitations.remove(|it| it.value.is_for(&statement.number))?;
    let entry =
        Entry::new(id, Invitation { statement, check, by, tries_left: TRIES_MAX, patient: None });
    let answer = json!({"until": entry.until});
    stores.invitations.put(entry).map(|()| answer)
}

/// The unused invitation for a number, or null.
pub(super) fn status(portal: &Portal, caller: &Caller, request: ByNumber) -> Answer<Value> {
    caller.staff()?;
    super::lookups::count(portal, caller)?;
    let stores = portal.confirmations.stores()?;
    let found = stores.invitations.find(|it| it.is_for(&request.number) && it.patient.is_none());
    Ok(found.map_or(Value::Null, |it| json!({"until": it.until, "triesLeft": it.value.tries_left})))
}

pub(super) fn cancel(portal: &Portal, caller: &Caller, request: ByNumber) -> Answer<Value> {
    caller.staff()?;
    let mut stores = portal.confirmations.stores()?;
    if stores.invitations.find(|it| it.is_for(&request.number) && it.patient.is_some()).is_some() {
        return Ok(json!({"refused": "numberTaken"}));
    }
    stores.invitations.remove(|it| it.value.is_for(&request.number))?;
    Ok(json!({}))
}

pub(super) fn redeem(portal: &Portal, caller: &Caller, request: Redeem) -> Answer<Value> {
    let (patient, mut stores) = (caller.patient()?, portal.confirmations.stores()?);
    let is_open =
        |it: &Invitation| it.tries_left > 0 && (it.patient.is_none() || it.is_used_by(patient));
    let found = stores.invitations.get(&request.id).filter(|it| is_open(&it.value));
    let mut entry = found.ok_or(Refusal::Spent)?.clone();
    let Invitation { statement, check, by, tries_left, .. } = entry.value.clone();
    // The try is stored before it is judged, so that a full disk gives no free guesses.
    entry.value.tries_left -= 1;
    stores.invitations.put(entry.clone())?;
    if hex::encode(Sha256::digest(request.proof.as_bytes())) != check.as_str() {
        return Ok(json!({"refused": "wrongDate", "triesLeft": entry.value.tries_left}));
    }
    entry.value.tries_left = tries_left;
    stores.invitations.put(entry.clone())?;
    if let Some(refusal) = statement.conflict(portal, Some(patient))? {
        return Ok(refusal);
    }
    if request.accept {
        entry.value.patient = Some(patient.clone());
        stores.invitations.put(entry)?;
        statement.apply(portal, patient, &by)?;
    }
    Ok(json!({"sealed": statement.sealed}))
}
