//! One patient's downtime copy.

use std::collections::BTreeSet;

use carecord_health::ids::{Id, MspId};
use carecord_health::model::Record;
use carecord_health::records::DowntimeSummary;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::resource::{items, texts};

pub(super) const DIRECTORY: &str = "copies";

pub(super) fn file(patient: &Id) -> String {
    format!("{DIRECTORY}/{patient}")
}

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Copy {
    /// The patient's hospital, once there is a record.
    pub(super) home: Option<MspId>,
    /// When it expires, in seconds since 1970.
    pub(super) until: i64,
    /// The clinicians who must not read it.
    pub(super) denied: Vec<Id>,
    /// How many records emergency access would open that are not in it.
    pub(super) left_out: usize,
    /// Whether the patient has limited it to selected records.
    pub(super) is_selection: bool,
    /// Whether records wait for the patient's screening.
    pub(super) withheld: bool,
    pub(super) records: Vec<Held>,
}

/// One version of a record.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct Held {
    pub(super) id: Id,
    pub(super) version: u64,
    /// An `InputRecord` of the JavaScript chart model, without its content.
    pub(super) input: Value,
    /// `None` until the record has been opened. A file that is not UTF-8 is held as an empty text, and listed as unstructured.
    pub(super) content: Option<String>,
    /// Failed attempts to open it, and the time of the next one.
    pub(super) attempts: u32,
    pub(super) retry_at: i64,
}

/// What a clinician finds a patient by. The chart itself decides which name and date it shows.
#[derive(Clone, Serialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct Label {
    names: BTreeSet<String>,
    birth_dates: BTreeSet<String>,
    #[serde(skip)]
    pub(super) home: Option<MspId>,
    #[serde(skip)]
    until: i64,
    #[serde(skip)]
    denied: Vec<Id>,
}

impl Label {
    pub(super) fn has_expired(&self, now: i64) -> bool {
        self.until <= now
    }

    pub(super) fn is_open_to(&self, clinician: &Id, now: i64) -> bool {
        !self.has_expired(now) && !self.denied.contains(clinician)
    }
}

impl Held {
    pub(super) fn is_of(&self, record: &Record) -> bool {
        self.id == record.id && self.version == record.version
    }
}

impl Copy {
    /// Drops what the ledger no longer lists, including outdated versions. The records that this leaves missing count as left out.
    pub(super) fn restrict_to(&mut self, summary: &DowntimeSummary) {
        self.records.retain(|held| summary.records.iter().any(|record| held.is_of(record)));
        self.left_out = summary.left_out as usize + summary.records.len() - self.records.len();
        self.denied.clone_from(&summary.denied);
        self.is_selection = summary.is_selection;
        self.home =
            summary.records.first().map(|record| record.home.clone()).or_else(|| self.home.take());
    }

    pub(super) fn label(&self) -> Label {
        let mut label = Label {
            names: BTreeSet::new(),
            birth_dates: BTreeSet::new(),
            home: self.home.clone(),
            until: self.until,
            denied: self.denied.clone(),
        };
        let contents = self.records.iter().filter_map(|held| held.content.as_deref());
        for content in contents.filter(|content| content.contains("\"Patient\"")) {
            let Ok(document) = serde_json::from_str::<Value>(content) else { continue };
            let entries =
                document["entry"].as_array().into_iter().flatten().map(|entry| &entry["resource"]);
            for patient in
                entries.chain([&document]).filter(|resource| resource["resourceType"] == "Patient")
            {
                label.names.extend(items(&patient["name"]).iter().filter_map(written_name));
                label.birth_dates.extend(patient["birthDate"].as_str().map(str::to_owned));
            }
        }
        label
    }
}

fn written_name(name: &Value) -> Option<String> {
    let parts = [texts(name, "given"), texts(name, "family")].concat();
    if parts.is_empty() { name["text"].as_str().map(str::to_owned) } else { Some(parts.join(" ")) }
}
