//! What vaults read about anchored batches in committed state.

use carecord_chaincode::key::split;

use super::{
    model::{Batch, Link},
    store,
};
use crate::{
    committed::{Committed, read},
    ids::{ContentId, Id, MspId},
    state_keys::records,
    store::build,
};

/// The range of the state keys of all device links, or of those after one.
pub fn link_keys(after: Option<&Id>) -> (String, String) {
    let table = build(store::LINK, &[]);
    let end = format!("{table}{}", char::MAX);
    (after.map_or(table, |id| format!("{}\0", store::link(id))), end)
}

/// The link that a key of [`link_keys`] stands for.
pub fn link_id(key: &str) -> Option<Id> {
    Id::new(*split(key).ok()?.1.first()?)
}

/// The content that a link's batch with this number names. Batches are numbered from 1, without gaps.
pub fn anchored(state: &dyn Committed, link: &Id, seq: u64) -> Option<ContentId> {
    read::<Batch>(state, &store::batch(link, seq)).ok().map(|it| it.batch.cid)
}

/// The hospital of a link's patient.
pub fn home(state: &dyn Committed, link: &Id) -> Option<MspId> {
    read::<Link>(state, &store::link(link)).ok().map(|it| it.home)
}

/// Whether the patient has erased a link's batches. A patient chooses the link's id, so that never counts for a record with this id.
pub fn is_erased(state: &dyn Committed, link: &Id) -> bool {
    state.value(&store::erased(link)).is_some() && state.value(&records::record(link)).is_none()
}
