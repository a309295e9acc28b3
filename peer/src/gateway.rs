//! The gateway: what the official client SDKs talk to. One file per call.
//!
//! Place in the flow: a client's proposal comes in, endorsements are collected from peers, the signed transaction goes to an
//! orderer, and the client learns what became of it. Codes, texts and details are Fabric's, because clients act on them.

mod answer;
mod await_commit;
mod chaincode_events;
mod commit_status;
mod endorse;
mod endorsers;
mod evaluate;
mod forward;
mod layouts;
mod plan;
mod reserved;
mod submit;

use std::{future::Future, pin::Pin, time::Instant};

use carecord_comm::{
    AWAIT_COMMIT, VALID_IN_BLOCK, deadline, gateway::gateway_server, peer_connection, with_details,
};
use carecord_proto::gateway::{
    ChaincodeEventsResponse, CommitStatusResponse, EndorseRequest, EndorseResponse,
    EvaluateRequest, EvaluateResponse, SignedChaincodeEventsRequest, SignedCommitStatusRequest,
    SubmitRequest, SubmitResponse,
};
use tokio_stream::Stream;
use tonic::{Code, Request, Response, Status};

use crate::handlers::Handlers;

pub(crate) use layouts::{no_metadata, ways};
pub(crate) use reserved::reservations;

/// A stream of chaincode events.
type Events = Pin<Box<dyn Stream<Item = Result<ChaincodeEventsResponse, Status>> + Send>>;

#[tonic::async_trait]
impl gateway_server::Gateway for Handlers {
    type ChaincodeEventsStream = Events;

    async fn evaluate(
        &self,
        request: Request<EvaluateRequest>,
    ) -> Result<Response<EvaluateResponse>, Status> {
        reserved::attribute(
            &self.peer,
            peer_connection(&request),
            request.get_ref().proposed_transaction.as_ref(),
        );
        if let Some(answer) = forward::to_holder(&self.peer, &request).await {
            return answer;
        }
        let deadline = deadline(&request);
        let evaluating = evaluate::evaluate(&self.peer, request.into_inner());
        Ok(in_time(deadline, "evaluate timeout expired", evaluating).await?.into())
    }

    async fn endorse(
        &self,
        request: Request<EndorseRequest>,
    ) -> Result<Response<EndorseResponse>, Status> {
        reserved::attribute(
            &self.peer,
            peer_connection(&request),
            request.get_ref().proposed_transaction.as_ref(),
        );
        if let Some(answer) = forward::to_holder(&self.peer, &request).await {
            return answer;
        }
        let deadline = deadline(&request);
        let at_most = request.metadata().contains_key(carecord_comm::AT_MOST);
        Ok(endorse::endorse(&self.peer, request.into_inner(), at_most, deadline).await?.into())
    }

    async fn submit(
        &self,
        request: Request<SubmitRequest>,
    ) -> Result<Response<SubmitResponse>, Status> {
        if let Some(answer) = forward::to_holder(&self.peer, &request).await {
            return answer;
        }
        let deadline = deadline(&request);
        let is_awaited = request.metadata().contains_key(AWAIT_COMMIT);
        let awaited = request.get_ref().prepared_transaction.clone().filter(|_| is_awaited);
        let submitting = submit::submit(&self.peer, request.into_inner(), deadline);
        let late = "submit timeout expired while broadcasting to ordering service";
        let mut answer = Response::new(in_time(deadline, late, submitting).await?);
        if let Some(ordered) = awaited
            && let Some(block) = await_commit::valid_in(&self.peer, &ordered, deadline).await
        {
            answer.metadata_mut().insert(VALID_IN_BLOCK, block.into());
        }
        Ok(answer)
    }

    async fn commit_status(
        &self,
        request: Request<SignedCommitStatusRequest>,
    ) -> Result<Response<CommitStatusResponse>, Status> {
        if let Some(answer) = forward::to_holder(&self.peer, &request).await {
            return answer;
        }
        let deadline = deadline(&request);
        let waiting = commit_status::commit_status(
            &self.peer,
            peer_connection(&request),
            request.into_inner(),
        );
        in_time(deadline, "context deadline exceeded", waiting).await
    }

    async fn chaincode_events(
        &self,
        request: Request<SignedChaincodeEventsRequest>,
    ) -> Result<Response<Events>, Status> {
        Ok(chaincode_events::chaincode_events(
            &self.peer,
            peer_connection(&request),
            request.into_inner(),
        )?
        .into())
    }
}

/// What is said of a channel that the peer is not on, where its nodes are looked for first.
fn no_config(channel_id: &str) -> String {
    format!(
        "failed to get config for channel [{channel_id}]: could not get last config for channel {channel_id}"
    )
}

/// Runs `work` until the client's own deadline.
///
/// The work is boxed first. Otherwise each level of waiting would hold and move its own copy of a large future.
fn in_time<T>(
    deadline: Option<Instant>,
    late: &str,
    work: impl Future<Output = Result<T, Status>>,
) -> impl Future<Output = Result<T, Status>> {
    let work = Box::pin(work);
    async move {
        let Some(deadline) = deadline else { return work.await };
        match tokio::time::timeout_at(deadline.into(), work).await {
            Ok(done) => done,
            Err(_) => Err(with_details(Code::DeadlineExceeded, late, Vec::new())),
        }
    }
}
