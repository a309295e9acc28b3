//! SMART App Launch. Who shows the facade's token on its page chooses a patient, and a named app gets a token for that patient alone.
//!
//! There are no cookies, since every port of this machine would get them.

mod apps;
mod openid;

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;
use std::time::{Duration, Instant};

use carecord_health::ids::Id;
use data_encoding::BASE64URL_NOPAD;
use hyper::Method;
use serde_json::json;
use sha2::{Digest, Sha256};

use super::answer::{Answer, Reply, plain_json, refuse, reply, with};
use super::door::{Asked, Parameters};
use super::scopes::{Access, Grant};
use super::{Facade, pages};
use crate::digest;

pub(super) use apps::{Apps, origin};
pub(super) use openid::Identity;

/// Launches, codes and tokens that hold at one time.
const TICKETS_MAX: usize = 1_000;
const STEP_LIFE: Duration = Duration::from_secs(120);
const TOKEN_LIFE: Duration = Duration::from_secs(3600);
/// A token that is not used for so long has ended.
const TOKEN_IDLE: Duration = Duration::from_secs(15 * 60);

pub(super) struct Smart {
    /// Secrets are compared by their digests, whose bytes tell nothing.
    token: String,
    pub(super) apps: Apps,
    pub(super) identity: Identity,
    tickets: RefCell<BTreeMap<String, Held>>,
}

struct Held {
    ticket: Ticket,
    until: Instant,
    used: Instant,
}

enum Ticket {
    Launch { patient: Id, app: String },
    Code { patient: Id, request: Parameters },
    Token(Access),
}

impl Smart {
    pub(super) fn new(token: &str, apps: Apps, identity: Identity) -> Self {
        Self { token: digest(&[token]), apps, identity, tickets: RefCell::default() }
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
            (&Method::GET, ["jwks"]) => {
                Ok(plain_json(200, &json!({"keys": [self.smart.identity.public_key()?]})))
            }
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
                &self.smart.apps.launch_urls,
                &self.patients().await?,
            ));
        };
        if let Some(request) = request {
            return self.check(&request)?.map_or_else(|| self.code(patient, &request), Ok);
        }
        let app = given
            .get("app")
            .filter(|app| self.smart.apps.launch_urls.iter().any(|it| it == app))
            .ok_or_else(|| refuse(400, "no such app"))?;
        let launch = self.smart.give(Ticket::Launch { patient, app: app.to_owned() }, STEP_LIFE)?;
        Ok(redirect(app, &Parameters::default().with("iss", &self.base).with("launch", launch)))
    }

    fn authorize(&self, request: &Parameters) -> Answer {
        if let Some(error) = self.check(request)? {
            return Ok(error);
        }
        let back = request.get("redirect_uri").unwrap_or_default();
        match request.get("launch").map(|launch| self.smart.take(launch)) {
            None => Ok(pages::sign_in(Some(request), 200)),
            Some(Some(Ticket::Launch { patient, app }))
                if self.smart.apps.is_redirect_of(&app, back) =>
            {
                self.code(patient, request)
            }
            Some(_) => Err(refuse(
                400,
                "this launch was already used, has expired, or belongs to another app",
            )),
        }
    }

    /// Refuses a request that is not for this server, or not from a registered app. Any other fault is a reply that tells the app.
    fn check(&self, request: &Parameters) -> Answer<Option<Reply>> {
        if !request.get("redirect_uri").is_some_and(|it| self.smart.apps.is_redirect(it)) {
            return Err(refuse(
                400,
                "redirect_uri must be exactly a URL that was given with --app or --redirect-uri",
            ));
        }
        let audience = request
            .get("aud")
            .map(|it| it.trim_end_matches('/').replace("//localhost:", "//127.0.0.1:"));
        if request.get("response_type") != Some("code") || audience.as_ref() != Some(&self.base) {
            let cause = format!("an app must ask with response_type=code and aud={}", self.base);
            return Err(refuse(400, cause));
        }
        let error = |text: &str| {
            let error = Parameters::of("error=invalid_request").with("error_description", text);
            back_to_app(request, &error)
        };
        Ok(fault(request).map(error))
    }

    fn code(&self, patient: Id, request: &Parameters) -> Answer {
        let code =
            self.smart.give(Ticket::Code { patient, request: request.clone() }, STEP_LIFE)?;
        Ok(back_to_app(request, &Parameters::default().with("code", code)))
    }

    fn token(&self, given: &Parameters) -> Answer {
        let error = |code: &str| Ok(plain_json(400, &json!({"error": code})));
        if given.get("grant_type").is_some_and(|it| it != "authorization_code") {
            return error("unsupported_grant_type");
        }
        let ticket = given.get("code").and_then(|code| self.smart.take(code));
        let Some(Ticket::Code { patient, request }) = ticket else { return error("invalid_grant") };
        if !is_from_same_app(&request, given) {
            return error("invalid_grant");
        }
        let grant = Grant::new(patient, request.get("scope").unwrap_or_default());
        let mut answer = json!({"token_type": "Bearer", "expires_in": TOKEN_LIFE.as_secs(), "scope": grant.names.join(" "), "patient": grant.patient});
        if grant.has("openid") {
            answer["id_token"] = self.smart.identity.token(&self.base, &grant, &request)?.into();
        }
        let access = Access::App(Rc::new(grant));
        answer["access_token"] = self.smart.give(Ticket::Token(access), TOKEN_LIFE)?.into();
        Ok(with(plain_json(200, &answer), "pragma", "no-cache"))
    }
}

/// What is wrong with an authorization request.
fn fault(request: &Parameters) -> Option<&'static str> {
    let challenge = request.get("code_challenge").unwrap_or_default();
    let is_digest = BASE64URL_NOPAD
        .decode(challenge.as_bytes())
        .is_ok_and(|it| it.len() == Sha256::output_size());
    let wants_identity =
        request.get("scope").is_some_and(|it| it.split(' ').any(|it| it == "openid"));
    if !is_digest || request.get("code_challenge_method") != Some("S256") {
        Some("PKCE is required: send code_challenge, with code_challenge_method=S256")
    } else if wants_identity && request.get("client_id").is_none_or(str::is_empty) {
        Some("the scope openid requires a client_id")
    } else {
        None
    }
}

/// Whether a token request comes from the app that made the authorization request.
fn is_from_same_app(request: &Parameters, given: &Parameters) -> bool {
    let proof = given.get("code_verifier").map(|it| BASE64URL_NOPAD.encode(&Sha256::digest(it)));
    let clients = request.get("client_id").zip(given.get("client_id"));
    proof.is_some_and(|it| request.get("code_challenge") == Some(&it))
        && request.get("redirect_uri") == given.get("redirect_uri")
        && clients.is_none_or(|(asked, given)| asked == given)
}

fn back_to_app(request: &Parameters, answer: &Parameters) -> Reply {
    let answer = answer.with("state", request.get("state").unwrap_or_default());
    redirect(request.get("redirect_uri").unwrap_or_default(), &answer)
}

fn redirect(address: &str, parameters: &Parameters) -> Reply {
    let joint = if address.contains('?') { '&' } else { '?' };
    with(
        reply(303, "text/plain", String::new()),
        "location",
        &format!("{address}{joint}{parameters}"),
    )
}
