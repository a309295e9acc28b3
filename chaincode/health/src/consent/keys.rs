//! The state keys of the contract `consent`.
//!
//! | key | value |
//! |---|---|
//! | `grant` patient, grantee, id | [`crate::consent::Grant`] |
//! | `ended` patient, grantee, id | the same, once it has ended and was put aside |
//! | `grantref` id | where the grant lies |
//! | `granted` grantee, patient, id | a mark |
//! | `passed` grant, grant | a mark: the second was made by passing the first on |
//! | `referral` id | [`crate::consent::Referral`] |
//! | `referred` to, id | a mark |
//! | `referred` to, a dot and the time of the offer, id | the same mark, once the referral is accepted or ended |
//! | `request` patient, who, id | the [`crate::consent::Grant`] that is asked for, until it is answered |
//! | `requestref` id | patient and who of an open request |
//! | `linked` patient, group, subject | a mark: who is in a group |
//! | `links` subject, patient, group | a mark: the same by the person |
//! | `empreset` patient | [`crate::consent::EmergencyPreset`] |
//! | `emergency` id | [`crate::consent::Emergency`] |
//! | `emopen` practitioner, id | when, until it is reviewed |
//! | `emuse` practitioner, time, id | a mark |
//! | `emcopy` patient, reader | [`crate::consent::DowntimeCopy`] |
//! | `givenunder` grant | the guardianship under which a permit was given or widened, or the patient's id once they keep it |
//! | `accessend` patient, subject | when, and by which denial, the patient last ended a person's access |
//! | `accessendseen` patient, subject | in a circle: the main channel's `accessend` that was carried out here |
//! | `revokedincircles` patient, id | on the main channel: when a circle's grant, or a guardianship, was ended |
//! | `epoch` patient | number of withdrawals; every decision reads it |
//! | `revokedwithouthome` id | when a permit was revoked without the patient's organisation |
//! | `extraepoch` patient, number from 0 | one for each such revocation; their count is added to the epoch |

use crate::{
    ids::Id,
    store::{build, closed, padded},
};

pub(crate) const ENDED: &str = "ended";
pub(crate) const REVOKED_IN_CIRCLES: &str = "revokedincircles";

pub(crate) fn grant(patient: &Id, grantee: &str, id: &Id) -> String {
    build("grant", &[patient.as_str(), grantee, id.as_str()])
}

pub(crate) fn ended(patient: &Id, grantee: &str, id: &Id) -> String {
    build(ENDED, &[patient.as_str(), grantee, id.as_str()])
}

pub(crate) fn grant_ref(id: &Id) -> String {
    build("grantref", &[id.as_str()])
}

pub(crate) fn granted(grantee: &str, patient: &Id, id: &Id) -> String {
    build("granted", &[grantee, patient.as_str(), id.as_str()])
}

/// Which grants were made by passing one on.
pub(crate) fn passed(parent: &Id, child: &Id) -> String {
    build("passed", &[parent.as_str(), child.as_str()])
}

pub(crate) fn referral(id: &Id) -> String {
    build("referral", &[id.as_str()])
}

pub(crate) fn referred(to: &Id, id: &Id) -> String {
    build("referred", &[to.as_str(), id.as_str()])
}

pub(crate) fn answered(to: &Id, offered: i64, id: &Id) -> String {
    build("referred", &[to.as_str(), &closed(offered), id.as_str()])
}

pub(crate) fn request(patient: &Id, who: &Id, id: &Id) -> String {
    build("request", &[patient.as_str(), who.as_str(), id.as_str()])
}

pub(crate) fn request_ref(id: &Id) -> String {
    build("requestref", &[id.as_str()])
}

pub(crate) fn linked(patient: &Id, group: &Id, subject: &Id) -> String {
    build("linked", &[patient.as_str(), group.as_str(), subject.as_str()])
}

pub(crate) fn links(subject: &Id, patient: &Id, group: &Id) -> String {
    build("links", &[subject.as_str(), patient.as_str(), group.as_str()])
}

pub(crate) fn emergency_preset(patient: &Id) -> String {
    build("empreset", &[patient.as_str()])
}

pub(crate) fn emergency(id: &Id) -> String {
    build("emergency", &[id.as_str()])
}

pub(crate) fn emergency_open(by: &Id, id: &Id) -> String {
    build("emopen", &[by.as_str(), id.as_str()])
}

pub(crate) fn emergency_use(by: &Id, at: i64, id: &Id) -> String {
    let at = padded(u64::try_from(at).unwrap_or(0));
    build("emuse", &[by.as_str(), &at, id.as_str()])
}

pub(crate) fn downtime_copy(patient: &Id, reader: &Id) -> String {
    build("emcopy", &[patient.as_str(), reader.as_str()])
}

pub(crate) fn epoch(patient: &Id) -> String {
    build("epoch", &[patient.as_str()])
}

pub(crate) fn given_under(grant: &Id) -> String {
    build("givenunder", &[grant.as_str()])
}

pub(crate) fn access_end(patient: &Id, subject: &Id) -> String {
    build("accessend", &[patient.as_str(), subject.as_str()])
}

pub(crate) fn access_end_seen(patient: &Id, subject: &Id) -> String {
    build("accessendseen", &[patient.as_str(), subject.as_str()])
}

pub(crate) fn revoked_in_circles(patient: &Id, id: &Id) -> String {
    build(REVOKED_IN_CIRCLES, &[patient.as_str(), id.as_str()])
}

pub(crate) fn revoked_without_home(id: &Id) -> String {
    build("revokedwithouthome", &[id.as_str()])
}

pub(crate) fn extra_epoch(patient: &Id, number: u64) -> String {
    build("extraepoch", &[patient.as_str(), &padded(number)])
}
