//! The stream between the peer and one chaincode service, which its calls share.

use std::{collections::HashMap, sync::Arc, time::Instant};

use carecord_comm::{Endpoint, MAX_MESSAGE_BYTES, dial, protos::chaincode_client::ChaincodeClient};
use carecord_proto::protos::{ChaincodeId, ChaincodeMessage, chaincode_message::Type};
use parking_lot::Mutex;
use prost::Message;
use tokio::{
    sync::mpsc,
    time::{timeout, timeout_at},
};
use tokio_stream::wrappers::ReceiverStream;
use tonic::Streaming;

use crate::config::MAX_SERVICE_CALLS;

/// Fabric's words for the end of a stream; gateways ask another peer when they read them.
const STREAM_TERMINATED: &str = "chaincode stream terminated";

const TIMED_OUT: &str = "timeout expired while executing transaction";

/// An open stream to a chaincode that has said who it is.
pub(super) struct Line {
    to_chaincode: mpsc::Sender<ChaincodeMessage>,
    calls: Arc<Calls>,
}

/// Channel and transaction: the name of a call in both directions.
type Name = (String, String);

/// Who waits for messages of the chaincode; nobody any more when the stream has ended.
struct Calls(Mutex<Option<HashMap<Name, mpsc::Sender<ChaincodeMessage>>>>);

/// Ends all calls when nobody listens any more.
struct Ending(Arc<Calls>);

/// One call, which ends with this value: what the chaincode still says of it is dropped.
pub(super) struct Call<'a> {
    line: &'a Line,
    name: Name,
    heard: mpsc::Receiver<ChaincodeMessage>,
}

// === impl Line ===

impl Line {
    /// Dials, and waits for the chaincode to register itself as `package`.
    pub(super) async fn open(endpoint: &Endpoint, package: &str) -> Result<Self, String> {
        let channel = dial(endpoint).map_err(|error| error.to_string())?;
        let (to_chaincode, outgoing) = mpsc::channel(MAX_SERVICE_CALLS);
        let mut client = ChaincodeClient::new(channel).max_decoding_message_size(MAX_MESSAGE_BYTES);
        let connected = client.connect(ReceiverStream::new(outgoing)).await;
        let incoming = connected.map_err(|status| reason(&status))?.into_inner();
        Self::register(incoming, to_chaincode, package).await
    }

    /// Waits for the chaincode to register itself as `package`, on a stream that either side has opened.
    pub(super) async fn register(
        mut incoming: Streaming<ChaincodeMessage>,
        to_chaincode: mpsc::Sender<ChaincodeMessage>,
        package: &str,
    ) -> Result<Self, String> {
        let first = incoming.message().await.map_err(|status| reason(&status))?;
        check_registration(first, package)?;
        let ready = (Type::Ready, super::requests::ready_parameters());
        for (kind, payload) in [(Type::Registered, bytes::Bytes::new()), ready] {
            let message = ChaincodeMessage { r#type: kind.into(), payload, ..Default::default() };
            to_chaincode.send(message).await.map_err(|_| STREAM_TERMINATED)?;
        }
        let calls = Arc::new(Calls(Mutex::new(Some(HashMap::new()))));
        let refuse = to_chaincode.downgrade();
        tokio::spawn(listen(incoming, Ending(Arc::clone(&calls)), refuse, package.to_owned()));
        Ok(Self { to_chaincode, calls })
    }

    pub(super) fn is_open(&self) -> bool {
        self.calls.0.lock().is_some()
    }

    /// Begins a call. As with Fabric's peers a chaincode has one call of a transaction at a time.
    pub(super) fn begin(&self, channel: &str, tx_id: &str) -> Result<Call<'_>, String> {
        let name = (channel.to_owned(), tx_id.to_owned());
        // A chaincode asks for one thing at a time, and may end without waiting for the answer.
        let (sender, heard) = mpsc::channel(2);
        let mut calls = self.calls.0.lock();
        let calls = calls.as_mut().ok_or(STREAM_TERMINATED)?;
        if calls.contains_key(&name) {
            return Err(format!("error sending: txid: {tx_id}({channel}) exists"));
        }
        calls.insert(name.clone(), sender);
        Ok(Call { line: self, name, heard })
    }
}

/// The first message of a chaincode names the package that it is of.
fn check_registration(first: Option<ChaincodeMessage>, package: &str) -> Result<(), String> {
    let first = first.ok_or("the chaincode closed the stream before it registered")?;
    if first.r#type() != Type::Register {
        return Err(format!(
            "the chaincode began with {}, not REGISTER",
            first.r#type().as_str_name()
        ));
    }
    let id = ChaincodeId::decode(first.payload)
        .map_err(|error| format!("the chaincode's registration cannot be read: {error}"))?;
    if id.name == package {
        return Ok(());
    }
    Err(format!(
        "the chaincode registers as '{}'; start it with the id of its package (CHAINCODE_ID or \
         CORE_CHAINCODE_ID_NAME)",
        id.name
    ))
}

/// Hands each message to its call, until the stream ends.
async fn listen(
    mut incoming: Streaming<ChaincodeMessage>,
    ending: Ending,
    to_chaincode: mpsc::WeakSender<ChaincodeMessage>,
    package: String,
) {
    let end = loop {
        match incoming.message().await {
            Ok(Some(message)) => {
                let refusal = ending.0.pass_on(message);
                // Who takes no answers gets none; it has enough of them to read.
                if let (Some(refusal), Some(out)) = (refusal, to_chaincode.upgrade()) {
                    let _ = out.try_send(refusal);
                }
            }
            Ok(None) => break "closed by the chaincode".to_owned(),
            Err(status) => break reason(&status),
        }
    };
    tracing::warn!(package, reason = end, "chaincode service disconnected");
}

fn reason(status: &tonic::Status) -> String {
    let source = std::error::Error::source(status);
    let deepest = std::iter::successors(source, |error| error.source()).last();
    deepest.map_or_else(|| status.message().to_owned(), ToString::to_string)
}

// === impl Calls ===

impl Calls {
    /// Gives a message to its call. What a chaincode says before it has the answer to what it asked is dropped, as
    /// Fabric's peers do; a request for a call that is over gets the answer given here, or the chaincode waited for ever.
    fn pass_on(&self, message: ChaincodeMessage) -> Option<ChaincodeMessage> {
        let name = (message.channel_id.clone(), message.txid.clone());
        if let Some(call) = self.0.lock().as_ref()?.get(&name) {
            let _ = call.try_send(message);
            return None;
        }
        let kind = message.r#type();
        if matches!(kind, Type::Completed | Type::Error | Type::Keepalive) {
            return None;
        }
        let (kind, tx_id) = (kind.as_str_name(), &message.txid);
        let text = format!("{kind} failed: transaction ID: {tx_id}: no ledger context");
        Some(ChaincodeMessage { r#type: Type::Error.into(), payload: text.into(), ..message })
    }
}

// === impl Ending ===

impl Drop for Ending {
    /// Who waits sees the end of its queue.
    fn drop(&mut self) {
        *self.0.0.lock() = None;
    }
}

// === impl Call ===

impl Call<'_> {
    /// Sends a message. A chaincode that takes none until the deadline is given up with all its calls.
    pub(super) async fn say(
        &self,
        message: ChaincodeMessage,
        deadline: Instant,
    ) -> Result<(), &'static str> {
        match timeout_at(deadline.into(), self.line.to_chaincode.send(message)).await {
            Ok(sent) => sent.map_err(|_| STREAM_TERMINATED),
            Err(_) => {
                *self.line.calls.0.lock() = None;
                Err(TIMED_OUT)
            }
        }
    }

    /// The next message of the chaincode about this call.
    pub(super) async fn hear(
        &mut self,
        deadline: Instant,
    ) -> Result<ChaincodeMessage, &'static str> {
        let left = deadline.checked_duration_since(Instant::now()).ok_or(TIMED_OUT)?;
        timeout(left, self.heard.recv()).await.map_err(|_| TIMED_OUT)?.ok_or(STREAM_TERMINATED)
    }
}

impl Drop for Call<'_> {
    fn drop(&mut self) {
        if let Some(calls) = self.line.calls.0.lock().as_mut() {
            calls.remove(&self.name);
        }
    }
}
