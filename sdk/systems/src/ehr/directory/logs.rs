//! What an export's manifest, or the event log of a Bulk Data client, says about the completeness of a directory.

use std::collections::{BTreeMap, BTreeSet};

use carecord_sdk::fhir::read;
use serde_json::Value;

use crate::ehr::contents::unpacked;
use crate::ehr::searches::KINDS;
use crate::ehr::versions::moment;
use crate::ehr::{Cause, Extent, Gap};
use crate::resource::structure::is_kind;
use crate::resource::{items, word};

/// Kick-off parameters with which an export can lack any resource.
const FILTERS: [&str; 3] = ["_since", "_until", "_typeFilter"];
const OUTCOME: &str = "OperationOutcome";

#[derive(Default)]
pub(super) struct Log {
    /// The export's `transactionTime`, seconds since 1970.
    pub(super) exported: Option<i64>,
    /// The parameters of the kick-off request.
    parameters: Vec<(String, String)>,
    /// How many files the event log announces.
    announced: u64,
    /// Whether each download that was begun has finished, by URL.
    downloads: BTreeMap<String, bool>,
    /// The least that the manifest lists, by resource type.
    expected: BTreeMap<String, Amount>,
}

/// How much there is of one resource type.
#[derive(Clone, Copy, Default)]
pub(super) struct Amount {
    pub(super) resources: u64,
    pub(super) files: u64,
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

    pub(super) fn is_incremental(&self) -> bool {
        self.values("_since").next().is_some()
    }

    /// What a directory with these amounts lacks.
    pub(super) fn gaps(&self, file: &str, amounts: &BTreeMap<String, Amount>) -> Vec<Gap> {
        let mut gaps = self.unrequested(file, amounts);
        let finished = self.downloads.values().filter(|it| **it).count() as u64;
        let all = self.announced.max(self.downloads.len() as u64);
        if finished < all {
            let why = format!("only {finished} of the export's {all} downloads have finished");
            gaps.push(Gap::new(Extent::Anything, Cause::Unreadable, file, why));
        }
        for (kind, expected) in &self.expected {
            let Amount { resources, files } = amounts.get(kind).copied().unwrap_or_default();
            if resources < expected.resources || files < expected.files {
                let why = format!(
                    "lists more of the type {kind} than the directory has ({resources} resources in {files} files)"
                );
                let extent = Extent::of(Some(kind.as_str()).filter(|it| *it != OUTCOME));
                gaps.push(Gap::new(extent, Cause::Unreadable, file, why));
            }
        }
        gaps
    }

    /// What the export was not asked for.
    fn unrequested(&self, file: &str, amounts: &BTreeMap<String, Amount>) -> Vec<Gap> {
        let gap = |kind, parameter| {
            let why = format!("the export is limited by {parameter}, so absent resources are kept");
            Gap::new(Extent::of(kind), Cause::Withheld, file, why)
        };
        if let Some(filter) = FILTERS.into_iter().find(|it| self.values(it).next().is_some()) {
            return vec![gap(None, filter)];
        }
        let types =
            BTreeSet::from_iter(self.values("_type").flat_map(|it| it.split(',')).map(str::trim));
        let is_omitted = |kind: &&str| {
            !types.is_empty() && !types.contains(kind) && !amounts.contains_key(*kind)
        };
        KINDS.into_iter().filter(is_omitted).map(|kind| gap(Some(kind), "_type")).collect()
    }

    fn values(&self, parameter: &str) -> impl Iterator<Item = &str> {
        let named = self.parameters.iter().filter(move |(name, _)| name == parameter);
        named.map(|(_, value)| value.as_str()).filter(|it| !it.is_empty())
    }

    fn add_request(&mut self, url: &str) {
        let query = url.split_once('?').map_or("", |(_, query)| query);
        self.parameters.extend(form_urlencoded::parse(query.as_bytes()).into_owned());
    }

    fn add_manifest(&mut self, manifest: &Value) {
        self.add_request(word(manifest, "request"));
        self.exported = moment(&manifest["transactionTime"]);
        let output = items(&manifest["output"]).iter().map(|file| (word(file, "type"), file));
        let errors = items(&manifest["error"]).iter().map(|file| (OUTCOME, file));
        for (kind, file) in output.chain(errors).filter(|(it, _)| is_kind(it) && *it != "Bundle") {
            let expected = self.expected.entry(kind.to_owned()).or_default();
            match file["count"].as_u64() {
                Some(count) => expected.resources = expected.resources.saturating_add(count),
                None => expected.files += 1,
            }
        }
    }

    fn add_event(&mut self, event: &Value) {
        let detail = &event["eventDetail"];
        match word(event, "eventId") {
            // A log can hold several exports. The last one has written the files.
            "kickoff" => {
                *self = Self::default();
                self.add_request(word(detail, "exportUrl"));
                for (name, values) in detail["requestParameters"].as_object().into_iter().flatten()
                {
                    let values = items(values).iter().filter_map(Value::as_str);
                    self.parameters.extend(values.map(|it| (name.clone(), it.to_owned())));
                }
            }
            "status_complete" | "manifest_complete" => {
                let count = ["totalOutputFileCount", "outputFileCount"]
                    .iter()
                    .find_map(|it| detail[it].as_u64());
                self.announced = count.unwrap_or(self.announced);
                self.exported = moment(&detail["transactionTime"]).or(self.exported);
            }
            // Some clients do not log each download.
            "export_complete" => self.announced = 0,
            "download_request" | "download_error" if detail["itemType"] != "attachment" => {
                self.downloads.insert(word(detail, "fileUrl").to_owned(), false);
            }
            "download_complete" => {
                self.downloads
                    .entry(word(detail, "fileUrl").to_owned())
                    .and_modify(|it| *it = true);
            }
            _ => {}
        }
    }
}
