//! The state keys of the contract `records`.
//!
//! | key | value |
//! |---|---|
//! | `record` id | [`crate::model::Record`] |
//! | `version` record, number | [`crate::model::Version`] |
//! | `erased` record | [`crate::model::Tombstone`], in place of the record and its versions |
//! | `withdrawn` record | a mark: its hospital withdrew it, and nobody opens it |
//! | `withdrawalrequest` record | who asked to withdraw it, and when |
//! | `derived` record | the ids of the records that were derived from it |
//! | `owned` owner, record | a mark |
//! | `moving` patient | [`crate::records::Move`] |
//! | `retention` record | [`crate::records::Retention`] |
//! | `legalhold` record, order | [`crate::records::LegalHold`] |
//! | `datakey` id | [`crate::model::DataKey`], so that no data key serves two records |
//! | `screening` patient | a mark: new records wait for the patient |
//! | `screened` record | the number of the version that the patient has released |
//! | `feed` writer, name | up to when that source system has been read |

use crate::{
    ids::{Commitment, Id},
    store::{build, padded},
};

pub(crate) fn record(id: &Id) -> String {
    build("record", &[id.as_str()])
}

pub(crate) fn version(record: &Id, number: u64) -> String {
    build("version", &[record.as_str(), &padded(number)])
}

pub(crate) fn feed(writer: &Id, name: &str) -> String {
    build("feed", &[writer.as_str(), name])
}

pub(crate) fn screening(patient: &Id) -> String {
    build("screening", &[patient.as_str()])
}

pub(crate) fn screened(record: &Id) -> String {
    build("screened", &[record.as_str()])
}

pub(crate) fn derived(source: &Id) -> String {
    build("derived", &[source.as_str()])
}

pub(crate) fn erased(record: &Id) -> String {
    build("erased", &[record.as_str()])
}

pub(crate) fn withdrawn(record: &Id) -> String {
    build("withdrawn", &[record.as_str()])
}

pub(crate) fn withdrawal_request(record: &Id) -> String {
    build("withdrawalrequest", &[record.as_str()])
}

/// An unfinished move, while the patient's next one waits to be accepted.
pub(crate) fn suspended_move(patient: &Id) -> String {
    build("moving", &[patient.as_str(), "suspended"])
}

pub(crate) fn moving(patient: &Id) -> String {
    build("moving", &[patient.as_str()])
}

pub(crate) fn retention(record: &Id) -> String {
    build("retention", &[record.as_str()])
}

pub(crate) fn legal_hold(record: &Id, order: &Commitment) -> String {
    build("legalhold", &[record.as_str(), order.as_str()])
}

pub(crate) fn owned(owner: &Id, record: &Id) -> String {
    build("owned", &[owner.as_str(), record.as_str()])
}

pub(crate) fn data_key(id: &Id) -> String {
    build("datakey", &[id.as_str()])
}
