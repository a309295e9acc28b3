//! A directory's files in the index of an export, so that both are split into batches in one way.
//!
//! A reference means something else in each Bundle, and a file with one Patient is that patient's. So such a file stays whole.
//! Only a file with one resource on each line, as Bulk Data has them, is taken apart.

use std::collections::{BTreeMap, BTreeSet};

use carecord_client::error::Outcome;
use carecord_sdk::fhir::charts::COMMON;
use carecord_sdk::fhir::folder::File;
use carecord_sdk::fhir::read::{Document, Resource};
use serde_json::Value;

use super::export::{Export, Stored};
use super::keys::{Key, key_of, keys_referred_by};
use crate::ehr::people::patient_id;
use crate::ehr::spool::Slot;
use crate::ehr::{name_of, unusable};

pub(super) struct SourceFile {
    name: String,
    resources: usize,
    /// Whether it is one page of a longer list. Only the other files can show whether the rest is there.
    pub(super) is_page: bool,
}

/// What the slot of an index entry holds.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Origin {
    /// One resource of a server's export.
    Server,
    /// One line of the file with this number.
    Line { file: usize, line: usize },
    /// The whole file with this number.
    Whole(usize),
    /// Nothing that is loaded. The entry leads to its whole file.
    Member,
}

impl Export {
    pub(in crate::ehr) fn add_file(&mut self, file: &File) -> Outcome<()> {
        let number = self.files.len();
        let document = &file.document;
        self.files.push(SourceFile {
            name: file.name.clone(),
            resources: document.resources().count(),
            is_page: document.part().is_some(),
        });
        if !can_be_split(document) {
            return self.add_whole(number, document);
        }
        for resource in document.resources() {
            let slot = self.push(resource.text)?;
            let refers_to = keys_referred_by(&resource.parse().unwrap_or_default());
            let origin = Origin::Line { file: number, line: resource.line };
            self.index(index_name(&resource), slot, refers_to, origin);
        }
        Ok(())
    }

    /// The file's entry and those of its resources refer to each other, so they stay in one batch.
    fn add_whole(&mut self, number: usize, document: &Document) -> Outcome<()> {
        let file_name = format!("File/{number}");
        let whole = self.push(document.json())?;
        let nothing = self.push("")?;
        let mut referred = BTreeSet::new();
        let mut own_common = BTreeSet::new();
        for resource in document.resources() {
            let mut value: Value = resource.parse().unwrap_or_default();
            let refers_to = keys_referred_by(&value);
            referred.extend(refers_to.iter().copied());
            let mut slot = nothing;
            if let (Some(fields), "Patient") = (value.as_object_mut(), resource.kind) {
                fields.insert("id".to_owned(), patient_id(&resource).into());
                slot = self.push(&value.to_string())?;
            }
            for name in index_names(&resource) {
                if COMMON.contains(&resource.kind) {
                    own_common.insert(key_of(&name));
                    self.index(name, whole, refers_to.clone(), Origin::Whole(number));
                } else {
                    referred.insert(key_of(&name));
                    self.index(name, slot, [key_of(&file_name)].into(), Origin::Member);
                }
            }
        }
        // Many files have a copy of one Practitioner, and none needs the others'.
        let refers_to = referred.difference(&own_common).copied().collect();
        self.index(file_name, whole, refers_to, Origin::Whole(number));
        Ok(())
    }

    fn push(&self, text: &str) -> Outcome<Slot> {
        self.spool.push(text.as_bytes()).map_err(|error| self.failure(&error))
    }

    fn index(&mut self, name: String, slot: Slot, refers_to: Box<[Key]>, origin: Origin) {
        let versions = self.resources.entry(name).or_insert_with(|| Vec::with_capacity(1));
        versions.push(Stored { slot, refers_to, increment: 0, origin });
    }

    /// The chosen files and lines, in their order. A line keeps its number, which messages name.
    pub(super) fn load_files(&self, chosen: &BTreeMap<Slot, &Stored>) -> Outcome<Vec<File>> {
        let mut by_file = BTreeMap::<usize, Vec<(usize, Slot)>>::new();
        for (slot, stored) in chosen {
            match stored.origin {
                Origin::Line { file, line } => by_file.entry(file).or_default().push((line, *slot)),
                Origin::Whole(file) => by_file.entry(file).or_default().push((1, *slot)),
                Origin::Server | Origin::Member => {}
            }
        }
        let mut files = Vec::new();
        for (number, parts) in by_file {
            let source = &self.files[number];
            // In a part of a file, a Patient must not look like the file's only one.
            let is_part = parts.len() < source.resources;
            let mut texts = [(String::new(), 1), (String::new(), 1)];
            for (line, slot) in parts {
                let bytes = self.spool.get(slot).map_err(|error| self.failure(&error))?;
                let part = String::from_utf8_lossy(&bytes);
                let is_apart =
                    is_part && chosen[&slot].origin != Origin::Whole(number) && is_patient(&part);
                let (text, last_line) = &mut texts[usize::from(is_apart)];
                text.push_str(&"\n".repeat(line - *last_line));
                text.push_str(&part);
                *last_line = line;
            }
            for (text, _) in texts.iter().filter(|(text, _)| !text.is_empty()) {
                let document = Document::read(text.as_bytes()).map_err(unusable)?;
                files.push(File { name: source.name.clone(), document });
            }
        }
        Ok(files)
    }
}

fn can_be_split(document: &Document) -> bool {
    let lines = document.json().lines().map(str::trim).filter(|line| !line.is_empty());
    let patients = document.resources().filter(|resource| resource.kind == "Patient");
    patients.count() != 1 && lines.eq(document.resources().map(|resource| resource.text))
}

fn is_patient(line: &str) -> bool {
    line.contains("\"Patient\"")
        && serde_json::from_str::<Value>(line).is_ok_and(|value| value["resourceType"] == "Patient")
}

fn index_name(resource: &Resource<'_>) -> String {
    match resource.kind {
        "Patient" if !patient_id(resource).is_empty() => {
            format!("Patient/{}", patient_id(resource))
        }
        "Patient" => format!("Patient/{}", crate::digest(&[resource.text])),
        _ => name_of(resource),
    }
}

/// A resource in a Bundle also answers to its entry's address.
fn index_names(resource: &Resource<'_>) -> BTreeSet<String> {
    let tail = resource.full_url.and_then(|address| address.rsplit(['/', ':']).next());
    let by_address = tail.map(|tail| format!("{}/{tail}", resource.kind));
    [index_name(resource)].into_iter().chain(by_address).collect()
}
