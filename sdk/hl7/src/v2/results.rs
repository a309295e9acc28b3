//! Reports and their results. A result is known by its order, its test (OBX-3) and its sub-id (OBX-4).

mod observation;
mod report;
mod versions;

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use super::event::Event;
use super::segment::Segment;
use super::visits::Visits;
use crate::Gap;
use crate::fhir::{self, add_note};
use observation::Version;
use report::Report;
use versions::Slot;

/// Laboratories use their order numbers again. Samples that are so many milliseconds apart belong to different orders.
const ORDER_SPAN_MS: u64 = 7 * 86_400_000;

#[derive(Default)]
pub(super) struct Results {
    pub(super) resources: Vec<Value>,
    /// The segments that belong to another patient.
    pub(super) misfiled: BTreeSet<*const Segment>,
}

/// All that was reported for one order.
struct Order<'a> {
    id: String,
    /// The report that counts.
    report: &'a Report<'a>,
    /// By test and sub-id. A test has several slots if it was repeated.
    slots: BTreeMap<(String, String), Vec<Slot<'a>>>,
}

pub(super) fn fold(events: &[Event<'_>], visits: &Visits, gaps: &mut BTreeSet<Gap>) -> Results {
    let with_results = events.iter().filter(|event| matches!(event.kind.as_str(), "ORU" | "ADT"));
    if with_results.clone().any(report::has_bare_cancellation) {
        gaps.insert(Gap::new("Observation", "an order was cancelled without naming its test"));
    }
    let mut reports = Vec::from_iter(with_results.flat_map(report::all));
    reports.sort_by_key(|report| report.issued.or(report.event.rank));
    let mut orders = BTreeMap::<String, Vec<Order<'_>>>::new();
    for report in &reports {
        let alike = orders.entry(report.key()).or_default();
        let at = order_of(alike, report).unwrap_or_else(|| {
            let id =
                fhir::id(&[&report.event.registration, &report.key(), &alike.len().to_string()]);
            alike.push(Order { id, report, slots: BTreeMap::new() });
            alike.len() - 1
        });
        alike[at].apply(report, gaps);
    }
    let orders = Vec::from_iter(orders.into_values().flatten());
    let mut by_number = BTreeMap::<String, Vec<&Order<'_>>>::new();
    for order in &orders {
        by_number.entry(order.report.number.clone()).or_default().push(order);
    }
    let mut results = Results::default();
    for order in &orders {
        order.write(order.parent(&by_number).as_deref(), visits, &mut results, gaps);
    }
    results
}

/// A correction may correct the time of the sample, so it belongs to the latest order with its number.
fn order_of(alike: &[Order<'_>], report: &Report<'_>) -> Option<usize> {
    let is_near = |order: &Order<'_>| {
        order
            .report
            .sampled
            .zip(report.sampled)
            .is_none_or(|(one, other)| one.abs_diff(other) <= ORDER_SPAN_MS)
    };
    let latest =
        alike.len().checked_sub(1).filter(|_| report.versions.iter().any(Version::revises));
    alike.iter().rposition(is_near).or(latest)
}

impl<'a> Order<'a> {
    fn apply(&mut self, report: &'a Report<'a>, gaps: &mut BTreeSet<Gap>) {
        let is_late = report.is_preliminary()
            && !self.report.is_preliminary()
            && !report.is_issued_after(self.report);
        if !is_late {
            self.report = report;
        }
        let mut groups = BTreeMap::<(String, String), Vec<&Version<'_>>>::new();
        for version in &report.versions {
            groups.entry((version.test.clone(), version.sub_id.clone())).or_default().push(version);
        }
        for (key, group) in groups {
            let slots = self.slots.entry(key.clone()).or_default();
            let id = |position: usize| fhir::id(&[&self.id, &key.0, &key.1, &position.to_string()]);
            versions::apply(slots, &group, report, id, gaps);
        }
    }

    /// The id of the result that OBR-26 and OBR-29 name, such as the organism of these susceptibilities.
    fn parent(&self, by_number: &BTreeMap<String, Vec<&Self>>) -> Option<String> {
        let (number, key) = self.report.parent()?;
        let distance = |order: &&&Self| {
            order.report.sampled.unwrap_or(0).abs_diff(self.report.sampled.unwrap_or(0))
        };
        let candidates =
            by_number.get(&number)?.iter().filter(|order| order.slots.contains_key(&key));
        match &candidates.min_by_key(distance)?.slots[&key][..] {
            [only] => Some(only.id.clone()),
            _ => None,
        }
    }

    fn write(
        &self,
        parent: Option<&str>,
        visits: &Visits,
        results: &mut Results,
        gaps: &mut BTreeSet<Gap>,
    ) {
        let mut slots = Vec::from_iter(self.slots.values().flatten());
        slots.sort_by_key(|slot| slot.version.position);
        let mut members = Vec::new();
        let mut files = Vec::new();
        let mut organisms = BTreeMap::<&str, &str>::new();
        for slot in &slots {
            if slot.version.status == "W" {
                results.misfiled.extend(slot.segments());
            }
            if slot.version.is_file() {
                files.extend(slot.version.file(gaps));
                continue;
            }
            let mut observation = slot.resource(self.report.is_cancelled(), gaps);
            // Within one report, a susceptibility shares its sub-id with the organism before it.
            let group = slot.version.sub_id.split('.').next().unwrap_or_default();
            let mut organism = parent;
            if slot.version.is_susceptibility() {
                organism = organism.or_else(|| organisms.get(group).copied());
            } else if !group.is_empty() && slot.version.is_finding() {
                organisms.entry(group).or_insert(&slot.id);
            }
            observation["derivedFrom"] =
                json!([organism.map(|id| fhir::reference("Observation", id))]);
            if parent.is_none() && self.report.parent().is_some() {
                add_note(&mut observation, &self.report.parent_text());
                gaps.insert(Gap::new(
                    "Observation",
                    "the result that OBR-26 names is not among the messages",
                ));
            }
            observation["encounter"] = visits.reference(self.report.event);
            members.push(fhir::reference_to(&observation));
            results.resources.push(observation);
        }
        let is_withdrawn =
            !slots.is_empty() && slots.iter().all(|slot| slot.version.is_withdrawn());
        if let Some(mut report) = self.report.resource(is_withdrawn) {
            // The report of a single test would only list that test a second time.
            let is_single = matches!(slots[..], [only] if only.version.test == self.report.get(4));
            if is_single && files.is_empty() && report["conclusion"] == "" {
                return;
            }
            report["id"] = self.id.as_str().into();
            report["result"] = members.into();
            report["presentedForm"] = files.into();
            report["encounter"] = visits.reference(self.report.event);
            results.resources.push(report);
        } else if !files.is_empty() {
            gaps.insert(Gap::new(
                "DocumentReference",
                "a file in an OBX segment belongs to no report",
            ));
        }
    }
}
