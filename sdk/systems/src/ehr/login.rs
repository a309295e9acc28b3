//! Access tokens: from a file that somebody keeps fresh, or by OAuth's client credentials grant.

mod endpoint;
mod key;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant, SystemTime};

use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use clap::{Args, ValueEnum};
use data_encoding::BASE64;
use hyper::{Request, header};
use serde_json::Value;
use tokio::sync::Mutex;

use super::http::{Http, Refusal, reason_of};
use endpoint::Endpoint;
use key::Key;

/// Holds the client secret. No option does, because other users of a machine can read a command line.
const SECRET_VARIABLE: &str = "CARECORD_CLIENT_SECRET";
/// A token is replaced so long before it expires, or after half of a shorter life.
const RENEWAL_MARGIN: Duration = Duration::from_secs(30);
/// How long the token from a file is used before the file is read again.
const TOKEN_FILE_LIFE: Duration = Duration::from_secs(60);
/// How long no token is requested because of a 401, after a new token got one too.
const RENEWAL_PAUSE: Duration = Duration::from_secs(60);

#[derive(Clone, Debug, Args)]
pub(super) struct Credentials {
    /// OAuth client id. The client authenticates with --key, --client-secret-file, or a secret in the environment
    /// variable CARECORD_CLIENT_SECRET.
    #[arg(long)]
    client_id: Option<String>,
    /// The client's private key (PEM, RSA or P-384), for SMART Backend Services.
    #[arg(long, value_name = "FILE")]
    key: Option<PathBuf>,
    /// Key id (kid) under which the server knows the client's key.
    #[arg(long, requires = "key")]
    kid: Option<String>,
    /// File with the client secret. It is read again for each new token.
    #[arg(long, requires = "client_id", conflicts_with = "key", value_name = "FILE")]
    client_secret_file: Option<PathBuf>,
    /// How the client secret is sent. Default: basic, unless the server announces only post.
    #[arg(long, value_enum, requires = "client_id", conflicts_with = "key", value_name = "METHOD")]
    client_auth: Option<SecretMethod>,
    /// URL of the OAuth token endpoint. Default: the one that the server announces.
    #[arg(long, requires = "client_id", value_name = "URL")]
    token_url: Option<String>,
    /// OAuth scope to request. Repeat it, or separate scopes with spaces. An empty value requests no scope.
    #[arg(long, default_value = "system/*.read")]
    scope: Vec<String>,
    /// File with a bearer token. It is read again every minute, and when the server rejects the token.
    #[arg(long, conflicts_with = "client_id", value_name = "FILE")]
    token_file: Option<PathBuf>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum SecretMethod {
    /// In an HTTP Basic header (client_secret_basic).
    Basic,
    /// In the body of the request (client_secret_post).
    Post,
}

pub(super) struct Login {
    credentials: Credentials,
    proof: Option<Proof>,
    token: Mutex<Option<Token>>,
}

/// How the client proves who it is.
enum Proof {
    Key(Box<Key>),
    SecretFile(PathBuf),
    Secret(String),
}

struct Token {
    text: String,
    /// None if the server does not say when it expires.
    renew_at: Option<SystemTime>,
    /// Until then a 401 is not taken as a sign that the token has expired.
    trusted_until: Option<Instant>,
    /// The scopes that the server says it has granted.
    scopes: Option<String>,
}

impl Credentials {
    /// What an EHR's administrator needs to register this client.
    pub(super) fn registration(&self) -> Outcome<Value> {
        let key = self.key.as_deref().map(Key::read).transpose()?;
        Ok(serde_json::json!({
            "jwks": {"keys": Vec::from_iter(key.map(|it| it.jwk(self.kid.as_deref())))},
            "scope": self.scope.join(" "),
            "resource_types": BTreeSet::from_iter(super::KINDS.into_iter().chain(["Patient"])),
        }))
    }
}

impl Login {
    pub(super) fn new(credentials: &Credentials) -> Outcome<Self> {
        let proof = match (&credentials.client_id, &credentials.key) {
            (None, None) => None,
            (None, Some(_)) => return Err(Failure::new(Code::Argument, "--key needs --client-id")),
            (_, Some(file)) => Some(Proof::Key(Box::new(Key::read(file)?))),
            (_, None) => Some(match &credentials.client_secret_file {
                Some(file) => Proof::SecretFile(file.clone()),
                None => Proof::Secret(secret_of_environment()?),
            }),
        };
        Ok(Self { credentials: credentials.clone(), proof, token: Mutex::default() })
    }

    /// The token to show; a new one in the place of one that was `refused`, or that is about to expire.
    pub(super) async fn token(
        &self,
        http: &Http,
        refused: Option<&str>,
    ) -> Outcome<Option<String>> {
        let mut token = self.token.lock().await;
        if !token.as_ref().is_some_and(|it| it.is_usable(refused)) {
            *token = match (&self.proof, &self.credentials.token_file) {
                (Some(proof), _) => Some(Box::pin(self.log_in(http, proof)).await?),
                (_, Some(file)) => Some(Token::new(read_secret(file)?, Some(TOKEN_FILE_LIFE))),
                _ => None,
            };
        }
        Ok(token.as_ref().map(|it| it.text.clone()))
    }

    /// Whether the server has granted scopes for resources, and none of them names this type.
    pub(super) async fn lacks_scope(&self, kind: &str) -> bool {
        let token = self.token.lock().await;
        let scopes = token.iter().flat_map(|it| &it.scopes).flat_map(|it| it.split_whitespace());
        let of_resources = scopes.filter_map(|it| {
            let (context, rest) = it.split_once('/')?;
            rest.split_once('.').filter(|_| matches!(context, "system" | "user" | "patient"))
        });
        let kinds = Vec::from_iter(of_resources.map(|(kind, _)| kind));
        !kinds.is_empty() && !kinds.contains(&"*") && !kinds.contains(&kind)
    }

    /// The successor of the token `refused` was refused too. Some servers answer 401 for a resource type that they do not
    /// give out, and limit the number of token requests.
    pub(super) async fn note_useless_renewal(&self, refused: Option<&str>) {
        let mut token = self.token.lock().await;
        let is_renewed = |it: &&mut Token| Some(it.text.as_str()) != refused;
        if let Some(token) = token.as_mut().filter(|_| self.proof.is_some()).filter(is_renewed) {
            token.trusted_until = Some(Instant::now() + RENEWAL_PAUSE);
        }
    }

    async fn log_in(&self, http: &Http, proof: &Proof) -> Outcome<Token> {
        let endpoint = match &self.credentials.token_url {
            Some(url) => Endpoint { url: url.clone(), method: SecretMethod::Basic },
            None => Endpoint::discover(http).await?,
        };
        // A server accepts each assertion once, so a retry needs a new one.
        let post = || {
            let (form, basic) = self.token_request(proof, &endpoint)?;
            let request = Request::post("/")
                .header(header::CONTENT_TYPE, "application/x-www-form-urlencoded")
                .header(header::ACCEPT, "application/json");
            let request =
                basic.iter().fold(request, |it, basic| it.header(header::AUTHORIZATION, basic));
            Ok((request, form.into()))
        };
        let answer = http.send(post, &endpoint.url).await?;
        let body: Value = serde_json::from_slice(answer.body()).unwrap_or_default();
        let Some(text) = body["access_token"].as_str() else {
            let reason = Refusal::of(&answer).map(|it| it.to_string()).or_else(|| reason_of(&body));
            let reason = reason.as_deref().unwrap_or("no reason given");
            // A fault of the authorisation server says nothing about the credentials.
            let is_fault = answer.status().is_server_error();
            let code = if is_fault { Code::EhrUnreachable } else { Code::EhrLogin };
            return Err(Failure::new(code, format!("the server did not issue a token: {reason}")));
        };
        let expires_in = &body["expires_in"];
        let seconds = expires_in.as_u64().or_else(|| expires_in.as_str()?.parse().ok());
        let life = seconds.map(Duration::from_secs).map(|it| it - RENEWAL_MARGIN.min(it / 2));
        let scopes = body["scope"].as_str().map(str::to_owned);
        Ok(Token { scopes, ..Token::new(text.to_owned(), life) })
    }

    /// The body of the request, and its `Authorization` header.
    fn token_request(
        &self,
        proof: &Proof,
        endpoint: &Endpoint,
    ) -> Outcome<(String, Option<String>)> {
        let Credentials { client_id, kid, scope, client_auth, .. } = &self.credentials;
        let id = client_id.as_deref().unwrap_or_default();
        let mut form = form_urlencoded::Serializer::new(String::new());
        form.append_pair("grant_type", "client_credentials");
        let scopes = Vec::from_iter(scope.iter().flat_map(|it| it.split_whitespace()));
        if !scopes.is_empty() {
            form.append_pair("scope", &scopes.join(" "));
        }
        let secret = match proof {
            Proof::Key(key) => {
                let kind = "urn:ietf:params:oauth:client-assertion-type:jwt-bearer";
                let assertion = key.assertion((id, kid.as_deref()), &endpoint.url)?;
                form.extend_pairs([
                    ("client_assertion_type", kind),
                    ("client_assertion", &assertion),
                ]);
                return Ok((form.finish(), None));
            }
            Proof::SecretFile(file) => read_secret(file)?,
            Proof::Secret(secret) => secret.clone(),
        };
        if client_auth.unwrap_or(endpoint.method) == SecretMethod::Post {
            form.extend_pairs([("client_id", id), ("client_secret", &secret)]);
            return Ok((form.finish(), None));
        }
        // RFC 6749, section 2.3.1: both parts are form-encoded first.
        let pair = [id, &secret].map(super::server::encoded).join(":");
        Ok((form.finish(), Some(format!("Basic {}", BASE64.encode(pair.as_bytes())))))
    }
}

impl Token {
    fn new(text: String, life: Option<Duration>) -> Self {
        let renew_at = life.and_then(|it| SystemTime::now().checked_add(it));
        Self { text, renew_at, trusted_until: None, scopes: None }
    }

    fn is_usable(&self, refused: Option<&str>) -> bool {
        let is_ahead = |moment: SystemTime| SystemTime::now() < moment;
        let is_trusted = Some(self.text.as_str()) != refused
            || self.trusted_until.is_some_and(|until| Instant::now() < until);
        is_trusted && self.renew_at.is_none_or(is_ahead)
    }
}

fn secret_of_environment() -> Outcome<String> {
    let secret = std::env::var(SECRET_VARIABLE).ok().map(|it| it.trim().to_owned());
    secret.filter(|it| !it.is_empty()).ok_or_else(|| {
        Failure::new(Code::Argument, "--client-id needs a private key or a client secret")
            .hint(format!("give --key or --client-secret-file, or set {SECRET_VARIABLE}"))
    })
}

/// A token or a client secret, however an editor saved it.
fn read_secret(file: &Path) -> Outcome<String> {
    let bytes = carecord_client::state::read_file(file)?;
    let text = carecord_sdk::fhir::read::text(&bytes).map(|it| it.trim().to_owned());
    text.filter(|it| !it.is_empty()).ok_or_else(|| {
        Failure::new(Code::EhrLogin, "this file is empty, or is not text").at(file.display())
    })
}
