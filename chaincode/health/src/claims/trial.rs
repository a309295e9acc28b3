//! Tries a plan on sample claims without a ledger, by the rules that `Decide` applies.

use carecord_chaincode::ContractError;

use crate::{
    calendar,
    claims::{
        api::{
            AppliedBenefit, BenefitRules, DatedPrice, ExplainedLine, FilingAnnex, FilingLine,
            OtherPayer, PlanOptions,
        },
        counters::{Counter, Counters},
        explanation,
        outcome::ClaimLines,
        pricer::Pricer,
        prices::{self, PRICES_PER_VALUE, PriceList},
        pricing::{Permit, PricedLine, ServiceLine},
        submission,
        terms::{Schedule, Terms},
    },
    ids::Id,
};

/// One family under a plan. Every service counts as authorised, filed in time, and not a duplicate.
pub struct Trial {
    terms: Terms,
    options: PlanOptions,
    schedule: Schedule,
    rules: BenefitRules,
    prices: PriceList,
    pricing_modifiers: Vec<Id>,
    /// What each member's claims have counted.
    counts: Vec<(usize, Counter, u64)>,
}

/// The blinded parts of a filing that decide its amounts.
pub struct Sample {
    /// The codes and charges.
    pub claim: ClaimLines,
    /// The dates and modifiers.
    pub lines: Vec<FilingLine>,
    /// Its further facts.
    pub annex: FilingAnnex,
    /// The first insurer's totals.
    pub other_payer: Option<OtherPayer>,
}

/// The decision on a sample.
#[derive(serde::Serialize)]
#[non_exhaustive]
pub struct Tried {
    /// The amounts and reasons.
    pub lines: Vec<ExplainedLine>,
    /// The rule of each line.
    pub benefits: Vec<AppliedBenefit>,
    /// Why a real claim would be held. The amounts are those after its release.
    pub held: Vec<String>,
}

impl Trial {
    /// Refuses a plan that `RegisterPlan` would refuse.
    pub fn new(
        terms: Terms,
        options: PlanOptions,
        schedule: Schedule,
        rules: BenefitRules,
        prices: Vec<DatedPrice>,
    ) -> Result<Self, ContractError> {
        terms.check()?;
        options.check()?;
        schedule.check()?;
        rules.check()?;
        let prices = prices::merge(Vec::new(), prices)?;
        let prices = PriceList { is_long: prices.len() > PRICES_PER_VALUE, prices };
        Ok(Self {
            terms,
            options,
            schedule,
            rules,
            prices,
            pricing_modifiers: Vec::new(),
            counts: Vec::new(),
        })
    }

    /// Holds a line that has one of these blinded modifiers, and no price for it.
    #[must_use]
    pub fn with_pricing_modifiers(self, pricing_modifiers: Vec<Id>) -> Self {
        Self { pricing_modifiers, ..self }
    }

    /// Decides the next claim of the family's member with this number.
    pub fn decide(
        &mut self,
        member: usize,
        sample: &Sample,
        in_network: bool,
    ) -> Result<Tried, ContractError> {
        let Self { terms, options, schedule, rules, prices, pricing_modifiers, counts } = self;
        let (annex, other_payer) = (Some(&sample.annex), sample.other_payer.as_ref());
        let mut lines =
            submission::services(&sample.claim, &sample.lines, annex, schedule, calendar::DAY_MAX)?;
        lines.iter_mut().for_each(|it| it.received = it.until);
        let seen = counts.iter().cloned().filter_map(|(whose, counter, amount)| {
            Some((if whose == member { counter } else { counter.for_relatives()? }, amount))
        });
        let permits = lines.iter().flat_map(ServiceLine::tags_to_authorise).map(permit).collect();
        let pricer = Pricer {
            terms,
            options,
            rules,
            prices,
            pricing_modifiers,
            in_network,
            lines: &lines,
            annex,
            other_payer,
        };
        let mut priced =
            pricer.price(Counters::default().plus(seen), permits, &vec![None; lines.len()]);
        for line in &mut priced.lines {
            line.authorised.clear();
            counts.extend(line.counts().map(|(counter, amount)| (member, counter, amount)));
        }
        Ok(Tried {
            lines: explanation::lines(&lines, &priced.lines),
            benefits: priced.lines.iter().map(PricedLine::benefit).collect(),
            held: priced.doubts,
        })
    }
}

fn permit(tag: &Id) -> Permit {
    let (from, until) = (calendar::DAY_MIN, calendar::DAY_MAX);
    Permit { id: tag.clone(), tag: tag.clone(), from, until, units_left: u32::MAX }
}
