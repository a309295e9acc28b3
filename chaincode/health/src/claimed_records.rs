//! Which of a patient's records are claims: those sealed with an insurer's tag, and those that a claim names.

use std::collections::BTreeMap;

use carecord_chaincode::{Context, ContractError};
use serde::Deserialize;
use sha2::{Digest, Sha256};

use crate::{
    consent::decision::Facts,
    ids::{Id, MspId},
    model::Orgs,
    page,
    state_keys::{claims as keys, identity},
};

/// The tag of records that are claims on an insurer: consent to payment opens these to it.
pub fn record_tag(insurer: &MspId) -> Id {
    let hash =
        Sha256::new().chain_update("carecord-claimed-from-v1").chain_update(insurer.as_str());
    Id::new(&hex::encode(hash.finalize())[..32]).expect("half a SHA-256 is 32 hexadecimal digits")
}

/// The tag of a claim on each member organisation.
pub(crate) fn claim_tags(context: &mut Context<'_>) -> Result<Vec<Id>, ContractError> {
    let orgs: Option<Orgs> = context.get(&identity::orgs())?;
    Ok(orgs.iter().flat_map(|orgs| &orgs.msps).map(record_tag).collect())
}

/// The records that a patient's claims name, each with the tags of the insurers that it was claimed from.
#[derive(Default)]
pub(crate) struct Claimed(BTreeMap<Id, Vec<Id>>);

/// The fields of a stored claim that matter here.
#[derive(Deserialize)]
struct Claim {
    insurer: MspId,
    record: Id,
}

// === impl Claimed ===

impl Claimed {
    /// Reads all of a patient's claims.
    pub(crate) fn of(context: &mut Context<'_>, patient: &Id) -> Result<Self, ContractError> {
        Self::read(context, &[patient.as_str()])
    }

    /// Reads the claims that name one record.
    pub(crate) fn of_record(
        context: &mut Context<'_>,
        patient: &Id,
        record: &Id,
    ) -> Result<Self, ContractError> {
        Self::read(context, &[patient.as_str(), record.as_str()])
    }

    /// `prefix` is a patient, and optionally a record. The index also has the records of replaced versions.
    fn read(context: &mut Context<'_>, prefix: &[&str]) -> Result<Self, ContractError> {
        let mut named = Vec::new();
        for attributes in page::whole(context, keys::CLAIM_OF_RECORD, prefix)? {
            let mut ids = prefix[1..]
                .iter()
                .copied()
                .chain(attributes.iter().map(String::as_str))
                .filter_map(Id::new);
            let record = ids.next();
            named.extend(ids.next().map(|claim| (record, claim)));
        }
        if context.bytes(&keys::indexed())?.is_none() {
            for mut attributes in page::whole(context, keys::CLAIM_OF, &["p", prefix[0]])? {
                named.extend(attributes.pop().and_then(Id::new).map(|claim| (None, claim)));
            }
        }
        let mut records = BTreeMap::<Id, Vec<Id>>::new();
        for (record, id) in named {
            if let Some(claim) = context.get::<Claim>(&keys::claim(&id))? {
                records
                    .entry(record.unwrap_or(claim.record))
                    .or_default()
                    .push(record_tag(&claim.insurer));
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
