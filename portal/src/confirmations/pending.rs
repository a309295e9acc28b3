//! Small values that expire: one file for each, and a copy in memory.

use std::collections::BTreeMap;
use std::path::PathBuf;

use carecord_client::clock::now_unix_s;
use carecord_client::error::Outcome;
use carecord_client::state::{read_text, remove_if_present, replace_secret};
use carecord_health::ids::Id;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::members::json_files;
use crate::refusal::{Answer, Refusal};

/// Most invitations, and most desk confirmations that wait for their patients.
const PENDING_MAX: usize = 20_000;
/// How long each is valid.
const PENDING_SECONDS: i64 = 30 * 86_400;

#[derive(Clone, Serialize, Deserialize)]
pub(super) struct Entry<T> {
    pub(super) id: Id,
    pub(super) until: i64,
    pub(super) value: T,
}

impl<T> Entry<T> {
    pub(super) fn new(id: Id, value: T) -> Self {
        Self { id, until: now_unix_s() + PENDING_SECONDS, value }
    }

    fn is_valid(&self) -> bool {
        now_unix_s() < self.until
    }
}

pub(super) struct Pending<T> {
    directory: PathBuf,
    entries: BTreeMap<Id, Entry<T>>,
}

impl<T: Serialize + DeserializeOwned> Pending<T> {
    pub(super) fn open(directory: PathBuf) -> Outcome<Self> {
        let mut entries = BTreeMap::new();
        for path in json_files(&directory)? {
            match serde_json::from_str::<Entry<T>>(&read_text(&path)?) {
                Ok(entry) => entries.extend([(entry.id.clone(), entry)]),
                Err(_) => tracing::warn!(file = %path.display(), "a damaged file is ignored"),
            }
        }
        Ok(Self { directory, entries })
    }

    pub(super) fn has_expired_entries(&self) -> bool {
        self.entries.values().any(|entry| !entry.is_valid())
    }

    /// Deletes what has expired both by this host's clock and by the ledger's time.
    pub(super) fn remove_expired(&mut self, ledger_time: i64) -> Outcome<()> {
        self.remove(|entry| !entry.is_valid() && entry.until <= ledger_time)
    }

    pub(super) fn get(&self, id: &Id) -> Option<&Entry<T>> {
        self.entries.get(id).filter(|it| it.is_valid())
    }

    pub(super) fn find(&self, is_wanted: impl Fn(&T) -> bool) -> Option<&Entry<T>> {
        self.entries.values().find(|it| is_wanted(&it.value) && it.is_valid())
    }

    pub(super) fn put(&mut self, entry: Entry<T>) -> Answer<()> {
        if self.entries.len() >= PENDING_MAX && !self.entries.contains_key(&entry.id) {
            return Err(Refusal::TooMany("too many invitations or confirmations are pending"));
        }
        let text = serde_json::to_vec(&entry).expect("it is plain data");
        replace_secret(&self.path(&entry.id), &text)?;
        self.entries.insert(entry.id.clone(), entry);
        Ok(())
    }

    pub(super) fn remove(&mut self, is_over: impl Fn(&Entry<T>) -> bool) -> Outcome<()> {
        let over = self.entries.values().filter(|it| is_over(it));
        for id in Vec::from_iter(over.map(|it| it.id.clone())) {
            let path = self.path(&id);
            remove_if_present(&path)?;
            self.entries.remove(&id);
        }
        Ok(())
    }

    fn path(&self, id: &Id) -> PathBuf {
        self.directory.join(format!("{id}.json"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_entry_that_only_the_clock_calls_expired_is_refused_but_not_deleted() {
        let home = tempfile::tempdir().unwrap();
        let open = || Pending::<u8>::open(home.path().to_owned()).unwrap();
        let id = Id::new("a".repeat(32)).unwrap();
        open().put(Entry { id: id.clone(), until: 100, value: 0 }).unwrap();
        open().remove_expired(99).unwrap();
        assert!(open().has_expired_entries() && open().get(&id).is_none());
        open().remove_expired(100).unwrap();
        assert!(!open().has_expired_entries());
    }
}
