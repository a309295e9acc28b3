//! The roles of those who wrote records, as the ledger has them.

use std::collections::BTreeMap;

use carecord_client::error::Outcome;
use carecord_health::ids::Id;
use carecord_health::vocabulary;
use carecord_sdk::health::Person;
use tokio::sync::Mutex;

use crate::chart::{Author, Role};
use crate::ledger;

/// The most authors that are remembered.
const AUTHORS_MAX: usize = 10_000;

/// Each author's organisation and role. Neither changes once a person is registered.
#[derive(Default)]
pub(super) struct Authors(Mutex<BTreeMap<Id, (String, vocabulary::Role)>>);

impl Authors {
    /// The author `id` of a record of `patient`.
    pub(super) async fn of(&self, me: &Person, id: &Id, patient: &Id) -> Outcome<Author> {
        // The lock is held during the call, so that many records of one author cause one call.
        let mut known = self.0.lock().await;
        if known.len() >= AUTHORS_MAX {
            known.clear();
        }
        let (org, role) = match known.get(id) {
            Some(found) => found.clone(),
            None => {
                let subject = ledger(|| me.subject(id)).await?;
                let found = (subject.msp.as_str().to_owned(), subject.role);
                known.insert(id.clone(), found.clone());
                found
            }
        };
        let role = match role {
            // Only a records officer writes with the role auditor, and does so for the hospital.
            vocabulary::Role::Practitioner | vocabulary::Role::Auditor => Role::Practitioner,
            _ if id == patient => Role::Patient,
            _ => Role::Representative,
        };
        Ok(Author { id: id.clone(), org, role })
    }
}
