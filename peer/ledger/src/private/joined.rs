//! Collections that had data before this peer held them: its organisation was added later, or its ledger began with a snapshot.
//!
//! The current values of that data are [listed as missing](super::older) and fetched from other members. Until all of them are
//! here, a range or rich query of the collection is refused, because it would omit keys without a sign.

use std::collections::BTreeMap;

use bytes::Bytes;

use super::keys::{self, COLUMN, Spot};
use super::memberships::stored_collections;
use super::older::Older;
use crate::collection::Collection;
use crate::error::Error;
use crate::expiry;
use crate::ledger::{Ledger, reader};
use crate::snapshot::HashedRow;
use crate::state::{EngineError, Key, Read, StateView, Versioned, WriteBatch, damaged, successor};

/// Rows that are read at a time.
const CHUNK: usize = 4096;

/// A collection that this peer holds now, and did not hold when some of its data was written.
pub(super) struct Joined {
    namespace: String,
    collection: Collection,
    /// The first block since which the peer has held it.
    since: u64,
}

impl Joined {
    /// The state's row that says for which `since` all older values are here. It is in the state, so that a query reads it from the
    /// same snapshot as the values.
    fn completion(&self) -> Key<'_> {
        Key::OlderComplete { namespace: &self.namespace, collection: &self.collection.name }
    }

    fn is_complete(&self, state: &dyn Read) -> Result<bool, EngineError> {
        let stored = state.get(self.completion().column(), &self.completion().bytes())?;
        Ok(stored.is_some_and(|since| since == self.since.to_be_bytes()[..]))
    }
}

impl Ledger {
    /// Lists as missing what this peer lacks of collections that it joined later, and notes those that have become complete.
    ///
    /// It reads a collection's keys once for each start of the peer, until the collection is complete.
    pub fn list_older_private_data(&self) -> Result<(), Error> {
        for joined in self.joined(&keys::all(b"Q")).map_err(Error::Private)? {
            if joined.is_complete(reader(&*self.engine))? {
                continue;
            }
            let name = (joined.namespace.clone(), joined.collection.name.clone(), joined.since);
            if !self.private.listed_collections.lock().contains(&name) {
                self.list_lacking(&joined).map_err(Error::Private)?;
                self.private.listed_collections.lock().insert(name);
            }
            if !self.misses_older(&joined).map_err(Error::Private)? {
                let mut batch = WriteBatch::default();
                let since = joined.since.to_be_bytes().to_vec();
                batch.put(joined.completion().column(), joined.completion().bytes(), since);
                let _one_at_a_time = self.committing.lock();
                self.engine.write(batch)?;
            }
        }
        Ok(())
    }

    /// Whether a query of the collection in `state` could omit older keys.
    pub(crate) fn awaits_older(
        &self,
        namespace: &str,
        collection: &str,
        state: &dyn Read,
    ) -> Result<bool, EngineError> {
        let all = self.joined(&keys::all(&keys::collections_of(namespace)))?;
        match all.iter().find(|joined| joined.collection.name == collection) {
            Some(joined) => Ok(!joined.is_complete(state)?),
            None => Ok(false),
        }
    }

    /// Those among the stored definitions in this range of rows.
    fn joined(&self, (from, to): &(Vec<u8>, Vec<u8>)) -> Result<Vec<Joined>, EngineError> {
        let Some(msp_id) = &self.private.msp_id else { return Ok(Vec::new()) };
        // For each collection: its newest definition, and since when we hold it. That is 0 if nothing was written before.
        let mut newest: BTreeMap<(String, String), (Collection, u64)> = BTreeMap::new();
        let rows = self.private.engine.scan(COLUMN, from, to, usize::MAX)?;
        // The rows of a chaincode are stored newest first.
        for (stored, value) in rows.into_iter().rev() {
            let (namespace, block) =
                keys::read_collections(&stored).ok_or_else(|| damaged(&stored))?;
            let package = stored_collections(&stored, value)?;
            for config in crate::definition::static_collections(&package) {
                let name = (namespace.to_owned(), config.name.clone());
                let since = match newest.get(&name) {
                    Some((before, since)) if before.has_member(msp_id) => *since,
                    // A definition counts from the next block on.
                    Some(_) => self.first().max(block + 1),
                    None if block < self.first() => self.first(),
                    None => 0,
                };
                newest.insert(name, (Collection::fixed(config), since));
            }
        }
        let mut joined = Vec::new();
        for ((namespace, _), (collection, since)) in newest {
            // A definition is stored just before its block is committed.
            if collection.has_member(msp_id) && (1..=self.height()).contains(&since) {
                joined.push(Joined { namespace, collection, since });
            }
        }
        Ok(joined)
    }

    /// Lists each key that was last written before `since`, and whose value is not here.
    fn list_lacking(&self, joined: &Joined) -> Result<(), EngineError> {
        let namespace = joined.namespace.as_str();
        let collection = joined.collection.name.as_str();
        let first = Key::Hashed { namespace, collection, key_hash: b"" };
        let prefix = first.bytes();
        let end = successor(prefix.clone());
        let mut from = prefix.clone();
        loop {
            // A commit in between could purge or expire a key, and leave its entry in the list.
            let _no_commit = self.committing.lock();
            let state = StateView::new(reader(&*self.engine));
            let rows = state.reader().scan(first.column(), &from, &end, CHUNK)?;
            let Some((last, _)) = rows.last() else { return Ok(()) };
            from = [&last[..], &[0]].concat();
            let mut older = Older::new(&self.private);
            for (key, value) in rows {
                let stored = Versioned::decode(value).ok_or_else(|| damaged(&key))?;
                let key_hash = Bytes::from(key).slice(prefix.len()..);
                let name = Key::PrivateName { namespace, collection, key_hash: &key_hash };
                let written = stored.version.block;
                if written < joined.since
                    && state.reader().get(name.column(), &name.bytes())?.is_none()
                {
                    let collection = &joined.collection;
                    let ends = expiry::ending(written, collection.block_to_live);
                    older.add(&HashedRow { namespace, collection, key_hash, stored, ends })?;
                }
            }
            older.write()?;
        }
    }

    /// Whether anything of the collection from before `since` is still listed as missing.
    fn misses_older(&self, joined: &Joined) -> Result<bool, EngineError> {
        // The list is ordered newest first. This is its last possible entry of the block `since`.
        let mut after = Spot {
            block: joined.since,
            tx: u64::MAX,
            namespace: String::new(),
            collection: String::new(),
        };
        loop {
            let page = self.private.missing(Some(&after), CHUNK)?;
            let Some(last) = page.last() else { return Ok(false) };
            after = last.spot.clone();
            let is_ours = |spot: &Spot| {
                spot.namespace == joined.namespace && spot.collection == joined.collection.name
            };
            if page.iter().any(|missing| is_ours(&missing.spot)) {
                return Ok(true);
            }
        }
    }
}
