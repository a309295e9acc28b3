//! Everybody who gets a record's data key, in one answer, because a writer always needs both lists.

use carecord_chaincode::{Context, ContractError, json_object};

use crate::consent::lists::{self, Recipient};
use crate::identity::custodian::Custodian;
use crate::ids::Id;

json_object! {
    /// Who gets the data key of a record.
    #[non_exhaustive]
    pub struct KeyAudience {
        /// The people who may read it, and the author's records office.
        pub readers: Vec<Recipient>,
        /// The organisations that keep a share for break-glass access.
        pub custodians: Vec<Custodian>,
    }
}

/// `AudienceFor(patientId, tags, recordId)`.
pub(crate) fn for_new_record(
    context: &mut Context<'_>,
    patient: Id,
    tags: Vec<Id>,
    record: Id,
) -> Result<KeyAudience, ContractError> {
    let readers = lists::recipients(context, patient.clone(), tags.clone())?;
    let custodians = lists::custodians_for(context, patient, tags, record)?;
    Ok(KeyAudience { readers, custodians })
}

/// `AudienceOf(recordId)`.
pub(crate) fn of_record(
    context: &mut Context<'_>,
    record: Id,
) -> Result<KeyAudience, ContractError> {
    let readers = lists::recipients_of(context, record.clone())?;
    let custodians = lists::custodians(context, record)?;
    Ok(KeyAudience { readers, custodians })
}
