//! Keys that lie in an HSM or at a key service.

use std::sync::Arc;

use carecord_msp::DeviceIdentity;
use carecord_sdk::wrap::EncryptionKey;

use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::session::{Held, unusable};
use crate::state::{UserEntry, read_credential};

/// All that is asked of a clerk's two private keys. Calls block the task that needs them; an error is told as it is.
pub trait Keys: Send + Sync {
    /// Signs a SHA-256 digest with the certificate's ECDSA key: DER, or the two numbers side by side.
    fn sign(&self, digest: &[u8]) -> Result<Vec<u8>, String>;
    /// X25519 of the encryption key and another's public key.
    fn agree(&self, public: &[u8; 32]) -> Result<[u8; 32], String>;
}

pub(super) fn held(user: &UserEntry, keys: Arc<dyn Keys>) -> Outcome<Held> {
    let failed = |why: String| {
        Failure::new(Code::Certificate, format!("the keys do not agree on a secret: {why}"))
    };
    let (signing, certificate) = (Arc::clone(&keys), read_credential(&user.certificate_file)?);
    let signer =
        DeviceIdentity::new(&user.msp_id, &certificate, move |digest| signing.sign(digest));
    let signer = Arc::new(signer.map_err(|error| unusable(&user.certificate_file, error))?);
    // Here the device's own words for a failure are still known.
    keys.agree(EncryptionKey::random().public()).map_err(failed)?;
    let encryption = EncryptionKey::in_device(move |public| keys.agree(public).ok());
    Ok(Held {
        user: user.clone(),
        signer,
        encryption: encryption.map_err(|it| failed(it.to_string()))?,
    })
}
