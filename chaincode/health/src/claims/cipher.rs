//! Deterministic encryption of state values: every endorser must compute the same bytes.
//!
//! A value is the format version, a nonce, and the AES-256-GCM-SIV ciphertext of padded JSON.
//! The state key is authenticated, so a value cannot be moved to another key.

use aws_lc_rs::aead::{AES_256_GCM_SIV, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use carecord_chaincode::{ContractError, codes};

use crate::claims::member_keys;

const FORMAT: u8 = 1;
/// The smallest size class. Each further class is twice as large.
const PADDED_BYTES_MIN: usize = 256;

pub(super) fn encrypt(
    secret: &[u8],
    state_key: &str,
    tx_id: &str,
    mut json: Vec<u8>,
) -> Result<Vec<u8>, ContractError> {
    let nonce = &member_keys::derive(secret, &["nonce", tx_id, state_key])[..NONCE_LEN];
    json.resize(json.len().next_power_of_two().max(PADDED_BYTES_MIN), b' ');
    let unique = Nonce::try_assume_unique_for_key(nonce).map_err(unreadable)?;
    key(secret)?
        .seal_in_place_append_tag(unique, Aad::from(state_key), &mut json)
        .map_err(unreadable)?;
    Ok([&[FORMAT], nonce, &json].concat())
}

pub(super) fn decrypt(
    secret: &[u8],
    state_key: &str,
    stored: &[u8],
) -> Result<Vec<u8>, ContractError> {
    let parts = stored.strip_prefix(&[FORMAT]).and_then(<[u8]>::split_first_chunk::<NONCE_LEN>);
    let (nonce, ciphertext) = parts.ok_or_else(|| unreadable(()))?;
    let (nonce, mut buffer) = (Nonce::assume_unique_for_key(*nonce), ciphertext.to_vec());
    let json =
        key(secret)?.open_in_place(nonce, Aad::from(state_key), &mut buffer).map_err(unreadable)?;
    Ok(json.trim_ascii_end().to_vec())
}

/// The cause is dropped, because it could quote the value.
pub(super) fn unreadable<E>(_: E) -> ContractError {
    codes::FAILED.because("a value of the member's account is damaged or has an unknown format")
}

fn key(secret: &[u8]) -> Result<LessSafeKey, ContractError> {
    let bytes = member_keys::derive(secret, &["encryption"]);
    UnboundKey::new(&AES_256_GCM_SIV, &bytes).map(LessSafeKey::new).map_err(unreadable)
}
