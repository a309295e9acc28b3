//! The sweep: contents that a record or an anchor names are kept for good, those whose time is over or whose record is erased are removed.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use carecord_health::access;
use carecord_health::ids::ContentId;
use tokio::time::Instant;
use tonic::Status;

use crate::claims::Claim;
use crate::copies::Kept;
use crate::limits::{REQUEST_WINDOW_SECONDS, RETRY_PAUSE, SWEEP_PAUSE, SWEEP_REST, SWEEP_REST_MAX};
use crate::once::forget_requests;
use crate::scheduler::{Alarm, Job, Next};
use crate::service::Inner;
use crate::uploads::is_named;
use crate::{Error, VaultService};

/// What a sweep found.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Swept {
    /// Contents that a committed record names by now.
    pub named: u64,
    /// Contents that were removed.
    pub removed: u64,
    /// Bytes that were removed.
    pub removed_bytes: u64,
    /// Contents of erased records that were removed.
    pub erased: u64,
}

/// Whether the ledger may have erased a record since the last sweep. Only then does a sweep read every kept content's row.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Erasures {
    Due,
    None,
}

/// Whether the ledger has erased a record since the last sweep began.
#[derive(Default)]
pub(crate) struct DueErasures {
    are_due: AtomicBool,
    pub(crate) alarm: Arc<Alarm>,
}

/// Sweeps after each erasure, and now and then.
pub(crate) struct Sweeps {
    vault: VaultService,
    /// Whether the last sweep ended well. One that has failed, for example on a full disk, may have left an erasure undone.
    is_clean: bool,
    retry: Duration,
}

impl Sweeps {
    pub(crate) fn new(vault: VaultService) -> Self {
        if vault.0.limits.unnamed_seconds == 0 {
            tracing::warn!("contents that no record names are never removed, as configured");
        }
        Self { vault, is_clean: false, retry: RETRY_PAUSE }
    }
}

impl Job for Sweeps {
    async fn step(&mut self) -> Next {
        let begun = Instant::now();
        let is_due = self.vault.0.erasures.are_due.swap(false, Ordering::SeqCst) || !self.is_clean;
        let erasures = if is_due { Erasures::Due } else { Erasures::None };
        self.is_clean = false;
        let next = match self.vault.sweep_with(erasures, self.vault.0.now()).await {
            Ok(_) => {
                self.is_clean = true;
                self.retry = RETRY_PAUSE;
                Next::routine(SWEEP_PAUSE)
            }
            Err(status) => {
                tracing::warn!(reason = status.message(), "contents could not be looked through");
                self.retry = (self.retry * 2).min(SWEEP_REST_MAX);
                Next::unfinished(self.retry)
            }
        };
        next.after_rest((begun.elapsed() * SWEEP_REST).min(SWEEP_REST_MAX))
    }
}

impl VaultService {
    /// Has the contents looked through before their time: the ledger has erased a record.
    pub fn sweep_soon(&self) {
        self.0.erasures.are_due.store(true, Ordering::SeqCst);
        self.0.erasures.alarm.raise();
    }

    /// Looks through wraps, the contents that no record names and those of erased ones, as of `now`.
    pub async fn sweep(&self, now: i64) -> Result<Swept, Status> {
        self.sweep_with(Erasures::Due, now).await
    }

    async fn sweep_with(&self, erasures: Erasures, now: i64) -> Result<Swept, Status> {
        self.blocking(move |inner| {
            inner.drop_stale(now)?;
            inner.sweep(erasures, now)
        })
        .await
    }

    /// Like [`Self::sweep`], but looks at all wraps instead of the next batch.
    pub async fn sweep_all(&self, now: i64) -> Result<Swept, Status> {
        self.blocking(move |inner| {
            inner.drop_all_stale(now).and_then(|()| inner.sweep(Erasures::Due, now))
        })
        .await
    }
}

// === impl Inner ===

impl Inner {
    /// Looks at every content that no record named yet and at those of erased records, and forgets what no request can repeat.
    pub(crate) fn sweep(&self, erasures: Erasures, now: i64) -> Result<Swept, Error> {
        self.store.forget(now)?;
        self.forget_requests()?;
        self.store.forget_refusals(now, |channel| self.confirmed_time(channel, now))?;
        self.sweep_pending(now)?;
        let (mut swept, mut indexed) = (Swept::default(), BTreeSet::new());
        self.each_claim(|claim| {
            if is_named(self, claim) {
                swept.named += 1;
                return self.settle(&claim.cid);
            }
            if self.settle_batch(claim, now, &mut indexed)? {
                swept.named += 1;
            } else if self.is_over(claim, now)
                && self.store.expire(claim, || self.contents.remove(claim.cid.as_str()))?
            {
                swept.removed += 1;
                swept.removed_bytes += claim.size;
            }
            Ok(())
        })?;
        if erasures == Erasures::Due {
            swept.erased = self.erase_all()?;
        }
        let Swept { removed, removed_bytes, erased, .. } = swept;
        if removed > 0 {
            tracing::info!(removed, removed_bytes, "contents that no record named were removed");
        }
        if erased > 0 {
            tracing::info!(erased, "contents of erased records were removed");
        }
        self.metrics.removed.with_label_values(&["unnamed"]).inc_by(removed);
        self.metrics.removed.with_label_values(&["erased"]).inc_by(erased);
        self.tell_usage();
        Ok(swept)
    }

    /// Goes by the clock that admits requests, whatever time the sweep was given.
    fn forget_requests(&self) -> Result<(), Error> {
        let channels = self.ledger.channels();
        let confirmed =
            channels.iter().map(|channel| self.confirmed_time(channel, self.now())).max();
        forget_requests(&self.store, confirmed.unwrap_or(0))
    }

    /// Looks only for what records name by now.
    pub(crate) fn settle_all(&self) -> Result<(), Error> {
        self.each_claim(|claim| match is_named(self, claim) {
            true => self.settle(&claim.cid),
            false => Ok(()),
        })
    }

    /// The content is named: it stays, and its copies are made.
    pub(crate) fn settle(&self, cid: &ContentId) -> Result<(), Error> {
        self.settle_and_copy(cid, |_| true)
    }

    /// The same when an author confirms a version, which every holder hears at once. Only one of them makes the copies, or two
    /// would send the same bytes. If that one is lost, the others fetch what they lack a few seconds after the block.
    pub(crate) fn settle_confirmed(&self, cid: &ContentId) -> Result<(), Error> {
        self.settle_and_copy(cid, |kept| {
            self.places(kept).is_none_or(|places| places.is_first || places.is_home)
        })
    }

    fn settle_and_copy(
        &self,
        cid: &ContentId,
        is_copied_here: impl Fn(&Kept) -> bool,
    ) -> Result<(), Error> {
        let mut kept = self.store.settle(cid, |claim| is_named(self, claim))?;
        kept.retain(is_copied_here);
        self.fresh.add(kept);
        self.tell_usage();
        Ok(())
    }

    /// Keeps an upload that an anchor names. `indexed` has the channels whose anchors this sweep has read.
    ///
    /// A batch that is also a record must go when that is erased. So it is kept as a batch only when no record is to be expected.
    fn settle_batch(
        &self,
        claim: &Claim,
        now: i64,
        indexed: &mut BTreeSet<String>,
    ) -> Result<bool, Error> {
        let is_old =
            now.saturating_sub(claim.at) >= REQUEST_WINDOW_SECONDS || self.is_over(claim, now);
        if !is_old
            || self.is_erased(&claim.channel, &claim.record)
            || self.ledger.bundle(&claim.channel).is_none()
        {
            return Ok(false);
        }
        if indexed.insert(claim.channel.clone()) {
            self.index_anchors(&claim.channel)?;
        }
        let Some(kept) = self.as_batch(claim)? else { return Ok(false) };
        self.store.settle_as(claim, &kept)?;
        self.fresh.add(vec![kept]);
        Ok(true)
    }

    /// Sets the metrics of what counts against quotas.
    pub(crate) fn tell_usage(&self) {
        let (bytes, contents) = self.store.usage.lock().unnamed();
        self.metrics.unnamed_bytes.set(i64::try_from(bytes).unwrap_or(i64::MAX));
        self.metrics.unnamed_contents.set(i64::try_from(contents).unwrap_or(i64::MAX));
    }

    /// Whether the claim's record is erased, or its time is over and no request under way has it as its attachment.
    fn is_over(&self, claim: &Claim, now: i64) -> bool {
        let Claim { channel, record, cid, at, .. } = claim;
        let is_attached = || {
            let now = self.confirmed_time(channel, now);
            access::is_attachment(&self.ranged(channel), record, cid, now)
        };
        self.is_erased(channel, record) || (self.is_past(channel, *at, now) && !is_attached())
    }

    /// Whether the time is over for what was stored `at`, by the vault's clock and by the ledger's: a peer that lags behind
    /// does not know which records there are, so it removes nothing that they might name.
    pub(crate) fn is_past(&self, channel: &str, at: i64, now: i64) -> bool {
        let until = at.saturating_add(self.limits.unnamed_seconds);
        let ledger = self.ledger.time(channel).unwrap_or(i64::MIN);
        self.limits.unnamed_seconds > 0
            && now >= until
            // Whoever signed the newest block's transaction may be this far ahead of it.
            && ledger.saturating_sub(REQUEST_WINDOW_SECONDS) >= until
    }

    /// The time by which something may be deleted for good: `now`, but no later than the channel's newest block.
    ///
    /// This host's clock alone may be years ahead.
    pub(crate) fn confirmed_time(&self, channel: &str, now: i64) -> i64 {
        now.min(self.ledger.time(channel).unwrap_or(0))
    }

    fn each_claim(&self, mut each: impl FnMut(&Claim) -> Result<(), Error>) -> Result<(), Error> {
        let mut after = String::new();
        loop {
            let claims = self.store.claims_after(&after)?;
            let Some(last) = claims.last() else { return Ok(()) };
            after = last.key();
            for claim in &claims {
                each(claim)?;
            }
        }
    }
}
