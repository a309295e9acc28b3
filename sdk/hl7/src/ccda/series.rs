//! One patient's documents over time. Each keeps its text, and the latest statement about a thing gives its entry.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use super::reader::Reader;
use super::sections::{self, Section};
use super::{Document, Replacements, header};
use crate::fhir::{self, add_note, pruned, push};
use crate::person::are_strangers;
use crate::time::Clock;
use crate::{Chart, Gap, Settings};

/// LOINC's code for a summary, which lists all current allergies, drugs and problems.
const SUMMARY: &str = "34133-9";

/// When a document was written, and its version.
type Rank = (Option<i64>, u64);

/// What the documents read so far have said. They are read from the latest to the earliest.
#[derive(Default)]
struct Later {
    /// The latest document that has an item, by custodian, resource type and item.
    items: BTreeMap<(String, String, String), Rank>,
    /// The latest summary that has entries of a type, by custodian and resource type.
    summaries: BTreeMap<(String, &'static str), Rank>,
}

/// Turns one document's sections into resources.
struct Writer<'a> {
    later: &'a mut Later,
    custodian: String,
    rank: Rank,
    is_standing: bool,
    is_summary: bool,
    /// What the ids depend on.
    scope: String,
    count: usize,
    resources: Vec<Value>,
}

pub(super) fn chart(
    id: &str,
    documents: &[&Document],
    replacements: &Replacements,
    settings: &Settings,
) -> Chart {
    let latest = documents
        .iter()
        .max_by_key(|document| rank(document, settings))
        .expect("a patient has a document");
    let patient = header::patient(&latest.root, id);
    let (all, gaps) = read(documents, (id, &patient), Some(replacements), settings);
    let mut resources = Vec::from_iter(all.into_iter().flatten());
    assign(&mut resources, &fhir::reference("Patient", id));
    resources.insert(0, patient);
    Chart { patient: id.to_owned(), resources, gaps }
}

pub(super) fn assign(resources: &mut [Value], subject: &Value) {
    for resource in resources {
        let field =
            if resource["resourceType"] == "AllergyIntolerance" { "patient" } else { "subject" };
        resource[field] = subject.clone();
    }
}

/// The resources of each document, without their subject. A repeated document and a stranger's give none.
///
/// Attachments have no `replacements`. They are in the chart already, and their own status says whether they were misfiled.
pub(super) fn read(
    documents: &[&Document],
    (id, patient): (&str, &Value),
    replacements: Option<&Replacements>,
    settings: &Settings,
) -> (Vec<Vec<Value>>, BTreeSet<Gap>) {
    let mut gaps = BTreeSet::new();
    let mut all = vec![Vec::new(); documents.len()];
    let mut seen = BTreeSet::new();
    let mut own = Vec::new();
    for (at, document) in documents.iter().enumerate() {
        if are_strangers(patient, &header::patient(&document.root, id)) {
            gaps.insert(Gap::of_stranger());
        } else if seen.insert(&document.digest) {
            own.push((rank(document, settings), at, *document));
        }
    }
    own.sort_by_key(|(rank, _, document)| std::cmp::Reverse((*rank, &document.digest)));
    let replaced = replaced(&Vec::from_iter(own.iter().map(|(_, _, document)| *document)));
    let mut later = Later::default();
    for (rank, at, document) in own {
        let root = &document.root;
        let reader = Reader::new(root, Clock::new("", settings));
        let mut own_gaps = BTreeSet::new();
        let sections =
            sections::read(root.at("component/structuredBody"), "", &reader, &mut own_gaps);
        let is_misfiled = replacements.is_some_and(|all| all.is_misfiled(document, id));
        gaps.extend(is_misfiled.then(Gap::of_misfiled));
        let is_standing = !is_misfiled
            && !replaced.contains(document.digest.as_str())
            && !header::is_withdrawn(root);
        let mut writer = Writer {
            later: &mut later,
            custodian: header::custodian(root),
            rank,
            is_standing,
            is_summary: root.at("code").get("code") == SUMMARY,
            scope: fhir::id(&[id, &document.digest]),
            count: 0,
            resources: Vec::new(),
        };
        let has_sections = !sections.is_empty();
        let mut composition = header::composition(root, &reader);
        composition["section"] =
            sections.into_iter().map(|section| writer.section(section)).collect();
        if !is_standing {
            composition["title"] =
                format!("{} (replaced or withdrawn)", header::title(root)).into();
            composition["type"]["text"] = composition["title"].clone();
        }
        let heads = [
            has_sections.then_some(composition),
            replacements.map(|_| header::original(document, is_standing, &reader)),
        ];
        for mut head in heads.into_iter().flatten() {
            head["id"] = fhir::id(&[&writer.scope, fhir::text(&head["resourceType"])]).into();
            writer.resources.push(head);
        }
        if !has_sections && !root.at("component/nonXMLBody").exists() {
            own_gaps.insert(Gap::of_any_kind("there is no body"));
        }
        if reader.is_exhausted() {
            own_gaps.insert(Gap::of_any_kind("the entries refer to too much text"));
        }
        gaps.extend(own_gaps.into_iter().filter(|_| is_standing));
        all[at] = writer.resources.into_iter().map(pruned).collect();
    }
    (all, gaps)
}

fn rank(document: &Document, settings: &Settings) -> Rank {
    let written = document.root.at("effectiveTime").known("value");
    (Clock::new("", settings).rank(written), header::version(&document.root))
}

/// The digests of the documents that another one names as replaced, or of which there is a higher version.
fn replaced<'a>(documents: &[&'a Document]) -> BTreeSet<&'a str> {
    let key = |document: &Document, name: &str| {
        Some(header::identifier(document.root.at(name)))
            .filter(|id| !id.is_null())
            .map(|id| id.to_string())
    };
    let mut versions = BTreeMap::<String, u64>::new();
    let mut named = BTreeSet::new();
    for document in documents {
        if let Some(set) = key(document, "setId") {
            let highest = versions.entry(set).or_default();
            *highest = header::version(&document.root).max(*highest);
        }
        named.extend(header::replaced(&document.root).iter().map(Value::to_string));
    }
    let mut replaced = BTreeSet::new();
    let mut superseded_ids = BTreeSet::new();
    for document in documents {
        let id = key(document, "id").filter(|id| named.contains(id));
        // A replacement can reuse the id that it names. The latest such document stands.
        let names_itself =
            header::replaced(&document.root).contains(&header::identifier(document.root.at("id")));
        let is_named = id.is_some_and(|id| !superseded_ids.insert(id) || !names_itself);
        let has_successor = key(document, "setId")
            .is_some_and(|set| versions[&set] > header::version(&document.root));
        if is_named || has_successor {
            replaced.insert(document.digest.as_str());
        }
    }
    replaced
}

impl Writer<'_> {
    fn section(&mut self, section: Section) -> Value {
        let Section { mut head, kind, entries, sections } = section;
        let list = (self.custodian.clone(), kind);
        let has_later_summary =
            self.later.summaries.get(&list).is_some_and(|rank| *rank > self.rank);
        let had_entries = !entries.is_empty();
        if self.is_standing && self.is_summary && had_entries && kind != "Observation" {
            self.later.summaries.entry(list).or_insert(self.rank);
        }
        // For each entry, its position among the resources, unless a later document has taken its place.
        let mut positions = Vec::<Option<usize>>::new();
        let mut kept = Vec::from_iter(entries.iter().map(|entry| {
            self.is_standing
                && !entry.is_panel
                && self.is_latest(&entry.resource, entry.item.as_deref())
        }));
        for (at, entry) in entries.iter().enumerate().rev() {
            if let Some(parent) = entry.parent.filter(|_| kept[at]) {
                kept[parent] = true;
            }
        }
        for (entry, is_kept) in entries.into_iter().zip(kept) {
            self.count += 1;
            positions.push(is_kept.then_some(self.resources.len()));
            if !is_kept {
                continue;
            }
            let mut resource = entry.resource;
            resource["id"] = fhir::id(&[&self.scope, &self.count.to_string()]).into();
            if has_later_summary {
                note_absence(&mut resource);
            }
            let reference = fhir::reference_to(&resource);
            match entry
                .parent
                .and_then(|parent| positions[parent])
                .map(|at| &mut self.resources[at])
            {
                Some(parent) if parent["resourceType"] == "DiagnosticReport" => {
                    push(&mut parent["result"], reference.clone())
                }
                Some(parent) => push(&mut parent["hasMember"], reference.clone()),
                None => {}
            }
            push(&mut head["entry"], reference);
            self.resources.push(resource);
        }
        // By its code, the chart would report a section without entries as unread.
        if !self.is_standing || (had_entries && head["entry"].is_null()) {
            head["code"] = Value::Null;
        }
        head["section"] = sections.into_iter().map(|inner| self.section(inner)).collect();
        head
    }

    /// Of two documents with the same time and version, both entries stay.
    fn is_latest(&mut self, resource: &Value, item: Option<&str>) -> bool {
        let Some(item) = item else { return true };
        let key = (
            self.custodian.clone(),
            fhir::text(&resource["resourceType"]).to_owned(),
            item.to_owned(),
        );
        let latest = *self.later.items.entry(key).or_insert(self.rank);
        debug_assert!(latest >= self.rank, "the latest document is read first");
        latest == self.rank || self.rank.0.is_none()
    }
}

/// A summary can leave out what has ended, and also what its author does not know. So absence ends nothing.
fn note_absence(resource: &mut Value) {
    let is_taken = resource["status"] == "active";
    if is_taken || resource["clinicalStatus"]["coding"][0]["code"] == "active" {
        add_note(resource, "A later summary from the same source does not list it.");
    }
    if is_taken {
        resource["status"] = json!("unknown");
    }
}
