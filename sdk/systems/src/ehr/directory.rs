//! A directory of FHIR files, such as a Bulk Data client writes, or of HL7 v2 messages and C-CDA documents.
//!
//! A resource that is absent from it counts as deleted. So each file that may hold resources, and is not read, becomes a gap.
//! So does any other file, unless it is known to be harmless, but such a gap prevents no deletion.

mod listing;
mod logs;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use carecord_client::error::{Failure, Outcome};
use carecord_hl7::Settings;
use carecord_sdk::fhir::folder::File;
use carecord_sdk::fhir::read::{Error, FILE_BYTES_MAX};

use super::contents::{Contents, Format};
use super::trouble::Trouble;
use super::{Cause, Export, Extent, Gap, Gathered, LeftOut};
pub(super) use listing::at_rest;
pub(crate) use listing::fingerprint;
use listing::{Entry, Role};
use logs::{Amount, Log};

struct Reading {
    export: Export,
    /// Each with the name of its file.
    logs: Vec<(String, Log)>,
    /// What has been read, by resource type.
    amounts: BTreeMap<String, Amount>,
}

/// Reads a directory, or a single file. `patient_list` is the canonical path of the file for `--patients`.
pub(super) fn read(
    path: &Path,
    patient_list: Option<&Path>,
    spool_directory: &Path,
    settings: &Settings,
) -> Outcome<Export> {
    let export = Export::new("", spool_directory)?;
    let mut reading = Reading { export, logs: Vec::new(), amounts: BTreeMap::new() };
    let mut originals = Vec::new();
    let is_patient_list =
        |entry: &Entry| entry.path.canonicalize().is_ok_and(|own| Some(&*own) == patient_list);
    for entry in listing::entries(path).map_err(|error| Failure::file(path, &error))? {
        match entry.role() {
            Role::Fhir(format) => reading.add(&entry, format)?,
            Role::Hl7 => originals.push(entry),
            Role::Unsupported(why) => reading.skip(&entry, Extent::Anything, why),
            Role::Document if !is_patient_list(&entry) => {
                let why = "is not FHIR, HL7 v2 or C-CDA, so it is not read; move it, or begin its name with a dot to ignore it";
                reading.skip(&entry, Extent::Unseen(None), why);
            }
            Role::Document | Role::Unrelated => reading.leave(&entry, "is not a FHIR file"),
        }
    }
    reading.add_originals(&originals, spool_directory, settings)?;
    let Reading { mut export, logs, amounts } = reading;
    let files = &mut export.findings;
    for (name, log) in &logs {
        files.gaps.extend(log.gaps(name, &amounts));
        files.exported = files.exported.max(log.exported);
        files.is_incremental |= log.is_incremental();
    }
    Ok(export)
}

impl Reading {
    fn add(&mut self, entry: &Entry, format: Format) -> Outcome<()> {
        let bytes = match bytes_of(&entry.path) {
            Ok(bytes) => bytes,
            Err(fault) => return self.add_contents(entry, Contents::unreadable(fault)),
        };
        let contents = Contents::read(&bytes, format);
        if contents.document.is_some() {
            self.add_contents(entry, contents)?;
        } else if let Some(log) = Log::read(&bytes, entry.is_named_as_log()) {
            self.leave(entry, "is a log or a manifest");
            self.logs.push((entry.name.clone(), log));
        } else if contents.fault.is_some() {
            self.add_contents(entry, contents)?;
        } else {
            let why =
                "is empty, which can mean a failed download; remove it if there is no such data";
            self.skip(entry, Extent::of(entry.named_kind()), why);
        }
        Ok(())
    }

    /// Each format has its own identifiers for a patient. So in a mixed directory, a chart may lack what is under another.
    fn add_originals(
        &mut self,
        entries: &[Entry],
        spool_directory: &Path,
        settings: &Settings,
    ) -> Outcome<()> {
        let why = "is in another format than the other files; give each format a directory and a --name of its own";
        if !self.amounts.is_empty() || entries.is_empty() {
            entries.iter().for_each(|entry| self.skip(entry, Extent::Unseen(None), why));
            return Ok(());
        }
        let mut gathered = Gathered::new(spool_directory)?;
        let mut has_documents = None;
        for entry in entries {
            let bytes = match bytes_of(&entry.path) {
                Ok(bytes) => bytes,
                Err(fault) => {
                    self.add_contents(entry, Contents::unreadable(fault))?;
                    continue;
                }
            };
            let is_document = carecord_hl7::ccda::is_recognised(&bytes);
            if *has_documents.get_or_insert(is_document) != is_document {
                self.skip(entry, Extent::Unseen(None), why);
            }
            self.export.findings.gaps.extend(gathered.add(&entry.name, &bytes, settings)?);
        }
        gathered.fold(settings, |chart| {
            let file = self.export.findings.converted(&chart)?;
            self.export.add_file(&file)
        })
    }

    fn add_contents(&mut self, entry: &Entry, contents: Contents) -> Outcome<()> {
        self.count(&contents);
        let kinds = contents.resources().map(|it| it.kind).filter(|it| *it != "OperationOutcome");
        let kinds = BTreeSet::from_iter(kinds);
        // A file is taken to hold a single type only if its name and its contents agree on that.
        let extent =
            Extent::of(entry.named_kind().filter(|it| kinds.iter().all(|kind| kind == it)));
        for gap in contents.outcomes().filter_map(|it| Trouble::gap_in_export(&it, &entry.name)) {
            self.export.findings.add_gap(Gap { extent: extent.clone(), ..gap });
        }
        if let Some(fault) = &contents.fault {
            let extent = if kinds.is_empty() { Extent::Anything } else { extent };
            self.export.findings.gaps.push(Gap::new(extent, Cause::Unreadable, &entry.name, fault));
        }
        if kinds.is_empty() {
            self.export.findings.deleted.append(&mut contents.deletions());
        }
        let has_data = !kinds.is_empty();
        let document = contents.document.filter(|it| has_data || it.part().is_some());
        document.map_or(Ok(()), |document| {
            self.export.add_file(&File { name: entry.name.clone(), document })
        })
    }

    fn count(&mut self, contents: &Contents) {
        let mut kinds = BTreeSet::new();
        for resource in contents.resources() {
            let amount = self.amounts.entry(resource.kind.to_owned()).or_default();
            amount.resources += 1;
            amount.files += u64::from(kinds.insert(resource.kind));
        }
    }

    fn skip(&mut self, entry: &Entry, extent: Extent, why: &str) {
        self.export.findings.gaps.push(Gap::new(extent, Cause::Skipped, &entry.name, why));
    }

    fn leave(&mut self, entry: &Entry, why: &str) {
        self.export.findings.left_out.push(LeftOut::new(&entry.name, why));
    }
}

pub(crate) fn bytes_of(path: &Path) -> std::io::Result<Vec<u8>> {
    match path.metadata()? {
        about if !about.is_file() => Err(std::io::Error::other("this is not a regular file")),
        about if about.len() > FILE_BYTES_MAX as u64 => Err(std::io::Error::other(Error::Large)),
        _ => std::fs::read(path),
    }
}
