//! Encrypts what a service keeps on its own disk.
//!
//! Format 1: a version byte, a nonce of 12 bytes, then JSON under AES-256-GCM, bound to a name.

use aws_lc_rs::aead::{AES_256_GCM, Aad, NONCE_LEN, Nonce, RandomizedNonceKey};
use aws_lc_rs::hmac;
use serde::Serialize;
use serde::de::DeserializeOwned;

const FORMAT: u8 = 1;

pub(crate) struct LocalKey(RandomizedNonceKey);

impl LocalKey {
    pub(crate) fn new(secret: &[u8], purpose: &str) -> Self {
        let key = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, secret), purpose.as_bytes());
        Self(RandomizedNonceKey::new(&AES_256_GCM, key.as_ref()).expect("an HMAC has 32 bytes"))
    }

    pub(crate) fn encrypt(&self, name: &str, value: &impl Serialize) -> Option<Vec<u8>> {
        let mut body = serde_json::to_vec(value).ok()?;
        let nonce = self.0.seal_in_place_append_tag(Aad::from(name), &mut body).ok()?;
        Some([&[FORMAT], &nonce.as_ref()[..], &body].concat())
    }

    /// None if the file is damaged, or belongs to another name or wallet.
    pub(crate) fn decrypt<T: DeserializeOwned>(&self, name: &str, file: &mut [u8]) -> Option<T> {
        let (_, rest) = file.split_first_mut().filter(|(format, _)| **format == FORMAT)?;
        let (nonce, body) = rest.split_first_chunk_mut::<NONCE_LEN>()?;
        let nonce = Nonce::assume_unique_for_key(*nonce);
        serde_json::from_slice(self.0.open_in_place(nonce, Aad::from(name), body).ok()?).ok()
    }
}
