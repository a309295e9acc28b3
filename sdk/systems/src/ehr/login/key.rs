//! The client's private key, which signs the assertions of SMART Backend Services.

use std::path::Path;

use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::signature::{
    ECDSA_P384_SHA384_FIXED_SIGNING, EcdsaKeyPair, KeyPair, RSA_PKCS1_SHA384, RsaKeyPair,
};
use carecord_client::clock::now_unix_s;
use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_client::state::read_text;
use data_encoding::BASE64URL_NOPAD;
use serde_json::{Value, json};

/// How long a request for a token holds; SMART allows five minutes.
const ASSERTION_SECONDS: i64 = 240;

pub(super) enum Key {
    Rsa(RsaKeyPair),
    P384(EcdsaKeyPair),
}

impl Key {
    pub(super) fn read(file: &Path) -> Outcome<Self> {
        let blocks = pem::parse_many(read_text(file)?).unwrap_or_default();
        let der = blocks
            .iter()
            .find(|it| it.tag().ends_with("PRIVATE KEY"))
            .map_or(&[][..], pem::Pem::contents);
        let rsa = RsaKeyPair::from_pkcs8(der).or_else(|_| RsaKeyPair::from_der(der)).map(Self::Rsa);
        let key = rsa.or_else(|_| {
            EcdsaKeyPair::from_private_key_der(&ECDSA_P384_SHA384_FIXED_SIGNING, der)
                .map(Self::P384)
        });
        key.map_err(|_| {
            Failure::new(
                Code::Certificate,
                "this file has no RSA or P-384 private key, or the key has a passphrase",
            )
            .at(file.display())
        })
    }

    /// The public key (RFC 7517).
    pub(super) fn jwk(&self, kid: Option<&str>) -> Value {
        let text = |bytes: &[u8]| BASE64URL_NOPAD.encode(bytes);
        match self {
            Self::Rsa(key) => {
                let n = text(key.public_key().modulus().big_endian_without_leading_zero());
                let e = text(key.public_key().exponent().big_endian_without_leading_zero());
                json!({"kty": "RSA", "alg": "RS384", "use": "sig", "kid": kid, "n": n, "e": e})
            }
            Self::P384(key) => {
                let point = &key.public_key().as_ref()[1..];
                let (x, y) = point.split_at(point.len() / 2);
                json!({"kty": "EC", "alg": "ES384", "use": "sig", "kid": kid, "crv": "P-384", "x": text(x), "y": text(y)})
            }
        }
    }

    /// A JWT with which `client` authenticates at the token endpoint.
    pub(super) fn assertion(
        &self,
        (client, kid): (&str, Option<&str>),
        endpoint: &str,
    ) -> Outcome<String> {
        let algorithm = if matches!(self, Self::Rsa(_)) { "RS384" } else { "ES384" };
        let mut head = json!({"typ": "JWT", "alg": algorithm});
        kid.iter().for_each(|kid| head["kid"] = json!(kid));
        let expires = now_unix_s() + ASSERTION_SECONDS;
        let claims = json!({"iss": client, "sub": client, "aud": endpoint, "exp": expires, "jti": crate::random()?});
        let signed = [head, claims]
            .map(|part| BASE64URL_NOPAD.encode(part.to_string().as_bytes()))
            .join(".");
        let signature = self.sign(signed.as_bytes());
        let signature =
            signature.ok_or_else(|| Failure::new(Code::EhrLogin, "the key cannot sign"))?;
        Ok(format!("{signed}.{}", BASE64URL_NOPAD.encode(&signature)))
    }

    fn sign(&self, message: &[u8]) -> Option<Vec<u8>> {
        match self {
            Self::P384(key) => {
                Some(key.sign(&SystemRandom::new(), message).ok()?.as_ref().to_vec())
            }
            Self::Rsa(key) => {
                let mut signature = vec![0; key.public_modulus_len()];
                key.sign(&RSA_PKCS1_SHA384, &SystemRandom::new(), message, &mut signature)
                    .ok()
                    .map(|()| signature)
            }
        }
    }
}
