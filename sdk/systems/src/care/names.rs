//! What a resource is about, and what it is called.

use std::collections::BTreeSet;

use serde_json::Value;

use super::text::{Writer, choice, clean, concept_name, human_name, joined};
use crate::resource::{at, items, word};
use crate::tables::{CONCEPTS, PRODUCTS_MAX, TITLES};

/// The field that names a resource, and the concept in it.
pub(super) fn own_concept(resource: &Value) -> Option<(&'static str, &Value)> {
    let fields = match word(resource, "resourceType") {
        // An allergy's type and a drug's category do not name them.
        "AllergyIntolerance" | "Condition" | "Observation" | "Procedure" => &["code"][..],
        kind if kind.starts_with("Medication") => &["code", "medicationCodeableConcept"],
        _ => &CONCEPTS,
    };
    let concept = |field: &&'static str| Some((*field, items(&resource[*field]).first()?));
    fields.iter().filter_map(concept).find(|(_, it)| !concept_name(it).is_empty())
}

/// The Reference to the drug or device that a resource is about.
pub(super) fn product_reference(resource: &Value) -> Option<(&'static str, &Value)> {
    let field = match word(resource, "resourceType") {
        "DeviceUseStatement" => "device",
        _ => "medicationReference",
    };
    resource.get(field).map(|it| (field, it))
}

/// A resource's name without following references. Empty if it has none.
pub(super) fn own_name(resource: &Value) -> String {
    if matches!(word(resource, "resourceType"), "Patient" | "Practitioner" | "RelatedPerson") {
        return human_name(resource);
    }
    let title = || TITLES.iter().find_map(|path| at(resource, path).first()?.as_str()).map(clean);
    let concept = || own_concept(resource).map(|(_, it)| concept_name(it));
    let name = match word(resource, "resourceType") {
        "Organization" | "Location" | "Composition" => title().or_else(concept),
        _ => concept().or_else(title),
    };
    name.unwrap_or_default()
}

/// The name of a Reference's target, or else the name that the reference gives it. Empty if there is neither.
pub(super) fn of_target(writer: &Writer<'_>, reference: &Value) -> String {
    let target = writer.resolve(reference);
    let name = target.map(own_name).filter(|it| !it.is_empty());
    let identifier = || clean(word(&reference["identifier"], "value"));
    let kind = || target.map(|it| super::text::in_words(word(it, "resourceType")));
    let given = reference["display"].as_str().map(clean);
    name.or(given).or_else(kind).unwrap_or_else(identifier)
}

/// A drug and everything in it.
#[derive(Default)]
pub(super) struct Contents<'a> {
    /// The drug's own concept and those of its ingredients.
    pub(super) concepts: Vec<&'a Value>,
    /// The names on the references that were followed.
    pub(super) displays: Vec<&'a str>,
    /// The Medication and Substance resources, each once.
    pub(super) products: Vec<&'a Value>,
    /// Whether a reference without a name led nowhere, or there were more than [`PRODUCTS_MAX`].
    pub(super) is_incomplete: bool,
}

impl<'a> Contents<'a> {
    /// Of an order, a statement, a dispense or an administration.
    pub(super) fn of(writer: &Writer<'a>, resource: &'a Value) -> Self {
        let mut contents = Self::default();
        let mut seen = BTreeSet::new();
        let mut open = Vec::from_iter(choice(resource, "medication").map(|(_, it)| (*writer, it)));
        while let Some((writer, drug)) = open.pop() {
            if ["reference", "display", "identifier"].iter().all(|it| drug.get(it).is_none()) {
                contents.concepts.push(drug);
                continue;
            }
            contents.displays.extend(drug["display"].as_str());
            match writer.resolve(drug).filter(|_| seen.len() < PRODUCTS_MAX) {
                Some(product) if seen.insert(std::ptr::from_ref(product)) => {
                    let inner = writer.within(product);
                    contents.concepts.extend(product.get("code"));
                    contents.products.push(product);
                    open.extend(ingredients(product).rev().map(|it| (inner, it)));
                }
                Some(_) => {}
                None => contents.is_incomplete |= drug.get("display").is_none(),
            }
        }
        contents
    }

    /// The names of the concepts, for a drug that has no name of its own.
    pub(super) fn name(&self) -> String {
        joined(self.concepts.iter().map(|it| concept_name(it)), " + ")
    }
}

fn ingredients(product: &Value) -> impl DoubleEndedIterator<Item = &Value> {
    let parts = items(&product["ingredient"]).iter();
    parts.filter_map(|it| {
        let substance =
            || it.get("substanceCodeableConcept").or_else(|| it.get("substanceReference"));
        choice(it, "item").map(|(_, item)| item).or_else(substance)
    })
}
