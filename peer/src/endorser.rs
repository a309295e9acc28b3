//! The endorser: a proposal is checked, simulated and, if all is well, signed.
//!
//! Place in the flow: clients and gateways of other organisations call `ProcessProposal`, the peer's own gateway calls
//! [`process`] directly. Checks run in Fabric's order and with its texts.

mod checks;
mod pace;
mod simulate;

use std::{sync::Arc, time::Instant};

use carecord_comm::protos::endorser_server;
use carecord_monitoring::stages::{self, Stage};
use carecord_proto::{
    proposal::Opened,
    protos::{ProposalResponse, Response, SignedProposal},
};
use futures::TryFutureExt;
use tokio::sync::{Semaphore, watch};
use tonic::{Request, Status};

use crate::handlers::Handlers;
use crate::{
    chaincode::{Executor, Offload, is_system},
    channel::Channel,
    config::SimulateOn,
    peer::Peer,
    privdata::distribute,
};

pub(crate) use pace::Paces;

/// What a proposal is processed for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Purpose {
    /// For a transaction.
    Endorse,
    /// For its answer alone, which needs no signature.
    Evaluate,
}

/// A proposal that is the client's fault; over gRPC it becomes an error of code `Unknown`.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{message}")]
pub(crate) struct Refusal {
    /// Fabric's text.
    pub(crate) message: String,
    /// Whether Fabric gives a response beside the error: a gateway then does not ask another peer.
    pub(crate) is_final: bool,
}

#[tonic::async_trait]
impl endorser_server::Endorser for Handlers {
    async fn process_proposal(
        &self,
        request: Request<SignedProposal>,
    ) -> Result<tonic::Response<ProposalResponse>, Status> {
        let signed = request.into_inner();
        match process(&self.peer, signed, None, Purpose::Endorse).await {
            Ok(response) => Ok(response.into()),
            Err(refusal) => Err(Status::unknown(refusal.message)),
        }
    }
}

/// Processes a proposal. A caller that has `opened` it passes that along, so that it is hashed once.
///
/// What goes wrong in simulation is a response of status 500 without payload; what the chaincode refuses has one.
pub(crate) async fn process(
    peer: &Arc<Peer>,
    signed: SignedProposal,
    opened: Option<&Arc<Opened>>,
    purpose: Purpose,
) -> Result<ProposalResponse, Refusal> {
    let metrics = &peer.config().metrics.endorser;
    metrics.proposals_received.inc();
    let opened = opened.cloned().map_or_else(|| Opened::open(&signed).map(Arc::new), Ok);
    let opened = opened.map_err(|error| {
        metrics.proposal_validation_failures.inc();
        Refusal::last(error.to_string())
    })?;
    let begun = Instant::now();
    let answer = answer(peer, Arc::clone(&opened), signed, purpose).await;
    if purpose == Purpose::Endorse {
        let is_endorsed = answer.as_ref().is_ok_and(|answer| answer.endorsement.is_some());
        stages::tell(Stage::Simulate, opened.tx_id(), begun, is_endorsed);
    }
    answer
}

async fn answer(
    peer: &Arc<Peer>,
    opened: Arc<Opened>,
    signed: SignedProposal,
    purpose: Purpose,
) -> Result<ProposalResponse, Refusal> {
    let channel_id = opened.channel_id().to_owned();
    let channel = peer.channel(&channel_id);
    if channel.is_none() && !channel_id.is_empty() {
        return Ok(failure(format!("channel '{channel_id}' not found")));
    }
    let identity =
        checks::check(peer, channel.as_ref(), &opened, &signed).inspect_err(|refusal| {
            tracing::info!(channel = channel_id, reason = %refusal, "proposal refused");
        })?;
    crate::freshness::wait_for_parent(peer, &channel_id).await;
    let proposal = simulate::Proposal { channel, opened, signed, identity, purpose };
    let (response, outgoing) = simulated(peer, proposal).await;
    let Some(outgoing) = outgoing else { return Ok(response) };
    // Before anybody can submit it: the block may come from anywhere, the plaintext only from here.
    Ok(match Box::pin(distribute(peer, outgoing)).await {
        Ok(()) => response,
        Err(reason) => {
            tracing::warn!(channel = channel_id, reason, "proposal failed");
            failure(format!("error in simulation: {reason}"))
        }
    })
}

async fn simulated(peer: &Arc<Peer>, proposal: simulate::Proposal) -> simulate::Done {
    if runs_here(peer, &proposal.opened)
        && read_channel(peer, &proposal.opened).is_none()
        && let Some(done) = simulate::at_once(peer, &proposal)
    {
        return done;
    }
    let simulated = Box::pin(in_turn(Arc::clone(peer), proposal)).await;
    simulated.unwrap_or_else(|error| (failure(format!("error in simulation: {error}")), None))
}

/// Whether a proposal is simulated on the runtime's thread.
fn runs_here(peer: &Peer, opened: &Opened) -> bool {
    match peer.config().simulate_on {
        SimulateOn::Runtime => true,
        SimulateOn::Threads => false,
        SimulateOn::RuntimeIfQuick => {
            let function = opened.args().first().map_or(&[][..], |function| function);
            peer.paces().is_quick(&opened.chaincode, function)
        }
    }
}

/// The channel whose block log a call of `qscc` reads. Such a call can hang on an archive, so it takes no other call's thread.
fn read_channel(peer: &Peer, opened: &Opened) -> Option<Arc<Channel>> {
    let ("qscc", [function, channel_id, ..]) = (opened.chaincode.as_str(), opened.args()) else {
        return None;
    };
    let reads_block = function.starts_with(b"GetBlockBy") || function == "GetTransactionByID";
    peer.channel(str::from_utf8(channel_id).ok().filter(|_| reads_block)?)
}

/// Simulates once there is room. Calls of services mostly wait, so there are more of them, but no service gets all places.
///
/// A call keeps its place until it ends, even if its client has gone.
async fn in_turn(
    peer: Arc<Peer>,
    proposal: simulate::Proposal,
) -> Result<simulate::Done, Box<dyn std::error::Error + Send + Sync>> {
    let place =
        |turns: &Arc<Semaphore>| Arc::clone(turns).acquire_owned().map_err(|_| "the peer stops");
    let deployed = proposal
        .channel
        .as_ref()
        .and_then(|channel| channel.definitions().find(&peer, channel, &proposal.opened.chaincode));
    let Some(service) = deployed.as_ref().and_then(|deployed| deployed.service()) else {
        let read = read_channel(&peer, &proposal.opened);
        let turns = read.as_deref().map_or_else(|| peer.simulations(), Channel::block_reads);
        let place = place(turns).await?;
        let (_waiting, client) = watch::channel(());
        let thread = tokio::task::spawn_blocking(move || {
            let _place = place;
            pollster::block_on(simulate::simulate(&peer, &proposal, Executor::Thread(&client)))
        });
        return Ok(thread.await?);
    };
    let places = [place(service.turns()).await?, place(peer.service_calls()).await?];
    let offload = Arc::new(Offload::default());
    let inside = Arc::clone(&offload);
    let simulation = Box::pin(async move {
        let _places = places;
        simulate::simulate(&peer, &proposal, Executor::Task(&inside)).await
    });
    Ok(tokio::spawn(async move { offload.drive(simulation).await }).await??)
}

/// A response that says what went wrong in the peer.
pub(crate) fn failure(message: String) -> ProposalResponse {
    let response = Response { status: 500, message, ..Response::default() };
    ProposalResponse { response: Some(response), ..ProposalResponse::default() }
}

// === impl Refusal ===

impl Refusal {
    /// A refusal that every peer would repeat.
    pub(crate) fn last(message: impl Into<String>) -> Self {
        Self { message: message.into(), is_final: true }
    }

    /// A refusal by the filters in front of the endorser, which gives no response.
    pub(crate) fn filter(message: impl Into<String>) -> Self {
        Self { message: message.into(), is_final: false }
    }
}

/// A proposal's chaincode as a metric label. Callers can make up any number of names, and a series is never removed.
fn chaincode_label<'a>(channel: Option<&Arc<Channel>>, name: &'a str) -> &'a str {
    let is_defined = |channel: &Arc<Channel>| {
        channel.definitions().known(name).is_some()
            || matches!(channel.ledger().definition(name), Ok(Some(_)))
    };
    if is_system(name) || channel.is_some_and(is_defined) { name } else { "unknown" }
}
