//! Opens many records of one patient with one transaction (decision 48).
//!
//! ```text
//! records:OpenMany ──► one request to each key-share holder ──┬──► decrypted and verified
//!                  └─► small ciphertexts, 64 to a request ────┘
//! ```
//!
//! What a batch cannot settle is left to the calls for single records, which also serve peers of an older release.

mod fetching;

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use carecord_health::ids::Id;
use carecord_health::model::Record;
use carecord_health::records::{OPEN_MANY_MAX, OpenResult};
use carecord_health::vocabulary::Purpose;
use futures::{StreamExt, TryStreamExt, stream};

use super::records::{Access, Content, opened};
use super::{Opened, Person};
use crate::Error;
use crate::effect::persist;
use crate::health::calls;
use fetching::Shares;

/// Bytes of the records of one batch, which are in memory together. A larger record is a batch of its own.
const BATCH_BYTES_MAX: u64 = 16 << 20;
/// Records of a batch for which calls of their own are made at the same time.
const SINGLES_AT_ONCE: usize = 16;

/// Records of one patient that one transaction opens.
#[derive(Clone, Debug)]
pub struct Batch<'a>(Vec<&'a Record>);

/// An opened record, and when its version was stored.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct OpenedVersion {
    /// The content, the record's entry and the transaction that logs the access.
    pub opened: Opened,
    /// When this version was stored, seconds since 1970.
    pub stored: i64,
    /// For a C-CDA document that `carecord record add` has stored, the FHIR document that was made from it.
    pub reading: Option<Content>,
}

impl OpenedVersion {
    fn new(mut opened: Opened, stored: i64) -> Self {
        let reading = super::reading::take(&mut opened.content);
        Self { opened, stored, reading }
    }
}

impl<'a> Batch<'a> {
    /// Groups records by patient, into batches of at most 500 records and 16 MiB. A record that is listed twice counts once.
    pub fn all(records: impl IntoIterator<Item = &'a Record>) -> Vec<Self> {
        let (mut charts, mut seen) = (BTreeMap::<&Id, Vec<&Record>>::new(), BTreeSet::new());
        for record in records.into_iter().filter(|it| seen.insert((&it.owner, &it.id))) {
            charts.entry(&record.owner).or_default().push(record);
        }
        let batches = |chart| in_parts(chart, OPEN_MANY_MAX, BATCH_BYTES_MAX);
        charts.into_values().flat_map(batches).map(Self).collect()
    }

    fn patient(&self) -> &Id {
        &self.0[0].owner
    }

    /// Its records; there is at least one.
    pub fn records(&self) -> &[&'a Record] {
        &self.0
    }
}

impl Person {
    /// Opens the records of a batch, and returns a result for each in the order of [`Batch::records`].
    ///
    /// Each record is decided as by [`Person::open_record`], and has its own entry in the patient's audit log. A record that is
    /// denied, has no key or is damaged does not affect the others. The call itself fails if the ledger cannot be asked.
    pub async fn open_batch(
        &self,
        batch: &Batch<'_>,
        purpose: Purpose,
    ) -> Result<Vec<Result<OpenedVersion, Error>>, Error> {
        let Some((results, tx_id)) = self.decided(batch, purpose).await? else {
            let me = &*self.at(batch.patient()).await?;
            let alone = batch.0.iter().map(|record| me.open_alone(&record.id, purpose));
            return in_order(alone.collect()).await;
        };
        let me = &*self.at(batch.patient()).await?;
        let permitted = Vec::from_iter(results.iter().filter_map(|it| it.record.as_ref()));
        let (shares, contents) = futures::join!(
            Box::pin(me.shares(&permitted, &tx_id)),
            Box::pin(me.small_contents(&permitted))
        );
        let (shares, contents, tx_id) = (&shares, &contents, tx_id.as_str());
        let each = results.iter().map(|result| async move {
            let Some(record) = &result.record else {
                return Ok(Err(Error::Denied { tx_id: tx_id.to_owned() }));
            };
            match me.decrypted(record, shares, contents.get(&record.id), tx_id).await {
                Ok(Some(opened)) => Ok(Ok(OpenedVersion::new(opened, result.stored))),
                Ok(None) => Box::pin(me.open_alone(&record.id, purpose)).await,
                Err(error) => Ok(Err(error)),
            }
        });
        let mut opened = in_order(each.collect()).await?;
        let outcomes = results.iter().zip(&mut opened);
        let failures = outcomes.filter_map(|(result, outcome)| {
            Some((result.record.as_ref()?, outcome.as_mut().err()?))
        });
        me.explain_losses(failures.collect()).await;
        Ok(opened)
    }

    /// Logs one more access to each record of a batch, and fetches nothing; [`Error::Denied`] if one is not permitted now.
    pub async fn note_batch(&self, batch: &Batch<'_>, purpose: Purpose) -> Result<(), Error> {
        let Some((results, tx_id)) = self.decided(batch, purpose).await? else {
            let me = &*self.at(batch.patient()).await?;
            let alone = batch.0.iter().map(|it| persist(move || me.note_access(&it.id, purpose)));
            return in_order(alone.collect()).await.map(drop);
        };
        match results.iter().all(|it| it.record.is_some()) {
            true => Ok(()),
            false => Err(Error::Denied { tx_id }),
        }
    }

    /// Submits `records:OpenMany`. `None` if the records are to be opened one by one: there is only one, an endorser does not
    /// have the function, or the channel does not take a transaction of that size.
    async fn decided(
        &self,
        batch: &Batch<'_>,
        purpose: Purpose,
    ) -> Result<Option<(Vec<OpenResult>, String)>, Error> {
        let [first, _, ..] = batch.0[..] else { return Ok(None) };
        let ids = Vec::from_iter(batch.0.iter().map(|record| record.id.clone()));
        let open = calls::records::open_many(&first.owner, &ids, &purpose);
        let (results, tx_id) = match Box::pin(self.submit_noted(open)).await {
            Err(error) if error.is_of_older_peer() || error.is_too_large() => return Ok(None),
            answer => answer?,
        };
        let fits = |(id, result): (&Id, &OpenResult)| {
            result.record.as_ref().is_none_or(|record| record.id == *id)
        };
        if results.len() != ids.len() || !ids.iter().zip(&results).all(fits) {
            return Err(Error::Answer("results for other records than were asked for"));
        }
        Ok(Some((results, tx_id)))
    }

    /// `Ok(None)` if too few vaults answered for this record, or its permit no longer holds.
    async fn decrypted(
        &self,
        record: &Record,
        shares: &Shares<'_>,
        sealed: Option<&Bytes>,
        tx_id: &str,
    ) -> Result<Option<Opened>, Error> {
        let Some(key) = self.key_from(record, shares.of(record), tx_id).await? else {
            return Ok(None);
        };
        let access = Access { record: record.clone(), key, tx_id: tx_id.to_owned() };
        match sealed {
            Some(sealed) => opened(access, sealed),
            None => opened(access, &Box::pin(persist(|| self.sealed(record))).await?),
        }
        .map(Some)
    }

    /// Opens a record with a transaction of its own. The outer error is one that every other record would meet too.
    async fn open_alone(
        &self,
        record: &Id,
        purpose: Purpose,
    ) -> Result<Result<OpenedVersion, Error>, Error> {
        let opened = match persist(|| Box::pin(self.open_stored(record, purpose))).await {
            Ok(opened) => opened,
            Err(error @ (Error::Gateway { step: "vault", .. } | Error::Denied { .. })) => {
                return Ok(Err(error));
            }
            Err(error @ (Error::Gateway { .. } | Error::Commit { .. })) => return Err(error),
            Err(error) => return Ok(Err(error)),
        };
        match persist(|| self.stored_at(&opened.record, purpose)).await {
            // The consent ended between the two calls.
            Err(error) if error.refused().is_some() => Ok(Err(error)),
            stored => Ok(Ok(OpenedVersion::new(opened, stored?))),
        }
    }
}

/// The results of calls, of which [`SINGLES_AT_ONCE`] run at a time, or the first error.
async fn in_order<T>(calls: Vec<impl Future<Output = Result<T, Error>>>) -> Result<Vec<T>, Error> {
    stream::iter(calls).buffered(SINGLES_AT_ONCE).try_collect().await
}

/// Splits records into parts of at most `count_max` records and `bytes_max` bytes. A larger record is a part of its own.
fn in_parts(records: Vec<&Record>, count_max: usize, bytes_max: u64) -> Vec<Vec<&Record>> {
    let (mut parts, mut bytes) = (Vec::<Vec<&Record>>::new(), 0u64);
    for record in records {
        bytes = bytes.saturating_add(record.size);
        match parts.last_mut() {
            Some(part) if part.len() < count_max && bytes <= bytes_max => part.push(record),
            _ => {
                parts.push(vec![record]);
                bytes = record.size;
            }
        }
    }
    parts
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn record(owner: usize, number: usize, size: u64) -> Record {
        let id = |number: usize| format!("{number:032x}");
        serde_json::from_value(json!({
            "id": id(number), "owner": id(owner), "home": "A", "author": id(owner), "org": "A",
            "keepers": ["A"], "version": 1, "size": size, "suite": 1, "dataKey": id(number),
            "cid": "bafkreihdwdcefgh4dqkjv67uzcmw7ojee6xedzdetojuzjevtenxquvyku",
            "commitment": "0".repeat(64), "tags": [], "status": "active", "hidden": false, "created": 0,
        }))
        .unwrap()
    }

    fn lengths(records: &[Record]) -> Vec<usize> {
        Batch::all(records).iter().map(|it| it.records().len()).collect()
    }

    #[test]
    fn a_batch_has_one_patient_each_record_once_and_stays_within_its_limits() {
        assert!(lengths(&[]).is_empty());
        let mixed = [record(1, 1, 9), record(2, 2, 9), record(1, 3, 9), record(1, 1, 9)];
        assert_eq!(lengths(&mixed), [2, 1]);
        let many = Vec::from_iter((0..=OPEN_MANY_MAX).map(|number| record(1, number, 9)));
        assert_eq!(lengths(&many), [OPEN_MANY_MAX, 1]);
        let sizes = [BATCH_BYTES_MAX - 1, 1, 1, u64::MAX, 1, 1].into_iter().enumerate();
        let large = Vec::from_iter(sizes.map(|(number, size)| record(1, number, size)));
        assert_eq!(lengths(&large), [2, 1, 1, 2]);
    }
}
