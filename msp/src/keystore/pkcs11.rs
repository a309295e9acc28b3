//! Signing keys in a PKCS#11 token. The key file of such a key holds its RFC 7512 URI.
//!
//! A URI names a library that the process loads, so it must come from a trusted source.

mod module;
mod pin;
mod session;
mod uri;
mod worker;

use std::env::VarError;
use std::fmt::Display;
use std::time::Duration;

use aws_lc_rs::digest::{SHA256, digest};

use crate::signature::{Curve, Ecdsa};
use crate::{Error, bare_key, verify_with_point};
pub use pin::remember_rejections_in;
use uri::Object;
pub use uri::{Token, is_uri};

/// Variable with the URI of the token in which new keys of CAs and nodes are generated.
pub const TOKEN_VARIABLE: &str = "CARECORD_PKCS11_TOKEN";
/// The start of every error message of this module.
pub const ERROR_PREFIX: &str = "PKCS#11: ";
/// How long a signature may take. Nodes sign on threads that also send heartbeats and answer health checks.
const SIGNING_DEADLINE: Duration = Duration::from_secs(1);
/// How long a login, with finding or generating a key, may take.
const OPENING_DEADLINE: Duration = Duration::from_secs(30);

/// An ECDSA P-256 key pair in a token.
pub struct Key {
    token: Token,
    object: Object,
    point: Vec<u8>,
}

impl Token {
    /// The token for a new key, or `None` if it is to be a file.
    ///
    /// [`TOKEN_VARIABLE`] comes first. Otherwise it is the token of the first URI among the `related` key files' contents.
    pub fn for_new_key(related: &[&str]) -> Result<Option<Self>, Error> {
        match std::env::var(TOKEN_VARIABLE) {
            Ok(uri) => Self::parse(&uri).map(Some).map_err(|it| it.within(TOKEN_VARIABLE)),
            Err(VarError::NotUnicode(_)) => Err(failed(format!("{TOKEN_VARIABLE} is not UTF-8"))),
            Err(VarError::NotPresent) => {
                related.iter().copied().find(|it| is_uri(it)).map(Self::parse).transpose()
            }
        }
    }

    /// Generates a key that cannot be extracted, and returns the content of its key file.
    pub fn generate(&self, label: &str) -> Result<String, Error> {
        let label = label.to_owned();
        let object = module::with_session(self, OPENING_DEADLINE, move |it| it.generate(&label))?;
        Ok(format!("{}\n", uri::format(self, &object)))
    }
}

impl Key {
    /// Logs in to the token and finds the key.
    pub fn open(uri: &str) -> Result<Self, Error> {
        let (token, object) = uri::parse(uri)?;
        if object == Object::default() {
            return Err(failed("the URI names no key: it needs `id` or `object`"));
        }
        let wanted = object.clone();
        let point =
            module::with_session(&token, OPENING_DEADLINE, move |it| it.public_point(&wanted))?;
        bare_key::key(&point).map_err(|_| failed("the key is not an ECDSA P-256 key"))?;
        Ok(Self { token, object, point })
    }

    /// The public key, as an uncompressed point.
    pub fn public_point(&self) -> &[u8] {
        &self.point
    }

    /// Signs the SHA-256 of `message`. The signature is DER with a low S.
    pub fn sign(&self, message: &[u8]) -> Result<Vec<u8>, Error> {
        let hash = digest(&SHA256, message);
        let (object, point, message) = (self.object.clone(), self.point.clone(), message.to_vec());
        module::with_session(&self.token, SIGNING_DEADLINE, move |session| {
            let signed = session.sign(&object, hash.as_ref())?;
            // After a token has restarted, an old handle may refer to another key.
            Ecdsa::side_by_side(&signed, Curve::P256)
                .map(|it| it.into_low_s(Curve::P256).to_der())
                .filter(|it| verify_with_point(&point, &message, it).is_ok())
                .ok_or_else(|| "its signature does not match the public key".to_owned())
        })
    }
}

fn failed(reason: impl Display) -> Error {
    Error::Keystore(format!("{ERROR_PREFIX}{reason}"))
}

/// The library's own messages are whole paragraphs. Vendors' manuals list the names of the return values.
fn reason(error: cryptoki::error::Error) -> String {
    match error {
        cryptoki::error::Error::Pkcs11(value, function) => {
            format!("C_{function:?} returned {value:?}")
        }
        other => other.to_string(),
    }
}
