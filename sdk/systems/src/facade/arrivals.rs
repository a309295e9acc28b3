//! When each version of a record became readable for this user (decision 91).
//!
//! A record's own time comes from its writer's clock, and says nothing of a later grant. So the server notes when the
//! ledger first let it open each version. There is one file for each patient, and a lost file costs no data.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;

use carecord_client::error::{Failure, Outcome};
use carecord_client::state::{private_dir, read_file, remove_if_present, replace_secret};
use carecord_health::ids::Id;
use serde::{Deserialize, Serialize};

use crate::chart::{Sheet, Unread};

/// The file that says since when all patients have been listed.
const EVERYBODY: &str = "all";

pub(super) struct Arrivals(pub(super) PathBuf);

#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
struct Notes {
    /// When the first list was read. What it had may have arrived at any earlier time.
    since: i64,
    /// Each readable record's version and arrival.
    records: BTreeMap<Id, (u64, i64)>,
}

impl Arrivals {
    /// Notes all of a patient's readable records, and returns when each arrived. That is 0 if it is not known.
    pub(super) fn note(
        &self,
        patient: &Id,
        sheets: &[Arc<Sheet>],
        now: i64,
    ) -> Outcome<BTreeMap<Id, i64>> {
        let before = self.read(patient.as_str());
        let since = before.clone().or_else(|| self.read(EVERYBODY)).map(|it| it.since);
        let opened = sheets.iter().filter(|it| !matches!(it.document, Err(Unread::Unopened(_))));
        let arrival = |sheet: &Arc<Sheet>| {
            let (id, version) = (&sheet.record.id, sheet.record.version);
            let known =
                before.as_ref().and_then(|it| it.records.get(id)).filter(|it| it.0 == version);
            (id.clone(), known.copied().unwrap_or_else(|| (version, since.map_or(0, |_| now))))
        };
        let notes = Notes { since: since.unwrap_or(now), records: opened.map(arrival).collect() };
        if before.as_ref() != Some(&notes) {
            self.write(patient.as_str(), &notes)?;
        }
        Ok(notes.records.into_iter().map(|(id, (_, at))| (id, at)).collect())
    }

    /// After a list of all patients. The records of those who are not `listed` count as new when they return.
    pub(super) fn note_everybody(&self, is_listed: impl Fn(&Id) -> bool, now: i64) -> Outcome<()> {
        if self.read(EVERYBODY).is_none() {
            self.write(EVERYBODY, &Notes { since: now, ..Notes::default() })?;
        }
        let files = std::fs::read_dir(&self.0).map_err(|error| Failure::file(&self.0, &error))?;
        let patients =
            files.filter_map(|it| Id::new(it.ok()?.file_name().to_str()?.strip_suffix(".json")?));
        patients
            .filter(|it| !is_listed(it))
            .try_for_each(|it| remove_if_present(&self.file(it.as_str())))
    }

    /// Whether the notes on these patients, or on all, go back to a time.
    pub(super) fn reach_back(&self, patients: Option<&[Id]>, time: i64) -> bool {
        let reaches = |name: &str| self.read(name).is_some_and(|it| it.since <= time);
        reaches(EVERYBODY) || patients.is_some_and(|all| all.iter().all(|it| reaches(it.as_str())))
    }

    fn read(&self, name: &str) -> Option<Notes> {
        serde_json::from_slice(&read_file(&self.file(name)).ok()?).ok()
    }

    fn write(&self, name: &str, notes: &Notes) -> Outcome<()> {
        private_dir(&self.0)?;
        let bytes = serde_json::to_vec(notes).expect("ids and numbers have a JSON form");
        replace_secret(&self.file(name), &bytes)
    }

    fn file(&self, name: &str) -> PathBuf {
        self.0.join(format!("{name}.json"))
    }
}
