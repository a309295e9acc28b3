//! The records of a channel, as a vault goes through them.

use carecord_chaincode::key::split;

use crate::{
    committed::{Committed, read},
    ids::Id,
    model::Record,
    state_keys,
    store::build,
};

/// A committed record. `None` if there is none, or if it was erased.
pub fn record(state: &dyn Committed, id: &Id) -> Option<Record> {
    read(state, &state_keys::records::record(id)).ok()
}

/// The range of the state keys of all records, or of those after one.
pub fn record_keys(after: Option<&Id>) -> (String, String) {
    let table = build("record", &[]);
    let end = format!("{table}{}", char::MAX);
    (after.map_or(table, |id| format!("{}\0", state_keys::records::record(id))), end)
}

/// The record that a key of [`record_keys`] stands for.
pub fn record_id(key: &str) -> Option<Id> {
    Id::new(*split(key).ok()?.1.first()?)
}
