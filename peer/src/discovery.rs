//! The gRPC service `discovery.Discovery`: which nodes there are, and whose endorsements a call needs.
//!
//! Place in the flow: SDKs older than the gateway ask here first, and then propose, collect and submit by themselves. Who is
//! there is known by [`crate::membership`], the ways to satisfy policies are the gateway's; access and texts are Fabric's.

mod config;
mod endorsers;
mod members;
mod request;

use std::sync::Arc;

use carecord_channel::{
    SignedData,
    acl::{LocalPolicy, WRITERS},
    readers::ReadPath,
};
use carecord_comm::{ClientAuth, discovery::discovery_server, peer_certificate, with_cause};
use carecord_proto::discovery::{
    Error, Query, QueryResult, Response, SignedRequest, query::Query as Asked,
    query_result::Result as Answer,
};
use tonic::{Request, Status};

use crate::handlers::Handlers;
use crate::{acl, channel::Channel, peer::Peer, readers};

/// Calls of the service at once.
pub(crate) const MAX_CALLS: usize = 64;
/// The largest request: an identity, and what many calls would touch.
const MAX_REQUEST_BYTES: usize = 1 << 20;

/// Why a query has no answer.
#[derive(Debug, PartialEq, Eq)]
struct Refused {
    /// Fabric's text.
    text: String,
    /// What is behind it, for somebody who may know.
    cause: Option<String>,
}

/// The service with its message limits.
pub(crate) fn server(handlers: Handlers) -> discovery_server::DiscoveryServer<Handlers> {
    discovery_server::DiscoveryServer::new(handlers).max_decoding_message_size(MAX_REQUEST_BYTES)
}

#[tonic::async_trait]
impl discovery_server::Discovery for Handlers {
    async fn discover(
        &self,
        request: Request<SignedRequest>,
    ) -> Result<tonic::Response<Response>, Status> {
        let certificate = peer_certificate(&request).cloned();
        let tls = self.peer.config().tls.as_ref();
        let binds = tls.is_some_and(|tls| tls.client_auth == ClientAuth::Require);
        let signed = request.into_inner();
        let asked = request::open(&signed, binds.then_some(certificate.as_ref()))?;
        let caller = SignedData {
            identity: asked.identity,
            data: signed.payload,
            signature: signed.signature,
        };
        let (mut results, mut cause) = (Vec::new(), None);
        for query in asked.queries {
            let answer = answer(&self.peer, &caller, query).await.unwrap_or_else(|refused| {
                cause = cause.take().or(refused.cause);
                Answer::Error(Error { content: refused.text })
            });
            results.push(QueryResult { result: Some(answer) });
        }
        Ok(with_cause(Response { results }, cause.as_deref()))
    }
}

/// Answers one query, if the caller may ask it: writers of a channel about the channel, administrators of the peer's own
/// organisation about the peers that it knows.
async fn answer(peer: &Arc<Peer>, caller: &SignedData, query: Query) -> Result<Answer, Refused> {
    let unknown = || Refused::new("unknown or missing request type");
    if query.channel.is_empty() {
        check_administrator(peer, caller)?;
        return match query.query {
            Some(Asked::LocalPeers(_)) => Ok(Answer::Members(members::known(peer).await)),
            _ => Err(unknown()),
        };
    }
    let channel = check_writer(peer, caller, &query.channel)?;
    match query.query {
        Some(Asked::ConfigQuery(_)) => {
            let config = config::of(&channel.bundle());
            let failed = || format!("failed fetching config for channel {}", channel.id());
            config.map(Answer::ConfigResult).map_err(|cause| Refused::because(failed(), cause))
        }
        Some(Asked::PeerQuery(asked)) => {
            members::of_channel(peer, &channel, asked.filter).await.map(Answer::Members)
        }
        Some(Asked::CcQuery(asked)) => {
            endorsers::answer(peer, &channel, asked).await.map(Answer::CcQueryRes)
        }
        Some(Asked::LocalPeers(_)) | None => Err(unknown()),
    }
}

fn check_administrator(peer: &Peer, caller: &SignedData) -> Result<(), Refused> {
    let SignedData { identity, data, signature } = caller;
    let msp = peer.credentials().local_msp();
    acl::check_local_signed(&msp, LocalPolicy::Admins, identity, data, signature)
        .map_err(|reason| Refused::denied("", &reason))
}

/// A channel that the peer is not on looks like one that the caller may know nothing of.
fn check_writer(
    peer: &Peer,
    caller: &SignedData,
    channel_id: &str,
) -> Result<Arc<Channel>, Refused> {
    let channel = peer.channel(channel_id);
    let channel = channel.ok_or_else(|| Refused::denied(channel_id, "there is no such channel"))?;
    channel
        .bundle()
        .evaluate(WRITERS, std::slice::from_ref(caller))
        .map_err(|error| Refused::denied(channel_id, &error.to_string()))?;
    readers::check(peer, &channel, &caller.identity, ReadPath::Discovery)
        .and_then(|_| crate::homes::check_holder(peer, &channel, caller))
        .map_err(|reason| Refused::denied(channel_id, &reason))?;
    Ok(channel)
}

// === impl Refused ===

impl Refused {
    fn new(text: impl Into<String>) -> Self {
        Self { text: text.into(), cause: None }
    }

    fn because(text: impl Into<String>, cause: impl Into<String>) -> Self {
        Self { text: text.into(), cause: Some(cause.into()) }
    }

    /// One text for everybody; the reason goes to the log.
    fn denied(channel: &str, reason: &str) -> Self {
        tracing::info!(channel, reason, "discovery refused");
        Self::new("access denied")
    }
}
