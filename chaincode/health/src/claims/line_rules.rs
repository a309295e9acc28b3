//! What a plan says about one line, whatever the member has used so far.

use crate::{
    claims::{
        api::{
            BenefitCategory, BenefitRules, CopayUnit, CostSharing, FilingAnnex, LineAnnex,
            LineReason,
        },
        categories::Selectors,
        prices::{self, PriceList},
        pricing::{PricedLine, ServiceLine},
        rounding,
        terms::{Service, Terms},
    },
    ids::Id,
    vocabulary::Unscheduled,
};

const THOUSANDTHS: u64 = 1_000;

pub(super) struct RuledLine<'a> {
    pub service: &'a ServiceLine,
    pub category: Option<&'a BenefitCategory>,
    annex: Option<&'a LineAnnex>,
    /// Of one unit.
    price: Option<u64>,
    /// Whether the plan names its code, with or without a price for its date.
    is_listed: bool,
    /// The modifiers that this price is for.
    priced_modifiers: &'a [Id],
    /// Whether an earlier category might match if the claim said more.
    is_unplaced: bool,
    is_in_stay: bool,
}

impl<'a> RuledLine<'a> {
    pub(super) fn new(
        rules: &'a BenefitRules,
        prices: &'a PriceList,
        service: &'a ServiceLine,
        claim: Option<&'a FilingAnnex>,
        position: usize,
    ) -> Self {
        let annex = claim.and_then(|it| it.lines.get(position));
        let selectors = Selectors {
            tags: service.tags.iter().chain(annex.into_iter().flat_map(|it| &it.codes)).collect(),
            place: annex.and_then(|it| it.place.as_ref()),
            claim_type: claim.and_then(|it| it.claim_type.as_ref()),
        };
        let (mut is_unplaced, mut lacks_place) = (false, false);
        let category = rules.categories.iter().find(|category| {
            let matches = category.matches(&selectors);
            // A client without an annex sends no place, even if the claim has one.
            is_unplaced |= matches.is_none() && (annex.is_none() || !category.codes.is_empty());
            lacks_place |=
                matches.is_none() && selectors.place.is_none() && !category.places.is_empty();
            matches == Some(true)
        });
        is_unplaced |= lacks_place && category.is_none();
        let (price, priced_modifiers) = prices::of_line(prices, service, &selectors.tags).unzip();
        Self {
            service,
            category,
            annex,
            price,
            is_listed: price.is_some()
                || !service.rules.is_empty()
                || prices.names(&selectors.tags),
            priced_modifiers: priced_modifiers.unwrap_or_default(),
            is_unplaced,
            is_in_stay: claim.is_some_and(|it| it.stay.is_some()),
        }
    }

    pub(super) fn is_in_network(&self, hospital_is: bool) -> bool {
        hospital_is || self.category.is_some_and(|it| it.emergency)
    }

    /// Why the plan pays nothing, if so.
    pub(super) fn refusal(&self, terms: &Terms, in_network: bool) -> Option<LineReason> {
        let is_excluded = self.service.excluded_diagnosis
            || self.service.rules.iter().any(|it| it.excluded)
            || self.category.is_some_and(|it| it.in_network.is_none());
        let is_listed = self.is_listed;
        let reasons = [
            (self.service.is_late(terms), LineReason::Late),
            (is_excluded, LineReason::Excluded),
            (!is_listed && terms.unscheduled == Unscheduled::None, LineReason::NotCovered),
            (self.sharing(terms, in_network).is_none(), LineReason::Outside),
        ];
        reasons.into_iter().find_map(|(applies, reason)| applies.then_some(reason))
    }

    pub(super) fn sharing(&self, terms: &Terms, in_network: bool) -> Option<CostSharing> {
        sharing(self.category, &self.service.rules, terms, in_network)
    }

    /// The charge for so many of its units. Only the last one can be a fraction.
    pub(super) fn charge_for(&self, units: u32) -> u64 {
        let counted = u64::from(units) * THOUSANDTHS;
        match self.annex.and_then(|it| it.thousandths) {
            Some(all) if units < self.service.units && counted < all && all % THOUSANDTHS > 0 => {
                rounding::scale(self.service.charge, counted, all)
            }
            _ => self.service.charge_for(units),
        }
    }

    /// The allowed amount for so many of its units. It is at most their charge.
    pub(super) fn allowed(&self, units: u32) -> u64 {
        let exact =
            self.annex.and_then(|it| it.thousandths).filter(|_| units == self.service.units);
        let quantity = exact.unwrap_or_else(|| u64::from(units) * THOUSANDTHS);
        let charge = self.charge_for(units);
        self.price.map_or(charge, |it| rounding::scale(it, quantity, THOUSANDTHS).min(charge))
    }

    fn may_be_several_visits(&self, priced: &PricedLine) -> bool {
        let counts_visits = self.category.is_some_and(|it| it.visits_max.is_some())
            || priced
                .sharing
                .as_ref()
                .is_some_and(|it| it.copay > 0 && it.copay_per == CopayUnit::Visit);
        counts_visits
            && !self.is_in_stay
            && self.service.units > 1
            && self.service.from < self.service.until
    }

    /// Every reason why this decision would be a guess, because a release accepts them all.
    pub(super) fn doubt(
        &self,
        rules: &BenefitRules,
        pricing_modifiers: &[Id],
        priced: &PricedLine,
    ) -> Option<String> {
        if self.service.charge == 0 || !priced.blocks_duplicates() {
            return None;
        }
        let is_foreign = |known: &[Id], given: &[Id]| {
            !known.is_empty() && !given.is_empty() && !given.iter().any(|it| known.contains(it))
        };
        let is_listed = self.is_listed;
        let is_named = is_listed || self.category.is_some_and(|it| !it.codes.is_empty());
        let of_benefit = [
            (
                !is_named && self.annex.is_some_and(|it| is_foreign(&rules.systems, &it.systems)),
                "is in a code system that the plan's rules do not use",
            ),
            (
                self.is_unplaced,
                "has no place of service or claim type, and its benefit depends on that",
            ),
        ];
        let lacks_price = |modifier: &Id| {
            pricing_modifiers.contains(modifier) && !self.priced_modifiers.contains(modifier)
        };
        let of_amount = [
            (
                self.price.is_some() && self.service.modifiers.iter().flatten().any(lacks_price),
                "has a modifier that changes the payment, and the price list has no price for it",
            ),
            (
                self.price.is_some() && self.annex.is_some_and(|it| it.unclear_units == Some(true)),
                "has a quantity that may not be in the units of its price",
            ),
            (
                self.may_be_several_visits(priced),
                "has several units over several days, and its benefit counts visits",
            ),
            (is_listed && self.price.is_none(), "has no price for its date and modifiers"),
            (rules.holds_unpriced && !is_listed, "is not in the price list"),
            (
                self.annex
                    .is_some_and(|it| is_foreign(&rules.diagnosis_systems, &it.diagnosis_systems)),
                "has its diagnoses in a code system that the plan's exclusions do not use",
            ),
        ];
        let all = of_benefit.iter().chain(of_amount.iter().filter(|_| priced.is_covered()));
        let reasons = Vec::from_iter(all.filter_map(|(applies, why)| applies.then_some(*why)));
        (!reasons.is_empty())
            .then(|| format!("line {} {}", self.service.sequence, reasons.join("; it also ")))
    }
}

/// What the member pays for a service. Outside every category, the strictest of its entries in the schedule applies.
pub(super) fn sharing(
    category: Option<&BenefitCategory>,
    entries: &[Service],
    terms: &Terms,
    in_network: bool,
) -> Option<CostSharing> {
    match category {
        Some(category) if in_network || category.emergency => category.in_network.clone(),
        Some(category) => category.out_of_network.clone(),
        None => Some(CostSharing {
            copay: entries.iter().map(|entry| entry.copay).max().unwrap_or(0),
            copay_per: CopayUnit::Item,
            copay_first: true,
            deductible: entries.is_empty() || entries.iter().any(|entry| entry.deductible),
            coinsurance_bps: if in_network { terms.coinsurance_bps } else { terms.outside_bps? },
            ..CostSharing::default()
        }),
    }
}
