//! The last copy of a patient's resources, encrypted in the journal's directory (decision 49).
//!
//! The writer cannot read the records that it wrote. When the source fails to deliver a part of a record, that part comes from here.
//!
//! Format 1: a version byte, a nonce of 12 bytes, then JSON under AES-256-GCM, bound to the patient's id.

use std::collections::BTreeMap;

use aws_lc_rs::aead::{AES_256_GCM, Aad, NONCE_LEN, Nonce, RandomizedNonceKey};
use aws_lc_rs::hmac;
use carecord_health::ids::Id;
use serde::{Deserialize, Serialize};

use super::resources::Held;
use crate::ehr::Content;

const FORMAT: u8 = 1;

#[derive(Default, PartialEq, Serialize, Deserialize)]
pub(super) struct LastCopy {
    /// By their names.
    pub(super) resources: BTreeMap<String, Held>,
    /// By the name of the resource, a space, and the attachment's URL.
    pub(super) attachments: BTreeMap<String, Attached>,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct Attached {
    pub(super) content: Content,
    /// When it was fetched, seconds since 1970.
    pub(super) at: i64,
}

pub(super) struct CopyKey(RandomizedNonceKey);

impl CopyKey {
    pub(super) fn new(secret: &[u8]) -> Self {
        let key = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, secret), b"carecord-sync-copy-v1");
        Self(RandomizedNonceKey::new(&AES_256_GCM, key.as_ref()).expect("an HMAC has 32 bytes"))
    }

    pub(super) fn encrypt(&self, patient: &Id, copy: &LastCopy) -> Option<Vec<u8>> {
        let mut body = serde_json::to_vec(copy).ok()?;
        let nonce = self.0.seal_in_place_append_tag(Aad::from(patient.as_str()), &mut body).ok()?;
        Some([&[FORMAT], &nonce.as_ref()[..], &body].concat())
    }

    /// None if the file is damaged, or belongs to another patient or wallet.
    pub(super) fn decrypt(&self, patient: &Id, file: &mut [u8]) -> Option<LastCopy> {
        let (_, rest) = file.split_first_mut().filter(|(format, _)| **format == FORMAT)?;
        let (nonce, body) = rest.split_first_chunk_mut::<NONCE_LEN>()?;
        let nonce = Nonce::assume_unique_for_key(*nonce);
        serde_json::from_slice(self.0.open_in_place(nonce, Aad::from(patient.as_str()), body).ok()?)
            .ok()
    }
}
