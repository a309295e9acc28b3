//! Which panel, report or finding each result belongs to.

use std::collections::BTreeMap;

use serde_json::Value;

use super::drugs::has_phrase;
use super::names::own_name;
use super::series::FAILURES;
use super::text::{Writer, concept_name, joined};
use crate::chart::{Chart, Item};
use crate::resource::{items, texts, word};
use crate::tables::{PANEL_DEPTH_MAX, SUSCEPTIBILITIES};

/// The links between results, the weakest first. Each says whether it leads to the parent.
const LINKS: [(&str, bool); 3] = [("result", false), ("derivedFrom", true), ("hasMember", false)];

/// The parent of each result, with the item that is or contains that parent.
pub(super) struct Panels<'a>(BTreeMap<*const Value, (&'a Value, &'a Item)>);

impl<'a> Panels<'a> {
    pub(super) fn of(chart: &'a Chart) -> Self {
        let mut parents = BTreeMap::new();
        for (field, leads_up) in LINKS {
            for item in chart.of_kind("DiagnosticReport").chain(chart.of_kind("Observation")) {
                let all = [&item.value].into_iter().chain(items(&item.value["contained"]));
                for own in all.filter(|it| it["status"] != "entered-in-error").map(|it| (it, item))
                {
                    for other in
                        items(&own.0[field]).iter().filter_map(|it| linked(chart, item, it))
                    {
                        let (child, parent) = if leads_up { (own, other) } else { (other, own) };
                        if !leads_up
                            || !finding(chart, parent).is_empty()
                            || is_susceptibility(child.0)
                        {
                            parents.insert(std::ptr::from_ref(child.0), parent);
                        }
                    }
                }
            }
        }
        Self(parents)
    }

    /// `Type/id` of the report or panel. Empty if there is none.
    pub(super) fn parent(&self, result: &Value) -> String {
        self.0.get(&std::ptr::from_ref(result)).map(|(_, item)| item.name()).unwrap_or_default()
    }

    /// The nearest finding above a result, such as `Culture: Escherichia coli`. Empty if there is none.
    ///
    /// For a susceptibility, the names of the Observations on the way count too, because a laboratory may name the organism there.
    pub(super) fn finding(&self, chart: &Chart, result: &Value) -> String {
        let mut names = Vec::new();
        for above in self.above(result) {
            let found = finding(chart, above);
            if !found.is_empty() {
                names.push(found);
                break;
            }
            if above.0["resourceType"] == "Observation" && is_susceptibility(result) {
                names.push(own_name(above.0));
            }
        }
        joined(names, ", ")
    }

    /// Whether it is a susceptibility without a finding above it.
    pub(super) fn is_isolated(&self, chart: &Chart, result: &Value) -> bool {
        is_susceptibility(result)
            && self.above(result).all(|above| finding(chart, above).is_empty())
    }

    /// The nearest first.
    fn above(&self, result: &Value) -> impl Iterator<Item = (&'a Value, &'a Item)> {
        let up = |child: &Value| self.0.get(&std::ptr::from_ref(child)).copied();
        std::iter::successors(up(result), move |(parent, _)| up(parent)).take(PANEL_DEPTH_MAX)
    }
}

fn is_susceptibility(result: &Value) -> bool {
    let is_listed = |said: &str| SUSCEPTIBILITIES.contains(&said.to_lowercase().as_str());
    let fields = ["valueCodeableConcept", "valueString", "interpretation"];
    fields.iter().flat_map(|field| items(&result[field])).any(|concept| {
        is_listed(&concept_name(concept))
            || texts(concept, "coding.code").into_iter().any(is_listed)
    })
}

/// What a lay person writes does not regroup a hospital's results.
fn linked<'a>(
    chart: &'a Chart,
    from: &'a Item,
    reference: &Value,
) -> Option<(&'a Value, &'a Item)> {
    let found = Writer { chart, container: &from.value }.resolve(reference)?;
    let item = chart.at(word(reference, "reference")).unwrap_or(from);
    (found["resourceType"] == "Observation"
        && item.is_by_practitioner() == from.is_by_practitioner())
    .then_some((found, item))
}

fn finding(chart: &Chart, (parent, item): (&Value, &Item)) -> String {
    let writer = Writer { chart, container: &item.value };
    let value = writer.text(&parent["valueCodeableConcept"]) + &writer.text(&parent["valueString"]);
    if value.is_empty() || has_phrase(&value, FAILURES) {
        return String::new();
    }
    joined([own_name(parent), value], ": ")
}
