//! Before anything else: a request is for this machine, within its limits, and has a token.

use std::time::Duration;

use http_body_util::{BodyExt, Limited};
use hyper::body::{Body, Incoming};
use hyper::http::request::Parts;
use hyper::{Method, Request};
use percent_encoding::percent_decode_str;

use super::answer::{Answer, Reply, fhir, plain_json, refuse, reply, with};
use super::{Facade, capability};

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
            .filter(|it| self.smart.is_app(it))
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
                Ok(plain_json(200, &capability::smart(&self.origin)))
            }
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
        if asked
            .header("content-type")
            .is_some_and(|it| it.starts_with("application/x-www-form-urlencoded"))
            && !asked.body.starts_with('{')
        {
            asked.parameters.0.extend(Parameters::of(&asked.body).0);
        }
        match asked.parameters.0.len() <= PARAMETERS_MAX {
            true => Ok(asked),
            false => {
                Err(refuse(400, format!("a request can have at most {PARAMETERS_MAX} parameters")))
            }
        }
    }

    pub(super) fn header(&self, name: &str) -> Option<&str> {
        self.head.headers.get(name)?.to_str().ok()
    }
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
