//! Reads a plan's summary of benefits from TOML. `docs/guides/benefit-plans.md` describes the format.

use carecord_health::claims::CATEGORY_CODES_MAX;
use carecord_health::claims::terms::{AMOUNT_MAX, Terms};
use carecord_sdk::fhir::amount::Currency;
use carecord_sdk::fhir::claim::CLAIM_TYPES;
use carecord_sdk::fhir::code_ranges::expand;
use carecord_sdk::fhir::code_systems::place;
use carecord_sdk::spreadsheet::table::decoded_or_western;
use serde::Deserialize;
use toml::Spanned;

use super::ClearCategory;
use super::numbers::{Number, Source};
use crate::claims::api::{
    Accumulator, BenefitCategory, BenefitRules, Coordination, CopayUnit, CostSharing, YearlyLimit,
};
use crate::codes::Code;
use crate::error::{Failure, Outcome};

/// A plan's benefit categories and yearly limits.
pub struct BenefitsFile {
    /// The currency of its amounts.
    pub currency: Currency,
    pub(super) categories: Vec<ClearCategory>,
    /// Its limits and its coordination method.
    pub(super) rules: BenefitRules,
    coinsurance_bps: u32,
    outside_bps: Option<u32>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct File {
    currency: Spanned<String>,
    coordination: Option<Coordination>,
    in_network: Spanned<Section>,
    drugs: Option<Spanned<Section>>,
    out_of_network: Option<Spanned<Section>>,
    #[serde(default)]
    category: Vec<Category>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Section {
    coinsurance: Number,
    deductible: Number,
    family_deductible: Number,
    out_of_pocket_max: Number,
    family_out_of_pocket_max: Number,
    yearly_coinsurance_max: Number,
    family_yearly_coinsurance_max: Number,
    benefit_max: Number,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Category {
    name: Spanned<String>,
    codes: Option<Vec<Spanned<String>>>,
    places: Option<Vec<String>>,
    claim_types: Option<Vec<String>>,
    covered: Option<bool>,
    drug: Option<bool>,
    emergency: Option<bool>,
    copay: Number,
    copay_per: Option<CopayUnit>,
    copay_days_max: Option<u32>,
    copay_first: Option<bool>,
    deductible: Option<bool>,
    coinsurance: Number,
    coinsurance_min: Number,
    coinsurance_max: Number,
    visits_max: Option<u64>,
    units_max: Option<u64>,
    benefit_max: Number,
    out_of_network: Option<Outside>,
}

#[derive(Default, Deserialize)]
#[serde(deny_unknown_fields)]
struct Outside {
    covered: Option<bool>,
    copay: Number,
    deductible: Option<bool>,
    coinsurance: Number,
}

impl BenefitsFile {
    /// Reads a file in UTF-8, UTF-16 or Windows-1252.
    pub fn parse(bytes: &[u8]) -> Outcome<Self> {
        let text = decoded_or_western(bytes)
            .ok_or_else(|| Failure::new(Code::Argument, "the file is not text"))?;
        let source = Source { text: &text, decimals: 0 };
        let file: File = toml::from_str(&text).map_err(|error| {
            source.refuse(error.span().map_or(0, |it| it.start), error.message())
        })?;
        let currency = Currency::iso(file.currency.get_ref()).ok_or_else(|| {
            source.refuse(file.currency.span().start, "expected an ISO 4217 currency")
        })?;
        let source = Source { decimals: currency.decimals.into(), ..source };
        let share = |section: &Spanned<Section>| {
            let missing =
                || source.refuse(section.span().start, "this section needs `coinsurance`");
            source.percentage(&section.get_ref().coinsurance)?.ok_or_else(missing)
        };
        let (limits, coordination) = (file.limits(source)?, file.coordination.unwrap_or_default());
        let mut plan = Self {
            currency,
            categories: Vec::new(),
            rules: BenefitRules { limits, coordination, ..BenefitRules::default() },
            coinsurance_bps: share(&file.in_network)?,
            outside_bps: file.out_of_network.as_ref().map(share).transpose()?,
        };
        for category in &file.category {
            let read = category.read(source, &plan)?;
            plan.categories.push(read);
        }
        match file.drugs.filter(|_| plan.categories.iter().all(|it| !it.rule.drug)) {
            Some(it) => Err(source.refuse(
                it.span().start,
                "no category has `drug = true`, so this section can never apply",
            )),
            None => Ok(plan),
        }
    }

    pub(super) fn set_terms(&self, terms: &mut Terms) {
        // Without a limit for one person, one person can reach the family's.
        let limit = |of| {
            self.rules.limits.iter().find(|it| it.of == of).and_then(|it| it.person.or(it.family))
        };
        terms.deductible = limit(Accumulator::Deductible).unwrap_or(0);
        terms.out_of_pocket_max = limit(Accumulator::OutOfPocket).filter(|it| *it < AMOUNT_MAX);
        (terms.coinsurance_bps, terms.outside_bps) = (self.coinsurance_bps, self.outside_bps);
    }
}

impl File {
    fn limits(&self, source: Source<'_>) -> Outcome<Vec<YearlyLimit>> {
        use Accumulator::*;
        let mut limits = Vec::new();
        for (section, deductible, maximum) in [
            (Some(&self.in_network), Deductible, OutOfPocket),
            (self.drugs.as_ref(), DrugDeductible, DrugOutOfPocket),
            (self.out_of_network.as_ref(), OutsideDeductible, OutsideOutOfPocket),
        ] {
            let Some(section) = section else { continue };
            let (it, refuse) =
                (section.get_ref(), |why: &str| Err(source.refuse(section.span().start, why)));
            if deductible == DrugDeductible && it.coinsurance.is_some() {
                return refuse("the coinsurance of drugs belongs in their categories");
            }
            for (of, person, family) in [
                (deductible, source.amount(&it.deductible)?, source.amount(&it.family_deductible)?),
                (
                    maximum,
                    source.maximum(&it.out_of_pocket_max)?,
                    source.maximum(&it.family_out_of_pocket_max)?,
                ),
                (
                    Coinsurance,
                    source.maximum(&it.yearly_coinsurance_max)?,
                    source.maximum(&it.family_yearly_coinsurance_max)?,
                ),
                (Benefit, source.amount(&it.benefit_max)?, None),
            ] {
                match (person, family) {
                    (None, None) => {}
                    (_, Some(_)) if family < person => {
                        return refuse("a family's limit is below that of one person");
                    }
                    _ if of == Coinsurance && deductible != Deductible => {
                        return refuse("the yearly coinsurance maximum belongs in [in_network]");
                    }
                    _ if of == Benefit && deductible != Deductible => {
                        return refuse(
                            "the benefit maximum of the whole plan belongs in [in_network]",
                        );
                    }
                    _ => limits.push(YearlyLimit { of, person, family }),
                }
            }
        }
        Ok(limits)
    }
}

impl Category {
    fn read(&self, source: Source<'_>, plan: &BenefitsFile) -> Outcome<ClearCategory> {
        let name = self.name.get_ref().clone();
        if let Some(why) = self.objection() {
            return Err(
                source.refuse(self.name.span().start, &format!("the category {name:?} {why}"))
            );
        }
        let sharing = self.sharing(source, plan.coinsurance_bps)?;
        let rule = BenefitCategory {
            name,
            claim_types: self.claim_types.clone().unwrap_or_default(),
            drug: self.drug == Some(true),
            out_of_network: self.outside(source, &sharing, plan.outside_bps)?,
            in_network: (self.covered != Some(false)).then_some(sharing),
            emergency: self.emergency == Some(true),
            visits_max: self.visits_max,
            units_max: self.units_max,
            benefit_max: source.amount(&self.benefit_max)?,
            ..BenefitCategory::default()
        };
        let room =
            CATEGORY_CODES_MAX - plan.categories.iter().map(|it| it.codes.len()).sum::<usize>();
        let places = self.places.iter().flatten().map(|it| place(it)).collect();
        Ok(ClearCategory { rule, codes: self.codes(source, room)?, places })
    }

    fn objection(&self) -> Option<&'static str> {
        let is_place = |it: &String| it.len() == 2 && it.bytes().all(|it| it.is_ascii_digit());
        let lengths = [
            self.codes.as_ref().map(Vec::len),
            self.places.as_ref().map(Vec::len),
            self.claim_types.as_ref().map(Vec::len),
        ];
        let objections = [
            (
                lengths == [None; 3] || lengths.contains(&Some(0)),
                "needs `codes`, `places` or `claim_types`, and none of them can be empty",
            ),
            (
                !self.places.iter().flatten().all(is_place),
                "has a place that is not a place-of-service code of two digits",
            ),
            (
                self.claim_types.iter().flatten().any(|it| !CLAIM_TYPES.contains(&it.as_str())),
                "has a claim type other than institutional, oral, pharmacy, professional and vision",
            ),
            (
                self.copay_days_max.is_some() && self.copay_per != Some(CopayUnit::Day),
                "has `copay_days_max` without `copay_per = \"day\"`",
            ),
            (
                self.emergency == Some(true) && self.out_of_network.is_some(),
                "is emergency care, so its `out_of_network` can never apply",
            ),
        ];
        objections.into_iter().find_map(|(applies, why)| applies.then_some(why))
    }

    fn codes(&self, source: Source<'_>, room: usize) -> Outcome<Vec<String>> {
        let mut all = Vec::new();
        for rule in self.codes.iter().flatten() {
            let refuse = |why: &str| {
                source.refuse(rule.span().start, &format!("{:?} {why}", rule.get_ref()))
            };
            if rule.get_ref().trim().find('|').is_none_or(|at| at == 0) {
                return Err(refuse("needs its code system, as in \"cpt|99213\""));
            }
            all.extend(expand(rule.get_ref()).map_err(refuse)?);
            if all.len() > room {
                return Err(refuse(&format!(
                    "brings the plan to more than {CATEGORY_CODES_MAX} codes"
                )));
            }
        }
        Ok(all)
    }

    /// As in a summary of benefits, a copay replaces the plan's coinsurance unless both are stated.
    fn sharing(&self, source: Source<'_>, usual_bps: u32) -> Outcome<CostSharing> {
        let copay = source.amount(&self.copay)?;
        let is_drug = self.drug == Some(true)
            || self.claim_types.as_ref().is_some_and(|it| *it == ["pharmacy"]);
        Ok(CostSharing {
            copay: copay.unwrap_or(0),
            copay_per: self.copay_per.unwrap_or(if is_drug {
                CopayUnit::Item
            } else {
                CopayUnit::Visit
            }),
            copay_days_max: self.copay_days_max,
            copay_first: self.copay_first == Some(true),
            deductible: self.deductible != Some(false),
            coinsurance_bps: source
                .percentage(&self.coinsurance)?
                .unwrap_or_else(|| copay.map_or(usual_bps, |_| 0)),
            coinsurance_min: source.amount(&self.coinsurance_min)?,
            coinsurance_max: source.amount(&self.coinsurance_max)?,
        })
    }

    fn outside(
        &self,
        source: Source<'_>,
        inside: &CostSharing,
        usual_bps: Option<u32>,
    ) -> Outcome<Option<CostSharing>> {
        let default = Outside::default();
        let own = self.out_of_network.as_ref().unwrap_or(&default);
        let copay = source.amount(&own.copay)?;
        let share = source.percentage(&own.coinsurance)?.or_else(|| copay.map(|_| 0)).or(usual_bps);
        if share.is_none() && self.out_of_network.is_some() && own.covered != Some(false) {
            return Err(source.refuse(
                self.name.span().start,
                "`out_of_network` needs a copay or a coinsurance",
            ));
        }
        Ok(share.filter(|_| own.covered != Some(false)).map(|coinsurance_bps| CostSharing {
            copay: copay.unwrap_or(0),
            deductible: own.deductible != Some(false),
            coinsurance_bps,
            coinsurance_min: None,
            coinsurance_max: None,
            ..inside.clone()
        }))
    }
}
