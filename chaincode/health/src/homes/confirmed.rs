//! Consent on a home channel counts only if the hospital endorsed it.
//!
//! Any two holders can create a state key, because a new key has no key-level policy yet. Two witnesses could so forge a grant,
//! and clients would then wrap new records' keys for its grantee. Each patient therefore has one key that needs the hospital's
//! endorsement. It lists the hashes of the patient's entries in [`TABLES`]. An entry that is not listed is ignored.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use carecord_chaincode::{Context, ContractError, Stub, StubError, codes::CHANNEL, key::split};
use serde::de::DeserializeOwned;
use sha2::{Digest, Sha256};

use super::model::{hashes_key, table};
use crate::{consent::grant::Grant, ids::Id};

/// The tables whose entries lead to keys: directly, through a guardian, or by saying whose an account is.
const TABLES: &[&str] = &[
    "grant",
    "linked",
    "links",
    "referral",
    "guardian",
    "agreement",
    "contacts",
    "recovery",
    "recovered",
    "confirmed",
    "closure",
    "accountlinks",
];

pub(crate) type Hashes = BTreeSet<String>;

/// The part of a referral that names its patient.
#[derive(serde::Deserialize)]
struct Referral {
    grant: Grant,
}

/// The part of a grant that says whether it is revoked.
#[derive(serde::Deserialize)]
struct Revocation {
    revoked: Option<i64>,
}

/// The lists that one call has read, and the consent entries that it has written.
#[derive(Default)]
pub(super) struct Confirmations {
    committed: BTreeMap<Id, Hashes>,
    /// A deletion is an empty value.
    written: BTreeMap<String, Bytes>,
}

impl Confirmations {
    /// Whether a stored entry is listed, or need not be.
    pub(super) fn covers(
        &mut self,
        stub: &mut dyn Stub,
        key: &str,
        value: &[u8],
    ) -> Result<bool, StubError> {
        if !needs_hash(key, value) {
            return Ok(true);
        }
        let Some(patient) = patient_of(key, value) else { return Ok(false) };
        if !self.committed.contains_key(&patient) {
            // A list changes together with its entries, and those are in the read set. Its version would tell a visitor
            // when the patient last gave a grant.
            let hashes = peek(stub, &hashes_key(&patient))?.unwrap_or_default();
            self.committed.insert(patient.clone(), hashes);
        }
        Ok(self.committed.get(&patient).is_some_and(|it| it.contains(&hash(key, value))))
    }

    pub(super) fn note_write(&mut self, key: &str, value: &Bytes) {
        if is_consent(key) {
            self.written.insert(key.to_owned(), value.clone());
        }
    }

    /// Updates the lists for what the call wrote. That write is what requires the hospital's endorsement.
    pub(super) fn store(self, context: &mut Context<'_>) -> Result<(), ContractError> {
        let mut changes = BTreeMap::<Id, Vec<(String, bool)>>::new();
        for (key, new) in self.written {
            let old = context.bytes(&key)?.unwrap_or_default();
            for (value, is_new) in [(old, false), (new, true)] {
                if let Some(patient) = patient_of(&key, &value).filter(|_| needs_hash(&key, &value))
                {
                    changes.entry(patient).or_default().push((hash(&key, &value), is_new));
                }
            }
        }
        for (patient, changes) in changes {
            let key = hashes_key(&patient);
            let missing = || CHANNEL.because("the patient is not registered on this home channel");
            let mut hashes: Hashes = context.get(&key)?.ok_or_else(missing)?;
            for (hash, is_new) in changes {
                hashes.remove(&hash);
                hashes.extend(is_new.then_some(hash));
            }
            context.put(&key, &hashes)?;
        }
        Ok(())
    }
}

/// A listed entry, for code on another channel that reads a home channel without its view.
pub(crate) fn get<T: DeserializeOwned>(
    home: &mut Context<'_>,
    key: &str,
) -> Result<Option<T>, ContractError> {
    let Some(value) = home.bytes(key)? else { return Ok(None) };
    let is_listed = Confirmations::default().covers(home.stub(), key, &value)?;
    Ok(parse(&value).filter(|_| is_listed))
}

fn is_consent(key: &str) -> bool {
    TABLES.contains(&table(key))
}

/// A revoked grant permits nothing, so it leaves the list.
pub(super) fn needs_hash(key: &str, value: &[u8]) -> bool {
    let is_revoked = || {
        table(key) == "grant"
            && parse::<Revocation>(value).is_some_and(|it| it.revoked.is_some())
            && parse::<Grant>(value).is_some()
    };
    is_consent(key) && !value.is_empty() && !is_revoked()
}

fn patient_of(key: &str, value: &[u8]) -> Option<Id> {
    match split(key).ok()? {
        ("referral", _) => Some(parse::<Referral>(value)?.grant.patient),
        ("links", attributes) => Id::new(*attributes.get(1)?),
        (_, attributes) => Id::new(*attributes.first()?),
    }
}

pub(super) fn hash(key: &str, value: &[u8]) -> String {
    hex::encode(Sha256::new().chain_update(Sha256::digest(key)).chain_update(value).finalize())
}

pub(super) fn peek<T: DeserializeOwned>(
    stub: &mut dyn Stub,
    key: &str,
) -> Result<Option<T>, StubError> {
    Ok(stub.peek_state(key)?.and_then(|value| parse(&value)))
}

pub(super) fn parse<T: DeserializeOwned>(value: &[u8]) -> Option<T> {
    serde_json::from_slice(value).ok()
}
