//! Private write sets from the store of a Fabric peer (decision 67).
//!
//! They are added after the last block, when every purge and expiry is known, so purged bytes never reach a file.
//! Membership is not checked: Fabric gives older sets to an organisation that joins a collection later, and it keeps them.

use bytes::Bytes;
use carecord_proto::common::Block;
use carecord_proto::rwset::TxPvtRwSet;

use super::block::add_held;
use super::keys::{HashedKey, Spot};
use super::missing::add_values;
use super::set::Held;
use crate::error::Error;
use crate::expiry;
use crate::ledger::{Ledger, reader};
use crate::recovery::stored_set;
use crate::state::{StateView, WriteBatch};

/// What became of an imported private write set.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ImportedSet {
    /// It is stored, without its purged keys.
    Stored,
    /// It has expired, or belongs to no valid transaction.
    Obsolete,
    /// It does not match the hashes in its block.
    Mismatch,
}

impl Ledger {
    /// Adds private write sets of the committed block `number`. Their values are durable after [`Ledger::rest`].
    pub fn import_private(
        &self,
        number: u64,
        sets: &[(Spot, Bytes)],
    ) -> Result<Vec<ImportedSet>, Error> {
        let _one_at_a_time = self.committing.lock();
        let block = self.block(number)?;
        let block = block.ok_or(Error::Stored { number, reason: "it is not committed" })?;
        let (mut kept, mut values) = (WriteBatch::default(), WriteBatch::default());
        let results = sets.iter().map(|set| self.import_set(&block, set, &mut kept, &mut values));
        let results = results.collect::<Result<_, _>>()?;
        self.private.engine.write(kept).map_err(Error::Private)?;
        self.engine.write(values)?;
        Ok(results)
    }

    /// Removes from an uncommitted set each collection with a key that was purged after its endorsement at `height`.
    pub fn drop_purged(&self, set: &mut TxPvtRwSet, height: u64) -> Result<(), Error> {
        for part in &mut set.namespaces {
            for writes in std::mem::take(&mut part.collections) {
                let (namespace, collection) = (part.namespace.clone(), writes.name.clone());
                let spot = Spot { block: height, tx: 0, namespace, collection };
                let mut held = Held::whole(spot, writes.clone(), None);
                held.trim(|key| self.private.is_purged(key, height, 0))?;
                part.collections.extend((!held.trimmed).then_some(writes));
            }
        }
        set.namespaces.retain(|part| !part.collections.is_empty());
        Ok(())
    }

    fn import_set(
        &self,
        block: &Block,
        (spot, bytes): &(Spot, Bytes),
        kept: &mut WriteBatch,
        values: &mut WriteBatch,
    ) -> Result<ImportedSet, Error> {
        let Some(hashed) = stored_set(block, spot) else { return Ok(ImportedSet::Obsolete) };
        let collection = self.collection(&spot.namespace, &spot.collection)?;
        let ends = collection.and_then(|it| expiry::ending(spot.block, it.block_to_live));
        if ends.is_some_and(|ends| ends < self.height()) {
            return Ok(ImportedSet::Obsolete);
        }
        let Some(mut held) = Held::received(spot.clone(), bytes.clone(), ends) else {
            return Ok(ImportedSet::Mismatch);
        };
        // Fabric removes purged keys, and keys that were overwritten before the snapshot from which a peer joined.
        held.trimmed = held.hash() != hashed.pvt_hash[..];
        if held.trimmed && !held.is_rest_of(&hashed.hashed, |_| Ok(true))? {
            return Ok(ImportedSet::Mismatch);
        }
        let state = StateView::new(reader(&*self.engine));
        let is_replaced = |key: &HashedKey| {
            state.hashed(&key.namespace, &key.collection, &key.key_hash).map(|now| {
                now.is_none_or(|it| (it.version.block, it.version.tx) != (spot.block, spot.tx))
            })
        };
        let lacks_values = held.trimmed && !held.is_rest_of(&hashed.hashed, is_replaced)?;
        held.trim(|key| self.private.is_purged(key, spot.block, spot.tx))?;
        add_held(kept, &held);
        if lacks_values && let Some(missing) = self.private.listed(spot)? {
            missing.add_to(kept);
        }
        add_values(values, &held, state)?;
        Ok(ImportedSet::Stored)
    }
}
