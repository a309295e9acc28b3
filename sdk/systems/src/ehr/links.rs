//! Which of a system's patients is who on the ledger: by an identifier that the system keeps, or by the hospital's list.

mod list;
mod table;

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
        let text = table::decoded(&bytes).ok_or_else(|| {
            Failure::new(Code::Argument, "this file is not text: save it as CSV in UTF-8")
                .at(file.display())
        })?;
        list::parse(&text, |name| Wallet::id_of(session, name).ok()).map_err(|(line, why)| {
            let failure =
                Failure::new(Code::Argument, why).at(format!("{}:{line}", file.display()));
            failure.hint(
                "each line has a Carecord patient id, a comma, and Patient/ID or SYSTEM|VALUE",
            )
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
