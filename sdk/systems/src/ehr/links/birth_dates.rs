//! Checks a confirmed record number against the date of birth that was confirmed with it (decision 52).

use std::collections::BTreeMap;
use std::path::Path;

use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_client::record_numbers::{self, Link};
use carecord_client::state::UserEntry;
use carecord_client::wallet::Wallet;
use carecord_health::ids::Id;
use carecord_sealing::EncryptionKey;
use sha2::{Digest, Sha256};

const CONTEXT: &[u8] = b"carecord-confirmed-birth-date-v1";
const HPKE_KEY_BYTES: usize = 32;

const DIFFERENT: &str = "the EHR's patient with their record number has another date of birth than \
    the confirmed one; check the number and the date on the portal's front desk page";
const NOT_IN_EHR: &str = "the EHR's patient with their record number has no full date of birth, so \
    the number cannot be checked; add the date in the EHR, or map the patient with --patients";
const UNREADABLE: &str = "their account was confirmed before this user first synchronised, so the \
    record number cannot be checked; confirm the account again, or map the patient with --patients";

/// The encrypted dates of the current confirmations. One is decrypted only when its patient is read.
pub(super) struct BirthDates {
    key: EncryptionKey,
    links: BTreeMap<Id, Link>,
}

impl BirthDates {
    /// Registers the user's key at the portal. It derives from their sync secret, so a key rotation does not change it.
    pub(super) fn open(home: &Path, user: &UserEntry) -> Outcome<Self> {
        let secret = Sha256::new_with_prefix(CONTEXT).chain_update(Wallet::sync_secret(user)?);
        let key = EncryptionKey::from_bytes(&secret.finalize())
            .map_err(|error| Failure::new(Code::Seal, error))?;
        let public = hex::encode(key.public());
        record_numbers::register_sync_key(home, Wallet::open(user)?.id(), &public)?;
        Ok(Self { key, links: BTreeMap::new() })
    }

    pub(super) fn add(&mut self, link: Link) {
        self.links.insert(link.patient.clone(), link);
    }

    /// Changes whenever the account is confirmed again.
    pub(super) fn revision(&self, person: &Id) -> Option<String> {
        self.links.get(person)?.birth_dates.first().cloned()
    }

    /// Fails with the reason, unless `in_ehr` is the confirmed date.
    pub(super) fn check(&self, person: &Id, in_ehr: &str) -> Result<(), &'static str> {
        let confirmed = self.decrypt(person).ok_or(UNREADABLE)?;
        let day = in_ehr.get(.."YYYY-MM-DD".len()).ok_or(NOT_IN_EHR)?;
        if confirmed == day.as_bytes() { Ok(()) } else { Err(DIFFERENT) }
    }

    fn decrypt(&self, person: &Id) -> Option<Vec<u8>> {
        let link = self.links.get(person)?;
        link.birth_dates.iter().find_map(|sealed| {
            let sealed = hex::decode(sealed).ok()?;
            let parts = sealed.split_at_checked(HPKE_KEY_BYTES)?;
            let date = carecord_sealing::open(parts, &self.key, (CONTEXT, link.number.as_bytes()));
            date.ok().map(|it| it.to_vec())
        })
    }
}
