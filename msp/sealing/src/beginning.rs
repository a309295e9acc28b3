//! The beginning of a sealed secret, from the beginning of its ciphertext: who is given no more learns no more (decision 32).
//!
//! The crate for HPKE opens whole ciphertexts only, so its key schedule (RFC 9180, 5.1) stands here once more.

use aws_lc_rs::aead::{AES_256_GCM, Aad, LessSafeKey, Nonce, UnboundKey};
use aws_lc_rs::hmac;
use hpke::{Deserializable, Kem as _};
use zeroize::Zeroizing;

use crate::key::Kem;
use crate::{EncryptionKey, Error};

/// So many bytes of a data key open its record's card.
pub const CARD_KEY_BYTES: usize = 16;

const SUITE_ID: &[u8] = b"HPKE-v1HPKE\x00\x20\x00\x01\x00\x02";
const BASE_MODE: &[u8] = &[0];

/// Nothing vouches for the answer but what it opens.
pub fn open_beginning(
    (enc, begun): (&[u8], &[u8]),
    own: &EncryptionKey,
    info: &[u8],
) -> Result<Zeroizing<Vec<u8>>, Error> {
    let enc = <Kem as hpke::Kem>::EncappedKey::from_bytes(enc).map_err(|_| Error::NotAuthentic)?;
    let shared = Kem::decap(own.private(), None, &enc).map_err(|_| Error::NotAuthentic)?;
    let secret = mac(&shared.0, &[SUITE_ID, b"secret"]);
    let hashes = [mac(&[], &[SUITE_ID, b"psk_id_hash"]), mac(&[], &[SUITE_ID, b"info_hash", info])];
    let context = [BASE_MODE, &hashes[0], &hashes[1]].concat();
    let expand = |label: &[u8], length: u8| {
        let mut bytes = mac(&secret, &[&[0, length], SUITE_ID, label, &context, &[1]]);
        bytes.truncate(length.into());
        bytes
    };
    let mut opened = Zeroizing::new(begun.to_vec());
    // GCM adds a key stream, so sealing a ciphertext takes it off again.
    let key = UnboundKey::new(&AES_256_GCM, &expand(b"key", 32)).map(LessSafeKey::new);
    let nonce = Nonce::try_assume_unique_for_key(&expand(b"base_nonce", 12));
    let done =
        key.and_then(|key| key.seal_in_place_separate_tag(nonce?, Aad::empty(), &mut opened));
    done.map(|_| opened).map_err(|_| Error::NotAuthentic)
}

fn mac(key: &[u8], parts: &[&[u8]]) -> Zeroizing<Vec<u8>> {
    let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, key), &parts.concat());
    Zeroizing::new(tag.as_ref().to_vec())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Seed, seal};

    #[test]
    fn the_beginning_of_a_ciphertext_gives_that_of_the_secret_and_only_to_its_receiver() {
        let (own, secret) = (EncryptionKey::random(), Vec::from_iter(0..32));
        let sealed = seal(&secret, own.public(), (b"info", b"bound"), &Seed::random()).unwrap();
        let begun = (&sealed.enc[..], &sealed.ciphertext[..CARD_KEY_BYTES]);
        let opened = |key| open_beginning(begun, key, b"info").unwrap().to_vec();
        assert_eq!(opened(&own), secret[..CARD_KEY_BYTES]);
        assert_ne!(opened(&EncryptionKey::random()), secret[..CARD_KEY_BYTES]);
    }
}
