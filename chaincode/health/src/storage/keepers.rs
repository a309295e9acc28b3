//! Where the copies of a record's content lie, as vaults read it from committed state.

use crate::{
    committed::{Committed, read},
    ids::{Id, MspId},
    model::{Record, Version},
    state_keys,
    storage::{
        model::{Object, Provider},
        store,
    },
};

/// The organisations of the providers of a version's content, in the order of its copies; `None` if it is not placed.
///
/// Only the record's owner and who made the version place it: nobody else can draw a content to providers of their choice. The
/// owner's placement comes first.
pub fn keepers(state: &dyn Committed, record: &Id, version: u64) -> Option<Vec<MspId>> {
    let owner = read::<Record>(state, &state_keys::records::record(record)).ok()?.owner;
    let version: Version = read(state, &state_keys::records::version(record, version)).ok()?;
    let placed_by = |by: &Id| {
        let object: Id = read(state, &store::content(by, &version.cid)).ok()?;
        let object: Object = read(state, &store::object(&object)).ok()?;
        let org = |id: &Id| read::<Provider>(state, &store::provider(id)).ok().map(|p| p.org);
        Some(object.replicas.iter().filter_map(|replica| org(&replica.provider)).collect())
    };
    placed_by(&owner).or_else(|| placed_by(&version.author))
}
