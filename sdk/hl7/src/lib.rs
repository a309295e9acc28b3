//! Reads HL7 v2 messages and C-CDA documents, and folds them into FHIR R4 resources (decision 115).
//!
//! ```text
//! bytes ─▶ originals ─▶ fold ─▶ one chart for each patient: resources, the originals among them, and gaps
//! ```
//!
//! The fold is a pure function of the originals. Resource ids are derived from their content, so a replay gives the same
//! resources, and a repaired mapping gives new versions of them. No fault or gap quotes the input.

pub mod ccda;
mod decode;
mod fhir;
mod person;
mod time;
pub mod v2;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use encoding_rs::Encoding;
use jiff::tz::TimeZone;
use serde_json::Value;

pub use person::Identifier;

/// What a sender's data may leave unsaid.
#[derive(Clone, Debug, Default)]
pub struct Settings {
    /// The zone of times without an offset. Without it, such a time is cut to its date.
    pub zone: Option<TimeZone>,
    /// The character set of input that declares none and is not UTF-8. Default: Windows-1252.
    pub encoding: Option<&'static Encoding>,
}

/// Why input cannot be read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Fault(String);

/// One message or document, as it was sent.
pub enum Original {
    /// An HL7 v2 message.
    Message(v2::Message),
    /// A C-CDA document.
    Document(Box<ccda::Document>),
}

/// What the originals say about one patient.
#[derive(Debug, Default)]
pub struct Chart {
    /// The id of the Patient to whom the resources refer.
    pub patient: String,
    /// That Patient, the Patients merged into it, and all else.
    pub resources: Vec<Value>,
    /// What is only in the originals.
    pub gaps: BTreeSet<Gap>,
}

/// Something that did not become an entry.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Gap {
    /// The resource type that is affected, if it is known.
    pub kind: Option<&'static str>,
    /// What has become of it.
    pub fate: Fate,
    /// For the operator.
    pub reason: String,
}

/// What has become of something that did not become an entry.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Fate {
    /// The chart has it as text.
    KeptAsText,
    /// It is left out, because it may be about somebody else.
    Withheld,
    /// It deletes, moves or joins data, which was not carried out. So the chart may have entries that are not the patient's.
    NotApplied,
}

/// Whether a file that begins with these bytes is meant to be HL7 v2 or C-CDA.
pub fn is_recognised(head: &[u8]) -> bool {
    v2::is_recognised(head) || ccda::is_recognised(head)
}

/// The messages or the document in a file.
pub fn read(file: &[u8], settings: &Settings) -> Result<Vec<Original>, Fault> {
    if ccda::is_recognised(file) {
        return Ok(vec![Original::Document(Box::new(ccda::Document::read(file, settings)?))]);
    }
    if !v2::is_recognised(file) {
        return Err(Fault::new("is neither an HL7 v2 message nor a C-CDA document"));
    }
    Ok(v2::read_file(file, settings)?.into_iter().map(Original::Message).collect())
}

/// The charts of all patients that the originals name. Where their times do not decide, the later original counts.
///
/// `replacements` has the documents of the whole source, which may be more than these.
pub fn fold(
    originals: &[Original],
    replacements: &ccda::Replacements,
    settings: &Settings,
) -> Vec<Chart> {
    let mut messages = Vec::new();
    let mut documents = Vec::new();
    for original in originals {
        match original {
            Original::Message(message) => messages.push(message),
            Original::Document(document) => documents.push(&**document),
        }
    }
    let mut charts = BTreeMap::<String, Chart>::new();
    for chart in v2::fold(&messages, settings).into_iter().chain(ccda::fold(
        &documents,
        replacements,
        settings,
    )) {
        let Some(known) = charts.get_mut(&chart.patient) else {
            charts.insert(chart.patient.clone(), chart);
            continue;
        };
        let is_entry = |resource: &Value| resource["resourceType"] != "Patient";
        known.resources.extend(chart.resources.into_iter().filter(is_entry));
        known.gaps.extend(chart.gaps);
    }
    charts.into_values().collect()
}

impl Original {
    /// The record numbers whose originals must be folded together with this one. Empty if it names no patient.
    pub fn record_numbers(&self) -> Vec<Identifier> {
        match self {
            Self::Message(message) => {
                message.subjects().into_iter().flat_map(|subject| subject.related()).collect()
            }
            Self::Document(document) => document.record_number().into_iter().collect(),
        }
    }
}

impl Gap {
    fn new(kind: &'static str, reason: impl Into<String>) -> Self {
        Self { kind: Some(kind), fate: Fate::KeptAsText, reason: reason.into() }
    }

    fn of_any_kind(reason: impl Into<String>) -> Self {
        Self { kind: None, fate: Fate::KeptAsText, reason: reason.into() }
    }

    fn of_unapplied(trigger: &str) -> Self {
        let reason = format!("an ADT {trigger} message was not applied");
        Self { kind: None, fate: Fate::NotApplied, reason }
    }

    fn of_misfiled() -> Self {
        let reason = "a document for another patient has replaced one of this patient, so its entries are withheld";
        Self { kind: None, fate: Fate::Withheld, reason: reason.to_owned() }
    }

    fn of_stranger() -> Self {
        let reason = "something under this record number has another name and date of birth, so it is withheld";
        Self { kind: None, fate: Fate::Withheld, reason: reason.to_owned() }
    }
}

impl Fault {
    fn new(cause: impl Into<String>) -> Self {
        Self(cause.into())
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.0)
    }
}

impl std::error::Error for Fault {}
