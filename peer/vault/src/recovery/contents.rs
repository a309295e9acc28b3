//! Fetches the ciphertexts that this vault should have, and lacks.

use carecord_health::homes::versions;
use carecord_health::ids::Id;
use carecord_health::model::Version;
use carecord_proto::carecord::vault::ReplicatedRow;
use futures::StreamExt;
use tonic::Status;

use super::reconcile::Report;
use crate::copies::Kept;
use crate::copying::unless_silent;
use crate::limits::COPYING_AT_A_TIME;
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
        let absent = self.blocking(move |inner| {
            let all = records.iter().map(|it| inner.absent_contents(&name, it));
            Ok(all.collect::<Result<Vec<_>, _>>()?.concat())
        });
        let mut fetching = futures::stream::iter(absent.await?)
            .map(|kept| async move { (self.fetch_content(&kept).await, kept) })
            .buffer_unordered(COPYING_AT_A_TIME);
        let mut unsupplied = Vec::new();
        while let Some((is_fetched, kept)) = fetching.next().await {
            report.has_progressed |= is_fetched;
            if !is_fetched {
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
