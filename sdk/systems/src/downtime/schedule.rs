//! Which copies are due for a comparison with the ledger, and how current each is known to be.

use std::collections::{BTreeMap, BTreeSet};
use std::time::{Duration, Instant};

use carecord_client::error::Outcome;
use carecord_health::ids::Id;

use super::store::Store;

const FILE: &str = "confirmed";

pub(super) struct Schedule {
    /// When two organisations last confirmed each copy. An entry without a copy is a deletion that the ledger has yet to learn of.
    pub(super) confirmed: BTreeMap<Id, i64>,
    saved: BTreeMap<Id, i64>,
    pub(super) census: BTreeSet<Id>,
    /// Until the census is known to be whole, no copy is deleted for being outside it.
    pub(super) is_census_complete: bool,
    /// A patient without an entry is due.
    next: BTreeMap<Id, Instant>,
    /// The patients of whom a block has told since their last comparison.
    changed: BTreeSet<Id>,
    pub(super) has_staff_changed: bool,
}

impl Schedule {
    pub(super) fn open(store: &Store) -> Self {
        let confirmed: BTreeMap<Id, i64> = store.read(FILE).unwrap_or_default();
        Self {
            saved: confirmed.clone(),
            confirmed,
            census: BTreeSet::new(),
            is_census_complete: false,
            next: BTreeMap::new(),
            changed: BTreeSet::new(),
            has_staff_changed: true,
        }
    }

    pub(super) fn save(&mut self, store: &Store) -> Outcome<()> {
        if self.saved != self.confirmed {
            store.write(FILE, &self.confirmed)?;
            self.saved.clone_from(&self.confirmed);
        }
        Ok(())
    }

    /// Returns whether the patient is one of the reader's.
    pub(super) fn note_change(&mut self, patient: Id) -> bool {
        let is_ours = self.census.contains(&patient) || self.confirmed.contains_key(&patient);
        if is_ours {
            self.next.remove(&patient);
            self.changed.insert(patient);
        }
        is_ours
    }

    pub(super) fn take_changed(&mut self) -> Option<Id> {
        self.changed.pop_first()
    }

    /// Of the census and of `held`, those that are due.
    pub(super) fn due(&mut self, held: impl Iterator<Item = Id>) -> Vec<Id> {
        let mut all = BTreeSet::from_iter(held);
        all.extend(self.census.iter().chain(self.confirmed.keys()).cloned());
        self.next.retain(|patient, _| all.contains(patient));
        let now = Instant::now();
        all.into_iter()
            .filter(|patient| self.next.get(patient).is_none_or(|next| *next <= now))
            .collect()
    }

    /// A change that came during the comparison keeps the patient due.
    pub(super) fn postpone(&mut self, patient: &Id, pause: Duration) {
        if !self.changed.contains(patient) {
            self.next.insert(patient.clone(), Instant::now() + pause);
        }
    }

    pub(super) fn has_left_census(&self, patient: &Id) -> bool {
        self.is_census_complete && !self.census.contains(patient)
    }
}
