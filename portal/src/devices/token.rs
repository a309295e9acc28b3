//! A secret of 256 bits that a device, a passkey or the recovery phrase presents. The portal keeps only its hash.

use axum::extract::FromRequestParts;
use axum::http::HeaderMap;
use axum::http::request::Parts;
use serde::Deserialize;
use sha2::{Digest, Sha256};

use crate::refusal::{Answer, Refusal};

const HEADER: &str = "carecord-device";

#[derive(Deserialize)]
#[serde(try_from = "String")]
pub(crate) struct Token {
    /// SHA-256 in hexadecimal. It is also the id of the device or passkey.
    pub(super) hash: String,
}

impl Token {
    /// The token of the device that sent a request, if it sent one.
    pub(crate) fn in_headers(headers: &HeaderMap) -> Answer<Option<Self>> {
        let token = headers.get(HEADER).map(|value| Self::parse(value.as_bytes()));
        token.transpose().map_err(Refusal::Malformed)
    }

    fn parse(digits: &[u8]) -> Result<Self, &'static str> {
        let mut secret = [0_u8; 32];
        hex::decode_to_slice(digits, &mut secret)
            .map_err(|_| "a token has 64 hexadecimal digits")?;
        Ok(Self { hash: hex::encode(Sha256::digest(secret)) })
    }
}

impl TryFrom<String> for Token {
    type Error = &'static str;

    fn try_from(digits: String) -> Result<Self, Self::Error> {
        Self::parse(digits.as_bytes())
    }
}

impl<S: Sync> FromRequestParts<S> for Token {
    type Rejection = Refusal;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Answer<Self> {
        Self::in_headers(&parts.headers)?
            .ok_or(Refusal::Forbidden("only an enrolled device can manage devices and passkeys"))
    }
}
