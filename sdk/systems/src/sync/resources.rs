//! One patient's resources: those that the source has delivered, and from the last copy those that it could not deliver.

use std::collections::{BTreeMap, BTreeSet};

use carecord_sdk::fhir::charts::Charted;
use carecord_sdk::fhir::read::Resource;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::journal::Page;
use crate::ehr::{Cause, Extent, Gap, LeftOut, hashed_name, kind_of, name_of, versions};
use crate::resource::flaws::Flaw;
use crate::resource::{references, target, texts};

/// A resource as the source sent it.
#[derive(Clone, PartialEq, Serialize, Deserialize)]
pub(super) struct Held {
    pub(super) text: String,
    /// The `fullUrl` of its entry.
    pub(super) url: String,
    /// The name of its visit's part.
    pub(super) visit: Option<String>,
    pub(super) has_repeated_field: bool,
    /// Whether a different resource has the same id.
    pub(super) shares_id: bool,
}

/// A chart, by the resources' names.
#[derive(Default)]
pub(super) struct Resources {
    pub(super) all: BTreeMap<String, (Held, Value)>,
    /// The names by the addresses that references can have.
    by_address: BTreeMap<String, String>,
}

impl Held {
    /// The flaws that its value does not show.
    pub(super) fn flaws(&self) -> Vec<Flaw> {
        let shared =
            "The source has different resources with this id. One of them may be outdated.";
        let repeated = self.has_repeated_field.then(Flaw::repeated_field);
        repeated
            .into_iter()
            .chain(self.shares_id.then(|| Flaw::new("duplicate-id", shared)))
            .collect()
    }
}

impl Resources {
    pub(super) fn new(chart: &[Charted<'_>], page: &Page, system: &str) -> Self {
        let mut resources = Self::default();
        let visit = |encounter: Resource<'_>| {
            let released = Some(hashed_name(&encounter)).filter(|it| page.parts.contains_key(it));
            released.unwrap_or_else(|| name_of(&encounter))
        };
        for Charted { resource, encounter, .. } in chart {
            let whole = resource.whole();
            let mut name = name_of(resource);
            let mut held = Held {
                text: resource.text.to_owned(),
                url: address(resource, system),
                visit: encounter.map(visit),
                has_repeated_field: whole.is_err(),
                shares_id: false,
            };
            if let Some((first, _)) = resources.all.get_mut(&name) {
                let mark = crate::digest(&[resource.text])[..16].to_owned();
                if first.url == held.url {
                    (first.shares_id, held.shares_id) = (true, true);
                    held.url = format!("{}-{mark}", held.url);
                }
                name = format!("{name} {mark}");
            }
            resources.insert(name, held, whole.or_else(|_| resource.parse()).unwrap_or_default());
        }
        resources
    }

    /// The names of the resources in this chart that one refers to. One with a shared id leads to the others with it.
    pub(super) fn referred_by<'a>(&'a self, name: &str) -> impl Iterator<Item = &'a str> + use<'a> {
        let references = self.all.get(name).into_iter().flat_map(|(_, value)| references(value));
        let alike =
            self.all.range(format!("{name} ")..format!("{name}!")).map(|(it, _)| it.as_str());
        references.filter_map(|it| self.resolve(it)).chain(alike)
    }

    pub(super) fn resolve(&self, reference: &str) -> Option<&str> {
        let plain = reference.split("/_history/").next().unwrap_or(reference);
        let by_name = || Some(self.all.get_key_value(target(reference)?)?.0);
        self.by_address.get(&normal(plain)).or_else(by_name).map(String::as_str)
    }

    /// All that the chart refers to, as `Type/id`, whether it is there or not.
    pub(super) fn targets(&self) -> BTreeSet<&str> {
        self.all.values().flat_map(|(_, value)| references(value)).filter_map(target).collect()
    }

    /// Takes from the copy what is `unread`, and what only that refers to.
    pub(super) fn restore(&mut self, unread: &BTreeSet<String>, copy: &BTreeMap<String, Held>) {
        let is_supporting = |name: &&String| super::placing::is_supporting(name);
        let mut spare = Self::default();
        for name in copy.keys().filter(is_supporting).filter(|_| !unread.is_empty()) {
            spare.insert(name.clone(), copy[name].clone(), Value::Null);
        }
        let mut open = Vec::from_iter(unread.iter().map(String::as_str));
        while let Some(name) = open.pop() {
            let Some(held) = copy.get(name).filter(|_| !self.all.contains_key(name)) else {
                continue;
            };
            let value: Value = serde_json::from_str(&held.text).unwrap_or_default();
            open.extend(references(&value).into_iter().filter_map(|it| spare.resolve(it)));
            self.insert(name.to_owned(), held.clone(), value);
        }
    }

    /// Keeps the copy of a resource that the source now has only in an older version, or only in part.
    pub(super) fn keep_newer(
        &mut self,
        copy: &BTreeMap<String, Held>,
        gaps: &[Gap],
    ) -> Vec<LeftOut> {
        let mut left_out = Vec::new();
        for (name, (held, value)) in &mut self.all {
            let Some(kept) = copy.get(name).filter(|it| it.text != held.text) else { continue };
            let kept_value = serde_json::from_str(&kept.text).unwrap_or_default();
            // A lower version number alone proves nothing, because a resource that is created again starts at 1.
            let may_be_older = versions::is_preliminary(value)
                || versions::is_earlier(value, &kept_value)
                || gaps.iter().any(|it| it.covers(name));
            let is_part = versions::is_subset(value) && !versions::is_subset(&kept_value);
            if is_part || (may_be_older && versions::compare(&kept_value, value).is_gt()) {
                (*held, *value) = (kept.clone(), kept_value);
                left_out.push(LeftOut::new(
                    name,
                    "an older version or a part of the stored one, which stays",
                ));
            }
        }
        left_out
    }

    /// A gap for each type of which the source has sent a resource only in part.
    pub(super) fn subsets(&self) -> BTreeSet<Gap> {
        let partial = self.all.iter().filter(|(_, (_, value))| versions::is_subset(value));
        let why = "some resources are tagged SUBSETTED, so they lack elements";
        partial
            .map(|(name, _)| kind_of(name))
            .map(|kind| Gap::new(Extent::unseen(kind), Cause::Withheld, kind, why))
            .collect()
    }

    /// A resource stays with its visit's record when the Encounter itself is missing.
    ///
    /// A visit that `is_unread` counts even if the journal does not know it, because the patient may have hidden its record.
    pub(super) fn rejoin_visits(&mut self, page: &Page, is_unread: impl Fn(&str) -> bool) {
        for (held, value) in self.all.values_mut().filter(|(held, _)| held.visit.is_none()) {
            let paths = ["encounter.reference", "context.reference", "context.encounter.reference"];
            let mut visits = paths.iter().flat_map(|path| texts(value, path)).filter_map(target);
            let visit = visits.find(|it| {
                kind_of(it) == "Encounter" && (page.parts.contains_key(*it) || is_unread(it))
            });
            held.visit = visit.map(str::to_owned);
        }
    }

    pub(super) fn remove(&mut self, name: &str) {
        self.all.remove(name);
        self.by_address.retain(|_, it| it != name);
    }

    fn insert(&mut self, name: String, held: Held, value: Value) {
        let uuid = name.split_once('/').map(|(_, id)| format!("urn:uuid:{id}"));
        for address in [&held.url].into_iter().chain(&uuid) {
            self.by_address.entry(normal(address)).or_insert_with(|| name.clone());
        }
        self.all.insert(name, (held, value));
    }
}

/// UUIDs are the same in capital letters.
fn normal(address: &str) -> String {
    if address.starts_with("urn:") { address.to_ascii_lowercase() } else { address.to_owned() }
}

/// A file's resource may have no address, and references from other records need one.
fn address(resource: &Resource<'_>, system: &str) -> String {
    let made = || {
        let name = name_of(resource).replace(' ', "/");
        format!("https://{}.invalid/{name}", system.to_lowercase())
    };
    resource.full_url.map_or_else(made, str::to_owned)
}
