//! The gateway of an organisation's peers, on behalf of one identity.

use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use carecord_comm::gateway::gateway_client::GatewayClient;
use carecord_comm::{MAX_MESSAGE_BYTES, come_again};
use carecord_msp::Signer;
use prost::Message;
use tonic::transport::Channel;
use tonic::{Request, Status};

use crate::Network;
use crate::lines::Lines;

/// How long each step may take before the client gives up.
#[derive(Clone, Copy, Debug)]
pub struct Deadlines {
    /// For an evaluation.
    pub evaluate: Duration,
    /// For collecting endorsements.
    pub endorse: Duration,
    /// For handing a transaction to the ordering service.
    pub submit: Duration,
    /// For the transaction to be committed.
    pub commit_status: Duration,
}

/// A connection to a gateway; cheap to clone.
#[derive(Clone)]
pub struct Gateway {
    pub(crate) lines: Arc<Lines>,
    comes_again: bool,
    pub(crate) signer: Arc<dyn Signer>,
    pub(crate) deadlines: Deadlines,
}

// === impl Gateway ===

impl Gateway {
    /// Acts as `signer` over `channel`, with the official SDKs' deadlines.
    pub fn new(channel: Channel, signer: Arc<dyn Signer>) -> Self {
        let lines = Arc::new(Lines::to(channel));
        Self { lines, comes_again: true, signer, deadlines: Deadlines::default() }
    }

    /// The same with one more peer of the organisation, which is asked when those before are gone or silent for a second.
    /// A transaction that reaches both commits once.
    pub fn or_at(self, channel: Channel) -> Self {
        Self { lines: Arc::new(self.lines.and(channel)), ..self }
    }

    /// A call that a crowded peer turns away comes again when it was told to, if its deadline allows. With this it fails at
    /// once, and [`Error::come_again`](crate::Error::come_again) tells when.
    pub fn without_waiting(self) -> Self {
        Self { comes_again: false, ..self }
    }

    /// The same connection with other deadlines.
    pub fn with_deadlines(self, deadlines: Deadlines) -> Self {
        Self { deadlines, ..self }
    }

    /// The same connection on behalf of another identity.
    pub fn with_signer(self, signer: Arc<dyn Signer>) -> Self {
        Self { signer, ..self }
    }

    /// The channel named `name`, seen through this gateway.
    pub fn network(&self, name: &str) -> Network {
        Network::new(self.clone(), name)
    }

    /// Who acts.
    pub fn signer(&self) -> &Arc<dyn Signer> {
        &self.signer
    }

    /// Makes any gRPC call at whichever of the gateway's peers answers. It may reach several of them.
    ///
    /// Returns `None` if they all stay unresponsive.
    pub async fn at_any_peer<T, F: Future<Output = Result<T, Status>>>(
        &self,
        call: impl Fn(Channel) -> F,
    ) -> Option<Result<T, Status>> {
        self.lines.unless_silent(self.lines.ask(call)).await
    }

    pub(crate) fn over(&self, lines: Lines) -> Self {
        Self { lines: Arc::new(lines), ..self.clone() }
    }

    /// One call within a deadline that the server sees too.
    pub(crate) async fn call<M: Message + Clone, T, F: Future<Output = Result<T, Status>>>(
        &self,
        message: &M,
        deadline: Duration,
        method: impl Fn(GatewayClient<Channel>, Request<M>) -> F,
    ) -> Result<T, Status> {
        let bytes = message.encoded_len();
        if bytes > MAX_MESSAGE_BYTES {
            return Err(Status::out_of_range(format!(
                "the message has {bytes} bytes, and a peer takes {MAX_MESSAGE_BYTES}"
            )));
        }
        let begun = Instant::now();
        let left = || deadline.saturating_sub(begun.elapsed());
        let send = |channel| {
            let mut request = Request::new(message.clone());
            request.set_timeout(left());
            method(client(channel), request)
        };
        loop {
            let answer = self.lines.ask(&send).await;
            match answer.as_ref().err().and_then(come_again) {
                Some(wait) if self.comes_again && wait < left() => tokio::time::sleep(wait).await,
                _ => return answer,
            }
        }
    }

    pub(crate) fn sign(&self, bytes: &[u8]) -> Result<Bytes, crate::Error> {
        Ok(self.signer.sign(bytes)?.into())
    }
}

impl Default for Deadlines {
    fn default() -> Self {
        Self {
            evaluate: Duration::from_secs(5),
            endorse: Duration::from_secs(15),
            submit: Duration::from_secs(5),
            commit_status: Duration::from_secs(60),
        }
    }
}

pub(crate) fn client(channel: Channel) -> GatewayClient<Channel> {
    GatewayClient::new(channel).max_decoding_message_size(MAX_MESSAGE_BYTES)
}
