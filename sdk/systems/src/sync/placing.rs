//! Which records hold a resource. Whatever only one visit refers to belongs to that visit, so that it is hidden with it.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::Value;

use super::entries::{group_of, is_entry};
use super::resources::Resources;
use crate::ehr::kind_of;
use crate::resource::texts;

/// Resources that are about no patient. Each record that refers to one has a copy of it.
const SUPPORTING: [&str; 12] = [
    "Binary",
    "Endpoint",
    "HealthcareService",
    "Location",
    "Medication",
    "MedicationKnowledge",
    "Organization",
    "PlanDefinition",
    "Practitioner",
    "PractitionerRole",
    "Questionnaire",
    "Substance",
];
/// Resources that merely list others. Their references move nothing.
const LISTING: [&str; 4] = ["Composition", "DocumentManifest", "List", "Provenance"];
/// Resources that hold beyond a visit that mentions them.
const STANDING: [&str; 4] = ["AllergyIntolerance", "Coverage", "Encounter", "Patient"];

/// The names of the parts that hold each resource.
pub(super) type Places<'a> = BTreeMap<&'a str, BTreeSet<&'a str>>;

/// The visit or the type that each of the patient's resources belongs to.
///
/// `withheld` has the hidden or erased parts that hold a resource: it must not come back in another.
pub(super) fn group<'a>(resources: &'a Resources, withheld: &Places<'a>) -> Places<'a> {
    let (mut places, mut loose) = (Places::new(), BTreeSet::new());
    for (name, (held, value)) in &resources.all {
        let (name, closed) = (name.as_str(), withheld.get(name.as_str()));
        let part = match is_supporting(name) {
            true => closed.and_then(|it| it.get(kind_of(name))).copied(),
            false => closed
                .and_then(|parts| parts.first().copied())
                .map(|part| match group_of(part) {
                    // A result outside visits can be in a report's record.
                    group if is_entry(part) && !is_visit(group) => kind_of(name),
                    group => group,
                })
                .or(held.visit.as_deref()),
        };
        match part.or_else(|| is_standing(name, value).then(|| kind_of(name))) {
            Some(part) => drop(places.insert(name, BTreeSet::from([part]))),
            None if is_supporting(name) => {}
            None => drop(loose.insert(name)),
        }
    }
    place_loose(resources, &loose, &mut places);
    places
}

/// The parts of all resources. `places` has their groups, and `chosen` has the parts of the entries that leave them.
pub(super) fn place<'a>(
    resources: &'a Resources,
    mut places: Places<'a>,
    chosen: &'a BTreeMap<&'a str, String>,
    withheld: &Places<'a>,
) -> Places<'a> {
    for (name, parts) in places.iter_mut().filter(|(name, _)| !is_supporting(name)) {
        let closed = withheld.get(name).and_then(|closed| closed.first().copied());
        if let Some(part) = closed.or_else(|| chosen.get(name).map(String::as_str)) {
            *parts = BTreeSet::from([part]);
        }
    }
    place_supporting(resources, &mut places);
    for name in resources.all.keys().map(String::as_str) {
        let own = || withheld.get(name).cloned().unwrap_or_else(|| BTreeSet::from([kind_of(name)]));
        places.entry(name).or_insert_with(own);
    }
    places
}

pub(super) fn is_supporting(name: &str) -> bool {
    SUPPORTING.contains(&kind_of(name))
}

pub(super) fn is_visit(part: &str) -> bool {
    kind_of(part) == "Encounter"
}

/// The patient's resources that name no visit: with the one visit that leads to them, or else with their type.
fn place_loose<'a>(resources: &'a Resources, loose: &BTreeSet<&'a str>, places: &mut Places<'a>) {
    let leads = |name: &str| {
        let is_leading = !is_listing(name) && !is_supporting(name);
        resources.referred_by(name).filter(move |it| is_leading && loose.contains(it))
    };
    let referred = BTreeSet::from_iter(resources.all.keys().flat_map(|it| leads(it)));
    let mut open = Vec::from_iter(pairs(places));
    open.extend(loose.difference(&referred).map(|it| (*it, kind_of(it))));
    let mut reached = Places::new();
    while let Some((name, part)) = open.pop() {
        for next in leads(name) {
            // Two parts are enough to know that it is not one visit's.
            let parts = reached.entry(next).or_default();
            if parts.len() < 2 && parts.insert(part) {
                open.push((next, part));
            }
        }
    }
    for name in loose {
        places.insert(
            name,
            BTreeSet::from([one_visit(reached.get(name)).unwrap_or_else(|| kind_of(name))]),
        );
    }
    for name in loose.iter().filter(|it| kind_of(it) == "Provenance") {
        let targets = texts(&resources.all[*name].1, "target.reference");
        let parts = targets.into_iter().filter_map(|it| places.get(resources.resolve(it)?));
        if let Some(visit) = one_visit(Some(&parts.flatten().copied().collect())) {
            places.insert(name, BTreeSet::from([visit]));
        }
    }
}

/// Each supporting resource goes with all that refer to it, but with a list only if nothing else does.
fn place_supporting<'a>(resources: &'a Resources, places: &mut Places<'a>) {
    for from_lists in [false, true] {
        let mut open = Vec::from_iter(pairs(places).filter(|(it, _)| is_listing(it) == from_lists));
        let mut copies = Places::new();
        while let Some((name, part)) = open.pop() {
            let next = resources
                .referred_by(name)
                .filter(|it| is_supporting(it) && !places.contains_key(it));
            for next in next {
                if copies.entry(next).or_default().insert(part) {
                    open.push((next, part));
                }
            }
        }
        places.append(&mut copies);
    }
}

fn pairs<'a, 'p>(places: &'p Places<'a>) -> impl Iterator<Item = (&'a str, &'a str)> + use<'a, 'p> {
    places.iter().flat_map(|(name, parts)| parts.iter().map(|part| (*name, *part)))
}

fn one_visit<'a>(parts: Option<&BTreeSet<&'a str>>) -> Option<&'a str> {
    parts.filter(|it| it.len() == 1)?.first().copied().filter(|it| is_visit(it))
}

fn is_listing(name: &str) -> bool {
    LISTING.contains(&kind_of(name))
}

fn is_standing(name: &str, resource: &Value) -> bool {
    STANDING.contains(&kind_of(name))
        || texts(resource, "category.coding.code").contains(&"problem-list-item")
}
