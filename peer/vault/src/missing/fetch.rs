//! Downloads a ciphertext from the first vault that has an intact copy.

use carecord_comm::Presence;
use carecord_comm::vault::vault_client::VaultClient;
use carecord_proto::carecord::vault::{GetHeader, SignedRequest};
use tokio::time::timeout;
use tonic::Status;

use super::{Reason, Wanted};
use crate::contents::Incoming;
use crate::copies::Kept;
use crate::copying::{lacks, nonce};
use crate::limits::TRANSFER_PAUSE_MAX;
use crate::service::Inner;
use crate::{Error, Neighbour, VaultService};

/// Why a ciphertext was not fetched.
pub(crate) struct Unsupplied {
    /// What each vault said.
    pub(crate) reason: String,
    /// Whether every vault that was asked has answered that it has no intact copy.
    pub(crate) is_lost: bool,
}

impl VaultService {
    /// Asks every vault of the channel if need be, also those that need not have a copy.
    pub(crate) async fn fetch(&self, kept: &Kept, reason: Reason) -> Result<(), Unsupplied> {
        let sources = self.0.sources_of(kept);
        self.fetch_from(&sources, Wanted { kept: kept.clone(), reason }).await
    }

    /// Succeeds when this vault has the ciphertext, or no longer wants it.
    pub(crate) async fn fetch_from(
        &self,
        sources: &[Neighbour],
        wanted: Wanted,
    ) -> Result<(), Unsupplied> {
        let _turn = self.0.missing.transfers.take(wanted.kept.cid.clone()).await;
        let asked = wanted.clone();
        match self.blocking(move |inner| inner.admit_own_copy(&asked)).await {
            Ok(true) => return Ok(()),
            Ok(false) => {}
            Err(status) => {
                return Err(Unsupplied { reason: status.message().to_owned(), is_lost: false });
            }
        }
        let mut reasons = vec!["no intact copy could be fetched".to_owned()];
        let mut is_lost = true;
        for source in sources {
            let Err(status) = self.transfer(source, wanted.clone()).await else { return Ok(()) };
            is_lost &= lacks(&status);
            reasons.push(format!("{}: {}", source.address, status.message()));
        }
        Err(Unsupplied { reason: reasons.join("; "), is_lost })
    }

    async fn transfer(&self, source: &Neighbour, wanted: Wanted) -> Result<(), Status> {
        let download = self.note_silence(source, self.download(source, &wanted)).await;
        let incoming = download.ok_or_else(|| Status::unavailable("no answer"))??;
        self.blocking(move |inner| {
            inner.admit(&wanted, Some(incoming.finish()?))?;
            inner.settle(&wanted.kept.cid)
        })
        .await
    }

    async fn download(&self, source: &Neighbour, wanted: &Wanted) -> Result<Incoming, Status> {
        let signed = self.0.get_request(source, wanted)?;
        let kept = wanted.kept.clone();
        let begun = self.blocking(move |inner| {
            inner.check_disk(kept.size)?;
            inner.contents.begin(kept.cid.as_str(), kept.size)
        });
        let mut incoming = begun.await?;
        let mut parts = VaultClient::new(source.connection.clone()).get(signed).await?.into_inner();
        loop {
            let next = timeout(TRANSFER_PAUSE_MAX, parts.message()).await;
            let Some(part) = next.map_err(|_| Error::Stalled)?? else { return Ok(incoming) };
            let write = move |_: &Inner| incoming.write(&part.chunk).map(|()| incoming);
            incoming = self.blocking(write).await?;
        }
    }
}

impl Inner {
    /// This organisation's other vaults, then those that keep a copy, then the rest. Those that have fallen silent come last.
    fn sources_of(&self, kept: &Kept) -> Vec<Neighbour> {
        let mut sources = self.replicas_on(&kept.channel);
        sources.extend(self.places(kept).into_iter().flat_map(|places| places.others));
        for other in self.neighbours(&kept.channel) {
            let is_listed = sources.iter().any(|source| source.address == other.address);
            if !is_listed && other.msp_id != self.ledger.signer().msp_id() {
                sources.push(other);
            }
        }
        let silent = self.silent.lock();
        sources.sort_by_key(|source| silent.get(&source.address).is_some_and(Presence::is_silent));
        sources
    }

    /// Returns whether the bytes are here already, for example as an upload or from a transfer that has just ended.
    fn admit_own_copy(&self, wanted: &Wanted) -> Result<bool, Error> {
        let Wanted { kept, reason } = wanted;
        let is_usable = match reason {
            Reason::Damaged => false,
            // The old vaults delete their copies once this one has confirmed, so a copy from another channel is read first.
            Reason::Moved { .. } if !self.store.has(&kept.key())? => self.holds(&kept.cid),
            _ => self.contents.has(kept.cid.as_str())?,
        };
        if is_usable {
            self.admit(wanted, None)?;
            self.settle(&kept.cid)?;
        }
        Ok(is_usable)
    }

    fn get_request(&self, source: &Neighbour, wanted: &Wanted) -> Result<SignedRequest, Error> {
        let channel = match &wanted.reason {
            Reason::Moved { main } => main,
            _ => &wanted.kept.channel,
        };
        let (timestamp, nanos) = self.store.moment();
        self.sign(&GetHeader {
            channel_id: channel.clone(),
            identity: self.ledger.signer().serialized(),
            cid: wanted.kept.cid.to_string(),
            timestamp,
            vault: source.name(),
            nonce: nonce()?,
            nanos,
            call: "Get".to_owned(),
            ..GetHeader::default()
        })
    }
}
