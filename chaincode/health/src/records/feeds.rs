//! How current a synchronised source system is. One entry serves all patients of a channel (decision 91).

use carecord_chaincode::{Context, ContractError, json_object};

use super::open;
use crate::{
    consent::writing::permitting,
    ids::{Id, word},
    person, policy,
    state_keys::records as keys,
    vocabulary::Purpose,
};

word! {
    /// What a practitioner calls a source system that they synchronise.
    FeedName, "^[A-Za-z0-9.-]{1,64}$", "at most 64 letters, digits, dots and dashes", |text| {
        (1..=64).contains(&text.len())
            && text.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'.' || b == b'-')
    }
}

json_object! {
    /// The state of a source system, for one patient.
    pub struct Feed {
        /// Up to when it has been read, in seconds since 1970. Absent if that was never recorded.
        pub read: Option<i64>,
        /// Whether its writer may no longer update the patient's records.
        pub ended: bool,
    }
}

/// `SetFeed(name, ageSeconds)`.
pub(crate) fn set(
    context: &mut Context<'_>,
    name: FeedName,
    age_seconds: u32,
) -> Result<(), ContractError> {
    let writer = person::caller(context)?;
    let key = keys::feed(&writer.id, name.as_str());
    let read = context.now().saturating_sub(age_seconds.into());
    context.put(&key, &read)?;
    policy::protect(context, &writer.msp, &[key])
}

/// `GetFeed(recordId, name, purpose)`: of the record's author, for a caller who could open the record.
pub(crate) fn get(
    context: &mut Context<'_>,
    record: Id,
    name: FeedName,
    purpose: Purpose,
) -> Result<Feed, ContractError> {
    let record = open::get(context, record, purpose)?;
    let may_write = match person::find(context, &record.author)? {
        Some(writer) if writer.active => permitting(context, &writer, &record.owner)?.is_some(),
        _ => false,
    };
    Ok(Feed { read: context.get(&keys::feed(&record.author, name.as_str()))?, ended: !may_write })
}
