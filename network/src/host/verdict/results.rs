//! Judges a channel by what becomes of transactions at this peer, and sends a probe when real ones do not tell (decision 93).
//!
//! The probe is an ordinary transaction of the health chaincode that writes nothing. It goes through the peer's gateway, so it uses
//! the connections, endorsers, orderers and disks that a clinician's transaction uses.

use std::sync::Weak;
use std::time::{Duration, Instant};

use carecord_peer::Peer;
use carecord_sdk::{Deadlines, Gateway};
use tokio::runtime::Handle;

use super::schedule::{Evidence, Schedule};
use crate::host::own_ledger;

/// Every release has this function, on every kind of channel, and it is open to administrators.
const FUNCTION: &str = "identity:Orgs";
const STEP_TIMEOUT: Duration = Duration::from_secs(15);

/// The steps of a probe, as the label `step` names them.
pub(super) const STEPS: [&str; 3] = [ENDORSE, ORDER, COMMIT];
const ENDORSE: &str = "endorse";
const ORDER: &str = "order";
const COMMIT: &str = "commit";

/// The peer of this process.
pub(super) struct OwnPeer {
    /// This thread must not keep the ledgers open after the node has ended.
    pub(super) peer: Weak<Peer>,
    /// Its connections must be used and made on its own runtime, which outlives a session's.
    pub(super) runtime: Handle,
}

/// Why a probe did not commit.
#[derive(Clone)]
pub(super) struct Failed {
    pub(super) step: &'static str,
    pub(super) cause: String,
    at: Instant,
}

/// What is known of one channel's results.
pub(super) struct Observer {
    channel: String,
    schedule: Schedule,
    /// Since when the peer's own connections have not shown that it has the newest block.
    unconfirmed_since: Option<Instant>,
    failed: Option<Failed>,
    /// The ledger's height before the last probe, if that was paid for and has failed.
    refundable_at: Option<u64>,
    /// The probes that may have reached the ledger, until the exporter has counted them.
    pub(super) uncounted: u64,
}

impl OwnPeer {
    fn evidence(&self, channel: &str) -> Evidence {
        let channel = self.peer.upgrade().and_then(|peer| peer.channel(channel));
        let results = channel.map(|channel| channel.results()).unwrap_or_default();
        Evidence { last_commit: results.last_commit, doubted_since: results.unanswered_since }
    }

    /// Whether the peer's ledger shows that a channel has no record.
    pub(super) fn has_no_records(&self, channel: &str) -> bool {
        let channel = self.peer.upgrade().and_then(|peer| peer.channel(channel));
        channel.is_some_and(|channel| own_ledger::has_records(&channel) == Some(false))
    }

    fn height(&self, channel: &str) -> Option<u64> {
        Some(self.peer.upgrade()?.channel(channel)?.ledger().height())
    }

    async fn has_newest_block(&self, channel: &str) -> bool {
        let Some(peer) = self.peer.upgrade() else { return false };
        let Some(channel) = peer.channel(channel) else { return false };
        let asking = self.runtime.spawn(async move { peer.has_newest_block(&channel).await });
        asking.await.unwrap_or(false)
    }
}

impl Observer {
    pub(super) fn new(channel: &str) -> Self {
        Self {
            channel: channel.to_owned(),
            schedule: Schedule::new(Instant::now()),
            unconfirmed_since: None,
            failed: None,
            refundable_at: None,
            uncounted: 0,
        }
    }

    /// The last probe's failure, unless a transaction has committed since.
    pub(super) fn failure(&self, own: &OwnPeer) -> Option<&Failed> {
        let last_commit = own.evidence(&self.channel).last_commit;
        self.failed.as_ref().filter(|failed| last_commit < Some(failed.at))
    }

    /// Forgets a failure that nodes which are down explain. The doubt stays, so a probe follows when they are back.
    pub(super) fn excuse(&mut self) {
        self.failed = None;
        self.unconfirmed_since = None;
    }

    /// Sends a probe if one is due. So many `peers` share the channel's allowance.
    pub(super) async fn observe(&mut self, own: &OwnPeer, gateway: &Gateway, peers: u32) {
        if own.has_newest_block(&self.channel).await {
            self.unconfirmed_since = None;
            if self
                .refundable_at
                .take()
                .is_some_and(|height| own.height(&self.channel) == Some(height))
            {
                self.schedule.refund(peers);
            }
        } else {
            self.unconfirmed_since.get_or_insert_with(Instant::now);
        }
        let mut evidence = own.evidence(&self.channel);
        // A busy peer can lack the newest block all the time.
        self.unconfirmed_since =
            self.unconfirmed_since.filter(|since| evidence.last_commit < Some(*since));
        // A probe that the gateway never saw has left no doubt there.
        let failed_since = self.failure(own).map(|failed| failed.at);
        let doubts = [evidence.doubted_since, self.unconfirmed_since, failed_since];
        evidence.doubted_since = doubts.into_iter().flatten().min();
        if !self.schedule.is_due(evidence, peers, Instant::now()) {
            return;
        }
        let at = Instant::now();
        let height = own.height(&self.channel);
        let (may_be_ordered, outcome) = Box::pin(probe(gateway, &self.channel)).await;
        if may_be_ordered {
            self.schedule.spend(peers, at);
            self.refundable_at = height.filter(|_| outcome.is_err());
            self.uncounted += 1;
        }
        let at = failed_since.unwrap_or(at);
        self.failed = outcome.err().map(|(step, cause)| Failed { step, cause, at });
    }
}

/// Returns whether the transaction may have reached the ledger, and the step that failed with its cause.
async fn probe(gateway: &Gateway, channel: &str) -> (bool, Result<(), (&'static str, String)>) {
    let deadlines = Deadlines {
        evaluate: STEP_TIMEOUT,
        endorse: STEP_TIMEOUT,
        submit: STEP_TIMEOUT,
        commit_status: STEP_TIMEOUT,
    };
    let network = gateway.clone().with_deadlines(deadlines).network(channel);
    let contract = network.contract(carecord_health::NAME);
    let endorsing = async { contract.proposal(FUNCTION).build()?.endorse().await };
    let transaction = match endorsing.await {
        Ok(transaction) => transaction,
        Err(error) => return (false, Err((ENDORSE, error.to_string()))),
    };
    let commit = match transaction.submit().await {
        Ok(commit) => commit,
        // An orderer that did not answer may have ordered it all the same.
        Err(error) => return (true, Err((ORDER, error.to_string()))),
    };
    let committed = commit.wait_valid().await;
    (true, committed.map(drop).map_err(|error| (COMMIT, error.to_string())))
}
