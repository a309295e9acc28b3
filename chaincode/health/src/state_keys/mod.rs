//! The state keys of people, organisations and records, which most contracts read. [`crate::model`] has the main values.

pub(crate) mod identity;
pub(crate) mod records;

use crate::{ids::Id, store::build};

/// On the main channel: a patient's latest finished move.
pub(crate) fn moved_key(patient: &Id) -> String {
    build("moved", &[patient.as_str()])
}

/// On a home channel: the mark that `key` arrived with a patient's move.
pub(crate) fn imported_key(patient: &Id, key: &str) -> String {
    build("imported", &[patient.as_str()]) + key
}
