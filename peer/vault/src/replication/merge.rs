//! Merging a replica's key shares, deletions and ciphertexts.

use std::time::Duration;

use carecord_health::access;
use carecord_health::ids::{Id, Kid};
use carecord_proto::carecord::vault::{MergeHeader, ReplicatedRow, SignedRequest, Wrap};
use futures::TryStreamExt;
use prost::Message;
use rocksdb::WriteBatch;
use tonic::Status;

use super::rows::{Lane, Table};
use super::versions::version_of;
use crate::caller::Verified;
use crate::claims::Claim;
use crate::copies::Kept;
use crate::limits::{BATCH_KEYS, COPYING_AT_A_TIME, REPLICA_KEYS_WAIT};
use crate::missing::{Reason, Wanted};
use crate::once::{Moment, horizon};
use crate::recovery::spares::{spare_of, with_spare};
use crate::requests::{id, kid};
use crate::service::Inner;
use crate::wraps::{ALL, Mark, Which};
use crate::{Error, Neighbour, VaultService, stale};

const BAD_ROW: Error = Error::Malformed("a replicated row");
const HEIGHT_POLL: Duration = Duration::from_millis(2);
/// For so long a new share may be ahead of the block with its grant.
const AHEAD_MICROS: u64 = 60_000_000;

impl VaultService {
    pub(super) async fn merge_request(&self, signed: SignedRequest) -> Result<(), Status> {
        let (header, sender) = self.blocking(move |inner| inner.verify_replica(&signed)).await?;
        let MergeHeader { channel_id, rows, height, .. } = header;
        self.reach_height(&channel_id, height).await?;
        let (mut keys, mut contents) = (Vec::new(), Vec::new());
        for row in rows {
            let (table, _) = Table::of(&row.key).filter(|it| it.1 == channel_id).ok_or(BAD_ROW)?;
            match table.lane() {
                Lane::Keys => keys.push((table, row)),
                Lane::Contents => contents.push(row),
            }
        }
        if !keys.is_empty() {
            self.blocking(move |inner| inner.merge_keys(&channel_id, &keys)).await?;
        }
        futures::stream::iter(contents.into_iter().map(Ok))
            .try_for_each_concurrent(COPYING_AT_A_TIME, |row| self.merge_content(&sender, row))
            .await
    }

    async fn merge_content(&self, sender: &Neighbour, row: ReplicatedRow) -> Result<(), Status> {
        let Some(wanted) = self.blocking(move |inner| inner.wanted(&row)).await? else {
            return Ok(());
        };
        let cid = wanted.kept.cid.clone();
        match self.fetch_from(std::slice::from_ref(sender), wanted).await {
            // One damaged file must not hold up all later ones. The next scan offers it again.
            Err(unsupplied) if unsupplied.is_lost => {
                tracing::warn!(%cid, "the replica has no intact copy to send");
                Ok(())
            }
            fetched => fetched.map_err(|unsupplied| Status::unavailable(unsupplied.reason)),
        }
    }

    /// On an older ledger than the sender's, the sweep would take the shares of a renewed grant for those of a revoked one.
    pub(crate) async fn reach_height(&self, channel: &str, height: u64) -> Result<(), Status> {
        let reached = async {
            while self.0.ledger.height(channel) < height {
                tokio::time::sleep(HEIGHT_POLL).await;
            }
        };
        let reached = tokio::time::timeout(REPLICA_KEYS_WAIT, reached).await;
        reached.map_err(|_| Status::unavailable("its ledger is still catching up"))
    }
}

impl Inner {
    /// Accepts only a peer of this organisation that the channel's configuration lists.
    fn verify_replica(&self, signed: &SignedRequest) -> Result<(MergeHeader, Neighbour), Error> {
        let Verified::<MergeHeader> { header, msp_id, is_peer, .. } = self.verify(signed)?;
        let is_sender = |it: &Neighbour| it.msp_id == msp_id && it.name() == header.sender;
        let sender = self.replicas_on(&header.channel_id).into_iter().find(is_sender);
        let sender = sender.filter(|_| is_peer).ok_or(Error::Denied)?;
        if header.rows.len() > BATCH_KEYS {
            return Err(Error::TooManyWraps);
        }
        self.store.note_replica(&sender)?;
        Ok((header, sender))
    }

    /// The ciphertext that a replica's row names, if this vault lacks its row or its bytes.
    fn wanted(&self, row: &ReplicatedRow) -> Result<Option<Wanted>, Error> {
        let ReplicatedRow { key, value } = row;
        let claim = Claim::parse(key, value);
        let kept = claim.as_ref().map(Kept::of).or_else(|| Kept::parse(key, value));
        let kept = kept.ok_or(BAD_ROW)?;
        let has_row = self.store.has(key)? || self.store.has(&kept.key())?;
        if has_row && self.contents.has(kept.cid.as_str())? {
            return Ok(None);
        }
        let is_expired = |claim: &Claim| self.is_past(&claim.channel, claim.at, self.now());
        let is_gone = self.is_content_erased(&kept)
            || self.places(&kept).is_some_and(|places| !places.is_here && !places.is_home)
            || claim.as_ref().is_some_and(is_expired);
        Ok((!is_gone).then_some(Wanted { kept, reason: Reason::Replicated(claim) }))
    }

    fn merge_keys(&self, channel: &str, rows: &[(Table, ReplicatedRow)]) -> Result<(), Error> {
        let (writing, mut records) = (self.store.writing(), Vec::new());
        // Tombstones are written first, so that the shares are compared with them.
        for deletions in [true, false] {
            let mut batch = WriteBatch::default();
            for (table, row) in rows.iter().filter(|it| (it.0 == Table::Tombstones) == deletions) {
                match table {
                    Table::Tombstones => records.push(self.merge_tombstone(row, &mut batch)?),
                    Table::DeleteRequests => self.merge_delete_request(row, &mut batch)?,
                    Table::PendingNotes => self.merge_note(&row.key, &row.value, &mut batch)?,
                    _ => self.merge_wrap(row, &mut batch)?,
                }
            }
            if !batch.is_empty() {
                self.store.write(batch)?;
            }
        }
        drop(writing);
        if records.is_empty() { Ok(()) } else { self.store.compact_records(channel, &records) }
    }

    /// Returns the tombstone's record.
    fn merge_tombstone(&self, row: &ReplicatedRow, batch: &mut WriteBatch) -> Result<Id, Error> {
        let parts = Vec::from_iter(row.key.split('/'));
        let [_, channel, record, recipient, data_key] = parts[..] else { return Err(BAD_ROW) };
        let (record, deleted) = (id(record.to_owned())?, version_of(&row.value));
        if self.store.version_at(&row.key)? >= Some(deleted) {
            return Ok(record);
        }
        let recipient = (recipient != ALL).then(|| kid(recipient.to_owned())).transpose()?;
        let data_key = (data_key != ALL).then(|| id(data_key.to_owned())).transpose()?;
        let which = Which { recipient: recipient.as_ref(), data_key: data_key.as_ref() };
        batch.put(&row.key, &row.value);
        for (key, version) in self.store.covered((channel, &record), which)? {
            if version <= deleted {
                batch.delete(key);
                self.store.note_deleted(channel, &record, batch);
            }
        }
        Ok(record)
    }

    /// With this row, the vault refuses requests that were signed before the deletion.
    fn merge_delete_request(
        &self,
        row: &ReplicatedRow,
        batch: &mut WriteBatch,
    ) -> Result<(), Error> {
        let theirs = Moment::from_bytes(&row.value).filter(|it| it.seconds >= horizon(self.now()));
        if theirs > self.store.db.get(&row.key)?.and_then(|own| Moment::from_bytes(&own)) {
            batch.put(&row.key, &row.value);
        }
        Ok(())
    }

    fn merge_wrap(&self, row: &ReplicatedRow, batch: &mut WriteBatch) -> Result<(), Error> {
        let (channel, record, data_key, recipient) = stale::parse(&row.key).ok_or(BAD_ROW)?;
        let own = self.store.db.get(&row.key)?;
        if own.as_ref().is_some_and(|own| rank(own) >= rank(&row.value)) {
            return Ok(());
        }
        let deleted = self.store.deleted_at((channel, &record), &data_key, &recipient)?;
        if deleted < Some(version_of(&row.value))
            && !self.is_obsolete((channel, &record), &recipient, &row.value)?
        {
            // A replica that has recovered the same share from another organisation has no spare share with it yet.
            let same = own.filter(|own| Wrap::decode(own.as_slice()) == Wrap::decode(&*row.value));
            let spare = spare_of(&row.value).or_else(|| spare_of(&same?));
            batch.put(&row.key, with_spare(&row.value, spare.clone()));
            if spare.is_some() {
                self.agenda.add_short(channel, &record);
            }
        }
        Ok(())
    }

    /// Whether the sweep has dropped this share, or would. It leaves no tombstone.
    fn is_obsolete(
        &self,
        (channel, record): (&str, &Id),
        recipient: &Kid,
        value: &[u8],
    ) -> Result<bool, Error> {
        if self.store.now_micros().saturating_sub(version_of(value)) < AHEAD_MICROS {
            return Ok(self.is_erased(channel, record));
        }
        let (state, own) = (self.ranged(channel), self.organisation()?);
        let reader = Wrap::decode(value).ok().and_then(|wrap| Id::new(wrap.recipient_id));
        Ok(reader
            .is_none_or(|it| access::is_stale(&state, record, (&it, recipient), &own, self.now())))
    }
}

/// Of two rows for one share, the owner's wins, then the newer one.
fn rank(value: &[u8]) -> (bool, u64, &[u8]) {
    (Mark::decode(value).is_ok_and(|mark| mark.by_owner), version_of(value), value)
}
