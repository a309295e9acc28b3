//! Which entries have a record of their own, so that a patient can hide one without the others (decision 114).
//!
//! An entry belongs to a group: its visit, or else its type. An entry that gets no record stays in the record of its group.

#[cfg(test)]
mod tests;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use carecord_health::records::DERIVED_MAX;
use carecord_sdk::fhir::find;

use super::placing::{Places, is_supporting, is_visit};
use super::resources::Resources;
use crate::ehr::kind_of;
use crate::resource::texts;

/// Resources that stay in the record of their group.
const GROUPED: [&str; 10] = [
    "Account",
    "Claim",
    "ClaimResponse",
    "Coverage",
    "DocumentManifest",
    "Encounter",
    "ExplanationOfBenefit",
    "List",
    "Patient",
    "Provenance",
];
/// Takes the place of a resource's name in the part that has all vital signs of a group.
pub(super) const VITAL_SIGNS: &str = "Observation vital-signs";
/// Separates an entry from its visit in the name of a part.
const IN_VISIT: &str = " in ";

/// An entry gets a new record only while its chart and its visit have fewer records than this.
struct Limits {
    chart: usize,
    visit: usize,
}

/// Break-glass access opens 1,000 records of a chart, and passports can follow a visit too.
const LIMITS: Limits = Limits { chart: 900, visit: DERIVED_MAX - 10 };
/// Results are numerous, and must leave room for later diagnoses and medicines.
const RESULT_LIMITS: Limits = Limits { chart: 500, visit: 25 };

/// A resource that can leave the record of its group.
pub(super) struct Entry<'a> {
    pub(super) name: &'a str,
    pub(super) group: &'a str,
    /// The part that it has unless it belongs to a report.
    pub(super) part: String,
    /// The report or panel that lists it, which would name it even if it were hidden.
    report: Option<&'a str>,
}

/// What earlier rounds and the patient have decided.
#[derive(Default)]
pub(super) struct Stored<'a> {
    /// The names of all parts that the chart has had.
    pub(super) parts: BTreeSet<&'a str>,
    /// The resources that must stay in the record of their group.
    pub(super) staying: BTreeSet<&'a str>,
}

/// Whether a part is neither a visit nor a type.
pub(super) fn is_entry(part: &str) -> bool {
    !is_visit(part) && part != kind_of(part)
}

/// The name of the resource that an entry's part is about.
pub(super) fn head_of(part: &str) -> &str {
    part.split_once(IN_VISIT).map_or(part, |(head, _)| head)
}

/// The visit with which an entry's part is hidden.
pub(super) fn visit_of(part: &str) -> Option<&str> {
    part.split_once(IN_VISIT).map(|(_, visit)| visit)
}

/// The visit or the type that a part belongs to.
pub(super) fn group_of(part: &str) -> &str {
    if is_entry(part) { visit_of(part).unwrap_or_else(|| kind_of(part)) } else { part }
}

/// The chart's entries, in the order in which they get records: results last, and the newest first.
pub(super) fn entries<'a>(resources: &'a Resources, groups: &Places<'a>) -> Vec<Entry<'a>> {
    let reports = reports(resources, groups);
    let mut entries = Vec::new();
    for (&name, parts) in groups {
        let Some(&group) = parts.first() else { continue };
        if is_supporting(name) || GROUPED.contains(&kind_of(name)) {
            continue;
        }
        let (held, value) = &resources.all[name];
        let head = if kind_of(name) == "Observation"
            && texts(value, "category.coding.code").contains(&"vital-signs")
        {
            VITAL_SIGNS
        } else if held.shares_id {
            // The order of the source decides which of two resources with one id has the plain name.
            name.split(' ').next().unwrap_or(name)
        } else {
            name
        };
        let part =
            if is_visit(group) { format!("{head}{IN_VISIT}{group}") } else { head.to_owned() };
        entries.push(Entry { name, group, part, report: reports.get(name).copied() });
    }
    entries.sort_by_cached_key(|entry| {
        (is_result(entry.name), Reverse(find::moment(&resources.all[entry.name].1)))
    });
    entries
}

/// The part of each entry that is not stored with its group. An entry keeps a part that it has had.
pub(super) fn choose<'a>(entries: &[Entry<'a>], stored: &Stored<'_>) -> BTreeMap<&'a str, String> {
    let mut parts = stored.parts.clone();
    let mut by_visit = BTreeMap::<&str, usize>::new();
    for visit in parts.iter().filter_map(|part| visit_of(part)) {
        *by_visit.entry(visit).or_default() += 1;
    }
    parts.extend(entries.iter().map(|entry| entry.group).filter(|group| is_visit(group)));
    let mut chosen = BTreeMap::new();
    let mut listed = Vec::new();
    for entry in entries.iter().filter(|entry| !stored.staying.contains(entry.name)) {
        let is_shared = head_of(&entry.part) == VITAL_SIGNS;
        if let Some(report) = entry.report
            && (is_shared || !stored.parts.contains(entry.part.as_str()))
        {
            listed.push((entry.name, report));
            continue;
        }
        if !parts.contains(entry.part.as_str()) {
            let limits = if is_result(entry.name) { RESULT_LIMITS } else { LIMITS };
            let in_visit = by_visit.entry(entry.group).or_default();
            if parts.len() >= limits.chart || (is_visit(entry.group) && *in_visit >= limits.visit) {
                continue;
            }
            *in_visit += 1;
            parts.insert(&entry.part);
        }
        chosen.insert(entry.name, entry.part.clone());
    }
    for (name, report) in listed {
        if let Some(part) = chosen.get(report).cloned() {
            chosen.insert(name, part);
        }
    }
    chosen
}

/// What an entry is called. An order that only refers to its drug has the name of that drug.
pub(super) fn label<'a>(resources: &'a Resources, name: &str) -> Option<&'a str> {
    let value = &resources.all.get(name)?.1;
    find::label(value).or_else(|| {
        let drug = resources.resolve(value["medicationReference"]["reference"].as_str()?)?;
        find::label(&resources.all[drug].1)
    })
}

/// For each result that a report or a panel lists, the outermost one. A visit's report takes no result of another group.
fn reports<'a>(resources: &'a Resources, groups: &Places<'a>) -> BTreeMap<&'a str, &'a str> {
    let members = |name: &'a str| {
        let value = &resources.all[name].1;
        let references = [texts(value, "result.reference"), texts(value, "hasMember.reference")];
        let is_together = |member: &&str| match (groups.get(name), groups.get(member)) {
            (Some(own), Some(other)) => {
                own == other || !own.union(other).any(|part| is_visit(part))
            }
            _ => false,
        };
        let found = references.into_iter().flatten().filter_map(|to| resources.resolve(to));
        Vec::from_iter(found.filter(|member| is_result(member)).filter(is_together))
    };
    let results = Vec::from_iter(groups.keys().copied().filter(|name| is_result(name)));
    let listed = BTreeSet::from_iter(results.iter().copied().flat_map(members));
    let mut reports = BTreeMap::new();
    for report in results.into_iter().filter(|name| !listed.contains(name)) {
        let mut open = members(report);
        while let Some(member) = open.pop() {
            if !reports.contains_key(member) {
                reports.insert(member, report);
                open.extend(members(member));
            }
        }
    }
    reports
}

fn is_result(name: &str) -> bool {
    matches!(kind_of(name), "DiagnosticReport" | "Observation")
}
