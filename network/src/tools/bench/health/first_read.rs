//! How long it takes from a patient's consent until the reader holds the plaintext.

use carecord_health::vocabulary::Purpose;
use carecord_sdk::Error;

use super::town::Town;
use super::work::until;
use crate::tools::bench::load::End;

/// Patients who let somebody new read, at any time of the run.
pub(super) const LANES: usize = 4;
/// A run with a fixed number of calls has one first read for so many of them.
pub(super) const EVERY: u64 = 500;
/// What each first read leaves on the ledger: the grant, the patient's own access to hand the data key on, and the
/// reader's.
pub(super) const TRANSACTIONS: u64 = 3;

// === impl Town ===

impl Town {
    /// A patient lets a visiting doctor read a record, who opens it: ledger, vault, decryption and all.
    pub(super) async fn first_read(&self, number: u64) -> Result<End, Error> {
        let index = number as usize % self.patients.len();
        let patient = &self.patients[index];
        let visitor = &self.visitors[patient.doctor % self.visitors.len()];
        let records = Some(vec![patient.record.clone()]);
        let grant =
            || patient.person.grant(visitor.id(), Purpose::Treatment, until(), records.clone());
        self.retrying(grant).await?;
        let visitor = self.at(visitor, patient).await?;
        let opened =
            self.retrying(|| visitor.open_record(&patient.record, Purpose::Treatment)).await?;
        if opened.content == patient.content {
            return Ok(End::Done);
        }
        Err(Error::Untrusted("a record was returned with different content"))
    }
}
