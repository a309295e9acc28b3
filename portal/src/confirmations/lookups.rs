//! Finding an account by its record number, or by a short code that its patient reads out.

use std::collections::BTreeMap;

use carecord_client::clock::now_unix_s;
use carecord_client::record_numbers;
use carecord_health::ids::Id;
use carecord_health::vocabulary::Role;
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::{Value, json};

use super::callers::Caller;
use crate::Portal;
use crate::expiry::is_in_force;
use crate::refusal::{Answer, Refusal};

/// The period in which lookups are counted.
const PERIOD_SECONDS: i64 = 600;
/// Lookups, invitations and confirmations by one member of staff in that period.
const STAFF_LOOKUPS_MAX: u32 = 60;
/// Short codes that one patient may try in that period.
const PATIENT_LOOKUPS_MAX: u32 = 10;
/// Most short codes at a time, and most patients whose lookups are counted.
const ENTRIES_MAX: usize = 10_000;
/// How long a short code is valid.
const CODE_SECONDS: i64 = 900;
/// Consonants only, as in RFC 8628: a code is neither a name nor a record number.
const CODE_ALPHABET: &[u8] = b"BCDFGHJKLMNPQRSTVWXZ";
const CODE_LENGTH: usize = 8;

#[derive(Default)]
pub(super) struct Lookups {
    /// By caller: how many, and when the period ends.
    counts: BTreeMap<Id, (u32, i64)>,
    /// By code: the account, and when the code expires.
    codes: BTreeMap<String, (Id, i64)>,
}

#[derive(Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Find {
    Number(String),
    Patient(Id),
}

#[derive(Deserialize)]
pub(super) struct Resolve {
    code: String,
}

/// Counts a request against the caller's rate limit.
pub(super) fn count(portal: &Portal, caller: &Caller) -> Answer<()> {
    let (mut lookups, now) = (portal.confirmations.lookups.lock(), now_unix_s());
    let is_patient = caller.role == Role::Patient;
    lookups.counts.retain(|_, (_, until)| is_in_force(*until, PERIOD_SECONDS, now));
    // Anybody can become a patient, and many of them must not lock the staff out.
    if is_patient && lookups.counts.len() >= ENTRIES_MAX {
        return Err(Refusal::Busy);
    }
    let limit = if is_patient { PATIENT_LOOKUPS_MAX } else { STAFF_LOOKUPS_MAX };
    let (count, _) = lookups.counts.entry(caller.id.clone()).or_insert((0, now + PERIOD_SECONDS));
    if *count >= limit {
        return Err(Refusal::TooMany("too many lookups; try again in ten minutes"));
    }
    *count += 1;
    Ok(())
}

/// The link of a number or an account, or null.
pub(super) fn find(portal: &Portal, caller: &Caller, request: Find) -> Answer<Value> {
    if !caller.is_officer(portal)? {
        caller.staff()?;
    }
    count(portal, caller)?;
    let found = record_numbers::current(&portal.home)?.into_iter().find(|link| match &request {
        Find::Number(number) => link.has_number(number),
        Find::Patient(patient) => link.patient == *patient,
    });
    Ok(json!(found))
}

/// Replaces the caller's earlier code.
pub(super) fn new_code(portal: &Portal, caller: &Caller, _: IgnoredAny) -> Answer<Value> {
    let (patient, now) = (caller.patient()?, now_unix_s());
    let letter =
        |_| char::from(CODE_ALPHABET[rand::random::<u32>() as usize % CODE_ALPHABET.len()]);
    let (code, until) = (String::from_iter((0..CODE_LENGTH).map(letter)), now + CODE_SECONDS);
    let mut lookups = portal.confirmations.lookups.lock();
    lookups
        .codes
        .retain(|_, (id, until)| is_in_force(*until, CODE_SECONDS, now) && *id != *patient);
    if lookups.codes.len() >= ENTRIES_MAX || lookups.codes.contains_key(&code) {
        return Err(Refusal::Busy);
    }
    lookups.codes.insert(code.clone(), (patient.clone(), until));
    Ok(json!({"code": code, "until": until}))
}

/// The account behind a short code, or null.
pub(super) fn resolve(portal: &Portal, caller: &Caller, request: Resolve) -> Answer<Value> {
    count(portal, caller)?;
    let lookups = portal.confirmations.lookups.lock();
    let found = lookups
        .codes
        .get(&request.code)
        .filter(|(_, until)| is_in_force(*until, CODE_SECONDS, now_unix_s()));
    Ok(found.map_or(Value::Null, |(patient, _)| json!({"patient": patient})))
}
