//! An engine that adds the changes of the indexes to every batch that changes the state.
//!
//! Commits, replay, expiry, purges and reconciliation all write through it, so none of them can miss an index.

use std::collections::BTreeMap;

use bytes::Bytes;
use parking_lot::Mutex;

use super::definition::IndexId;
use super::layout::{BUILDING, CATALOGUE, COLUMN, DROPPED, READY, SAVEPOINT};
use super::scan::Bounds;
use super::{Index, Scope, document};
use crate::state::{Column, Engine, EngineError, Entry, Key, Range, Read, WriteBatch};
use crate::state::{damaged, name, split_name};

pub(crate) struct IndexedEngine {
    pub(super) inner: Box<dyn Engine>,
    /// Locked during every write, so that a step of a build never overlaps a commit.
    pub(super) catalogue: Mutex<Catalogue>,
    /// Held during a step of maintenance.
    pub(super) maintaining: Mutex<()>,
}

/// The stored indexes.
#[derive(Default)]
pub(super) struct Catalogue {
    /// Those that follow every write.
    pub(super) live: BTreeMap<Scope, BTreeMap<IndexId, Live>>,
    /// Those that are being removed, each with the entries that are left.
    pub(super) dropped: BTreeMap<(Scope, IndexId), Bounds>,
}

#[derive(Clone)]
pub(super) struct Live {
    pub(super) index: Index,
    /// Where the build continues. `None` once the index is ready.
    pub(super) resume: Option<Vec<u8>>,
}

impl Live {
    pub(super) fn encode(&self) -> Vec<u8> {
        let mut out = vec![if self.resume.is_some() { BUILDING } else { READY }];
        name(&mut out, self.index.canonical.as_bytes());
        out.extend(self.resume.iter().flatten());
        out
    }

    fn decode(scope: &Scope, row: &[u8]) -> Option<Self> {
        let (state, rest) = row.split_first()?;
        let (definition, resume) = split_name(rest)?;
        let index = Index::parse(&scope.collection, definition).ok()?;
        Some(Self { index, resume: (*state != READY).then(|| resume.to_vec()) })
    }
}

impl IndexedEngine {
    /// Drops indexes of another format or collation, and all indexes if a release without them has committed blocks.
    pub(crate) fn open(inner: Box<dyn Engine>) -> Result<Self, EngineError> {
        let mut engine = Self { inner, catalogue: Mutex::default(), maintaining: Mutex::default() };
        let is_current = engine.get(COLUMN, SAVEPOINT)? == Some(engine.savepoint()?);
        let mut catalogue = Catalogue::default();
        let Bounds { from, to } = Bounds::of(CATALOGUE);
        for (key, row) in engine.scan(COLUMN, &from, &to, usize::MAX)? {
            let (scope, id) = Scope::of_catalogue_key(&key).ok_or_else(|| damaged(&key))?;
            match Live::decode(&scope, &row).filter(|live| is_current && live.index.id == id) {
                Some(live) => drop(catalogue.live.entry(scope).or_default().insert(id, live)),
                None => engine.drop_index(&mut catalogue, scope, id)?,
            }
        }
        engine.catalogue = Mutex::new(catalogue);
        Ok(engine)
    }

    pub(super) fn savepoint(&self) -> Result<Bytes, EngineError> {
        Ok(self.get(Key::Savepoint.column(), &Key::Savepoint.bytes())?.unwrap_or_default())
    }

    /// Takes an index out of use. Its entries are removed later.
    pub(super) fn drop_index(
        &self,
        catalogue: &mut Catalogue,
        scope: Scope,
        id: IndexId,
    ) -> Result<(), EngineError> {
        let mut batch = WriteBatch::default();
        batch.put(COLUMN, scope.catalogue_key(&id), vec![DROPPED]);
        self.inner.write(batch)?;
        catalogue.live.entry(scope.clone()).or_default().remove(&id);
        catalogue.live.retain(|_, indexes| !indexes.is_empty());
        let entries = Bounds::of(&scope.entries(&id));
        catalogue.dropped.insert((scope, id), entries);
        Ok(())
    }

    fn index_changes(
        &self,
        catalogue: &Catalogue,
        batch: &WriteBatch,
    ) -> Result<WriteBatch, EngineError> {
        let mut changes = WriteBatch::default();
        for (scope, indexes) in &catalogue.live {
            let indexes: Vec<_> = indexes.values().map(|live| &live.index).collect();
            for (key, new) in batch.last_writes(scope.row(b"")) {
                let stored = scope.row(key);
                let old = self.get(stored.column(), &stored.bytes())?;
                let entries = entries_of(scope, &indexes, key, new)?;
                for (outdated, _) in entries_of(scope, &indexes, key, old.as_ref())? {
                    if entries.iter().all(|(entry, _)| *entry != outdated) {
                        changes.delete(COLUMN, outdated);
                    }
                }
                entries.into_iter().for_each(|(entry, value)| changes.put(COLUMN, entry, value));
            }
        }
        if let Some((_, Some(savepoint))) = batch.last_writes(Key::Savepoint).pop_first() {
            changes.put(COLUMN, SAVEPOINT.to_vec(), savepoint.clone());
        }
        Ok(changes)
    }
}

/// The entries that a stored row has in these indexes.
pub(super) fn entries_of(
    scope: &Scope,
    indexes: &[&Index],
    key: &[u8],
    row: Option<&Bytes>,
) -> Result<Vec<Entry>, EngineError> {
    let Some(row) = row else { return Ok(Vec::new()) };
    let document = document::parse(key, &scope.decode(row.clone())?.0);
    let value = scope.entry_value(key, row);
    let keys = indexes.iter().filter_map(|it| it.entry_key(&scope.entries(&it.id), key, &document));
    Ok(keys.map(|entry| (entry, value.clone())).collect())
}

impl Read for IndexedEngine {
    fn get(&self, column: Column, key: &[u8]) -> Result<Option<Bytes>, EngineError> {
        self.inner.get(column, key)
    }

    fn scan_within(
        &self,
        column: Column,
        from: &[u8],
        to: &[u8],
        limit: usize,
        bytes: usize,
    ) -> Result<Vec<Entry>, EngineError> {
        self.inner.scan_within(column, from, to, limit, bytes)
    }
}

impl Engine for IndexedEngine {
    fn snapshot(&self) -> Box<dyn Read + '_> {
        self.inner.snapshot()
    }

    fn write(&self, mut batch: WriteBatch) -> Result<(), EngineError> {
        let catalogue = self.catalogue.lock();
        if !catalogue.live.is_empty() {
            batch.append(self.index_changes(&catalogue, &batch)?);
        }
        self.inner.write(batch)
    }

    fn forget(&self) {
        self.inner.forget();
    }

    fn flush(&self) -> Result<(), EngineError> {
        self.inner.flush()
    }

    /// A dropped index no longer follows deletions, so a purge is incomplete until that index is gone.
    fn rewrite(&self, ranges: &[Range]) -> Result<bool, EngineError> {
        let is_affected = |(scope, _): &(Scope, IndexId)| ranges.contains(&scope.index_range());
        let must_wait = self.catalogue.lock().dropped.keys().any(is_affected);
        Ok(!must_wait && self.inner.rewrite(ranges)?)
    }
}
