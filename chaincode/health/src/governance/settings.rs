//! What operators' tools need to know of an organisation.

use carecord_chaincode::{Context, ContractError, json_object};

use super::{keys, words::Jurisdiction};
use crate::{ids::MspId, person, policy};

json_object! {
    /// An organisation's settings. Each is absent until it is set.
    pub struct OrgSettings {
        /// The law under which it keeps its records.
        pub jurisdiction: Option<Jurisdiction>,
        /// The revision of the consortium file with which it last changed the network.
        pub revision: Option<u32>,
    }
}

/// `GetSettings(org)`.
pub(super) fn get(context: &mut Context<'_>, org: MspId) -> Result<OrgSettings, ContractError> {
    Ok(OrgSettings {
        jurisdiction: context.get(&keys::seat(&org))?,
        revision: context.get(&keys::revision(&org))?,
    })
}

/// `SetRevision(revision)`: for the caller's own organisation.
pub(super) fn set_revision(context: &mut Context<'_>, revision: u32) -> Result<(), ContractError> {
    let org = person::admin_org(context)?.msp;
    context.put(&keys::revision(&org), &revision)?;
    policy::protect(context, &org, &[keys::revision(&org)])
}
