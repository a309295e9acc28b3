//! The local log of what clinicians did at the reader: one JSON file for each entry, with the SHA-256 of the file before it.
//!
//! An encrypted head names the last entry, so a missing end shows too. The id of a reading's emergency is derived from the chain,
//! so the ledger fixes all earlier entries once it has that reading.

use carecord_client::clock::now_unix_s;
use carecord_client::error::Outcome;
use carecord_client::state::{read_file, replace_secret};
use carecord_health::consent::SECONDS;
use carecord_health::ids::{Commitment, Id};
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};

use super::store::{Store, names_in};

const DIRECTORY: &str = "log";
const HEAD: &str = "log/head";

#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Entry {
    pub(super) number: u64,
    previous: String,
    pub(super) at: i64,
    pub(super) clinician: Id,
    #[serde(flatten)]
    pub(super) act: Act,
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(tag = "act", rename_all = "camelCase")]
pub(super) enum Act {
    /// They saw the names of the patients with a copy.
    List,
    /// `reason` is a salted commitment, as for break-glass access.
    Read {
        patient: Id,
        reason: Commitment,
        emergency: Id,
    },
    Note {
        patient: Id,
        record: Id,
    },
}

#[derive(Default, Serialize, Deserialize)]
struct Head {
    entries: u64,
    hash: String,
    /// The readings up to this entry are on the ledger.
    reported: u64,
}

pub(super) struct Log {
    head: Head,
    /// The readings that are not reported, or whose emergency may still be running.
    readings: Vec<Entry>,
    /// The first entry that was found changed or missing.
    pub(super) damaged_at: Option<u64>,
}

impl Log {
    /// Checks the whole chain. A damaged log goes on, because care must.
    pub(super) fn open(store: &Store) -> Outcome<Self> {
        let stored: Option<Head> = store.read(HEAD);
        let reported = stored.as_ref().map_or(0, |head| head.reported);
        let mut log = Self {
            head: Head { reported, ..Head::default() },
            readings: Vec::new(),
            damaged_at: None,
        };
        let names = names_in(store.path(DIRECTORY))?;
        for number in
            names.iter().filter_map(|name| name.strip_suffix(".json")?.parse::<u64>().ok())
        {
            let bytes = read_file(&store.path(&file(number)))?;
            let entry = serde_json::from_slice::<Entry>(&bytes).ok();
            let follows = entry
                .as_ref()
                .is_some_and(|entry| entry.number == number && entry.previous == log.head.hash);
            let hash = hex::encode(Sha256::digest(&bytes));
            let fits_head =
                stored.as_ref().is_none_or(|head| head.entries != number || head.hash == hash);
            if !follows || !fits_head {
                log.damaged_at.get_or_insert(number);
            }
            log.head.entries = number;
            log.head.hash = hash;
            log.readings.extend(entry.filter(|entry| matches!(entry.act, Act::Read { .. })));
        }
        // A crash can leave one entry that the head does not know yet.
        let known = stored.as_ref().map_or(0, |head| head.entries);
        if !(known..=known + 1).contains(&log.head.entries) {
            let first_missing = log.head.entries.min(known) + 1;
            log.damaged_at.get_or_insert(first_missing);
        }
        if let Some(head) = stored.filter(|head| head.entries >= log.head.entries) {
            // A changed or missing end must stay visible after the next entry.
            log.head = head;
        }
        log.forget_settled();
        Ok(log)
    }

    /// The entry is on the disk when this returns.
    pub(super) fn append(&mut self, store: &Store, clinician: &Id, act: Act) -> Outcome<()> {
        let number = self.head.entries + 1;
        let entry = Entry {
            number,
            previous: self.head.hash.clone(),
            at: now_unix_s(),
            clinician: clinician.clone(),
            act,
        };
        let bytes = serde_json::to_vec(&entry).expect("an entry has a JSON form");
        replace_secret(&store.path(&file(number)), &bytes)?;
        self.head.entries = number;
        self.head.hash = hex::encode(Sha256::digest(&bytes));
        if matches!(entry.act, Act::Read { .. }) {
            self.readings.push(entry);
        }
        store.write(HEAD, &self.head)
    }

    /// Logs a reading. Returns its emergency, and whether that is new: as for break-glass access, one lasts four hours.
    pub(super) fn append_reading(
        &mut self,
        store: &Store,
        clinician: &Id,
        patient: &Id,
        reason: Commitment,
    ) -> Outcome<(Id, bool)> {
        let now = now_unix_s();
        let mut running = None;
        let mut seen = Vec::new();
        for entry in self.readings.iter().filter(|entry| entry.clinician == *clinician) {
            let Act::Read { patient: read, emergency, .. } = &entry.act else { continue };
            if read == patient && !seen.contains(&emergency) {
                seen.push(emergency);
                running = (entry.at..entry.at + SECONDS).contains(&now).then(|| emergency.clone());
            }
        }
        let is_new = running.is_none();
        let emergency = running.unwrap_or_else(|| {
            let digest = crate::digest(&[
                &self.head.hash,
                clinician.as_str(),
                patient.as_str(),
                reason.as_str(),
            ]);
            Id::new(&digest[..32]).expect("32 hexadecimal digits")
        });
        let act = Act::Read { patient: patient.clone(), reason, emergency: emergency.clone() };
        self.append(store, clinician, act)?;
        Ok((emergency, is_new))
    }

    pub(super) fn unreported(&self) -> Vec<Entry> {
        self.readings.iter().filter(|entry| entry.number > self.head.reported).cloned().collect()
    }

    /// Notes that all readings up to the entry `number` are on the ledger.
    pub(super) fn note_reported(&mut self, store: &Store, number: u64) -> Outcome<()> {
        self.head.reported = number;
        self.forget_settled();
        store.write(HEAD, &self.head)
    }

    /// An emergency is forgotten as a whole, when its last reading is reported and four hours old.
    fn forget_settled(&mut self) {
        let now = now_unix_s();
        let is_open =
            |entry: &&Entry| entry.number > self.head.reported || now < entry.at + SECONDS;
        let open = std::collections::BTreeSet::from_iter(
            self.readings.iter().filter(is_open).filter_map(Entry::emergency).cloned(),
        );
        self.readings
            .retain(|entry| entry.emergency().is_some_and(|emergency| open.contains(emergency)));
    }
}

impl Entry {
    fn emergency(&self) -> Option<&Id> {
        match &self.act {
            Act::Read { emergency, .. } => Some(emergency),
            Act::List | Act::Note { .. } => None,
        }
    }
}

fn file(number: u64) -> String {
    format!("{DIRECTORY}/{number:010}.json")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::local_key::LocalKey;

    fn id(digit: &str) -> Id {
        Id::new(digit.repeat(32)).unwrap()
    }

    fn read(log: &mut Log, store: &Store, clinician: &str, patient: &str) -> (Id, bool) {
        let reason = Commitment::new("0".repeat(64)).unwrap();
        log.append_reading(store, &id(clinician), &id(patient), reason).unwrap()
    }

    fn three_readings(root: &std::path::Path) -> Store {
        let store = Store::new(root.to_owned(), LocalKey::new(b"secret", "test"));
        let mut log = Log::open(&store).unwrap();
        for patient in ["a", "b", "c"] {
            read(&mut log, &store, "1", patient);
        }
        store
    }

    #[test]
    fn a_changed_or_missing_entry_shows_also_after_further_entries() {
        for (number, is_deleted) in
            [(1, false), (2, false), (3, false), (1, true), (2, true), (3, true)]
        {
            let root = tempfile::tempdir().unwrap();
            let store = three_readings(root.path());
            assert_eq!(Log::open(&store).unwrap().damaged_at, None);
            let path = store.path(&file(number));
            match is_deleted {
                true => std::fs::remove_file(path).unwrap(),
                false => std::fs::write(
                    &path,
                    std::fs::read_to_string(&path).unwrap().replace("1111", "2222"),
                )
                .unwrap(),
            }
            let mut log = Log::open(&store).unwrap();
            assert!(log.damaged_at.is_some(), "{number} {is_deleted}");
            read(&mut log, &store, "1", "d");
            assert!(
                Log::open(&store).unwrap().damaged_at.is_some(),
                "later: {number} {is_deleted}"
            );
        }
    }

    #[test]
    fn readings_of_one_patient_by_one_clinician_are_one_emergency_across_a_restart() {
        let root = tempfile::tempdir().unwrap();
        let store = three_readings(root.path());
        let mut log = Log::open(&store).unwrap();
        let first = log.unreported()[0].emergency().unwrap().clone();
        log.note_reported(&store, 3).unwrap();
        assert_eq!(read(&mut log, &store, "1", "a"), (first.clone(), false));
        let (other, is_new) = read(&mut log, &store, "2", "a");
        assert!(is_new && other != first);
        assert_eq!(Log::open(&store).unwrap().unreported().len(), 2);
    }
}
