//! Asks peers for their signed statements about one transaction; this needs no access to its block.

use bytes::Bytes;
use carecord_comm::attestation::attestation_client::AttestationClient;
use carecord_proto::carecord::attestation::{
    SignedStatement, TransactionRequest, TransactionStatement,
};
use carecord_proto::carecord::privdata::{Header, SignedRequest};
use prost::Message;
use tonic::Status;
use tonic::transport::Channel;

use crate::{Error, Network};

/// The step that errors name.
pub(crate) const STEP: &str = "attest";

impl Network {
    /// The number of the block that holds a transaction, and its position there, counted from 0.
    ///
    /// Patients and staff get an answer only for transactions that they signed.
    pub async fn locate(&self, tx_id: &str) -> Result<(u64, u64), Error> {
        let request = &request(self, tx_id, Bytes::new())?;
        let signed = self.gateway.lines.ask(|peer| attest(peer, request.clone())).await;
        let signed = signed.map_err(|status| Error::gateway(STEP, status))?;
        let statement = TransactionStatement::decode(signed.statement)
            .map_err(|_| Error::Answer("a statement about a transaction"))?;
        Ok((statement.number, statement.position))
    }
}

/// The signed request for a statement about a transaction, and about `entry` unless that is empty.
pub(crate) fn request(
    network: &Network,
    tx_id: &str,
    entry: Bytes,
) -> Result<SignedRequest, Error> {
    let header = Header {
        call: "AttestTransaction".to_owned(),
        channel_id: network.name.clone(),
        identity: network.gateway.signer.serialized(),
        timestamp: crate::proposal::now().seconds,
        ..Header::default()
    };
    let request =
        TransactionRequest { header: Some(header), transaction_id: tx_id.to_owned(), entry };
    let request = request.encode_to_vec();
    let signature = network.gateway.sign(&request)?;
    Ok(SignedRequest { request: request.into(), signature })
}

pub(crate) async fn attest(
    peer: Channel,
    request: SignedRequest,
) -> Result<SignedStatement, Status> {
    Ok(AttestationClient::new(peer).attest_transaction(request).await?.into_inner())
}
