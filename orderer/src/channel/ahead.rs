//! Evidence that a peer or another orderer has more blocks than this orderer.
//!
//! Place in the flow: nodes ask Deliver for the block after their last one. A request above this orderer's height shows that
//! the chain is longer. An orderer with new data orders nothing while such requests keep coming: it would fork the chain.
//! After its first committed block it ignores them, so no member can stop a running channel this way.

use std::fmt;
use std::time::{Duration, Instant};

use carecord_blocks::deliver::Request;
use carecord_channel::SignedData;
use carecord_proto::common::Block;
use carecord_proto::{block, envelope::Opened, wellformed::open_envelope};
use parking_lot::Mutex;

use super::{Shared, now};

/// The time within which running peers and followers that have more blocks ask for the next one.
pub(super) const SETTLING: Duration = Duration::from_secs(3);
/// How long a request counts. A node that is ahead asks each orderer again well within this time.
const LIFETIME: Duration = Duration::from_secs(30);
/// The policy that a node must satisfy to be believed.
const READERS: &str = "/Channel/Readers";

/// What is known of nodes with more blocks.
#[derive(Debug)]
pub(crate) struct Ahead {
    /// The highest height that a node has recently shown.
    highest: Mutex<Option<NodeAhead>>,
    /// Until when clients' envelopes are held back, so that such a node can show up first.
    held_until: Option<Instant>,
}

/// A node that has more blocks.
#[derive(Clone, Debug)]
pub(crate) struct NodeAhead {
    pub(crate) height: u64,
    msp_id: String,
    seen: Instant,
}

impl Ahead {
    /// `genesis` is given if it is the only block here. Unless it was made just now, others may have blocks after it.
    pub(super) fn new(genesis: Option<&Block>) -> Self {
        let is_old = |made: i64| now().saturating_sub(made) > SETTLING.as_secs() as i64;
        let holds = genesis.is_some_and(|genesis| made_at(genesis).is_none_or(is_old));
        Self { highest: Mutex::new(None), held_until: holds.then(|| Instant::now() + SETTLING) }
    }

    /// Returns once nodes with more blocks have had their time to show up.
    pub(super) async fn settled(&self) {
        if let Some(until) = self.held_until.filter(|until| Instant::now() < *until) {
            tokio::time::sleep_until(until.into()).await;
        }
    }
}

/// When a genesis block was made, in seconds since 1970.
fn made_at(genesis: &Block) -> Option<i64> {
    let envelope = open_envelope(block::envelopes(genesis).first()?).ok()?;
    Some(Opened::open(&envelope).ok()?.channel_header.timestamp?.seconds)
}

impl Shared {
    /// Notes a Deliver request, if a peer or an orderer of the channel signed it and it starts above this node's height.
    pub(crate) fn note_reader(&self, request: &Request) {
        let is_above = |start: &u64| self.has_new_data() && *start > self.stored();
        let Some(height) = request.start_number().filter(is_above) else { return };
        let bundle = self.bundle.load();
        let Ok(identity) = bundle.msps().identity(&request.creator) else { return };
        let signed = SignedData {
            identity: request.creator.clone(),
            data: request.payload.clone(),
            signature: request.signature.clone(),
        };
        if !identity.is_node() || bundle.evaluate(READERS, &[signed]).is_err() {
            return;
        }
        let mut known = self.ahead.highest.lock();
        if known.as_ref().is_none_or(|it| it.height <= height || it.seen.elapsed() > LIFETIME) {
            let msp_id = identity.msp_id().to_owned();
            *known = Some(NodeAhead { height, msp_id, seen: Instant::now() });
        }
    }

    /// The node that has more blocks, as long as this node's data is new.
    pub(crate) fn node_ahead(&self) -> Option<NodeAhead> {
        if !self.has_new_data() {
            return None;
        }
        let known = self.ahead.highest.lock().clone();
        known.filter(|it| it.height > self.stored() && it.seen.elapsed() <= LIFETIME)
    }
}

impl fmt::Display for NodeAhead {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "a node of {} has {} blocks, more than this orderer", self.msp_id, self.height)
    }
}
