//! A new guardian or a recovered patient gets the keys of earlier records from their emergency shares (decision 88).

use carecord_health::ids::Id;
use carecord_health::model::Record;
use carecord_health::vocabulary::Purpose;
use futures::{StreamExt, TryStreamExt, stream};

use super::Person;
use super::sharing::RECORDS_AT_ONCE;
use crate::effect::persist;
use crate::{Error, operation, wrap};

const PURPOSE: Purpose = Purpose::PatientRequest;

impl Person {
    /// Fetches the keys that the caller lacks to a patient's records. Idempotent.
    ///
    /// Returns the records that stay closed, for example because the patient has forbidden emergency access.
    pub async fn reclaim_keys(&self, patient: &Id) -> Result<Vec<Id>, Error> {
        let me = &*self.at(patient).await?;
        let records = me.records_of(patient, PURPOSE).await?;
        let own = std::iter::once(&self.encryption).chain(&self.former);
        let kids =
            Vec::from_iter(own.map(|it| carecord_health::keys::kid(wrap::SUITE, it.public())));
        let lacking = me.without_shares(&records, &kids).await?;
        let all = Vec::from_iter(lacking.iter().map(|it| persist(|| Box::pin(me.reclaim(it)))));
        let closed: Vec<_> =
            operation(stream::iter(all).buffered(RECORDS_AT_ONCE).try_collect()).await?;
        Ok(closed.into_iter().flatten().collect())
    }

    /// Returns the record's id if the vaults do not release its emergency shares.
    async fn reclaim(&self, listed: &Record) -> Result<Option<Id>, Error> {
        let (record, tx_id) = &self.permitted_to_pass(&listed.id, PURPOSE, "").await?;
        let check = |key| async move {
            self.verified_content(record, &key, std::io::sink()).await.map(|()| key)
        };
        let key = match self.with_emergency_shares(record, tx_id, check).await {
            Err(error) if error.is_denied() => return Ok(Some(record.id.clone())),
            key => key?,
        };
        self.check_keepers(record, PURPOSE).await?;
        self.keep_key((record, &key), tx_id).await.map(|()| None)
    }
}
