//! What an export's manifest, or the event log of a Bulk Data client, says about the completeness of a directory.

use std::collections::{BTreeMap, BTreeSet};

use carecord_sdk::fhir::read;
use serde_json::Value;

use crate::ehr::contents::unpacked;
use crate::ehr::{Cause, Extent, Gap};
use crate::resource::structure::is_kind;
use crate::resource::{items, word};

#[derive(Default)]
pub(super) struct Log {
    /// Whether the export has only what changed since some time.
    is_incremental: bool,
    /// The URLs of downloads that were begun and not completed.
    unfinished: BTreeSet<String>,
    /// How many resources of each type the export has at least.
    expected: BTreeMap<String, u64>,
}

impl Log {
    /// None unless the file is a manifest or an event log, or is named as one and has no trace of a resource.
    pub(super) fn read(bytes: &[u8], is_named_as_log: bool) -> Option<Self> {
        let text = read::text(&unpacked(bytes).ok()?)?;
        let values = serde_json::Deserializer::from_str(&text).into_iter::<Value>();
        let mut log = (is_named_as_log && !text.contains("\"resourceType\"")).then(Self::default);
        for value in values.map_while(Result::ok) {
            if value["eventId"].is_string() {
                log.get_or_insert_default().add_event(&value);
            } else if value["output"].is_array() {
                log.get_or_insert_default().add_manifest(&value);
            }
        }
        log
    }

    /// `counts` has the number of resources of each type that the directory holds.
    pub(super) fn gaps(&self, file: &str, counts: &BTreeMap<&str, u64>) -> Vec<Gap> {
        let mut gaps = Vec::new();
        if self.is_incremental {
            let why =
                "the export used _since, so it has only changes, and absent resources are kept";
            gaps.push(Gap::new(Extent::Anything, Cause::Skipped, file, why));
        }
        if !self.unfinished.is_empty() {
            let why = format!("{} of the export's downloads did not finish", self.unfinished.len());
            gaps.push(Gap::new(Extent::Anything, Cause::Unreadable, file, why));
        }
        for (kind, expected) in &self.expected {
            let count = counts.get(kind.as_str()).copied().unwrap_or_default();
            if count < *expected {
                let why = format!(
                    "lists at least {expected} of the type {kind}, but the files have {count}"
                );
                gaps.push(Gap::new(Extent::Kind(kind.clone()), Cause::Unreadable, file, why));
            }
        }
        gaps
    }

    fn add_manifest(&mut self, manifest: &Value) {
        self.is_incremental |= word(manifest, "request").contains("_since=");
        for file in items(&manifest["output"]) {
            let kind = word(file, "type");
            if is_kind(kind) && !["OperationOutcome", "Bundle"].contains(&kind) {
                let expected = self.expected.entry(kind.to_owned()).or_default();
                *expected = match file["count"].as_u64() {
                    Some(count) => expected.saturating_add(count),
                    None => (*expected).max(1),
                };
            }
        }
    }

    fn add_event(&mut self, event: &Value) {
        let detail = &event["eventDetail"];
        match word(event, "eventId") {
            // A log can hold several exports. The last one has written the files.
            "kickoff" => {
                let is_incremental = word(detail, "exportUrl").contains("_since=")
                    || !word(&detail["requestParameters"], "_since").is_empty();
                *self = Self { is_incremental, ..Self::default() };
            }
            "download_request" | "download_error" if detail["itemType"] != "attachment" => {
                self.unfinished.insert(word(detail, "fileUrl").to_owned());
            }
            "download_complete" => {
                self.unfinished.remove(word(detail, "fileUrl"));
            }
            _ => {}
        }
    }
}
