//! A patient's data keys, many at a time: sealed to a reader's key, or deleted (decision 27).
//!
//! ```text
//! what the vaults lack ──► records:OpenMineToPass ──► shares released ──► wrapped anew ──► shares stored
//! ```
//!
//! A record with which anything is amiss is left to the way of single records, which mends it or names the cause.

use std::collections::{BTreeMap, BTreeSet};

use carecord_health::error::ABSENT;
use carecord_health::ids::{Id, Kid, MspId};
use carecord_health::model::Record;
use carecord_health::records::OPENED_MAX;
use carecord_proto::carecord::vault::{ChartWrap, Wrap};
use futures::{StreamExt, TryStreamExt, stream};

use super::Person;
use super::protection::Stored;
use super::quorum::{at_all_but_one, at_keepers};
use super::records::binding;
use crate::Error;
use crate::health::calls;
use crate::seal::DataKey;
use crate::vault::RECORDS_PER_REQUEST;
use crate::wrap;

/// Transactions whose records are worked on at the same time.
const BATCHES_AT_ONCE: usize = 4;
/// How often a vault is asked to delete, and the pause between: its peer may be a block behind.
const DELETE_TRIES: u32 = 3;
const DELETE_PAUSE: std::time::Duration = std::time::Duration::from_millis(200);

/// Somebody's verified encryption key.
pub(super) struct SealTo {
    pub(super) person: Id,
    pub(super) kid: Kid,
    pub(super) public: Vec<u8>,
}

impl Person {
    /// The caller's records; peers of two organisations agree on who keeps their keys.
    pub(super) async fn agreed_chart(&self) -> Result<Vec<Record>, Error> {
        self.agreed_pages(calls::records::list_mine).await
    }

    /// Seals the data keys of records out of [`Self::agreed_chart`] to a key, unless the caller has done so before; answers the
    /// records that are left.
    pub(super) async fn seal_chart(
        &self,
        records: &[Record],
        to: &SealTo,
    ) -> Result<Vec<Record>, Error> {
        let me = &*self.at(&self.id).await?;
        let mut left = Vec::new();
        for records in records.chunks(RECORDS_PER_REQUEST) {
            let Some(unsealed) = me.unsealed(records, &to.kid).await? else {
                left.extend_from_slice(records);
                continue;
            };
            let batches =
                Vec::from_iter(unsealed.chunks(OPENED_MAX).map(|it| me.seal_batch(it, to)));
            left.extend(stream::iter(batches).buffered(BATCHES_AT_ONCE).try_concat().await?);
        }
        Ok(left)
    }

    /// Nothing if a keeper is too old for batches.
    async fn unsealed(&self, records: &[Record], kid: &Kid) -> Result<Option<Vec<Record>>, Error> {
        let found = at_keepers(records, |keeper| async move {
            let ids = kept_by(keeper, records);
            match self.vault(keeper)?.find_many(ids, kid.as_str()).await {
                Err(error) if error.is_of_older_peer() => Ok(None),
                found => Ok(Some(BTreeSet::from_iter(found?))),
            }
        })
        .await?;
        if found.values().any(Option::is_none) {
            return Ok(None);
        }
        let is_lacking = |record: &&Record| {
            let mut answers =
                record.keepers.iter().filter_map(|keeper| found.get(keeper)?.as_ref());
            answers.any(|found| !found.contains(record.id.as_str()))
        };
        Ok(Some(records.iter().filter(is_lacking).cloned().collect()))
    }

    async fn seal_batch(&self, records: &[Record], to: &SealTo) -> Result<Vec<Record>, Error> {
        let keys = match self.data_keys(records).await {
            // One of them was erased, or something was withdrawn meanwhile, or an endorser is too old.
            Err(error)
                if error.is_refused(ABSENT.id) || error.is_denied() || error.is_of_older_peer() =>
            {
                return Ok(records.to_vec());
            }
            keys => keys?,
        };
        self.seal_opened(records, keys, to).await
    }

    /// Stores a reader's shares of these data keys. Returns the records that are left.
    pub(super) async fn seal_opened(
        &self,
        records: &[Record],
        keys: Vec<Option<DataKey>>,
        to: &SealTo,
    ) -> Result<Vec<Record>, Error> {
        let (mut shares, mut left) = (BTreeMap::<&MspId, Vec<ChartWrap>>::new(), Vec::new());
        for (record, key) in records.iter().zip(keys) {
            let Some(key) = key else {
                left.push(record.clone());
                continue;
            };
            let all = wrap::in_shares(&to.wrap(record, &key)?, &key, record.keepers.len());
            for (keeper, share) in record.keepers.iter().zip(all) {
                let share = ChartWrap { record_id: record.id.to_string(), wrap: Some(share) };
                shares.entry(keeper).or_default().push(share);
            }
        }
        let store = |keeper| {
            let shares = shares.remove(keeper).unwrap_or_default();
            async move { self.vault(keeper)?.store_many(shares).await }
        };
        match at_keepers(records, store).await {
            // A vault takes all or none.
            Err(error) if !error.is_unreached() => Ok(records.to_vec()),
            stored => {
                let confirmed = Vec::from_iter(stored?.into_keys());
                let reader = [to.kid.to_string()];
                self.protect(records, &reader, &confirmed, Stored::Shares).await.map(|()| left)
            }
        }
    }

    /// Opens records by one transaction; for each its key, if all keepers that answer have a good share.
    pub(super) async fn data_keys(
        &self,
        records: &[Record],
    ) -> Result<Vec<Option<DataKey>>, Error> {
        let ids = Vec::from_iter(records.iter().map(|record| record.id.clone()));
        let ((), tx_id) = &match self.submit_noted(calls::records::open_mine_to_pass(&ids)).await {
            Err(error) if error.is_of_older_peer() => {
                Box::pin(self.submit_noted(calls::records::open_mine(&ids))).await?
            }
            opened => opened?,
        };
        let released = at_keepers(records, |keeper| async move {
            let wraps =
                self.vault(keeper)?.after(tx_id).release_many(tx_id, self.kid().as_str()).await?;
            Ok(BTreeMap::from_iter(
                wraps.into_iter().filter_map(|it| Some((it.record_id, it.wrap?))),
            ))
        })
        .await?;
        let key = |record: &Record| {
            let answers = record.keepers.iter().filter_map(|keeper| released.get(keeper));
            let shares: Option<Vec<&Wrap>> = answers.map(|it| it.get(record.id.as_str())).collect();
            self.unwrapped(record, &whole(&shares?)?)
        };
        Ok(records.iter().map(key).collect())
    }

    /// Deletes the wraps of records to one key from their keepers' vaults; at most one share of each is left, which opens nothing.
    ///
    /// A vault that is away drops its share itself when it is back and its ledger knows that the consent has ended.
    pub(super) async fn delete_wraps(&self, records: &[Record], kid: &Kid) -> Result<(), Error> {
        let me = &*self.at(&self.id).await?;
        for records in records.chunks(RECORDS_PER_REQUEST) {
            let delete = |keeper| async move {
                let (vault, mut tries) = (me.vault(keeper)?, 1..DELETE_TRIES);
                loop {
                    match vault.delete_many(kept_by(keeper, records), Some(kid.as_str())).await {
                        Err(_) if tries.next().is_some() => tokio::time::sleep(DELETE_PAUSE).await,
                        answer => return answer,
                    }
                }
            };
            at_all_but_one(records, delete).await?;
        }
        Ok(())
    }
}

impl SealTo {
    /// A record's data key, sealed to this key.
    pub(super) fn wrap(&self, record: &Record, key: &DataKey) -> Result<Wrap, Error> {
        let data_key = record.data_key.as_str();
        let wrap = wrap::wrap(key, data_key, binding(record), self.kid.as_str(), &self.public)?;
        Ok(Wrap { recipient_id: self.person.to_string(), ..wrap })
    }
}

/// The ids of those records of whose keys an organisation has a share.
pub(super) fn kept_by(keeper: &MspId, records: &[Record]) -> Vec<String> {
    records.iter().filter(|it| it.keepers.contains(keeper)).map(|it| it.id.to_string()).collect()
}

/// The wrap of which all these are shares.
fn whole(shares: &[&Wrap]) -> Option<Wrap> {
    let (first, others) = shares.split_first()?;
    let mut joined = others.iter().map(|other| wrap::join(first, other).ok());
    let Some(whole) = joined.next() else { return Some((*first).clone()) };
    joined.all(|again| again == whole).then_some(whole)?
}
