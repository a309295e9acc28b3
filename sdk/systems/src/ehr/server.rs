//! A FHIR server: what it says that it can do, and single resources.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicI64, Ordering};

use bytes::Bytes;
use carecord_client::clock::now_unix_s;
use carecord_client::error::Outcome;
use hyper::Response;
use serde_json::Value;

use super::addresses::Addresses;
use super::gap::{Cause, Extent, Gap, kind_of};
use super::http::{self, Http, Refusal};
use super::searches::KINDS;
use super::trouble::{Streak, Trouble};
use super::{Via, unusable};
use crate::resource::{at, flaws, name, references, target, texts, word};

pub(crate) struct Server {
    pub(super) http: Http,
    pub(super) addresses: Addresses,
    /// Those of [`KINDS`] that it has, each with the search parameter that names the patient.
    pub(super) kinds: Vec<(&'static str, &'static str)>,
    pub(super) has_everything: bool,
    pub(super) has_history: bool,
    /// How many seconds its clock is ahead of this machine's, as of the last response. Either clock may be corrected.
    clock_offset: AtomicI64,
}

/// A resource as the server sent it.
#[derive(Clone)]
pub(super) struct Sent {
    pub(super) text: String,
    pub(super) value: Value,
}

/// The answer to a read by id.
pub(super) enum Lookup {
    Found(Sent),
    /// The server says that it was deleted.
    Deleted,
    /// It may be deleted, but some servers also say this of what the client may not see.
    NotFound,
}

impl Server {
    pub(super) async fn open(http: Http, via: Option<Via>) -> Outcome<Self> {
        let answer = http.ask(http::get, "metadata").await?;
        let told = resource(&answer)?.value;
        if word(&told, "resourceType") != "CapabilityStatement"
            || !word(&told, "fhirVersion").starts_with("4.")
        {
            return Err(unusable("this is not a FHIR R4 server")
                .hint("give the base URL, under which `metadata` is served"));
        }
        let patient = at(&told, "rest.resource").into_iter().filter(|it| it["type"] == "Patient");
        let operations =
            patient.chain(at(&told, "rest")).flat_map(|it| texts(it, "operation.name"));
        let tells_everything =
            operations.into_iter().any(|name| name.trim_start_matches('$') == "everything");
        Ok(Self {
            addresses: Addresses::new(&http.base),
            kinds: searched_kinds(&told),
            has_everything: via.map_or(tells_everything, |via| via == Via::Everything),
            has_history: texts(&told, "rest.interaction.code").contains(&"history-system"),
            clock_offset: AtomicI64::new(http::clock(&answer) - now_unix_s()),
            http,
        })
    }

    /// The server's clock, seconds since 1970.
    pub(crate) fn clock(&self) -> i64 {
        now_unix_s() + self.clock_offset.load(Ordering::Relaxed)
    }

    /// A successful response to a GET of FHIR JSON.
    pub(super) async fn get(&self, address: &str) -> Result<Response<Bytes>, Trouble> {
        let answer = Box::pin(self.http.attempt(http::get, address)).await?;
        if answer.headers().contains_key(hyper::header::DATE) {
            self.clock_offset.store(http::clock(&answer) - now_unix_s(), Ordering::Relaxed);
        }
        Trouble::of(&answer).map_or(Ok(answer), Err)
    }

    /// Reads `Type/id`.
    pub(super) async fn read(&self, wanted: &str) -> Result<Lookup, Trouble> {
        let answer = match self.get(wanted).await {
            Ok(answer) => answer,
            Err(it) if it.is_denial() || it.has_code(&["not-supported"]) => return Err(it),
            Err(it) if it.has_status(&[410]) => return Ok(Lookup::Deleted),
            Err(it) if it.has_status(&[400, 404]) && it.has_code(&["deleted"]) => {
                return Ok(Lookup::Deleted);
            }
            Err(it) if it.has_status(&[404]) => return Ok(Lookup::NotFound),
            Err(it) if it.has_status(&[400]) && it.has_code(&["not-found"]) => {
                return Ok(Lookup::NotFound);
            }
            Err(it) => return Err(it),
        };
        let mut sent = resource(&answer)?;
        self.addresses.drop_foreign_links(&mut sent.value);
        if name(&sent.value) == wanted {
            return Ok(Lookup::Found(sent));
        }
        let cause = format!("GET {wanted}: the server returned a different resource");
        Err(Trouble::of_outcome(&sent.value, &answer).unwrap_or_else(|| unusable(cause).into()))
    }

    /// Reads resources by `Type/id`. Each one that is neither found nor known to be deleted becomes a gap.
    pub(super) async fn read_missing(
        &self,
        names: &BTreeSet<String>,
        gaps: &mut Vec<Gap>,
    ) -> Outcome<Vec<Sent>> {
        let (mut found, mut streaks) = (Vec::new(), BTreeMap::<&str, Streak>::new());
        let mut outage = Streak::default();
        for name in names.iter().filter(|it| target(it) == Some(it)) {
            let (kind, extent) = (kind_of(name), Extent::Resource(name.clone()));
            let streak = streaks.entry(kind).or_default();
            if let Some(trouble) = streak.too_long() {
                gaps.push(trouble.gap(extent, kind));
                continue;
            }
            let lookup = self.read(name).await;
            streak.note(lookup.as_ref().err());
            match lookup {
                Ok(Lookup::Found(sent)) => found.push(sent),
                Ok(Lookup::Deleted) => {}
                Ok(Lookup::NotFound) if self.http.login.lacks_scope(kind).await => {
                    let why = "the access token has no scope for this type";
                    gaps.push(Gap::new(extent, Cause::Refused, kind, why));
                }
                Ok(Lookup::NotFound) => gaps.push(Gap::vanished(name)),
                Err(trouble) => gaps.push(trouble.gap(extent, kind)),
            }
            if let Some(trouble) = streak.too_long().filter(|it| it.cause() == Cause::Failed) {
                outage.note(Some(trouble));
            }
            if let Some(trouble) = outage.too_long() {
                return Err(trouble.failure.clone());
            }
        }
        Ok(found)
    }

    /// What a resource refers to at this server, as `Type/id`.
    pub(super) fn named<'a>(&self, resource: &'a Value) -> impl Iterator<Item = &'a str> {
        references(resource).into_iter().filter_map(|it| self.addresses.own(it))
    }
}

impl Sent {
    /// The value is null if the text is not JSON.
    pub(super) fn new(text: &str) -> Self {
        let text = flaws::readable(text).into_owned();
        Self { value: serde_json::from_str(&text).unwrap_or_default(), text }
    }
}

/// A statement that lists no type at all says nothing about them.
fn searched_kinds(statement: &Value) -> Vec<(&'static str, &'static str)> {
    let listed = at(statement, "rest.resource");
    let searched = |kind: &'static str| {
        let parameters = match listed.iter().find(|it| it["type"] == kind) {
            Some(resource) => texts(resource, "searchParam.name"),
            None if listed.is_empty() => Vec::new(),
            None => return None,
        };
        let known = ["patient", "subject", "beneficiary"];
        Some((kind, known.into_iter().find(|it| parameters.contains(it)).unwrap_or("patient")))
    };
    KINDS.into_iter().filter_map(searched).collect()
}

/// The body of a success.
pub(super) fn body(answer: &Response<Bytes>) -> Outcome<&str> {
    if let Some(refusal) = Refusal::of(answer) {
        return Err(refusal.failure());
    }
    let text = std::str::from_utf8(answer.body())
        .map_err(|_| malformed(answer, "the server's response is not UTF-8"))?;
    match text.trim_start_matches('\u{feff}').trim() {
        page if page.starts_with('<') => {
            Err(malformed(answer, "the server responded with HTML or XML instead of FHIR JSON")
                .hint("a proxy may be asking for a login"))
        }
        text => Ok(text),
    }
}

/// A failure that names the request of a response that cannot be used.
pub(super) fn malformed(answer: &Response<Bytes>, why: &str) -> carecord_client::error::Failure {
    unusable(format!("{}: {why}", http::request_of(answer)))
}

fn resource(answer: &Response<Bytes>) -> Outcome<Sent> {
    Some(Sent::new(body(answer)?))
        .filter(|it| it.value.is_object())
        .ok_or_else(|| malformed(answer, "the server's response is not JSON, or is truncated"))
}

/// A text as the value of a search parameter.
pub(super) fn encoded(text: &str) -> String {
    form_urlencoded::byte_serialize(text.as_bytes()).collect()
}
