//! The state keys of telemetry, in one table.
//!
//! | key | value |
//! |---|---|
//! | `tllink` id | [`super::model::Link`] |
//! | `tldevice` device | the id of its active link |
//! | `tlof` patient, link | a mark |
//! | `tlerased` link | a mark |
//! | `tlerasedmoved` patient, link | on the main channel: a mark for the vaults of the patient's former channels |
//! | `tltip` link | [`super::model::Tip`] |
//! | `tllimit` link | the longest batch in milliseconds, if the device has set it |
//! | `tlbatch` link, seq | [`super::model::Batch`] |
//! | `tlrule` id | [`super::model::Rule`] |
//! | `tlalert` id | [`super::model::Alert`] |
//! | `tlalerts` link, time, alert | a mark. The time of an acknowledged alert begins with a dot |

use carecord_chaincode::key::composite;

use crate::{
    ids::Id,
    store::{closed, padded},
};

pub(super) const LINK: &str = "tllink";
pub(super) const OF_PATIENT: &str = "tlof";
/// The bookmark in `tlalerts` that skips the acknowledged alerts, except those that 0.3.0 and earlier stored.
pub(super) const WAITING: &str = "0";

fn build(object_type: &str, attributes: &[&str]) -> String {
    composite(object_type, attributes).expect("ids hold no reserved character")
}

pub(super) fn link(id: &Id) -> String {
    build(LINK, &[id.as_str()])
}

pub(super) fn device(device: &Id) -> String {
    build("tldevice", &[device.as_str()])
}

pub(super) fn of_patient(patient: &Id, link: &Id) -> String {
    build(OF_PATIENT, &[patient.as_str(), link.as_str()])
}

pub(super) fn erased_after_move(patient: &Id, link: &Id) -> String {
    build("tlerasedmoved", &[patient.as_str(), link.as_str()])
}

pub(super) fn erased(link: &Id) -> String {
    build("tlerased", &[link.as_str()])
}

pub(super) fn tip(link: &Id) -> String {
    build("tltip", &[link.as_str()])
}

pub(super) fn batch_limit(link: &Id) -> String {
    build("tllimit", &[link.as_str()])
}

pub(super) fn batch(link: &Id, seq: u64) -> String {
    build("tlbatch", &[link.as_str(), &padded(seq)])
}

pub(super) fn rule(id: &Id) -> String {
    build("tlrule", &[id.as_str()])
}

pub(super) fn alert(id: &Id) -> String {
    build("tlalert", &[id.as_str()])
}

pub(super) fn alerts(link: &Id, at: i64, alert: &Id) -> String {
    let time = padded(u64::try_from(at).unwrap_or(0));
    build("tlalerts", &[link.as_str(), &time, alert.as_str()])
}

pub(super) fn acknowledged(link: &Id, at: i64, alert: &Id) -> String {
    build("tlalerts", &[link.as_str(), &closed(at), alert.as_str()])
}
