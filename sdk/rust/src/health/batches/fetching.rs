//! Fetches the key shares and the small ciphertexts of a batch. A vault that fails only leaves gaps, which the caller fills.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use carecord_health::ids::{Id, MspId};
use carecord_health::model::Record;
use carecord_proto::carecord::vault::Wrap;
use futures::{FutureExt, StreamExt, stream};

use super::in_parts;
use crate::Error;
use crate::health::Person;
use crate::health::quorum::enough;
use crate::vault::{CONTENT_BYTES_PER_ANSWER, CONTENTS_PER_REQUEST};
use crate::wrap::NEEDED;

/// Requests for ciphertexts of one batch that run at the same time.
const FETCHES_AT_ONCE: usize = 4;

/// What one vault released, by record id; `None` where it has no share for the reader.
type Released = BTreeMap<String, Option<Wrap>>;

/// The answers of the key-share holders that released something.
pub(super) struct Shares<'a>(BTreeMap<&'a MspId, Released>);

impl Shares<'_> {
    /// What each of a record's key-share holders answered about it.
    pub(super) fn of<'r>(&self, record: &'r Record) -> Vec<(&'r MspId, Option<Wrap>)> {
        let answer = |keeper| Some((keeper, self.0.get(keeper)?.get(record.id.as_str())?.clone()));
        record.keepers.iter().filter_map(answer).collect()
    }
}

impl Person {
    /// Asks each key-share holder once. A silent one is not waited for when the others are enough for every record.
    pub(super) async fn shares<'a>(&self, records: &[&'a Record], tx_id: &str) -> Shares<'a> {
        let sets = BTreeSet::from_iter(records.iter().map(|record| &record.keepers));
        let keepers = BTreeSet::from_iter(sets.iter().copied().flatten());
        let calls = Vec::from_iter(keepers.iter().map(|keeper| {
            (*keeper, self.released_by(keeper, tx_id).map(|answer| Ok(answer.ok())))
        }));
        let is_enough = |done: &BTreeMap<&MspId, Option<Released>>| {
            sets.iter().all(|set| {
                let answers = || set.iter().filter_map(|keeper| done.get(keeper));
                answers().count() == set.len() || answers().flatten().count() >= NEEDED.into()
            })
        };
        let done = enough(calls, is_enough).await.unwrap_or_default();
        Shares(done.into_iter().filter_map(|(keeper, it)| Some((keeper, it?))).collect())
    }

    async fn released_by(&self, keeper: &MspId, tx_id: &str) -> Result<Released, Error> {
        let released =
            self.vault(keeper)?.after(tx_id).release_each(tx_id, self.kid().as_str()).await?;
        Ok(released.into_iter().map(|it| (it.record_id, it.wrap)).collect())
    }

    /// The ciphertexts that their authors' vaults send many at a time, by record id.
    pub(super) async fn small_contents<'a>(
        &self,
        records: &[&'a Record],
    ) -> BTreeMap<&'a Id, Bytes> {
        let mut by_vault = BTreeMap::<&MspId, Vec<&Record>>::new();
        for record in records.iter().filter(|it| it.size <= CONTENT_BYTES_PER_ANSWER) {
            by_vault.entry(self.first_vault(record)).or_default().push(record);
        }
        let mut requests = Vec::new();
        for (org, records) in by_vault {
            let parts = in_parts(records, CONTENTS_PER_REQUEST, CONTENT_BYTES_PER_ANSWER);
            requests.extend(parts.into_iter().map(|part| self.fetched(org, part)));
        }
        let answers: Vec<_> =
            stream::iter(requests).buffer_unordered(FETCHES_AT_ONCE).collect().await;
        answers.into_iter().flatten().flatten().collect()
    }

    async fn fetched<'a>(
        &self,
        org: &MspId,
        records: Vec<&'a Record>,
    ) -> Option<Vec<(&'a Id, Bytes)>> {
        let cids = Vec::from_iter(records.iter().map(|record| record.cid.as_str()));
        let (vault, presence) = (self.vault(org).ok()?, self.lines_to(org).ok()?);
        let sent = presence.unless_silent(vault.get_many(&cids)).await?.ok()?;
        Some(records.iter().zip(sent).filter_map(|(it, sent)| Some((&it.id, sent?))).collect())
    }
}
