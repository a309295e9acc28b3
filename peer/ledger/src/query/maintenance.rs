//! Builds and removes indexes in steps that are short enough to run between commits.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::definition::IndexId;
use super::engine::{Catalogue, IndexedEngine, Live, entries_of};
use super::layout::{COLUMN, SAVEPOINT};
use super::scan::{Bounds, CHUNK_BYTES};
use super::{Index, Indexes, Scope};
use crate::state::{EngineError, Key, Read, WriteBatch};
use crate::{Error, Ledger};

/// Rows that one step indexes or removes.
pub(super) const STEP_ROWS: usize = 500;

/// The indexes that each chaincode should have. A chaincode that is not listed keeps those that it has.
pub type WantedIndexes = BTreeMap<String, Arc<Indexes>>;

impl Ledger {
    /// Takes one step towards the wanted indexes, and returns whether there may be more to do.
    pub fn maintain_indexes(&self, wanted: &WantedIndexes) -> Result<bool, Error> {
        Ok(self.indexed.maintain(wanted)?)
    }

    /// Whether an index of a chaincode is completely built.
    pub fn is_index_ready(&self, chaincode: &str, index: &Index) -> Result<bool, Error> {
        Ok(Scope::new(chaincode, &index.collection).is_ready(&*self.indexed, &index.id)?)
    }
}

impl IndexedEngine {
    pub(super) fn maintain(&self, wanted: &WantedIndexes) -> Result<bool, EngineError> {
        let _one_at_a_time = self.maintaining.lock();
        self.drop_unwanted(wanted)?;
        self.add_wanted(wanted)?;
        let (removed, built) = (self.remove_some()?, self.build_some()?);
        Ok(removed || built)
    }

    fn drop_unwanted(&self, wanted: &WantedIndexes) -> Result<(), EngineError> {
        let mut catalogue = self.catalogue.lock();
        let mut unwanted = Vec::new();
        for (scope, live) in &catalogue.live {
            let Some(indexes) = wanted.get(&scope.namespace) else { continue };
            let is_unwanted = |id: &&IndexId| indexes.of(&scope.collection).all(|it| it.id != **id);
            unwanted.extend(live.keys().filter(is_unwanted).map(|id| (scope.clone(), *id)));
        }
        unwanted.into_iter().try_for_each(|(scope, id)| self.drop_index(&mut catalogue, scope, id))
    }

    /// An index that was dropped is added again only after its old entries are gone.
    fn add_wanted(&self, wanted: &WantedIndexes) -> Result<(), EngineError> {
        let mut catalogue = self.catalogue.lock();
        for (chaincode, indexes) in wanted {
            for index in indexes.all() {
                let scope = Scope::new(chaincode, &index.collection);
                let is_live =
                    catalogue.live.get(&scope).is_some_and(|it| it.contains_key(&index.id));
                if is_live || catalogue.dropped.contains_key(&(scope.clone(), index.id)) {
                    continue;
                }
                let mut batch = WriteBatch::default();
                batch.put(COLUMN, SAVEPOINT.to_vec(), self.savepoint()?);
                let live = Live { index: index.clone(), resume: Some(Vec::new()) };
                self.store(&mut catalogue, scope, live, batch)?;
            }
        }
        Ok(())
    }

    /// Writes `batch` together with the catalogue row of an index.
    fn store(
        &self,
        catalogue: &mut Catalogue,
        scope: Scope,
        live: Live,
        mut batch: WriteBatch,
    ) -> Result<(), EngineError> {
        batch.put(COLUMN, scope.catalogue_key(&live.index.id), live.encode());
        self.inner.write(batch)?;
        catalogue.live.entry(scope).or_default().insert(live.index.id, live);
        Ok(())
    }

    fn build_some(&self) -> Result<bool, EngineError> {
        let mut catalogue = self.catalogue.lock();
        let unfinished = catalogue.live.iter().find_map(|(scope, indexes)| {
            Some((scope.clone(), indexes.values().find(|live| live.resume.is_some())?.clone()))
        });
        let Some((scope, mut live)) = unfinished else { return Ok(false) };
        let batch = self.next_entries(&scope, &mut live)?;
        if live.resume.is_none() {
            let (Scope { namespace, collection }, fields) = (&scope, live.index.fields());
            tracing::info!(chaincode = %namespace, %collection, ?fields, "index built");
        }
        self.store(&mut catalogue, scope, live, batch)?;
        Ok(true)
    }

    /// Indexes the rows at the build position, and advances it.
    fn next_entries(&self, scope: &Scope, live: &mut Live) -> Result<WriteBatch, EngineError> {
        let Scope { namespace, collection } = scope;
        // A collection is read in the order of its key hashes, so that the stored position holds no private key.
        let source = match scope.is_private() {
            true => Key::PrivateName { namespace, collection, key_hash: b"" },
            false => scope.row(b""),
        };
        let prefix = source.bytes();
        let mut rest = Bounds::of(&prefix);
        rest.start_at(&live.resume.take().unwrap_or_default());
        let rows =
            self.scan_within(source.column(), &rest.from, &rest.to, STEP_ROWS, CHUNK_BYTES)?;
        let (mut batch, mut bytes) = (WriteBatch::default(), 0);
        for (position, value) in rows {
            let (key, row) = match scope.is_private() {
                true => (&value[..], scope.read(self, &value)?),
                false => (&position[prefix.len()..], value.clone()),
            };
            for (entry, value) in entries_of(scope, &[&live.index], key, Some(&row))? {
                batch.put(COLUMN, entry, value);
            }
            live.resume = Some([&position[..], &[0]].concat());
            bytes += row.len();
            if bytes >= CHUNK_BYTES {
                break;
            }
        }
        Ok(batch)
    }

    /// Nothing else writes the entries of a dropped index, so commits need not wait for this.
    fn remove_some(&self) -> Result<bool, EngineError> {
        let first = self.catalogue.lock().dropped.clone().pop_first();
        let Some(((scope, id), mut rest)) = first else { return Ok(false) };
        let mut batch = WriteBatch::default();
        for (entry, _) in self.scan_within(COLUMN, &rest.from, &rest.to, STEP_ROWS, CHUNK_BYTES)? {
            rest.pass(&entry, false);
            batch.delete(COLUMN, entry);
        }
        if !batch.is_empty() {
            self.inner.write(batch)?;
            self.catalogue.lock().dropped.insert((scope, id), rest);
        // The files may hold entries of values that an older release has purged.
        } else if !scope.is_private() || self.inner.rewrite(&[scope.index_range()])? {
            batch.delete(COLUMN, scope.catalogue_key(&id));
            self.inner.write(batch)?;
            self.catalogue.lock().dropped.remove(&(scope, id));
        }
        Ok(true)
    }
}
