//! Before anything else: a request is for this machine, within its limits, and has a token.

use std::time::Duration;

use http_body_util::{BodyExt, Limited};
use hyper::body::{Body, Incoming};
use hyper::http::request::Parts;
use hyper::{Method, Request};
use percent_encoding::percent_decode_str;
use serde_json::Value;

use super::answer::{Answer, Reply, fhir, plain_json, refuse, reply, with};
use super::scopes::Access;
use super::{Facade, capability};
use crate::resource::items;

const BODY_BYTES_MAX: usize = 8 << 20;
/// Of who has no token.
const FORM_BYTES_MAX: usize = 16 << 10;
const PARAMETERS_MAX: usize = 100;
const BODY_PATIENCE: Duration = Duration::from_secs(15);
const HEADERS: [(&str, &str); 4] = [
    ("cache-control", "no-store"),
    ("x-content-type-options", "nosniff"),
    ("referrer-policy", "no-referrer"),
    (
        "content-security-policy",
        "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'",
    ),
];
const FOR_APPS: [(&str, &str); 3] = [
    (
        "access-control-allow-headers",
        "authorization, content-type, accept, prefer, if-match, if-none-exist",
    ),
    ("access-control-allow-methods", "GET, POST, PUT, DELETE"),
    ("access-control-expose-headers", "location, content-location, etag"),
];

/// A request, read whole.
pub(super) struct Asked {
    head: Parts,
    pub(super) body: String,
    /// Of the address, then of a form.
    pub(super) parameters: Parameters,
}

/// Names and values, in their order.
#[derive(Clone, Default)]
pub(super) struct Parameters(pub(super) Vec<(String, String)>);

impl Facade {
    pub(super) async fn at_door(&self, request: Request<Incoming>) -> Reply {
        let app = request
            .headers()
            .get("origin")
            .and_then(|it| it.to_str().ok())
            .filter(|it| self.smart.apps.has_origin(it))
            .map(str::to_owned);
        let reply = Box::pin(self.let_in(request)).await.unwrap_or_else(Reply::from);
        let for_app = app.iter().flat_map(|origin| {
            FOR_APPS.into_iter().chain([("access-control-allow-origin", origin.as_str())])
        });
        HEADERS
            .into_iter()
            .chain(for_app)
            .fold(reply, |reply, (name, value)| with(reply, name, value))
    }

    async fn let_in(&self, request: Request<Incoming>) -> Answer {
        let (head, body) = request.into_parts();
        let header =
            |name| head.headers.get(name).and_then(|it| it.to_str().ok()).unwrap_or_default();
        // A web page can give its own name this machine's address.
        if self.origin != format!("http://{}", header("host").replace("localhost:", "127.0.0.1:")) {
            return Err(refuse(421, format!("this server is {}", self.origin)));
        }
        let bearer = header("authorization")
            .split_once(' ')
            .filter(|(scheme, _)| scheme.eq_ignore_ascii_case("bearer"));
        let access = bearer.and_then(|(_, token)| self.smart.access(token.trim()));
        let path = percent_decode_str(head.uri.path()).decode_utf8_lossy().into_owned();
        let path = Vec::from_iter(path.split('/').filter(|it| !it.is_empty()));
        match (head.method.clone(), path.as_slice(), access) {
            (Method::OPTIONS, ..) => Ok(reply(204, "text/plain", String::new())),
            (Method::GET, ["fhir", "metadata"], _) => {
                Ok(fhir(200, capability::statement(self).to_string()))
            }
            (Method::GET, ["fhir", ".well-known", "smart-configuration"], _) => {
                Ok(plain_json(200, &capability::smart(self)))
            }
            (Method::GET, ["fhir", ".well-known", "openid-configuration"], _) => {
                Ok(plain_json(200, &capability::openid(self)))
            }
            (Method::GET, ["metrics"], Some(Access::User)) => {
                let text = String::from_utf8_lossy(&self.registry.render()).into_owned();
                Ok(reply(200, "text/plain; version=0.0.4; charset=utf-8", text))
            }
            (_, ["metrics"], _) => Err(refuse(401, "the server's own token is required")),
            (_, ["fhir", ..], None) => {
                Err(refuse(401, "the request has no token, or its token has expired"))
            }
            (method, ["fhir", rest @ ..], Some(access)) => {
                self.route(&method, rest, &Asked::read(head, body, BODY_BYTES_MAX).await?, access)
                    .await
            }
            (method, rest, _) => {
                self.launching(&method, rest, &Asked::read(head, body, FORM_BYTES_MAX).await?).await
            }
        }
    }
}

impl Asked {
    async fn read(head: Parts, body: Incoming, bytes_max: usize) -> Answer<Self> {
        let too_large =
            || refuse(413, format!("a request can have at most {} KiB", bytes_max >> 10));
        if body.size_hint().lower() > bytes_max as u64 {
            return Err(too_large());
        }
        let body =
            tokio::time::timeout(BODY_PATIENCE, Limited::new(body, bytes_max).collect()).await;
        let body = body
            .map_err(|_| refuse(408, "the request body is incomplete"))?
            .map_err(|_| too_large())?
            .to_bytes();
        let body =
            std::str::from_utf8(&body).map_err(|_| refuse(400, "the request is not UTF-8"))?;
        let mut asked = Self {
            parameters: Parameters::of(head.uri.query().unwrap_or_default()),
            body: body.trim_start_matches('\u{feff}').to_owned(),
            head,
        };
        if asked.is_form() {
            asked.parameters.0.extend(Parameters::of(&asked.body).0);
        }
        asked.parameters = asked.parameters.limited()?;
        Ok(asked)
    }

    /// The parameters of a search. A body that is no form is refused, because its criteria would be lost.
    pub(super) fn search_parameters(&self) -> Answer<&Parameters> {
        (self.is_form() || self.is_empty()).then_some(&self.parameters).ok_or_else(|| {
            refuse(415, "the body of a search must be application/x-www-form-urlencoded")
        })
    }

    /// The parameters of an operation: those of the URL, then those of a Parameters resource in the body.
    pub(super) fn operation_parameters(&self) -> Answer<Parameters> {
        let mut all = self.parameters.clone();
        if self.is_form() || self.is_empty() {
            return Ok(all);
        }
        let body = serde_json::from_str::<Value>(&self.body).unwrap_or_default();
        let posted = items(&body["parameter"]).iter().map(simple).collect::<Option<Vec<_>>>();
        all.0.extend(posted.filter(|_| body["resourceType"] == "Parameters").ok_or_else(|| {
            refuse(400, "the body must be a Parameters resource with simple values or references")
        })?);
        all.limited()
    }

    fn is_form(&self) -> bool {
        let kind = self.header("content-type").unwrap_or_default().to_ascii_lowercase();
        kind.starts_with("application/x-www-form-urlencoded")
            && !self.body.trim_start().starts_with('{')
    }

    fn is_empty(&self) -> bool {
        matches!(self.body.trim(), "" | "{}")
    }

    pub(super) fn header(&self, name: &str) -> Option<&str> {
        self.head.headers.get(name)?.to_str().ok()
    }
}

/// The name and the value of an entry of a Parameters resource, as a URL would have them.
fn simple(parameter: &Value) -> Option<(String, String)> {
    let (_, value) = parameter.as_object()?.iter().find(|(name, _)| name.starts_with("value"))?;
    let value = match value.get("reference").unwrap_or(value) {
        Value::String(text) => text.clone(),
        value @ (Value::Number(_) | Value::Bool(_)) => value.to_string(),
        _ => return None,
    };
    Some((parameter["name"].as_str()?.to_owned(), value))
}

impl Parameters {
    pub(super) fn of(query: &str) -> Self {
        Self(form_urlencoded::parse(query.as_bytes()).into_owned().collect())
    }

    pub(super) fn all<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a str> {
        self.0.iter().filter(move |(known, _)| known == name).map(|(_, value)| value.as_str())
    }

    pub(super) fn get<'a>(&'a self, name: &'a str) -> Option<&'a str> {
        self.all(name).next()
    }

    /// Refuses any parameter but these.
    pub(super) fn only(&self, known: &[&str]) -> Answer<()> {
        let are_known = self.0.iter().all(|(name, _)| known.contains(&name.as_str()));
        are_known.then_some(()).ok_or_else(|| {
            refuse(400, format!("this request takes only the parameters {}", known.join(", ")))
        })
    }

    fn limited(self) -> Answer<Self> {
        (self.0.len() <= PARAMETERS_MAX).then_some(self).ok_or_else(|| {
            refuse(400, format!("a request can have at most {PARAMETERS_MAX} parameters"))
        })
    }

    /// The same with `name` set to this.
    pub(super) fn with(&self, name: &str, value: impl ToString) -> Self {
        let others = self.0.iter().filter(|(known, _)| known != name).cloned();
        Self(others.chain([(name.to_owned(), value.to_string())]).collect())
    }
}

impl std::fmt::Display for Parameters {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(&form_urlencoded::Serializer::new(String::new()).extend_pairs(&self.0).finish())
    }
}
