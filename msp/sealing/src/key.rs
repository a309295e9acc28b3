//! An X25519 key pair, which stays with its owner: in memory, or in a device that only agrees on secrets.

use std::sync::Arc;

use aws_lc_rs::agreement::{self, PrivateKey, UnparsedPublicKey, X25519};
use aws_lc_rs::digest::{SHA256, digest};
use hpke::kem::X25519HkdfSha256;
use hpke::{Deserializable, Kem as _, Serializable};
use zeroize::Zeroizing;

use crate::Error;

pub(crate) type Kem = X25519HkdfSha256;
type Private = <Kem as hpke::Kem>::PrivateKey;
type Agree = dyn Fn(&[u8; 32]) -> Option<[u8; 32]> + Send + Sync;

/// Its hash is a public key to which nobody has the private one.
const NOBODYS_KEY: &[u8] = b"carecord-own-secret-v1";

/// A decryption key of a reader or a custodian.
#[derive(Clone)]
pub struct EncryptionKey {
    place: Place,
    public: [u8; 32],
}

#[derive(Clone)]
enum Place {
    /// `hpke` clamps a private key. Other keys are derived from `bytes`, so those must stay exactly as they were given.
    Memory {
        private: Private,
        bytes: Zeroizing<Vec<u8>>,
    },
    Device {
        agree: Arc<Agree>,
        own_secret: Zeroizing<[u8; 32]>,
    },
}

// === impl EncryptionKey ===

impl EncryptionKey {
    /// A fresh key pair from the operating system's randomness.
    pub fn random() -> Self {
        let (private, public) = Kem::gen_keypair_with_rng(&mut rand::rng());
        let bytes = Zeroizing::new(private.to_bytes().to_vec());
        Self { place: Place::Memory { private, bytes }, public: public.to_bytes().into() }
    }

    /// The key pair of a stored private key; refuses other lengths than 32 bytes.
    pub fn from_bytes(bytes: &[u8]) -> Result<Self, Error> {
        let private = Private::from_bytes(bytes).map_err(|_| Error::BadKey)?;
        let public = Kem::sk_to_pk(&private).to_bytes().into();
        let bytes = Zeroizing::new(bytes.to_vec());
        Ok(Self { place: Place::Memory { private, bytes }, public })
    }

    /// The key of a device that computes X25519 with another's public key, or fails with nothing.
    pub fn in_device(
        agree: impl Fn(&[u8; 32]) -> Option<[u8; 32]> + Send + Sync + 'static,
    ) -> Result<Self, Error> {
        let base_point = std::array::from_fn(|at| if at == 0 { 9 } else { 0 });
        let (public, own_secret) =
            agree(&base_point).zip(agree(&nobodys())).ok_or(Error::BadKey)?;
        let place =
            Place::Device { agree: Arc::new(agree), own_secret: Zeroizing::new(own_secret) };
        Ok(Self { place, public })
    }

    /// The private key, to store it under its owner's protection. A device gives none: then it is [`Self::own_secret`].
    pub fn to_bytes(&self) -> Zeroizing<Vec<u8>> {
        Zeroizing::new(match &self.place {
            Place::Memory { bytes, .. } => bytes.to_vec(),
            Place::Device { own_secret, .. } => own_secret.to_vec(),
        })
    }

    /// The secret that this key has in common with another's public key.
    pub fn agree(&self, other: &[u8]) -> Result<Zeroizing<[u8; 32]>, Error> {
        let other: &[u8; 32] = other.try_into().map_err(|_| Error::BadKey)?;
        let agreed = match &self.place {
            Place::Device { agree, .. } => agree(other),
            Place::Memory { .. } => {
                PrivateKey::from_private_key(&X25519, &self.to_bytes()).ok().and_then(|own| {
                    let other = UnparsedPublicKey::new(&X25519, other);
                    agreement::agree(&own, other, (), |secret| secret.try_into().map_err(drop)).ok()
                })
            }
        };
        // A point of small order gives zero, whatever the key is.
        agreed.filter(|secret| *secret != [0; 32]).map(Zeroizing::new).ok_or(Error::BadKey)
    }

    /// What only the owner of this key can make, the same wherever the key lies.
    pub fn own_secret(&self) -> Result<Zeroizing<[u8; 32]>, Error> {
        self.agree(&nobodys())
    }

    pub(crate) fn private(&self) -> Option<&Private> {
        match &self.place {
            Place::Memory { private, .. } => Some(private),
            Place::Device { .. } => None,
        }
    }

    /// The public key, to register it.
    pub fn public(&self) -> &[u8; 32] {
        &self.public
    }
}

impl std::fmt::Debug for EncryptionKey {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("EncryptionKey(..)")
    }
}

fn nobodys() -> [u8; 32] {
    digest(&SHA256, NOBODYS_KEY).as_ref().try_into().expect("a SHA-256 has 32 bytes")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_stored_key_keeps_the_bits_that_clamping_changes() {
        for stored in [[0xff; 32], [0x07; 32]] {
            assert_eq!(*EncryptionKey::from_bytes(&stored).unwrap().to_bytes(), stored);
        }
    }
}
