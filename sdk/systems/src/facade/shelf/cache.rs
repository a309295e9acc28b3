//! The decrypted records that the facade holds in memory.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use carecord_health::ids::Id;
use carecord_health::model::{Record, RecordStatus};

use crate::chart::Sheet;

/// By data key, and so by version.
#[derive(Default)]
pub(super) struct Cache(BTreeMap<Id, Arc<Sheet>>);

impl Cache {
    pub(super) fn get(&self, record: &Record) -> Option<Arc<Sheet>> {
        // Clients choose these ids, so another record can have the same one.
        let found = self.0.get(&record.data_key);
        found.filter(|it| it.record.owner == record.owner && it.record.id == record.id).cloned()
    }

    pub(super) fn insert(&mut self, sheet: Arc<Sheet>) {
        self.0.insert(sheet.record.data_key.clone(), sheet);
    }

    pub(super) fn bytes(&self) -> u64 {
        self.0.values().map(|it| it.record.size).sum()
    }

    pub(super) fn patients(&self) -> BTreeSet<Id> {
        self.0.values().map(|it| it.record.owner.clone()).collect()
    }

    /// Drops everything of `patient` but the current versions of the active records in `readable`.
    pub(super) fn keep_only(&mut self, patient: &Id, readable: &[Record]) {
        let active = readable.iter().filter(|it| it.status == RecordStatus::Active);
        let kept = BTreeSet::from_iter(active.map(|it| &it.data_key));
        self.0.retain(|data_key, it| it.record.owner != *patient || kept.contains(data_key));
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn record(owner: u8, data_key: u8) -> Record {
        let id = |number: u8| format!("{number:032x}");
        serde_json::from_value(json!({
            "id": id(data_key), "owner": id(owner), "home": "A", "author": id(owner), "org": "A",
            "keepers": ["A"], "version": 1, "size": 1, "suite": 1, "dataKey": id(data_key),
            "cid": "bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku",
            "commitment": "0".repeat(64), "tags": [], "status": "active", "hidden": false, "created": 0,
        }))
        .unwrap()
    }

    #[test]
    fn what_is_no_longer_listed_or_is_retracted_leaves_and_other_patients_stay() {
        let records = [record(1, 10), record(1, 11), record(1, 12), record(2, 13)];
        let mut cache = Cache::default();
        for record in records.clone() {
            cache.insert(Arc::new(Sheet::unread(&record, crate::chart::Unread::NotFhir)));
        }
        let retracted = Record { status: RecordStatus::Retracted, ..records[1].clone() };
        cache.keep_only(&records[0].owner, &[records[0].clone(), retracted]);
        assert_eq!(records.map(|it| cache.get(&it).is_some()), [true, false, false, true]);
    }
}
