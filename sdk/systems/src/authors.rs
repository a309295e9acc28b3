//! The roles of those who wrote records, as the ledger has them.

use std::collections::BTreeMap;

use carecord_client::error::Outcome;
use carecord_health::ids::Id;
use carecord_health::model::Record;
use carecord_health::vocabulary::{self, Purpose};
use carecord_sdk::NO_SUCH_FUNCTION;
use carecord_sdk::health::{Person, calls};
use tokio::sync::Mutex;

use crate::chart::{Author, Role};
use crate::ledger;

/// The most authors that are remembered.
const AUTHORS_MAX: usize = 10_000;

#[derive(Default)]
pub(crate) struct Authors(Mutex<Known>);

#[derive(Default)]
struct Known {
    /// Each author's organisation and role. Neither changes once a person is registered.
    subjects: BTreeMap<Id, (String, vocabulary::Role)>,
    /// Whether a lay author is an earlier account of the patient, by author and patient.
    earlier_accounts: BTreeMap<(Id, Id), bool>,
}

impl Authors {
    /// Who wrote this version of a record that the caller has opened for `purpose`. `None` if the peer does not have it yet.
    pub(crate) async fn of_version(
        &self,
        me: &Person,
        record: &Record,
        purpose: Purpose,
    ) -> Outcome<Option<Author>> {
        match ledger(|| me.version_author(record, purpose)).await? {
            Some(id) => self.of(me, &id, record, purpose).await.map(Some),
            None => Ok(None),
        }
    }

    /// The person `id`, who wrote this version of a record that the caller has opened for `purpose`.
    pub(crate) async fn of(
        &self,
        me: &Person,
        id: &Id,
        record: &Record,
        purpose: Purpose,
    ) -> Outcome<Author> {
        // The lock is held during the calls, so that many records of one author cause them once.
        let mut known = self.0.lock().await;
        if known.subjects.len() + known.earlier_accounts.len() >= AUTHORS_MAX {
            *known = Known::default();
        }
        let (org, role) = known.subject(me, id).await?;
        let role = match role {
            // Only a records officer writes with the role auditor, and does so for the hospital.
            vocabulary::Role::Practitioner | vocabulary::Role::Auditor => Role::Practitioner,
            _ if *id == record.owner => Role::Patient,
            _ if known.is_earlier_account(me, id, record, purpose).await? => Role::Patient,
            _ => Role::Representative,
        };
        Ok(Author { id: id.clone(), org, role })
    }
}

impl Known {
    async fn subject(&mut self, me: &Person, id: &Id) -> Outcome<(String, vocabulary::Role)> {
        if let Some(found) = self.subjects.get(id) {
            return Ok(found.clone());
        }
        let subject = ledger(|| me.subject(id)).await?;
        let found = (subject.msp.as_str().to_owned(), subject.role);
        self.subjects.insert(id.clone(), found.clone());
        Ok(found)
    }

    /// Whether the record's author `id` is an account that was linked to its patient's. A peer of an older release cannot tell.
    async fn is_earlier_account(
        &mut self,
        me: &Person,
        id: &Id,
        record: &Record,
        purpose: Purpose,
    ) -> Outcome<bool> {
        let key = (id.clone(), record.owner.clone());
        if let Some(found) = self.earlier_accounts.get(&key) {
            return Ok(*found);
        }
        let call = || me.call(calls::records::is_by_owner(&record.id, record.version, &purpose));
        let found = match ledger(call).await {
            Err(failure) if failure.code() == NO_SUCH_FUNCTION => return Ok(false),
            answer => answer?,
        };
        self.earlier_accounts.insert(key, found);
        Ok(found)
    }
}
