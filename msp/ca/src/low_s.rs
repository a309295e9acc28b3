//! Certificates with a low-S signature.
//!
//! Fabric re-encodes a certificate whose ECDSA signature has the higher of its two possible `s` values, and then
//! its identifier differs from the hash of the bytes on disk. Ours never have it.

use carecord_msp::keystore::pkcs11::{self, Token};
use carecord_msp::signature::is_low_s;
use rcgen::{KeyPair, PublicKeyData, SignatureAlgorithm, SigningKey};
use zeroize::Zeroizing;

use crate::key::private_pem;
use crate::{Error, KeyKind};

/// Each try gives a low `s` with probability one half; 128 failures in a row do not happen.
const TRIES_MAX: usize = 128;

/// A P-256 key whose signatures are low-S.
pub(crate) enum LowSKey {
    File(Box<KeyPair>),
    Token(Box<pkcs11::Key>),
}

// === impl LowSKey ===

impl LowSKey {
    /// Reads the content of a key file: PEM, or a PKCS#11 URI.
    pub(crate) fn read(text: &str) -> Result<Self, String> {
        if pkcs11::is_uri(text) {
            return pkcs11::Key::open(text)
                .map(Box::new)
                .map(Self::Token)
                .map_err(|it| it.to_string());
        }
        KeyPair::from_pem(text).map(Box::new).map(Self::File).map_err(|it| it.to_string())
    }

    /// Generates a key, in `token` if there is one. Also returns the content of its key file.
    pub(crate) fn generate(
        token: Option<&Token>,
        name: &str,
    ) -> Result<(Self, Zeroizing<String>), Error> {
        let failed = |reason: String| Error::Authority { name: format!("for {name}"), reason };
        let text = match token {
            Some(token) => {
                Zeroizing::new(token.generate(name).map_err(|it| failed(it.to_string()))?)
            }
            None => private_pem(&KeyKind::P256.generate(name)?),
        };
        Ok((Self::read(&text).map_err(failed)?, text))
    }

    /// Signs, and gives the reason of a failure, for which `rcgen`'s errors have no room.
    pub(crate) fn signature(&self, message: &[u8]) -> Result<Vec<u8>, String> {
        let pair = match self {
            Self::File(pair) => pair,
            Self::Token(key) => return key.sign(message).map_err(|it| it.to_string()),
        };
        for _ in 0..TRIES_MAX {
            let signature = pair.sign(message).map_err(|it| it.to_string())?;
            if is_low_s(&signature) {
                return Ok(signature);
            }
        }
        Err("the key gives no low-S signature".to_owned())
    }
}

impl PublicKeyData for LowSKey {
    fn der_bytes(&self) -> &[u8] {
        match self {
            Self::File(pair) => pair.der_bytes(),
            Self::Token(key) => key.public_point(),
        }
    }

    fn algorithm(&self) -> &'static SignatureAlgorithm {
        match self {
            Self::File(pair) => pair.algorithm(),
            Self::Token(_) => &rcgen::PKCS_ECDSA_P256_SHA256,
        }
    }
}

impl SigningKey for LowSKey {
    fn sign(&self, message: &[u8]) -> Result<Vec<u8>, rcgen::Error> {
        self.signature(message).map_err(|reason| {
            tracing::error!(%reason, "cannot sign");
            match self {
                Self::File(_) => rcgen::Error::RingUnspecified,
                Self::Token(_) => rcgen::Error::RemoteKeyError,
            }
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_signature_of_a_ca_key_is_low_s() {
        let (key, _) = LowSKey::generate(None, "ca").unwrap();
        for round in 0..64_u8 {
            assert!(is_low_s(&key.sign(&[round]).unwrap()));
        }
    }
}
