//! A FHIR server: what it says that it can do, and single resources.

use std::collections::BTreeSet;

use bytes::Bytes;
use carecord_client::error::Outcome;
use hyper::Response;
use serde_json::Value;

use super::http::{self, Http};
use super::who::drop_foreign_links;
use super::{Via, unusable};
use crate::resource::{at, name, texts, word};

/// What a patient's chart is searched for.
const KINDS: [&str; 29] = [
    "AllergyIntolerance",
    "Appointment",
    "CarePlan",
    "CareTeam",
    "Claim",
    "ClinicalImpression",
    "Communication",
    "Composition",
    "Condition",
    "Consent",
    "Coverage",
    "Device",
    "DiagnosticReport",
    "DocumentReference",
    "Encounter",
    "EpisodeOfCare",
    "ExplanationOfBenefit",
    "FamilyMemberHistory",
    "Flag",
    "Goal",
    "ImagingStudy",
    "Immunization",
    "MedicationAdministration",
    "MedicationDispense",
    "MedicationRequest",
    "MedicationStatement",
    "Observation",
    "Procedure",
    "ServiceRequest",
];

pub(crate) struct Server {
    pub(super) http: Http,
    /// Those of [`KINDS`] that it has.
    pub(super) kinds: Vec<&'static str>,
    pub(super) has_everything: bool,
    pub(super) has_history: bool,
}

/// A resource as the server sent it.
#[derive(Clone)]
pub(super) struct Sent {
    pub(super) text: String,
    pub(super) value: Value,
}

impl Server {
    pub(super) async fn open(http: Http, via: Option<Via>) -> Outcome<Self> {
        let told = resource(&http.ask(http::get, "metadata").await?)
            .map_err(|it| it.at("metadata"))?
            .value;
        if word(&told, "resourceType") != "CapabilityStatement"
            || !word(&told, "fhirVersion").starts_with("4.")
        {
            return Err(unusable("this is not a FHIR R4 server")
                .hint("give the base URL, under which `metadata` is served"));
        }
        let kinds = BTreeSet::from_iter(texts(&told, "rest.resource.type"));
        let patient = at(&told, "rest.resource").into_iter().filter(|it| it["type"] == "Patient");
        let operations =
            patient.chain(at(&told, "rest")).flat_map(|it| texts(it, "operation.name"));
        let tells_everything =
            operations.into_iter().any(|name| name.trim_start_matches('$') == "everything");
        Ok(Self {
            kinds: KINDS.into_iter().filter(|kind| kinds.contains(kind)).collect(),
            has_everything: via.map_or(tells_everything, |via| via == Via::Everything),
            has_history: texts(&told, "rest.interaction.code").contains(&"history-system"),
            http,
        })
    }

    /// Reads resources by `Type/id`.
    pub(super) async fn read_missing(
        &self,
        names: &BTreeSet<String>,
        _gaps: &mut Vec<super::Gap>,
    ) -> Outcome<Vec<Sent>> {
        let mut found = Vec::new();
        for name in names {
            found.extend(self.read(name).await?);
        }
        Ok(found)
    }

    /// `Type/id`; none if it is gone.
    pub(super) async fn read(&self, wanted: &str) -> Outcome<Option<Sent>> {
        let answer = self.http.ask(http::get, wanted).await?;
        // A page of HTML is a proxy's, which knows nothing of resources.
        if matches!(answer.status().as_u16(), 404 | 410)
            && !answer.body().trim_ascii_start().starts_with(b"<")
        {
            return Ok(None);
        }
        let mut sent = resource(&answer)?;
        drop_foreign_links(&mut sent.value, Some(&self.http.base));
        if name(&sent.value) == wanted {
            Ok(Some(sent))
        } else {
            Err(unusable("the server returned a different resource than the one requested"))
        }
    }
}

/// The body of a success.
pub(super) fn body(answer: &Response<Bytes>) -> Outcome<&str> {
    if !answer.status().is_success() {
        return Err(unusable(format!("the server responded with {}", answer.status())));
    }
    let text = std::str::from_utf8(answer.body())
        .map_err(|_| unusable("the server's response is not UTF-8"))?;
    match text.trim_start_matches('\u{feff}').trim() {
        page if page.starts_with('<') => {
            Err(unusable("the server responded with HTML or XML instead of FHIR JSON")
                .hint("a proxy may be asking for a login"))
        }
        text => Ok(text),
    }
}

fn resource(answer: &Response<Bytes>) -> Outcome<Sent> {
    let text = body(answer)?;
    let value = serde_json::from_str(text)
        .map_err(|_| unusable("the server's response is not JSON, or is truncated"))?;
    Ok(Sent { text: text.to_owned(), value })
}

/// A text as the value of a search parameter.
pub(super) fn encoded(text: &str) -> String {
    form_urlencoded::byte_serialize(text.as_bytes()).collect()
}
