//! Tokens: out of a file that somebody keeps fresh, or by SMART's login for backend services.

use std::path::{Path, PathBuf};

use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::signature::{
    ECDSA_P384_SHA384_FIXED_SIGNING, EcdsaKeyPair, RSA_PKCS1_SHA384, RsaKeyPair,
};
use carecord_client::clock::now_unix_s;
use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_client::state::read_text;
use carecord_sdk::fhir::find::line;
use clap::Args;
use data_encoding::BASE64URL_NOPAD;
use hyper::{Request, header};
use serde_json::{Value, json};
use tokio::sync::Mutex;

use super::http::Http;

/// How long a request for a token holds; SMART allows five minutes.
const ASSERTION_SECONDS: i64 = 240;

#[derive(Clone, Debug, Args)]
pub(super) struct Credentials {
    /// Client id for SMART Backend Services authorisation.
    #[arg(long, requires = "key")]
    client_id: Option<String>,
    /// The client's private key (PEM, RSA or P-384).
    #[arg(long, requires = "client_id", value_name = "FILE")]
    key: Option<PathBuf>,
    /// Key id (kid) under which the server knows the client's key.
    #[arg(long, requires = "key")]
    kid: Option<String>,
    /// OAuth scope to request.
    #[arg(long, default_value = "system/*.read")]
    scope: String,
    /// File with a bearer token. It is read again when the server rejects the token.
    #[arg(long, conflicts_with = "client_id", value_name = "FILE")]
    token_file: Option<PathBuf>,
}

pub(super) struct Login {
    credentials: Credentials,
    key: Option<Key>,
    token: Mutex<Option<String>>,
}

enum Key {
    Rsa(RsaKeyPair),
    P384(EcdsaKeyPair),
}

impl Login {
    pub(super) fn new(credentials: &Credentials) -> Outcome<Self> {
        let key = credentials.key.as_deref().map(Key::read).transpose()?;
        Ok(Self { credentials: credentials.clone(), key, token: Mutex::default() })
    }

    /// The token to show; a new one in the place of one that was `refused`.
    pub(super) async fn token(
        &self,
        http: &Http,
        refused: Option<&str>,
    ) -> Outcome<Option<String>> {
        let mut token = self.token.lock().await;
        if token.is_none() || token.as_deref() == refused {
            *token = match (&self.key, &self.credentials.token_file) {
                (Some(key), _) => Some(Box::pin(self.log_in(http, key)).await?),
                (_, Some(file)) => {
                    Some(read_text(file)?.trim_start_matches('\u{feff}').trim().to_owned())
                }
                _ => None,
            };
        }
        Ok(token.clone())
    }

    async fn log_in(&self, http: &Http, key: &Key) -> Outcome<String> {
        let read = |body: &[u8]| serde_json::from_slice::<Value>(body).unwrap_or_default();
        let place = format!("{}/.well-known/smart-configuration", http.base);
        let told = read(
            http.send(
                || Request::get("/").header(header::ACCEPT, "application/json"),
                &place,
                "".into(),
            )
            .await?
            .body(),
        );
        let endpoint = told["token_endpoint"]
            .as_str()
            .ok_or_else(|| refused("the server's smart-configuration names no token endpoint"))?;
        let form = form_urlencoded::Serializer::new(String::new())
            .append_pair("grant_type", "client_credentials")
            .append_pair("scope", &self.credentials.scope)
            .append_pair(
                "client_assertion_type",
                "urn:ietf:params:oauth:client-assertion-type:jwt-bearer",
            )
            .append_pair("client_assertion", &self.assertion(key, endpoint)?)
            .finish();
        let post =
            || Request::post("/").header(header::CONTENT_TYPE, "application/x-www-form-urlencoded");
        let answer = read(http.send(post, endpoint, form.into()).await?.body());
        let said = || {
            refused(&format!(
                "the server did not issue a token: {}",
                line(answer["error"].as_str().unwrap_or("no reason given"))
            ))
        };
        answer["access_token"].as_str().map(str::to_owned).ok_or_else(said)
    }

    fn assertion(&self, key: &Key, endpoint: &str) -> Outcome<String> {
        let Credentials { client_id: id, kid, .. } = &self.credentials;
        let mut head = json!({"typ": "JWT", "alg": if matches!(key, Key::Rsa(_)) { "RS384" } else { "ES384" }});
        kid.iter().for_each(|kid| head["kid"] = json!(kid));
        let claims = json!({"iss": id, "sub": id, "aud": endpoint, "exp": now_unix_s() + ASSERTION_SECONDS, "jti": crate::random()?});
        let signed = [head, claims]
            .map(|part| BASE64URL_NOPAD.encode(part.to_string().as_bytes()))
            .join(".");
        let signature =
            key.sign(signed.as_bytes()).ok_or_else(|| refused("the key cannot sign"))?;
        Ok(format!("{signed}.{}", BASE64URL_NOPAD.encode(&signature)))
    }
}

impl Key {
    fn read(file: &Path) -> Outcome<Self> {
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

fn refused(cause: &str) -> Failure {
    Failure::new(Code::EhrLogin, cause)
}
