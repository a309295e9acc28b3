//! One channel that the peer is on: its ledger, who waits for its blocks, and its chaincodes.

use std::sync::{
    Arc,
    atomic::{AtomicBool, Ordering},
};
use std::time::Instant;

use carecord_channel::Bundle;
use carecord_ledger::{Error as LedgerError, Ledger};
use carecord_proto::{
    block::envelopes,
    common::{Block, Envelope},
    envelope,
    protos::{ChaincodeEvent, TxValidationCode},
    transaction,
    wellformed::open_envelope,
};
use parking_lot::Mutex;
use tokio::sync::{Semaphore, watch};

use crate::{
    chaincode::Definitions,
    config::MAX_BLOCK_READS,
    events::{CommittedBlock, Crowded, Events, TxStatus},
    freshness::Freshness,
    privdata::{Keeper, Notes},
    readiness::Readiness,
    results::Results,
    snapshot::Snapshots,
};

/// A channel of this peer; shared by everything that serves it.
pub struct Channel {
    ledger: Arc<Ledger>,
    events: Arc<Events>,
    definitions: Definitions,
    halted: Mutex<Option<String>>,
    is_shut_out: AtomicBool,
    freshness: Freshness,
    readiness: Readiness,
    results: Mutex<Results>,
    snapshots: Snapshots,
    notes: Notes,
    keeper: Keeper,
    block_reads: Arc<Semaphore>,
}

// === impl Channel ===

impl Channel {
    /// The channel, and the work that brings its private write sets to the disk.
    pub(crate) fn new(ledger: Ledger, snapshots: Snapshots) -> (Self, impl Future<Output = ()>) {
        let ledger = Arc::new(ledger);
        let (notes, noting) = Notes::new(Arc::clone(&ledger));
        let events = Arc::new(Events::new(ledger.height()));
        let channel = Self {
            ledger,
            events,
            definitions: Definitions::default(),
            halted: Mutex::default(),
            is_shut_out: AtomicBool::default(),
            freshness: Freshness::default(),
            readiness: Readiness::default(),
            results: Mutex::default(),
            snapshots,
            notes,
            keeper: Keeper::default(),
            block_reads: Arc::new(Semaphore::new(MAX_BLOCK_READS)),
        };
        (channel, noting)
    }

    /// The channel's name.
    pub fn id(&self) -> &str {
        self.ledger.channel_id()
    }

    /// The ledger; only the committer may write to it.
    pub fn ledger(&self) -> &Arc<Ledger> {
        &self.ledger
    }

    /// The configuration in force.
    pub fn bundle(&self) -> Arc<Bundle> {
        self.ledger.bundle()
    }

    /// A height that can be waited on; blocks below it are committed.
    pub fn height(&self) -> watch::Receiver<u64> {
        self.events.height()
    }

    /// Changes when another configuration is in force.
    pub(crate) fn configurations(&self) -> watch::Receiver<u64> {
        self.events.configurations()
    }

    /// Why the channel goes no further, if it does not.
    pub fn halted(&self) -> Option<String> {
        self.halted.lock().clone()
    }

    /// Whether every orderer of the channel refuses this peer: it gets no block any more, also not the one that says why.
    pub fn is_shut_out(&self) -> bool {
        self.is_shut_out.load(Ordering::Relaxed)
    }

    /// Whether circles may take people's status from this copy of the channel.
    ///
    /// A peer that is shut out gets no more blocks. It goes on with its last copy for the people of the circle's other member, whose own
    /// peer endorses too. [`Channel::has_member`] refuses its own people.
    pub fn serves_circles(&self) -> bool {
        self.freshness.is_current() || self.is_shut_out()
    }

    /// Whether home channels may take people's status from this copy of their main channel.
    pub fn serves_homes(&self) -> bool {
        self.freshness.is_current() && !self.is_shut_out()
    }

    /// Whether an organisation is a member of the channel, as far as a peer of `own_msp_id` can know.
    pub fn has_member(&self, msp_id: &str, own_msp_id: &str) -> bool {
        let is_listed = self.bundle().application().is_some_and(|it| it.group_of(msp_id).is_some());
        is_listed && !(msp_id == own_msp_id && self.is_shut_out())
    }

    /// What became of the transactions that this peer's gateway has handled lately.
    pub fn results(&self) -> Results {
        *self.results.lock()
    }

    /// Notes that the gateway has submitted a transaction, or could not get it endorsed.
    pub(crate) fn note_attempt(&self) {
        self.results.lock().note_attempt(Instant::now());
    }

    /// Notes the commit of a transaction that the gateway has submitted.
    pub(crate) fn note_commit(&self, code: TxValidationCode) {
        self.results.lock().note_commit(code, Instant::now());
    }

    pub(crate) fn freshness(&self) -> &Freshness {
        &self.freshness
    }

    pub(crate) fn readiness(&self) -> &Readiness {
        &self.readiness
    }

    /// Notes what the orderers say of this peer; gives what was noted before.
    pub(crate) fn set_shut_out(&self, is_shut_out: bool) -> bool {
        self.is_shut_out.swap(is_shut_out, Ordering::Relaxed)
    }

    /// Turns for the threads that read the block log for clients.
    pub(crate) fn block_reads(&self) -> &Arc<Semaphore> {
        &self.block_reads
    }

    /// Reads block `number` for a task, with [`Self::block`] or [`Self::committed`].
    ///
    /// An older block can be in an archive that does not answer, so the runtime's thread must never read it.
    pub(crate) async fn read_block<T: Send + 'static>(
        self: &Arc<Self>,
        number: u64,
        read: fn(&Self, u64) -> Result<Option<T>, LedgerError>,
    ) -> Result<T, String> {
        let found = if self.events.recent(number).is_some() {
            read(self, number)
        } else {
            let turn = Arc::clone(&self.block_reads).acquire_owned().await;
            let channel = Arc::clone(self);
            let thread = tokio::task::spawn_blocking(move || {
                let _turn = turn;
                read(&channel, number)
            });
            thread.await.map_err(|error| error.to_string())?
        };
        found.map_err(|error| error.to_string())?.ok_or_else(|| "block is not there".to_owned())
    }

    /// A committed block and its valid events; `None` above the height.
    pub fn committed(&self, number: u64) -> Result<Option<CommittedBlock>, LedgerError> {
        if let Some(recent) = self.events.recent(number) {
            return Ok(Some(recent));
        }
        Ok(self.ledger.block(number)?.map(CommittedBlock::read))
    }

    /// A committed block alone; `None` above the height.
    pub fn block(&self, number: u64) -> Result<Option<Arc<Block>>, LedgerError> {
        if let Some(recent) = self.events.recent(number) {
            return Ok(Some(recent.block));
        }
        Ok(self.ledger.block(number)?.map(Arc::new))
    }

    /// What became of a transaction, if it is committed; of two with this id the first counts.
    pub fn status(&self, tx_id: &str) -> Result<Option<TxStatus>, LedgerError> {
        let status = self.ledger.tx_status(tx_id)?;
        Ok(status.map(|status| TxStatus { code: status.code, block: status.block }))
    }

    /// Why a transaction is not valid, in one line of ASCII, if this peer still knows; it may name a key, so it goes to a
    /// member who asks and into no log.
    pub(crate) fn cause(&self, tx_id: &str, status: TxStatus) -> Option<String> {
        let cause = self.events.cause(tx_id, status.block)?;
        let writer = cause.writer().and_then(|at| self.tx_id_at(at.block, at.tx).ok()?);
        Some(cause.told(writer.as_deref()))
    }

    /// The envelope at a position in a committed block, if there is a well-formed one. Recent blocks are read from memory.
    pub fn envelope_at(&self, block: u64, tx: u64) -> Result<Option<Envelope>, LedgerError> {
        Ok(self.block(block)?.and_then(|block| envelope_in(&block, tx)))
    }

    /// The id of a committed transaction, by its place.
    pub(crate) fn tx_id_at(&self, block: u64, tx: u64) -> Result<Option<String>, LedgerError> {
        let opened = self.envelope_at(block, tx)?.and_then(|it| envelope::Opened::open(&it).ok());
        Ok(opened.map(|it| it.channel_header.tx_id).filter(|tx_id| !tx_id.is_empty()))
    }

    /// Whether a transaction's id is spent, be it in a block that is here or before the channel's snapshot.
    pub fn is_spent(&self, tx_id: &str) -> Result<bool, LedgerError> {
        self.ledger.is_spent(tx_id)
    }

    /// Waits until a transaction is committed; `None` if the channel stops before.
    pub(crate) async fn wait_for_status(
        &self,
        tx_id: &str,
    ) -> Result<Option<TxStatus>, StatusError> {
        let waiting = self.events.wait_for(tx_id)?;
        // Looked up only after the place is taken: a commit in between wakes the place.
        match self.status(tx_id)? {
            Some(status) if self.events.is_published(status.block) => Ok(Some(status)),
            // In the ledger a moment before its cause, and the chaincode that it defines, can be told.
            early => Ok(waiting.status().await.or(early)),
        }
    }

    pub(crate) fn definitions(&self) -> &Definitions {
        &self.definitions
    }

    pub(crate) fn snapshots(&self) -> &Snapshots {
        &self.snapshots
    }

    /// Where private write sets are brought to the disk.
    pub(crate) fn notes(&self) -> &Notes {
        &self.notes
    }

    /// Who looks for missing private data.
    pub(crate) fn keeper(&self) -> &Keeper {
        &self.keeper
    }

    pub(crate) fn events(&self) -> &Events {
        &self.events
    }

    pub(crate) fn halt(&self, reason: String) {
        self.halted.lock().get_or_insert(reason);
        self.events.stop();
    }
}

impl std::fmt::Debug for Channel {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Channel").field("id", &self.id()).finish_non_exhaustive()
    }
}

/// Why a status cannot be waited for.
#[derive(Debug, thiserror::Error)]
pub(crate) enum StatusError {
    #[error(transparent)]
    Crowded(#[from] Crowded),
    #[error(transparent)]
    Ledger(#[from] LedgerError),
}

// === impl CommittedBlock ===

impl CommittedBlock {
    /// A block from the log, with the events read out of it.
    fn read(block: Block) -> Self {
        let flags = carecord_proto::block::flags(&block);
        let events = carecord_proto::block::envelopes(&block)
            .iter()
            .zip(flags)
            .filter(|(_, flag)| **flag == 0)
            .filter_map(|(envelope, _)| event(envelope))
            .collect();
        Self::with_events(block, events)
    }
}

/// The envelope at a position in a block, if there is a well-formed one.
pub(crate) fn envelope_in(block: &Block, tx: u64) -> Option<Envelope> {
    open_envelope(envelopes(block).get(usize::try_from(tx).ok()?)?).ok()
}

/// The chaincode event of a transaction, if it has one.
fn event(envelope: &bytes::Bytes) -> Option<ChaincodeEvent> {
    let envelope = open_envelope(envelope).ok()?;
    transaction::Opened::open_judged(&envelope.payload).ok()?.event().ok()?
}
