//! A new guardian, a recovered patient or a linked account gets the keys of earlier records from their emergency shares (decision 88).

use carecord_health::ids::Id;
use carecord_health::model::Record;
use carecord_health::vocabulary::Purpose;
use futures::{FutureExt, StreamExt, TryStreamExt, stream};

use super::accessing::Wanted;
use super::sharing::RECORDS_AT_ONCE;
use super::{Person, calls};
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
        // An attempt without emergency shares would only add to the audit log. Vaults tell only the patient about those.
        let (lacking, hopeless) = if *patient == self.id {
            me.by_emergency_shares(&lacking).await?
        } else {
            (lacking, Vec::new())
        };
        let all = Vec::from_iter(lacking.iter().map(|it| persist(|| me.reclaim(it).boxed())));
        let closed: Vec<_> =
            operation(stream::iter(all).buffered(RECORDS_AT_ONCE).try_collect()).await?;
        Ok(closed.into_iter().flatten().chain(hopeless.into_iter().map(|it| it.id)).collect())
    }

    /// Fetches the keys of the caller's records that have changed accounts.
    pub(super) async fn reclaim_linked(&self, listed: &[Record]) -> Result<(), Error> {
        if listed.iter().all(|it| it.owner != self.id) {
            return Ok(());
        }
        let is_linked = match self.call(calls::office::account(&self.id)).await {
            Err(error) if error.is_of_older_peer() => false,
            account => account?.was_linked,
        };
        if is_linked {
            self.reclaim_keys(&self.id).await?;
        }
        Ok(())
    }

    /// Returns the record's id if the vaults do not release its emergency shares.
    async fn reclaim(&self, listed: &Record) -> Result<Option<Id>, Error> {
        let fetch = |record: Record, tx_id: String| async move {
            let checked = &record;
            let check = |key| async move {
                self.verified_content(checked, &key, std::io::sink()).await.map(|()| key)
            };
            let key = self.with_emergency_shares(&record, &tx_id, check).await?;
            Ok((record, key, tx_id))
        };
        let wanted = Wanted::to_pass_on(&listed.id, PURPOSE, "");
        let (record, key, tx_id) = match self.with_permit(wanted, fetch).await {
            Err(error) if error.is_denied() => return Ok(Some(listed.id.clone())),
            fetched => fetched?,
        };
        self.check_keepers(&record, PURPOSE).await?;
        self.keep_key((&record, &key), &tx_id).await.map(|()| None)
    }
}
