//! A claim that is open for work: its header, its details and the member's account.
//!
//! Every decision is applied and reversed here, so that a reversal undoes exactly what was applied.

use std::collections::{BTreeMap, BTreeSet};

use carecord_chaincode::{Context, ContractError};

use crate::{
    audit::{self, Act},
    claims::{
        account::{Account, Address},
        amounts,
        api::{ClaimEntry, ClaimState, ClaimStep, UnsettledPayee},
        authorisations,
        counters::Counters,
        coverage::Covers,
        details::Details,
        duplicates::{self, Marker, Stage},
        events::{self, CLAIM_CHANGED},
        header::Header,
        opening::{self, Kind},
        pricing::{PricedLine, ServiceLine},
        review_queue, tally,
    },
    error,
    ids::{Id, MspId},
    model::Subject,
    person,
    vocabulary::{ClaimStatus, Role},
};

/// A claim's history keeps this many of its latest steps.
pub const HISTORY_MAX: usize = 500;

pub(super) struct Case {
    pub header: Header,
    pub details: Details,
    pub account: Account,
}

impl Case {
    pub(super) fn open(context: &mut Context<'_>, header: Header) -> Result<Self, ContractError> {
        let account = Account::open(context, &header.claim.insurer, &header.claim.patient)?;
        Self::within(context, header, account)
    }

    pub(super) fn within(
        context: &mut Context<'_>,
        header: Header,
        account: Account,
    ) -> Result<Self, ContractError> {
        let details = stored_details(context, &account, &header.claim.provider, &header.claim.id)?;
        let mut case = Self { header, details, account };
        case.catch_up();
        Ok(case)
    }

    /// Notes what `Appeal`, `Remit` and `CreatePlan` have done. They have no key, and change only the header.
    fn catch_up(&mut self) {
        if let Some(at) = self.header.tracking.appealed.take() {
            self.log(at, None);
        }
        let Header { claim, tracking } = &self.header;
        let outcome = self.details.outcome.as_ref().filter(|_| tracking.unadopted.is_none());
        let Some(totals) = outcome.map(|it| it.totals.clone()) else { return };
        if claim.remitted == claim.outcome
            && self.details.settlements.iter().all(|it| it.payee == tracking.payee)
        {
            self.details.note_remitted(&tracking.payee, totals.insurer);
        }
        if claim.billed.is_none() || claim.billed == claim.outcome {
            self.details.billed = claim.billed.as_ref().map(|_| totals.patient);
        }
    }

    pub(super) fn require_adopted(&self) -> Result<(), ContractError> {
        if self.header.tracking.unadopted.is_none() {
            return Ok(());
        }
        Err(error::STATE
            .because(
                "the claim is stored in the earlier format, and the insurer has not adopted it yet",
            )
            .at("/adopt"))
    }

    /// Adds the present state to the history.
    pub(super) fn log(&mut self, at: i64, reason: Option<String>) {
        let (tracking, history) = (&self.header.tracking, &mut self.details.history);
        history.push(ClaimStep { state: tracking.state, version: tracking.version, at, reason });
        history.drain(..history.len().saturating_sub(HISTORY_MAX));
    }

    /// Whether the member's cover is no longer what the decision assumed. An insurer's own system judges that itself.
    pub(super) fn is_outdated(&self, covers: &Covers) -> bool {
        let mut lines = self.details.lines.iter().zip(&self.details.decision);
        self.header.tracking.state == ClaimState::Adjudicated
            && self.details.stated.is_none()
            && lines.any(|(line, priced)| {
                covers.gap(&self.header.claim.plan, line) != priced.cover_gap()
            })
    }

    /// Whether a limit that the decision took as reached is no longer reached.
    pub(super) fn assumes_too_much_used(
        &self,
        context: &mut Context<'_>,
        covers: &Covers,
    ) -> Result<bool, ContractError> {
        let Self { header, details, account } = self;
        let reached = Vec::from_iter(details.decision.iter().flat_map(|it| &it.reached));
        if header.tracking.state != ClaimState::Adjudicated || reached.is_empty() {
            return Ok(false);
        }
        let counters = tally::load(context, account, &header.claim, details, covers)?;
        Ok(reached.iter().any(|(counter, limit)| counters.get(counter) < *limit))
    }

    /// The inpatient stay, and each service of several days, that a decision covers. Supplies of a drug may overlap.
    pub(super) fn stays(&self, lines: &[ServiceLine], decision: &[PricedLine]) -> BTreeSet<Marker> {
        let (annex, mut stays) = (self.details.annex.as_ref(), BTreeSet::new());
        let is_pharmacy = annex.and_then(|it| it.claim_type.as_deref()) == Some("pharmacy");
        for (line, _) in lines.iter().zip(decision).filter(|(_, it)| it.is_covered()) {
            if let Some(stay) = annex.and_then(|it| it.stay) {
                stays.insert(duplicates::stay(
                    self.account.blind(&["stay"]),
                    stay.from,
                    stay.until,
                ));
            }
            if let Some(modifiers) = &line.modifiers
                && line.from < line.until
                && !is_pharmacy
            {
                let service =
                    Vec::from_iter(line.tags[..1].iter().chain(modifiers).map(Id::as_str));
                stays.insert(duplicates::stay(self.account.blind(&service), line.from, line.until));
            }
        }
        stays
    }

    /// Sets or removes the markers by which `File` finds this claim's lines.
    pub(super) fn mark_filed(
        &mut self,
        context: &mut Context<'_>,
        is_live: bool,
    ) -> Result<(), ContractError> {
        let markers =
            self.details.lines.iter().filter(|_| is_live).flat_map(duplicates::markers).collect();
        Stage::Filed.replace(
            context,
            &mut self.account,
            &self.header.claim,
            &mut self.details.filed_markers,
            markers,
        )
    }

    /// Takes the decision out of the accumulators, the authorisations and the duplicate markers.
    pub(super) fn reverse(&mut self, context: &mut Context<'_>) -> Result<(), ContractError> {
        self.count(context, u64::saturating_sub, u32::saturating_sub)?;
        self.details.decision.clear();
        self.details.stated = None;
        self.mark_decided(context, &[], &[])
    }

    /// Counts a decision on `lines`. The earlier one must have been reversed.
    pub(super) fn apply(
        &mut self,
        context: &mut Context<'_>,
        lines: &[ServiceLine],
        decision: Vec<PricedLine>,
    ) -> Result<(), ContractError> {
        self.mark_decided(context, lines, &decision)?;
        self.details.decision = decision;
        self.details.decision_currency = self.details.currency.clone();
        self.count(context, u64::saturating_add, u32::saturating_add)
    }

    fn mark_decided(
        &mut self,
        context: &mut Context<'_>,
        lines: &[ServiceLine],
        decision: &[PricedLine],
    ) -> Result<(), ContractError> {
        let accepted = lines.iter().zip(decision).filter(|(_, priced)| priced.blocks_duplicates());
        let markers = accepted.flat_map(|(line, _)| duplicates::markers(line)).collect();
        let mut covered = BTreeSet::new();
        for (line, _) in lines.iter().zip(decision).filter(|(_, priced)| priced.is_covered()) {
            covered.extend(duplicates::markers(&line.widened()));
        }
        let stays = self.stays(lines, decision);
        let Self { header: Header { claim, .. }, details, account } = self;
        Stage::Decided.replace(context, account, claim, &mut details.decided_markers, markers)?;
        Stage::Covered.replace(context, account, claim, &mut details.covered_markers, covered)?;
        Stage::Stay.replace(context, account, claim, &mut details.stay_markers, stays)
    }

    fn count(
        &mut self,
        context: &mut Context<'_>,
        amounts: fn(u64, u64) -> u64,
        units: fn(u32, u32) -> u32,
    ) -> Result<(), ContractError> {
        let Self { header, details, account } = self;
        if details.decision.is_empty() {
            return Ok(());
        }
        for (id, taken) in details.decision.iter().flat_map(|it| &it.authorised) {
            let address = authorisations::units_used(account, &header.claim.provider, id);
            let before = account.get(context, &address)?.unwrap_or(0);
            account.put(address, &units(before, *taken))?;
        }
        tally::count(context, account, &header.claim, details, amounts)
    }

    /// Makes the decision final, in a new round.
    pub(super) fn publish(&mut self, state: ClaimState, now: i64) -> Result<(), ContractError> {
        let Header { claim, tracking } = &mut self.header;
        (claim.round, claim.status, claim.decided) =
            (claim.round + 1, ClaimStatus::Adjudicated, Some(now));
        (tracking.state, tracking.provisional, tracking.needs_account) = (state, None, true);
        self.commit_to_decision()
    }

    pub(super) fn commit_to_decision(&mut self) -> Result<(), ContractError> {
        let claim = &mut self.header.claim;
        let salt = self.account.blind(&["outcome", claim.id.as_str(), &claim.round.to_string()]);
        let outcome = amounts::outcome(claim, salt, &self.details.decision);
        claim.outcome = Some(opening::seal(Kind::Outcome, &outcome)?.1);
        self.details.outcome = Some(outcome);
        Ok(())
    }

    /// What is due minus what was paid, for each payee. It is empty while the claim is undecided.
    pub(super) fn balances(&self) -> BTreeMap<Id, i64> {
        if !self.header.is_decided() {
            return BTreeMap::new();
        }
        let mut balances: BTreeMap<Id, i64> =
            self.details.paid().into_iter().map(|(payee, paid)| (payee, -paid)).collect();
        *balances.entry(self.header.tracking.payee.clone()).or_default() +=
            amounts::total(&self.details.decision).insurer.cast_signed();
        balances
    }

    /// Updates what the header says about money.
    fn summarise(&mut self) {
        let (balances, is_cancelled) = (self.balances(), self.header.is_cancelled());
        let Header { claim, tracking } = &mut self.header;
        let open = balances.into_iter().filter(|(_, balance)| *balance != 0);
        tracking.unsettled =
            open.map(|(payee, balance)| UnsettledPayee { payee, overpaid: balance < 0 }).collect();
        if let Some(paid) = tracking.unadopted.as_ref().filter(|it| it.remitted.is_some()) {
            // The amount is unknown until the claim is adopted.
            tracking.unsettled =
                vec![UnsettledPayee { payee: paid.practitioner.clone(), overpaid: true }];
        }
        if tracking.unsettled.is_empty() && claim.remitted != claim.outcome {
            if is_cancelled || tracking.unadopted.is_some() {
                claim.remitted = claim.outcome.clone();
            } else {
                // A decision that pays nothing is still reported in a remittance.
                tracking
                    .unsettled
                    .push(UnsettledPayee { payee: tracking.payee.clone(), overpaid: false });
            }
        }
        let share = amounts::total(&self.details.decision).patient;
        tracking.billed_reduction =
            self.details.billed.map_or(0, |billed| billed.saturating_sub(share));
    }

    pub(super) fn save(mut self, context: &mut Context<'_>) -> Result<ClaimEntry, ContractError> {
        if self.header.is_decided() {
            self.summarise();
        }
        let address = address(&self.account, &self.header.claim.provider, &self.header.claim.id);
        let stored: Details = self.account.get(context, &address)?.unwrap_or_default();
        let [before, now] =
            [&stored, &self.details].map(|it| Counters::default().plus(it.counts()));
        if now.has_fallen_since(&before) {
            // The clerk who does the review also updates the accounts that a hospital cannot reach.
            review_queue::request(context, &self.account.insurer, &self.account.patient)?;
        }
        self.account.put(address, &self.details)?;
        self.account.save(context)?;
        self.header.save(context)?;
        self.header.entry(context)
    }

    /// Saves it with an audit entry and an event.
    pub(super) fn announce(
        self,
        context: &mut Context<'_>,
        actor: &Subject,
    ) -> Result<ClaimEntry, ContractError> {
        let claim = &self.header.claim;
        let act = if actor.role == Role::Insurer { Act::Adjudicate } else { Act::Claim };
        let patient = person::find(context, &claim.patient)?;
        audit::record(context, actor, act, &claim.id, patient.as_ref())?;
        context.event(CLAIM_CHANGED, &events::change(claim))?;
        self.save(context)
    }
}

/// They are empty for a claim that has not been adopted.
pub(super) fn stored_details(
    context: &mut Context<'_>,
    account: &Account,
    hospital: &MspId,
    claim: &Id,
) -> Result<Details, ContractError> {
    Ok(account.get(context, &address(account, hospital, claim))?.unwrap_or_default())
}

fn address(account: &Account, hospital: &MspId, claim: &Id) -> Address {
    account.address(Some(hospital), &["claim", claim.as_str()])
}
