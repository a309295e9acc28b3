//! What was read. Servers' answers and folders take the same way from here.

use std::collections::{BTreeMap, BTreeSet};

use carecord_client::error::Outcome;
use carecord_sdk::fhir::folder::File;
use carecord_sdk::fhir::read::Document;
use serde_json::{Value, json};

use super::{Extent, Gap, LeftOut, unusable};
use crate::resource::structure::{is_kind, is_source_id};
use crate::resource::{name, target, text, word};

#[derive(Default)]
pub(crate) struct Files {
    pub(super) files: Vec<File>,
    pub(super) left_out: Vec<LeftOut>,
    /// Whether a patient who is not among them is gone.
    pub(super) says_who_is_gone: bool,
    /// What could not be read.
    pub(crate) gaps: Vec<Gap>,
    /// The gaps of single charts, by the ids of their Patients.
    pub(super) gaps_by_patient: BTreeMap<String, Vec<Gap>>,
    /// What the source says is deleted, as `Type/id`. It is gone even where there is a gap.
    pub(super) deleted: BTreeSet<String>,
    /// The ids of Patients that an export left out, and that were read by id. Their new resources are unknown.
    pub(super) not_exported: BTreeSet<String>,
    /// When the export was made, if it says so. Seconds since 1970.
    pub(super) exported: Option<i64>,
    /// Whether that export has only what changed since some time.
    pub(super) is_incremental: bool,
    /// The search that listed each resource, for the types that need several searches.
    pub(super) searches: BTreeMap<String, String>,
}

/// Resources of a server, of which one that is wrong keeps no other from being read.
pub(super) struct Heap<'a> {
    base: &'a str,
    entries: Vec<String>,
    left_out: Vec<LeftOut>,
}

impl Files {
    /// Adds a gap, unless one with the same extent and cause is there. An export can have an error for each of its patients.
    pub(super) fn add_gap(&mut self, gap: Gap) {
        if !self.gaps.iter().any(|it| it.extent == gap.extent && it.cause == gap.cause) {
            self.gaps.push(gap);
        }
    }

    /// An incremental export lacks the Patients that have not changed. This adds them from the `stored` texts.
    pub(crate) fn with_unchanged_patients(mut self, stored: impl Iterator<Item = String>) -> Self {
        if !self.is_incremental {
            return self;
        }
        let resources = self.files.iter().flat_map(|it| it.document.resources());
        let mut ids = BTreeSet::from_iter(
            resources.filter(|it| it.kind == "Patient").map(|it| it.id.to_owned()),
        );
        ids.extend(
            self.deleted.iter().filter_map(|it| it.strip_prefix("Patient/")).map(str::to_owned),
        );
        for document in stored.filter_map(|text| Document::read(text.as_bytes()).ok()) {
            if document.resources().all(|it| ids.insert(it.id.to_owned())) {
                self.files.push(File { name: "a stored Patient".to_owned(), document });
            }
        }
        self
    }

    /// Itself, unless something in it could not be read.
    pub(crate) fn whole(&self) -> Outcome<&Self> {
        let is_unread =
            |gap: &&Gap| gap.is_fault() || matches!(gap.extent, Extent::Anything | Extent::Kind(_));
        let unread = self.gaps.iter().filter(is_unread).map(|it| &it.detail).take(3);
        match Vec::from_iter(unread.map(|it| format!("{}: {}", it.what, it.reason))).join("; ") {
            unread if unread.is_empty() => Ok(self),
            unread => Err(unusable(format!("some data cannot be read: {unread}"))),
        }
    }
}

impl<'a> Heap<'a> {
    pub(super) fn new(base: &'a str) -> Self {
        Self { base, entries: Vec::new(), left_out: Vec::new() }
    }

    /// `place` names one that does not name itself.
    pub(super) fn add(&mut self, text: &str, value: &Value, place: &str) {
        let kind = word(value, "resourceType");
        // One without a usable id still needs an address, against which its references are resolved.
        let name = match word(value, "id") {
            id if is_source_id(id) => name(value),
            "" => format!("{kind}/{}", crate::digest(&[text])),
            id => format!("{kind}/{}", crate::digest(&[id])),
        };
        match Document::read(text.as_bytes()) {
            _ if !value.is_object() => self.left_out.push(LeftOut::new(place, "is no JSON object")),
            _ if !is_kind(kind) => self.left_out.push(LeftOut::new(place, "has no resource type")),
            _ if value["resourceType"] == "Bundle" => {
                self.left_out.push(LeftOut::new(name, "is a bundle"))
            }
            Ok(_) => self
                .entries
                .push(text::entry(&json!({"fullUrl": format!("{}/{name}", self.base)}), text)),
            Err(error) => self.left_out.push(LeftOut::new(name, error)),
        }
    }

    pub(super) fn leave(&mut self, resource: &Value, why: &str) {
        let name = name(resource);
        self.left_out.push(LeftOut::new(target(&name).unwrap_or("a resource"), why));
    }

    pub(super) fn onto(self, files: &mut Files) -> Outcome<()> {
        let document =
            Document::read(text::bundle(json!({"type": "collection"}), &self.entries).as_bytes())
                .map_err(unusable)?;
        files.files.push(File { name: "the server's answer".to_owned(), document });
        files.left_out.extend(self.left_out);
        Ok(())
    }
}
