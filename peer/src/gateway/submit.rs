//! Submit: the signed transaction goes to an orderer.

use std::{
    sync::Arc,
    time::{Duration, Instant},
};

use carecord_comm::{InTurn, with_details};
use carecord_monitoring::stages::{self, Stage};
use carecord_proto::{
    common::{Envelope, Status as OrdererStatus},
    envelope,
    gateway::{ErrorDetail, SubmitRequest, SubmitResponse},
    orderer::BroadcastResponse,
};
use tonic::{Code, Status};

use super::no_config;
use crate::{
    channel::Channel,
    orderers::{Candidate, Orderer},
    peer::Peer,
};

/// The pause before all orderers are asked again, and the longest.
const PAUSES: (Duration, Duration) = (Duration::from_millis(50), Duration::from_millis(150));
/// How long an orderer that is not known to lead may take before the next is asked too.
const FOLLOWER_PATIENCE: Duration = Duration::from_millis(1_100);
/// What an orderer answers about a channel that it is not on, with BAD_REQUEST.
const NOT_ON_CHANNEL: &str = "channel does not exist";
/// Part of what an orderer answers, with BAD_REQUEST, if a transaction's timestamp does not fit its clock.
const WRONG_TIME: &str = "apart from current server time";
/// How long before the client's own deadline it should have its answer.
const BEFORE_DEADLINE: Duration = Duration::from_millis(250);

/// Tries one orderer after the other until one takes the transaction.
///
/// While none does, as during the election of a leader, all are asked again; Fabric leaves that to the client.
pub(super) async fn submit(
    peer: &Arc<Peer>,
    request: SubmitRequest,
    deadline: Option<Instant>,
) -> Result<SubmitResponse, Status> {
    if request == SubmitRequest::default() {
        return Err(Status::invalid_argument("a submit request is required"));
    }
    let Some(prepared) = request.prepared_transaction else {
        return Err(Status::invalid_argument("a prepared transaction is required"));
    };
    if prepared.signature.is_empty() {
        return Err(Status::invalid_argument("prepared transaction must be signed"));
    }
    let channel = channel(peer, &request.channel_id, &prepared)?;
    let begun = Instant::now();
    let give_up = begun + peer.config().timeouts.submit;
    let give_up = deadline
        .and_then(|at| at.checked_sub(BEFORE_DEADLINE))
        .map_or(give_up, |at| at.min(give_up));
    // Noted first: the block may be here before the orderer's answer.
    channel.events().note_submitted(&request.transaction_id);
    channel.note_attempt();
    let ordered = order(peer, &channel, &prepared, give_up).await;
    stages::tell(Stage::Submit, &request.transaction_id, begun, ordered.is_ok());
    if ordered.is_err() {
        channel.events().take_submitted(&request.transaction_id);
    }
    ordered
}

async fn order(
    peer: &Arc<Peer>,
    channel: &Channel,
    prepared: &Envelope,
    give_up: Instant,
) -> Result<SubmitResponse, Status> {
    let mut pause = PAUSES.0;
    loop {
        let orderers =
            peer.orderers().leader_first(&channel.bundle(), peer.config().signer.msp_id());
        if orderers.is_empty() {
            return Err(Status::unavailable("no orderer nodes available"));
        }
        let Some(details) = offer(peer, &orderers, prepared).await? else {
            return Ok(SubmitResponse {});
        };
        if Instant::now() + pause >= give_up {
            let message = "no orderers could successfully process transaction";
            return Err(with_details(Code::Unavailable, message, details));
        }
        tokio::time::sleep(pause).await;
        pause = (pause * 2).min(PAUSES.1);
    }
}

/// Offers the transaction to each in turn; gives what went wrong if none took it. If one that seemed silent orders it too,
/// peers count the first.
///
/// An orderer that is not on the channel, because its data were wiped or it was just removed, leaves it to the others;
/// Fabric's gateway takes its word for all. Only if none of them knows the channel is that the client's mistake.
/// Likewise, it takes a majority to reject a timestamp, because one orderer's clock can be wrong.
async fn offer(
    peer: &Arc<Peer>,
    candidates: &[Arc<Candidate>],
    prepared: &Envelope,
) -> Result<Option<Vec<ErrorDetail>>, Status> {
    let (mut details, mut elsewhere) = (Vec::new(), Vec::new());
    let leader =
        (0..candidates.len()).filter_map(|at| Some(((*candidates[at].ordered.lock())?, at))).max();
    let mut offering = InTurn::new((0..candidates.len()).map(|at| {
        let call = async move { (at, broadcast(peer, &candidates[at], prepared).await) };
        (call, overdue(&candidates[at].orderer, leader.is_some_and(|(_, leader)| leader == at)))
    }));
    // One that has no leader is soon worth asking again, so the silent ones are not waited for then.
    let mut is_electing = false;
    let mut disagreeing_clocks = 0;
    while let Some((at, answer)) =
        if is_electing { offering.next_prompt().await } else { offering.next().await }
    {
        let orderer = &candidates[at].orderer;
        match answer {
            Ok(answer) if answer.status() == OrdererStatus::Success => return Ok(None),
            Ok(answer) if is_elsewhere(&answer) => {
                orderer.mark_down(peer.config().timeouts.retry_after);
                elsewhere.push((orderer, answer));
            }
            Ok(answer) if answer.info.contains(WRONG_TIME) => {
                disagreeing_clocks += 1;
                if disagreeing_clocks > candidates.len() / 2 {
                    judge(orderer, &answer)?;
                }
                let address = orderer.node.address.clone();
                let msp_id = orderer.node.msp_id.clone();
                details.push(ErrorDetail { address, msp_id, message: answer.info });
            }
            Ok(answer) => {
                judge(orderer, &answer)?;
                is_electing = true;
            }
            Err(message) => {
                let (address, msp_id) = (orderer.node.address.clone(), orderer.node.msp_id.clone());
                tracing::warn!(orderer = address, message, "orderer did not answer");
                orderer.mark_down(peer.config().timeouts.retry_after);
                details.push(ErrorDetail { address, msp_id, message });
            }
        }
    }
    if elsewhere.len() == candidates.len() {
        elsewhere.iter().try_for_each(|(orderer, answer)| judge(orderer, answer))?;
    }
    Ok(Some(details))
}

/// Ends when the next orderer is to be asked too. The one that ordered last is waited for while it is there: all others would
/// only pass the envelope on to it. Another may be there and not reach the leader, as just after its line was broken.
async fn overdue(orderer: &Orderer, leads: bool) {
    match leads {
        _ if orderer.presence.is_silent() => {}
        true => orderer.presence.silence().await,
        false => drop(tokio::time::timeout(FOLLOWER_PATIENCE, orderer.presence.silence()).await),
    }
}

/// Whether the orderer says that it is not on the channel.
fn is_elsewhere(answer: &BroadcastResponse) -> bool {
    answer.status() == OrdererStatus::BadRequest && answer.info == NOT_ON_CHANNEL
}

/// The channel that the request names, or, if it names none, that of the transaction.
fn channel(
    peer: &Arc<Peer>,
    channel_id: &str,
    prepared: &Envelope,
) -> Result<Arc<Channel>, Status> {
    let mut channel_id = channel_id.to_owned();
    if channel_id.is_empty() {
        let opened = envelope::Opened::open(prepared)
            .map_err(|error| Status::invalid_argument(error.to_string()))?;
        channel_id = opened.channel_header.channel_id;
    }
    peer.refuse_unopened(&channel_id)?;
    peer.channel(&channel_id).ok_or_else(|| Status::failed_precondition(no_config(&channel_id)))
}

async fn broadcast(
    peer: &Peer,
    candidate: &Candidate,
    prepared: &Envelope,
) -> Result<BroadcastResponse, String> {
    let limit = peer.config().timeouts.broadcast;
    match tokio::time::timeout(limit, candidate.broadcast(prepared)).await {
        Ok(answer) => answer.map_err(|status| {
            let code = carecord_comm::code_name(status.code());
            format!("rpc error: code = {code} desc = {}", status.message())
        }),
        Err(_) => Err("rpc error: code = DeadlineExceeded desc = context deadline exceeded".into()),
    }
}

/// A refusal is the client's fault and final; anything else another orderer may do better.
fn judge(orderer: &Orderer, answer: &BroadcastResponse) -> Result<(), Status> {
    let (status, info) = (answer.status().as_str_name(), answer.info.as_str());
    tracing::warn!(orderer = orderer.node.address, status, info, "orderer refused");
    if (400..500).contains(&answer.status) {
        return Err(Status::aborted(format!(
            "received unsuccessful response from orderer: status={status}, info={info}"
        )));
    }
    Ok(())
}
