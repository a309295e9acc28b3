//! Documents that one for another patient has replaced. That is how a sender corrects a misfiled document.
//!
//! Some vendors give one id, or one `setId`, to all their documents. So a replacement counts only where it can mean a
//! single patient's document.

use std::collections::{BTreeMap, BTreeSet};

use super::{Document, header};

/// A custodian, and the identifier of a document or of a set of versions.
type Key = (String, String);

/// Which documents of a whole source replace which. It keeps only identifiers, so that patients can be folded one at a time.
#[derive(Default)]
pub struct Replacements {
    /// The patients who have a document with this id.
    holders: BTreeMap<Key, BTreeSet<String>>,
    /// The ids that a document names as replaced.
    named: BTreeMap<Key, BTreeSet<String>>,
    /// For each set, each patient's lowest and highest version.
    versions: BTreeMap<Key, BTreeMap<String, (u64, u64)>>,
}

impl Replacements {
    /// Notes one of the source's documents.
    pub fn add(&mut self, document: &Document) {
        let Some(patient) = document.record_number().map(|number| number.patient_id()) else {
            return;
        };
        let mut own = key(document, "id");
        for id in header::replaced(&document.root) {
            let named = (header::custodian(&document.root), id.to_string());
            // A replacement can reuse the id that it names.
            own.take_if(|own| *own == named);
            self.named.entry(named).or_default().insert(patient.clone());
        }
        if let Some(own) = own {
            self.holders.entry(own).or_default().insert(patient.clone());
        }
        if let Some(set) = key(document, "setId") {
            let version = header::version(&document.root);
            let patients = self.versions.entry(set).or_default();
            let (lowest, highest) = patients.entry(patient).or_insert((version, version));
            *lowest = version.min(*lowest);
            *highest = version.max(*highest);
        }
    }

    /// Whether a document for somebody else has replaced this one of `patient`.
    pub(super) fn is_misfiled(&self, document: &Document, patient: &str) -> bool {
        key(document, "id").is_some_and(|id| self.is_named_by_another(&id, patient))
            || key(document, "setId").is_some_and(|set| self.is_continued_by_another(&set, patient))
    }

    fn is_named_by_another(&self, id: &Key, patient: &str) -> bool {
        let is_only_holder =
            self.holders.get(id).is_some_and(|holders| holders.iter().eq([patient]));
        is_only_holder && self.named.get(id).is_some_and(|naming| !naming.contains(patient))
    }

    fn is_continued_by_another(&self, set: &Key, patient: &str) -> bool {
        let Some(patients) = self.versions.get(set).filter(|patients| patients.len() == 2) else {
            return false;
        };
        let Some((_, own_highest)) = patients.get(patient) else { return false };
        patients.values().any(|(lowest, _)| lowest > own_highest)
    }
}

fn key(document: &Document, element: &str) -> Option<Key> {
    let id = header::identifier(document.root.at(element));
    (!id.is_null()).then(|| (header::custodian(&document.root), id.to_string()))
}
