//! The gRPC service `carecord.membership.Membership`, and asking it.

use std::sync::Arc;

use carecord_channel::{acl::EVENT_BLOCK, readers::ReadPath};
use carecord_comm::membership::{membership_client::MembershipClient, membership_server};
use carecord_proto::{
    carecord::{
        membership::IntroduceRequest,
        privdata::{Header, SignedRequest},
    },
    discovery,
};
use tonic::{Request, Response, Status};

use super::{Member, introduce};
use crate::handlers::Handlers;
use crate::{
    acl,
    channel::Channel,
    peer::Peer,
    privdata::{Asked, header, hear, sign},
    readers,
    remote::RemotePeer,
};

/// Calls of the service at once.
pub(crate) const MAX_CALLS: usize = 64;
/// The largest message either way: an identity, signatures, and the names of what a peer runs.
const MAX_MESSAGE_BYTES: usize = 256 << 10;

/// The service with its message limits.
pub(crate) fn server(handlers: Handlers) -> membership_server::MembershipServer<Handlers> {
    membership_server::MembershipServer::new(handlers).max_decoding_message_size(MAX_MESSAGE_BYTES)
}

#[tonic::async_trait]
impl membership_server::Membership for Handlers {
    async fn introduce(
        &self,
        request: Request<SignedRequest>,
    ) -> Result<Response<discovery::Peer>, Status> {
        let (_, caller): (IntroduceRequest, _) = hear(&self.peer, request.get_ref(), None)?;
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
        let made = tokio::task::spawn_blocking(move || introduce(&peer, &caller.channel)).await;
        let made = made.map_err(|error| Status::internal(error.to_string()))?;
        Ok(made.map_err(Status::internal)?.into())
    }
}

impl Asked for IntroduceRequest {
    const CALL: &str = "Introduce";
    const BOUND: bool = false;
    fn header(&mut self) -> Option<Header> {
        self.header.take()
    }
}

/// Has another peer introduce itself; only one of the organisation that it is known for counts.
pub(super) async fn ask(
    peer: &Peer,
    channel: &Channel,
    other: &RemotePeer,
) -> Result<Member, String> {
    let header = Some(header::<IntroduceRequest>(peer, channel.id()));
    let request = sign(peer, &IntroduceRequest { header })?;
    let (msp_id, _, connection) = other.connection();
    let mut client = MembershipClient::new(connection).max_decoding_message_size(MAX_MESSAGE_BYTES);
    let answer = client.introduce(request).await.map_err(|status| status.message().to_owned())?;
    let member = Member::read(&channel.bundle(), answer.into_inner())?;
    match member.identity.msp_id() == msp_id {
        true => Ok(member),
        false => Err(format!("it is of {}, not of {msp_id}", member.identity.msp_id())),
    }
}
