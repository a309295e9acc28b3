//! A proposal: what is asked of a chaincode, signed by the caller.

use std::collections::BTreeMap;
use std::time::{SystemTime, UNIX_EPOCH};

use bytes::Bytes;
use carecord_health::homes::{MAIN_ONLY, Target};
use carecord_proto::gateway::{EndorseRequest, EvaluateRequest};
use carecord_proto::proposal::{Request, build_request};
use carecord_proto::protos::SignedProposal;
use futures::future::BoxFuture;
use prost::Message;

use crate::effect::is_change;
use crate::routing::frozen;
use crate::span::Span;
use crate::{Error, Network, Transaction};

/// Random bytes in a nonce, as all Fabric clients use.
const NONCE_BYTES: usize = 24;

/// Collects what a proposal is to contain.
#[derive(Clone)]
pub struct ProposalBuilder {
    network: Network,
    chaincode: String,
    args: Vec<Bytes>,
    transient: BTreeMap<String, Bytes>,
    organisations: Vec<String>,
    at_most: bool,
    is_init: bool,
}

/// A signed proposal.
#[derive(Clone)]
pub struct Proposal {
    network: Network,
    tx_id: String,
    signed: SignedProposal,
    organisations: Vec<String>,
    at_most: bool,
    is_change: bool,
}

/// The caller's clock, as a header carries it.
pub(crate) fn now() -> prost_types::Timestamp {
    let since_epoch = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    prost_types::Timestamp {
        seconds: since_epoch.as_secs() as i64,
        nanos: since_epoch.subsec_nanos() as i32,
    }
}

// === impl ProposalBuilder ===

impl ProposalBuilder {
    pub(crate) fn new(network: Network, chaincode: &str, function: &str) -> Self {
        Self {
            network,
            chaincode: chaincode.to_owned(),
            args: vec![Bytes::copy_from_slice(function.as_bytes())],
            transient: BTreeMap::new(),
            organisations: Vec::new(),
            at_most: false,
            is_init: false,
        }
    }

    pub(crate) fn function(&self) -> &str {
        std::str::from_utf8(&self.args[0]).unwrap_or_default()
    }

    pub(crate) fn target(&self) -> Target {
        Target::of(self.function(), &self.args[1..])
    }

    /// An argument as text. It is empty if there is none.
    pub(crate) fn argument(&self, at: usize) -> &str {
        self.args.get(at + 1).and_then(|it| std::str::from_utf8(it).ok()).unwrap_or_default()
    }

    pub(crate) fn with_argument(&self, at: usize, value: &str) -> Self {
        let mut copy = self.clone();
        if let Some(argument) = copy.args.get_mut(at + 1) {
            *argument = value.to_owned().into();
        }
        copy
    }

    /// A copy for another channel, with `prefix` before the function's name.
    pub(crate) fn on(&self, network: &Network, prefix: &str) -> Self {
        let mut copy = Self { network: network.clone(), ..self.clone() };
        copy.args[0] = format!("{prefix}{}", self.function()).into();
        copy
    }

    /// Appends arguments.
    pub fn arguments<A: Into<Bytes>>(mut self, args: impl IntoIterator<Item = A>) -> Self {
        self.args.extend(args.into_iter().map(Into::into));
        self
    }

    /// Adds a value that endorsers see and the ledger does not.
    pub fn transient(mut self, name: &str, value: impl Into<Bytes>) -> Self {
        self.transient.insert(name.to_owned(), value.into());
        self
    }

    /// Names the organisations whose peers endorse (or evaluate), instead of the gateway's plan.
    pub fn organisations<S: Into<String>>(mut self, names: impl IntoIterator<Item = S>) -> Self {
        self.organisations = names.into_iter().map(Into::into).collect();
        self
    }

    /// Lets the gateway choose endorsers among these organisations alone; it refuses if they are too few. A gateway that is not ours
    /// asks all of them.
    pub fn among<S: Into<String>>(self, names: impl IntoIterator<Item = S>) -> Self {
        Self { at_most: true, ..self.organisations(names) }
    }

    /// Makes it the call that initialises a chaincode whose definition asks for one.
    pub fn init(mut self) -> Self {
        self.is_init = true;
        self
    }

    /// Fixes nonce and time, and signs.
    pub fn build(self) -> Result<Proposal, Error> {
        let mut nonce = vec![0; NONCE_BYTES];
        getrandom::fill(&mut nonce).map_err(|_| Error::NoRandomness)?;
        let is_change =
            is_change(&self.chaincode, self.function().trim_start_matches(MAIN_ONLY).as_bytes());
        let (proposal, tx_id) = build_request(Request {
            channel_id: self.network.name.clone(),
            chaincode: self.chaincode,
            args: self.args,
            transient: self.transient,
            creator: self.network.gateway.signer.serialized(),
            nonce: nonce.into(),
            timestamp: now(),
            is_init: self.is_init,
        });
        let proposal_bytes = Bytes::from(proposal.encode_to_vec());
        let signature = self.network.gateway.sign(&proposal_bytes)?;
        let signed = SignedProposal { proposal_bytes, signature };
        let Self { network, organisations, at_most, .. } = self;
        Ok(Proposal { network, tx_id, signed, organisations, at_most, is_change })
    }
}

// === impl Proposal ===

impl Proposal {
    /// The id that the transaction will have.
    pub fn tx_id(&self) -> &str {
        &self.tx_id
    }

    /// Runs it on one peer; nothing is ordered.
    pub async fn evaluate(self) -> Result<Bytes, Error> {
        let gateway = &self.network.gateway;
        let message = EvaluateRequest {
            transaction_id: self.tx_id,
            channel_id: self.network.name.clone(),
            proposed_transaction: Some(self.signed),
            target_organizations: self.organisations,
        };
        let answer = gateway
            .call(&message, gateway.deadlines.evaluate, |mut peer, it| async move {
                peer.evaluate(it).await
            })
            .await
            .map_err(|status| Error::gateway("evaluate", status))?
            .into_inner();
        Ok(answer.result.ok_or(Error::Answer("evaluation without result"))?.payload)
    }

    /// Has it endorsed as the chaincode's policy asks.
    ///
    /// If a patient's move is in the way, this first submits `moves:Interrupt` on the main channel.
    pub async fn endorse(self) -> Result<Transaction, Error> {
        let at_home =
            carecord_health::home::parent(self.network.name()).map(|_| Box::new(self.clone()));
        match (self.endorse_once().await, at_home) {
            (Err(error), Some(again)) if error.is_refused(frozen::FROZEN) => {
                let home = again.network.clone();
                let repeated: BoxFuture<'_, _> = Box::pin(frozen::endorse(*again, home));
                repeated.await
            }
            (answer, _) => answer,
        }
    }

    pub(crate) async fn endorse_once(self) -> Result<Transaction, Error> {
        let span = Span::begin(&self.tx_id);
        let gateway = &self.network.gateway;
        let message = EndorseRequest {
            transaction_id: self.tx_id.clone(),
            channel_id: self.network.name.clone(),
            proposed_transaction: Some(self.signed),
            endorsing_organizations: self.organisations,
        };
        let at_most = self.at_most;
        let answer = gateway
            .call(&message, gateway.deadlines.endorse, |mut peer, mut it| async move {
                if at_most {
                    it.metadata_mut().insert(carecord_comm::AT_MOST, 1.into());
                }
                peer.endorse(it).await
            })
            .await
            .map_err(|status| Error::gateway("endorse", status))?
            .into_inner();
        let envelope = answer.prepared_transaction.ok_or(Error::Answer("no transaction"))?;
        Transaction::new(self.network, self.tx_id, envelope, span, self.is_change)
    }
}
