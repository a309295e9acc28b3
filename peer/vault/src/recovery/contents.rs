//! Fetches the ciphertexts that this vault should have, and lacks or cannot read.

use std::collections::BTreeSet;

use carecord_health::homes::versions;
use carecord_health::ids::{ContentId, Id};
use carecord_health::model::Version;
use carecord_proto::carecord::vault::ReplicatedRow;
use futures::StreamExt;
use tonic::Status;

use super::reconcile::Report;
use crate::copies::Kept;
use crate::copying::unless_silent;
use crate::limits::COPYING_AT_A_TIME;
use crate::losses::Part;
use crate::service::Inner;
use crate::{Error, VaultService};

/// A ciphertext that this vault should have, and cannot read.
enum Unreadable {
    Absent(Kept),
    Damaged(Kept),
}

/// What the other vaults did about it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Supply {
    Fetched,
    NotNow,
    /// Every vault has answered that it has no intact copy.
    Lost,
}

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
            .map(|wanted| async move { (self.supply(&wanted, holders_answer).await, wanted) })
            .buffer_unordered(COPYING_AT_A_TIME);
        let mut unsupplied = Vec::new();
        while let Some((supply, wanted)) = fetching.next().await {
            if supply == Supply::Fetched {
                report.has_progressed = true;
                continue;
            }
            // Damage that may be repairable has its own metric, and its own repetition.
            let is_short = supply == Supply::Lost || matches!(wanted, Unreadable::Absent(_));
            let (Unreadable::Absent(kept) | Unreadable::Damaged(kept)) = wanted;
            let part = Part::content(&kept);
            let is_acknowledged = report.acknowledged.contains_key(&part);
            if is_acknowledged || supply == Supply::Lost {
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

    async fn supply(&self, wanted: &Unreadable, holders_answer: bool) -> Supply {
        let (Unreadable::Absent(kept) | Unreadable::Damaged(kept)) = wanted;
        let is_absent = matches!(wanted, Unreadable::Absent(_));
        if is_absent && self.fetch_content(kept).await {
            return Supply::Fetched;
        }
        if !holders_answer {
            return Supply::NotNow;
        }
        // A repair asks every vault of the channel, also those that need not have a copy.
        match self.repair(kept).await {
            Ok(()) if !is_absent => {
                self.0.note_damage(&kept.cid, false);
                Supply::Fetched
            }
            Err(unrepaired) if unrepaired.is_lost => Supply::Lost,
            _ => Supply::NotNow,
        }
    }

    /// Asks the other vaults in the order in which they keep the ciphertext. Returns whether this vault has it now.
    pub(crate) async fn fetch_content(&self, kept: &Kept) -> bool {
        let mut sources = self.0.places(kept).map(|it| it.others).unwrap_or_default();
        sources.append(&mut self.0.replicas_on(&kept.channel));
        for source in &sources {
            let row =
                ReplicatedRow { key: kept.key(), value: kept.size.to_be_bytes().to_vec().into() };
            if let Err(status) = unless_silent(source, self.merge_contents(source, vec![row])).await
            {
                tracing::debug!(
                    at = source.address,
                    reason = status.message(),
                    "no ciphertext fetched"
                );
            } else if self.has_content(kept).await {
                return true;
            }
        }
        false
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
    ) -> Result<Vec<Unreadable>, Error> {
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
                    unreadable.push(Unreadable::Damaged(kept));
                }
            }
        }
        unreadable.extend(absent.into_iter().map(Unreadable::Absent));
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
