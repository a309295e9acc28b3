//! Checks a confirmed record number against the date of birth and the name that were confirmed with it (decision 52).

use std::collections::BTreeMap;
use std::path::Path;

use carecord_client::codes::Code;
use carecord_client::error::{Failure, Outcome};
use carecord_client::record_numbers::{self, Link};
use carecord_client::state::UserEntry;
use carecord_client::wallet::Wallet;
use carecord_health::ids::Id;
use carecord_sealing::EncryptionKey;
use serde_json::Value;
use sha2::{Digest, Sha256};

use crate::ehr::names::is_called;

const CONTEXT: &[u8] = b"carecord-confirmed-birth-date-v1";
const HPKE_KEY_BYTES: usize = 32;

const DIFFERENT: &str = "the EHR's patient with their record number has another date of birth than \
    the confirmed one; check the number and the date on the portal's front desk page";
const OTHER_NAME: &str = "the EHR's patient with their record number has another name than the \
    confirmed one; check the number and the name on the portal's front desk page";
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

    /// Fails with the reason, unless the `patients` were `born` on the confirmed date and one has the confirmed name.
    pub(super) fn check(
        &self,
        person: &Id,
        born: &str,
        patients: &[&Value],
    ) -> Result<(), &'static str> {
        let confirmed = self.decrypt(person).ok_or(UNREADABLE)?;
        let day = born.get(.."YYYY-MM-DD".len()).ok_or(NOT_IN_EHR)?;
        // The name follows the date, padded with spaces. Earlier releases confirmed the date alone.
        let name =
            String::from_utf8_lossy(confirmed.strip_prefix(day.as_bytes()).ok_or(DIFFERENT)?);
        let is_alike = patients.iter().filter_map(|it| is_called(it, &name)).max();
        if is_alike == Some(false) && !name.trim().is_empty() { Err(OTHER_NAME) } else { Ok(()) }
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
