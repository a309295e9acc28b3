//! The vault of one organisation: store and fetch ciphertexts, store, release and delete wraps.

mod after;
mod cards;
mod chart;
mod custody;
mod failover;
mod keys;
mod large;
mod losses;
mod moves;
mod proof;
mod recover;
mod verify;

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use carecord_msp::Signer;
use carecord_proto::carecord::vault::{
    DeleteWrapsHeader, DeleteWrapsResponse, GetHeader, GetResponse, PutHeader, PutRequest,
    PutWrapsHeader, ReleaseWrapHeader, SignedRequest, Wrap, put_request,
};
use carecord_proto::{content, vault_name};
use prost::Message;
use tonic::Code;
use tonic::transport::Channel;

use crate::effect::Write;
use crate::lines::Lines;
use crate::{Effect, Error, operation};
use failover::Download;

pub use chart::RECORDS_PER_REQUEST;
pub(crate) use chart::{CONTENT_BYTES_PER_ANSWER, CONTENTS_PER_REQUEST};
pub(crate) use failover::{FAILOVERS_MAX, no_steady_replica};
pub(crate) use keys::PENDING_WRAPS_MAX;
pub use large::Sent;
pub use proof::Shown;

/// Bytes of one piece of a ciphertext on the wire.
const CHUNK_BYTES: usize = 256 << 10;

/// Wraps that a vault takes in one request.
const WRAPS_PER_REQUEST: usize = 1_000;
/// Bytes of a request's nonce.
const NONCE_BYTES: usize = 16;
/// A vault's answer when it has no place for a transfer.
const BUSY: &str = "CR-VLT-014";

/// What a vault answers before it has changed anything.
const REFUSALS: [Code; 6] = [
    Code::InvalidArgument,
    Code::PermissionDenied,
    Code::Unauthenticated,
    Code::ResourceExhausted,
    Code::FailedPrecondition,
    Code::Unimplemented,
];

/// How often a transfer is tried when the vault is busy, and the first pause between two tries.
const BUSY_TRIES: u32 = 6;
const BUSY_PAUSE: Duration = Duration::from_millis(50);

/// A peer as a person reaches it.
#[derive(Clone, Debug)]
pub struct PeerAt {
    /// The connection.
    pub channel: Channel,
    /// The address by which its vault is known, `host:port`. It comes from where the connection's address comes from,
    /// never from the peer itself: a vault that could choose its name could have requests signed for another one.
    pub address: String,
}

/// A vault as one person uses it; cheap to clone.
#[derive(Clone)]
pub struct Vault {
    /// To its replicas.
    lines: Arc<Lines>,
    /// The name of the vault that requests are signed for.
    name: String,
    channel_id: String,
    signer: Arc<dyn Signer>,
    /// The id of a transaction that the vault's peer must have, or empty.
    after: String,
}

/// The version of a record that names, or will name, a content.
#[derive(Clone, Copy, Debug)]
pub struct NamedBy<'a> {
    /// The record.
    pub record_id: &'a str,
    /// Its version, from 1.
    pub version: u64,
}

/// Completes a request's header. Every header names its channel, vault and call, and has a new time and nonce, so that a signed
/// request cannot be replayed. The generated header types share these fields but no trait.
macro_rules! header {
    ($vault:expr, $call:literal, $header:ident { $($fields:tt)* }) => {{
        let now = $crate::proposal::now();
        $header {
            channel_id: $vault.channel_id.clone(),
            identity: $vault.signer.serialized(),
            vault: $vault.name.clone(),
            call: $call.to_owned(),
            timestamp: now.seconds,
            nanos: u32::try_from(now.nanos).unwrap_or_default(),
            nonce: $crate::vault::nonce()?,
            $($fields)*
        }
    }};
}
use header;

// === impl Vault ===

impl Vault {
    /// The vault of organisation `msp_id` at this peer, for records of the ledger channel `channel_id`.
    pub fn new(peer: &PeerAt, msp_id: &str, channel_id: &str, signer: Arc<dyn Signer>) -> Self {
        let lines = Arc::new(Lines::to(peer.channel.clone()));
        let name = vault_name(msp_id, &peer.address);
        Self { lines, name, channel_id: channel_id.to_owned(), signer, after: String::new() }
    }

    /// Stores a ciphertext that a version of a record will name, and answers its content id.
    ///
    /// The vault removes it after a time (a day, unless its operator says otherwise) if that version is not committed.
    pub async fn put(&self, sealed: &[u8], named_by: NamedBy<'_>) -> Result<String, Error> {
        let cid = content::id(sealed);
        let chunks = sealed.chunks(CHUNK_BYTES).map(Bytes::copy_from_slice);
        let chunks: Vec<_> = chunks.map(put_request::Part::Chunk).collect();
        let put = || async {
            let header = self.put_header(&cid, sealed.len() as u64, named_by)?;
            let parts = std::iter::once(header).chain(chunks.iter().cloned());
            let parts: Vec<_> = parts.map(|part| PutRequest { part: Some(part) }).collect();
            Ok(self
                .ask(parts, |mut at, it| async move { at.put(it.map(tokio_stream::iter)).await })
                .await)
        };
        patiently(put).await?;
        Ok(cid)
    }

    fn put_header(
        &self,
        cid: &str,
        size: u64,
        named_by: NamedBy<'_>,
    ) -> Result<put_request::Part, Error> {
        let header = header!(
            self,
            "Put",
            PutHeader {
                cid: cid.to_owned(),
                size,
                record_id: named_by.record_id.to_owned(),
                version: named_by.version
            }
        );
        Ok(put_request::Part::Header(self.sign(&header)?))
    }

    /// Fetches a ciphertext and checks that it has its content id.
    pub async fn get(&self, cid: &str) -> Result<Vec<u8>, Error> {
        let mut stream = Download::begin(self, cid, 0, 0).await?;
        let mut sealed = Vec::new();
        while let Some(part) = stream.next().await? {
            sealed.extend_from_slice(&part.chunk);
        }
        if content::id(&sealed) != cid {
            return Err(Error::Untrusted("the vault sent bytes with another content id"));
        }
        Ok(sealed)
    }

    /// A stream of `length` bytes from `offset`, or of all to the end if `length` is 0.
    async fn part(
        &self,
        cid: &str,
        offset: u64,
        length: u64,
    ) -> Result<tonic::Streaming<GetResponse>, Error> {
        let get = || async {
            let header = header!(self, "Get", GetHeader { cid: cid.to_owned(), offset, length });
            Ok(self.ask(self.sign(&header)?, |mut at, it| async move { at.get(it).await }).await)
        };
        Ok(patiently(get).await?.into_inner())
    }

    /// Stores wraps of a committed record's data key, or this vault's shares of them; each names the person whose registered
    /// key it is for. `referral` is the id of the referral under which the caller passes the key on, or empty.
    pub async fn put_wraps(
        &self,
        record_id: &str,
        wraps: Vec<Wrap>,
        referral: &str,
    ) -> Result<(), Error> {
        operation(async {
            for wraps in wraps.chunks(WRAPS_PER_REQUEST) {
                self.put_some_wraps(record_id, wraps.to_vec(), referral).await?;
            }
            Ok(())
        })
        .await
    }

    async fn put_some_wraps(
        &self,
        record_id: &str,
        wraps: Vec<Wrap>,
        referral: &str,
    ) -> Result<(), Error> {
        let header = header!(
            self,
            "PutWraps",
            PutWrapsHeader {
                record_id: record_id.to_owned(),
                wraps,
                referral_id: referral.to_owned()
            }
        );
        let signed = self.sign(&header)?;
        let sent = self.ask(signed, |mut at, it| async move { at.put_wraps(it).await });
        written(async { sent.await.map_err(failed) }).await?;
        Ok(())
    }

    /// Asks for the wrap of a record to one's own key, against one's committed `records:Open`.
    pub async fn release_wrap(
        &self,
        record_id: &str,
        recipient_kid: &str,
        tx_id: &str,
    ) -> Result<Wrap, Error> {
        let header = header!(
            self,
            "ReleaseWrap",
            ReleaseWrapHeader {
                record_id: record_id.to_owned(),
                recipient_kid: recipient_kid.to_owned(),
                transaction_id: tx_id.to_owned()
            }
        );
        let signed = self.sign(&header)?;
        let sent = self.ask(signed, |mut at, it| async move { at.release_wrap(it).await });
        let answer = sent.await.map_err(failed)?;
        answer.into_inner().wrap.ok_or(Error::Answer("release without wrap"))
    }

    /// Deletes the wraps of a record to one reader, or to all; answers how many there were.
    pub async fn delete_wraps(
        &self,
        record_id: &str,
        recipient_kid: Option<&str>,
    ) -> Result<u32, Error> {
        Ok(self.delete(record_id, recipient_kid, None).await?.deleted)
    }

    /// The same, and the vault's signed receipt, which verifies offline.
    pub async fn delete_wraps_with_receipt(
        &self,
        record_id: &str,
        recipient_kid: Option<&str>,
    ) -> Result<DeleteWrapsResponse, Error> {
        self.delete(record_id, recipient_kid, None).await
    }

    /// Deletes all wraps of one version of a record, known by its data key; answers how many there were.
    pub async fn delete_version_wraps(
        &self,
        record_id: &str,
        data_key_id: &str,
    ) -> Result<u32, Error> {
        Ok(self.delete(record_id, None, Some(data_key_id)).await?.deleted)
    }

    async fn delete(
        &self,
        record_id: &str,
        recipient_kid: Option<&str>,
        data_key_id: Option<&str>,
    ) -> Result<DeleteWrapsResponse, Error> {
        let header = header!(
            self,
            "DeleteWraps",
            DeleteWrapsHeader {
                record_id: record_id.to_owned(),
                recipient_kid: recipient_kid.unwrap_or_default().to_owned(),
                data_key_id: data_key_id.unwrap_or_default().to_owned()
            }
        );
        let signed = self.sign(&header)?;
        let sent = self.ask(signed, |mut at, it| async move { at.delete_wraps(it).await });
        let delete = async { sent.await.map_err(failed) };
        Ok(written(delete).await?.into_inner())
    }

    fn sign(&self, header: &impl Message) -> Result<SignedRequest, Error> {
        let request = header.encode_to_vec();
        let signature = self.signer.sign(&request)?.into();
        Ok(SignedRequest { request: request.into(), signature })
    }
}

/// Repeats a transfer that the vault had no place for, a few times and later each time; signed anew, since a signature
/// serves once.
async fn patiently<T, F: Future<Output = Result<Result<T, tonic::Status>, Error>>>(
    call: impl Fn() -> F,
) -> Result<T, Error> {
    let mut pause = BUSY_PAUSE;
    for _ in 1..BUSY_TRIES {
        match call().await? {
            Err(status) if status.message().starts_with(BUSY) => {
                tokio::time::sleep(pause).await;
                pause *= 2;
            }
            answer => return answer.map_err(failed),
        }
    }
    call().await?.map_err(failed)
}

/// Sends a request that changes what a vault stores, and notes its effect.
async fn written<T>(request: impl Future<Output = Result<T, Error>>) -> Result<T, Error> {
    let write = Write::to_vault();
    let answer = Box::pin(request).await;
    match &answer {
        Ok(_) => write.settle(true),
        Err(Error::Gateway { status, .. }) if !REFUSALS.contains(&status.code()) => {
            return answer.map_err(|error| error.with_effect(Effect::Unknown, false));
        }
        Err(_) => write.settle(false),
    }
    answer
}

fn failed(status: tonic::Status) -> Error {
    Error::gateway("vault", status)
}

fn nonce() -> Result<Bytes, Error> {
    let mut nonce = vec![0; NONCE_BYTES];
    getrandom::fill(&mut nonce).map_err(|_| Error::NoRandomness)?;
    Ok(nonce.into())
}
