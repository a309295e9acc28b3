//! SMART App Launch. Who shows the facade's token on its page chooses a patient, and a named app gets a token for that patient alone.
//!
//! There are no cookies, since every port of this machine would get them.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_health::ids::Id;
use data_encoding::BASE64URL_NOPAD;
use hyper::{Method, Uri};
use serde_json::json;
use sha2::{Digest, Sha256};

use super::answer::{Answer, plain_json, refuse, reply, with};
use super::door::{Asked, Parameters};
use super::scopes::Access;
use super::{Facade, pages};
use crate::digest;

/// Launches, codes and tokens that hold at one time.
const TICKETS_MAX: usize = 1_000;
const STEP_LIFE: Duration = Duration::from_secs(120);
const TOKEN_LIFE: Duration = Duration::from_secs(3600);
/// A token that is not used for so long has ended.
const TOKEN_IDLE: Duration = Duration::from_secs(15 * 60);

pub(super) struct Smart {
    /// Secrets are compared by their digests, whose bytes tell nothing.
    token: String,
    pub(super) apps: Vec<String>,
    tickets: RefCell<BTreeMap<String, Held>>,
}

struct Held {
    ticket: Ticket,
    until: Instant,
    used: Instant,
}

enum Ticket {
    Launch { patient: Id, app: String },
    Code { access: Access, request: Parameters },
    Token(Access),
}

impl Smart {
    pub(super) fn new(token: &str, apps: &[String]) -> Outcome<Self> {
        if let Some(app) = apps.iter().find(|app| origin(app).is_none()) {
            return Err(Failure::new(
                Code::Argument,
                "an app's URL must begin with https://, or with http:// on this machine",
            )
            .at(app));
        }
        Ok(Self { token: digest(&[token]), apps: apps.to_vec(), tickets: RefCell::default() })
    }

    pub(super) fn is_app(&self, address: &str) -> bool {
        self.apps.iter().any(|app| origin(app) == origin(address))
    }

    pub(super) fn access(&self, token: &str) -> Option<Access> {
        let key = digest(&[token]);
        match self.tickets.borrow_mut().get_mut(&key).filter(|it| it.holds()) {
            Some(Held { ticket: Ticket::Token(access), used, .. }) => {
                *used = Instant::now();
                Some(access.clone())
            }
            _ => (key == self.token).then_some(Access::User),
        }
    }

    fn give(&self, ticket: Ticket, life: Duration) -> Answer<String> {
        let (mut tickets, secret, now) =
            (self.tickets.borrow_mut(), crate::random()?, Instant::now());
        tickets.retain(|_, it| it.holds());
        if tickets.len() == TICKETS_MAX {
            return Err(refuse(503, format!("{TICKETS_MAX} launches are under way")));
        }
        tickets.insert(digest(&[&secret]), Held { ticket, until: now + life, used: now });
        Ok(secret)
    }

    /// A ticket serves once.
    fn take(&self, secret: &str) -> Option<Ticket> {
        self.tickets.borrow_mut().remove(&digest(&[secret])).filter(Held::holds).map(|it| it.ticket)
    }
}

impl Held {
    fn holds(&self) -> bool {
        Instant::now() < self.until && self.used.elapsed() < TOKEN_IDLE
    }
}

impl Facade {
    /// All that is not FHIR.
    pub(super) async fn launching(
        &self,
        method: &Method,
        path: &[&str],
        Asked { parameters: given, .. }: &Asked,
    ) -> Answer {
        match (method, path) {
            (&Method::GET, []) => Ok(pages::sign_in(None, 200)),
            (&Method::POST, ["choose"]) => self.choose(given).await,
            (&Method::GET | &Method::POST, ["authorize"]) => self.authorize(given),
            (&Method::POST, ["token"]) => self.token(given),
            _ => Err(refuse(404, format!("FHIR is at {}", self.base))),
        }
    }

    /// The token has been typed in, and then a patient is chosen.
    async fn choose(&self, given: &Parameters) -> Answer {
        let (token, request) = (
            given.get("token").unwrap_or_default().trim(),
            given.get("request").map(Parameters::of),
        );
        if !matches!(self.smart.access(token), Some(Access::User)) {
            return Ok(pages::sign_in(request.as_ref(), 403));
        }
        let Some(patient) = given.get("patient").and_then(Id::new) else {
            return Ok(pages::choose(
                token,
                request.as_ref(),
                &self.smart.apps,
                &self.patients().await?,
            ));
        };
        if let Some(request) = request {
            return self.check(&request).and_then(|_| self.code(patient, &request));
        }
        let app = given
            .get("app")
            .filter(|app| self.smart.apps.iter().any(|it| it == app))
            .ok_or_else(|| refuse(400, "no such app"))?;
        let launch = self.smart.give(Ticket::Launch { patient, app: app.to_owned() }, STEP_LIFE)?;
        Ok(redirect(app, &Parameters::default().with("iss", &self.base).with("launch", launch)))
    }

    fn authorize(&self, request: &Parameters) -> Answer {
        let back = self.check(request)?;
        match request.get("launch").map(|launch| self.smart.take(launch)) {
            None => Ok(pages::sign_in(Some(request), 200)),
            Some(Some(Ticket::Launch { patient, app })) if origin(&app) == origin(back) => {
                self.code(patient, request)
            }
            Some(_) => Err(refuse(
                400,
                "this launch was already used, has expired, or belongs to another app",
            )),
        }
    }

    /// Answers where the app wants the browser back.
    fn check<'a>(&self, request: &'a Parameters) -> Answer<&'a str> {
        let back =
            request.get("redirect_uri").filter(|it| self.smart.is_app(it) && !it.contains('#'));
        let back = back.ok_or_else(|| {
            refuse(400, "redirect_uri does not belong to an app that was named with --app")
        })?;
        let audience = request
            .get("aud")
            .map(|it| it.trim_end_matches('/').replace("//localhost:", "//127.0.0.1:"));
        let is_plain = request.get("code_challenge").is_some()
            && request.get("code_challenge_method") != Some("S256");
        match request.get("response_type") == Some("code")
            && audience.as_ref() == Some(&self.base)
            && !is_plain
        {
            true => Ok(back),
            false => Err(refuse(
                400,
                format!(
                    "an app must ask with response_type=code, aud={} and PKCE with S256",
                    self.base
                ),
            )),
        }
    }

    fn code(&self, patient: Id, request: &Parameters) -> Answer {
        let access = Access::of_app(patient, request.get("scope").unwrap_or_default());
        let code = self.smart.give(Ticket::Code { access, request: request.clone() }, STEP_LIFE)?;
        let answer = Parameters::default()
            .with("code", code)
            .with("state", request.get("state").unwrap_or_default());
        Ok(redirect(request.get("redirect_uri").unwrap_or_default(), &answer))
    }

    fn token(&self, given: &Parameters) -> Answer {
        let proof =
            given.get("code_verifier").map(|it| BASE64URL_NOPAD.encode(&Sha256::digest(it)));
        let fits = |request: &Parameters| {
            request.get("redirect_uri") == given.get("redirect_uri")
                && request.get("code_challenge") == proof.as_deref()
        };
        match given.get("code").and_then(|code| self.smart.take(code)) {
            Some(Ticket::Code { access: Access::App { patient, scopes }, request })
                if fits(&request) =>
            {
                let mut answer = json!({"token_type": "Bearer", "expires_in": TOKEN_LIFE.as_secs(), "scope": scopes.join(" "), "patient": patient});
                answer["access_token"] = self
                    .smart
                    .give(Ticket::Token(Access::App { patient, scopes }), TOKEN_LIFE)?
                    .into();
                Ok(plain_json(200, &answer))
            }
            _ => Ok(plain_json(400, &json!({"error": "invalid_grant"}))),
        }
    }
}

/// None of an address to which health data may not go.
pub(super) fn origin(address: &str) -> Option<String> {
    let uri: Uri = address.parse().ok()?;
    let (scheme, authority) =
        (uri.scheme_str()?, uri.authority().filter(|it| !it.as_str().contains(['@', '\\']))?);
    let is_safe = scheme == "https"
        || (scheme == "http" && matches!(authority.host(), "localhost" | "127.0.0.1" | "[::1]"));
    is_safe.then(|| format!("{scheme}://{authority}").to_lowercase())
}

fn redirect(address: &str, parameters: &Parameters) -> super::answer::Reply {
    let joint = if address.contains('?') { '&' } else { '?' };
    with(
        reply(303, "text/plain", String::new()),
        "location",
        &format!("{address}{joint}{parameters}"),
    )
}
