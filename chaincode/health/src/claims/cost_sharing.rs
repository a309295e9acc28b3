//! Divides a covered line's allowed amount between member and insurer.

use std::collections::BTreeSet;

use crate::claims::{
    amounts::take,
    api::{Accumulator, BenefitCategory, CostSharing, LineReason, YearlyLimit},
    counters::{Counter, Counters},
    pricing::PricedLine,
    rounding::share,
    terms::Terms,
};

/// A line while it is priced.
pub(super) struct Split<'a> {
    pub terms: &'a Terms,
    pub limits: &'a [YearlyLimit],
    pub counters: &'a Counters,
    pub category: Option<&'a BenefitCategory>,
    pub in_network: bool,
    pub line: PricedLine,
}

/// The copay that several lines pay together.
pub(super) struct SharedCopay {
    /// What is paid counts on each of these days, so claims that have one in common share the copay.
    pub days: BTreeSet<i64>,
    pub amount: u64,
}

impl Split<'_> {
    /// How many of these units on this day the category's limits leave covered.
    pub(super) fn admit(&mut self, day: i64, units: u32) -> u32 {
        let Some(BenefitCategory { name, visits_max, units_max, .. }) = self.category else {
            return units;
        };
        let (start, mut units, mut counts) = (self.line.year_start, u64::from(units), Vec::new());
        if let Some(most) = units_max {
            let counter = Counter::Year(start, format!("unit limit of {name}"));
            units = self.within(&counter, *most, units);
            counts.push((counter, units));
        }
        let visit = Counter::Visit(day, format!("one counted visit a day for {name}"));
        if let Some(most) = visits_max
            && self.within(&visit, 1, 1) == 1
        {
            let counter = Counter::Year(start, format!("visit limit of {name}"));
            units *= self.within(&counter, *most, 1);
            counts.extend([(counter, 1), (visit, 1)]);
        }
        if units > 0 {
            self.line.also_counted.extend(counts);
        }
        u32::try_from(units).unwrap_or(0)
    }

    /// Sets the shares of `line.amounts.allowed`.
    pub(super) fn divide(&mut self, sharing: &CostSharing, shared: Option<SharedCopay>) {
        use Accumulator::*;
        let deductible = self.choose([OutsideDeductible, DrugDeductible, Deductible]);
        let maximum = self.choose([OutsideOutOfPocket, DrugOutOfPocket, OutOfPocket]);
        let visit = shared.zip(self.category).map(|(shared, category)| {
            let counter = |day| Counter::Visit(day, format!("copay for {}", category.name));
            (Vec::from_iter(shared.days.into_iter().map(counter)), shared.amount)
        });
        self.charge(sharing, deductible, visit.as_ref());
        self.cap(maximum, sharing.copay_first);
        let (start, paid) = (self.line.year_start, self.line.amounts.clone());
        self.line.count(Counter::of(start, deductible), paid.deductible);
        self.line.count(Counter::of(start, maximum), self.line.cost());
        if self.limit(Coinsurance).is_some() {
            self.line.count(Counter::of(start, Coinsurance), paid.coinsurance);
        }
        for counter in visit.into_iter().flat_map(|(counters, _)| counters) {
            self.line.count(counter, paid.copay);
        }
        self.pay(paid.allowed - self.line.cost());
    }

    fn charge(&mut self, rule: &CostSharing, of: Accumulator, visit: Option<&(Vec<Counter>, u64)>) {
        let (mut rest, mut copay, mut deductible) = (self.line.amounts.allowed, 0, 0);
        for is_copay in [rule.copay_first, !rule.copay_first] {
            if is_copay {
                copay = match visit {
                    Some((counters, due)) => counters
                        .iter()
                        .fold(rest.min(*due), |wanted, it| self.within(it, *due, wanted)),
                    None => rest.min(rule.copay),
                };
                rest -= copay;
            } else if rule.deductible {
                deductible = self.within_year(of, rest);
                rest -= deductible;
            }
        }
        let percentage = share(rest, rule.coinsurance_bps).max(rule.coinsurance_min.unwrap_or(0));
        let bounded = percentage.min(rule.coinsurance_max.unwrap_or(rest)).min(rest);
        let coinsurance = self.within_year(Accumulator::Coinsurance, bounded);
        let PricedLine { amounts, reasons, .. } = &mut self.line;
        (amounts.copay, amounts.deductible, amounts.coinsurance) = (copay, deductible, coinsurance);
        reasons.extend((copay > 0).then_some(LineReason::Copay));
        reasons.extend((deductible > 0).then_some(LineReason::Deductible));
        reasons.extend((coinsurance > 0).then_some(LineReason::Coinsurance));
    }

    /// Takes what exceeds the maximum off the member's parts, beginning with the one that was charged last.
    fn cap(&mut self, maximum: Accumulator, copay_first: bool) {
        let cost = self.line.cost();
        let mut excess = cost - self.within_year(maximum, cost);
        let PricedLine { amounts, reasons, .. } = &mut self.line;
        reasons.extend((excess > 0).then_some(LineReason::Maximum));
        let mut parts = [&mut amounts.coinsurance, &mut amounts.copay, &mut amounts.deductible];
        if copay_first {
            parts.swap(1, 2);
        }
        for part in parts {
            excess -= take(part, excess);
        }
    }

    /// The member bears what exceeds the yearly benefit of the category, or of the whole plan.
    fn pay(&mut self, benefit: u64) {
        let mut paid = self.within_year(Accumulator::Benefit, benefit);
        if let Some(BenefitCategory { name, benefit_max: Some(most), .. }) = self.category {
            let counter = Counter::benefit_paid(self.line.year_start, name);
            paid = self.within(&counter, *most, paid);
            self.line.count(counter, paid);
        }
        if self.limit(Accumulator::Benefit).is_some() {
            self.line.count(Counter::of(self.line.year_start, Accumulator::Benefit), paid);
        }
        self.line.leave_uncovered(benefit - paid);
        self.line.amounts.insurer = paid;
        self.line.amounts.patient = self.line.cost() + self.line.amounts.uncovered;
    }

    fn choose(&self, [outside, drug, general]: [Accumulator; 3]) -> Accumulator {
        let is_drug = self.category.is_some_and(|it| it.drug);
        let special = [(!self.in_network).then_some(outside), is_drug.then_some(drug)];
        special.into_iter().flatten().find(|it| self.limit(*it).is_some()).unwrap_or(general)
    }

    fn limit(&self, of: Accumulator) -> Option<&YearlyLimit> {
        self.limits.iter().find(|it| it.of == of)
    }

    fn within_year(&mut self, of: Accumulator, wanted: u64) -> u64 {
        let person = match of {
            Accumulator::Deductible => Some(self.terms.deductible),
            Accumulator::OutOfPocket => self.terms.out_of_pocket_max,
            _ => self.limit(of).and_then(|it| it.person),
        };
        let (start, family) = (self.line.year_start, self.limit(of).and_then(|it| it.family));
        let own = person.map_or(wanted, |it| self.within(&Counter::of(start, of), it, wanted));
        family.map_or(own, |it| self.within(&Counter::Family(start, of.as_str().into()), it, own))
    }

    /// As much of `wanted` as the limit leaves. If that is less, the decision relies on the limit being reached.
    fn within(&mut self, counter: &Counter, limit: u64, wanted: u64) -> u64 {
        let left = limit.saturating_sub(self.counters.get(counter));
        if left < wanted && limit > 0 {
            self.line.reached.push((counter.clone(), limit));
        }
        wanted.min(left)
    }
}
