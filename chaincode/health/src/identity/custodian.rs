//! Custodians: the organisations' keys to which shares of data keys are sealed for emergencies.

use carecord_chaincode::{Context, ContractError, json_object};

use crate::{
    common_events::{CUSTODIAN_REGISTERED, KeyChange},
    error,
    identity::key,
    ids::MspId,
    keys::{EncryptionKey, KeyRegistration, custodian_id},
    person, policy,
    state_keys::identity as keys,
};

json_object! {
    /// An organisation that keeps a share of a record's data key; its key is to be checked with [`crate::keys::verify`] under
    /// the id that [`custodian_id`] gives.
    pub struct Custodian {
        /// The organisation.
        pub org: MspId,
        /// The number of its share: its place among the record's keepers, from 1.
        pub share: u32,
        /// The key of its vault, signed by its administrator.
        pub key: EncryptionKey,
    }
}

/// `RegisterCustodian(registration)`: the first key of the caller's organisation, or the next if its vault has a new one.
pub(crate) fn register(
    context: &mut Context<'_>,
    registration: KeyRegistration,
) -> Result<EncryptionKey, ContractError> {
    let org = person::admin_org(context)?;
    let place = keys::custodian(&org.msp);
    let current: Option<EncryptionKey> = context.get(&place)?;
    let owner = custodian_id(&org.msp);
    let key = key::successor(context, &owner, current.as_ref(), registration)?;
    context.put(&place, &key)?;
    policy::protect(context, &org.msp, &[place])?;
    let KeyRegistration { kid, previous, seq, .. } = key.registration.clone();
    context.event(CUSTODIAN_REGISTERED, &KeyChange { subject: owner, kid, previous, seq })?;
    Ok(key)
}

/// `Custodian(msp)`.
pub(crate) fn get(context: &mut Context<'_>, org: MspId) -> Result<EncryptionKey, ContractError> {
    let key = context.get(&keys::custodian(&org))?;
    key.ok_or_else(|| error::ABSENT.because("the organisation has registered no custodian's key"))
}

/// The custodians of a record: its keepers, if there are two at least. One alone would hold the whole key.
pub(crate) fn of(
    context: &mut Context<'_>,
    keepers: &[MspId],
) -> Result<Vec<Custodian>, ContractError> {
    let mut custodians = Vec::new();
    if keepers.len() < 2 {
        return Ok(custodians);
    }
    for (share, org) in (1..).zip(keepers) {
        let key = context.get(&keys::custodian(org))?;
        custodians.extend(key.map(|key| Custodian { org: org.clone(), share, key }));
    }
    Ok(custodians)
}
