//! The pure core of a decision: from lines, accumulators and authorisations to who pays what.
//!
//! Coverage, duplicates and authorised units are handled here. All other rules are those of [`super::adjudication`].

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::{
    claims::{
        adjudication,
        api::{ClaimAmounts, LineReason},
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
    /// Unknown for a claim made with `Submit`. Such a line also has the dates of the whole claim.
    pub modifiers: Option<BTreeSet<Id>>,
    pub from: i64,
    pub until: i64,
    pub units: u32,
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
}

/// Prices the lines of one claim, in order.
pub(super) struct Pricer<'a> {
    pub terms: &'a Terms,
    pub in_network: bool,
    /// By the first day of the benefit year.
    pub used: BTreeMap<i64, Used>,
    /// In the order in which they are used up.
    pub permits: Vec<Permit>,
}

impl Pricer<'_> {
    /// `refusal` is set for a line that is not covered or is a duplicate.
    pub(super) fn price(
        &mut self,
        line: &ServiceLine,
        year_start: i64,
        refusal: Option<LineReason>,
    ) -> PricedLine {
        if let Some(reason) = refusal {
            return PricedLine::unpaid(line.charge, reason, reason == LineReason::NoCoverage);
        }
        let before = self.used.get(&year_start).copied().unwrap_or_default();
        let mut priced = self.apply_rules(line, line.units, year_start, before);
        if !priced.reasons.contains(&LineReason::Covered) {
            return priced;
        }
        let units = line
            .tags_to_authorise()
            .map(|tag| self.available(line, tag))
            .fold(line.units, u32::min);
        if units == 0 {
            return PricedLine::unpaid(line.charge, LineReason::Unauthorised, false);
        }
        if units < line.units {
            priced = self.apply_rules(line, units, year_start, before);
            priced.amounts.write_off += line.charge - priced.amounts.submitted;
            priced.amounts.submitted = line.charge;
            priced.reasons.push(LineReason::UnitsExceeded);
        }
        priced.authorised = self.take_units(line, units);
        self.used.insert(year_start, before.plus(priced.counted));
        priced
    }

    /// Prices `units` of the line's units as authorised.
    fn apply_rules(
        &self,
        line: &ServiceLine,
        units: u32,
        year_start: i64,
        before: Used,
    ) -> PricedLine {
        // Checked lines have at most 10^12 minor units and 10^4 units, so the product fits.
        let charge = line.charge * u64::from(units) / u64::from(line.units);
        let part =
            Line { tag: line.tags[0].clone(), diagnoses: Vec::new(), charge, units, minutes: 0 };
        let service = adjudication::strictest(line.rules.iter(), |_| true);
        let facts = adjudication::LineFacts {
            late: line.is_late(self.terms),
            in_network: self.in_network,
            excluded: line.excluded_diagnosis,
        };
        let paid = adjudication::Paid {
            deductible: before.deductible,
            out_of_pocket: before.out_of_pocket,
        };
        PricedLine::of(
            &adjudication::adjudicate_line(self.terms, facts, &part, service.as_ref(), paid),
            year_start,
        )
    }

    fn available(&self, line: &ServiceLine, tag: &Id) -> u32 {
        self.permits
            .iter()
            .filter(|it| it.matches(line, tag))
            .map(|it| it.units_left)
            .fold(0, u32::saturating_add)
    }

    fn take_units(&mut self, line: &ServiceLine, units: u32) -> Vec<(Id, u32)> {
        let mut taken = Vec::new();
        for tag in line.tags_to_authorise() {
            let mut needed = units;
            for permit in self.permits.iter_mut().filter(|it| it.matches(line, tag)) {
                let part = needed.min(permit.units_left);
                if part > 0 {
                    (needed, permit.units_left) = (needed - part, permit.units_left - part);
                    taken.push((permit.id.clone(), part));
                }
            }
        }
        taken
    }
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
                modifiers: None,
                from: claim.from,
                until: claim.until,
                units: line.units,
                charge: line.charge,
                rules,
                excluded_diagnosis: schedule.excludes(&line.diagnoses),
                received,
            }
        };
        outcome::services(&claim.lines).zip(1..).map(service).collect()
    }

    pub(super) fn tags_to_authorise(&self) -> impl Iterator<Item = &Id> {
        self.rules.iter().filter(|it| it.authorisation).map(|it| &it.tag)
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
            authorised: Vec::new(),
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
