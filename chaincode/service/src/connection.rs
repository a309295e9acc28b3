//! The stream of one peer: registration, and the routing of messages to the calls in progress.

use std::{
    collections::HashMap,
    sync::{Arc, mpsc as threads},
};

use carecord_chaincode::Chaincode;
use carecord_comm::protos::chaincode_server;
use carecord_proto::protos::{ChaincodeId, ChaincodeMessage, chaincode_message::Type};
use parking_lot::Mutex;
use prost::Message;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Response, Status, Streaming};

use crate::call::{Call, ToPeer};

/// How many calls one peer may have in progress.
const MAX_CALLS_PER_PEER: usize = 2_500;

/// The gRPC service. Any number of peers can connect.
pub(crate) struct Service {
    pub(crate) chaincode: Arc<dyn Chaincode>,
    pub(crate) package_id: String,
}

/// Where the peer's answers go, by channel and transaction id.
type Calls = HashMap<(String, String), threads::SyncSender<ChaincodeMessage>>;

struct Connection {
    chaincode: Arc<dyn Chaincode>,
    to_peer: ToPeer,
    /// Calls hold it weakly, so they stop waiting for answers when the stream ends.
    calls: Arc<Mutex<Calls>>,
}

#[tonic::async_trait]
impl chaincode_server::Chaincode for Service {
    type ConnectStream = ReceiverStream<Result<ChaincodeMessage, Status>>;

    async fn connect(
        &self,
        request: Request<Streaming<ChaincodeMessage>>,
    ) -> Result<Response<Self::ConnectStream>, Status> {
        let (to_peer, outgoing) = mpsc::channel(MAX_CALLS_PER_PEER);
        let chaincode = Arc::clone(&self.chaincode);
        let connection = Connection { chaincode, to_peer, calls: Arc::default() };
        connection.send(registration(&self.package_id)).await;
        tokio::spawn(connection.listen(request.into_inner()));
        Ok(Response::new(ReceiverStream::new(outgoing)))
    }
}

fn registration(package_id: &str) -> ChaincodeMessage {
    let id = ChaincodeId { name: package_id.to_owned(), ..ChaincodeId::default() };
    let payload = id.encode_to_vec().into();
    ChaincodeMessage { r#type: Type::Register.into(), payload, ..ChaincodeMessage::default() }
}

impl Connection {
    async fn listen(self, mut incoming: Streaming<ChaincodeMessage>) {
        while let Ok(Some(message)) = incoming.message().await {
            match message.r#type() {
                Type::Init | Type::Transaction => {
                    if let Some(refusal) = self.start(message) {
                        self.send(refusal).await;
                    }
                }
                Type::Response | Type::Error => self.deliver(message),
                Type::Keepalive => self.send(message).await,
                _ => {}
            }
        }
    }

    /// Sending fails only when the stream has ended, which [`Self::listen`] notices.
    async fn send(&self, message: ChaincodeMessage) {
        let _ = self.to_peer.send(Ok(message)).await;
    }

    /// Starts a call, or returns the message that refuses it.
    fn start(&self, opening: ChaincodeMessage) -> Option<ChaincodeMessage> {
        let name = name_of(&opening);
        let (sender, answers) = threads::sync_channel(1);
        let call = Call { opening, to_peer: self.to_peer.clone(), answers };
        let mut calls = self.calls.lock();
        if calls.contains_key(&name) {
            return Some(call.message(Type::Error, "this transaction is already running"));
        }
        if calls.len() >= MAX_CALLS_PER_PEER {
            return Some(call.message(Type::Error, "too many calls (MAX_CALLS_PER_PEER)"));
        }
        calls.insert(name.clone(), sender);
        let (chaincode, running) = (Arc::clone(&self.chaincode), Arc::downgrade(&self.calls));
        tokio::task::spawn_blocking(move || {
            let last = crate::stub::execute(&*chaincode, &call);
            // The peer may repeat the transaction as soon as it has the result, so the name is freed first.
            if let Some(running) = running.upgrade() {
                running.lock().remove(&name);
            }
            let _ = call.to_peer.blocking_send(Ok(last));
        });
        None
    }

    fn deliver(&self, answer: ChaincodeMessage) {
        if let Some(call) = self.calls.lock().get(&name_of(&answer)) {
            let _ = call.try_send(answer);
        }
    }
}

fn name_of(message: &ChaincodeMessage) -> (String, String) {
    (message.channel_id.clone(), message.txid.clone())
}
