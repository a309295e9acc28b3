//! Reopens outdated decisions before claims are decided or paid.

use std::collections::BTreeSet;
use std::sync::Arc;

use carecord_sdk::health::calls::claims as calls;

use super::api::{ClaimQuery, ClaimQueue, CoverReview};
use super::keys::WithKeys;
use super::listing::{in_order, queue};
use super::{Batch, Client, Failed, Located};
use crate::acting::Acting;
use crate::error::{Failure, Outcome};

/// A review can make one due for a linked account or a relative. That one changes no further account.
const PASSES: usize = 2;

impl Client {
    /// A queue in the order of receipt, after the reviews that are due.
    ///
    /// A channel or a review that fails is recorded in `batch`.
    pub(super) async fn work_queue<T>(
        &self,
        which: ClaimQueue,
        dry_run: bool,
        batch: &mut Batch<T>,
    ) -> Outcome<Vec<Located>> {
        Box::pin(self.after_reviews(&queue(which), dry_run, batch)).await
    }

    pub(super) async fn after_reviews<T>(
        &self,
        query: &ClaimQuery,
        dry_run: bool,
        batch: &mut Batch<T>,
    ) -> Outcome<Vec<Located>> {
        self.plan()?;
        let (mut channels, mut claims) = (Vec::new(), Vec::new());
        for channel in self.channel_names().await? {
            channels.extend(batch.check(&channel, self.on(&channel).await));
        }
        for _ in 0..PASSES {
            for there in std::mem::take(&mut channels) {
                let reviewed = self.review_all(&there, query, dry_run, batch).await;
                channels.extend(batch.check(&there.channel, reviewed).map(|()| there));
            }
        }
        for there in &channels {
            if !dry_run {
                // The index only saves time, and the next run continues it.
                let _ = self.migrate(there).await;
            }
            claims.extend(
                batch.check(&there.channel, self.list_on(there, query).await).unwrap_or_default(),
            );
        }
        Ok(in_order(claims))
    }

    /// Does the reviews that are due. A member whose review fails is named in a warning, and stays due.
    pub(super) async fn review_due(&self, query: &ClaimQuery) -> Outcome<()> {
        let mut batch = Batch::<()>::default();
        for there in self.channels().await? {
            self.review_all(&there, query, false, &mut batch).await?;
        }
        for Failed { item, failure } in batch.failed {
            self.warn_of_review(&item, &failure);
        }
        Ok(())
    }

    pub(super) fn warn_of_review(&self, member: &str, failure: &Failure) {
        self.warn(format!(
            "the claims of member {member} are not checked against the changed cover: {}",
            failure.cause()
        ));
    }

    async fn review_all<T>(
        &self,
        there: &Arc<Acting>,
        run: &ClaimQuery,
        dry_run: bool,
        batch: &mut Batch<T>,
    ) -> Outcome<()> {
        for review in there.query_all(calls::reviews).await? {
            let has_failed = batch.failed.iter().any(|it| it.item == review.patient.as_str());
            if has_failed || !review.plans.iter().any(|plan| self.lists(plan)) {
                continue;
            }
            if dry_run {
                self.warn("some members' cover or accumulators have changed. A real run can reopen their claims");
            } else {
                batch.check(&review.patient, Box::pin(self.review(there, &review, run)).await);
            }
        }
        Ok(())
    }

    /// Reopens a member's outdated claims, and warns of those that this run will not decide.
    async fn review(
        &self,
        there: &Arc<Acting>,
        review: &CoverReview,
        run: &ClaimQuery,
    ) -> Outcome<()> {
        let CoverReview { patient, plans, providers } = review;
        let plans = Vec::from_iter(self.parts().filter(|it| plans.contains(&it.plan.id)));
        let keys = self.keys_under(there, patient, &plans)?;
        self.adopt(there, patient).await?;
        // The review stays due until the other accounts know the new sums, so an interruption loses nothing.
        Box::pin(self.try_share_usage(there, &keys)).await?;
        let sides = [there.own_msp()?, self.home_of(patient).await?];
        let call = calls::review(patient)
            .keys(&keys)
            .among(sides.iter().chain(providers).chain(&self.witnesses));
        let (mut reopened, mut done) = (BTreeSet::new(), false);
        while !done {
            let progress = there.send(call.clone()).await?;
            reopened.extend(progress.reopened);
            done = progress.done;
        }
        for id in reopened {
            let plan = there.query(calls::claim_entry(&id)).await?.claim.plan;
            if run.queue != Some(ClaimQueue::Waiting) || !self.lists(&plan) {
                self.warn(format!("claim {id} is reopened, because the member's cover or accumulators have changed. Adjudicate plan {plan} to decide it"));
            }
        }
        Ok(())
    }
}
