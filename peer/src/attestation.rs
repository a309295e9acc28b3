//! The gRPC service `carecord.attestation.Attestation`: this peer's signed word on a block or a transaction that it has committed.
//!
//! Place in the flow: a client that proves an entry of the audit trail asks peers of two organisations. The block's
//! signatures are the orderers', who do not say which transactions are valid: that is what peers attest.

mod transaction;

use std::sync::Arc;

use carecord_channel::{
    acl::{EVENT_BLOCK, PEER_PROPOSE},
    readers::{ReadPath, Reader},
};
use carecord_comm::attestation::attestation_server;
use carecord_proto::{
    block,
    carecord::{
        attestation::{AttestRequest, SignedStatement, Statement, TransactionRequest},
        privdata::{Header, SignedRequest},
    },
    hash::sha256,
};
use prost::Message;
use tonic::{Request, Response, Status};

use crate::handlers::Handlers;
use crate::{
    acl,
    channel::Channel,
    clock, homes,
    peer::Peer,
    privdata::{Asked, hear},
    readers,
};

/// Calls of the service at once.
pub(crate) const MAX_CALLS: usize = 64;
/// The largest request: an identity and an audit entry.
const MAX_REQUEST_BYTES: usize = 64 << 10;
/// The version of statements.
const VERSION: u32 = 1;

/// The service with its message limits.
pub(crate) fn server(handlers: Handlers) -> attestation_server::AttestationServer<Handlers> {
    attestation_server::AttestationServer::new(handlers)
        .max_decoding_message_size(MAX_REQUEST_BYTES)
}

#[tonic::async_trait]
impl attestation_server::Attestation for Handlers {
    async fn attest(
        &self,
        request: Request<SignedRequest>,
    ) -> Result<Response<SignedStatement>, Status> {
        let (asked, caller): (AttestRequest, _) = hear(&self.peer, request.get_ref(), None)?;
        acl::check_identity(&caller.channel.bundle(), EVENT_BLOCK, &caller.identity)
            .map_err(Status::permission_denied)?;
        readers::check(
            &self.peer,
            &caller.channel,
            caller.identity.serialized(),
            ReadPath::Headers,
        )
        .map_err(Status::permission_denied)?;
        let peer = Arc::clone(&self.peer);
        let made =
            tokio::task::spawn_blocking(move || attest(&peer, &caller.channel, asked.number));
        Ok(made.await.map_err(|error| Status::internal(error.to_string()))??.into())
    }

    async fn attest_transaction(
        &self,
        request: Request<SignedRequest>,
    ) -> Result<Response<SignedStatement>, Status> {
        let (asked, caller): (TransactionRequest, _) = hear(&self.peer, request.get_ref(), None)?;
        // A person who visits a home channel reads no blocks, but can prove an audit entry that they already have.
        let may_visit = homes::parent(&self.peer, caller.channel.id()).is_some()
            && Reader::of(&caller.identity).is_person()
            && !asked.entry.is_empty();
        let resource = if may_visit { PEER_PROPOSE } else { EVENT_BLOCK };
        acl::check_identity(&caller.channel.bundle(), resource, &caller.identity)
            .map_err(Status::permission_denied)?;
        let peer = Arc::clone(&self.peer);
        let made = tokio::task::spawn_blocking(move || transaction::attest(&peer, &caller, asked));
        Ok(made.await.map_err(failed)??.into())
    }
}

impl Asked for TransactionRequest {
    const CALL: &str = "AttestTransaction";
    const BOUND: bool = false;
    fn header(&mut self) -> Option<Header> {
        self.header.take()
    }
}

impl Asked for AttestRequest {
    const CALL: &str = "Attest";
    const BOUND: bool = false;
    fn header(&mut self) -> Option<Header> {
        self.header.take()
    }
}

fn attest(peer: &Peer, channel: &Channel, number: u64) -> Result<SignedStatement, Status> {
    let absent = || Status::not_found(format!("this peer has no block {number} to attest"));
    let committed = channel.block(number).map_err(failed)?.ok_or_else(absent)?;
    let header = committed.header.as_ref().ok_or_else(absent)?;
    let signer = peer.credentials().signer();
    let statement = Statement {
        version: VERSION,
        channel_id: channel.id().to_owned(),
        number,
        header_hash: block::header_hash(header).to_vec().into(),
        flags_hash: sha256(&[block::flags(&committed)]).to_vec().into(),
        commit_hash: block::commit_hash(&committed).unwrap_or_default(),
        identity: signer.serialized(),
        timestamp: clock::unix_s(),
    };
    sign(peer, statement.encode_to_vec())
}

fn sign(peer: &Peer, statement: Vec<u8>) -> Result<SignedStatement, Status> {
    let signature = peer.credentials().signer().sign(&statement).map_err(failed)?;
    Ok(SignedStatement { statement: statement.into(), signature: signature.into() })
}

fn failed(error: impl std::fmt::Display) -> Status {
    Status::internal(error.to_string())
}
