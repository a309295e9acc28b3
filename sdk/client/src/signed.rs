//! A request that a browser has signed for a portal. The portal verifies it, and so does a downtime reader behind the portal.

use carecord_health::ids::KeyHash;
use carecord_health::keys::verify_signature;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use crate::clock::now_unix_s;

/// How far the time of a request may be from the server's, in seconds.
const SIGNED_SECONDS: u64 = 120;

/// What the headers of a request claim.
#[derive(Serialize, Deserialize)]
pub struct Signature {
    /// The signer's SubjectPublicKeyInfo.
    pub key: Vec<u8>,
    /// Seconds since 1970.
    pub time: i64,
    /// Over the lines `carecord-portal-v1`, the portal's MSP id, the path, the time, and the body.
    pub signature: Vec<u8>,
}

impl Signature {
    /// The hash of the key, if it has signed this request just now.
    pub fn signer(&self, portal: &str, path: &str, body: &[u8]) -> Option<KeyHash> {
        if self.time.abs_diff(now_unix_s()) > SIGNED_SECONDS {
            return None;
        }
        let head = format!("carecord-portal-v1\n{portal}\n{path}\n{}\n", self.time);
        verify_signature(&self.key, &[head.as_bytes(), body].concat(), &self.signature).ok()?;
        KeyHash::new(hex::encode(Sha256::digest(&self.key)))
    }
}
