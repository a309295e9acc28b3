//! OpenID Connect: the id token that tells an app who its user is.

use std::cell::OnceCell;

use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::rsa::KeySize;
use aws_lc_rs::signature::{KeyPair, RSA_PKCS1_SHA256, RsaKeyPair};
use carecord_client::clock::now_unix_s;
use carecord_health::ids::Id;
use data_encoding::BASE64URL_NOPAD;
use serde_json::{Value, json};

use super::TOKEN_LIFE;
use crate::chart::Item;
use crate::facade::answer::{Answer, refuse};
use crate::facade::door::Parameters;
use crate::facade::scopes::{Access, Grant};
use crate::resource::word;

/// The user who runs the server, and the key that signs statements about them.
pub(in crate::facade) struct Identity {
    /// A Patient or a Practitioner with the user's id and name.
    user: Item,
    /// Made at its first use, and never stored. Like the tokens, it ends with the process.
    key: OnceCell<Option<RsaKeyPair>>,
}

impl Identity {
    pub(in crate::facade) fn new(id: &Id, name: &str, is_patient: bool) -> Self {
        let mut user = json!({"resourceType": "Patient", "id": id, "identifier": [{"system": "urn:carecord:id", "value": id}]});
        // A patient's name is part of their chart, and needs a scope for Patient.
        if !is_patient {
            (user["resourceType"], user["name"]) = ("Practitioner".into(), json!([{"text": name}]));
        }
        Self { user: Item::made(user), key: OnceCell::new() }
    }

    /// The user's own resource, if that is asked for and no chart that the token can read has it.
    pub(in crate::facade) fn user(&self, access: &Access, name: &str) -> Option<&Item> {
        let is_patient = self.user.kind() == "Patient";
        let is_served = match access {
            Access::User => !is_patient,
            Access::App(grant) => {
                let is_in_chart = grant.patient.as_str() == word(&self.user.value, "id")
                    && access.covers_some("Patient", "r");
                grant.has("fhirUser") && !is_in_chart
            }
        };
        (is_served && self.user.name() == name).then_some(&self.user)
    }

    /// The signed id token for an authorization request.
    pub(super) fn token(&self, base: &str, grant: &Grant, request: &Parameters) -> Answer<String> {
        let now = now_unix_s();
        let mut claims = json!({
            "iss": base, "sub": self.user.value["id"], "aud": request.get("client_id"),
            "iat": now, "exp": now.saturating_add_unsigned(TOKEN_LIFE.as_secs()),
        });
        if let Some(nonce) = request.get("nonce") {
            claims["nonce"] = nonce.into();
        }
        if grant.has("fhirUser") {
            claims["fhirUser"] = format!("{base}/{}", self.user.name()).into();
        }
        let header = json!({"typ": "JWT", "alg": "RS256", "kid": self.public_key()?["kid"]});
        let signed =
            [header, claims].map(|it| BASE64URL_NOPAD.encode(it.to_string().as_bytes())).join(".");
        let key = self.key()?;
        let mut signature = vec![0; key.public_modulus_len()];
        key.sign(&RSA_PKCS1_SHA256, &SystemRandom::new(), signed.as_bytes(), &mut signature)
            .map_err(|_| refuse(500, "the id token could not be signed"))?;
        Ok(format!("{signed}.{}", BASE64URL_NOPAD.encode(&signature)))
    }

    /// The key that verifies id tokens, as a JSON Web Key.
    pub(super) fn public_key(&self) -> Answer<Value> {
        let key = self.key()?.public_key();
        let [n, e] = [key.modulus(), key.exponent()]
            .map(|it| BASE64URL_NOPAD.encode(it.big_endian_without_leading_zero()));
        let id = crate::digest(&[&n]).split_off(32);
        Ok(json!({"kty": "RSA", "use": "sig", "alg": "RS256", "kid": id, "n": n, "e": e}))
    }

    fn key(&self) -> Answer<&RsaKeyPair> {
        let key = self.key.get_or_init(|| RsaKeyPair::generate(KeySize::Rsa2048).ok());
        key.as_ref().ok_or_else(|| refuse(500, "the key for id tokens could not be generated"))
    }
}
