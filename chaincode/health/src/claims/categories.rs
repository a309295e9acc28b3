//! Which benefit category a line is in, and which rules a plan can have.

use std::collections::BTreeSet;

use carecord_chaincode::{ContractError, codes};

use crate::{
    claims::{
        api::{Accumulator, BenefitCategory, BenefitRules, Coordination, CopayUnit, CostSharing},
        rounding::BASIS,
        terms::AMOUNT_MAX,
    },
    ids::Id,
};

/// Most benefit categories of a plan.
pub const CATEGORIES_MAX: usize = 1_000;
/// Most codes in all categories of a plan, with each range counted in full.
pub const CATEGORY_CODES_MAX: usize = 150_000;
/// Longest name of a benefit category.
pub const CATEGORY_NAME_BYTES_MAX: usize = 100;
/// Most modifiers for which a plan has a rule.
const RULE_MODIFIERS_MAX: usize = 500;
/// Even with the most codes, the chance that another code is mistaken for one of them is below one in a billion.
const DIGITS: usize = 12;

/// What selects the category of a line.
pub(super) struct Selectors<'a> {
    pub tags: Vec<&'a Id>,
    pub place: Option<&'a Id>,
    pub claim_type: Option<&'a String>,
}

impl BenefitCategory {
    /// The value of `codes` for these blinded codes.
    pub fn pack(tags: &[Id]) -> String {
        BTreeSet::from_iter(tags.iter().map(|it| &it.as_str()[..DIGITS])).into_iter().collect()
    }

    /// `None` if that depends on a place or claim type that the claim does not state.
    pub(super) fn matches(&self, line: &Selectors<'_>) -> Option<bool> {
        fn among<T: PartialEq>(list: &[T], value: Option<&T>) -> Option<bool> {
            if list.is_empty() { Some(true) } else { value.map(|it| list.contains(it)) }
        }
        let has_code = line.tags.iter().any(|it| self.has(&it.as_str().as_bytes()[..DIGITS]));
        let tests = [
            Some(self.codes.is_empty() || has_code),
            among(&self.places, line.place),
            among(&self.claim_types, line.claim_type),
        ];
        if tests.contains(&Some(false)) { Some(false) } else { tests[1].and(tests[2]) }
    }

    fn entries(&self) -> &[[u8; DIGITS]] {
        self.codes.as_bytes().as_chunks().0
    }

    fn has(&self, entry: &[u8]) -> bool {
        self.entries().binary_search_by(|it| it.as_slice().cmp(entry)).is_ok()
    }

    /// Whether it matches every line that `later` matches.
    fn hides(&self, later: &Self) -> bool {
        fn includes<T>(wide: &[T], narrow: &[T], has: impl Fn(&T) -> bool) -> bool {
            wide.is_empty() || (!narrow.is_empty() && narrow.iter().all(has))
        }
        includes(&self.places, &later.places, |it| self.places.contains(it))
            && includes(&self.claim_types, &later.claim_types, |it| self.claim_types.contains(it))
            && includes(self.entries(), later.entries(), |it| self.has(it))
    }

    fn objection(&self, earlier: &[Self]) -> Option<String> {
        if let Some(wider) = earlier.iter().find(|it| it.hides(self)) {
            return Some(format!(
                "can never apply, because {:?} comes first and has all of its services",
                wider.name
            ));
        }
        let why = if self.name.trim().is_empty() || earlier.iter().any(|it| it.name == self.name) {
            "needs a name of its own"
        } else if !self.codes.len().is_multiple_of(DIGITS) || !self.entries().is_sorted() {
            "has codes that are not sorted entries of 12 digits"
        } else if !self.in_network.iter().chain(&self.out_of_network).all(CostSharing::is_valid) {
            "has too large an amount or percentage, or a minimum above its maximum"
        } else {
            return None;
        };
        Some(why.to_owned())
    }
}

impl CostSharing {
    pub(super) fn is_valid(&self) -> bool {
        self.copay <= AMOUNT_MAX
            && self.coinsurance_bps <= BASIS
            && self.coinsurance_min.unwrap_or(0) <= self.coinsurance_max.unwrap_or(AMOUNT_MAX)
    }
}

impl BenefitRules {
    /// Only a client can meet one, in the plan of a later release.
    fn has_unknown_word(&self) -> bool {
        let mut sharings = self
            .categories
            .iter()
            .flat_map(|category| category.in_network.iter().chain(&category.out_of_network));
        self.coordination == Coordination::Unknown
            || self.limits.iter().any(|limit| limit.of == Accumulator::Unknown)
            || sharings.any(|sharing| sharing.copay_per == CopayUnit::Unknown)
    }

    pub(super) fn check(&self) -> Result<(), ContractError> {
        let refuse = |reason: String| Err(codes::VALUE.because(reason).at("/rules"));
        if self.has_unknown_word() {
            return refuse("the plan has a rule that this release does not know".to_owned());
        }
        let count: usize = self.categories.iter().map(|it| it.entries().len()).sum();
        if self.categories.len() > CATEGORIES_MAX
            || count > CATEGORY_CODES_MAX
            || self.categories.iter().any(|it| it.name.len() > CATEGORY_NAME_BYTES_MAX)
        {
            return refuse(format!(
                "a plan has at most {CATEGORIES_MAX} categories with {CATEGORY_CODES_MAX} codes in all, \
                 and a category's name has at most {CATEGORY_NAME_BYTES_MAX} bytes"
            ));
        }
        if self
            .modifiers
            .iter()
            .any(|it| it.separating.len() + it.informational.len() > RULE_MODIFIERS_MAX)
        {
            return refuse(format!("a plan has rules for at most {RULE_MODIFIERS_MAX} modifiers"));
        }
        for (position, category) in self.categories.iter().enumerate() {
            if let Some(why) = category.objection(&self.categories[..position]) {
                return refuse(format!("the category {:?} {why}", category.name));
            }
        }
        if BTreeSet::from_iter(self.limits.iter().map(|it| it.of)).len() < self.limits.len() {
            return refuse("an accumulator has two limits".to_owned());
        }
        Ok(())
    }
}
