//! The chain of a person's encryption keys.

use carecord_chaincode::{Context, ContractError};
use sha2::{Digest, Sha256};

use crate::{
    common_events::{KEY_REGISTERED, KEY_REVOKED, KeyChange, REWRAP_NEEDED},
    error,
    ids::{Id, KeyHash, Kid},
    keys::{self, EncryptionKey, KeyRegistration},
    model::Subject,
    page, person, state_keys,
};

/// `RegisterKey(registration)`.
pub(crate) fn register(
    context: &mut Context<'_>,
    registration: KeyRegistration,
) -> Result<(), ContractError> {
    let subject = person::caller(context)?;
    if subject.encryption_key.is_some() {
        return Err(error::STATE.because("the caller has an encryption key: rotate it"));
    }
    install(context, subject, registration, None, KEY_REGISTERED)
}

/// `RotateKey(registration)`.
pub(crate) fn rotate(
    context: &mut Context<'_>,
    registration: KeyRegistration,
) -> Result<(), ContractError> {
    let subject = person::caller(context)?;
    if subject.encryption_key.is_none() {
        return Err(error::STATE.because("the caller has no encryption key: register one"));
    }
    install(context, subject, registration, None, REWRAP_NEEDED)
}

/// Goes on with the chain of a patient whose certificate key was replaced; the lost encryption key is revoked.
pub(super) fn recover(
    context: &mut Context<'_>,
    subject: Subject,
    registration: KeyRegistration,
    replaced: KeyHash,
) -> Result<(), ContractError> {
    if let Some(mut lost) = subject.encryption_key.clone() {
        lost.revoked.get_or_insert_with(|| context.now());
        context.put(
            &state_keys::identity::encryption_key(&subject.id, lost.registration.seq),
            &lost,
        )?;
    }
    install(context, subject, registration, Some(replaced), REWRAP_NEEDED)
}

fn install(
    context: &mut Context<'_>,
    subject: Subject,
    registration: KeyRegistration,
    recovered_from: Option<KeyHash>,
    event: &str,
) -> Result<(), ContractError> {
    let current = subject.encryption_key.as_ref();
    let mut key = successor(context, &subject.id, current, registration)?;
    key.recovered_from = recovered_from;
    put(context, subject, key, event)
}

pub(crate) fn hash_of(public_key: &[u8]) -> KeyHash {
    KeyHash::new(hex::encode(Sha256::digest(public_key))).expect("a SHA-256 in hex")
}

/// Makes `key` the person's encryption key.
pub(super) fn put(
    context: &mut Context<'_>,
    subject: Subject,
    key: EncryptionKey,
    event: &str,
) -> Result<(), ContractError> {
    let KeyRegistration { kid, previous, seq, .. } = key.registration.clone();
    let change = KeyChange { subject: subject.id.clone(), kid, previous, seq };
    store(context, subject, key)?;
    context.event(event, &change)
}

/// The same without an event.
pub(crate) fn store(
    context: &mut Context<'_>,
    mut subject: Subject,
    key: EncryptionKey,
) -> Result<(), ContractError> {
    context.put(&state_keys::identity::encryption_key(&subject.id, key.registration.seq), &key)?;
    subject.encryption_key = Some(key);
    context.put(&state_keys::identity::subject(&subject.id), &subject)
}

/// The key that follows on `current` in the owner's chain, if the caller has signed it properly.
pub(crate) fn successor(
    context: &mut Context<'_>,
    owner: &Id,
    current: Option<&EncryptionKey>,
    registration: KeyRegistration,
) -> Result<EncryptionKey, ContractError> {
    let public_key = context.caller()?.public_key.clone();
    signed_by(context, owner, current, registration, &public_key)
}

/// The same for any signer, given by its SubjectPublicKeyInfo.
pub(crate) fn signed_by(
    context: &mut Context<'_>,
    owner: &Id,
    current: Option<&EncryptionKey>,
    registration: KeyRegistration,
    public_key: &[u8],
) -> Result<EncryptionKey, ContractError> {
    let previous = current.map(|key| &key.registration.kid);
    let seq = current.map_or(0, |key| key.registration.seq) + 1;
    if registration.seq != seq || registration.previous.as_ref() != previous {
        let reason = "sequence and previous key do not follow on the caller's current key";
        return Err(error::STATE.because(reason).at("/registration/seq"));
    }
    if previous == Some(&registration.kid) {
        return Err(error::STATE.because("the new key is the old one").at("/registration/kid"));
    }
    keys::verify(context.channel_id(), owner, &registration, public_key)
        .map_err(|e| error::PROOF.because(e.to_string()).at("/registration"))?;
    Ok(EncryptionKey {
        registration,
        signer: hash_of(public_key),
        signer_key: keys::encode(public_key),
        registered: context.now(),
        revoked: None,
        recovered_from: None,
    })
}

/// `RevokeKey(kid)`.
pub(crate) fn revoke(context: &mut Context<'_>, kid: Kid) -> Result<(), ContractError> {
    let mut subject = person::caller(context)?;
    let now = context.now();
    let absent = || error::ABSENT.because("it is not the caller's current key");
    let current = subject.encryption_key.as_mut().filter(|k| k.registration.kid == kid);
    let current = current.ok_or_else(absent)?;
    if current.revoked.is_some() {
        return Err(error::STATE.because("the key is revoked already"));
    }
    current.revoked = Some(now);
    let key = current.clone();
    let seq = key.registration.seq;
    context.put(&state_keys::identity::encryption_key(&subject.id, seq), &key)?;
    context.put(&state_keys::identity::subject(&subject.id), &subject)?;
    let previous = key.registration.previous;
    context.event(KEY_REVOKED, &KeyChange { subject: subject.id, kid, previous, seq })
}

/// `Keys(subjectId)`.
pub(crate) fn chain(
    context: &mut Context<'_>,
    id: Id,
) -> Result<Vec<EncryptionKey>, ContractError> {
    let listed = page::whole(context, "enckey", &[id.as_str()])?;
    let mut keys = Vec::with_capacity(listed.len());
    for seq in 1..=listed.len() as u64 {
        keys.extend(context.get::<EncryptionKey>(&state_keys::identity::encryption_key(&id, seq))?);
    }
    Ok(keys)
}
