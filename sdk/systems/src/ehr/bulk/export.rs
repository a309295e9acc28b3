//! The resources of an export or a directory on disk, with an index in memory.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use carecord_client::error::{Failure, Outcome};
use serde_json::Value;

use super::folder::{Origin, SourceFile};
use super::keys::{Key, keys_referred_by};
use super::pieces::PIECE_BYTES;
use crate::ehr::Files;
use crate::ehr::files::Heap;
use crate::ehr::spool::{Slot, Spool};
use crate::resource::name;

pub(crate) struct Export {
    pub(super) directory: PathBuf,
    pub(super) spool: Spool,
    base: String,
    /// By `Type/id`. One export can have several versions of a resource.
    pub(super) resources: BTreeMap<String, Vec<Stored>>,
    /// The files of a directory.
    pub(super) files: Vec<SourceFile>,
    /// What is known beside the resources, such as the gaps.
    pub(in crate::ehr) findings: Files,
    /// What the resources refer to, as `Type/id`.
    pub(super) referred: BTreeSet<String>,
    /// The resources that were read by id, because no file had them.
    pub(super) read_by_id: BTreeSet<String>,
    /// How many exports of changes have followed the full one.
    pub(super) increments: u32,
    /// None if the next export must be a full one.
    pub(super) baseline: Option<Baseline>,
}

/// What an export of changes builds on. Times are the server's, in seconds since 1970.
#[derive(Clone, Copy)]
pub(super) struct Baseline {
    /// The `transactionTime` of the last export.
    pub(super) since: i64,
    /// When the full export had been fetched, and its size.
    pub(super) full: (i64, u64),
    /// A digest of the Group's members before the export began, if the server tells them.
    pub(super) members: Option<u64>,
}

pub(super) struct Stored {
    pub(super) slot: Slot,
    pub(super) refers_to: Box<[Key]>,
    pub(super) increment: u32,
    pub(super) origin: Origin,
}

impl Export {
    pub(in crate::ehr) fn new(base: &str, directory: &Path) -> Outcome<Self> {
        Ok(Self {
            directory: directory.to_owned(),
            spool: Spool::new(directory).map_err(|it| Failure::file(directory, &it))?,
            base: base.to_owned(),
            resources: BTreeMap::new(),
            files: Vec::new(),
            findings: Files::default(),
            referred: BTreeSet::new(),
            read_by_id: BTreeSet::new(),
            increments: 0,
            baseline: None,
        })
    }

    /// Whether an export of changes can build on it.
    pub(crate) fn can_continue(&self) -> bool {
        self.baseline.is_some()
    }

    /// Adds a resource in place of what earlier exports had under its name.
    pub(super) fn add(&mut self, text: &str, value: &Value) -> Outcome<()> {
        let slot = self.spool.push(text.as_bytes()).map_err(|it| self.failure(&it))?;
        let (name, increment) = (name(value), self.increments);
        self.findings.deleted.remove(&name);
        let versions = self.resources.entry(name).or_insert_with(|| Vec::with_capacity(1));
        if versions.last().is_some_and(|it| it.increment < increment) {
            versions.clear();
        }
        versions.push(Stored {
            slot,
            refers_to: keys_referred_by(value),
            increment,
            origin: Origin::Server,
        });
        Ok(())
    }

    /// Applies a listed deletion, unless the same export also has the resource.
    pub(super) fn delete(&mut self, name: String) {
        let mut versions = self.resources.get(&name).into_iter().flatten();
        if versions.all(|it| it.increment < self.increments) {
            self.resources.remove(&name);
            self.findings.deleted.insert(name);
        }
    }

    pub(super) fn read(&self, slot: Slot) -> Outcome<(String, Value)> {
        let bytes = self.spool.get(slot).map_err(|it| self.failure(&it))?;
        let value = serde_json::from_slice(&bytes).unwrap_or_default();
        Ok((String::from_utf8_lossy(&bytes).into_owned(), value))
    }

    /// Reads some of the resources into memory.
    pub(super) fn load(&self, chosen: &BTreeMap<Slot, &Stored>) -> Outcome<Files> {
        let mut files = Files {
            gaps: self.findings.gaps.clone(),
            gaps_by_patient: self.findings.gaps_by_patient.clone(),
            deleted: self.findings.deleted.clone(),
            not_exported: self.findings.not_exported.clone(),
            exported: self.findings.exported,
            left_out: self.findings.left_out.clone(),
            is_incremental: self.findings.is_incremental,
            files: self.load_files(chosen)?,
            ..Files::default()
        };
        // Patients are kept apart, because a document's only Patient gets its resources that name nobody.
        let empty = || (Heap::new(&self.base), 0);
        let mut heaps = [empty(), empty()];
        for (slot, _) in chosen.iter().filter(|(_, stored)| stored.origin == Origin::Server) {
            let (text, value) = self.read(*slot)?;
            let heap = &mut heaps[usize::from(value["resourceType"] != "Patient")];
            heap.0.add(&text, &value, "a resource");
            heap.1 += text.len();
            if heap.1 >= PIECE_BYTES {
                std::mem::replace(heap, empty()).0.onto(&mut files)?;
            }
        }
        heaps.into_iter().try_for_each(|(heap, _)| heap.onto(&mut files))?;
        Ok(files)
    }

    pub(super) fn failure(&self, error: &std::io::Error) -> Failure {
        Failure::file(&self.directory, error)
    }
}
