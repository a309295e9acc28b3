//! Deciding claims. Several clerks can do so at once, and any of them can finish what another has started.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use carecord_health::claims::Claim;
use carecord_health::error::STATE;
use carecord_health::ids::Id;
use carecord_sdk::fhir::modifiers::blinded_pricing;
use carecord_sdk::health::Call;
use carecord_sdk::health::calls::claims as calls;

use super::api::{ClaimExplanation, ClaimQuery, ClaimQueue, MemberKeys};
use super::family::OtherUsage;
use super::keys::WithKeys;
use super::listing::queue;
use super::{Batch, Client, Failed, Located, is_refused};
use crate::acting::Acting;
use crate::codes::Code;
use crate::error::{Exit, Failure, Missing, Outcome};

/// Most attempts to confirm a decision while the member's other accounts keep changing.
const ROUNDS_MAX: u32 = 30;
/// The longest pause grows by this much with each attempt.
const BACKOFF: Duration = Duration::from_millis(100);

/// The claims to decide, in the order of receipt.
type Agenda = BTreeMap<(i64, Id), Located>;

impl Client {
    /// The decision that a claim has, or would get now. No decision is submitted.
    pub async fn preview(&self, located: &Located) -> Outcome<ClaimExplanation> {
        let (there, claim) = (self.on(&located.channel).await?, located.claim());
        let keys = self.claim_keys(&there, claim).await?;
        let others = self.other_usage(&there, &keys).await?;
        let call = self.with_inputs(calls::preview(&claim.id), claim, &keys, &others);
        self.query_adopted(&there, &claim.patient, call).await.map_err(with_hold_hint)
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
        let mut agenda = Agenda::from_iter(claims.into_iter().map(with_position));
        while let Some((_, located)) = agenda.pop_first() {
            let (there, claim) = (self.on(&located.channel).await?, located.claim());
            let result = match unreachable.get(&claim.provider) {
                Some(failure) => Err(failure.clone()),
                None if dry_run => Box::pin(self.preview(&located)).await.map(|it| (it, None)),
                None => Box::pin(self.decide_on(&there, &claim.id)).await,
            };
            match result {
                Ok((explanation, keys)) => {
                    // Only a claim that was decided before can lower the accumulators.
                    if !dry_run && claim.round > 0 {
                        batch.done.retain(|it: &ClaimExplanation| it.entry.claim.id != claim.id);
                        let patient = keys.is_none().then_some(&claim.patient);
                        agenda.extend(Box::pin(self.still_waiting(patient, &batch)).await?);
                    }
                    batch.done.push(explanation);
                    linked.extend(keys.map(|keys| (claim.patient.clone(), (there, keys))));
                }
                Err(failure) if is_waiting(&failure) => batch.hold(&claim.id, failure),
                Err(failure) => {
                    if affects_hospital(&failure) {
                        unreachable.insert(claim.provider.clone(), failure.clone());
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

    /// The waiting claims of one member or of all, after new reviews. A review that fails stays due for the next run.
    async fn still_waiting<T>(&self, patient: Option<&Id>, batch: &Batch<T>) -> Outcome<Agenda> {
        let query = ClaimQuery { patient: patient.cloned(), ..queue(ClaimQueue::Waiting) };
        let mut claims = self.after_reviews(&query, false, &mut Batch::<()>::default()).await?;
        let open =
            BTreeSet::from_iter(batch.held.iter().chain(&batch.failed).map(|it| it.item.as_str()));
        claims.retain(|it| !open.contains(it.claim().id.as_str()));
        Ok(claims.into_iter().map(with_position).collect())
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
            // Under an external plan, `Decide` only closes a claim whose record is gone.
            if !part.external {
                self.open_if_permitted(there, part, claim).await?;
            }
            // The other accounts are read after the provisional decision, whichever clerk has made it.
            confirms = entry.provisional.or(confirms);
            let others = self.other_usage(there, &keys).await?;
            is_linked = others.exists();
            let call =
                self.with_inputs(calls::decide(id, confirms.as_ref()), claim, &keys, &others);
            match self.send_adopted(there, claim, call).await {
                Ok(entry) => confirms = entry.provisional,
                // Another clerk was first, unless the claim still waits and is refused again.
                Err(failure) if is_refused(&failure, STATE, "/claimId") && !was_refused => {
                    was_refused = true
                }
                Err(failure) => return Err(with_hold_hint(failure)),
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
        others: &OtherUsage,
    ) -> Call<T> {
        let modifiers = self.part(&claim.plan).map(|part| blinded_pricing(&part.tag_key));
        let call = call.keys(keys).transient_json("modifiers", &modifiers.unwrap_or_default());
        others.add_to(call.transient_json("services", &self.cached_services(claim)))
    }

    /// The claims to decide. A member whose review fails does not hide the others' claims.
    pub(crate) async fn waiting(&self) -> Outcome<Vec<Located>> {
        let mut batch = Batch::<()>::default();
        let claims = self.work_queue(ClaimQueue::Waiting, false, &mut batch).await?;
        for Failed { item, failure } in batch.failed {
            let Some(member) = Id::new(item) else { return Err(failure) };
            self.warn_of_review(member.as_str(), &failure);
        }
        Ok(claims)
    }
}

fn with_position(it: Located) -> ((i64, Id), Located) {
    ((it.entry.received_micros, it.claim().id.clone()), it)
}

/// Whether the hospital's other claims would fail in the same way, possibly each after a timeout.
pub(super) fn affects_hospital(failure: &Failure) -> bool {
    failure.is_of_network() && !failure.is_of_record() || failure.code() == Code::Witness.text()
}

fn is_waiting(failure: &Failure) -> bool {
    failure.specific_code() == Some(Missing::PriorAuthorisation.code())
        || is_refused(failure, STATE, "/state")
        || is_refused(failure, STATE, "/hold")
        || is_refused(failure, STATE, "/plan")
}

pub(crate) fn pended(id: &Id) -> Failure {
    Failure::foreign(STATE.id, Exit::Conflict, format!("claim {id} is pended"))
        .pointing_at(Some("/state"))
        .hint("reopen it first")
}

fn with_hold_hint(failure: Failure) -> Failure {
    match is_refused(&failure, STATE, "/authorisation") {
        true => Failure::missing(
            Missing::PriorAuthorisation,
            "the claim needs a prior authorisation that is not answered yet",
        )
        .hint("answer the hospital's request first: `carecord claim authorise`"),
        false if is_refused(&failure, STATE, "/hold") => failure.hint(
            "remove the cause, deny the claim, or accept the plan's rules as they are with `carecord claim release`",
        ),
        false if is_refused(&failure, STATE, "/plan") => {
            failure.hint("that system states its decisions to `carecord insurer-api serve`")
        }
        false => failure,
    }
}

/// A random pause, so that two clerks do not keep invalidating each other's decisions.
async fn pause(round: u32) {
    let percent = getrandom::u32().unwrap_or_default() % 100;
    tokio::time::sleep(BACKOFF * round * percent / 100).await;
}
