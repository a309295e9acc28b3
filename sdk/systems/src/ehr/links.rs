//! Which of a system's patients is who on the ledger: by an identifier that the system keeps, or by the hospital's list.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_client::session::Session;
use carecord_client::wallet::Wallet;
use carecord_health::ids::Id;
use serde_json::Value;

use crate::resource::{items, name, target, word};

/// The system of the identifier whose value is a patient's id on the ledger.
const SYSTEM: &str = "urn:carecord:id";

/// The hospital's list; a mark is `Patient/id` or `system|value`.
#[derive(Default, PartialEq, Eq)]
pub(crate) struct Links {
    marks: BTreeMap<Id, Vec<String>>,
    people: BTreeMap<String, Id>,
    pub(super) is_list: bool,
}

impl Links {
    pub(super) fn read(file: &Path, session: &Session) -> Outcome<Self> {
        let bytes = std::fs::read(file).map_err(|error| Failure::file(file, &error))?;
        let text = carecord_sdk::fhir::read::text(&bytes);
        let text = text.ok_or_else(|| {
            Failure::new(Code::Argument, "this file is not text: save it as CSV in UTF-8")
                .at(file.display())
        })?;
        Self::parse(&text, |name| Wallet::id_of(session, name).ok()).map_err(|(line, why)| {
            let failure =
                Failure::new(Code::Argument, why).at(format!("{}:{line}", file.display()));
            failure.hint(
                "each line has a Carecord patient id, a comma, and Patient/ID or SYSTEM|VALUE",
            )
        })
    }

    fn parse(
        text: &str,
        id_of: impl Fn(&str) -> Option<Id>,
    ) -> Result<Self, (usize, &'static str)> {
        let mut links = Self { is_list: true, ..Self::default() };
        let lines = text.replace("\r\n", "\n").replace('\r', "\n");
        let fields = |line: &str| {
            Vec::from_iter(
                line.split([',', ';', '\t'])
                    .map(|it| it.trim().trim_matches('"').trim().to_owned()),
            )
        };
        let rows = (1..)
            .zip(lines.lines().map(fields))
            .filter(|(_, row)| row.iter().any(|it| !it.is_empty()) && !row[0].starts_with('#'));
        for (place, (line, row)) in rows.enumerate() {
            let mark = row.get(1).filter(|it| {
                it.split_once('|').is_some_and(|(_, value)| !value.is_empty()) || is_patient(it)
            });
            let (person, mark) = match (id_of(&row[0]), mark) {
                (Some(person), Some(mark)) => (person, mark.clone()),
                (None, None) if place == 0 => continue,
                (None, _) => return Err((line, "this is not a known id or user name")),
                (_, None) => return Err((line, "this does not identify a patient in the EHR")),
            };
            if links
                .people
                .insert(mark.clone(), person.clone())
                .is_some_and(|other| other != person)
            {
                return Err((line, "an earlier line maps this patient to somebody else"));
            }
            links.marks.entry(person).or_default().push(mark);
        }
        Ok(links)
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
        let identifiers = items(&patient["identifier"]).iter().filter(|it| it["use"] != "old");
        let own = identifiers
            .clone()
            .filter(|it| it["system"] == SYSTEM)
            .filter_map(|it| Id::new(word(it, "value").replace(' ', "").to_lowercase()));
        let marks = identifiers
            .map(|it| format!("{}|{}", word(it, "system"), word(it, "value")))
            .chain([name(patient)]);
        own.chain(marks.filter_map(|mark| self.people.get(&mark).cloned())).collect()
    }
}

pub(super) fn is_patient(mark: &str) -> bool {
    mark.starts_with("Patient/") && target(mark) == Some(mark)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> Result<Vec<String>, usize> {
        let links =
            Links::parse(text, |name| Id::new(name.repeat(32))).map_err(|(line, _)| line)?;
        Ok(links.people.into_keys().collect())
    }

    #[test]
    fn a_list_is_read_as_spreadsheets_save_it() {
        for text in [
            "a,Patient/1\nb,mrn|7",
            "Person;Number\r\n\"a\";\"Patient/1\";x\r\n;;\r\nb; mrn|7\r\n",
            "# list\ra\tPatient/1\rb\tmrn|7",
        ] {
            assert_eq!(parse(text), Ok(vec!["Patient/1".to_owned(), "mrn|7".to_owned()]), "{text}");
        }
    }

    #[test]
    fn a_line_that_could_mean_another_patient_is_refused_by_its_number() {
        for (text, line) in [
            ("a,17", 1),
            ("a,Patient/1\nb,Patient/1", 2),
            ("a,Patient/1\n\nx,Patient/2", 3),
            ("a,mrn|", 1),
        ] {
            assert_eq!(parse(text), Err(line), "{text}");
        }
    }
}
