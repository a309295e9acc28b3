//! What is stored about home channels.
//!
//! | channel | key | value |
//! |---|---|---|
//! | main | `home` channel | [`Home`] |
//! | main | `homes` | `true`, once a home channel is open |
//! | main | `homeof` patient | the name of the patient's home channel |
//! | home | `consenthashes` patient | hashes of the consent entries that the hospital endorsed |

use carecord_chaincode::json_object;

use crate::{
    ids::{Id, MspId},
    store::build,
};

/// How many other organisations hold a hospital's home channel.
pub const WITNESSES: usize = 2;

json_object! {
    /// A hospital's home channel.
    pub struct Home {
        /// The channel's name.
        pub channel: String,
        /// The hospital.
        pub hospital: MspId,
        /// The two other organisations that hold the channel.
        pub witnesses: Vec<MspId>,
        /// The witnesses that have not agreed yet.
        pub pending: Vec<MspId>,
    }
}

impl Home {
    /// The state key of a home channel's entry on the main channel.
    pub fn key(channel: &str) -> String {
        build("home", &[channel])
    }

    /// Whether all holders have agreed, so that new patients are registered there.
    pub fn is_open(&self) -> bool {
        self.pending.is_empty()
    }

    /// The hospital, then the witnesses.
    pub fn holders(&self) -> impl Iterator<Item = &MspId> {
        std::iter::once(&self.hospital).chain(&self.witnesses)
    }
}

pub(super) fn any_open_key() -> String {
    build("homes", &[])
}

pub(super) fn home_of_key(patient: &Id) -> String {
    build("homeof", &[patient.as_str()])
}

pub(super) fn hashes_key(patient: &Id) -> String {
    build("consenthashes", &[patient.as_str()])
}
