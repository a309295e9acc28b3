//! What this node says of itself at the beginning of each stream to another consenter.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicU64, Ordering};

use bytes::Bytes;
use carecord_consensus::NodeId;
use carecord_proto::carecord::orderer::Hello;

use crate::storage::Incarnation;

/// Kept by the channel's task, read by its streams.
#[derive(Debug)]
pub(crate) struct Greeting {
    incarnation: Incarnation,
    /// Its header hash, from when this node is a consenter.
    first_block: OnceLock<Bytes>,
    /// 0 while this node is no consenter.
    own: AtomicU64,
    term: AtomicU64,
    log_end: AtomicU64,
    /// The epoch of this node's last readmission, and the index up to which its vote floor stands in for its log.
    epoch: AtomicU64,
    floor: AtomicU64,
}

// === impl Greeting ===

impl Greeting {
    pub(crate) fn new(incarnation: Incarnation) -> Self {
        let zero = || AtomicU64::new(0);
        Self {
            incarnation,
            first_block: OnceLock::new(),
            own: zero(),
            term: zero(),
            log_end: zero(),
            epoch: zero(),
            floor: zero(),
        }
    }

    /// This node takes part as `own` from now on.
    pub(crate) fn begin(&self, own: NodeId, first_block: Bytes, term: u64, log_end: u64) {
        self.first_block.get_or_init(|| first_block);
        self.note(term, log_end);
        self.own.store(own, Ordering::Release);
    }

    pub(crate) fn incarnation(&self) -> Incarnation {
        self.incarnation
    }

    /// To be called before [`Self::begin`].
    pub(crate) fn set_readmission(&self, epoch: u64, floor: u64) {
        self.epoch.store(epoch, Ordering::Release);
        self.floor.store(floor, Ordering::Release);
    }

    /// This node follows from now on.
    pub(crate) fn end(&self) {
        self.own.store(0, Ordering::Release);
    }

    /// How far log and term are; to be called before a message tells anybody of it.
    pub(crate) fn note(&self, term: u64, log_end: u64) {
        self.term.store(term, Ordering::Release);
        self.log_end.store(log_end, Ordering::Release);
    }

    /// The id under which it takes part, if it does.
    pub(crate) fn own(&self) -> Option<NodeId> {
        Some(self.own.load(Ordering::Acquire)).filter(|own| *own != 0)
    }

    /// Whether `hello` is of a chain that has only its name in common with this one.
    pub(crate) fn is_of_another_chain(&self, hello: &Hello) -> bool {
        !hello.first_block.is_empty()
            && self.first_block.get().is_some_and(|own| *own != hello.first_block)
    }

    pub(crate) fn hello(&self, to: NodeId) -> Option<Hello> {
        Some(Hello {
            from: self.own()?,
            to,
            incarnation: Bytes::copy_from_slice(self.incarnation.bytes()),
            term: self.term.load(Ordering::Acquire),
            log_end: self.log_end.load(Ordering::Acquire).max(self.floor.load(Ordering::Acquire)),
            epoch: self.epoch.load(Ordering::Acquire),
            first_block: self.first_block.get().cloned().unwrap_or_default(),
        })
    }
}
