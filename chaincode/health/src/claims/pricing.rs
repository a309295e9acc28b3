//! A line before and after its decision.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::{
    claims::{
        api::{Accumulator, AppliedBenefit, ClaimAmounts, CostSharing, LineReason, ServiceGroups},
        counters::Counter,
        outcome::{self, ClaimLines, Line, LineOutcome},
        terms::{Schedule, Service, Terms},
    },
    ids::Id,
};

/// A service, with what the plan's schedule says about it.
#[derive(Clone, Serialize, Deserialize)]
pub(super) struct ServiceLine {
    pub sequence: u32,
    /// There is at least one.
    pub tags: Vec<Id>,
    pub groups: Option<ServiceGroups>,
    /// Unknown for a claim made with `Submit`. Such a line also has the dates of the whole claim.
    pub modifiers: Option<BTreeSet<Id>>,
    pub from: i64,
    pub until: i64,
    /// Whether `until` is a day of discharge for which it bills no unit.
    #[serde(default)]
    pub skips_last_day: bool,
    /// Each unit that is begun counts.
    pub units: u32,
    /// The exact quantity, if it differs from `units`.
    pub thousandths: Option<u64>,
    pub charge: u64,
    /// The schedule's entries for its tags.
    pub rules: Vec<Service>,
    pub excluded_diagnosis: bool,
    /// The day that counts for the filing limit.
    pub received: i64,
}

/// Amounts that count towards the deductible and the out-of-pocket maximum.
#[derive(Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct Used {
    pub deductible: u64,
    pub out_of_pocket: u64,
}

/// A prior authorisation for one tag.
pub(super) struct Permit {
    pub id: Id,
    pub tag: Id,
    pub from: i64,
    pub until: i64,
    pub units_left: u32,
}

/// The decision on a line, with all that is needed to reverse it.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
pub(super) struct PricedLine {
    pub amounts: ClaimAmounts,
    pub reasons: Vec<LineReason>,
    pub year_start: i64,
    pub counted: Used,
    /// The units that it takes from each authorisation.
    pub authorised: Vec<(Id, u32)>,
    /// What it adds to counters other than those of `counted`.
    #[serde(default)]
    pub also_counted: Vec<(Counter, u64)>,
    /// The limits that changed its amounts. The decision is outdated when a counter falls below its limit.
    #[serde(default)]
    pub reached: Vec<(Counter, u64)>,
    pub category: Option<String>,
    pub sharing: Option<CostSharing>,
    pub thousandths: Option<u64>,
}

impl ServiceLine {
    /// The services of checked lines, each with the dates of the whole claim.
    pub(super) fn all(claim: &ClaimLines, schedule: &Schedule, received: i64) -> Vec<Self> {
        let service = |((line, codes), sequence): ((&Line, &[Line]), u32)| {
            let tags: Vec<Id> = codes.iter().map(|it| it.tag.clone()).collect();
            let rules = BTreeSet::from_iter(&tags)
                .into_iter()
                .filter_map(|tag| schedule.service(tag))
                .cloned()
                .collect();
            Self {
                sequence,
                tags,
                groups: None,
                modifiers: None,
                from: claim.from,
                until: claim.until,
                skips_last_day: false,
                units: line.units,
                thousandths: None,
                charge: line.charge,
                rules,
                excluded_diagnosis: schedule.excludes(&line.diagnoses),
                received,
            }
        };
        outcome::services(&claim.lines).zip(1..).map(service).collect()
    }

    /// The line without its modifiers, and with its groups as codes. It matches every possible duplicate.
    pub(super) fn widened(&self) -> Self {
        let tags = self.own_tags().chain(self.group_tags()).cloned().collect();
        Self { tags, groups: None, modifiers: Some(BTreeSet::new()), ..self.clone() }
    }

    /// The codes that identify the service.
    pub(super) fn own_tags(&self) -> impl Iterator<Item = &Id> {
        self.tags.iter().filter(|it| !self.group_tags().contains(it))
    }

    pub(super) fn group_tags(&self) -> &[Id] {
        self.groups.as_ref().map_or(&[], |it| &it.codes)
    }

    pub(super) fn tags_to_authorise(&self) -> impl Iterator<Item = &Id> {
        self.rules.iter().filter(|it| it.authorisation).map(|it| &it.tag)
    }

    pub(super) fn authorised_units(&self, permits: &[Permit]) -> u32 {
        let available = |tag| {
            let matching = permits.iter().filter(|it| it.matches(self, tag));
            matching.map(|it| it.units_left).fold(0, u32::saturating_add)
        };
        self.tags_to_authorise().map(available).fold(self.units, u32::min)
    }

    pub(super) fn take_units(&self, permits: &mut [Permit], units: u32) -> Vec<(Id, u32)> {
        let mut taken = Vec::new();
        for tag in self.tags_to_authorise() {
            let mut needed = units;
            for permit in permits.iter_mut().filter(|it| it.matches(self, tag)) {
                let part = needed.min(permit.units_left);
                if part > 0 {
                    (needed, permit.units_left) = (needed - part, permit.units_left - part);
                    taken.push((permit.id.clone(), part));
                }
            }
        }
        taken
    }

    /// Checked lines have at most 10^12 minor units and 10^4 units, so the product fits.
    pub(super) fn charge_for(&self, units: u32) -> u64 {
        self.charge * u64::from(units) / u64::from(self.units)
    }

    pub(super) fn is_late(&self, terms: &Terms) -> bool {
        self.received > self.until + i64::from(terms.filing_days)
    }
}

impl Permit {
    pub(super) fn matches(&self, line: &ServiceLine, tag: &Id) -> bool {
        self.tag == *tag && self.from <= line.from && line.until <= self.until
    }
}

impl PricedLine {
    pub(super) fn of(outcome: &LineOutcome, year_start: i64) -> Self {
        let LineOutcome {
            submitted,
            allowed,
            copay,
            deductible,
            coinsurance,
            uncovered,
            patient,
            insurer,
            write_off,
            ..
        } = *outcome;
        Self {
            amounts: ClaimAmounts {
                submitted,
                allowed,
                copay,
                deductible,
                coinsurance,
                uncovered,
                patient,
                insurer,
                write_off,
                other_payer: 0,
            },
            reasons: outcome
                .reasons
                .iter()
                .filter_map(|it| LineReason::parse_word(it.as_str()))
                .collect(),
            year_start,
            counted: Used { deductible, out_of_pocket: copay + deductible + coinsurance },
            ..Self::default()
        }
    }

    /// A line of which the insurer pays nothing.
    pub(super) fn unpaid(charge: u64, reason: LineReason, member_pays: bool) -> Self {
        let patient = if member_pays { charge } else { 0 };
        let amounts = ClaimAmounts {
            submitted: charge,
            uncovered: patient,
            patient,
            write_off: charge - patient,
            ..ClaimAmounts::default()
        };
        Self { amounts, reasons: vec![reason], ..Self::default() }
    }

    /// A line that a rule refuses. The member pays for what is not insured, and the provider for its own mistakes.
    pub(super) fn refused(charge: u64, reason: LineReason) -> Self {
        use LineReason::{Excluded, NoCoverage, NotCovered, Outside};
        Self::unpaid(charge, reason, matches!(reason, NoCoverage | Excluded | NotCovered | Outside))
    }

    pub(super) fn is_covered(&self) -> bool {
        self.reasons.first() == Some(&LineReason::Covered)
    }

    /// The member's part of the allowed amount.
    pub(super) fn cost(&self) -> u64 {
        self.amounts.copay + self.amounts.deductible + self.amounts.coinsurance
    }

    pub(super) fn leave_uncovered(&mut self, amount: u64) {
        self.amounts.uncovered += amount;
        if amount > 0 && !self.reasons.contains(&LineReason::NotCovered) {
            self.reasons.push(LineReason::NotCovered);
        }
    }

    pub(super) fn count(&mut self, counter: Counter, amount: u64) {
        match counter.accumulator() {
            Some(Accumulator::Deductible) => self.counted.deductible = amount,
            Some(Accumulator::OutOfPocket) => self.counted.out_of_pocket = amount,
            _ => self.also_counted.push((counter, amount)),
        }
    }

    pub(super) fn counts(&self) -> impl Iterator<Item = (Counter, u64)> {
        let general = self.counted.counts(self.year_start).into_iter();
        general.chain(self.also_counted.iter().cloned()).filter(|(_, amount)| *amount > 0)
    }

    /// After another insurer's payment, a deductible stays credited in full. A maximum counts only what is really paid.
    pub(super) fn count_only_what_is_owed(&mut self) {
        let cost = self.cost();
        self.counted.out_of_pocket = self.counted.out_of_pocket.min(cost);
        for (counter, amount) in &mut self.also_counted {
            *amount = match counter.accumulator() {
                Some(Accumulator::DrugOutOfPocket | Accumulator::OutsideOutOfPocket) => cost,
                Some(Accumulator::Coinsurance) => self.amounts.coinsurance,
                Some(Accumulator::Benefit) => self.amounts.insurer,
                None if counter.is_benefit_paid() => self.amounts.insurer,
                _ => *amount,
            };
        }
    }

    pub(super) fn benefit(&self) -> AppliedBenefit {
        AppliedBenefit {
            category: self.category.clone(),
            sharing: self.sharing.clone(),
            thousandths: self.thousandths,
            reached: self.reached.iter().map(|(counter, _)| counter.label()).collect(),
        }
    }

    /// Whether the same service on another claim is now a duplicate.
    pub(super) fn blocks_duplicates(&self) -> bool {
        matches!(
            self.reasons.first(),
            Some(
                LineReason::Covered
                    | LineReason::Excluded
                    | LineReason::NotCovered
                    | LineReason::Outside
            )
        )
    }

    pub(super) fn cover_gap(&self) -> Option<LineReason> {
        self.reasons.first().copied().filter(|it| {
            matches!(it, LineReason::NoCoverage | LineReason::OtherPlan | LineReason::PartlyCovered)
        })
    }
}

impl Used {
    pub(super) fn counts(self, year_start: i64) -> [(Counter, u64); 2] {
        [
            (Counter::of(year_start, Accumulator::Deductible), self.deductible),
            (Counter::of(year_start, Accumulator::OutOfPocket), self.out_of_pocket),
        ]
    }

    pub(super) fn plus(self, other: Self) -> Self {
        Self {
            deductible: self.deductible.saturating_add(other.deductible),
            out_of_pocket: self.out_of_pocket.saturating_add(other.out_of_pocket),
        }
    }

    pub(super) fn minus(self, other: Self) -> Self {
        Self {
            deductible: self.deductible.saturating_sub(other.deductible),
            out_of_pocket: self.out_of_pocket.saturating_sub(other.out_of_pocket),
        }
    }
}
