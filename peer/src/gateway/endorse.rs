//! Endorse: enough peers of enough organisations sign the same result; the client gets the transaction to sign.
//!
//! The first endorsement comes from the gateway's own organisation; what it touched tells which others are needed.

use std::{
    sync::Arc,
    time::{Duration, Instant},
};

use bytes::Bytes;
use carecord_channel::policy::Need;
use carecord_comm::{InTurn, TOO_FEW, with_details};
use carecord_monitoring::stages::{self, Stage};
use carecord_proto::{
    common::Envelope,
    gateway::{EndorseRequest, EndorseResponse, ErrorDetail},
    proposal::Opened,
    protos::{ChaincodeCall, ChaincodeInterest, Endorsement, ProposalResponse, SignedProposal},
    transaction,
};
use futures::{StreamExt, stream::FuturesUnordered};
use tonic::{Code, Status};

use super::{
    answer::Failure,
    endorsers::{Endorser, endorsers},
    in_time,
    layouts::{need, no_metadata, search},
    plan::{Differs, PeerIndex, Plan},
};
use crate::{channel::Channel, endorser::Purpose, peer::Peer, readiness};

const FIRST_LATE: &str = "endorsement timeout expired while collecting first endorsement";
const LATE: &str = "endorsement timeout expired while collecting endorsements";
const FIRST_FAILED: &str = "failed to endorse transaction, see attached details for more info";
const FAILED: &str =
    "failed to collect enough transaction endorsements, see attached details for more info";
const PROTECT: &str = "no endorsers found in the gateway's organization; retry specifying endorsing \
     organization(s) to protect transient data";

/// How long to wait before each further attempt while the peers are divided.
///
/// A client that acts on its last commit meets peers of which one is often still a block behind. Fabric aborts then and
/// leaves the repeating to the client.
const DIVIDED: [Duration; 4] = [
    Duration::from_millis(20),
    Duration::from_millis(40),
    Duration::from_millis(80),
    Duration::from_millis(160),
];

/// What a peer said to the proposal.
type Answer = (PeerIndex, Result<ProposalResponse, Failure>);

/// One transaction's way to its endorsements.
struct Collecting<'a> {
    peer: &'a Arc<Peer>,
    channel: Option<Arc<Channel>>,
    signed: &'a SignedProposal,
    opened: &'a Arc<Opened>,
    endorsers: Vec<Endorser>,
    /// Whether the client has chosen them.
    at_most: bool,
    deadline: Option<Instant>,
}

/// Collects endorsements and joins them to a transaction.
pub(super) async fn endorse(
    peer: &Arc<Peer>,
    request: EndorseRequest,
    at_most: bool,
    deadline: Option<Instant>,
) -> Result<EndorseResponse, Status> {
    if request == EndorseRequest::default() {
        return Err(Status::invalid_argument("an endorse request is required"));
    }
    let signed = request.proposed_transaction.unwrap_or_default();
    if signed.proposal_bytes.is_empty() {
        let text = "the proposed transaction must contain a signed proposal";
        return Err(Status::invalid_argument(text));
    }
    let opened = Opened::open(&signed)
        .map(Arc::new)
        .map_err(|error| Status::invalid_argument(error.to_string()))?;
    peer.refuse_unopened(opened.channel_id())?;
    readiness::require(peer, opened.channel_id(), &opened.chaincode).await?;
    let channel = peer.channel(opened.channel_id());
    let mut endorsers = endorsers(peer, channel.as_ref(), &opened.chaincode);
    let mut named = request.endorsing_organizations;
    if at_most {
        endorsers.retain(|endorser| named.iter().any(|org| org == endorser.msp_id()));
        named.clear();
    }
    let collecting = Collecting {
        peer,
        channel,
        signed: &signed,
        opened: &opened,
        endorsers,
        at_most,
        deadline,
    };
    let begun = Instant::now();
    let collected = collecting.endorsements(&named).await;
    stages::tell(Stage::Endorse, opened.tx_id(), begun, collected.is_ok());
    // The first endorsement fails when the contract refuses. Any other failure may be the network's.
    if let (Err(status), Some(channel)) = (&collected, &collecting.channel)
        && status.message() != FIRST_FAILED
    {
        channel.note_attempt();
    }
    let (payload, endorsements) = collected?;
    let responses: Vec<_> =
        endorsements.into_iter().map(|endorsement| success(payload.clone(), endorsement)).collect();
    let payload = transaction::build(&opened, &responses)
        .map_err(|error| Status::aborted(format!("failed to assemble transaction: {error}")))?;
    let prepared = Envelope { payload, signature: Bytes::new() };
    Ok(EndorseResponse { prepared_transaction: Some(prepared) })
}

fn success(payload: Bytes, endorsement: Endorsement) -> ProposalResponse {
    let response = carecord_proto::protos::Response { status: 200, ..Default::default() };
    ProposalResponse {
        response: Some(response),
        payload,
        endorsement: Some(endorsement),
        ..ProposalResponse::default()
    }
}

// === impl Collecting ===

impl Collecting<'_> {
    /// The payload on which enough peers agree, and their endorsements.
    async fn endorsements(&self, orgs: &[String]) -> Result<(Bytes, Vec<Endorsement>), Status> {
        let mut waits = DIVIDED.into_iter();
        loop {
            let mut plan = if orgs.is_empty() {
                self.plan_from_first().await?
            } else {
                self.plan_for_orgs(orgs)?
            };
            let wait = waits.next();
            let collecting = async { Ok(self.collect(&mut plan, wait.is_some()).await) };
            if let Some(completed) = in_time(self.deadline, LATE, collecting).await? {
                return Ok(completed);
            }
            match wait {
                Some(wait) if plan.is_divided() => tokio::time::sleep(wait).await,
                _ => return Err(with_details(Code::Aborted, FAILED, plan.into_details())),
            }
        }
    }

    /// One peer of each organisation that the client names.
    fn plan_for_orgs(&self, orgs: &[String]) -> Result<Plan<'_>, Status> {
        let missing: Vec<&str> =
            orgs.iter().filter(|org| self.peers_of(org) == 0).map(String::as_str).collect();
        if !missing.is_empty() {
            return Err(Status::unavailable(format!(
                "failed to find any endorsing peers for org(s): {}",
                missing.join(", ")
            )));
        }
        let need = Need::all(orgs.iter().map(|org| Need::Signers(org.clone(), 1)));
        Ok(self.plan_for(need.into()))
    }

    /// A first endorsement, and the plan that follows from what it touched.
    async fn plan_from_first(&self) -> Result<Plan<'_>, Status> {
        let own = self.peer.config().signer.msp_id();
        let is_own = |endorser: &Endorser| endorser.msp_id() == own;
        let has_transient = !self.opened.transient().is_empty();
        let mut firsts: Vec<PeerIndex> =
            (0..self.endorsers.len()).filter(|index| is_own(&self.endorsers[*index])).collect();
        if firsts.is_empty() {
            if has_transient {
                return Err(Status::failed_precondition(PROTECT));
            }
            // Nobody at home can run it: begin with whomever the chaincode's policy names.
            firsts = self.plan(&self.default_interest())?.next_endorsers();
        }
        let first = in_time(self.deadline, FIRST_LATE, self.first(&firsts)).await?;
        let (index, response) = first;
        let interest = response.interest.clone().filter(|it| !it.chaincodes.is_empty());
        let interest = interest.unwrap_or_else(|| self.default_interest());
        let mut plan = match has_transient {
            true => self.protected_plan(&interest)?,
            false => self.plan(&interest)?,
        };
        // The first answer cannot differ from itself.
        let _ = plan.endorsed(index, response);
        Ok(plan)
    }

    /// A plan by which transient data goes to members of the collections alone, whether or not they read them.
    fn protected_plan(&self, interest: &ChaincodeInterest) -> Result<Plan<'_>, Status> {
        let mut careful = interest.clone();
        let mut collections = Vec::new();
        for call in careful.chaincodes.iter_mut().filter(|call| call.no_private_reads) {
            call.no_private_reads = false;
            collections.extend(call.collection_names.iter().cloned());
        }
        self.plan(&careful).map_err(|refused| {
            if collections.is_empty() || self.plan(interest).is_err() {
                return refused;
            }
            Status::failed_precondition(format!(
                "requires endorsement from organisation(s) that are not in the distribution policy \
                 of the private data collection(s): [{}]; retry specifying trusted endorsing \
                 organizations to protect transient data",
                collections.join(" ")
            ))
        })
    }

    async fn first(
        &self,
        candidates: &[PeerIndex],
    ) -> Result<(PeerIndex, ProposalResponse), Status> {
        let mut details = Vec::new();
        let ask = |peer: PeerIndex| (self.propose(peer), self.endorsers[peer].silence());
        let mut asking = InTurn::new((0..candidates.len()).map(|at| ask(candidates[at])));
        while let Some((peer, answer)) = asking.next().await {
            match answer {
                Ok(response) => return Ok((peer, response)),
                Err(failure) => details.push(self.detail(peer, &failure)),
            }
        }
        Err(with_details(Code::Aborted, FIRST_FAILED, details))
    }

    fn plan(&self, interest: &ChaincodeInterest) -> Result<Plan<'_>, Status> {
        let unsatisfiable = |reason: &str| {
            Status::failed_precondition(format!(
                "no combination of peers can be derived which satisfy the endorsement policy: {reason}"
            ))
        };
        let channel = self.channel.as_ref().ok_or_else(|| {
            let (chaincode, channel) = (&self.opened.chaincode, self.opened.channel_id());
            unsatisfiable(&no_metadata(chaincode, channel))
        })?;
        let need = need(channel, interest).map_err(|reason| unsatisfiable(&reason))?;
        // A transaction without any endorsement is none.
        if need.is_met(&|_| 0) || !need.is_met(&|_| usize::MAX) {
            return Err(unsatisfiable("no principal combination satisfies it"));
        }
        let search = need.lists_ways().then(|| search(channel, interest)).transpose();
        let is_met = need.is_met(&|org| self.peers_of(org));
        let plan =
            self.plan_for(need).with_search(search.map_err(|reason| unsatisfiable(&reason))?);
        if !is_met && !plan.is_possible() {
            if self.at_most {
                return Err(Status::failed_precondition(TOO_FEW));
            }
            return Err(Status::failed_precondition(format!(
                "failed to select a set of endorsers that satisfy the endorsement policy due to \
                 unavailability of peers: [{}]",
                self.unavailable().join(" ")
            )));
        }
        Ok(plan)
    }

    fn plan_for(&self, need: Arc<Need>) -> Plan<'_> {
        Plan::new(need, self.endorsers.iter().map(|it| (it.msp_id(), it.answers())))
    }

    /// Asks whom the plan names until it is complete, or nobody is left.
    ///
    /// If it `may_repeat`, a peer that lags is rather asked again than a silent one waited for.
    async fn collect(
        &self,
        plan: &mut Plan<'_>,
        may_repeat: bool,
    ) -> Option<(Bytes, Vec<Endorsement>)> {
        let (mut answers, mut silences) = (FuturesUnordered::new(), FuturesUnordered::new());
        loop {
            for peer in plan.next_endorsers() {
                answers.push(self.propose(peer));
                silences.push(async move {
                    self.endorsers[peer].silence().await;
                    peer
                });
            }
            let completed = plan.completed();
            if completed.is_some() || (may_repeat && plan.is_divided() && !plan.expects_answer()) {
                return completed;
            }
            tokio::select! {
                biased;
                answer = answers.next() => self.note(plan, answer?),
                Some(peer) = silences.next() => plan.fell_silent(peer),
            }
        }
    }

    fn note(&self, plan: &mut Plan<'_>, (peer, answer): Answer) {
        let failure = match answer.map(|response| plan.endorsed(peer, response)) {
            Ok(Ok(())) => return,
            Ok(Err(Differs)) => {
                tracing::warn!(
                    channel = self.opened.channel_id(),
                    chaincode = self.opened.chaincode,
                    endorser = self.endorsers[peer].address(),
                    "ProposalResponsePayloads do not match"
                );
                Failure::unavailable("ProposalResponsePayloads do not match")
            }
            Err(failure) => failure,
        };
        if failure.code == Code::Unknown {
            plan.refused();
        }
        plan.failed(peer, self.detail(peer, &failure));
    }

    async fn propose(&self, peer: PeerIndex) -> Answer {
        let (endorser, opened) = (&self.endorsers[peer], Some(self.opened));
        (peer, endorser.propose(self.peer, self.signed, opened, Purpose::Endorse).await)
    }

    fn detail(&self, peer: PeerIndex, failure: &Failure) -> ErrorDetail {
        let endorser = &self.endorsers[peer];
        failure.detail(endorser.address(), endorser.msp_id())
    }

    fn default_interest(&self) -> ChaincodeInterest {
        let name = self.opened.chaincode.clone();
        ChaincodeInterest { chaincodes: vec![ChaincodeCall { name, ..ChaincodeCall::default() }] }
    }

    fn peers_of(&self, org: &str) -> usize {
        self.endorsers.iter().filter(|endorser| endorser.msp_id() == org).count()
    }

    fn unavailable(&self) -> Vec<&str> {
        self.endorsers.iter().filter(|it| !it.answers()).map(Endorser::address).collect()
    }
}
