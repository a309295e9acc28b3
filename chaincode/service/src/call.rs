//! The messages of one call. It sends one request at a time and waits for the answer.

use std::{sync::mpsc as threads, time::Duration};

use bytes::Bytes;
use carecord_chaincode::StubError;
use carecord_proto::protos::{ChaincodeMessage, chaincode_message::Type};
use prost::Message;
use tokio::sync::mpsc;
use tonic::Status;

/// How long a request waits. A peer that gives up on a call, by default after 30 seconds, may never answer.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(300);

pub(crate) type ToPeer = mpsc::Sender<Result<ChaincodeMessage, Status>>;

pub(crate) struct Call {
    /// The INIT or TRANSACTION message.
    pub(crate) opening: ChaincodeMessage,
    pub(crate) to_peer: ToPeer,
    pub(crate) answers: threads::Receiver<ChaincodeMessage>,
}

impl Call {
    pub(crate) fn message(&self, kind: Type, payload: impl Into<Bytes>) -> ChaincodeMessage {
        ChaincodeMessage {
            r#type: kind.into(),
            payload: payload.into(),
            txid: self.opening.txid.clone(),
            channel_id: self.opening.channel_id.clone(),
            ..ChaincodeMessage::default()
        }
    }

    /// Sends a request, and returns the payload of the answer.
    pub(crate) fn ask(&self, kind: Type, request: &impl Message) -> Result<Bytes, StubError> {
        let unanswered = || StubError::Peer("the peer did not answer".to_owned());
        let request = self.message(kind, request.encode_to_vec());
        self.to_peer.blocking_send(Ok(request)).map_err(|_| unanswered())?;
        payload_of(self.answers.recv_timeout(ANSWER_TIMEOUT).map_err(|_| unanswered())?)
    }
}

/// The payload of a message, or the text of an ERROR.
pub(crate) fn payload_of(message: ChaincodeMessage) -> Result<Bytes, StubError> {
    match message.r#type() {
        Type::Error => Err(StubError::Peer(String::from_utf8_lossy(&message.payload).into_owned())),
        _ => Ok(message.payload),
    }
}

pub(crate) fn decode<M: Message + Default>(bytes: Bytes) -> Result<M, StubError> {
    M::decode(bytes)
        .map_err(|error| StubError::Peer(format!("the peer's message is malformed: {error}")))
}
