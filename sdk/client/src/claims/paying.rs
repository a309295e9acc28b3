//! Paying claims and recovering overpayments. The ledger settles each decision once, however many clerks try.

use std::collections::{BTreeMap, BTreeSet};

use carecord_health::claims::{CLAIMS_MAX, Claim};
use carecord_health::error::{ABSENT, STATE, TAKEN};
use carecord_health::ids::{Id, MspId};
use carecord_proto::hash::sha256;
use carecord_sdk::health::calls::claims as calls;

use super::api::{
    ClaimEntry, ClaimPayment, ClaimQueue, ClaimState, RemittanceAdvice, RemittanceDetails,
};
use super::deciding::affects_hospital;
use super::listing::queue;
use super::payment_runs::{Series, own_reference};
use super::{Batch, Client, Located, Part, adoption, is_refused, random_id};
use crate::acting::Acting;
use crate::error::{Exit, Failure, Outcome};

/// How claims are paid.
#[derive(Clone, Debug, Default)]
pub struct PaymentOptions {
    /// The bank reference, for plans that pay in USD or EUR.
    pub reference: Option<String>,
    /// With the same key and claims, a call returns the same payments again and pays only what has become due since.
    pub idempotency_key: Option<String>,
}

/// A claim that is to be settled with one payee.
struct Due {
    claim: Claim,
    payee: Id,
    overpaid: bool,
}

/// One payment run.
pub(super) struct Run<'a, 'n> {
    client: &'a Client,
    options: &'a PaymentOptions,
    /// Gives the remittances their ids, if the run has a name.
    series: Option<&'a mut Series<'n>>,
    dry_run: bool,
    batch: Batch<RemittanceAdvice>,
    /// The claims and payees that this run has taken up.
    seen: BTreeSet<(Id, Id)>,
    unreachable: BTreeMap<MspId, Failure>,
}

impl Client {
    /// Settles all decided claims of the client's plans.
    pub async fn pay_all(&self, options: &PaymentOptions) -> Outcome<Batch<RemittanceDetails>> {
        Run::new(self, options, false).pay_queue().await
    }

    /// Settles these claims. Their payees' overpaid claims are recovered first, even if they are not listed.
    pub async fn pay(
        &self,
        claims: &[Located],
        options: &PaymentOptions,
    ) -> Outcome<Batch<RemittanceDetails>> {
        Box::pin(Run::new(self, options, false).settle(claims)).await.map(details)
    }

    /// The remittances that [`Self::pay_all`] would make.
    pub async fn preview_payments(&self) -> Outcome<Batch<RemittanceAdvice>> {
        let batch =
            Box::pin(Run::new(self, &PaymentOptions::default(), true).settle_queue()).await?;
        let all = || batch.done.iter().map(|it| &it.details);
        let count = |payee: &Id| all().filter(|it| it.remittance.practitioner == *payee).count();
        if all().any(|it| {
            it.offset.max(it.carried_forward) > 0 && count(&it.remittance.practitioner) > 1
        }) {
            self.warn("each remittance is previewed alone. For a payee with several, the real offsets will differ");
        }
        Ok(batch)
    }
}

impl<'a, 'n> Run<'a, 'n> {
    fn new(client: &'a Client, options: &'a PaymentOptions, dry_run: bool) -> Self {
        Self {
            client,
            options,
            series: None,
            dry_run,
            batch: Batch::default(),
            seen: BTreeSet::new(),
            unreachable: BTreeMap::new(),
        }
    }

    pub(super) fn numbered(
        client: &'a Client,
        options: &'a PaymentOptions,
        series: &'a mut Series<'n>,
    ) -> Self {
        Self { series: Some(series), ..Self::new(client, options, false) }
    }

    pub(super) async fn pay_queue(self) -> Outcome<Batch<RemittanceDetails>> {
        Box::pin(self.settle_queue()).await.map(details)
    }

    async fn settle_queue(mut self) -> Outcome<Batch<RemittanceAdvice>> {
        let claims =
            self.client.work_queue(ClaimQueue::Unsettled, self.dry_run, &mut self.batch).await?;
        self.settle(&claims).await
    }

    async fn settle(mut self, claims: &[Located]) -> Outcome<Batch<RemittanceAdvice>> {
        let fresh = random_id()?;
        let key = self.options.idempotency_key.clone().unwrap_or_else(|| fresh.to_string());
        let mut payees = BTreeMap::<_, BTreeMap<&Id, &Located>>::new();
        for located in claims {
            let ClaimEntry { claim, payee, .. } = &located.entry;
            payees.entry((&claim.plan, payee)).or_default().insert(&claim.id, located);
        }
        for theirs in payees.into_values() {
            for some in Vec::from_iter(theirs.into_values()).chunks(CLAIMS_MAX) {
                if let Err(failure) = Box::pin(self.settle_group(some, &key)).await {
                    some.iter().for_each(|it| self.batch.fail(&it.claim().id, failure.clone()));
                }
            }
        }
        Ok(self.batch)
    }

    /// Remittance ids form a chain that follows from the key and the claims, so a repeated call finds them.
    async fn settle_group(&mut self, claims: &[&Located], key: &str) -> Outcome<()> {
        let there = self.client.on(&claims[0].channel).await?;
        let (mut due, mut id) = (self.due(&there, claims).await?, remittance_id(key, claims));
        if self.series.is_some() {
            return Box::pin(self.settle_numbered(&there, due)).await;
        }
        loop {
            let advice = match self.existing(&there, &id).await? {
                Some(advice) => advice,
                None if due.is_empty() => return Ok(()),
                None => match self.pay_next(&there, &id, &mut due).await {
                    Some(advice) => advice,
                    None => continue,
                },
            };
            self.batch.done.push(advice);
            id = remittance_id(id.as_str(), claims);
        }
    }

    async fn settle_numbered(&mut self, there: &Acting, mut due: Vec<Due>) -> Outcome<()> {
        while let Some((first, series)) = due.first().zip(self.series.as_deref()) {
            let part = self.client.part(&first.claim.plan)?;
            let id = series.next_id(part);
            let before = due.len();
            let paid = self.pay_next(there, &id, &mut due).await;
            let Some((advice, series)) = paid.zip(self.series.as_deref_mut()) else { continue };
            series.advance(part);
            // If nothing is less due, another attempt has taken this number.
            match due.len() < before {
                true => self.batch.done.push(advice),
                false => series.earlier.push(advice.details),
            }
        }
        Ok(())
    }

    async fn existing(&self, there: &Acting, id: &Id) -> Outcome<Option<RemittanceAdvice>> {
        if self.options.idempotency_key.is_none() && self.series.is_none() {
            return Ok(None);
        }
        match there.query(calls::remittance_advice(id)).await {
            Err(failure) if failure.is(ABSENT) => Ok(None),
            advice => advice.map(Some),
        }
    }

    /// What is to be settled, by payee. Recoveries come first, so that they reduce the payments.
    async fn due(&mut self, there: &Acting, claims: &[&Located]) -> Outcome<Vec<Due>> {
        let mut due = Vec::new();
        for located in claims {
            let entry = self.prepare(there, &located.entry).await;
            let Some(entry) = self.batch.check(&located.claim().id, entry) else { continue };
            if let Some(reason) = reason_to_hold(&entry) {
                self.batch.hold(&entry.claim.id, reason);
            }
            due.extend(payable(&entry));
        }
        let payees = BTreeSet::from_iter(due.iter().map(|it| it.payee.clone()));
        for other in self.client.list_on(there, &queue(ClaimQueue::Overpaid)).await? {
            due.extend(
                payable(&other.entry).filter(|it| it.overpaid && payees.contains(&it.payee)),
            );
        }
        due.retain(|it| self.seen.insert((it.claim.id.clone(), it.payee.clone())));
        let plan = &claims[0].claim().plan;
        due.sort_by_cached_key(|Due { claim, payee, overpaid }| {
            (
                payee.clone(),
                !overpaid,
                claim.plan == *plan,
                claim.plan.clone(),
                claim.provider.clone(),
            )
        });
        Ok(due)
    }

    /// Refuses a misfiled claim, and adopts one that an earlier version decided.
    async fn prepare(&self, there: &Acting, entry: &ClaimEntry) -> Outcome<ClaimEntry> {
        if entry.waiting && entry.state == ClaimState::Adjudicated && entry.provisional.is_none() {
            return Err(Failure::foreign(
                STATE.id,
                Exit::Conflict,
                "the claim's record was withdrawn as misfiled",
            )
            .hint("adjudicate the claim, which closes it"));
        }
        if !entry.needs_adoption || entry.unsettled.is_empty() {
            return Ok(entry.clone());
        }
        self.client.adopt(there, &entry.claim.patient).await?;
        let entry = there.query(calls::claim_entry(&entry.claim.id)).await?;
        if entry.needs_adoption { Err(adoption::lost(&entry.claim.patient)) } else { Ok(entry) }
    }

    /// Tries one remittance for the first items, and removes those that are settled or have failed.
    async fn pay_next(
        &mut self,
        there: &Acting,
        id: &Id,
        due: &mut Vec<Due>,
    ) -> Option<RemittanceAdvice> {
        let count =
            due.iter().take(CLAIMS_MAX).take_while(|it| it.group() == due[0].group()).count();
        let provider = due[0].claim.provider.clone();
        let sent = match self.unreachable.get(&provider) {
            Some(failure) => Err(failure.clone()),
            None => Box::pin(self.send(there, id, &due[..count])).await,
        };
        let failure = match sent {
            Ok(advice) => {
                due.drain(..count);
                return Some(advice);
            }
            Err(failure) => failure,
        };
        if is_refused(&failure, TAKEN, "/payment/id")
            && let Ok(Some(advice)) = self.existing(there, id).await
        {
            return Some(advice);
        }
        if affects_hospital(&failure) {
            self.unreachable.insert(provider, failure.clone());
        }
        let failed =
            refused_claim(&failure).filter(|it| *it < count).map_or(0..count, |it| it..it + 1);
        for item in due.drain(failed) {
            if !failure.is_refusal() || !item.is_settled(there).await {
                self.batch.fail(&item.claim.id, failure.clone());
            }
        }
        None
    }

    async fn send(&self, there: &Acting, id: &Id, items: &[Due]) -> Outcome<RemittanceAdvice> {
        let (client, Due { claim, payee, .. }) = (self.client, &items[0]);
        let part = client.part(&claim.plan)?;
        let is_offset = |it: &&Part| {
            it.plan.id != part.plan.id
                && (&it.circle, it.plan.terms.currency, it.currency())
                    == (&part.circle, part.plan.terms.currency, part.currency())
        };
        let on_ledger = part.plan.terms.currency.is_on_ledger();
        // In a run over both kinds of plans, the reference is for those that pay by bank.
        let is_for_others =
            on_ledger && client.parts().any(|it| !it.plan.terms.currency.is_on_ledger());
        let awaits_transfer = self.series.as_ref().is_some_and(|series| series.awaits_transfer);
        let reference = match awaits_transfer {
            true => (!on_ledger).then(|| own_reference(id)),
            false => self.options.reference.clone().filter(|_| !is_for_others),
        };
        let payment = ClaimPayment {
            id: id.clone(),
            plan: claim.plan.clone(),
            payee: payee.clone(),
            claims: items.iter().map(|it| it.claim.id.clone()).collect(),
            reference,
            offset_plans: client.parts().filter(is_offset).map(|it| it.plan.id.clone()).collect(),
        };
        let patients = BTreeSet::from_iter(items.iter().map(|it| &it.claim.patient));
        let keys = patients
            .iter()
            .map(|it| client.keys_under(there, it, &[part]))
            .collect::<Outcome<Vec<_>>>()?;
        let mut advice =
            there.query(calls::preview_payment(&payment).transient_json("keys", &keys)).await?;
        if self.dry_run {
            return Ok(advice);
        }
        if on_ledger {
            Box::pin(there.cover(advice.details.remittance.total.0)).await?;
        }
        let record = if awaits_transfer { calls::record_payment } else { calls::pay };
        let call = record(&payment).transient_json("keys", &keys);
        advice.details =
            there.send(client.between_parties(claim, call)).await.map_err(with_hint)?;
        Ok(advice)
    }
}

impl Due {
    /// What the items of one remittance have in common.
    fn group(&self) -> (&Id, &Id, &MspId) {
        (&self.payee, &self.claim.plan, &self.claim.provider)
    }

    /// Whether another clerk has settled it meanwhile.
    async fn is_settled(&self, there: &Acting) -> bool {
        let now = there.query(calls::claim_entry(&self.claim.id)).await;
        now.is_ok_and(|it| is_decided(&it) && it.unsettled.iter().all(|it| it.payee != self.payee))
    }
}

fn with_hint(failure: Failure) -> Failure {
    match failure.pointer() {
Some("/payment/reference") => failure.hint("`carecord claim remit --dry-run` shows the amounts to transfer. Give the bank's reference with --reference"),
_ => failure,
}
}

fn is_decided(entry: &ClaimEntry) -> bool {
    !entry.waiting && entry.state != ClaimState::Pended
}

/// Flags hold back a payment, but not a recovery.
fn payable(entry: &ClaimEntry) -> impl Iterator<Item = Due> {
    let items = entry
        .unsettled
        .iter()
        .filter(|it| is_decided(entry) && (it.overpaid || entry.claim.flags.is_empty()));
    items.map(|it| Due {
        claim: entry.claim.clone(),
        payee: it.payee.clone(),
        overpaid: it.overpaid,
    })
}

fn reason_to_hold(entry: &ClaimEntry) -> Option<Failure> {
    let (cause, hint) = if !is_decided(entry) {
        ("the claim waits for a decision", "adjudicate it first")
    } else if payable(entry).count() < entry.unsettled.len() {
        ("the claim has flags", "review it, then release it with `carecord claim clear`")
    } else {
        return None;
    };
    Some(Failure::foreign(STATE.id, Exit::Conflict, cause).hint(hint))
}

/// The position of the one claim for which the contract refused a payment.
fn refused_claim(failure: &Failure) -> Option<usize> {
    failure.pointer()?.strip_prefix("/payment/claims/")?.parse().ok()
}

fn remittance_id(key: &str, claims: &[&Located]) -> Id {
    let ids = String::from_iter(claims.iter().map(|it| it.claim().id.as_str()));
    let hash = sha256(&[b"carecord-remittance-v1", &sha256(&[key.as_bytes()]), ids.as_bytes()]);
    Id::new(hex::encode(&hash[..16])).expect("16 bytes are 32 hex digits")
}

fn details(Batch { done, failed, held }: Batch<RemittanceAdvice>) -> Batch<RemittanceDetails> {
    Batch { done: done.into_iter().map(|it| it.details).collect(), failed, held }
}
