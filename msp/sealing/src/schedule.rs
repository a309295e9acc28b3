//! HPKE's key schedule (RFC 9180, 4.1 and 5.1) once more, for what its crate cannot open: the beginning of a ciphertext (decision 32),
//! and anything with a key in a device.

use aws_lc_rs::aead::{AES_256_GCM, Aad, LessSafeKey, Nonce, UnboundKey};
use aws_lc_rs::hmac;
use zeroize::Zeroizing;

use crate::{EncryptionKey, Error};

/// So many bytes of a data key open its record's card.
pub const CARD_KEY_BYTES: usize = 16;
const KEM_ID: &[u8] = b"HPKE-v1KEM\x00\x20";
const SUITE_ID: &[u8] = b"HPKE-v1HPKE\x00\x20\x00\x01\x00\x02";
const BASE_MODE: &[u8] = &[0];

/// The beginning of a secret, from the beginning of its ciphertext. Nothing vouches for the answer but what it opens.
pub fn open_beginning(
    (enc, begun): (&[u8], &[u8]),
    own: &EncryptionKey,
    info: &[u8],
) -> Result<Zeroizing<Vec<u8>>, Error> {
    let (key, nonce) = schedule(enc, own, info).ok_or(Error::NotAuthentic)?;
    let mut opened = Zeroizing::new(begun.to_vec());
    // GCM adds a key stream, so sealing a ciphertext takes it off again.
    let done = key.seal_in_place_separate_tag(nonce, Aad::empty(), &mut opened);
    done.map(|_| opened).map_err(|_| Error::NotAuthentic)
}

pub(crate) fn open_whole(
    (enc, ciphertext): (&[u8], &[u8]),
    own: &EncryptionKey,
    (info, aad): (&[u8], &[u8]),
) -> Result<Zeroizing<Vec<u8>>, Error> {
    let (key, nonce) = schedule(enc, own, info).ok_or(Error::NotAuthentic)?;
    let mut buffer = Zeroizing::new(ciphertext.to_vec());
    let opened = key.open_in_place(nonce, Aad::from(aad), &mut buffer);
    opened.map(|secret| Zeroizing::new(secret.to_vec())).map_err(|_| Error::NotAuthentic)
}

fn schedule(enc: &[u8], own: &EncryptionKey, info: &[u8]) -> Option<(LessSafeKey, Nonce)> {
    let agreed = mac(&[], &[KEM_ID, b"eae_prk", own.agree(enc).ok()?.as_slice()]);
    let shared = mac(&agreed, &[&[0, 32], KEM_ID, b"shared_secret", enc, own.public(), &[1]]);
    let secret = mac(&shared, &[SUITE_ID, b"secret"]);
    let hashes = [mac(&[], &[SUITE_ID, b"psk_id_hash"]), mac(&[], &[SUITE_ID, b"info_hash", info])];
    let context = [BASE_MODE, &hashes[0], &hashes[1]].concat();
    let expand = |label: &[u8], length: u8| {
        let mut bytes = mac(&secret, &[&[0, length], SUITE_ID, label, &context, &[1]]);
        bytes.truncate(length.into());
        bytes
    };
    let key = LessSafeKey::new(UnboundKey::new(&AES_256_GCM, &expand(b"key", 32)).ok()?);
    Some((key, Nonce::try_assume_unique_for_key(&expand(b"base_nonce", 12)).ok()?))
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

    #[test]
    fn a_key_in_a_device_opens_what_the_same_key_in_memory_opens() {
        let (own, bound) = (EncryptionKey::random(), (b"info".as_slice(), b"bound".as_slice()));
        let sealed = seal(b"secret", own.public(), bound, &Seed::random()).unwrap();
        let inner = own.clone();
        let device =
            EncryptionKey::in_device(move |other| Some(*inner.agree(other).ok()?)).unwrap();
        assert_eq!((device.public(), device.own_secret()), (own.public(), own.own_secret()));
        let opened = |aad| crate::open((&sealed.enc, &sealed.ciphertext), &device, (bound.0, aad));
        assert_eq!(opened(bound.1).unwrap().as_slice(), b"secret");
        assert_eq!(opened(b"other"), Err(Error::NotAuthentic));
    }
}
