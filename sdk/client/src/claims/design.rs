//! A plan before it is registered: its terms, benefits and prices, with the codes in the clear.

mod benefits_file;
mod modifiers;
mod numbers;
mod price_rows;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;

use carecord_health::claims::code_forms::objection;
use carecord_health::claims::terms::{SERVICES_MAX, Schedule, tag};
use carecord_health::claims::trial::Trial;
use carecord_health::ids::Id;
use carecord_sdk::fhir::amount::Currency;
use carecord_sdk::fhir::code_systems::{accepted_systems, canonical, systems_of};
use carecord_sdk::fhir::modifiers::blinded_pricing;
use carecord_sdk::spreadsheet::PriceRow;

use super::api::{BenefitCategory, BenefitRules, CopayUnit, DatedPrice, PlanOptions};
use super::{PlanSpec, random_id};
use crate::codes::Code;
use crate::error::{Failure, Outcome};
pub use benefits_file::BenefitsFile;
pub(super) use price_rows::dated;

/// All that a plan consists of.
#[non_exhaustive]
pub struct PlanDesign {
    /// Its terms, hospitals and exclusions.
    pub spec: PlanSpec,
    /// The currency in which claims are billed.
    pub billed: Currency,
    /// The prices besides those of `spec`.
    pub prices: Vec<PriceRow>,
    /// Whether a service without a price waits for a clerk.
    pub holds_unpriced: bool,
    /// What a copay in `prices` pays for. The default is an item for a medication, and otherwise a visit.
    pub copay_per: Option<CopayUnit>,
    /// Whether a copay in `prices` is taken before the deductible.
    pub copay_first: bool,
    /// Whether the insurer's own system decides its claims. It then has neither cost sharing nor prices.
    pub external: bool,
    benefits: Option<BenefitsFile>,
}

/// A category whose codes and places are not blinded yet.
#[derive(Clone, Default)]
struct ClearCategory {
    rule: BenefitCategory,
    codes: Vec<String>,
    places: Vec<String>,
}

/// What the contract receives.
#[non_exhaustive]
pub struct BlindedPlan {
    /// Its benefit year and currency.
    pub options: PlanOptions,
    /// The part that the plan file has.
    pub schedule: Schedule,
    /// Absent for a plan with neither benefits nor a price list.
    pub rules: Option<BenefitRules>,
    /// The prices with dates or modifiers.
    pub prices: Vec<DatedPrice>,
    /// Decides sample claims under it.
    pub trial: Trial,
}

impl PlanDesign {
    /// The deductible, maximum and coinsurance of `benefits` replace those of `spec`.
    pub fn new(mut spec: PlanSpec, billed: Currency, benefits: Option<BenefitsFile>) -> Self {
        benefits.iter().for_each(|it| it.set_terms(&mut spec.terms));
        let prices = Vec::new();
        Self {
            spec,
            billed,
            prices,
            holds_unpriced: false,
            copay_per: None,
            copay_first: false,
            external: false,
            benefits,
        }
    }

    /// Blinds the plan with its key, and checks it as the contract will.
    pub fn blind(&self, key: &[u8; 32]) -> Outcome<BlindedPlan> {
        let own = self.spec.services.iter().cloned().map(PriceRow::from);
        let rows = Vec::from_iter(own.chain(self.prices.iter().cloned()));
        let excluded = Vec::from_iter(self.spec.excluded_diagnoses.iter().map(|it| canonical(it)));
        let listed = Vec::from_iter(rows.iter().map(|it| canonical(&it.fee.code)));
        for code in listed.iter().chain(&excluded) {
            objection(code).map_or(Ok(()), |why| Err(refusal(format!("{code:?} {why}"))))?;
        }
        let mut services = price_rows::services(&rows, key)?;
        let conditional = self.prices.iter().filter(|it| !it.is_unconditional());
        let mut prices = Vec::from_iter(conditional.map(|it| dated(it, None, key)));
        if services.len() > SERVICES_MAX && !self.prices.is_empty() {
            prices.extend(price_rows::take_prices(&mut services, &listed, key));
        }
        let schedule = Schedule {
            salt: random_id()?,
            services,
            excluded: Vec::from_iter(BTreeSet::from_iter(tags(key, &excluded))),
        };
        let has_rules = self.benefits.is_some() || !self.prices.is_empty() || self.holds_unpriced;
        let rules = has_rules.then(|| self.rules(key, listed, &excluded)).transpose()?;
        let (terms, options, tried) =
            (self.spec.terms.clone(), self.options(), rules.clone().unwrap_or_default());
        let trial = Trial::new(terms, options.clone(), schedule.clone(), tried, prices.clone());
        let trial = trial.map_err(|it| refusal(it.reason))?;
        let trial = trial.with_pricing_modifiers(blinded_pricing(key));
        if self.external && (has_rules || !rows.is_empty() || !excluded.is_empty()) {
            return Err(refusal("an external plan's own rules could never apply".to_owned()));
        }
        Ok(BlindedPlan { options, schedule, rules, prices, trial })
    }

    fn options(&self) -> PlanOptions {
        let (year_start_month, year_start_day) = self.spec.year_starts.unzip();
        let (billed, decimals) =
            (Some(self.billed.code.clone()), Some(self.billed.decimals.into()));
        PlanOptions { year_start_month, year_start_day, billed, decimals }
    }

    fn rules(
        &self,
        key: &[u8; 32],
        mut codes: Vec<String>,
        excluded: &[String],
    ) -> Outcome<BenefitRules> {
        let shares =
            |it: &&PriceRow| it.fee.copay > 0 || !it.fee.deductible || it.coinsurance_bps.is_some();
        let (categories, rest) = match (&self.benefits, self.prices.iter().find(shares)) {
            (None, _) => (price_rows::categories(self), BenefitRules::default()),
            (Some(file), None) => (file.categories.clone(), file.rules.clone()),
            (Some(_), Some(PriceRow { row, .. })) => {
                return Err(refusal(format!(
                    "row {row} of the price list sets a copay, coinsurance or deductible, which belong in the benefits file"
                )));
            }
        };
        codes.extend(categories.iter().flat_map(|it| it.codes.clone()));
        let blind = |ClearCategory { rule, codes, places }| BenefitCategory {
            codes: BenefitCategory::pack(&tags(key, &codes)),
            places: tags(key, &places),
            ..rule
        };
        let mut diagnosis_systems = systems_of(excluded);
        diagnosis_systems.retain(|it| it != "|");
        Ok(BenefitRules {
            categories: categories.into_iter().map(blind).collect(),
            holds_unpriced: self.holds_unpriced,
            systems: tags(key, &accepted_systems(&codes)),
            diagnosis_systems: tags(key, &diagnosis_systems),
            modifiers: Some(modifiers::rules(key)),
            ..rest
        })
    }
}

fn tags(key: &[u8; 32], codes: &[String]) -> Vec<Id> {
    codes.iter().map(|it| tag(key, it)).collect()
}

fn refusal(cause: String) -> Failure {
    Failure::new(Code::Argument, cause)
        .hint("correct the plan's terms, benefits or prices. No plan was created")
}
