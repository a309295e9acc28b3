//! An endorsed transaction, ready to be signed and ordered.

use std::time::Duration;

use bytes::Bytes;
use carecord_comm::{AWAIT_COMMIT, VALID_IN_BLOCK};
use carecord_proto::common::Envelope;
use carecord_proto::gateway::SubmitRequest;
use tonic::{Code, Status};

use crate::effect::Write;
use crate::error::is_broken;
use crate::span::Span;
use crate::{Commit, Error, Network};

/// How often a signed transaction is handed over while no orderer answers, and the pause between. A gateway asks all orderers for
/// some seconds each time.
const SUBMIT_TRIES: u32 = 6;
const SUBMIT_PAUSE: Duration = Duration::from_millis(100);

/// What the gateway prepared out of the endorsements of one proposal.
#[derive(Clone)]
pub struct Transaction {
    network: Network,
    tx_id: String,
    envelope: Envelope,
    result: Bytes,
    span: Span,
    /// Whether it changes more than the audit log.
    is_change: bool,
}

// === impl Transaction ===

impl Transaction {
    pub(crate) fn new(
        network: Network,
        tx_id: String,
        envelope: Envelope,
        span: Span,
        is_change: bool,
    ) -> Result<Self, Error> {
        let opened = carecord_proto::transaction::Opened::open_payload(&envelope.payload)
            .map_err(|_| Error::Answer("prepared transaction"))?;
        let result = opened.action.response.unwrap_or_default().payload;
        Ok(Self { network, tx_id, envelope, result, span, is_change })
    }

    /// The transaction's id.
    pub fn tx_id(&self) -> &str {
        &self.tx_id
    }

    /// What the chaincode returned; it counts only once the transaction is valid on the ledger.
    pub fn result(&self) -> &Bytes {
        &self.result
    }

    /// The signed transaction, for whoever hands it to an orderer without the gateway.
    pub fn signed(&self) -> Result<Envelope, Error> {
        let signature = self.network.gateway.sign(&self.envelope.payload)?;
        Ok(Envelope { payload: self.envelope.payload.clone(), signature })
    }

    /// Signs the transaction and hands it to the ordering service.
    pub async fn submit(self) -> Result<Commit, Error> {
        self.send(false).await
    }

    /// Submits the transaction and waits until it is valid. With a Carecord peer that usually takes one call instead of two.
    pub async fn commit(self) -> Result<Commit, Error> {
        let commit = self.send(true).await?;
        commit.wait_valid().await.map(|_| commit)
    }

    async fn send(self, awaits_commit: bool) -> Result<Commit, Error> {
        let gateway = &self.network.gateway;
        let signature = gateway.sign(&self.envelope.payload)?;
        let message = SubmitRequest {
            transaction_id: self.tx_id.clone(),
            channel_id: self.network.name.clone(),
            prepared_transaction: Some(Envelope { signature, ..self.envelope }),
        };
        let write = self.is_change.then(Write::to_ledger);
        let commit = Commit::expected(self.network.clone(), &self.tx_id, self.span, write);
        let awaits_commit = awaits_commit && self.network.followed.is_none();
        let mut tries = 1;
        loop {
            let sent =
                gateway.call(&message, gateway.deadlines.submit, |mut peer, mut it| async move {
                    if awaits_commit {
                        it.metadata_mut().insert(AWAIT_COMMIT, 1_u64.into());
                    }
                    peer.submit(it).await
                });
            match sent.await {
                Ok(answer) => {
                    let block = answer.metadata().get(VALID_IN_BLOCK);
                    return Ok(commit.valid_in(block.and_then(|it| it.to_str().ok()?.parse().ok())));
                }
                Err(status) if is_unheard(&status) && tries < SUBMIT_TRIES => tries += 1,
                Err(status) => return Err(Error::gateway("submit", status)),
            }
            tokio::time::sleep(SUBMIT_PAUSE).await;
        }
    }
}

/// Whether nobody said what became of a transaction. It may be ordered, so nothing but itself is handed over again: the ledger takes
/// an id once.
fn is_unheard(status: &Status) -> bool {
    status.code() == Code::Unavailable || is_broken(status)
}
