//! Which of a system's patients is who on the ledger: by an identifier that the system keeps, by the hospital's list,
//! or by the record number that the hospital has confirmed in its portal.

mod birth_dates;
mod list;

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_client::record_numbers;
use carecord_client::session::Session;
use carecord_client::state::UserEntry;
use carecord_client::wallet::Wallet;
use carecord_health::ids::Id;
use carecord_sdk::spreadsheet::table;
use serde_json::Value;

use super::Known;
use crate::resource::{items, name, target, word};
use birth_dates::BirthDates;

/// The system of the identifier whose value is a patient's id on the ledger.
const SYSTEM: &str = "urn:carecord:id";

/// The hospital's list; a mark is `Patient/id` or `system|value`.
#[derive(Default)]
pub(crate) struct Links {
    marks: BTreeMap<Id, Vec<String>>,
    people: BTreeMap<String, Id>,
    is_list: bool,
    /// The canonical path of the list, which may be among the source's files.
    pub(super) file: Option<PathBuf>,
    /// The portal's links by mark. They are kept apart from the list's, so that a contradiction shows as two people.
    confirmed: BTreeMap<String, Id>,
    /// The marks of the links that were undone in the portal.
    undone: BTreeMap<Id, Vec<String>>,
    birth_dates: Option<BirthDates>,
}

impl Links {
    pub(super) fn read(file: &Path, session: &Session) -> Outcome<Self> {
        let bytes = carecord_client::state::read_file(file)?;
        let text = table::decoded(&bytes).ok_or_else(|| {
            Failure::new(Code::Argument, "this file is not text: save it as CSV in UTF-8")
                .at(file.display())
        })?;
        // Somebody may have been registered since a long-running command opened its session.
        let current = LazyCell::new(|| Session::open(session.dir().root()).ok());
        let parsed = list::parse(&text, |name| {
            Wallet::id_of(session, name)
                .ok()
                .or_else(|| Wallet::id_of(current.as_ref()?, name).ok())
        });
        let links = parsed.map_err(|(line, why)| {
            let failure =
                Failure::new(Code::Argument, why).at(format!("{}:{line}", file.display()));
            failure.hint(
                "each line has a Carecord patient id, a comma, and Patient/ID or SYSTEM|VALUE",
            )
        })?;
        Ok(Self { file: file.canonicalize().ok(), ..links })
    }

    /// Adds the links of the portal whose directory is `home`.
    pub(super) fn with_confirmed(
        mut self,
        home: &Path,
        system: &str,
        user: &UserEntry,
    ) -> Outcome<Self> {
        std::fs::metadata(home).map_err(|error| {
            Failure::file(home, &error).hint("give the portal's directory with --portal-dir")
        })?;
        let mut birth_dates = BirthDates::open(home, user)?;
        for link in record_numbers::history(home)? {
            let mark = format!("{system}|{}", link.number);
            if link.undone.is_some() {
                self.undone.entry(link.patient).or_default().push(mark);
                continue;
            }
            let mut marks = self.marks(&link.patient);
            marks.push(mark.clone());
            self.marks.insert(link.patient.clone(), marks);
            self.confirmed.insert(mark, link.patient.clone());
            birth_dates.add(link);
        }
        Ok(Self { birth_dates: Some(birth_dates), ..self })
    }

    /// A record number can be mistyped. If nothing else maps these Patients to the person, the date of birth and the
    /// name must match too.
    pub(super) fn check_confirmation(
        &self,
        person: &Id,
        patients: &[&Value],
        born: &str,
    ) -> Result<(), &'static str> {
        let Some(dates) = &self.birth_dates else { return Ok(()) };
        let is_mapped = patients.iter().any(|it| self.mapped(it).contains(person));
        if is_mapped { Ok(()) } else { dates.check(person, born, patients) }
    }

    /// The mark of the confirmation that maps these Patients to the person, if nothing else does.
    pub(super) fn sole_confirmation(&self, person: &Id, patients: &[&Value]) -> Option<String> {
        let is_mapped = patients.iter().any(|it| self.mapped(it).contains(person));
        let mut marks = self.marks(person).into_iter();
        marks.find(|it| !is_mapped && self.confirmed.get(it) == Some(person))
    }

    /// Whether a chart was copied under a confirmation that has been undone and not repeated.
    pub(crate) fn is_misfiled(&self, person: &Id, known: &Known) -> bool {
        known.confirmed.as_ref().is_some_and(|mark| {
            self.undone.get(person).is_some_and(|it| it.contains(mark))
                && !self.marks(person).contains(mark)
        })
    }

    /// When this changes, the person must be read again.
    pub(crate) fn revision(&self, person: &Id) -> Vec<String> {
        let confirmation = self.birth_dates.as_ref().and_then(|it| it.revision(person));
        self.marks(person).into_iter().chain(confirmation).collect()
    }

    /// Whether somebody's link may come from a file, whose loss must not empty their chart.
    pub(super) fn is_from_file(&self, person: &Id) -> bool {
        self.is_list || self.marks.contains_key(person)
    }

    /// Whether the hospital has undone the link between somebody and this Patient, which the source may no longer have.
    pub(super) fn is_undone(&self, person: &Id, patient: Option<&Value>) -> bool {
        self.undone.get(person).is_some_and(|undone| match patient {
            Some(patient) => {
                items(&patient["identifier"]).iter().any(|it| undone.contains(&mark(it)))
            }
            None => !self.marks.contains_key(person),
        })
    }

    pub(crate) fn listed(&self) -> impl Iterator<Item = &Id> {
        self.marks.keys()
    }

    /// What somebody is looked for by.
    pub(crate) fn marks(&self, person: &Id) -> Vec<String> {
        self.marks.get(person).cloned().unwrap_or_else(|| vec![format!("{SYSTEM}|{person}")])
    }

    /// Who a Patient is said to be.
    pub(super) fn people(&self, patient: &Value) -> BTreeSet<Id> {
        let confirmed = identifiers(patient).filter_map(|it| self.confirmed.get(&mark(it)));
        confirmed.cloned().chain(self.mapped(patient)).collect()
    }

    /// Who a Patient is according to the EHR and the hospital's list.
    fn mapped(&self, patient: &Value) -> BTreeSet<Id> {
        let own = identifiers(patient)
            .filter(|it| it["system"] == SYSTEM)
            .filter_map(|it| Id::new(word(it, "value").replace(' ', "").to_lowercase()));
        let marks = identifiers(patient).map(mark).chain([name(patient)]);
        own.chain(marks.filter_map(|mark| self.people.get(&mark)).cloned()).collect()
    }
}

fn identifiers(patient: &Value) -> impl Iterator<Item = &Value> {
    items(&patient["identifier"]).iter().filter(|it| it["use"] != "old")
}

fn mark(identifier: &Value) -> String {
    format!("{}|{}", word(identifier, "system"), word(identifier, "value"))
}

pub(super) fn is_patient(mark: &str) -> bool {
    mark.starts_with("Patient/") && target(mark) == Some(mark)
}
