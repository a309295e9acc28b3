//! When the copies are proven. An idle vault takes one page at each pause, however many contents it has. Any trouble leads to a
//! whole round.

use std::time::Duration;

use tokio::time::Instant;

use super::Round;
use crate::copies::Kept;
use crate::limits::ROUND_RETRY_PAUSE;
use crate::pacing::rest_after;
use crate::scheduler::{Job, Next};
use crate::{Error, VaultService};

pub(crate) struct Rounds {
    vault: VaultService,
    pause: Duration,
    /// The key of the last content of the last page.
    after: String,
    next_page: Instant,
    is_troubled: bool,
    is_first: bool,
    /// One content that the last round left short. When it is complete, for example with a new witness, others may be too.
    sample: Option<Kept>,
}

impl Round {
    /// Whether a page shows that other contents may lack copies too. `known` is how many the last whole round found.
    fn is_trouble(&self, known: i64) -> bool {
        self.sent > 0 || self.unanswered > 0 || (self.short > 0 && known == 0)
    }
}

impl Rounds {
    pub(crate) fn new(vault: VaultService, pause: Duration) -> Self {
        Self {
            vault,
            pause,
            after: String::new(),
            next_page: Instant::now(),
            is_troubled: true,
            is_first: true,
            sample: None,
        }
    }

    async fn prove_page(&mut self) -> Result<Round, Error> {
        let mut round = Round::default();
        for kept in self.vault.0.store.kept_in_turn(&self.after)? {
            round += self.vault.look_after(&kept).await;
            self.after = kept.key();
        }
        Ok(round)
    }

    /// Returns the rest before another round, if that may get further.
    async fn whole_round(&mut self) -> Option<Duration> {
        let begun = Instant::now();
        match self.vault.replicate_sampling(&mut self.sample).await {
            Ok(Round { contents, sent, short, moved, unanswered, .. }) => {
                debug_assert!(unanswered <= short, "only a short content waits for an answer");
                // Vaults that start together miss each other at first. The repeated round counts those that stay away.
                let short = if self.is_first { short - unanswered } else { short };
                self.vault.export_short(short);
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
}

impl Job for Rounds {
    async fn step(&mut self) -> Next {
        if Instant::now() >= self.next_page {
            let page = self.prove_page().await;
            let known = self.vault.0.metrics.short.get();
            self.is_troubled |= page.map_or(true, |round| round.is_trouble(known));
            self.next_page = Instant::now() + self.pause;
        }
        if let Some(kept) = self.sample.as_ref().filter(|_| !self.is_troubled) {
            self.is_troubled = self.vault.look_after(kept).await.short == 0;
        }
        let rest = if self.is_troubled { self.whole_round().await } else { None };
        self.is_troubled = rest.is_some();
        self.is_first = false;
        let until_page = self.next_page - Instant::now();
        if self.is_troubled || self.sample.is_some() {
            // The count of short contents must not stay high for long after the missing vault is back.
            Next::unfinished(rest.unwrap_or_default().max(ROUND_RETRY_PAUSE).min(until_page))
        } else {
            Next::routine(until_page)
        }
    }
}
