//! Who stored which bytes when.

use carecord_chaincode::{Context, ContractError, json_object};

use super::open;
use crate::{
    ids::{ContentId, Id, MspId},
    model::Version,
    person,
    state_keys::records as keys,
    vocabulary::Purpose,
};

json_object! {
    /// What the ledger knows of the bytes of one version.
    ///
    /// Peers of two organisations sign it when they endorse the call, and vaults sign that they keep the bytes: together
    /// they prove custody without asking anybody.
    pub struct Custody {
        /// The record.
        pub record: Id,
        /// The number of the version.
        pub version: u64,
        /// The content id of the ciphertext.
        pub cid: ContentId,
        /// Its length in bytes.
        pub size: u64,
        /// Who stored it.
        pub author: Id,
        /// The organisation whose vault has it first.
        pub org: MspId,
        /// When it was committed, by the signer's clock, seconds since 1970.
        pub at: i64,
    }
}

/// `ProveCustody(recordId, version, purpose)`: for whoever could open the record.
pub(crate) fn prove(
    context: &mut Context<'_>,
    id: Id,
    version: u64,
    purpose: Purpose,
) -> Result<Custody, ContractError> {
    let record = open::get(context, id, purpose)?;
    let found: Option<Version> = context.get(&keys::version(&record.id, version))?;
    let found = found.ok_or_else(open::absent)?;
    let Version { record: id, version, cid, size, author, at, .. } = found;
    let org = person::find(context, &author)?.map_or(record.org, |author| author.msp);
    Ok(Custody { record: id, version, cid, size, author, org, at })
}
