//! Private data from before this peer held its collection: the hashes are there, the values are with other members.
//!
//! The state names no write sets, only keys as they are. So what one transaction left of a collection is listed as missing
//! by its hashes, and a member is asked for the values that are still current.

use std::collections::BTreeMap;

use bytes::Bytes;
use carecord_proto::hash::sha256;
use carecord_proto::kvrwset::{KvWrite, KvrwSet};
use prost::Message;

use super::keys::{self, COLUMN, HashedKey, Spot};
use super::missing::{Missing, add_values};
use super::set::Held;
use super::store::PrivateStore;
use crate::error::Error;
use crate::ledger::Ledger;
use crate::snapshot::HashedRow;
use crate::state::{Engine, EngineError, Key, StateView, WriteBatch, damaged};

/// Hashed keys that are listed in one write, and kept sets that are read at a time.
const CHUNK: usize = 4096;

/// What is listed as missing while hashed keys are read.
pub(crate) struct Older<'a> {
    store: &'a PrivateStore,
    missing: BTreeMap<Spot, Missing>,
    keys: usize,
}

// === impl Older ===

impl<'a> Older<'a> {
    pub(crate) fn new(store: &'a PrivateStore) -> Self {
        Self { store, missing: BTreeMap::new(), keys: 0 }
    }

    /// Lists the value behind a hashed key, if this peer is to hold it.
    pub(crate) fn add(&mut self, row: &HashedRow<'_>) -> Result<(), EngineError> {
        let msp_id = self.store.msp_id.as_deref();
        if !msp_id.is_some_and(|msp_id| row.collection.has_member(msp_id)) {
            return Ok(());
        }
        let spot = Spot {
            block: row.stored.version.block,
            tx: row.stored.version.tx,
            namespace: row.namespace.to_owned(),
            collection: row.collection.name.clone(),
        };
        let missing = self.missing.entry(spot);
        let missing = missing.or_insert_with_key(|spot| Missing::older(spot.clone(), row.ends));
        missing.keys.push((row.key_hash.clone(), row.stored.value.clone()));
        self.keys += 1;
        if self.keys == CHUNK { self.write() } else { Ok(()) }
    }

    /// Writes what was listed, beside what an earlier write or an earlier start has listed of the same transactions.
    pub(crate) fn write(&mut self) -> Result<(), EngineError> {
        let mut batch = WriteBatch::default();
        for (spot, mut missing) in std::mem::take(&mut self.missing) {
            if self.store.kept(&spot)?.is_some() {
                continue;
            }
            missing.keys.extend(self.store.listed(&spot)?.into_iter().flat_map(|it| it.keys));
            missing.keys.sort();
            missing.keys.dedup();
            missing.add_to(&mut batch);
        }
        self.keys = 0;
        if batch.is_empty() { Ok(()) } else { self.store.engine.write(batch) }
    }
}

impl PrivateStore {
    /// Puts back into a state that was made again the values of sets that are kept from below `height`.
    pub(crate) fn restore(&self, height: u64, state: &dyn Engine) -> Result<(), EngineError> {
        let (mut from, to) = (keys::kept_of(0), keys::kept_of(height));
        loop {
            let rows = self.engine.scan_within(COLUMN, &from, &to, CHUNK, CHUNK << 10)?;
            let Some((last, _)) = rows.last() else { return Ok(()) };
            from = [&last[..], &[0]].concat();
            let mut batch = WriteBatch::default();
            for (stored, value) in rows {
                let spot = keys::read_kept(&stored).ok_or_else(|| damaged(&stored))?;
                let view = StateView::new(crate::ledger::reader(state));
                add_values(&mut batch, &Held::read(spot, value)?, view)?;
            }
            state.write(batch)?;
        }
    }
}

/// What another peer has sent of a missing set: the writes that are wanted, if every value is among them that is still current.
pub(super) fn checked(
    missing: &Missing,
    mut held: Held,
    state: StateView<'_>,
) -> Result<Option<Held>, EngineError> {
    let Spot { namespace, collection, .. } = &missing.spot;
    let hashes = |write: &KvWrite| (sha256(&[write.key.as_bytes()]), sha256(&[&write.value]));
    let is = |(key, value): &(Bytes, Bytes), write: &KvWrite| {
        let (key_hash, value_hash) = hashes(write);
        *key == key_hash[..] && *value == value_hash[..]
    };
    let writes = std::mem::take(&mut held.kv).writes.into_iter();
    let writes: Vec<_> =
        writes.filter(|write| missing.keys.iter().any(|wanted| is(wanted, write))).collect();
    for wanted in &missing.keys {
        let stored = state.hashed(namespace, collection, &wanted.0)?;
        let is_current = stored.is_some_and(|stored| stored.value == wanted.1);
        if is_current && !writes.iter().any(|write| is(wanted, write)) {
            return Ok(None);
        }
    }
    held.kv = KvrwSet { writes, ..KvrwSet::default() };
    held.bytes = held.kv.encode_to_vec().into();
    held.trimmed = true;
    Ok(Some(held))
}

impl PrivateStore {
    /// The block whose set brought the value that a key has now; a later one may have changed its metadata alone.
    fn written_in(&self, key: &HashedKey, name: &str) -> Result<Option<u64>, EngineError> {
        for spot in self.named_in(key)?.into_iter().rev() {
            let held = self.kept(&spot)?;
            if held.is_some_and(|held| held.kv.writes.iter().any(|write| write.key == name)) {
                return Ok(Some(spot.block));
            }
        }
        Ok(None)
    }
}

impl Ledger {
    /// The values that are now behind hashed keys of a collection, as a write set; none if this peer lacks one, or if `may` says
    /// of the block that wrote one that the asker may not have it.
    pub fn current_set(
        &self,
        (namespace, collection): (&str, &str),
        key_hashes: &[Bytes],
        mut may: impl FnMut(u64) -> Result<bool, Error>,
    ) -> Result<Option<Bytes>, Error> {
        let view = self.engine.snapshot();
        let (state, mut kv) = (StateView::new(&*view), KvrwSet::default());
        for key_hash in key_hashes {
            let Some(stored) = state.hashed(namespace, collection, key_hash)? else { continue };
            let behind = Key::PrivateName { namespace, collection, key_hash };
            let name = view.get(behind.column(), &behind.bytes())?;
            let name = name.and_then(|name| String::from_utf8(name.to_vec()).ok());
            let Some(key) = name else { return Ok(None) };
            let hashed = HashedKey {
                namespace: namespace.to_owned(),
                collection: collection.to_owned(),
                key_hash: key_hash.to_vec(),
            };
            let written = self.private.written_in(&hashed, &key).map_err(Error::Private)?;
            let value = state.private(namespace, collection, key.as_bytes())?;
            match value {
                Some(value) if may(written.unwrap_or(stored.version.block))? => {
                    kv.writes.push(KvWrite { key, is_delete: false, value });
                }
                _ => return Ok(None),
            }
        }
        Ok(Some(kv.encode_to_vec().into()))
    }
}
