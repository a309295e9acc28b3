//! Copies new contents at once, beside the rounds: a round may take minutes, and a new content lies on one disk until it is copied.

use std::collections::BTreeMap;
use std::sync::Arc;

use futures::StreamExt;
use parking_lot::Mutex;
use tokio::time::Instant;

use crate::VaultService;
use crate::copies::Kept;
use crate::limits::{COPYING_AT_A_TIME, FRESH_MAX, RETRIES, RETRY_PAUSE};
use crate::scheduler::{Alarm, Job, Next};

/// Contents that are named since the copies were looked after.
#[derive(Debug, Default)]
pub(crate) struct Fresh {
    kept: Mutex<Vec<Kept>>,
    pub(crate) alarm: Arc<Alarm>,
}

pub(crate) struct NewCopies {
    vault: VaultService,
    /// Those for which a vault did not answer, by the time of their next attempt and by their key.
    retries: BTreeMap<(Instant, String), Attempt>,
}

struct Attempt {
    kept: Kept,
    /// How many attempts have failed before this one.
    failures: u32,
}

impl Fresh {
    pub(crate) fn add(&self, kept: Vec<Kept>) {
        let mut all = self.kept.lock();
        let room = FRESH_MAX.saturating_sub(all.len());
        all.extend(kept.into_iter().take(room));
        if !all.is_empty() {
            self.alarm.raise();
        }
    }
}

impl NewCopies {
    pub(crate) fn new(vault: VaultService) -> Self {
        Self { vault, retries: BTreeMap::new() }
    }

    /// The new contents first.
    fn take_due(&mut self) -> Vec<Attempt> {
        let new = std::mem::take(&mut *self.vault.0.fresh.kept.lock());
        let mut due = Vec::from_iter(new.into_iter().map(|kept| Attempt { kept, failures: 0 }));
        let now = Instant::now();
        while let Some(retry) = self.retries.first_entry().filter(|retry| retry.key().0 <= now) {
            due.push(retry.remove());
        }
        due
    }
}

impl Job for NewCopies {
    async fn step(&mut self) -> Next {
        let due = self.take_due();
        let vault = &self.vault;
        let mut looked = futures::stream::iter(due)
            .map(|attempt| async move { (vault.look_after(&attempt.kept).await, attempt) })
            .buffer_unordered(COPYING_AT_A_TIME);
        while let Some((round, Attempt { kept, failures })) = looked.next().await {
            if round.unanswered > 0 && failures + 1 < RETRIES && self.retries.len() < FRESH_MAX {
                let due = Instant::now() + RETRY_PAUSE * (1 << failures);
                self.retries.insert((due, kept.key()), Attempt { kept, failures: failures + 1 });
            }
        }
        match self.retries.first_key_value() {
            Some(((due, _), _)) => Next::unfinished(*due - Instant::now()),
            None => Next::ON_ALARM,
        }
    }
}
