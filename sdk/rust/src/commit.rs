//! The last step: what became of a submitted transaction.

use std::sync::Arc;
use std::time::Duration;

use carecord_proto::gateway::{CommitStatusRequest, SignedCommitStatusRequest};
use carecord_proto::protos::TxValidationCode;
use prost::Message;

use crate::effect::Write;
use crate::followed::Told;
use crate::span::Span;
use crate::{Error, Network};

const STEP: &str = "commit status";
/// How long a stream of blocks is waited for where another peer could be asked: its own may be silent.
const STREAM_PATIENCE: Duration = Duration::from_secs(1);

/// A submitted transaction whose place on the ledger is awaited.
#[derive(Clone)]
pub struct Commit {
    network: Network,
    tx_id: String,
    told: Option<Told>,
    /// Its block, if the answer to `Submit` already said that it is valid.
    valid_in: Option<u64>,
    span: Span,
    /// Settled when the status is known.
    write: Option<Arc<Write>>,
}

/// Where a transaction came to lie, and with which code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Status {
    /// VALID, or why not.
    pub code: TxValidationCode,
    /// The block that holds it.
    pub block: u64,
    /// Why it is not VALID, in words, if the peer said: the key and the faster transaction, or the missing endorsement.
    pub cause: Option<String>,
}

// === impl Commit ===

impl Commit {
    /// Awaits a transaction that somebody submitted, known by its id.
    pub fn new(network: Network, tx_id: &str) -> Self {
        Self {
            network,
            tx_id: tx_id.to_owned(),
            told: None,
            valid_in: None,
            span: Span::default(),
            write: None,
        }
    }

    /// Awaits a transaction that is about to be submitted.
    pub(crate) fn expected(
        network: Network,
        tx_id: &str,
        span: Span,
        write: Option<Write>,
    ) -> Self {
        let told = network.followed.as_ref().and_then(|blocks| blocks.expect(tx_id));
        Self { told, span, write: write.map(Arc::new), ..Self::new(network, tx_id) }
    }

    pub(crate) fn valid_in(self, block: Option<u64>) -> Self {
        Self { valid_in: block, ..self }
    }

    /// The transaction's id.
    pub fn tx_id(&self) -> &str {
        &self.tx_id
    }

    /// Waits until the gateway's peer has committed the transaction, valid or not.
    pub async fn status(&self) -> Result<Status, Error> {
        let status = self.learn().await?;
        let is_valid = status.code == TxValidationCode::Valid;
        self.span.note_valid(is_valid);
        if let Some(write) = &self.write {
            if is_valid && !write.is_settled() {
                crate::tx_log::append(&self.tx_id);
            }
            write.settle(is_valid);
        }
        Ok(status)
    }

    async fn learn(&self) -> Result<Status, Error> {
        if let Some(block) = self.valid_in {
            return Ok(Status { code: TxValidationCode::Valid, block, cause: None });
        }
        let Network { gateway, followed, .. } = &self.network;
        // The word of another peer is not enough: the next call has to see the transaction.
        if followed.as_ref().is_some_and(|stream| stream.line == gateway.lines.current())
            && let Some(told) = self.told.clone()
        {
            let is_only = !gateway.lines.are_several();
            let patience = if is_only { gateway.deadlines.commit_status } else { STREAM_PATIENCE };
            match tokio::time::timeout(patience, told).await {
                Ok(Ok(status)) if status.code == TxValidationCode::Valid => return Ok(status),
                Err(_) if is_only => {
                    let late = "the transaction is not committed yet";
                    return Err(Error::gateway(STEP, tonic::Status::deadline_exceeded(late)));
                }
                // Only the gateway says why one is not valid; and the stream may have ended.
                _ => {}
            }
        }
        self.ask().await
    }

    async fn ask(&self) -> Result<Status, Error> {
        let gateway = &self.network.gateway;
        let message = CommitStatusRequest {
            transaction_id: self.tx_id.clone(),
            channel_id: self.network.name.clone(),
            identity: gateway.signer.serialized(),
        }
        .encode_to_vec();
        let signature = gateway.sign(&message)?;
        let signed = SignedCommitStatusRequest { request: message.into(), signature };
        let answer = gateway
            .call(&signed, gateway.deadlines.commit_status, |mut peer, it| async move {
                peer.commit_status(it).await
            })
            .await
            .map_err(|status| Error::gateway(STEP, status))?;
        let cause = carecord_comm::cause(&answer);
        let answer = answer.into_inner();
        Ok(Status { code: answer.result(), block: answer.block_number, cause })
    }

    /// Like [`Commit::status`]; a code other than VALID is an error.
    pub async fn wait_valid(&self) -> Result<Status, Error> {
        let status = self.status().await?;
        match status.code {
            TxValidationCode::Valid => Ok(status),
            _ => Err(status.into_error(self.tx_id.clone())),
        }
    }
}

// === impl Status ===

impl Status {
    /// The error that a code other than VALID means to the caller of transaction `tx_id`.
    pub fn into_error(self, tx_id: String) -> Error {
        let Self { code, block, cause } = self;
        Error::Commit { tx_id, code, block, cause }
    }
}
