//! Saves a value in a user's private store at the portal, as if they had imported a file in their browser.
//!
//! `portal/web/app/private-store.js` defines the format, and `portal/checks/stories/demo.js` sees these values on the pages.

use std::path::Path;

use aws_lc_rs::aead::{AES_256_GCM, Aad, LessSafeKey, NONCE_LEN, Nonce, UnboundKey};
use aws_lc_rs::error::Unspecified;
use aws_lc_rs::{hkdf, hmac};
use serde_json::{Value, json};

use super::seeder::Seeder;
use crate::codes::Code;
use crate::error::{Failure, Outcome};
use crate::state::replace_secret;
use crate::wallet::Wallet;

const VALUE_BYTES_MIN: usize = 1 << 10;

/// A value that the user already has is kept. `portal` is the portal's directory.
pub(super) fn save(
    seeder: &Seeder,
    portal: &Path,
    user: &str,
    name: &str,
    value: &Value,
) -> Outcome<()> {
    let wallet = Wallet::open(seeder.session.file().user(user)?)?;
    let encrypted = wallet.keys().next().and_then(|key| encrypt(&key.to_bytes(), name, value).ok());
    let (slot, bytes) = encrypted
        .ok_or_else(|| Failure::new(Code::Demonstration, "a private value cannot be encrypted"))?;
    let path =
        portal.join(format!("private/{}/{}-{slot}", wallet.id(), seeder.person(user)?.kid()));
    if path.exists() { Ok(()) } else { replace_secret(&path, &bytes) }
}

/// Returns the HMAC of the name, and the ciphertext.
fn encrypt(secret: &[u8], name: &str, value: &Value) -> Result<(String, Vec<u8>), Unspecified> {
    let keys = hkdf::Salt::new(hkdf::HKDF_SHA256, b"carecord-private-store-v1").extract(secret);
    let names = hmac::Key::from(keys.expand(&[b"names"], hmac::HMAC_SHA256)?);
    let values = LessSafeKey::new(UnboundKey::from(keys.expand(&[b"values"], &AES_256_GCM)?));
    let slot = hex::encode(&hmac::sign(&names, name.as_bytes()).as_ref()[..16]);
    let mut body = json!({"name": name, "value": value}).to_string().into_bytes();
    let overhead = NONCE_LEN + AES_256_GCM.tag_len();
    body.resize((body.len() + overhead).next_power_of_two().max(VALUE_BYTES_MIN) - overhead, b' ');
    let nonce = rand::random::<[u8; NONCE_LEN]>();
    values.seal_in_place_append_tag(
        Nonce::assume_unique_for_key(nonce),
        Aad::from(slot.as_bytes()),
        &mut body,
    )?;
    Ok((slot, [nonce.as_slice(), body.as_slice()].concat()))
}
