//! Rounds over the copies of contents: each is proven where it should lie, and made where it is not.
//!
//! Every vault that keeps a content looks after its copies, so the loss of any one of them, the record's own included, is made
//! good by the others. A vault keeps a content from another only if its own ledger names it.

mod fresh;
mod rounds;

use futures::StreamExt;

use crate::copies::Kept;
use crate::copying::Copy;
use crate::limits::COPYING_AT_A_TIME;
use crate::places::Places;
use crate::service::Inner;
use crate::{Error, VaultService};

pub(crate) use fresh::{Fresh, NewCopies};
pub(crate) use rounds::Rounds;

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
            let copy = self.copy_at(neighbour, kept).await.unwrap_or_else(|status| {
                let error = status.message();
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
            debug_assert!(
                round.proven + round.sent >= wanted as u64,
                "a copy is given up only when all its places have just shown theirs"
            );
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
