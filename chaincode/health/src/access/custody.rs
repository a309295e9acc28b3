//! Emergencies: which share a custodian keeps, and when it hands it out.
//!
//! Beyond what every release needs ([`super::access_granted`], [`super::still_granted`]), the access rests on an emergency
//! grant: made by this reader for this patient at most [`SECONDS`] ago, not revoked, not found unjustified, and by a practitioner whom
//! two organisations still name.

use crate::{
    access::facts::{holds, is_guardian, subject},
    audit::{self, Entry},
    closure::AccountLinks,
    committed::{Committed, NotGranted, read},
    common_events::RecordAccess,
    consent::{self, Emergency, EmergencyMode, EmergencyPreset, Outcome, SECONDS},
    identity::EmergencyRole,
    ids::{Id, Kid, MspId},
    keys::{self, EncryptionKey, custodian_id},
    model::Record,
    state_keys,
    vocabulary::{Decision, Purpose},
};

/// Whether a share for this key of an organisation's may be kept there: it is the organisation's registered key, and the patient
/// does not forbid emergencies.
pub fn is_custodian(
    state: &dyn Committed,
    record: &Id,
    org: &MspId,
    (owner, kid): (&Id, &Kid),
) -> bool {
    let key = read::<EncryptionKey>(state, &state_keys::identity::custodian(org));
    let several = read::<Record>(state, &state_keys::records::record(record))
        .is_ok_and(|r| r.keepers.len() > 1);
    *owner == custodian_id(org)
        && key.is_ok_and(|key| key.registration.kid == *kid)
        && several
        && !forbids_emergencies(state, record)
}

/// Whether a record's patient lets no emergency open anything.
pub fn forbids_emergencies(state: &dyn Committed, record: &Id) -> bool {
    let Ok(record) = read::<Record>(state, &state_keys::records::record(record)) else {
        return true;
    };
    let preset = read::<EmergencyPreset>(state, &consent::keys::emergency_preset(&record.owner));
    preset.is_ok_and(|preset| preset.mode == EmergencyMode::Forbid)
}

/// The reader's public key for a permitted access that rests on an emergency grant which still holds.
pub fn emergency_granted(
    state: &dyn Committed,
    tx_id: &str,
    evidence: &RecordAccess,
    now: i64,
) -> Result<Vec<u8>, NotGranted> {
    let entry: Entry = read(state, &audit::keys::audit(tx_id, &evidence.record))?;
    let record: Record = read(state, &state_keys::records::record(&evidence.record))?;
    let reader = subject(state, &evidence.reader)?;
    let role = read::<EmergencyRole>(state, &state_keys::identity::emergency_role(&reader.id));
    let counts = |id: &Id| {
        read::<Emergency>(state, &consent::keys::emergency(id)).is_ok_and(|emergency| {
            emergency.by == reader.id
                && emergency.patient == record.owner
                && emergency.review.as_ref().is_none_or(|it| it.outcome == Outcome::Justified)
                && now < emergency.at.saturating_add(SECONDS)
        }) && holds(state, id, now)
    };
    let permitted = entry.decision == Decision::Permit
        && entry.actor == reader.id
        && entry.purpose == Some(Purpose::EmergencyTreatment);
    if !permitted || !role.is_ok_and(|role| role.holds()) || !entry.grants.iter().any(counts) {
        return Err(NotGranted::NoEmergency);
    }
    let key = reader.encryption_key.ok_or(NotGranted::Withdrawn)?;
    keys::decode(&key.registration.key).ok_or(NotGranted::Withdrawn)
}

/// The reader's public key, if a permitted access is that of a designated downtime reader whose copy is announced.
pub fn downtime_granted(
    state: &dyn Committed,
    tx_id: &str,
    evidence: &RecordAccess,
    now: i64,
) -> Option<Vec<u8>> {
    let entry: Entry = read(state, &audit::keys::audit(tx_id, &evidence.record)).ok()?;
    if entry.decision != Decision::Permit
        || !entry.grants.contains(&consent::emergency_terms::downtime_grant_id())
    {
        return None;
    }
    let reader = subject(state, &evidence.reader).ok()?;
    read::<MspId>(state, &state_keys::identity::downtime_reader(&reader.id)).ok()?;
    let role: EmergencyRole =
        read(state, &state_keys::identity::emergency_role(&reader.id)).ok()?;
    let copy_key = consent::keys::downtime_copy(entry.patient.as_ref()?, &reader.id);
    let copy: consent::DowntimeCopy = read(state, &copy_key).ok()?;
    let holds = entry.actor == reader.id
        && role.holds()
        && now < copy.until
        && !forbids_emergencies(state, &evidence.record);
    keys::decode(&reader.encryption_key?.registration.key).filter(|_| holds)
}

/// The reader's public key, if a permitted access is that of a guardian, of a recovered patient, or of a patient whose
/// account has received records. The patient must allow emergencies.
///
/// Only the encryption key that the recovery registered counts. Otherwise a thief of the signing key alone could rotate to their own.
pub fn reclaim_granted(
    state: &dyn Committed,
    evidence: &RecordAccess,
    now: i64,
) -> Option<Vec<u8>> {
    let record: Record = read(state, &state_keys::records::record(&evidence.record)).ok()?;
    let reader = subject(state, &evidence.reader).ok()?;
    let key = reader.encryption_key?;
    let before =
        state_keys::identity::encryption_key(&reader.id, key.registration.seq.saturating_sub(1));
    let is_recovered = reader.id == record.owner
        && read::<EncryptionKey>(state, &before).is_ok_and(|it| it.signer != key.signer);
    let is_linked = reader.id == record.owner
        && read::<AccountLinks>(state, &AccountLinks::key(&reader.id))
            .is_ok_and(|it| it.key_number == key.registration.seq);
    let is_entitled =
        is_recovered || is_linked || is_guardian(state, &record.owner, &reader.id, now);
    keys::decode(&key.registration.key)
        .filter(|_| is_entitled && !forbids_emergencies(state, &record.id))
}
