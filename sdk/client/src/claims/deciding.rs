//! Deciding claims. Several clerks can do so at once, and any of them can finish what another has started.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use carecord_health::claims::Claim;
use carecord_health::error::STATE;
use carecord_health::ids::Id;
use carecord_sdk::health::Call;
use carecord_sdk::health::calls::claims as calls;

use super::api::{ClaimExplanation, ClaimQueue, CoverReview, MemberKeys, YearUsage};
use super::keys::WithKeys;
use super::listing::{in_order, queue};
use super::{Batch, Client, Failed, Located, is_refused};
use crate::acting::Acting;
use crate::codes::Code;
use crate::error::{Exit, Failure, Missing, Outcome};

/// Most attempts to confirm a decision while the member's other accounts keep changing.
const ROUNDS_MAX: u32 = 30;
/// The longest pause grows by this much with each attempt.
const BACKOFF: Duration = Duration::from_millis(100);

impl Client {
    /// The decision that a claim has, or would get now. No decision is submitted.
    pub async fn preview(&self, located: &Located) -> Outcome<ClaimExplanation> {
        let (there, claim) = (self.on(&located.channel).await?, located.claim());
        let keys = self.claim_keys(&there, claim).await?;
        let elsewhere = self.elsewhere(&there, &keys).await?;
        let call = self.with_inputs(calls::preview(&claim.id), claim, &keys, elsewhere.as_deref());
        self.query_adopted(&there, &claim.patient, call).await.map_err(naming_authorisation)
    }

    /// Decides a claim, or returns the decision that it has.
    pub async fn decide(&self, located: &Located) -> Outcome<ClaimExplanation> {
        let there = self.on(&located.channel).await?;
        let (explanation, linked) = Box::pin(self.decide_on(&there, &located.claim().id)).await?;
        if let Some(keys) = linked {
            self.share_usage(&there, &keys).await;
        }
        Ok(explanation)
    }

    /// Decides all waiting claims of the client's plans in the order of receipt, or only previews them.
    pub async fn decide_all(&self, dry_run: bool) -> Outcome<Batch<ClaimExplanation>> {
        let mut batch = Batch::default();
        let claims = Box::pin(self.work_queue(ClaimQueue::Waiting, dry_run, &mut batch)).await?;
        if dry_run && claims.len() > 1 {
            self.warn("each claim is previewed alone. A member's earlier waiting claims can still use up the deductible or an authorisation");
        }
        let (mut unreachable, mut linked) = (BTreeMap::<_, Failure>::new(), BTreeMap::new());
        for located in &claims {
            let (there, claim) = (self.on(&located.channel).await?, located.claim());
            let result = match unreachable.get(&claim.provider) {
                Some(failure) => Err(failure.clone()),
                None if dry_run => Box::pin(self.preview(located)).await.map(|it| (it, None)),
                None => Box::pin(self.decide_on(&there, &claim.id)).await,
            };
            match result {
                Ok((explanation, keys)) => {
                    batch.done.push(explanation);
                    linked.extend(keys.map(|keys| (&claim.patient, (there, keys))));
                }
                Err(failure) if is_waiting(&failure) => batch.hold(&claim.id, failure),
                Err(failure) => {
                    if affects_hospital(&failure) {
                        unreachable.insert(&claim.provider, failure.clone());
                    }
                    batch.fail(&claim.id, failure);
                }
            }
        }
        for (there, keys) in linked.values() {
            self.share_usage(there, keys).await;
        }
        Ok(batch)
    }

    /// Also returns the member's keys if they have other accounts.
    async fn decide_on(
        &self,
        there: &Arc<Acting>,
        id: &Id,
    ) -> Outcome<(ClaimExplanation, Option<MemberKeys>)> {
        let (mut confirms, mut is_linked, mut was_refused) = (None, false, false);
        for round in 0..ROUNDS_MAX {
            let entry = there.query(calls::claim_entry(id)).await?;
            let (claim, part) = (&entry.claim, self.part(&entry.claim.plan)?);
            let keys = self.keys_under(there, &claim.patient, &[part])?;
            if !entry.waiting {
                let now = self
                    .query_adopted(there, &claim.patient, calls::explanation(id).keys(&keys))
                    .await?;
                match (now.entry.waiting, now.decided) {
                    (true, _) => continue,
                    (_, true) => return Ok((now, is_linked.then_some(keys))),
                    _ => return Err(pended(id)),
                }
            }
            if round > 1 {
                pause(round).await;
            }
            self.open_if_permitted(there, part, claim).await?;
            // The other accounts are read after the provisional decision, whichever clerk has made it.
            confirms = entry.provisional.or(confirms);
            let elsewhere = self.elsewhere(there, &keys).await?;
            is_linked = elsewhere.is_some();
            let call = self.with_inputs(
                calls::decide(id, confirms.as_ref()),
                claim,
                &keys,
                elsewhere.as_deref(),
            );
            match self.send_adopted(there, claim, call).await {
                Ok(entry) => confirms = entry.provisional,
                // Another clerk was first, unless the claim still waits and is refused again.
                Err(failure) if is_refused(&failure, STATE, "/claimId") && !was_refused => {
                    was_refused = true
                }
                Err(failure) => return Err(naming_authorisation(failure)),
            }
        }
        Err(Failure::new(
            Code::MvccConflict,
            "the member's accumulators at another hospital keep changing",
        )
        .hint("the claim still waits. Decide it again"))
    }

    fn with_inputs<T>(
        &self,
        call: Call<T>,
        claim: &Claim,
        keys: &MemberKeys,
        elsewhere: Option<&[YearUsage]>,
    ) -> Call<T> {
        let call = call.keys(keys).transient_json("services", &self.cached_services(claim));
        elsewhere.iter().fold(call, |call, usage| call.transient_json("elsewhere", usage))
    }

    /// The claims to decide. A member whose review fails does not hide the others' claims.
    pub(crate) async fn waiting(&self) -> Outcome<Vec<Located>> {
        let mut batch = Batch::<()>::default();
        let claims = self.work_queue(ClaimQueue::Waiting, false, &mut batch).await?;
        for Failed { item, failure } in batch.failed {
            let Some(member) = Id::new(item) else { return Err(failure) };
            self.warn(format!(
                "the claims of member {member} are not checked against the changed cover: {}",
                failure.cause()
            ));
        }
        Ok(claims)
    }

    /// A queue in the order of receipt, after the reviews that changes of cover have made due.
    ///
    /// A channel or a review that fails is recorded in `batch`.
    pub(super) async fn work_queue<T>(
        &self,
        which: ClaimQueue,
        dry_run: bool,
        batch: &mut Batch<T>,
    ) -> Outcome<Vec<Located>> {
        self.plan()?;
        let mut claims = Vec::new();
        for channel in self.channel_names().await? {
            let Some(there) = batch.check(&channel, self.on(&channel).await) else { continue };
            let reviews = batch.check(&channel, there.query_all(calls::reviews).await);
            let Some(mut reviews) = reviews else { continue };
            reviews.retain(|it| it.plans.iter().any(|plan| self.lists(plan)));
            if !dry_run {
                // The index only saves time, and the next run continues it.
                let _ = self.migrate(&there).await;
                for review in &reviews {
                    batch
                        .check(&review.patient, Box::pin(self.review(&there, review, which)).await);
                }
            } else if !reviews.is_empty() {
                self.warn("some members' cover has changed. A real run can reopen their claims");
            }
            claims.extend(
                batch
                    .check(&channel, self.list_on(&there, &queue(which)).await)
                    .unwrap_or_default(),
            );
        }
        Ok(in_order(claims))
    }

    /// Reopens a member's claims whose coverage has changed, and warns of those that this run will not decide.
    async fn review(
        &self,
        there: &Arc<Acting>,
        review: &CoverReview,
        run: ClaimQueue,
    ) -> Outcome<()> {
        let CoverReview { patient, plans, providers } = review;
        let plans = Vec::from_iter(self.parts().filter(|it| plans.contains(&it.plan.id)));
        let keys = self.keys_under(there, patient, &plans)?;
        self.adopt(there, patient).await?;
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
            if run != ClaimQueue::Waiting || !self.lists(&plan) {
                self.warn(format!("claim {id} is reopened, because the member's cover has changed. Adjudicate plan {plan} to decide it"));
            }
        }
        self.share_usage(there, &keys).await;
        Ok(())
    }
}

/// Whether the hospital's other claims would fail in the same way, possibly each after a timeout.
pub(super) fn affects_hospital(failure: &Failure) -> bool {
    failure.is_of_network() && !failure.is_of_record() || failure.code() == Code::Witness.text()
}

fn is_waiting(failure: &Failure) -> bool {
    failure.specific_code() == Some(Missing::PriorAuthorisation.code())
        || is_refused(failure, STATE, "/state")
}

pub(crate) fn pended(id: &Id) -> Failure {
    Failure::foreign(STATE.id, Exit::Conflict, format!("claim {id} is pended"))
        .pointing_at(Some("/state"))
        .hint("reopen it first")
}

fn naming_authorisation(failure: Failure) -> Failure {
    match is_refused(&failure, STATE, "/authorisation") {
        true => Failure::missing(
            Missing::PriorAuthorisation,
            "the claim needs a prior authorisation that is not answered yet",
        )
        .hint("answer the hospital's request first: `carecord claim authorise`"),
        false => failure,
    }
}

/// A random pause, so that two clerks do not keep invalidating each other's decisions.
async fn pause(round: u32) {
    let percent = getrandom::u32().unwrap_or_default() % 100;
    tokio::time::sleep(BACKOFF * round * percent / 100).await;
}
