//! Which of a patient's records are claims: those sealed with an insurer's tag, and those that a claim names.

use std::collections::BTreeMap;

use carecord_chaincode::{Context, ContractError};
use sha2::{Digest, Sha256};

use super::{Claim, keys};
use crate::{
    consent::decision::Facts,
    error,
    ids::{Id, MspId},
    page,
};

/// Most claims of one patient that are looked through.
const CLAIMS_MAX: usize = 10_000;

/// The tag of records that are claims on an insurer: consent to payment opens these to it.
pub fn record_tag(insurer: &MspId) -> Id {
    let hash =
        Sha256::new().chain_update("carecord-claimed-from-v1").chain_update(insurer.as_str());
    Id::new(&hex::encode(hash.finalize())[..32]).expect("half a SHA-256 is 32 hexadecimal digits")
}

/// The records that a patient's claims name, each with the tags of the insurers that it was claimed from.
#[derive(Default)]
pub(crate) struct Claimed(BTreeMap<Id, Vec<Id>>);

// === impl Claimed ===

impl Claimed {
    /// Reads all of a patient's claims.
    pub(crate) fn of(context: &mut Context<'_>, patient: &Id) -> Result<Self, ContractError> {
        let prefix = ["p", patient.as_str()];
        let listed = page::index(context, keys::CLAIM_OF, &prefix, "", CLAIMS_MAX)?;
        if !listed.next.is_empty() {
            return Err(error::LIMIT.because("the patient has too many claims to look through"));
        }
        let mut records = BTreeMap::<Id, Vec<Id>>::new();
        for id in listed.items.into_iter().flatten().filter_map(Id::new) {
            if let Some(claim) = context.get::<Claim>(&keys::claim(&id))? {
                records.entry(claim.record).or_default().push(record_tag(&claim.insurer));
            }
        }
        Ok(Self(records))
    }

    /// Those that have this tag.
    pub(crate) fn with(self, tag: &Id) -> Vec<Id> {
        self.0.into_iter().filter(|(_, tags)| tags.contains(tag)).map(|(id, _)| id).collect()
    }

    /// A record as if it had been sealed as the claims that name it.
    pub(crate) fn mark(&self, mut record: Facts) -> Facts {
        record.tags.extend(self.0.get(&record.id).into_iter().flatten().cloned());
        record
    }
}
