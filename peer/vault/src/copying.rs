//! One copy at another organisation's vault: proven by a random block, sent again where it is lost.

use std::collections::HashMap;
use std::sync::{Arc, Weak};
use std::time::SystemTime;

use carecord_comm::Presence;
use carecord_comm::vault::vault_client::VaultClient;
use carecord_health::ids::ContentId;
use carecord_proto::carecord::vault::{
    ProveHeader, PutHeader, PutRequest, SignedRequest, put_request,
};
use carecord_proto::vault_name;
use parking_lot::Mutex;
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

/// One lock for each content and vault to which a copy is being made.
#[derive(Default)]
pub(crate) struct Copying(Mutex<HashMap<(ContentId, String), Weak<Turn>>>);

type Turn = tokio::sync::Mutex<()>;

impl Copying {
    fn turn(&self, kept: &Kept, to: &Neighbour) -> Arc<Turn> {
        let mut turns = self.0.lock();
        turns.retain(|_, turn| turn.strong_count() > 0);
        let known = turns.entry((kept.cid.clone(), to.address.clone())).or_default();
        let turn = known.upgrade().unwrap_or_default();
        *known = Arc::downgrade(&turn);
        turn
    }
}

// === impl VaultService ===

impl VaultService {
    /// Has a vault prove its copy, and sends it one if it has none, or a damaged one.
    pub(crate) async fn copy_at(&self, neighbour: &Neighbour, kept: &Kept) -> Result<Copy, Error> {
        self.copy(neighbour, kept, false).await
    }

    /// Like [`Self::copy_at`] for a new upload. A small one is sent without asking first, which saves a round trip.
    pub(crate) async fn copy_new(&self, neighbour: &Neighbour, kept: &Kept) -> Result<Copy, Error> {
        self.copy(neighbour, kept, kept.size <= UNASKED_COPY_BYTES).await
    }

    async fn copy(
        &self,
        neighbour: &Neighbour,
        kept: &Kept,
        is_unasked: bool,
    ) -> Result<Copy, Error> {
        if self.0.silent.lock().get(&neighbour.address).is_some_and(Presence::is_silent) {
            return Ok(Copy::Unreachable);
        }
        // The second of two callers finds the first one's copy, instead of sending another.
        let turn = self.0.copying.turn(kept, neighbour);
        let _turn = turn.lock().await;
        let inner = Arc::clone(&self.0);
        let cid = kept.cid.clone();
        let stored = tokio::task::spawn_blocking(move || inner.contents.stored(cid.as_str()));
        let stored = stored.await.map_err(|_| Error::Malformed("reading ended early"))??;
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
    async fn note_silence<T>(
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
    ) -> Result<Copy, Error> {
        let header = self.0.put_request(neighbour, kept)?;
        let (sender, parts) = mpsc::channel(CHUNKS_WAITING);
        let request = |part| PutRequest { part: Some(part) };
        let _ = sender.try_send(request(put_request::Part::Header(header)));
        let reading = tokio::task::spawn_blocking(move || {
            for chunk in stored.all()? {
                let part = request(put_request::Part::Chunk(chunk?.into()));
                if sender.blocking_send(part).is_err() {
                    break; // the other vault has said what it had to say
                }
            }
            Ok::<(), Error>(())
        });
        let mut client = VaultClient::new(neighbour.connection.clone());
        let answer = client.put(ReceiverStream::new(parts)).await;
        reading.await.map_err(|_| Error::Malformed("reading ended early"))??;
        match answer {
            Ok(_) => Ok(Copy::Sent),
            Err(status) if status.message().starts_with("CR-VLT-024") => Ok(Copy::Proven),
            Err(status) => {
                tracing::info!(at = neighbour.address, reason = status.message(), "copy not taken");
                Ok(Copy::Unreachable)
            }
        }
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
        let (timestamp, nanos) = moment();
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
        let (timestamp, nanos) = moment();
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

pub(crate) fn moment() -> (i64, u32) {
    let since = SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap_or_default();
    (i64::try_from(since.as_secs()).unwrap_or(i64::MAX), since.subsec_nanos())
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
