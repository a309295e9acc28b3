//! Streams of chaincode events and of blocks, with the place to go on from.

use carecord_comm::protos::deliver_client::DeliverClient;
use carecord_comm::{MAX_MESSAGE_BYTES, streams};
use carecord_proto::common::Envelope;
use carecord_proto::envelope::SeekHeader;
use carecord_proto::gateway::{ChaincodeEventsRequest, SignedChaincodeEventsRequest};
use carecord_proto::orderer::{
    SeekInfo, SeekNewest, SeekNextCommit, SeekPosition, SeekSpecified, seek_position,
};
use carecord_proto::protos::{ChaincodeEvent, DeliverResponse};
use futures::{Stream, TryStreamExt};
use prost::Message;
use tonic::transport::Channel;

use crate::gateway::client;
use crate::{Error, Network};

/// Where a stream of events begins.
#[derive(Clone, Debug, Default)]
pub struct From {
    /// The first block to look at; none: the next one to be committed.
    pub block: Option<u64>,
    /// Skips everything up to and including this transaction, if the ledger has it.
    pub after_transaction: Option<String>,
}

/// Where a stream of blocks begins.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Start {
    /// At this one.
    Block(u64),
    /// At the last one that is committed.
    Newest,
    /// At the next one to be committed.
    Next,
}

/// The events of one block, in the order of their transactions.
#[derive(Clone, Debug)]
pub struct BlockEvents {
    /// The block's number.
    pub block: u64,
    /// Its events.
    pub events: Vec<ChaincodeEvent>,
}

pub(crate) async fn chaincode_events(
    network: &Network,
    chaincode: &str,
    from: From,
) -> Result<impl Stream<Item = Result<BlockEvents, Error>> + use<>, Error> {
    let gateway = &network.gateway;
    let message = ChaincodeEventsRequest {
        channel_id: network.name.clone(),
        chaincode_id: chaincode.to_owned(),
        identity: gateway.signer.serialized(),
        start_position: Some(Start::at(from.block).position()),
        after_transaction_id: from.after_transaction.unwrap_or_default(),
    }
    .encode_to_vec();
    let signature = gateway.sign(&message)?;
    let signed = SignedChaincodeEventsRequest { request: message.into(), signature };
    let failed = |status| Error::gateway("chaincode events", status);
    let signed = &signed;
    let open = |peer| async move { client(peer).chaincode_events(signed.clone()).await };
    let stream = gateway.lines.ask(open).await.map_err(failed)?.into_inner();
    Ok(stream
        .map_ok(|answer| BlockEvents { block: answer.block_number, events: answer.events })
        .map_err(failed))
}

/// Blocks from `start` on.
pub(crate) async fn blocks(
    network: &Network,
    start: Start,
) -> Result<impl Stream<Item = Result<DeliverResponse, Error>> + use<>, Error> {
    let seek = &seek(network, start)?;
    let open = |peer| {
        streams::open(seek.clone(), |requests| async move { deliver(peer).deliver(requests).await })
    };
    let stream = network.gateway.lines.ask(open).await.map_err(failed)?;
    Ok(stream.map_err(failed))
}

/// Ids and codes of the transactions of each block from `start` on.
pub(crate) async fn filtered_blocks(
    network: &Network,
    start: Start,
) -> Result<impl Stream<Item = Result<DeliverResponse, Error>> + use<>, Error> {
    let seek = &seek(network, start)?;
    let open = |peer| {
        streams::open(seek.clone(), |requests| async move {
            deliver(peer).deliver_filtered(requests).await
        })
    };
    let stream = network.gateway.lines.ask(open).await.map_err(failed)?;
    Ok(stream.map_err(failed))
}

fn failed(status: tonic::Status) -> Error {
    Error::gateway("deliver", status)
}

fn deliver(peer: Channel) -> DeliverClient<Channel> {
    DeliverClient::new(peer).max_decoding_message_size(MAX_MESSAGE_BYTES)
}

/// The signed request for blocks without end.
fn seek(network: &Network, start: Start) -> Result<Envelope, Error> {
    let header = SeekHeader {
        channel_id: network.name.clone(),
        creator: network.gateway.signer.serialized(),
        timestamp: crate::proposal::now(),
        ..SeekHeader::default()
    };
    let seek = SeekInfo {
        start: Some(start.position()),
        stop: Some(Start::Block(u64::MAX).position()),
        ..SeekInfo::default()
    };
    let payload = carecord_proto::envelope::seek_payload(header, &seek);
    let signature = network.gateway.sign(&payload)?;
    Ok(Envelope { payload, signature })
}

// === impl Start ===

impl Start {
    /// A block, or the next one to be committed.
    pub(crate) fn at(block: Option<u64>) -> Self {
        block.map_or(Self::Next, Self::Block)
    }

    fn position(self) -> SeekPosition {
        let position = match self {
            Self::Block(number) => seek_position::Type::Specified(SeekSpecified { number }),
            Self::Newest => seek_position::Type::Newest(SeekNewest {}),
            Self::Next => seek_position::Type::NextCommit(SeekNextCommit {}),
        };
        SeekPosition { r#type: Some(position) }
    }
}
