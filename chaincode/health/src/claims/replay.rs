//! Rebuilds the decisions of `Adjudicate` from the ledger's history, so that no client needs the rules.

use std::collections::{BTreeMap, BTreeSet};

use carecord_chaincode::{Context, ContractError, codes};

use crate::{
    claims::{
        adjudication, adoption,
        api::{ClaimAdoption, ClaimEvidence, ReplayResult},
        authorisations, carry,
        case::Case,
        coverage::Covers,
        decide,
        decisions::{self, DecidedYear, PastDecision},
        header::Header,
        model::{Claim, Plan},
        opening::{self, AuthorisedService, Kind},
        outcome::{Accumulators, ClaimLines, Outcome},
        plan_options, plan_rules,
        pricing::Used,
        queues,
        terms::{Schedule, Terms},
    },
    ids::Id,
    person,
};

/// Most salts, outcomes or authorised services in the evidence for one claim.
pub const EVIDENCE_MAX: usize = 1_000;

struct Replay {
    plan: Plan,
    schedule: Schedule,
    /// By claim. Rebuilt decisions are added to the outcomes.
    evidence: BTreeMap<Id, ClaimEvidence>,
    /// The year in which each claim was counted.
    years: BTreeMap<Id, i64>,
}

/// `Replay(patientId, planId, currency)`.
pub(crate) fn replay(
    context: &mut Context<'_>,
    patient: Id,
    plan: Id,
    currency: String,
) -> Result<ReplayResult, ContractError> {
    let clerk = person::caller(context)?;
    let (plan, options) = plan_options::of_clerk(context, &clerk, &plan)?;
    Covers::of_member(context, &clerk.msp, &patient)?;
    options.check_currency(&currency, "/currency")?;
    let headers = queues::of_member(context, &clerk.msp, &patient)?;
    let originals: Vec<Claim> =
        headers.iter().filter_map(adoption::original).filter(|it| it.plan == plan.id).collect();
    let (schedule, evidence) = (plan_rules::schedule(context, &plan)?, evidence(context, headers)?);
    let mut replay = Replay { plan, schedule, evidence, years: BTreeMap::new() };
    for enrolment in
        BTreeSet::from_iter(originals.iter().filter(|it| it.round > 0).map(|it| &it.enrolment))
    {
        for year in decisions::decisions(context, enrolment.clone())? {
            replay.year(context, &year)?;
        }
    }
    let mut result = ReplayResult { adoptions: Vec::new(), lost: Vec::new() };
    for claim in originals {
        let needs_decision =
            claim.round > 0 && Header::load(context, &claim.id)?.tracking.unadopted.is_some();
        match replay.adoption(&claim, &currency, needs_decision) {
            Some(adoption) => result.adoptions.push(adoption),
            None => result.lost.push(claim.id),
        }
    }
    Ok(result)
}

/// The caller's evidence, with the decisions that are adopted already.
fn evidence(
    context: &mut Context<'_>,
    headers: Vec<Header>,
) -> Result<BTreeMap<Id, ClaimEvidence>, ContractError> {
    let given: Vec<ClaimEvidence> = opening::plain(context, "evidence")?;
    if given
        .iter()
        .any(|it| it.salts.len().max(it.outcomes.len()).max(it.authorised.len()) > EVIDENCE_MAX)
    {
        return Err(codes::VALUE
            .because(format!("a list of evidence has at most {EVIDENCE_MAX} entries"))
            .at("/evidence"));
    }
    let mut all: BTreeMap<Id, ClaimEvidence> =
        given.into_iter().map(|it| (it.claim.clone(), it)).collect();
    for header in headers {
        let Some(outcome) = Case::open(context, header)?.details.adopted else { continue };
        let none = ClaimEvidence {
            claim: outcome.claim.clone(),
            lines: None,
            authorised: Vec::new(),
            outcomes: Vec::new(),
            salts: Vec::new(),
        };
        all.entry(outcome.claim.clone()).or_insert(none).outcomes.push(outcome);
    }
    Ok(all)
}

impl Replay {
    /// A decision that stays unknown counts as zero. Later ones that depended on it then match no commitment.
    fn year(&mut self, context: &mut Context<'_>, year: &DecidedYear) -> Result<(), ContractError> {
        let (mut counted, mut used) = (BTreeMap::new(), Used::default());
        for PastDecision { claim, .. } in &year.decisions {
            self.years.insert(claim.id.clone(), year.year);
            used = used.minus(counted.remove(&claim.id).unwrap_or_default());
            let Some(outcome) = self.outcome(context, claim, used)? else { continue };
            let added =
                Used { deductible: outcome.deductible, out_of_pocket: outcome.out_of_pocket };
            used = used.plus(added);
            counted.insert(&claim.id, added);
            self.evidence.entry(claim.id.clone()).and_modify(|it| it.outcomes.push(outcome));
        }
        Ok(())
    }

    fn outcome(
        &self,
        context: &mut Context<'_>,
        claim: &Claim,
        used: Used,
    ) -> Result<Option<Outcome>, ContractError> {
        let (Some(evidence), Some(commitment)) = (self.evidence.get(&claim.id), &claim.outcome)
        else {
            return Ok(None);
        };
        if let Some(known) = adoption::outcome_of(&evidence.outcomes, Some(commitment)) {
            return Ok(Some(known.clone()));
        }
        let Some(lines) = evidence.lines.as_ref().and_then(|it| adoption::lines_of(claim, it))
        else {
            return Ok(None);
        };
        let before = Accumulators {
            salt: claim.id.clone(),
            deductible: used.deductible,
            out_of_pocket: used.out_of_pocket,
        };
        // The ledger does not note which transferred accumulators counted then.
        let carried = carry::stored(context, &claim.enrolment)?.agreed;
        let all_terms: Vec<Terms> = carried
            .iter()
            .map(|it| it.left_of(&self.plan.terms))
            .chain([self.plan.terms.clone()])
            .collect();
        for authorised in authorised(context, claim, &lines, &evidence.authorised)? {
            let mut facts = decide::facts(claim, &self.plan, &lines, claim.id.clone(), authorised);
            facts.round = claim.round;
            for terms in &all_terms {
                let plan = adjudication::Plan { terms, schedule: &self.schedule };
                let unsalted = adjudication::adjudicate(plan, facts.clone(), &lines.lines, &before)
                    .map_err(decide::overflow)?;
                let mut salted = evidence
                    .salts
                    .iter()
                    .map(|salt| Outcome { salt: salt.clone(), ..unsalted.clone() });
                if let Some(outcome) =
                    salted.find(|it| opening::opens(Kind::Outcome, it, commitment))
                {
                    return Ok(Some(outcome));
                }
            }
        }
        Ok(None)
    }

    fn adoption(
        &self,
        claim: &Claim,
        currency: &str,
        needs_decision: bool,
    ) -> Option<ClaimAdoption> {
        let evidence = self.evidence.get(&claim.id)?;
        let lines = evidence.lines.clone().filter(|it| adoption::lines_of(claim, it).is_some());
        let year = self.years.get(&claim.id).copied();
        let [decided, paid, billed] = [&claim.outcome, &claim.remitted, &claim.billed]
            .map(|it| adoption::outcome_of(&evidence.outcomes, it.as_ref()));
        let has_decision = decided.is_some() && paid.is_some() == claim.remitted.is_some();
        let is_enough = if needs_decision {
            has_decision && (lines.is_some() || year.is_some())
        } else {
            lines.is_some()
        };
        is_enough.then(|| ClaimAdoption {
            claim: claim.id.clone(),
            currency: currency.to_owned(),
            lines,
            authorised: evidence.authorised.clone(),
            outcomes: [decided, paid, billed].into_iter().flatten().cloned().collect(),
            year,
        })
    }
}

/// The sets of tags that may have been authorised then: those that are now, none, or all.
fn authorised(
    context: &mut Context<'_>,
    claim: &Claim,
    lines: &ClaimLines,
    services: &[AuthorisedService],
) -> Result<BTreeSet<BTreeSet<Id>>, ContractError> {
    let mut now = BTreeSet::new();
    for id in &claim.authorisations {
        let found = authorisations::load(context, id)?.authorisation;
        let service =
            services.iter().find(|it| opening::opens(Kind::Authorisation, it, &found.service));
        now.extend(service.filter(|_| found.until >= Some(lines.until)).map(|it| it.tag.clone()));
    }
    Ok(BTreeSet::from([
        now,
        BTreeSet::new(),
        lines.lines.iter().map(|it| it.tag.clone()).collect(),
    ]))
}
