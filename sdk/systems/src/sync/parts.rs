//! A chart in records: one for each visit with all that came about in it, and one for each other type of resource.
//!
//! So a patient can hide or share a visit, and a change rewrites little.

use std::collections::BTreeMap;

use carecord_sdk::card::Card;
use carecord_sdk::fhir::charts::Charted;
use carecord_sdk::fhir::read::Resource;
use serde_json::{Value, json};

use crate::ehr::name_of;
use crate::resource::{card, text};

/// What a record is to hold.
pub(super) struct Part {
    /// A bundle, with each resource as it was received.
    pub(super) content: String,
    pub(super) digest: String,
    pub(super) card: Card,
    pub(super) resources: usize,
}

/// By their names, which stay while a chart changes.
pub(super) fn parts(chart: &[Charted<'_>], system: &str) -> BTreeMap<String, Part> {
    let mut groups = BTreeMap::<String, (Resource<'_>, BTreeMap<String, Resource<'_>>)>::new();
    let names = std::collections::BTreeSet::from_iter(chart.iter().map(|it| name_of(&it.resource)));
    for Charted { resource, encounter, .. } in chart {
        let visit = encounter.filter(|it| names.contains(&name_of(it)));
        let name = visit.as_ref().map_or_else(|| resource.kind.to_owned(), name_of);
        groups
            .entry(name)
            .or_insert_with(|| (visit.unwrap_or(*resource), BTreeMap::new()))
            .1
            .insert(name_of(resource), *resource);
    }
    let part = |(name, (head, resources)): (String, (Resource<'_>, BTreeMap<_, Resource<'_>>))| {
        let entries = Vec::from_iter(
            resources
                .values()
                .map(|it| text::entry(&json!({"fullUrl": address(it, system)}), it.text)),
        );
        let content = text::bundle(json!({"type": "collection"}), &entries);
        let card = card(
            &head.parse::<Value>().unwrap_or_default(),
            head.kind == "Encounter" || entries.len() == 1,
            system,
        );
        (name, Part { digest: crate::digest(&[&content]), content, card, resources: entries.len() })
    };
    groups.into_iter().map(part).collect()
}

/// A file's resource may have no address, and references from other records need one.
fn address(resource: &Resource<'_>, system: &str) -> Option<String> {
    let made = || {
        (!resource.id.is_empty())
            .then(|| format!("https://{}.invalid/{}", system.to_lowercase(), name_of(resource)))
    };
    resource.full_url.map(str::to_owned).or_else(made)
}
