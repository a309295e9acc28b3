//! What vaults read about anchored batches in committed state.

use carecord_chaincode::key::split;

use super::{
    model::{Batch, Link},
    store,
};
use crate::{
    committed::{Committed, read},
    ids::{ContentId, Id, MspId},
    moves::vaults::is_away,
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

/// Whether a content is this batch of a link whose batches the patient has erased.
///
/// A patient chooses the link's id, so a record can have it too, also one that this ledger does not have yet.
pub fn is_erased(
    state: &dyn Committed,
    main: &dyn Committed,
    link: &Id,
    seq: u64,
    cid: &ContentId,
) -> bool {
    let is_erased_elsewhere = |it: Link| {
        main.value(&store::erased_after_move(&it.patient, link)).is_some()
            && is_away(state, &it.patient)
    };
    anchored(state, link, seq).as_ref() == Some(cid)
        && (state.value(&store::erased(link)).is_some()
            || read::<Link>(state, &store::link(link)).is_ok_and(is_erased_elsewhere))
        && state.value(&records::record(link)).is_none()
}
