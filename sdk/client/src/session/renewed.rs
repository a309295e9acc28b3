//! A signer that picks up its renewed certificate while the program runs.

use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use bytes::Bytes;
use carecord_msp::{Signer, decode_pem, encode_pem};
use carecord_proto::msp::SerializedIdentity;
use prost::Message;

use crate::state::read_credential;
use crate::wallet::key_hash_of;

/// Minimum time between two reads of the certificate file.
const RELOAD_INTERVAL: Duration = Duration::from_secs(1);

/// Signs with one key, and presents the certificate that the file holds for that key.
///
/// A certificate for another key is ignored. A signature therefore always matches the creator beside it, even if the
/// file changes between the two calls.
pub(super) struct RenewedSigner {
    key: Arc<dyn Signer>,
    file: PathBuf,
    /// When the file was last read, and the identity to present.
    current: Mutex<(Instant, Bytes)>,
}

impl RenewedSigner {
    pub(super) fn new(key: Arc<dyn Signer>, file: &Path) -> Self {
        let identity = read_identity(key.as_ref(), file).unwrap_or_else(|| key.serialized());
        Self { key, file: file.to_owned(), current: Mutex::new((Instant::now(), identity)) }
    }
}

impl Signer for RenewedSigner {
    fn serialized(&self) -> Bytes {
        let mut current = self.current.lock().unwrap_or_else(PoisonError::into_inner);
        let (read_at, identity) = &mut *current;
        if read_at.elapsed() >= RELOAD_INTERVAL {
            *read_at = Instant::now();
            if let Some(renewed) = read_identity(self.key.as_ref(), &self.file) {
                *identity = renewed;
            }
        }
        identity.clone()
    }

    fn msp_id(&self) -> &str {
        self.key.msp_id()
    }

    fn sign(&self, message: &[u8]) -> Result<Vec<u8>, carecord_msp::Error> {
        self.key.sign(message)
    }
}

/// The serialized identity of the certificate in `file`, if it is for `key`.
fn read_identity(key: &dyn Signer, file: &Path) -> Option<Bytes> {
    let first = SerializedIdentity::decode(key.serialized()).ok()?;
    let der = decode_pem(&read_credential(file).ok()?)?.bytes;
    let id_bytes = Bytes::from(encode_pem("CERTIFICATE", &der));
    let is_same_key = id_bytes == first.id_bytes
        || key_hash_of(&id_bytes).ok()? == key_hash_of(&first.id_bytes).ok()?;
    is_same_key.then(|| SerializedIdentity { id_bytes, ..first }.encode_to_vec().into())
}
