//! The roles of those who wrote records, as the ledger has them.

use std::collections::BTreeMap;

use carecord_client::error::Outcome;
use carecord_health::ids::Id;
use carecord_health::vocabulary;
use carecord_sdk::health::{Person, calls};
use tokio::sync::Mutex;

use crate::chart::{Author, Role};
use crate::ledger;

/// The most authors that are remembered.
const AUTHORS_MAX: usize = 10_000;
/// The refusals to describe an account: the peer is too old, the reader has the wrong role, or the reader may not see it.
const NOT_TOLD: [&str; 3] = ["CR-CC-001", "CR-CC-020", "CR-CC-030"];

#[derive(Default)]
pub(super) struct Authors(Mutex<Known>);

#[derive(Default)]
struct Known {
    /// Each author's organisation and role. Neither changes once a person is registered.
    subjects: BTreeMap<Id, (String, vocabulary::Role)>,
    /// Whether a lay author is an earlier account of the patient, by author and patient.
    earlier_accounts: BTreeMap<(Id, Id), bool>,
}

impl Authors {
    /// The author `id` of a record of `patient`.
    pub(super) async fn of(&self, me: &Person, id: &Id, patient: &Id) -> Outcome<Author> {
        // The lock is held during the calls, so that many records of one author cause them once.
        let mut known = self.0.lock().await;
        if known.subjects.len() + known.earlier_accounts.len() >= AUTHORS_MAX {
            *known = Known::default();
        }
        let (org, role) = known.subject(me, id).await?;
        let role = match role {
            // Only a records officer writes with the role auditor, and does so for the hospital.
            vocabulary::Role::Practitioner | vocabulary::Role::Auditor => Role::Practitioner,
            _ if id == patient || known.is_earlier_account(me, id, patient).await? => Role::Patient,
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

    /// Whether `id` is a duplicate account whose records `patient` has. The ledger does not tell every reader.
    async fn is_earlier_account(&mut self, me: &Person, id: &Id, patient: &Id) -> Outcome<bool> {
        let key = (id.clone(), patient.clone());
        if let Some(found) = self.earlier_accounts.get(&key) {
            return Ok(*found);
        }
        let found = ledger(|| async {
            match me.call(calls::office::account(patient)).await {
                Ok(account) => Ok(account.duplicates.contains(id)),
                Err(error) if NOT_TOLD.iter().any(|code| error.is_refused(code)) => Ok(false),
                Err(error) => Err(error),
            }
        })
        .await?;
        self.earlier_accounts.insert(key, found);
        Ok(found)
    }
}
