//! Ciphertexts that this vault should have, and lacks or cannot read (decision 103).
//!
//! ```text
//! failed read, read-back ──► queue ──┐
//! comparison, replica, move ─────────┴─► fetch ──┬─► admit
//! another vault's copy ──────────────────────────┘
//! ```
//!
//! Nobody waits for the queue: a reader asks the other vaults. Whoever needs the answer at once calls `fetch` directly, and
//! shares the transfer with the queue.

mod admit;
mod fetch;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use carecord_health::ids::ContentId;
use parking_lot::Mutex;
use tokio::time::Instant;

use crate::VaultService;
use crate::limits::{DAMAGED_PAUSE, RETRY_PAUSE, SUSPECTS_MAX};
use crate::scheduler::{Alarm, Job, Next};
use crate::service::Inner;
use crate::turns::Turns;

pub(crate) use admit::{Reason, Wanted};

#[derive(Default)]
pub(crate) struct Missing {
    queue: Mutex<Queue>,
    transfers: Turns<ContentId>,
    pub(crate) alarm: Arc<Alarm>,
}

#[derive(Default)]
struct Queue {
    /// When each ciphertext is next verified, and replaced if need be.
    due: BTreeMap<ContentId, Instant>,
    /// Those of them that have failed their verification.
    damaged: BTreeSet<ContentId>,
}

/// Works through the queue.
pub(crate) struct Repairs(pub(crate) VaultService);

impl Queue {
    fn has_room_for(&self, cid: &ContentId) -> bool {
        self.due.len() < SUSPECTS_MAX || self.due.contains_key(cid)
    }

    /// The ciphertexts that are due. They stay in the queue, for another attempt if this one fails.
    fn take_due(&mut self, now: Instant) -> Vec<ContentId> {
        let mut taken = Vec::new();
        for (cid, due) in self.due.iter_mut().filter(|(_, due)| **due <= now) {
            *due = now + DAMAGED_PAUSE;
            taken.push(cid.clone());
        }
        taken
    }
}

impl Job for Repairs {
    async fn step(&mut self) -> Next {
        let vault = &self.0;
        let due = vault.0.missing.queue.lock().take_due(Instant::now());
        for cid in due {
            let asked = cid.clone();
            let rows = vault.blocking(move |inner| inner.store.kept_as(&asked)).await;
            if rows.as_ref().is_ok_and(Vec::is_empty) {
                vault.0.note_damage(&cid, false);
            }
            for kept in rows.unwrap_or_default() {
                vault.check_content(&kept, true).await;
            }
        }
        let earliest = vault.0.missing.queue.lock().due.values().min().copied();
        let next = match earliest {
            Some(due) => Next::unfinished(due - Instant::now()),
            None => Next::ON_ALARM,
        };
        next.after_rest(RETRY_PAUSE)
    }
}

impl Inner {
    /// Schedules a check of a ciphertext that could not be read, if this vault should have it.
    pub(crate) fn suspect(&self, cid: &str) {
        let cid = ContentId::new(cid).filter(|cid| self.store.is_kept(cid).unwrap_or(false));
        let Some(cid) = cid else { return };
        let mut queue = self.missing.queue.lock();
        if queue.has_room_for(&cid) {
            queue.due.insert(cid, Instant::now());
            self.missing.alarm.raise();
        }
    }

    pub(crate) fn is_damaged(&self, cid: &ContentId) -> bool {
        self.missing.queue.lock().damaged.contains(cid)
    }

    pub(crate) fn damaged(&self) -> BTreeSet<ContentId> {
        self.missing.queue.lock().damaged.clone()
    }

    /// Notes the result of a verification or a repair in the queue and in the metrics.
    pub(crate) fn note_damage(&self, cid: &ContentId, is_damaged: bool) {
        let mut queue = self.missing.queue.lock();
        if !is_damaged {
            queue.damaged.remove(cid);
            if queue.due.remove(cid).is_some() {
                self.missing.alarm.raise();
            }
        } else if queue.has_room_for(cid) && queue.damaged.insert(cid.clone()) {
            queue.due.insert(cid.clone(), Instant::now() + DAMAGED_PAUSE);
            self.missing.alarm.raise();
            self.metrics.damage_found.inc();
        }
        debug_assert!(
            !queue.damaged.contains(cid) || queue.due.contains_key(cid),
            "a damaged ciphertext is tried again"
        );
        let count = queue.damaged.len() + usize::from(self.is_store_damaged());
        self.metrics.damaged.set(i64::try_from(count).unwrap_or(i64::MAX));
    }
}
