//! Finds the ciphertexts of compared records that this vault lacks or cannot read, and reports what became of them.

use std::collections::BTreeSet;

use carecord_health::homes::versions;
use carecord_health::ids::{ContentId, Id};
use carecord_health::model::Version;
use futures::StreamExt;
use tonic::Status;

use super::reconcile::Report;
use crate::copies::Kept;
use crate::limits::COPYING_AT_A_TIME;
use crate::losses::Part;
use crate::missing::{Reason, Wanted};
use crate::service::Inner;
use crate::{Error, VaultService};

impl VaultService {
    pub(super) async fn recover_contents(
        &self,
        channel: &str,
        records: &[Id],
        report: &mut Report,
    ) -> Result<(), Status> {
        let (name, records) = (channel.to_owned(), records.to_vec());
        let acknowledged =
            BTreeSet::from_iter(report.acknowledged.keys().filter_map(Part::content_id));
        let unreadable =
            self.blocking(move |inner| inner.unreadable_contents(&name, &records, &acknowledged));
        let holders_answer = report.outage.is_none();
        let mut fetching = futures::stream::iter(unreadable.await?)
            .map(|Wanted { kept, reason }| async move {
                (self.fetch(&kept, reason.clone()).await, kept, reason)
            })
            .buffer_unordered(COPYING_AT_A_TIME);
        let mut unsupplied = Vec::new();
        while let Some((fetched, kept, reason)) = fetching.next().await {
            let Err(failure) = fetched else {
                report.has_progressed = true;
                continue;
            };
            let is_lost = failure.is_lost && holders_answer;
            // Damage that may be repairable has its own metric, and its own repetition.
            let is_short = is_lost || reason != Reason::Damaged;
            let part = Part::content(&kept);
            let is_acknowledged = report.acknowledged.contains_key(&part);
            if is_acknowledged || is_lost {
                report.lost.insert(part);
            }
            if is_short && !is_acknowledged {
                report.missing += 1;
                report.short.insert(kept.record.clone());
                unsupplied.push(kept.record);
            }
        }
        // A vault that cannot store a ciphertext does not know whether another has it.
        let has_room = |inner: &Inner| Ok(!inner.is_disk_low(0)? && inner.try_writing().is_ok());
        if !unsupplied.is_empty() && self.blocking(has_room).await? {
            report.unsupplied.extend(unsupplied);
        }
        Ok(())
    }

    pub(crate) async fn has_content(&self, kept: &Kept) -> bool {
        let kept = kept.clone();
        self.blocking(move |inner| inner.has_content(&kept)).await.unwrap_or(false)
    }
}

impl Inner {
    /// `acknowledged` ciphertexts are not listed as damaged, so they are read again here.
    fn unreadable_contents(
        &self,
        channel: &str,
        records: &[Id],
        acknowledged: &BTreeSet<ContentId>,
    ) -> Result<Vec<Wanted>, Error> {
        let mut absent = Vec::new();
        for record in records {
            absent.extend(self.absent_contents(channel, record)?);
        }
        let mut unreadable = Vec::new();
        for cid in self.damaged().union(acknowledged) {
            for kept in self.store.kept_as(cid)? {
                let is_asked = kept.channel == channel && records.contains(&kept.record);
                if is_asked
                    && !absent.contains(&kept)
                    && self.still_keeps(&kept)
                    && self.contents.verify(cid.as_str()).is_err()
                {
                    unreadable.push(Wanted { kept, reason: Reason::Damaged });
                }
            }
        }
        unreadable.extend(absent.into_iter().map(|kept| Wanted { kept, reason: Reason::Named }));
        Ok(unreadable)
    }

    pub(crate) fn absent_contents(&self, channel: &str, record: &Id) -> Result<Vec<Kept>, Error> {
        let mut absent = Vec::new();
        if self.is_erased(channel, record) || self.is_away(channel, record) {
            return Ok(absent);
        }
        for Version { cid, record, version, size, .. } in versions(&self.state(channel), record) {
            let kept = Kept { cid, channel: channel.to_owned(), record, version, size };
            if self.places(&kept).is_some_and(|it| it.is_due_here) && !self.has_content(&kept)? {
                absent.push(kept);
            }
        }
        Ok(absent)
    }

    /// An upload becomes a kept ciphertext here, if nothing has made it one yet.
    pub(crate) fn has_content(&self, kept: &Kept) -> Result<bool, Error> {
        if !self.contents.has(kept.cid.as_str())? {
            return Ok(false);
        }
        if !self.store.has(&kept.key())? {
            self.settle(&kept.cid)?;
        }
        self.store.has(&kept.key())
    }
}
