//! Dated prices, and prices by modifier.

use std::{cmp::Reverse, collections::BTreeMap};

use carecord_chaincode::{ContractError, codes};

use crate::{
    claims::{api::DatedPrice, pricing::ServiceLine, terms::AMOUNT_MAX},
    error,
    ids::Id,
};

/// Most dated prices of one price list.
pub const PRICES_MAX: usize = 262_144;
/// Most prices in one stored value. A plan with more keeps them in 256 such values, and a claim reads only those of its codes.
pub const PRICES_PER_VALUE: usize = 8_192;
/// The allowed amount of a schedule's entry that has only dated prices.
pub const UNPRICED: u64 = AMOUNT_MAX;

/// A plan's prices, or at least those of one claim.
#[derive(Default)]
pub(super) struct PriceList {
    /// Sorted by tag.
    pub prices: Vec<DatedPrice>,
    /// Whether the plan has more than [`PRICES_PER_VALUE`]. Its schedule then need not name a code that has a price.
    pub is_long: bool,
}

impl PriceList {
    fn of_code(&self, tag: &Id) -> &[DatedPrice] {
        let rest = &self.prices[self.prices.partition_point(|price| price.tag < *tag)..];
        &rest[..rest.partition_point(|price| price.tag == *tag)]
    }

    /// Whether the list stands in for the schedule's entry of one of these codes.
    pub(super) fn names(&self, tags: &[&Id]) -> bool {
        self.is_long && tags.iter().any(|tag| !self.of_code(tag).is_empty())
    }
}

/// Sorted by tag. A new price replaces one with the same code, modifiers and first day.
pub(super) fn merge(
    old: Vec<DatedPrice>,
    new: Vec<DatedPrice>,
) -> Result<Vec<DatedPrice>, ContractError> {
    let is_invalid = |it: &DatedPrice| {
        it.allowed > AMOUNT_MAX
            || it.until.is_some_and(|until| until < it.from)
            || !it.modifiers.is_sorted()
    };
    if new.iter().any(is_invalid) {
        let reason = "a price is too large, ends before it begins, or has unsorted modifiers";
        return Err(codes::VALUE.because(reason).at("/prices"));
    }
    let mut all = BTreeMap::new();
    for price in old.into_iter().chain(new) {
        all.insert((price.tag.clone(), price.modifiers.clone(), price.from), price);
    }
    if all.len() > PRICES_MAX {
        return Err(error::LIMIT.because(format!("a list has at most {PRICES_MAX} dated prices")));
    }
    Ok(all.into_values().collect())
}

/// The price of one unit on the line's first day, and the modifiers that it is for. The most modifiers win, then the latest
/// date, then the lowest price.
pub(super) fn of_line<'a>(
    prices: &'a PriceList,
    line: &ServiceLine,
    tags: &[&Id],
) -> Option<(u64, &'a [Id])> {
    let applies = |price: &&DatedPrice| {
        price.from <= line.from
            && price.modifiers.iter().all(|it| line.modifiers.iter().any(|all| all.contains(it)))
    };
    let listed = tags.iter().flat_map(|tag| prices.of_code(tag));
    // After a modifier's price has ended, the price of the whole service must not take its place.
    let begun = Vec::from_iter(listed.filter(applies));
    let most = begun.iter().map(|it| it.modifiers.len()).max().unwrap_or(0);
    let current = begun
        .iter()
        .filter(|it| it.modifiers.len() == most && it.until.is_none_or(|last| line.from <= last));
    match current.max_by_key(|it| (it.from, Reverse(it.allowed))) {
        Some(&dated) => Some((dated.allowed, &dated.modifiers)),
        None if most > 0 => None,
        None => {
            let lowest = line.rules.iter().map(|entry| entry.allowed).min();
            Some((lowest.filter(|allowed| *allowed != UNPRICED)?, &[]))
        }
    }
}
