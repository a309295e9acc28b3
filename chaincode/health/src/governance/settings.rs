//! What operators' tools need to know of an organisation.

use carecord_chaincode::{Context, ContractError, json_object};

use super::{keys, words::Jurisdiction};
use crate::{
    ids::{Commitment, MspId},
    person, policy,
};

json_object! {
    /// An organisation's settings. Each is absent until it is set.
    pub struct OrgSettings {
        /// The law under which it keeps its records.
        pub jurisdiction: Option<Jurisdiction>,
        /// The revision of the consortium file with which it last changed the network.
        pub revision: Option<u32>,
        /// A hash of that file.
        pub file_hash: Option<Commitment>,
    }
}

/// `GetSettings(org)`.
pub(crate) fn get(context: &mut Context<'_>, org: MspId) -> Result<OrgSettings, ContractError> {
    let (revision, file_hash) = context.get::<(u32, Commitment)>(&keys::revision(&org))?.unzip();
    Ok(OrgSettings { jurisdiction: context.get(&keys::seat(&org))?, revision, file_hash })
}

/// `SetRevision(revision, fileHash)`: for the caller's own organisation.
pub(crate) fn set_revision(
    context: &mut Context<'_>,
    revision: u32,
    file_hash: Commitment,
) -> Result<(), ContractError> {
    let org = person::admin_org(context)?.msp;
    context.put(&keys::revision(&org), &(revision, file_hash))?;
    policy::protect(context, &org, &[keys::revision(&org)])
}
