//! A hospital's downtime reader: an account that two organisations designate as they do for break-glass access (decision 109).
//!
//! The account stays a reader for ever, so its designation can never be used to break the glass, nor the other way round.

use carecord_chaincode::{Context, ContractError, json_object};

use crate::{
    error,
    identity::designation::{EmergencyRole, is_reader},
    identity::emergency,
    ids::{Id, KeyHash, MspId},
    page::{self, Page},
    person, policy,
    state_keys::identity as keys,
};

json_object! {
    /// A designation that has not ended, of a person who is not suspended.
    #[non_exhaustive]
    pub struct Designation {
        /// Who is designated.
        pub subject: Id,
        /// Their certificate key.
        pub key_hash: KeyHash,
        /// Whether it is a downtime reader. Otherwise it is a clinician who may break the glass.
        pub is_reader: bool,
        /// Whether a second organisation has approved it.
        pub is_approved: bool,
    }
}

/// `NameDowntimeReader(subjectId)`; again after it ended.
pub(crate) fn name(context: &mut Context<'_>, id: Id) -> Result<EmergencyRole, ContractError> {
    let key = keys::downtime_reader(&id);
    let role = emergency::name(context, id)?;
    context.put(&key, &role.org)?;
    policy::protect_jointly(context, &[key])?;
    Ok(role)
}

/// `ApproveDowntimeReader(subjectId)`.
pub(crate) fn approve(context: &mut Context<'_>, id: Id) -> Result<EmergencyRole, ContractError> {
    person::admin_org(context)?;
    if !is_reader(context, &id)? {
        return Err(error::ABSENT.because("nobody named this account as a downtime reader"));
    }
    emergency::approve_any(context, id)
}

/// `ListDesignations(msp, after, limit)`.
pub(crate) fn designations(
    context: &mut Context<'_>,
    org: MspId,
    after: String,
    limit: u32,
) -> Result<Page<Designation>, ContractError> {
    page::picked(context, ("emrole", &[]), (after, limit), |context, id| {
        let role = emergency::of(context, &id)?;
        let Some(role) = role.filter(|role| role.org == org && role.ended.is_none()) else {
            return Ok(None);
        };
        let Some(subject) = person::find(context, &id)?.filter(|subject| subject.active) else {
            return Ok(None);
        };
        Ok(Some(Designation {
            is_reader: is_reader(context, &id)?,
            is_approved: role.approved_by.is_some(),
            subject: id,
            key_hash: subject.key_hash,
        }))
    })
}
