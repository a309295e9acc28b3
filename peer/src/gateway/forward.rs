//! Forwards calls on a home channel to a holder's gateway, if this peer does not hold the channel or is a witness that is behind (decision 70).
//!
//! Only calls of the peer's own organisation are forwarded, and only to other organisations. No call is forwarded twice.

use std::{future::Future, sync::Arc, time::Instant};

use carecord_chaincode::Caller;
use carecord_channel::{SignedData, acl::PEER_PROPOSE};
use carecord_comm::{
    AT_MOST, AWAIT_COMMIT, InTurn, MAX_MESSAGE_BYTES, deadline,
    gateway::gateway_client::GatewayClient,
};
use carecord_proto::{
    envelope,
    gateway::{
        CommitStatusRequest, CommitStatusResponse, EndorseRequest, EndorseResponse,
        EvaluateRequest, EvaluateResponse, SignedCommitStatusRequest, SubmitRequest,
        SubmitResponse,
    },
    proposal,
    protos::SignedProposal,
};
use futures::{FutureExt, future::BoxFuture};
use prost::Message;
use tonic::{Code, Request, Response, Status, transport::Channel as Connection};

use super::in_time;
use crate::{acl, channel::Channel, freshness, homes, peer::Peer, remote::RemotePeer};

type Client = GatewayClient<Connection>;
type Answer<T> = Result<Response<<T as Call>::Reply>, Status>;

const NOT_SERVED: &str =
    "this peer does not hold the home channel, or is behind on the main channel";

/// A gateway call that can be forwarded.
pub(super) trait Call: Clone + Send + Sync + 'static {
    type Reply: Send;
    /// Whether the call runs the chaincode, and so needs a current copy of the main channel.
    const SIMULATES: bool;
    /// The channel and the caller's signature, if this is a well-formed call on a home channel.
    fn at_home(&self, peer: &Peer) -> Option<(String, SignedData)>;
    /// Whether the caller wants this organisation's own answer.
    fn targets(&self, _msp_id: &str) -> bool {
        false
    }
    fn send(to: Client, request: Request<Self>) -> impl Future<Output = Answer<Self>> + Send;
}

/// A holder's answer, or `None` if this peer handles the call itself.
pub(super) async fn to_holder<T: Call>(peer: &Peer, request: &Request<T>) -> Option<Answer<T>> {
    let (channel, signed) = request.get_ref().at_home(peer)?;
    let is_held = peer.channel(&channel).is_some_and(|it| !it.is_shut_out())
        && is_seated::<T>(peer, &channel);
    let own = peer.config().signer.msp_id();
    let is_own_user = || Caller::from_creator(&signed.identity).is_ok_and(|it| it.msp_id == own);
    let is_behind = || T::SIMULATES && homes::is_behind(peer, &channel);
    // Another organisation's gateway should not wait: it has two more holders to ask.
    if is_held && is_behind() && is_own_user() {
        freshness::wait_for_parent(peer, &channel).await;
    }
    if is_held && !is_behind() {
        return None;
    }
    // A client takes this peer's answer for its organisation's. Two witnesses must never pass for the hospital and a witness.
    let main = homes::parent(peer, &channel)?;
    let may_forward = is_own_user()
        && peer.application().home_name(main, own) != channel
        && !request.get_ref().targets(own);
    let Some(main) = peer.channel(main).filter(|_| may_forward) else {
        return Some(Err(Status::unavailable(NOT_SERVED)));
    };
    Some(match holders(peer, &main, &channel, signed) {
        Ok(holders) => {
            let late = "no holder of the home channel answered in time";
            in_time(deadline(request), late, ask(holders, request)).await
        }
        Err(status) => Err(status),
    })
}

/// The peers to which this caller's call may go: those that answer come first, and among them the hospital's.
fn holders(
    peer: &Peer,
    main: &Channel,
    channel: &str,
    signed: SignedData,
) -> Result<Vec<Arc<RemotePeer>>, Status> {
    let (bundle, own) = (main.bundle(), peer.config().signer.msp_id());
    acl::check_signed(&bundle, PEER_PROPOSE, signed).map_err(Status::permission_denied)?;
    let home = peer
        .application()
        .holders(main, channel)
        .ok_or_else(|| Status::unavailable("this peer knows no such home channel"))?;
    let mut peers = peer.remote_peers().of_channel(&bundle).to_vec();
    peers.retain(|it| it.node.msp_id != own && home.contains(&it.node.msp_id));
    peers.sort_by_cached_key(|it| (!it.answers(), it.node.msp_id != home.owner));
    Ok(peers)
}

/// A former witness still has the old ledger. A new one runs no chaincode for clients until it has caught up.
fn is_seated<T: Call>(peer: &Peer, channel: &str) -> bool {
    let (main, own) = (homes::parent(peer, channel), peer.config().signer.msp_id());
    let home = main.and_then(|main| peer.application().holders(&*peer.channel(main)?, channel));
    home.is_none_or(|home| {
        let is_joining = home.joining.as_deref() == Some(own);
        home.contains(own) && !(T::SIMULATES && is_joining)
    })
}

/// Asks one holder after the other. A transaction that two of them submit is committed once.
fn ask<T: Call>(holders: Vec<Arc<RemotePeer>>, request: &Request<T>) -> BoxFuture<'_, Answer<T>> {
    let asking = async move {
        let mut turns = InTurn::new((0..holders.len()).map(|at| {
            let client = Client::new(holders[at].connection().2);
            let client = client.max_decoding_message_size(MAX_MESSAGE_BYTES);
            (T::send(client, copy(request)).boxed(), holders[at].presence.silence())
        }));
        let mut cause = "no peer of a holder is known".to_owned();
        while let Some(answer) = turns.next().await {
            match answer {
                Err(status) if is_unavailable(&status) => status.message().clone_into(&mut cause),
                answer => return answer,
            }
        }
        Err(Status::unavailable(format!("no holder of the home channel is available: {cause}")))
    };
    asking.boxed()
}

/// A status with a source comes from the connection, and not from the holder.
fn is_unavailable(status: &Status) -> bool {
    status.code() == Code::Unavailable || std::error::Error::source(status).is_some()
}

/// The same call, with the caller's timeout, limit on endorsers and request to await the commit.
fn copy<T: Clone>(request: &Request<T>) -> Request<T> {
    let mut copy = Request::new(request.get_ref().clone());
    for header in [AT_MOST, AWAIT_COMMIT] {
        if let Some(value) = request.metadata().get(header) {
            copy.metadata_mut().insert(header, value.clone());
        }
    }
    if let Some(deadline) = deadline(request) {
        copy.set_timeout(deadline.saturating_duration_since(Instant::now()));
    }
    copy
}

fn of_proposal(
    peer: &Peer,
    channel: &str,
    signed: &SignedProposal,
) -> Option<(String, SignedData)> {
    check_name(peer, channel)?;
    let opened = proposal::Headers::open(signed).ok()?;
    if opened.channel_header.channel_id != channel
        || !peer.application().owns_chaincode(&opened.chaincode)
    {
        return None;
    }
    let (data, signature) = (signed.proposal_bytes.clone(), signed.signature.clone());
    Some((
        channel.to_owned(),
        SignedData { identity: opened.signature_header.creator, data, signature },
    ))
}

fn check_name(peer: &Peer, channel: &str) -> Option<()> {
    homes::parent(peer, channel)?;
    carecord_channel::config::names::check_channel_id(channel).ok()
}

impl Call for EvaluateRequest {
    type Reply = EvaluateResponse;
    const SIMULATES: bool = true;

    fn at_home(&self, peer: &Peer) -> Option<(String, SignedData)> {
        of_proposal(peer, &self.channel_id, self.proposed_transaction.as_ref()?)
    }

    fn targets(&self, msp_id: &str) -> bool {
        self.target_organizations.iter().any(|it| it == msp_id)
    }

    async fn send(mut to: Client, request: Request<Self>) -> Answer<Self> {
        to.evaluate(request).await
    }
}

impl Call for EndorseRequest {
    type Reply = EndorseResponse;
    const SIMULATES: bool = true;

    fn at_home(&self, peer: &Peer) -> Option<(String, SignedData)> {
        of_proposal(peer, &self.channel_id, self.proposed_transaction.as_ref()?)
    }

    async fn send(mut to: Client, request: Request<Self>) -> Answer<Self> {
        to.endorse(request).await
    }
}

impl Call for SubmitRequest {
    type Reply = SubmitResponse;
    const SIMULATES: bool = false;

    fn at_home(&self, peer: &Peer) -> Option<(String, SignedData)> {
        check_name(peer, &self.channel_id)?;
        let prepared = self.prepared_transaction.as_ref()?;
        let identity = envelope::Opened::open(prepared).ok()?.signature_header.creator;
        let (data, signature) = (prepared.payload.clone(), prepared.signature.clone());
        Some((self.channel_id.clone(), SignedData { identity, data, signature }))
    }

    async fn send(mut to: Client, request: Request<Self>) -> Answer<Self> {
        to.submit(request).await
    }
}

impl Call for SignedCommitStatusRequest {
    type Reply = CommitStatusResponse;
    const SIMULATES: bool = false;

    fn at_home(&self, peer: &Peer) -> Option<(String, SignedData)> {
        let CommitStatusRequest { channel_id, identity, .. } =
            CommitStatusRequest::decode(self.request.clone()).ok()?;
        check_name(peer, &channel_id)?;
        let (data, signature) = (self.request.clone(), self.signature.clone());
        Some((channel_id, SignedData { identity, data, signature }))
    }

    async fn send(mut to: Client, request: Request<Self>) -> Answer<Self> {
        to.commit_status(request).await
    }
}
