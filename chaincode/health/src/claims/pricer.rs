//! The pure core of a decision: from lines, counters and authorisations to who pays what.

use std::collections::BTreeSet;

use crate::claims::{
    api::{BenefitRules, CopayUnit, FilingAnnex, LineReason, OtherPayer, PlanOptions},
    coordination,
    cost_sharing::{SharedCopay, Split},
    counters::Counters,
    line_rules::RuledLine,
    prices::PriceList,
    pricing::{Permit, PricedLine, ServiceLine},
    terms::Terms,
};
use crate::ids::Id;

/// A claim under its plan.
pub(super) struct Pricer<'a> {
    pub terms: &'a Terms,
    pub options: &'a PlanOptions,
    pub rules: &'a BenefitRules,
    pub prices: &'a PriceList,
    /// The blinded modifiers that change a payment. A line with one needs a price for it.
    pub pricing_modifiers: &'a [Id],
    pub in_network: bool,
    pub lines: &'a [ServiceLine],
    pub annex: Option<&'a FilingAnnex>,
    pub other_payer: Option<&'a OtherPayer>,
}

/// A decision, and the reasons why a clerk should look at it first.
pub(super) struct Priced {
    pub lines: Vec<PricedLine>,
    pub doubts: Vec<String>,
}

impl Pricer<'_> {
    /// `refusals` has an entry for each line, which is set if it is without cover or a duplicate.
    /// `permits` are in the order in which they are used up.
    pub(super) fn price(
        &self,
        before: Counters,
        mut permits: Vec<Permit>,
        refusals: &[Option<LineReason>],
    ) -> Priced {
        let rule = |(at, line)| RuledLine::new(self.rules, self.prices, line, self.annex, at);
        let ruled = Vec::from_iter(self.lines.iter().enumerate().map(rule));
        let (mut counters, mut lines, mut doubts) = (before.clone(), Vec::new(), Vec::new());
        for (line, refusal) in ruled.iter().zip(refusals) {
            let refusal = refusal.or_else(|| line.refusal(self.terms, self.in_network));
            let mut priced = match refusal {
                Some(reason) => PricedLine::refused(line.service.charge, reason),
                None => self.covered(line, &ruled, &counters, &mut permits),
            };
            priced.category = line.category.map(|it| it.name.clone());
            priced.thousandths = line.service.thousandths;
            doubts.extend(line.doubt(self.rules, self.pricing_modifiers, &priced));
            counters.add(priced.counts());
            lines.push(priced);
        }
        doubts.extend(coordination::doubt(&lines, self.other_payer, self.annex));
        coordination::apply(&mut lines, self.other_payer, self.annex, self.rules.coordination);
        // A new decision is never outdated: it keeps only the limits that are reached once it counts.
        let after = before.plus(lines.iter().flat_map(PricedLine::counts));
        for line in &mut lines {
            line.reached.retain(|(counter, limit)| after.get(counter) >= *limit);
        }
        Priced { lines, doubts }
    }

    fn covered(
        &self,
        ruled: &RuledLine<'_>,
        all: &[RuledLine<'_>],
        counters: &Counters,
        permits: &mut [Permit],
    ) -> PricedLine {
        let (service, in_network) = (ruled.service, ruled.is_in_network(self.in_network));
        let authorised = service.authorised_units(permits);
        if authorised == 0 {
            return PricedLine::refused(service.charge, LineReason::Unauthorised);
        }
        let line =
            PricedLine { year_start: self.options.year_start(service.from), ..Default::default() };
        let (terms, limits, category) = (self.terms, &self.rules.limits[..], ruled.category);
        let mut split = Split { terms, limits, counters, category, in_network, line };
        let units = split.admit(service.from, authorised);
        if units == 0 {
            let refused = PricedLine::refused(service.charge, LineReason::NotCovered);
            return PricedLine { reached: split.line.reached, ..refused };
        }
        let PricedLine { amounts, reasons, .. } = &mut split.line;
        (amounts.submitted, amounts.allowed) = (service.charge, ruled.allowed(units));
        let above = ruled.charge_for(units) - amounts.allowed;
        amounts.write_off = service.charge - ruled.charge_for(authorised);
        *if in_network { &mut amounts.write_off } else { &mut amounts.uncovered } += above;
        reasons.push(LineReason::Covered);
        reasons.extend((above > 0).then_some(LineReason::AboveAllowed));
        split.line.leave_uncovered(ruled.charge_for(authorised) - ruled.charge_for(units));
        let sharing = ruled.sharing(terms, self.in_network);
        if let Some(sharing) = &sharing {
            split.divide(sharing, self.shared_copay(ruled, all));
        }
        split
            .line
            .reasons
            .extend((authorised < service.units).then_some(LineReason::UnitsExceeded));
        PricedLine { authorised: service.take_units(permits, units), sharing, ..split.line }
    }

    /// On a claim without an inpatient stay, the days of the category's lines count as the stay.
    fn shared_copay(&self, line: &RuledLine<'_>, all: &[RuledLine<'_>]) -> Option<SharedCopay> {
        let (name, sharing) = (&line.category?.name, line.sharing(self.terms, self.in_network)?);
        let alike = all.iter().filter(|it| it.category.is_some_and(|it| it.name == *name));
        let inpatient = self.annex.and_then(|it| it.stay);
        let mut periods = match inpatient {
            Some(stay) => vec![(stay.from, stay.until)],
            None => alike.map(|it| (it.service.from, it.service.until)).collect(),
        };
        periods.sort_unstable();
        let first = periods.first()?.0;
        let (day, times) = match sharing.copay_per {
            // `BenefitRules::check` has refused an unknown unit.
            CopayUnit::Item | CopayUnit::Unknown => return None,
            CopayUnit::Visit => (line.service.from, 1),
            CopayUnit::Stay => (first, 1),
            CopayUnit::Day => {
                (first, days_in(&periods).min(sharing.copay_days_max.map_or(u64::MAX, u64::from)))
            }
        };
        let mut days = BTreeSet::from([day]);
        // An emergency visit can pass midnight. An admission on the day of a discharge is a new stay.
        if sharing.copay_per == CopayUnit::Stay && inpatient.is_none() {
            days.extend(periods.iter().map(|(_, until)| *until).max());
        }
        Some(SharedCopay { days, amount: sharing.copay.saturating_mul(times) })
    }
}

/// The days in sorted periods. The last day of a longer period is the day of discharge, and does not count.
fn days_in(periods: &[(i64, i64)]) -> u64 {
    let (mut days, mut counted_until) = (0, i64::MIN);
    for &(from, until) in periods {
        let end = until.max(from + 1).max(counted_until);
        days += end.abs_diff(from.max(counted_until));
        counted_until = end;
    }
    days
}
