//! Which certified records no longer hold. A portal asks this before it publishes the trust list.

use carecord_chaincode::{Context, ContractError, codes, json_object};

use crate::{
    ids::Id,
    model::{Record, RecordStatus},
    person,
    state_keys::records as keys,
};

/// Most entries of one call of `passport:Lapsed` or `passport:Suspended`.
pub const CHECKED_MAX: usize = 200;

json_object! {
    /// The version of a record that a passport certifies.
    pub struct CertifiedVersion {
        /// The record.
        pub record: Id,
        /// Its version when the passport was issued.
        pub version: u64,
    }
}

/// `Lapsed(versions)`. The answer leads to revocations, so a record that a lagging peer does not know yet has not lapsed.
pub(crate) fn lapsed(
    context: &mut Context<'_>,
    versions: Vec<CertifiedVersion>,
) -> Result<Vec<CertifiedVersion>, ContractError> {
    person::admin_org(context)?;
    check_count(versions.len(), "/versions")?;
    let mut lapsed = Vec::new();
    for certified in versions {
        let has_lapsed = match context.get::<Record>(&keys::record(&certified.record))? {
            Some(now) => now.status != RecordStatus::Active || now.version > certified.version,
            None => context.bytes(&keys::erased(&certified.record))?.is_some(),
        };
        lapsed.extend(has_lapsed.then_some(certified));
    }
    Ok(lapsed)
}

pub(super) fn check_count(count: usize, pointer: &str) -> Result<(), ContractError> {
    if count <= CHECKED_MAX {
        return Ok(());
    }
    Err(codes::VALUE.because(format!("at most {CHECKED_MAX} are checked at once")).at(pointer))
}
