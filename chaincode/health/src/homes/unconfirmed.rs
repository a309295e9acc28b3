//! Consent entries that the hospital has not endorsed. Only break-glass grants count, and only those move with a patient.

use bytes::Bytes;
use carecord_chaincode::{KeyValue, Stub, StubError};

use super::confirmed::{Confirmations, Hashes, hash, needs_hash, parse, peek};
use crate::{
    consent::{self, EmergencyMode, EmergencyPreset, Grant, Grantee},
    identity::EmergencyRole,
    state_keys,
    vocabulary::{Effect, Purpose, Verb},
};

/// An entry that is not listed, if it is a break-glass grant: those must be possible while the hospital is down.
///
/// It reads as revoked if the patient forbids emergency access, or if the practitioner's designation has ended.
/// A later designation does not revive it.
pub(super) fn as_break_glass(
    view: &mut dyn Stub,
    key: &str,
    value: &[u8],
) -> Result<Option<Bytes>, StubError> {
    let Some(mut grant) = parse::<Grant>(value) else { return Ok(None) };
    let Grantee::Subject { subject } = &grant.grantee else { return Ok(None) };
    if !is_break_glass(view, key, &grant)? {
        return Ok(None);
    }
    let preset: Option<EmergencyPreset> =
        peek(view, &consent::keys::emergency_preset(&grant.patient))?;
    let role: Option<EmergencyRole> = peek(view, &state_keys::identity::emergency_role(subject))?;
    let holds = preset.is_none_or(|it| it.mode != EmergencyMode::Forbid)
        && role.as_ref().is_some_and(|it| it.holds() && it.named <= grant.created);
    if !holds && view.timestamp().seconds < grant.until {
        grant.revoked = Some(role.and_then(|it| it.ended).unwrap_or(grant.created));
    }
    Ok(serde_json::to_vec(&grant).ok().map(Bytes::from))
}

fn is_break_glass(view: &mut dyn Stub, key: &str, grant: &Grant) -> Result<bool, StubError> {
    Ok(grant.effect == Effect::Permit
        && grant.purposes == [Purpose::EmergencyTreatment]
        && grant.verbs == [Verb::Read]
        && key == consent::keys::grant(&grant.patient, &grant.grantee.tag(), &grant.id)
        && view.peek_state(&consent::keys::emergency(&grant.id))?.is_some())
}

/// Whether a row counts only if it is listed.
fn must_be_listed(
    home: &mut dyn Stub,
    KeyValue { key, value }: &KeyValue,
) -> Result<bool, StubError> {
    Ok(needs_hash(key, value)
        && !parse(value).map_or(Ok(false), |it| is_break_glass(home, key, &it))?)
}

/// A leaving patient's rows, without those that the hospital has not endorsed.
pub(crate) fn without_forged(
    home: &mut dyn Stub,
    rows: Vec<KeyValue>,
) -> Result<Vec<KeyValue>, StubError> {
    let (mut lists, mut kept) = (Confirmations::default(), Vec::new());
    for row in rows {
        if !must_be_listed(home, &row)? || lists.covers(home, &row.key, &row.value)? {
            kept.push(row);
        }
    }
    Ok(kept)
}

/// The list for an arriving patient's rows.
pub(crate) fn hashes_of(home: &mut dyn Stub, rows: &[KeyValue]) -> Result<Hashes, StubError> {
    let mut hashes = Hashes::new();
    for row in rows {
        hashes.extend(must_be_listed(home, row)?.then(|| hash(&row.key, &row.value)));
    }
    Ok(hashes)
}
