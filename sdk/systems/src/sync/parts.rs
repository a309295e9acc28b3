//! A chart in records: one for each visit with all that came about in it, and one for each other type of resource.
//!
//! So a patient can hide or share a visit, and a change rewrites little.

use std::collections::{BTreeMap, BTreeSet};

use carecord_sdk::card::Card;
use carecord_sdk::fhir::charts::Charted;
use carecord_sdk::fhir::read::Resource;
use serde_json::{Value, json};

use super::journal::Page;
use crate::ehr::{LeftOut, name_of};
use crate::resource::{card, structure, text};

/// What a record is to hold.
pub(super) struct Part {
    /// A bundle, with each resource as it was received.
    pub(super) content: String,
    pub(super) digest: String,
    pub(super) card: Card,
    /// Their names.
    pub(super) resources: Vec<String>,
}

impl Part {
    /// In the place of one that is gone. A retraction would be for good, and would leave the content to be opened.
    pub(super) fn empty(system: &str) -> Self {
        let card =
            Card::new("Removed in the system".to_owned(), None, None, Some(system.to_owned()));
        Self::of(&BTreeMap::new(), card.expect("a system's name is one short word"), system)
    }

    fn of(resources: &BTreeMap<String, Resource<'_>>, card: Card, system: &str) -> Self {
        let entry =
            |it: &Resource<'_>| text::entry(&json!({"fullUrl": address(it, system)}), it.text);
        let content = text::bundle(
            json!({"type": "collection"}),
            &Vec::from_iter(resources.values().map(entry)),
        );
        Self {
            digest: crate::digest(&[&content]),
            content,
            card,
            resources: resources.keys().cloned().collect(),
        }
    }
}

/// By their names, which stay while a chart changes; some resources are `bound` to a part.
pub(super) fn parts(
    chart: &[Charted<'_>],
    bound: &BTreeMap<String, String>,
    system: &str,
) -> BTreeMap<String, Part> {
    let mut groups = BTreeMap::<String, (Resource<'_>, BTreeMap<String, Resource<'_>>)>::new();
    for Charted { resource, encounter, .. } in chart {
        let own = || encounter.as_ref().map_or_else(|| resource.kind.to_owned(), name_of);
        let group = groups.entry(bound.get(&name_of(resource)).cloned().unwrap_or_else(own));
        group
            .or_insert_with(|| (encounter.unwrap_or(*resource), BTreeMap::new()))
            .1
            .insert(name_of(resource), *resource);
    }
    let part = |(name, (head, resources)): (String, (Resource<'_>, BTreeMap<_, _>))| {
        let is_alone = head.kind == "Encounter" || resources.len() == 1;
        (
            name,
            Part::of(
                &resources,
                card(&head.parse::<Value>().unwrap_or_default(), is_alone, system),
                system,
            ),
        )
    };
    groups.into_iter().map(part).collect()
}

/// Takes out what has not FHIR's structure, unless it is in a record already: an allergy must not vanish for a date that is mistyped.
pub(super) fn sift(chart: &mut Vec<Charted<'_>>, page: &Page, left_out: &mut Vec<LeftOut>) {
    let written = BTreeSet::from_iter(page.parts.values().flat_map(|it| &it.resources));
    chart.retain(|Charted { resource, .. }| {
        let fault = match resource.whole() {
            Ok(value) => structure::check(&value).err().map(|fault| fault.to_string()),
            Err(_) => Some("has a duplicate field or an invalid number".to_owned()),
        };
        let Some(fault) = fault else { return true };
        let is_kept = written.contains(&name_of(resource));
        left_out.push(LeftOut::new(
            name_of(resource),
            fault
                + if is_kept {
                    "; it is written all the same, since it was there before"
                } else {
                    ""
                },
        ));
        is_kept
    });
}

/// A file's resource may have no address, and references from other records need one.
fn address(resource: &Resource<'_>, system: &str) -> Option<String> {
    let made = || {
        (!resource.id.is_empty())
            .then(|| format!("https://{}.invalid/{}", system.to_lowercase(), name_of(resource)))
    };
    resource.full_url.map(str::to_owned).or_else(made)
}
