//! A response that is no success: its status, the request that it answers, and the server's reason.

use std::fmt;

use bytes::Bytes;
use carecord_client::codes::Code;
use carecord_client::error::Failure;
use hyper::{Method, Response, StatusCode};
use serde_json::Value;
use url::{Position, Url};

use crate::ehr::redact::technical;
use crate::resource::items;

/// Parameters whose values may appear in a message. Others can hold a signature or a patient's identifier.
const SHOWN_PARAMETERS: [&str; 9] = [
    "patient",
    "subject",
    "category",
    "intent",
    "status",
    "_count",
    "_lastUpdated",
    "_since",
    "_type",
];
const ISSUES_SHOWN_MAX: usize = 3;
const CHARACTERS_SHOWN_MAX: usize = 300;

/// What a server said in place of a success.
#[derive(Clone, Debug)]
pub(in crate::ehr) struct Refusal {
    pub(in crate::ehr) status: StatusCode,
    /// The method and the path, such as `GET CarePlan?patient=1`.
    pub(in crate::ehr) request: String,
    /// The codes and texts of the server's OperationOutcome or OAuth error, in one line.
    pub(in crate::ehr) reason: Option<String>,
}

/// A request as messages name it. Each response carries this as an extension.
#[derive(Clone)]
pub(super) struct Name(String);

impl Refusal {
    /// None for a success.
    pub(in crate::ehr) fn of(answer: &Response<Bytes>) -> Option<Self> {
        (!answer.status().is_success()).then(|| Self {
            status: answer.status(),
            request: request_of(answer).to_owned(),
            reason: serde_json::from_slice(answer.body()).ok().and_then(|it| reason_of(&it)),
        })
    }

    /// Whether the status is 401 or 403.
    pub(in crate::ehr) fn is_denial(&self) -> bool {
        super::is_denial(self.status)
    }

    pub(in crate::ehr) fn failure(&self) -> Failure {
        match self.is_denial() {
            true => Failure::new(Code::EhrLogin, self).hint(
                "give --client-id with --key or a client secret, or --token-file, and a --scope that allows reading",
            ),
            false => Failure::new(Code::EhrAnswer, self),
        }
    }
}

impl fmt::Display for Refusal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: the server responded with {}", self.request, self.status)?;
        self.reason.iter().try_for_each(|reason| write!(f, " ({reason})"))
    }
}

impl Name {
    pub(super) fn new(method: &Method, url: &Url, base: &Url) -> Self {
        let address = &url[..Position::AfterPath];
        let below_base = address.strip_prefix(base[..Position::AfterPath].trim_end_matches('/'));
        let path = below_base.and_then(|it| it.strip_prefix('/')).unwrap_or(address);
        let parameters = url.query_pairs().map(|(name, value)| match &*name {
            name if SHOWN_PARAMETERS.contains(&name) => format!("{name}={value}"),
            name if !value.is_empty() => format!("{name}=..."),
            _ => "...".to_owned(),
        });
        let query = Vec::from_iter(parameters).join("&");
        Self(line(&format!("{method} {path}{}{query}", if query.is_empty() { "" } else { "?" })))
    }
}

impl fmt::Display for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// The request that a response answers, as messages name it.
pub(in crate::ehr) fn request_of(answer: &Response<Bytes>) -> &str {
    answer.extensions().get::<Name>().map_or("a request", |it| &it.0)
}

/// What an OperationOutcome or an OAuth error says, errors first.
pub(in crate::ehr) fn reason_of(body: &Value) -> Option<String> {
    let sentence = |code: &Value, texts: &[&Value]| {
        let text = texts.iter().find_map(|it| it.as_str()).map(|it| technical(&line(it)));
        line(&Vec::from_iter(code.as_str().into_iter().chain(text.as_deref())).join(": "))
    };
    let mut issues = Vec::from_iter(items(&body["issue"]));
    issues.sort_by_key(|it| it["severity"] != "error" && it["severity"] != "fatal");
    let reasons = issues.into_iter().take(ISSUES_SHOWN_MAX).map(|it| {
        let details = &it["details"];
        let texts = [&details["text"], &it["diagnostics"], &details["coding"][0]["display"]];
        sentence(&it["code"], &texts)
    });
    let reasons = reasons.chain([sentence(&body["error"], &[&body["error_description"]])]);
    Some(Vec::from_iter(reasons.filter(|it| !it.is_empty())).join("; ")).filter(|it| !it.is_empty())
}

/// A server's text as one short line without control characters.
fn line(text: &str) -> String {
    let words = text.split(|it: char| it.is_whitespace() || it.is_control());
    let line = Vec::from_iter(words.filter(|it| !it.is_empty())).join(" ");
    line.chars().take(CHARACTERS_SHOWN_MAX).collect()
}
