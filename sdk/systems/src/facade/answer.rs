//! What the facade answers: resources, bundles, and refusals as OperationOutcome.

use bytes::Bytes;
use carecord_client::codes::Code;
use carecord_client::error::{Exit, Failure};
use http_body_util::Full;
use hyper::header::{CONTENT_TYPE, HeaderValue};
use hyper::{Response, StatusCode};
use serde_json::{Value, json};

use super::narrative;
use crate::chart::Item;
use crate::resource::text;

pub(super) type Reply = Response<Full<Bytes>>;
pub(super) type Answer<T = Reply> = Result<T, Refusal>;

/// A status, and why.
#[derive(Debug)]
pub(super) struct Refusal(pub(super) u16, pub(super) Failure);

pub(super) fn refuse(status: u16, cause: impl std::fmt::Display) -> Refusal {
    Refusal(status, Failure::new(Code::FhirRequest, cause))
}

/// What is not there and what may not be read look the same.
pub(super) fn absent() -> Refusal {
    refuse(404, "there is no such resource, or no consent to it")
}

pub(super) fn gone() -> Refusal {
    refuse(410, "this resource is deleted")
}

impl From<Failure> for Refusal {
    fn from(failure: Failure) -> Self {
        let status = match failure.kind() {
            Exit::Usage => 400,
            Exit::Denied => 403,
            Exit::NotFound => 404,
            Exit::Conflict => 409,
            Exit::Unreachable => 503,
            Exit::Timeout => 504,
            Exit::Failed => 502,
        };
        Self(status, failure)
    }
}

impl From<Refusal> for Reply {
    fn from(Refusal(status, failure): Refusal) -> Self {
        let kind = match status {
            401 => "login",
            403 | 421 => "forbidden",
            404 => "not-found",
            405 | 406 | 415 => "not-supported",
            409 | 412 => "conflict",
            410 => "deleted",
            413 => "too-costly",
            400..500 => "invalid",
            _ => "transient",
        };
        let details = json!({"coding": [{"system": "urn:carecord:error", "code": failure.code()}], "text": failure.cause()});
        let issue = json!({"severity": "error", "code": kind, "details": details, "diagnostics": failure.what_to_do()});
        let reply =
            fhir(status, json!({"resourceType": "OperationOutcome", "issue": [issue]}).to_string());
        if status == 401 { with(reply, "www-authenticate", "Bearer") } else { reply }
    }
}

pub(super) fn reply(status: u16, kind: &'static str, body: String) -> Reply {
    let mut reply = Response::new(Full::from(body));
    *reply.status_mut() = StatusCode::from_u16(status).expect("our own statuses are HTTP's");
    reply.headers_mut().insert(CONTENT_TYPE, HeaderValue::from_static(kind));
    reply
}

/// Every resource leaves through this function or [`ndjson`], so no narrative reaches an app unsanitised.
pub(super) fn fhir(status: u16, body: String) -> Reply {
    reply(status, "application/fhir+json; charset=utf-8", narrative::sanitised_in(&body))
}

pub(super) fn ndjson(resources: impl Iterator<Item = impl AsRef<str>>) -> Reply {
    let lines = resources.map(|it| narrative::sanitised_in(it.as_ref()) + "\n");
    reply(200, "application/fhir+ndjson", lines.collect())
}

pub(super) fn plain_json(status: u16, body: &Value) -> Reply {
    reply(status, "application/json", body.to_string())
}

/// The same with a header, if the value can be one.
pub(super) fn with(mut reply: Reply, name: &'static str, value: &str) -> Reply {
    reply
        .headers_mut()
        .extend(HeaderValue::from_str(value).map(|value| (name.parse().ok(), value)));
    reply
}

pub(super) fn resource(status: u16, item: &Item) -> Reply {
    with(fhir(status, item.text.clone()), "etag", &etag(item))
}

pub(super) fn etag(item: &Item) -> String {
    format!("W/\"{}\"", item.version())
}

/// One page of a search; `mode` is `match` or `include`.
pub(super) fn searchset(
    base: &str,
    total: usize,
    links: Value,
    entries: &[(&Item, &str)],
) -> Reply {
    let entry = |(item, mode): &(&Item, &str)| {
        text::entry(
            &json!({"fullUrl": format!("{base}/{}", item.name()), "search": {"mode": mode}}),
            &item.text,
        )
    };
    fhir(
        200,
        text::bundle(
            json!({"type": "searchset", "total": total, "link": links}),
            &Vec::from_iter(entries.iter().map(entry)),
        ),
    )
}
