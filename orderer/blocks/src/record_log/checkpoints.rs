//! Lets a node start without reading its whole log (decision 92).
//!
//! A checkpoint only repeats what synced records say. Without a usable one, the owner reads the log from its start.

use std::collections::BTreeSet;
use std::sync::Arc;

use bytes::Bytes;
use prost::Message;

use super::checkpoint_file::{self, NAMES, Saved, anchor, open_or_create};
use super::format::HEAD;
use super::positions::{INDEX_NAME, Positions};
use super::{Options, RecordLog, open};
use crate::Error;
use crate::storage::Storage;

/// The log grows by this much between two checkpoints.
const INTERVAL_BYTES: u64 = 2 << 20;
/// It also grows by this many times a checkpoint's size, which bounds the cost of large ones.
const INTERVAL_PER_BYTE: u64 = 16;
/// A start also checks up to this many bytes before the checkpoint.
const RECHECKED_BYTES_MAX: u64 = 2 * INTERVAL_BYTES;

/// The checkpoints of one log. The default value belongs to a log that is read from its start.
#[derive(Debug, Default)]
pub struct Checkpoints {
    positions: Arc<Positions>,
    latest: Option<Checkpoint>,
    /// The end of the log at the last attempt to save one.
    attempted_at: u64,
    size: u64,
    next_slot: usize,
}

/// Where the owner of a log continues to read.
#[derive(Debug)]
pub struct Checkpoint {
    /// The position of the first record that it does not cover.
    pub end: u64,
    /// What the owner has saved.
    pub state: Bytes,
}

/// What the owner of a log has made of all its records.
#[derive(Debug)]
pub struct Summary {
    /// How many of the [`Positions`] can no longer change.
    pub final_count: u64,
    /// The positions of the records that a start reads. They stay readable without the archive.
    pub needed: BTreeSet<u64>,
    /// Any further state.
    pub state: Bytes,
}

impl Checkpoints {
    /// Opens a log, and checks only its records from shortly before the newest checkpoint on.
    pub fn open(storage: Arc<dyn Storage>, options: Options) -> Result<(RecordLog, Self), Error> {
        let newest = Saved::newest(&|name| storage.open(name));
        let log = open::open(storage, options, newest.as_ref().map_or(0, |it| it.1.checked_from))?;
        let Some((slot, saved)) = newest.filter(|it| it.1.end <= log.end()) else {
            if log.end() > HEAD as u64 {
                let (folder, bytes) = (log.storage.describe(""), log.end());
                tracing::info!(folder, bytes, "no usable checkpoint, so the whole log is read");
            }
            checkpoint_file::remove_all(&*log.storage)?;
            return Ok((log, Self::default()));
        };
        let positions =
            Positions::resume(&log.storage, saved.salt, saved.indexed, saved.recent.clone())
                .map_err(|source| Error::Io { file: log.storage.describe(INDEX_NAME), source })?;
        let mut checkpoints = Self { positions: Arc::new(positions), ..Self::default() };
        checkpoints.adopt(&log, slot, saved);
        Ok((log, checkpoints))
    }

    /// The newest one.
    pub fn latest(&self) -> Option<&Checkpoint> {
        self.latest.as_ref()
    }

    /// The positions up to the newest checkpoint. The owner adds the later ones.
    pub fn positions(&self) -> &Arc<Positions> {
        &self.positions
    }

    /// Saves one if the log is synced, and has grown enough or begun a segment. A failure only slows the next start.
    pub fn save_if_due(
        &mut self,
        log: &RecordLog,
        summary: impl FnOnce(&Positions) -> Result<Summary, Error>,
    ) {
        let interval = INTERVAL_BYTES.max(self.size * INTERVAL_PER_BYTE);
        let is_due = log.end() >= self.attempted_at + interval
            || log.shared.last().base >= self.attempted_at.max(1);
        if !is_due || log.shared.synced() < log.end() {
            return;
        }
        if let Err(error) = summary(&self.positions).and_then(|it| self.save(log, it)) {
            tracing::warn!(%error, "a checkpoint was not saved, so the next start takes longer");
            self.attempted_at = log.end();
        }
    }

    /// Follows a cut of the log that has left `count` positions.
    pub(crate) fn after_cut(&mut self, count: u64) {
        self.positions.truncate(count);
        *self = Self { positions: Arc::clone(&self.positions), ..Self::default() };
    }

    fn save(&mut self, log: &RecordLog, summary: Summary) -> Result<(), Error> {
        let (segment, end, name) = (log.shared.last(), log.end(), NAMES[self.next_slot]);
        let failed = |source| Error::Io { file: log.storage.describe(name), source };
        let earliest = end.saturating_sub(RECHECKED_BYTES_MAX).max(segment.base);
        let starts = summary.needed.iter().copied().chain([self.attempted_at, segment.base]);
        let checked_from = starts.filter(|it| *it >= earliest).min().unwrap_or(end);
        let copies = summary.needed.range(..checked_from).map(|it| log.read(*it).map(Into::into));
        let copies = copies.collect::<Result<_, _>>()?;
        // The index is durable before a checkpoint relies on it.
        let (salt, indexed, recent) =
            self.positions.flush(&log.storage, summary.final_count).map_err(failed)?;
        let (base, state) = (segment.base, summary.state);
        let anchor = anchor(&*segment.file, end - base).map_err(failed)?;
        let saved = Saved { end, base, anchor, checked_from, copies, indexed, recent, state, salt };
        open_or_create(&*log.storage, name).and_then(|it| saved.write(&*it)).map_err(failed)?;
        self.adopt(log, self.next_slot, saved);
        Ok(())
    }

    fn adopt(&mut self, log: &RecordLog, slot: usize, saved: Saved) {
        self.size = saved.encoded_len() as u64;
        self.attempted_at = saved.end;
        self.next_slot = (slot + 1) % NAMES.len();
        self.latest = Some(Checkpoint { end: saved.end, state: saved.state });
        log.shared.set_copies(saved.copies.into_iter().map(Into::into).collect());
    }
}
