//! Merging a replica's ciphertexts: its rows name them, and this vault downloads the missing ones.

use carecord_comm::vault::vault_client::VaultClient;
use carecord_proto::carecord::vault::{GetHeader, ReplicatedRow, SignedRequest};
use futures::TryStreamExt;
use rocksdb::WriteBatch;
use tokio::time::timeout;
use tonic::Status;

use super::merge::BAD_ROW;
use crate::claims::Claim;
use crate::contents::Incoming;
use crate::copies::Kept;
use crate::copying::{lacks, moment, nonce};
use crate::limits::{COPYING_AT_A_TIME, TRANSFER_PAUSE_MAX};
use crate::service::{Inner, now};
use crate::{Error, Neighbour, Store, VaultService};

/// A ciphertext whose row or bytes this vault lacks.
struct Wanted {
    kept: Kept,
    /// Who uploaded it, while no committed record names it.
    claim: Option<Claim>,
    has_bytes: bool,
}

impl VaultService {
    pub(crate) async fn merge_contents(
        &self,
        sender: &Neighbour,
        rows: Vec<ReplicatedRow>,
    ) -> Result<(), Status> {
        let rows = futures::stream::iter(rows.into_iter().map(Ok));
        rows.try_for_each_concurrent(COPYING_AT_A_TIME, |row| self.merge_content(sender, row)).await
    }

    async fn merge_content(&self, sender: &Neighbour, row: ReplicatedRow) -> Result<(), Status> {
        let Some(wanted) = self.blocking(move |inner| inner.wanted(&row)).await? else {
            return Ok(());
        };
        let mut incoming = None;
        if !wanted.has_bytes {
            match self.download(sender, wanted.kept.clone()).await {
                // One damaged file must not hold up all later ones. The next scan offers it again.
                Err(status) if lacks(&status) => {
                    tracing::warn!(cid = %wanted.kept.cid, "the replica has no intact copy to send");
                    return Ok(());
                }
                downloaded => incoming = Some(downloaded?),
            }
        }
        self.blocking(move |inner| inner.adopt(&wanted, incoming)).await
    }

    pub(crate) async fn download(&self, from: &Neighbour, kept: Kept) -> Result<Incoming, Status> {
        let signed = self.0.get_request(from, &kept)?;
        let begun = self.blocking(move |inner| {
            inner.check_disk(kept.size)?;
            inner.contents.begin(kept.cid.as_str(), kept.size)
        });
        let mut incoming = begun.await?;
        let mut parts = VaultClient::new(from.connection.clone()).get(signed).await?.into_inner();
        loop {
            let next = timeout(TRANSFER_PAUSE_MAX, parts.message()).await;
            let Some(part) = next.map_err(|_| Error::Stalled)?? else { return Ok(incoming) };
            let write = move |_: &Inner| incoming.write(&part.chunk).map(|()| incoming);
            incoming = self.blocking(write).await?;
        }
    }
}

impl Inner {
    fn wanted(
        &self,
        ReplicatedRow { key, value }: &ReplicatedRow,
    ) -> Result<Option<Wanted>, Error> {
        let claim = Claim::parse(key, value);
        let kept = claim.as_ref().map(Kept::of).or_else(|| Kept::parse(key, value));
        let kept = kept.ok_or(BAD_ROW)?;
        let has_bytes = self.contents.has(kept.cid.as_str())?;
        if has_bytes && (self.store.has(key)? || self.store.has(&kept.key())?) {
            return Ok(None);
        }
        let is_gone = self.is_content_erased(&kept)
            || self.places(&kept).is_some_and(|it| !it.is_here && !it.is_home)
            || claim.as_ref().is_some_and(|it| self.is_past(&it.channel, it.at, now()));
        Ok((!is_gone).then_some(Wanted { kept, claim, has_bytes }))
    }

    fn adopt(&self, wanted: &Wanted, incoming: Option<Incoming>) -> Result<(), Error> {
        let Wanted { kept, claim, .. } = wanted;
        let whole = incoming.map(Incoming::finish).transpose()?;
        if self.is_content_erased(kept) {
            return Ok(());
        }
        let place = || whole.map_or(Ok(()), |whole| whole.place());
        if let Some(claim) = claim {
            self.store.keep(claim, || false, place)?;
        } else {
            place()?;
            let mut batch = WriteBatch::default();
            Store::note_kept(kept, &mut batch);
            self.store.write(batch)?;
        }
        self.settle(&kept.cid)
    }

    fn get_request(&self, from: &Neighbour, kept: &Kept) -> Result<SignedRequest, Error> {
        let (timestamp, nanos) = moment();
        self.sign(&GetHeader {
            channel_id: kept.channel.clone(),
            identity: self.ledger.signer().serialized(),
            cid: kept.cid.to_string(),
            timestamp,
            vault: from.name(),
            nonce: nonce()?,
            nanos,
            call: "Get".to_owned(),
            ..GetHeader::default()
        })
    }
}
