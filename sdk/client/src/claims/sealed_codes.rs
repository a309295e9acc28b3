//! Billing codes and member numbers on their way through the ledger, which only the holders of the plan file can read.

use carecord_health::ids::Id;
use carecord_proto::hash::sha256;
use carecord_sdk::seal::{self, Binding, DataKey};

use super::Part;
use crate::codes::Code;
use crate::error::{Failure, Outcome};

const DOMAIN: &[u8] = b"carecord-claim-codes-v1";
/// The plaintext is padded to a multiple of this, so that its length does not tell the code system.
const PADDED_BYTES: usize = 128;

impl Part {
    /// `about` is the claim, the authorisation or the patient that the codes belong to.
    pub(super) fn seal_codes(&self, about: &Id, codes: &[String]) -> Outcome<String> {
        let mut text = serde_json::to_vec(codes).expect("texts are JSON");
        text.resize(text.len().next_multiple_of(PADDED_BYTES), b' ');
        let sealed = seal::seal(&self.codes_key(about), binding(about), &text);
        sealed.map(hex::encode).map_err(|error| Failure::new(Code::Argument, error))
    }

    /// `None` if they were not sealed under this plan's key.
    pub(super) fn open_codes(&self, about: &Id, sealed: &str) -> Option<Vec<String>> {
        let text = seal::open(&self.codes_key(about), binding(about), &hex::decode(sealed).ok()?);
        serde_json::from_slice(&text.ok()?).ok()
    }

    fn codes_key(&self, about: &Id) -> DataKey {
        let key = sha256(&[DOMAIN, &self.tag_key, about.as_str().as_bytes()]);
        DataKey::from_bytes(&key).expect("a SHA-256 has 32 bytes")
    }
}

fn binding(about: &Id) -> Binding<'_> {
    Binding { record_id: about.as_str(), version: 1 }
}
