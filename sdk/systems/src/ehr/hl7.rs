//! HL7 v2 messages and C-CDA documents as a source's files. From here on they take the same way as FHIR.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use carecord_client::error::{Failure, Outcome};
use carecord_hl7::ccda::Replacements;
use carecord_hl7::{Chart, Fate, Original, Settings};
use carecord_sdk::fhir::folder::File;
use carecord_sdk::fhir::read::Document;
use clap::Args;
use encoding_rs::Encoding;
use jiff::tz::TimeZone;

use super::spool::{Slot, Spool};
use super::{Cause, Extent, Files, Gap};

/// Most bytes of HL7 v2 messages and C-CDA documents for one patient. They are folded in memory together.
pub(crate) const PATIENT_BYTES_MAX: usize = 256 << 20;

/// What HL7 v2 and C-CDA may leave unsaid.
#[derive(Debug, Args)]
pub(crate) struct Sender {
    /// Time zone of HL7 v2 and C-CDA times that have no offset, such as Europe/London. Without it, they are cut to their date.
    #[arg(long, value_name = "ZONE", value_parser = zone)]
    time_zone: Option<TimeZone>,
    /// Character set of HL7 v2 and C-CDA input that declares none and is not UTF-8. Default: windows-1252.
    #[arg(long, value_name = "NAME", value_parser = encoding)]
    encoding: Option<&'static Encoding>,
}

/// The originals of a directory, on disk, and which of them are about one patient.
pub(crate) struct Gathered {
    spool: Spool,
    /// Each with the ids of the Patients that it names.
    originals: Vec<(Slot, Vec<String>)>,
    /// The positions of the originals that name a Patient.
    by_patient: BTreeMap<String, Vec<usize>>,
    replacements: Replacements,
}

impl Sender {
    pub(crate) fn settings(&self) -> Settings {
        Settings { zone: self.time_zone.clone(), encoding: self.encoding }
    }
}

fn zone(name: &str) -> Result<TimeZone, &'static str> {
    TimeZone::get(name).map_err(|_| "not a name of the time zone database, such as America/Chicago")
}

fn encoding(name: &str) -> Result<&'static Encoding, &'static str> {
    let known = Encoding::for_label_no_replacement(name.as_bytes());
    known
        .filter(|encoding| encoding.is_ascii_compatible())
        .ok_or("not a character set such as iso-8859-2")
}

impl Gathered {
    pub(crate) fn new(directory: &Path) -> Outcome<Self> {
        let spool = Spool::new(directory).map_err(|error| Failure::file(directory, &error))?;
        Ok(Self {
            spool,
            originals: Vec::new(),
            by_patient: BTreeMap::new(),
            replacements: Replacements::default(),
        })
    }

    /// Adds a file's originals, and returns its gap if it has one.
    pub(crate) fn add(
        &mut self,
        name: &str,
        bytes: &[u8],
        settings: &Settings,
    ) -> Outcome<Option<Gap>> {
        let originals = match carecord_hl7::read(bytes, settings) {
            Ok(originals) => originals,
            Err(fault) => {
                return Ok(Some(Gap::new(Extent::Anything, Cause::Unreadable, name, fault)));
            }
        };
        let mut gap = None;
        for (number, original) in (1..).zip(originals) {
            let slot = match &original {
                Original::Message(message) => self.spool.push(message.text().as_bytes()),
                Original::Document(document) => {
                    self.replacements.add(document);
                    self.spool.push(bytes)
                }
            };
            let patients =
                Vec::from_iter(original.record_numbers().iter().map(|number| number.patient_id()));
            let why = match &original {
                Original::Message(message) if message.lacks_patient() => {
                    format!("message {number} has no patient identifier in PID-3")
                }
                Original::Document(_) if patients.is_empty() => {
                    "has no usable patient identifier in recordTarget".to_owned()
                }
                _ => String::new(),
            };
            if !why.is_empty() {
                gap.get_or_insert_with(|| {
                    Gap::new(Extent::Unseen(None), Cause::Unassigned, name, why)
                });
            }
            for patient in &patients {
                self.by_patient.entry(patient.clone()).or_default().push(self.originals.len());
            }
            self.originals
                .push((slot.map_err(|error| Failure::file(Path::new(name), &error))?, patients));
        }
        Ok(gap)
    }

    /// Folds the originals of one patient at a time.
    pub(crate) fn fold(
        mut self,
        settings: &Settings,
        mut take: impl FnMut(Chart) -> Outcome<()>,
    ) -> Outcome<()> {
        while let Some((_, mut open)) = self.by_patient.pop_first() {
            let mut group = BTreeSet::new();
            while let Some(at) = open.pop() {
                if group.insert(at) {
                    let patients = self.originals[at].1.iter();
                    open.extend(
                        patients.filter_map(|patient| self.by_patient.remove(patient)).flatten(),
                    );
                }
            }
            let slots = Vec::from_iter(group.into_iter().map(|at| self.originals[at].0));
            if slots.iter().map(|slot| slot.size).sum::<usize>() > PATIENT_BYTES_MAX {
                return Err(super::unusable(too_much())
                    .hint("move that patient's oldest files out of the directory"));
            }
            let mut originals = Vec::new();
            for slot in slots {
                let bytes = self.spool.get(slot).map_err(super::unusable)?;
                originals.extend(carecord_hl7::read(&bytes, settings).map_err(super::unusable)?);
            }
            carecord_hl7::fold(&originals, &self.replacements, settings)
                .into_iter()
                .try_for_each(&mut take)?;
        }
        Ok(())
    }
}

pub(crate) fn too_much() -> String {
    format!("one patient has more than {} MiB of messages and documents", PATIENT_BYTES_MAX >> 20)
}

impl Files {
    /// Notes a chart's gaps, and returns its resources as a file.
    pub(super) fn converted(&mut self, chart: &Chart) -> Outcome<File> {
        self.gaps_by_patient
            .entry(chart.patient.clone())
            .or_default()
            .extend(chart.gaps.iter().map(Gap::of_original));
        let lines = Vec::from_iter(chart.resources.iter().map(ToString::to_string));
        let document = Document::read(lines.join("\n").as_bytes()).map_err(super::unusable)?;
        Ok(File { name: "HL7 v2 or C-CDA".to_owned(), document })
    }

    pub(crate) fn add_chart(&mut self, chart: &Chart) -> Outcome<()> {
        let file = self.converted(chart)?;
        self.files.push(file);
        Ok(())
    }
}

impl Gap {
    /// The fold has seen all originals, so such a gap prevents no deletion.
    pub(crate) fn of_original(gap: &carecord_hl7::Gap) -> Self {
        let cause = match gap.fate {
            Fate::KeptAsText => Cause::OnlyText,
            Fate::Withheld => Cause::Unassigned,
            Fate::NotApplied => Cause::NotApplied,
        };
        Self::new(
            Extent::Unseen(gap.kind.map(str::to_owned)),
            cause,
            gap.kind.unwrap_or("data"),
            &gap.reason,
        )
    }
}
