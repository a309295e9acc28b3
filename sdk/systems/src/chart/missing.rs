//! What a chart is known to lack. No text here holds clinical content.

use std::collections::BTreeSet;

use carecord_health::ids::Id;
use carecord_sdk::fhir::read::Document;
use serde::Serialize;
use serde_json::{Value, json};

use super::{Item, Sheet, Unread};
use crate::resource::{items, texts};

/// The error code of a record that is acknowledged as lost.
const LOST: &str = "CR-VLT-029";

/// One thing that a reader must be told is missing.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub(crate) struct Missing {
    pub(crate) reason: Reason,
    /// One or two sentences for the reader.
    pub(crate) text: String,
    /// The resource types that are affected. Empty if any type may be.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) types: Vec<String>,
    pub(crate) record: Id,
    /// The record's documents that were not read, as `Type/id`.
    #[serde(skip_serializing_if = "BTreeSet::is_empty")]
    pub(crate) resources: BTreeSet<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum Reason {
    Unopened,
    TooLarge,
    NotFhir,
    Malformed,
    /// The record is one page of a longer list.
    Partial,
    /// Somebody other than the record's author has replaced its content.
    Replaced,
    /// The source says that it could not deliver something.
    NotDelivered,
    /// A resource depends on another one, or on an attachment, that the chart does not have.
    Unresolved,
    /// A synchronised system no longer updates the chart.
    Outdated,
    /// The patient screens new records, and has not released one yet.
    Unscreened,
}

impl Missing {
    pub(super) fn of_record(sheet: &Sheet) -> Vec<Self> {
        let (id, from) = (&sheet.record.id, sheet.author.called());
        let unread = sheet.document.as_ref().err().map(|why| match why {
            Unread::Unopened(code) if code == LOST => {
                (Reason::Unopened, "is permanently lost. Ask its author for a new copy".to_owned())
            }
            Unread::Unopened(code) => (Reason::Unopened, format!("does not open ({code})")),
            Unread::TooLarge => (Reason::TooLarge, "is too large to include".to_owned()),
            Unread::NotFhir => (Reason::NotFhir, "is not FHIR. Open it to read it".to_owned()),
        });
        let part = sheet.document.as_ref().ok().and_then(Document::part);
        let partial =
            part.map(|_| (Reason::Partial, "is only one page of a longer list".to_owned()));
        let is_replaced =
            sheet.author.id != sheet.record.author && sheet.author.id == sheet.record.owner;
        let replaced = is_replaced.then(|| {
            let first = &sheet.record.org;
            (Reason::Replaced, format!("replaces a version from {first}, which is not included"))
        });
        let missing = |(reason, what)| {
            Self::new(sheet, reason, format!("Record {id} from {from} {what}."), &[])
        };
        [unread, partial, replaced].into_iter().flatten().map(missing).collect()
    }

    /// The patient's id stands for the records, which the reader must not learn.
    pub(super) fn unscreened(patient: &Id) -> Self {
        let text = "New or changed records are withheld until the patient has checked them. \
            They may include allergies, medication and results. Ask the patient, or use emergency access.".to_owned();
        Self::about(patient, Reason::Unscreened, text, &[])
    }

    /// An attachment whose facts are not in the chart.
    pub(crate) fn unread(sheet: &Sheet, kinds: &[&str]) -> Self {
        Self::not_read(sheet, "a document", kinds)
    }

    fn not_read(sheet: &Sheet, what: &str, kinds: &[&str]) -> Self {
        let id = &sheet.record.id;
        let from = sheet.author.called();
        let text =
            format!("Record {id} from {from} has {what} that was not read. Open it to read it.");
        Self::new(sheet, Reason::NotFhir, text, kinds)
    }

    /// The Binaries that no resource refers to.
    pub(super) fn loose_files(all: &[&Item]) -> Vec<Self> {
        let files = Vec::from_iter(all.iter().filter(|item| item.kind() == "Binary"));
        let mut named = BTreeSet::new();
        if !files.is_empty() {
            all.iter().for_each(|item| collect_addresses(&item.value, &mut named));
        }
        let loose = files.into_iter().filter(|file| !named.contains(file.name().as_str()));
        loose.filter_map(|file| Some(Self::not_read(file.sheet.as_ref()?, "a file", &[]))).collect()
    }

    pub(super) fn malformed(sheet: &Sheet, kind: &str) -> Self {
        let (id, from) = (&sheet.record.id, sheet.author.called());
        let text = format!("Record {id} from {from} has a resource that cannot be read.");
        Self::new(sheet, Reason::Malformed, text, &[kind])
    }

    /// The warnings and errors of a stored OperationOutcome. Sync writes one for all that it could not get.
    pub(super) fn reported(sheet: &Sheet, outcome: &Value) -> Vec<Self> {
        let missing = |issue: &Value| {
            let said =
                ["details.text", "diagnostics", "code"].map(|path| texts(issue, path)).concat();
            let what = said.first().unwrap_or(&"an error without a description");
            let text = format!("From {}: {what}", sheet.author.called());
            let types = Vec::from_iter(
                texts(issue, "expression").into_iter().filter_map(|it| it.split(['.', '[']).next()),
            );
            Self::new(sheet, Reason::NotDelivered, text, &types)
        };
        let issues = items(&outcome["issue"]).iter();
        issues.filter(|it| it["severity"] != "information").map(missing).collect()
    }

    pub(crate) fn new(sheet: &Sheet, reason: Reason, text: String, types: &[&str]) -> Self {
        Self::about(&sheet.record.id, reason, text, types)
    }

    fn about(record: &Id, reason: Reason, text: String, types: &[&str]) -> Self {
        let types = Vec::from_iter(types.iter().map(|kind| (*kind).to_owned()));
        Self { reason, text, types, record: record.clone(), resources: BTreeSet::new() }
    }

    /// Whether an answer about one of these types may be incomplete because of it. No types stand for all.
    pub(crate) fn affects(&self, kinds: &[&str]) -> bool {
        kinds.is_empty()
            || self.types.is_empty()
            || self.types.iter().any(|it| kinds.contains(&it.as_str()))
    }

    /// As an issue of an OperationOutcome.
    pub(crate) fn issue(&self) -> Value {
        json!({"severity": "warning", "code": "incomplete", "diagnostics": self.text})
    }
}

fn collect_addresses<'a>(value: &'a Value, found: &mut BTreeSet<&'a str>) {
    match value {
        Value::Array(all) => all.iter().for_each(|item| collect_addresses(item, found)),
        Value::Object(fields) => {
            found.extend(["url", "reference"].iter().filter_map(|field| value[field].as_str()));
            fields.values().for_each(|field| collect_addresses(field, found));
        }
        _ => {}
    }
}
