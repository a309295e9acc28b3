//! How state keys are made; each contract has a table of its own.
//!
//! Attributes are random ids, hashes, MSP ids, role words and numbers only: [`crate::ids`] lets nothing else through.

use carecord_chaincode::key::composite;

/// The value of a key that only marks something; an empty value would be a delete.
pub(crate) const MARK: &[u8] = &[0];

/// Begins the time in the index key of something that no longer waits. It sorts before all ids and times, so a list can skip those keys.
pub(crate) const CLOSED: &str = ".";

/// A time in seconds since 1970, after [`CLOSED`].
pub(crate) fn closed(at: i64) -> String {
    format!("{CLOSED}{}", padded(u64::try_from(at).unwrap_or(0)))
}

pub(crate) fn build(object_type: &str, attributes: &[&str]) -> String {
    composite(object_type, attributes).expect("ids hold no reserved character")
}

/// A version number or time in a key: fixed width, so that keys sort by it.
pub(crate) fn padded(number: u64) -> String {
    format!("{number:020}")
}
