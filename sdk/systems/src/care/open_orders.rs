//! What speaks against the orders of a chart that are still open.

use super::alert::Alert;
use super::allergens::{Allergens, objection};
use super::comparison::Comparison;
use super::entry::Entry;
use super::prohibitions::Prohibitions;
use super::repetitions::{Done, repetition};
use super::status::Phase;
use super::when::When;
use crate::chart::Item;

#[derive(Default)]
pub(super) struct Review<'a> {
    pub(super) alerts: Vec<Alert<'a>>,
    pub(super) comparisons: Vec<Comparison<'a>>,
    /// What a check before ordering would warn of, whether or not it is certain.
    pub(super) warnings: Vec<Alert<'a>>,
}

impl<'a> Review<'a> {
    pub(super) fn of(entries: &[Entry<'a>]) -> Self {
        let allergens = Allergens::of(entries);
        let stopped = Allergens::stopped(entries);
        let prohibitions = Prohibitions::of(entries);
        let done = Done::of(entries);
        let mut review = Self::default();
        for order in entries.iter().filter(|entry| entry.status.may_apply()) {
            match order.kind {
                "MedicationRequest" | "MedicationStatement" => {
                    let mut possible = allergens.matching(order);
                    if !possible.is_empty() {
                        let warned = allergens.warning_of(order).into_iter();
                        review.warnings.extend(warned.map(|against| objection(order, against)));
                    }
                    possible.extend(stopped.naming(order));
                    review.add(order, allergens.naming(order), possible);
                }
                "ServiceRequest" if order.resource["doNotPerform"] != true => {
                    let forbidding = prohibitions.may_forbid(order);
                    let repeated = ordered_at(order).and_then(|time| done.repeated(order, time));
                    review.warnings.extend(forbidding.map(|against| objection(order, against)));
                    review.warnings.extend(repeated.map(|test| repetition(order, test)));
                    let certain = Vec::from_iter(prohibitions.forbidding(order));
                    review.add(order, certain, forbidding.into_iter().chain(repeated).collect());
                }
                _ => {}
            }
        }
        review
    }

    /// An alert needs a running order, and an entry that certainly names it. Everything else is compared.
    fn add(&mut self, order: &Entry<'a>, certain: Vec<&Entry<'a>>, mut possible: Vec<&Entry<'a>>) {
        if is_running(order) {
            self.alerts.extend(certain.iter().map(|against| objection(order, against)));
            possible.retain(|entry| !certain.iter().any(|against| std::ptr::eq(*against, *entry)));
        }
        if !possible.is_empty() {
            self.comparisons.push(Comparison::of(&[order], &possible));
        }
    }
}

/// Whether its source says that it is in force.
fn is_running(order: &Entry<'_>) -> bool {
    order.status.phase == Phase::Current && order.status.text != "on hold"
}

/// When it was recorded, or else last changed.
fn ordered_at(order: &Entry<'_>) -> Option<i64> {
    let recorded = order.sources.iter().filter_map(|source| When::parse(source.date));
    recorded.map(|when| when.start).max().or_else(|| order.items().map(Item::changed).max())
}
