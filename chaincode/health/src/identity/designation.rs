//! The stored designation for emergency access. Every consent decision can need it, so this module imports none that writes.

use carecord_chaincode::{Context, ContractError, json_object};

use crate::{
    ids::{Id, MspId},
    state_keys::identity as keys,
};

json_object! {
    /// The right to emergency access, as two organisations gave it.
    pub struct EmergencyRole {
        /// The practitioner.
        pub subject: Id,
        /// Their organisation, which named them.
        pub org: MspId,
        /// When, seconds since 1970. It is later than the beginning and the end of any earlier designation.
        pub named: i64,
        /// The other organisation, once it has approved.
        pub approved_by: Option<MspId>,
        /// When it ended, seconds since 1970; absent while it holds.
        pub ended: Option<i64>,
    }
}

impl EmergencyRole {
    /// Whether it is given and not taken back.
    pub fn holds(&self) -> bool {
        self.approved_by.is_some() && self.ended.is_none()
    }
}

/// This stays out of the read set, so that peers of 0.4.0 endorse alike. The mark is written with a designation, which is in it.
pub(crate) fn is_reader(context: &mut Context<'_>, id: &Id) -> Result<bool, ContractError> {
    Ok(context.peek::<MspId>(&keys::downtime_reader(id))?.is_some())
}

pub(crate) fn is_designated(context: &mut Context<'_>, reader: &Id) -> Result<bool, ContractError> {
    Ok(context
        .get::<EmergencyRole>(&keys::emergency_role(reader))?
        .is_some_and(|role| role.holds()))
}
