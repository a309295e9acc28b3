//! A chaincode service that asks the peer for what its caller tells it to, in the messages of Fabric's shims.

use std::sync::{Arc, Mutex};

use bytes::Bytes;
use carecord_comm::protos::chaincode_server::{Chaincode, ChaincodeServer};
use carecord_comm::{Server, ServerHandle, ServerTls};
use carecord_proto::protos::{
    ChaincodeEvent, ChaincodeId, ChaincodeInput, ChaincodeMessage, Response,
    chaincode_message::Type,
};
use prost::Message;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::service::Routes;
use tonic::{Request, Status, Streaming};

/// The service.
#[derive(Clone, Default)]
pub(crate) struct Puppet {
    /// What it registers as.
    pub(crate) id: Arc<Mutex<String>>,
    /// What the peer answered when it asked after its call was over.
    pub(crate) told_late: Arc<Mutex<String>>,
}

/// The stream, seen from the chaincode.
struct Talk {
    puppet: Puppet,
    incoming: Streaming<ChaincodeMessage>,
    out: mpsc::Sender<Result<ChaincodeMessage, Status>>,
}

impl Puppet {
    pub(crate) async fn serve(&self, address: &str, tls: Option<ServerTls>) -> ServerHandle {
        let routes = Routes::new(ChaincodeServer::new(self.clone()));
        let server = Server { tls, ..Server::default() };
        server.bind(address, routes).await.expect("a free port")
    }
}

#[tonic::async_trait]
impl Chaincode for Puppet {
    type ConnectStream = ReceiverStream<Result<ChaincodeMessage, Status>>;

    async fn connect(
        &self,
        request: Request<Streaming<ChaincodeMessage>>,
    ) -> Result<tonic::Response<Self::ConnectStream>, Status> {
        let (out, answers) = mpsc::channel(16);
        let mut talk = Talk { puppet: self.clone(), incoming: request.into_inner(), out };
        let id = ChaincodeId { name: self.id.lock().unwrap().clone(), ..ChaincodeId::default() };
        tokio::spawn(async move {
            talk.say(Type::Register, id.encode_to_vec(), &ChaincodeMessage::default()).await;
            while let Some(message) = talk.hear().await {
                let called = matches!(message.r#type(), Type::Transaction | Type::Init);
                if called && !talk.act(&message).await {
                    return;
                }
            }
        });
        Ok(ReceiverStream::new(answers).into())
    }
}

impl Talk {
    async fn hear(&mut self) -> Option<ChaincodeMessage> {
        self.incoming.message().await.ok().flatten()
    }

    async fn say(&self, kind: Type, payload: impl Into<Bytes>, call: &ChaincodeMessage) {
        let (txid, channel_id) = (call.txid.clone(), call.channel_id.clone());
        let payload = payload.into();
        let message = ChaincodeMessage {
            r#type: kind.into(),
            payload,
            txid,
            channel_id,
            ..Default::default()
        };
        let _ = self.out.send(Ok(message)).await;
    }

    /// Plays one call; false if the chaincode is to go.
    async fn act(&mut self, call: &ChaincodeMessage) -> bool {
        let input = ChaincodeInput::decode(call.payload.clone()).expect("as agreed");
        let (how, rest) = input.args.split_first().expect("a function");
        match &how[..] {
            b"ask" => self.ask(call, rest).await,
            b"fail" => self.say(Type::Error, &b"it broke"[..], call).await,
            b"event" => self.tell(call).await,
            b"hurry" => self.hurry(call, &rest[0]).await,
            b"ask late" => self.ask_late(call).await,
            b"stay silent" => {}
            b"go" => return false,
            other => panic!("the puppet cannot {other:?}"),
        }
        true
    }

    /// Asks for each pair of kind and payload in turn; the answer is what the peer answered last.
    async fn ask(&mut self, call: &ChaincodeMessage, pairs: &[Bytes]) {
        let mut response = Response { status: 200, ..Response::default() };
        for pair in pairs.as_chunks::<2>().0 {
            let kind = Type::from_str_name(std::str::from_utf8(&pair[0]).unwrap()).unwrap();
            self.say(kind, pair[1].clone(), call).await;
            let answer = self.hear().await.expect("an answer");
            assert_eq!((&answer.txid, &answer.channel_id), (&call.txid, &call.channel_id));
            if answer.r#type() == Type::Error {
                let message = String::from_utf8_lossy(&answer.payload).into_owned();
                response = Response { status: 500, message, ..Response::default() };
                break;
            }
            response.payload = answer.payload;
        }
        self.say(Type::Completed, response.encode_to_vec(), call).await;
    }

    /// Writes a key and ends without waiting for the answer.
    async fn hurry(&self, call: &ChaincodeMessage, put: &Bytes) {
        self.say(Type::PutState, put.clone(), call).await;
        let response = Response { status: 200, ..Response::default() };
        self.say(Type::Completed, response.encode_to_vec(), call).await;
    }

    /// Asks for a key when the peer has given up the call.
    async fn ask_late(&mut self, call: &ChaincodeMessage) {
        tokio::time::sleep(std::time::Duration::from_millis(1_300)).await;
        self.say(Type::GetState, Bytes::new(), call).await;
        let answer = self.hear().await.expect("an answer");
        *self.puppet.told_late.lock().unwrap() =
            String::from_utf8_lossy(&answer.payload).into_owned();
    }

    /// Ends with an event.
    async fn tell(&self, call: &ChaincodeMessage) {
        let event = ChaincodeEvent {
            event_name: "told".to_owned(),
            payload: Bytes::from_static(b"all"),
            ..ChaincodeEvent::default()
        };
        let response = Response { status: 200, ..Response::default() };
        let message = ChaincodeMessage {
            r#type: Type::Completed.into(),
            payload: response.encode_to_vec().into(),
            chaincode_event: Some(event),
            ..call.clone()
        };
        let _ = self.out.send(Ok(message)).await;
    }
}
