//! Rounds over the copies of contents: each is proven where it should lie, and made where it is not.
//!
//! Every vault that keeps a content looks after its copies, so the loss of any one of them, the record's own included, is made
//! good by the others. A vault keeps a content from another only if its own ledger names it.

use std::time::Duration;

use futures::StreamExt;
use parking_lot::Mutex;
use tokio::sync::Notify;
use tokio::time::{Instant, sleep_until, timeout_at};

use crate::copies::Kept;
use crate::copying::Copy;
use crate::limits::{COPYING_AT_A_TIME, FRESH_MAX, RETRIES, RETRY_PAUSE, ROUND_RETRY_PAUSE};
use crate::pacing::rest_after;
use crate::places::Places;
use crate::service::Inner;
use crate::{Error, VaultService};

/// What a round found and did.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Round {
    /// Contents whose copies were looked after.
    pub contents: u64,
    /// Copies that other vaults proved.
    pub proven: u64,
    /// Copies that were sent.
    pub sent: u64,
    /// Contents that have fewer copies than they should have still.
    pub short: u64,
    /// Those among them for which some vault did not answer, so that asking soon again may help.
    pub unanswered: u64,
    /// Contents that left this vault because the organisations with which they are placed keep them.
    pub moved: u64,
}

/// Contents that are named since the copies were looked after.
#[derive(Debug, Default)]
pub(crate) struct Fresh {
    kept: Mutex<Vec<Kept>>,
    added: Notify,
}

// === impl Fresh ===

impl Fresh {
    fn take(&self) -> Vec<Kept> {
        std::mem::take(&mut self.kept.lock())
    }

    pub(crate) fn add(&self, kept: Vec<Kept>) {
        let mut all = self.kept.lock();
        let room = FRESH_MAX.saturating_sub(all.len());
        all.extend(kept.into_iter().take(room));
        if !all.is_empty() {
            self.added.notify_one();
        }
    }
}

// === impl Round ===

impl Round {
    /// Whether a page shows that other contents may lack copies too. `known` is how many the last whole round found.
    fn is_trouble(&self, known: i64) -> bool {
        self.sent > 0 || self.unanswered > 0 || (self.short > 0 && known == 0)
    }
}

impl std::ops::AddAssign for Round {
    fn add_assign(&mut self, other: Self) {
        self.contents += other.contents;
        self.proven += other.proven;
        self.sent += other.sent;
        self.short += other.short;
        self.unanswered += other.unanswered;
        self.moved += other.moved;
    }
}

// === impl VaultService ===

impl VaultService {
    /// Looks after copies until the future is dropped: of new contents at once, and of further ones after each pause.
    pub async fn keep_copies(&self, pause: Duration) {
        // Side by side: a round may take minutes, and a new content lies on one disk until it is copied.
        tokio::join!(self.copy_fresh(), self.go_rounds(pause), self.keep_reading_back(pause));
    }

    /// An idle vault takes one page at each pause, however many contents it has. Any trouble leads to a whole round.
    async fn go_rounds(&self, pause: Duration) {
        let (mut is_troubled, mut after, mut next_page) = (true, String::new(), Instant::now());
        // One content that the last round left short. When it is complete, for example with a new witness, others may be too.
        let mut sample = None;
        let mut is_first = true;
        loop {
            if Instant::now() >= next_page {
                let page = self.prove_page(&mut after).await;
                is_troubled |= page.map_or(true, |it| it.is_trouble(self.0.metrics.short.get()));
                next_page = Instant::now() + pause;
            }
            if let Some(kept) = sample.as_ref().filter(|_| !is_troubled) {
                is_troubled = self.look_after(kept).await.short == 0;
            }
            let rest =
                if is_troubled { self.whole_round(&mut sample, is_first).await } else { None };
            (is_troubled, is_first) = (rest.is_some(), false);
            // The count of short contents must not stay high for long after the missing vault is back.
            let retry = Instant::now() + rest.unwrap_or_default().max(ROUND_RETRY_PAUSE);
            sleep_until(if is_troubled || sample.is_some() {
                retry.min(next_page)
            } else {
                next_page
            })
            .await;
        }
    }

    /// Returns the rest before another round, if that may get further.
    async fn whole_round(&self, sample: &mut Option<Kept>, is_first: bool) -> Option<Duration> {
        let begun = Instant::now();
        match self.replicate_sampling(sample).await {
            Ok(Round { contents, sent, short, moved, unanswered, .. }) => {
                // Vaults that start together miss each other at first. The repeated round counts those that stay away.
                let short = if is_first { short - unanswered } else { short };
                self.export_short(short);
                if sent > 0 || short > 0 || moved > 0 {
                    tracing::info!(sent, short, moved, "copies looked after");
                }
                (unanswered > 0).then(|| rest_after(begun.elapsed(), contents))
            }
            Err(error) => {
                tracing::warn!(%error, "copies could not be looked after");
                Some(rest_after(begun.elapsed(), u64::MAX))
            }
        }
    }

    /// Has the copies of the next contents proven. Advances `after`.
    async fn prove_page(&self, after: &mut String) -> Result<Round, Error> {
        let mut round = Round::default();
        for kept in self.0.store.kept_in_turn(after)? {
            round += self.look_after(&kept).await;
            *after = kept.key();
        }
        Ok(round)
    }

    /// Copies new contents as they come, until the future is dropped.
    async fn copy_fresh(&self) {
        loop {
            self.0.fresh.added.notified().await;
            let mut wait = RETRY_PAUSE;
            let (mut short, mut newer) = (Vec::new(), self.0.fresh.take());
            for _ in 0..RETRIES {
                short.append(&mut newer);
                short.truncate(FRESH_MAX);
                short = self.short_of(short).await;
                if short.is_empty() {
                    break;
                }
                newer = self.copy_fresh_until(Instant::now() + wait).await;
                wait *= 2;
            }
            // Those that came during the last pause have had one try only.
            self.0.fresh.add(newer);
        }
    }

    /// New contents do not wait with those that are to be tried again; answers the ones that join these.
    async fn copy_fresh_until(&self, end: Instant) -> Vec<Kept> {
        let mut short = Vec::new();
        while Instant::now() < end && timeout_at(end, self.0.fresh.added.notified()).await.is_ok() {
            short.extend(self.short_of(self.0.fresh.take()).await);
        }
        short
    }

    /// Looks after these, and answers those that still lack copies which others could take.
    async fn short_of(&self, kept: Vec<Kept>) -> Vec<Kept> {
        let looked = futures::stream::iter(kept)
            .map(
                |kept| async move { (self.look_after(&kept).await.unanswered > 0).then_some(kept) },
            )
            .buffer_unordered(COPYING_AT_A_TIME);
        looked.filter_map(std::future::ready).collect().await
    }

    /// Looks after the copies of everything that this vault keeps.
    pub async fn replicate(&self) -> Result<Round, Error> {
        self.replicate_sampling(&mut None).await.inspect(|round| self.export_short(round.short))
    }

    fn export_short(&self, contents: u64) {
        self.0.metrics.short.set(i64::try_from(contents).unwrap_or(i64::MAX));
    }

    /// Also sets `sample` to one of the contents that stay short.
    async fn replicate_sampling(&self, sample: &mut Option<Kept>) -> Result<Round, Error> {
        *sample = None;
        // Their connections may have been replaced.
        self.0.silent.lock().clear();
        let mut round = Round::default();
        let mut after = String::new();
        loop {
            let kept = self.0.store.kept_after(&after)?;
            let Some(last) = kept.last() else {
                return Ok(round);
            };
            after = last.key();
            let mut looked = futures::stream::iter(kept)
                .map(|kept| async move { (self.look_after(&kept).await, kept) })
                .buffer_unordered(COPYING_AT_A_TIME);
            while let Some((one, kept)) = looked.next().await {
                if one.short > 0 {
                    *sample = Some(kept);
                }
                round += one;
            }
        }
    }

    /// Goes through the places of a content until there are enough copies.
    async fn look_after(&self, kept: &Kept) -> Round {
        let mut round = Round { contents: 1, ..Round::default() };
        if self.0.is_content_erased(kept) {
            self.sweep_soon();
            return round;
        }
        if self.0.is_away(&kept.channel, &kept.record) {
            return round; // it is deleted when the move or the replacement has ended
        }
        if self.0.store.is_acknowledged(kept) {
            return round;
        }
        (round.short, round.unanswered) = (1, 1);
        let Some(places) = self.0.places(kept) else { return round };
        if !self.has(kept).await {
            return round;
        }
        let Places { others, wanted, is_here, is_home, .. } = places;
        let (mut copies, mut unanswered) = (usize::from(is_here), false);
        let mut counted = None;
        for neighbour in &others {
            if copies >= wanted {
                break;
            }
            // An organisation counts once, whichever of its vaults answers.
            if counted == Some(&neighbour.msp_id) {
                continue;
            }
            let copy = self.copy_at(neighbour, kept).await.unwrap_or_else(|error| {
                tracing::warn!(cid = %kept.cid, at = neighbour.address, %error, "no copy");
                Copy::Unreachable
            });
            match copy {
                Copy::Proven => round.proven += 1,
                Copy::Sent => round.sent += 1,
                Copy::Unreachable => {
                    unanswered = true;
                    continue;
                }
            }
            copies += 1;
            counted = Some(&neighbour.msp_id);
        }
        round.short = u64::from(copies < wanted);
        round.unanswered = u64::from(copies < wanted && unanswered);
        if round.short == 0 && !is_here && !is_home {
            round.moved = u64::from(self.let_go(kept).await);
        }
        self.0.metrics.copies.with_label_values(&["proven"]).inc_by(round.proven);
        self.0.metrics.copies.with_label_values(&["sent"]).inc_by(round.sent);
        round
    }

    async fn has(&self, kept: &Kept) -> bool {
        let cid = kept.cid.clone();
        match self.blocking(move |inner| inner.contents.has(cid.as_str())).await {
            Ok(true) => return true,
            Ok(false) => {
                tracing::error!(cid = %kept.cid, "a content that was kept is gone; others send it again");
            }
            Err(status) => {
                tracing::warn!(reason = status.message(), "a content was not looked for")
            }
        }
        false
    }

    /// Gives up what the organisations with which it is placed have just proven; answers whether it left this vault.
    async fn let_go(&self, kept: &Kept) -> bool {
        let kept = kept.clone();
        let gone = self.blocking(move |inner| inner.let_go(&kept)).await;
        gone.unwrap_or_else(|status| {
            tracing::warn!(reason = status.message(), "a content that moved was not removed");
            false
        })
    }
}

// === impl Inner ===

impl Inner {
    fn let_go(&self, kept: &Kept) -> Result<bool, Error> {
        let gone = self.store.forget_kept(kept, || self.contents.remove(kept.cid.as_str()))?;
        if gone {
            self.metrics.removed.with_label_values(&["moved"]).inc();
        }
        Ok(gone)
    }
}
