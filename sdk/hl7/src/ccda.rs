//! C-CDA: every section's text, and the entries of allergies, medications, problems and results.

mod allergies;
mod concerns;
mod header;
mod medications;
mod narrative;
mod problems;
mod reader;
mod replacements;
mod results;
mod sections;
mod series;
mod xml;

use std::collections::BTreeSet;

use serde_json::{Value, json};

use crate::fhir::{self, pruned};
use crate::{Chart, Fault, Gap, Identifier, Settings, decode};
pub use replacements::Replacements;
use xml::Element;

/// The largest C-CDA document, in bytes.
pub const DOCUMENT_BYTES_MAX: usize = 16 << 20;
/// The media type of an original.
pub const CONTENT_TYPE: &str = "application/cda+xml";
/// The `meta.source` of a DocumentReference that holds an original which was read.
pub const SOURCE: &str = "urn:carecord:ccda";
/// The text that goes beside an original whose sections are in the chart.
pub const READ_NOTE: &str = "The sections of this C-CDA document are a note of their own.";
/// How a record that [`Document::record`] has made begins. The SDKs recognise it by that.
const RECORD_MARK: &str = r#"{"meta":{"source":"urn:carecord:ccda"},"#;

/// A document about one patient.
pub struct Document {
    bytes: Vec<u8>,
    /// Of the decoded text. Vendors give one id to many documents.
    digest: String,
    root: Element,
}

/// Whether a file that begins with these bytes is meant to be a CDA document.
pub fn is_recognised(head: &[u8]) -> bool {
    xml::root_name(&decode::head(head)).is_some_and(|name| name == "ClinicalDocument")
}

impl Document {
    /// Reads a document. It must have no DTD, and exactly one patient.
    pub fn read(bytes: &[u8], settings: &Settings) -> Result<Self, Fault> {
        if bytes.len() > DOCUMENT_BYTES_MAX {
            return Err(Fault::new(format!("is larger than {} MiB", DOCUMENT_BYTES_MAX >> 20)));
        }
        let narrowed = decode::narrowed(bytes)?;
        let text =
            decode::text(&narrowed, xml::declared_encoding(&decode::head(&narrowed)), settings)?;
        let text = text.replace("\r\n", "\n").replace('\r', "\n");
        let root = xml::parse(&text)?;
        if root.name != "ClinicalDocument" {
            return Err(Fault::new("is XML, but no ClinicalDocument"));
        }
        if root.all("recordTarget").count() != 1 {
            return Err(Fault::new("does not have exactly one patient (recordTarget)"));
        }
        Ok(Self { bytes: bytes.to_vec(), digest: fhir::id(&[text.trim()]), root })
    }

    /// The identifier under which it is filed. None if its patient has none.
    pub fn record_number(&self) -> Option<Identifier> {
        header::identifiers(&self.root).into_iter().next()
    }

    /// The content of a record that holds this document alone: a FHIR document, with the original in it.
    pub fn record(&self, settings: &Settings) -> String {
        let patient =
            self.record_number().map_or_else(|| self.digest.clone(), |number| number.patient_id());
        let mut chart = series::chart(&patient, &[self], &Replacements::default(), settings);
        chart.resources.sort_by_key(|resource| resource["resourceType"] != "Composition");
        let issue = |gap: &Gap| {
            let text = format!("In a C-CDA document, {}. Read it among the notes.", gap.reason);
            json!({"severity": "warning", "code": "incomplete", "details": {"text": text}, "expression": [gap.kind]})
        };
        if !chart.gaps.is_empty() {
            let issues = Value::from_iter(chart.gaps.iter().map(issue));
            chart.resources.push(
                json!({"resourceType": "OperationOutcome", "id": self.digest, "issue": issues}),
            );
        }
        let entry = |resource: Value| {
            let name = fhir::reference_to(&resource);
            json!({"fullUrl": format!("https://{}.invalid/{}", self.digest, fhir::text(&name["reference"])), "resource": resource})
        };
        let bundle = pruned(json!({
            "resourceType": "Bundle", "type": "document", "identifier": header::identifier(self.root.at("id")),
            "entry": Value::from_iter(chart.resources.into_iter().map(entry)),
        }));
        format!("{RECORD_MARK}{}", &bundle.to_string()[1..])
    }
}

/// What documents that are attached to a chart add to it.
#[derive(Default)]
pub struct Attached {
    /// For each document, its text and its entries. Empty if it was not read.
    pub resources: Vec<Vec<Value>>,
    /// What is only in the documents.
    pub gaps: BTreeSet<Gap>,
}

/// Reads documents that are attached to the chart of `patient`, a FHIR Patient. `subject` is the reference to it.
pub fn attached(
    documents: &[&Document],
    (patient, subject): (&Value, &Value),
    settings: &Settings,
) -> Attached {
    let (mut resources, gaps) =
        series::read(documents, (fhir::text(&patient["id"]), patient), None, settings);
    for own in &mut resources {
        series::assign(own, subject);
    }
    Attached { resources, gaps }
}

pub(crate) fn fold(
    documents: &[&Document],
    replacements: &Replacements,
    settings: &Settings,
) -> Vec<Chart> {
    let mut by_patient = std::collections::BTreeMap::<String, Vec<&Document>>::new();
    for document in documents {
        if let Some(number) = document.record_number() {
            by_patient.entry(number.patient_id()).or_default().push(document);
        }
    }
    by_patient
        .iter()
        .map(|(patient, own)| series::chart(patient, own, replacements, settings))
        .collect()
}
