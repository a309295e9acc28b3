//! One patient's resources: those that the source has delivered, and from the last copy those that it could not deliver.

mod withholding;

use std::collections::{BTreeMap, BTreeSet};

use carecord_sdk::fhir::charts::Charted;
use carecord_sdk::fhir::read::{Document, Resource};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::journal::Page;
use super::placing::is_supporting;
use crate::ehr::{
    Cause, Extent, Gap, LeftOut, hashed_name, is_somebody_else, kind_of, name_of, versions,
};
use crate::resource::flaws::Flaw;
use crate::resource::text::with_fields;
use crate::resource::{REOPENED_ID, document_identifier, items, references, target, texts};
use crate::tables::DOCUMENT_TAG;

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
    /// The last final version of a result that is preliminary again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) reopened: Option<String>,
}

/// A chart, by the resources' names.
#[derive(Default)]
pub(super) struct Resources {
    pub(super) all: BTreeMap<String, (Held, Value)>,
    /// The names by the addresses that references can have.
    by_address: BTreeMap<String, String>,
}

/// Whether a Patient of the `copy` has become somebody else under the same id.
pub(super) fn has_changed_person(chart: &[Charted<'_>], copy: &BTreeMap<String, Held>) -> bool {
    chart.iter().filter(|it| it.resource.kind == "Patient").any(|it| {
        let old = copy.get(&name_of(&it.resource)).and_then(|it| it.text.parse().ok());
        old.zip(it.resource.parse().ok()).is_some_and(|(old, new)| is_somebody_else(&old, &new))
    })
}

impl Held {
    /// `text` with the version that it has reopened as a contained resource. None if there is none.
    pub(super) fn with_reopened(&self, text: &str, value: &Value) -> Option<String> {
        let dropped = ["meta", "text", "contained"].map(|it| (it, Value::Null));
        let earlier = with_fields(
            self.reopened.as_ref()?,
            &[&dropped[..], &[("id", REOPENED_ID.into())]].concat(),
        );
        let contained = items(&value["contained"]).iter().cloned().chain(earlier.parse().ok());
        Some(with_fields(text, &[("contained", contained.collect())]))
    }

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
        for Charted { resource, encounter, document } in chart {
            let whole = resource.whole();
            let has_repeated_field = whole.is_err();
            let mut value = whole.or_else(|_| resource.parse()).unwrap_or_default();
            let mut name = name_of(resource);
            let mut held = Held {
                text: with_document_tag(resource, document, &mut value),
                url: address(resource, system),
                visit: encounter.map(visit),
                has_repeated_field,
                shares_id: false,
                reopened: None,
            };
            if let Some((first, _)) = resources.all.get_mut(&name) {
                let mark = crate::digest(&[resource.text])[..16].to_owned();
                if first.url == held.url {
                    (first.shares_id, held.shares_id) = (true, true);
                    held.url = format!("{}-{mark}", held.url);
                }
                name = format!("{name} {mark}");
            }
            resources.insert(name, held, value);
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
        let mut spare = Self::default();
        for name in copy.keys().filter(|it| is_supporting(it)).filter(|_| !unread.is_empty()) {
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
    ///
    /// Answers what is left out. If nothing says that the source's version is older, that is a gap too.
    pub(super) fn keep_newer(
        &mut self,
        copy: &BTreeMap<String, Held>,
        gaps: &[Gap],
    ) -> (Vec<LeftOut>, Vec<Gap>) {
        let (mut left_out, mut doubts) = (Vec::new(), Vec::new());
        for (name, (held, value)) in &mut self.all {
            let Some(kept) = copy.get(name) else { continue };
            held.reopened = kept.reopened.clone().filter(|_| versions::is_preliminary(value));
            if kept.text == held.text {
                continue;
            }
            let kept_value = serde_json::from_str(&kept.text).unwrap_or_default();
            // A lower version number alone proves nothing, because a resource that is created again starts at 1.
            let may_be_older = versions::is_preliminary(value)
                || versions::is_earlier(value, &kept_value)
                || gaps.iter().any(|it| it.covers(name));
            let is_part = versions::is_subset(value) && !versions::is_subset(&kept_value);
            if !is_part && versions::reopens(value, &kept_value, true) {
                let is_result = matches!(kind_of(name), "Observation" | "DiagnosticReport");
                held.reopened = is_result.then(|| kept.text.clone());
            } else if is_part || (may_be_older && versions::compare(&kept_value, value).is_gt()) {
                let why = "an older version or a part of the stored one, which stays";
                if is_part || versions::is_dated_earlier(value, &kept_value) {
                    left_out.push(LeftOut::new(name, why));
                } else {
                    let why = "a version that may be older than the stored one, which stays";
                    doubts.push(Gap::new(
                        Extent::unseen(kind_of(name)),
                        Cause::NotTaken,
                        name,
                        why,
                    ));
                }
                (*held, *value) = (kept.clone(), kept_value);
            }
        }
        (left_out, doubts)
    }

    /// A gap for each type of which the source has sent a resource only in part.
    pub(super) fn subsets(&self) -> BTreeSet<Gap> {
        self.all.values().filter_map(|(_, value)| Gap::of_subset(value)).collect()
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

    /// A chart of resources that have ids, and name their visit in `encounter`.
    #[cfg(test)]
    pub(super) fn of(values: impl IntoIterator<Item = Value>) -> Self {
        let mut resources = Self::default();
        for value in values {
            let name = format!("{}/{}", texts(&value, "resourceType")[0], texts(&value, "id")[0]);
            let own = Some(name.as_str()).filter(|name| kind_of(name) == "Encounter");
            let held = Held {
                text: value.to_string(),
                url: format!("https://ehr.invalid/{name}"),
                visit: value["encounter"]["reference"].as_str().or(own).map(str::to_owned),
                has_repeated_field: false,
                shares_id: false,
                reopened: None,
            };
            resources.insert(name, held, value);
        }
        resources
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

/// The resource's text. A document's Composition gets a tag, so that the chart knows whose its entries are, and what replaces it.
fn with_document_tag(resource: &Resource<'_>, file: &Document, value: &mut Value) -> String {
    let is_document = resource.kind == "Composition"
        && value.is_object()
        && file.resources().next().is_some_and(|first| first == *resource);
    let Some(identifier) = is_document.then(|| document_identifier(file)).flatten() else {
        return resource.text.to_owned();
    };
    let mut meta = value["meta"].as_object().cloned().unwrap_or_default();
    let tag = json!({"system": DOCUMENT_TAG, "code": identifier});
    meta.insert(
        "tag".to_owned(),
        items(&value["meta"]["tag"]).iter().cloned().chain([tag]).collect(),
    );
    value["meta"] = meta.into();
    with_fields(resource.text, &[("meta", value["meta"].clone())])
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
