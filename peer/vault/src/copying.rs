//! One copy at another organisation's vault: proven by a random block, sent again where it is lost.

use carecord_comm::Presence;
use carecord_comm::vault::vault_client::VaultClient;
use carecord_health::ids::ContentId;
use carecord_proto::carecord::vault::{
    ProveHeader, PutHeader, PutRequest, SignedRequest, put_request,
};
use carecord_proto::vault_name;
use prost::Message;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Code, Status};

use crate::contents::Stored;
use crate::copies::Kept;
use crate::limits::{ANSWER_PATIENCE, CHUNKS_WAITING, NONCE_BYTES, UNASKED_COPY_BYTES};
use crate::proofs::shows;
use crate::service::Inner;
use crate::{Error, Neighbour, VaultService};

/// What became of a copy at another vault.
pub(crate) enum Copy {
    Proven,
    Sent,
    Unreachable,
}

// === impl VaultService ===

impl VaultService {
    /// Has a vault prove its copy, and sends it one if it has none, or a damaged one.
    pub(crate) async fn copy_at(&self, neighbour: &Neighbour, kept: &Kept) -> Result<Copy, Status> {
        self.copy(neighbour, kept, false).await
    }

    /// Like [`Self::copy_at`] for a new upload. A small one is sent without asking first, which saves a round trip.
    pub(crate) async fn copy_new(
        &self,
        neighbour: &Neighbour,
        kept: &Kept,
    ) -> Result<Copy, Status> {
        self.copy(neighbour, kept, kept.size <= UNASKED_COPY_BYTES).await
    }

    async fn copy(
        &self,
        neighbour: &Neighbour,
        kept: &Kept,
        is_unasked: bool,
    ) -> Result<Copy, Status> {
        if self.0.silent.lock().get(&neighbour.address).is_some_and(Presence::is_silent) {
            return Ok(Copy::Unreachable);
        }
        // The second of two callers finds the first one's copy, instead of sending another.
        let _turn = self.0.copying.take((kept.cid.clone(), neighbour.address.clone())).await;
        let cid = kept.cid.clone();
        let stored = self.blocking(move |inner| inner.contents.stored(cid.as_str())).await?;
        if is_unasked {
            let sent = self.note_silence(neighbour, self.send_copy(neighbour, kept, stored));
            return sent.await.unwrap_or(Ok(Copy::Unreachable));
        }
        let blocks = stored.tree().blocks();
        let block = random()? % blocks.max(1);
        let asked = self.0.prove_request(neighbour, kept, block)?;
        let mut client = VaultClient::new(neighbour.connection.clone());
        let answer = tokio::time::timeout(ANSWER_PATIENCE, client.prove(asked));
        let Some(answer) = self.note_silence(neighbour, answer).await else {
            return Ok(Copy::Unreachable);
        };
        match answer {
            Ok(Ok(answer)) if shows(answer.get_ref(), block, stored.tree()) => Ok(Copy::Proven),
            Ok(Ok(_)) => self.send_copy(neighbour, kept, stored).await,
            Ok(Err(status)) if lacks(&status) => self.send_copy(neighbour, kept, stored).await,
            Ok(Err(status)) => {
                tracing::debug!(at = neighbour.address, reason = status.message(), "not asked");
                Ok(Copy::Unreachable)
            }
            Err(_) => Ok(Copy::Unreachable),
        }
    }

    /// The answer to a call. A neighbour that stops responding is left out of further copies until it is back.
    pub(crate) async fn note_silence<T>(
        &self,
        neighbour: &Neighbour,
        call: impl Future<Output = T>,
    ) -> Option<T> {
        let presence = Presence::new(neighbour.connection.clone());
        let answer = presence.unless_silent(Box::pin(call)).await;
        if answer.is_none() {
            self.0.silent.lock().insert(neighbour.address.clone(), presence);
        }
        answer
    }

    async fn send_copy(
        &self,
        neighbour: &Neighbour,
        kept: &Kept,
        stored: Stored,
    ) -> Result<Copy, Status> {
        let header = self.0.put_request(neighbour, kept)?;
        let (sender, parts) = mpsc::channel(CHUNKS_WAITING);
        let _ = sender.try_send(PutRequest { part: Some(put_request::Part::Header(header)) });
        let mut client = VaultClient::new(neighbour.connection.clone());
        let (answer, read) =
            tokio::join!(client.put(ReceiverStream::new(parts)), self.read_into(sender, stored));
        read?;
        match answer {
            Ok(_) => Ok(Copy::Sent),
            Err(status) if status.message().starts_with("CR-VLT-024") => Ok(Copy::Proven),
            Err(status) => {
                tracing::info!(at = neighbour.address, reason = status.message(), "copy not taken");
                Ok(Copy::Unreachable)
            }
        }
    }

    /// Ends early if the other vault has answered already.
    async fn read_into(
        &self,
        parts: mpsc::Sender<PutRequest>,
        stored: Stored,
    ) -> Result<(), Status> {
        let mut left = stored.tree().size;
        let mut chunks = self.blocking(move |_| stored.all()).await?;
        while left > 0 {
            let read = self.blocking(move |_| Ok((chunks.next().ok_or(Error::Damaged)??, chunks)));
            let (chunk, rest) = read.await?;
            chunks = rest;
            left = left.saturating_sub(chunk.len() as u64);
            let part = Some(put_request::Part::Chunk(chunk.into()));
            if parts.send(PutRequest { part }).await.is_err() {
                break;
            }
        }
        Ok(())
    }
}

/// A call to another vault, which fails if that stops answering.
pub(crate) async fn unless_silent<T>(
    vault: &Neighbour,
    call: impl Future<Output = Result<T, Status>>,
) -> Result<T, Status> {
    let answer = Presence::new(vault.connection.clone()).unless_silent(Box::pin(call)).await;
    answer.unwrap_or_else(|| Err(Status::unavailable("no answer")))
}

/// Whether the answer says that there is no good copy.
pub(crate) fn lacks(status: &Status) -> bool {
    matches!(status.code(), Code::NotFound | Code::DataLoss | Code::OutOfRange)
}

// === impl Inner ===

impl Inner {
    fn prove_request(
        &self,
        to: &Neighbour,
        kept: &Kept,
        block: u64,
    ) -> Result<SignedRequest, Error> {
        let (timestamp, nanos) = self.store.moment();
        self.sign(&ProveHeader {
            channel_id: kept.channel.clone(),
            identity: self.ledger.signer().serialized(),
            cid: kept.cid.to_string(),
            timestamp,
            block,
            vault: vault_name(&to.msp_id, &to.address),
            nonce: nonce()?,
            nanos,
            call: "Prove".to_owned(),
        })
    }

    fn put_request(&self, to: &Neighbour, kept: &Kept) -> Result<SignedRequest, Error> {
        let (timestamp, nanos) = self.store.moment();
        self.sign(&PutHeader {
            channel_id: kept.channel.clone(),
            identity: self.ledger.signer().serialized(),
            cid: kept.cid.to_string(),
            size: kept.size,
            timestamp,
            record_id: kept.record.to_string(),
            version: kept.version,
            vault: vault_name(&to.msp_id, &to.address),
            nonce: nonce()?,
            nanos,
            call: "Put".to_owned(),
        })
    }

    pub(crate) fn sign(&self, header: &impl Message) -> Result<SignedRequest, Error> {
        let request = header.encode_to_vec();
        let signature = self.ledger.signer().sign(&request)?.into();
        Ok(SignedRequest { request: request.into(), signature })
    }

    /// Whether this vault has a content, and every byte of it is what it was.
    pub(crate) fn holds(&self, cid: &ContentId) -> bool {
        let stored = self.contents.stored(cid.as_str());
        let chunks = stored.and_then(|stored| stored.all());
        chunks.is_ok_and(|mut chunks| chunks.all(|chunk| chunk.is_ok()))
    }
}

pub(crate) fn nonce() -> Result<bytes::Bytes, Error> {
    let mut nonce = vec![0; NONCE_BYTES];
    getrandom::fill(&mut nonce).map_err(|_| Error::Malformed("no randomness"))?;
    Ok(nonce.into())
}

pub(crate) fn random() -> Result<u64, Error> {
    let mut bytes = [0; 8];
    getrandom::fill(&mut bytes).map_err(|_| Error::Malformed("no randomness"))?;
    Ok(u64::from_be_bytes(bytes))
}
