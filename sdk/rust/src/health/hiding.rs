//! Hiding: a record that only its patient opens, whatever was granted, until it is shown again.

use std::collections::BTreeMap;

use carecord_health::consent::Grantee;
use carecord_health::consent::decision::{Facts, in_scope};
use carecord_health::error::STATE;
use carecord_health::ids::{Id, Kid};
use carecord_health::model::Record;
use carecord_health::vocabulary::{Effect, Purpose};

use super::Person;
use crate::effect::persist;
use crate::health::calls;
use crate::{Error, operation};

impl Person {
    /// Hides a record of the caller's: the ledger denies it to everybody else, and the vaults delete their wraps. Idempotent.
    pub async fn hide(&self, record: &Record) -> Result<(), Error> {
        operation(async {
            let readers = self.readers(record).await?;
            self.set_hidden(record, true).await?;
            for kid in readers.into_values() {
                persist(|| self.delete_wraps(std::slice::from_ref(record), &kid)).await?;
            }
            Ok(())
        })
        .await
    }

    /// Shows a hidden record again to those whom the caller's grants permit it. Idempotent.
    pub async fn unhide(&self, record: &Record) -> Result<(), Error> {
        operation(async {
            self.set_hidden(record, false).await?;
            persist(|| self.give_back(record)).await
        })
        .await
    }

    /// Changes the ledger, unless it says so already.
    async fn set_hidden(&self, record: &Record, hidden: bool) -> Result<(), Error> {
        let set = if hidden { calls::records::hide } else { calls::records::unhide };
        match self.call(set(&record.id)).await {
            Err(error) if error.is_refused(STATE.id) => {
                let now =
                    self.call(calls::records::get(&record.id, &Purpose::PatientRequest)).await?;
                if now.hidden == hidden { Ok(()) } else { Err(error) }
            }
            changed => changed.map(drop),
        }
    }

    /// Wraps the key of a record that is shown again to its readers.
    async fn give_back(&self, record: &Record) -> Result<(), Error> {
        let readers = self.readers(record).await?;
        if readers.is_empty() {
            return Ok(());
        }
        let opened = match self.open_to_share(&record.id, Purpose::PatientRequest, "").await {
            // The patient has lost her own key to it. The record is visible again, and its author's client delivers the keys.
            Err(Error::NoKey { .. }) => return Ok(()),
            opened => opened?,
        };
        for reader in readers.keys() {
            self.hand_on(&opened, &self.agreed_subject(reader).await?, "").await?;
        }
        Ok(())
    }

    /// Whom grants may let read one of the caller's records, and the key to which it is wrapped for them.
    async fn readers(&self, record: &Record) -> Result<BTreeMap<Id, Kid>, Error> {
        let recipients = self.recipients(&record.owner, &record.tags).await?;
        let mut readers: BTreeMap<Id, Kid> =
            recipients.into_iter().map(|r| (r.subject, r.key.registration.kid)).collect();
        for grant in self.my_grants().await? {
            let live = grant.revoked.is_none() && grant.effect == Effect::Permit;
            let Grantee::Subject { subject } = grant.grantee else { continue };
            if !live || !in_scope(&grant.scope, &Facts::from(record)) {
                continue;
            }
            if let Some(key) = self.subject(&subject).await?.encryption_key {
                readers.insert(subject, key.registration.kid);
            }
        }
        readers.remove(&record.owner);
        Ok(readers)
    }
}
