//! Bytes that only a phrase opens: AES-256-GCM under Argon2id, as `salt ‖ ciphertext`. Each salt makes another key, so the nonce is zero.

use std::path::Path;

use aws_lc_rs::aead::{AES_256_GCM, Aad, LessSafeKey, Nonce, UnboundKey};
use zeroize::Zeroizing;

use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::read_text;

const SALT_BYTES: usize = 16;

pub(crate) fn seal(plain: &[u8], phrase: &str) -> Outcome<Vec<u8>> {
    let mut salt = [0; SALT_BYTES];
    getrandom::fill(&mut salt).map_err(failed)?;
    let mut sealed = plain.to_vec();
    key(phrase, &salt)?
        .seal_in_place_append_tag(nonce(), Aad::empty(), &mut sealed)
        .map_err(failed)?;
    Ok([&salt[..], &sealed].concat())
}

/// Nothing if the phrase is another, or the bytes were changed.
pub(crate) fn open(sealed: &[u8], phrase: &str) -> Option<Zeroizing<Vec<u8>>> {
    let (salt, sealed) = sealed.split_at_checked(SALT_BYTES)?;
    let mut plain = Zeroizing::new(sealed.to_vec());
    let length =
        key(phrase, salt).ok()?.open_in_place(nonce(), Aad::empty(), &mut plain).ok()?.len();
    plain.truncate(length);
    Some(plain)
}

fn key(phrase: &str, salt: &[u8]) -> Outcome<LessSafeKey> {
    let key = carecord_ca::stretch(phrase.as_bytes(), salt).map_err(failed)?;
    UnboundKey::new(&AES_256_GCM, key.as_ref()).map(LessSafeKey::new).map_err(failed)
}

fn nonce() -> Nonce {
    Nonce::assume_unique_for_key([0; 12])
}

fn failed(error: impl std::fmt::Display) -> Failure {
    Failure::new(Code::Seal, error)
}

/// The one line of a file.
pub(crate) fn passphrase(path: &Path) -> Outcome<Zeroizing<String>> {
    let text = Zeroizing::new(read_text(path)?);
    let text = Zeroizing::new(text.trim_end_matches(['\r', '\n']).to_owned());
    if text.is_empty() {
        return Err(Failure::new(Code::CaPassphrase, "the passphrase is empty").at(path.display()));
    }
    Ok(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_phrase_opens_only_what_was_sealed() {
        let mut sealed = seal(b"keys", "tulip").unwrap();
        assert_eq!(*open(&sealed, "tulip").unwrap(), b"keys");
        assert!(open(&sealed, "Tulip").is_none() && open(&sealed[..9], "tulip").is_none());
        sealed[SALT_BYTES] ^= 1;
        assert!(open(&sealed, "tulip").is_none());
    }
}
