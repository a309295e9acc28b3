//! Turns the rows of a price list into a schedule, dated prices and categories.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use carecord_health::calendar::DAY_MIN;
use carecord_health::claims::UNPRICED;
use carecord_health::claims::terms::{Service, tag};
use carecord_sdk::fhir::code_systems::{canonical, is_medication};
use carecord_sdk::spreadsheet::{Fee, PriceRow};

use super::{ClearCategory, PlanDesign, refusal, tags};
use crate::claims::api::{BenefitCategory, CopayUnit, CostSharing, DatedPrice};
use crate::error::Outcome;

/// One entry for each code. The rows of a code can differ only in their prices.
pub(super) fn services(rows: &[PriceRow], key: &[u8; 32]) -> Outcome<Vec<Service>> {
    let mut services = BTreeMap::new();
    for row in rows {
        let Fee { ref code, allowed, copay, deductible, authorisation, excluded } = row.fee;
        let tag = tag(key, &canonical(code));
        let terms = (copay, row.coinsurance_bps, deductible, authorisation, excluded);
        let unpriced = Service {
            tag: tag.clone(),
            allowed: UNPRICED,
            copay,
            deductible,
            authorisation,
            excluded,
        };
        let (first, service) = services.entry(tag).or_insert((terms, unpriced));
        if *first != terms {
            return Err(refusal(format!("the rows of {code:?} differ in more than their prices")));
        }
        if row.is_unconditional() && std::mem::replace(&mut service.allowed, allowed) != UNPRICED {
            return Err(refusal(format!("the plan names a service twice: {code:?}")));
        }
    }
    Ok(services.into_values().map(|(_, service)| service).collect())
}

/// Every claim carries the schedule. So a long one hands over its prices, and keeps only the entries that say more than a price.
pub(super) fn take_prices(
    services: &mut Vec<Service>,
    codes: &[String],
    key: &[u8; 32],
) -> Vec<DatedPrice> {
    let mut prices = Vec::new();
    for service in services.iter_mut().filter(|service| service.allowed != UNPRICED) {
        let allowed = std::mem::replace(&mut service.allowed, UNPRICED);
        prices.push(DatedPrice {
            tag: service.tag.clone(),
            modifiers: Vec::new(),
            from: DAY_MIN,
            until: None,
            allowed,
        });
    }
    // A hospital's client finds a code without a system only in the schedule.
    let bare = codes.iter().filter(|code| !code.contains('|'));
    let bare = BTreeSet::from_iter(bare.map(|code| tag(key, code)));
    services.retain(|service| {
        let has_terms =
            service.copay > 0 || !service.deductible || service.authorisation || service.excluded;
        has_terms || bare.contains(&service.tag)
    });
    prices
}

/// `from` is the first day of a row that has none.
pub(in crate::claims) fn dated(row: &PriceRow, from: Option<i64>, key: &[u8; 32]) -> DatedPrice {
    let mut modifiers = tags(key, &row.modifiers);
    modifiers.sort();
    let (tag, from) = (tag(key, &row.fee.code), row.from.or(from).unwrap_or(DAY_MIN));
    DatedPrice { tag, modifiers, from, until: row.until, allowed: row.fee.allowed }
}

/// Rows with the same cost sharing form one category. The strictest comes first, for a service with several codes.
pub(super) fn categories(plan: &PlanDesign) -> Vec<ClearCategory> {
    let (terms, mut groups) = (&plan.spec.terms, BTreeMap::<_, Vec<String>>::new());
    for PriceRow { fee, coinsurance_bps, .. } in &plan.prices {
        let usual = if is_medication(&fee.code) { CopayUnit::Item } else { CopayUnit::Visit };
        let per = plan.copay_per.unwrap_or(usual);
        // The schedule itself takes a copay for each item, before the deductible.
        let is_scheduled = fee.copay == 0 || (per == CopayUnit::Item && plan.copay_first);
        if coinsurance_bps.is_some() || !is_scheduled {
            let share = coinsurance_bps.unwrap_or(terms.coinsurance_bps);
            groups
                .entry(Reverse((fee.copay, fee.deductible, share, per)))
                .or_default()
                .push(fee.code.clone());
        }
    }
    let mut all = Vec::new();
    for (Reverse((copay, deductible, coinsurance_bps, copay_per)), codes) in groups {
        let copay_first = plan.copay_first;
        let sharing = CostSharing {
            copay,
            copay_per,
            copay_first,
            deductible,
            coinsurance_bps,
            ..Default::default()
        };
        let rule = BenefitCategory {
            name: format!("fee schedule group {}", all.len() + 1),
            out_of_network: terms
                .outside_bps
                .map(|it| CostSharing { coinsurance_bps: it, ..sharing.clone() }),
            in_network: Some(sharing),
            ..BenefitCategory::default()
        };
        all.push(ClearCategory { rule, codes, places: Vec::new() });
    }
    all
}
