//! A new encryption key in the place of the old one.
//!
//! Vaults hand out what is sealed to the present key, or else to the one before. Who keeps both loses nothing, whatever breaks off
//! and whoever writes meanwhile. What is sealed to an older one goes, so a key is exchanged only when all own records are sealed to it.

use carecord_health::ids::Id;
use carecord_health::model::RecordStatus;
use carecord_health::vocabulary::{Purpose, Role};

use super::records::Access;
use super::{Person, id_secret};
use crate::Error;
use crate::effect::persist;
use crate::health::calls;
use crate::wrap::{EncryptionKey, SUITE};

/// Another device has changed the key.
const OTHER_KEY: Error =
    Error::Untrusted("the ledger knows another encryption key of this person; use that one");

impl Person {
    /// Registers `next` in the place of the caller's encryption key, unless that was done; answers the caller with both.
    ///
    /// The caller's own records have to be sealed to the present key before ([`Person::reseal`]), and both keys to be stored. What
    /// others let the caller read stays readable until the next exchange, if they seal it anew by then ([`Person::repair_wraps`]):
    /// the event `RewrapNeeded` tells their clients.
    pub async fn rotate_key(&self, next: EncryptionKey) -> Result<Self, Error> {
        let retiring = self.former.as_ref().map(id_secret).transpose()?;
        let retired = self.retired.iter().copied().chain(retiring).collect();
        let next = Self {
            encryption: next,
            former: Some(self.encryption.clone()),
            retired,
            ..self.clone()
        };
        let current = self.agreed_subject(self.id()).await?.encryption_key;
        let current = current.ok_or(OTHER_KEY)?.registration;
        if current.kid == next.kid() {
            return Ok(next);
        }
        if current.kid != self.kid() {
            return Err(OTHER_KEY);
        }
        let statement = next.statement(current.seq + 1, Some(current.kid))?;
        self.call(calls::identity::rotate_key(&statement)).await?;
        Ok(next)
    }

    /// What has to be done before `next` takes the present key's place: nothing, if that has happened or there was no other key.
    pub async fn reseal_before(&self, next: &EncryptionKey) -> Result<Vec<Id>, Error> {
        let known = self.subject(self.id()).await?.encryption_key.map(|key| key.registration.kid);
        let is_done = known == Some(carecord_health::keys::kid(SUITE, next.public()));
        if is_done || self.former.is_none() { Ok(vec![]) } else { self.reseal().await }
    }

    /// Seals the data keys of the caller's own records to the present key; answers the records that cannot be opened, but for
    /// retracted ones. Each is opened for it, as the trail tells, unless the caller has sealed it so before.
    pub async fn reseal(&self) -> Result<Vec<Id>, Error> {
        persist(|| self.seal_to_own_key()).await
    }

    async fn seal_to_own_key(&self) -> Result<Vec<Id>, Error> {
        let mut closed = Vec::new();
        if self.subject(self.id()).await?.role != Role::Patient {
            return Ok(closed);
        }
        for record in self.seal_chart(&self.agreed_chart().await?, &self.own_key()).await? {
            match self.open_to_share(&record.id, Purpose::PatientRequest, "").await {
                Err(Error::NoKey { record: id }) => {
                    closed.extend((record.status == RecordStatus::Active).then_some(id));
                }
                access => {
                    let Access { record, key, tx_id } = access?;
                    self.keep_key((&record, &key), &tx_id).await?;
                }
            }
        }
        Ok(closed)
    }
}
