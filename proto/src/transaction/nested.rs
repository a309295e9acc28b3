//! A transaction's layers as nested messages. Fabric declares them as byte strings, which gives the same encoding but a copy per layer.

use bytes::Bytes;
use prost::Message;

use crate::common::Header;
use crate::protos::{ChaincodeAction, ChaincodeActionPayload};

/// `common.Payload`.
#[derive(Message)]
pub(super) struct Payload {
    #[prost(message, required, tag = "1")]
    pub(super) header: Header,
    #[prost(message, required, tag = "2")]
    pub(super) data: Transaction,
}

/// `protos.Transaction` with its one action.
#[derive(Message)]
pub(super) struct Transaction {
    #[prost(message, required, tag = "1")]
    pub(super) action: Action,
}

/// `protos.TransactionAction`.
#[derive(Message)]
pub(super) struct Action {
    #[prost(bytes = "bytes", tag = "1")]
    pub(super) header: Bytes,
    #[prost(message, required, tag = "2")]
    pub(super) payload: ChaincodeActionPayload,
}

/// `protos.ProposalResponsePayload`.
#[derive(Message)]
pub(super) struct ResponsePayload {
    #[prost(bytes = "bytes", tag = "1")]
    pub(super) proposal_hash: Bytes,
    #[prost(message, required, tag = "2")]
    pub(super) extension: ChaincodeAction,
}
