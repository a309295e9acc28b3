//! The parts of an entry that need more than one field: reactions, products, attachments and the narrative.

use carecord_sdk::fhir::attachment::{self, Unreadable};
use serde::Serialize;
use serde_json::Value;

use super::is_administrative;
use crate::care::drugs::has_phrase;
use crate::care::names::{self, Contents};
use crate::care::text::{Detail, Writer, clean, concept_name, other_name};
use crate::resource::{at, items, word};
use crate::tables::{CLINICAL_FLAWS, FLAW_TAG, READ_TYPES, XML_HEADS};

#[derive(Clone, Serialize)]
#[serde(rename_all = "camelCase")]
pub(in crate::care) struct Attachment {
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(in crate::care) title: String,
    #[serde(skip_serializing_if = "String::is_empty")]
    content_type: String,
    /// Empty for an image or a PDF, whose bytes are in the source resource.
    #[serde(skip_serializing_if = "String::is_empty")]
    text: String,
    /// The chart has only its address.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(in crate::care) absent: bool,
    /// Whether it is a text for people, which the chart shows whole. A C-CDA document has facts that its text lacks.
    #[serde(skip)]
    pub(in crate::care) is_read: bool,
}

impl Attachment {
    pub(super) fn all(writer: &Writer<'_>, resource: &Value) -> Vec<Self> {
        let own = attachment::all(resource).into_iter().filter(|it| it["resourceType"] != "Binary");
        own.map(|it| Self::of(writer, it)).collect()
    }

    fn of(writer: &Writer<'_>, attachment: &Value) -> Self {
        let binary =
            writer.follow(word(attachment, "url")).filter(|_| attachment.get("data").is_none());
        let content = binary.unwrap_or(attachment);
        let text = attachment::text(content);
        let absent = text == Err(Unreadable::Absent);
        let text = text.unwrap_or_default();
        let content_type = clean(word(content, "contentType"));
        let is_xml = !content_type.contains("html")
            && XML_HEADS.iter().any(|head| word(content, "data").starts_with(head));
        let is_read = !text.is_empty()
            && !is_xml
            && (content_type.is_empty() || has_phrase(&content_type, READ_TYPES));
        Self { title: clean(word(attachment, "title")), content_type, text, absent, is_read }
    }
}

/// Of an allergy: `Hives (severity: severe)`.
pub(super) fn reactions(writer: &Writer<'_>, resource: &Value) -> Vec<String> {
    let all = items(&resource["reaction"])
        .iter()
        .filter(|_| resource["resourceType"] == "AllergyIntolerance");
    let is_one_substance = items(&resource["reaction"]).len() == 1;
    let reaction = |it: &Value| {
        // The entry's name has the substance. With several reactions, each must say which one caused it.
        let is_named = is_one_substance
            && other_name(&it["substance"], &concept_name(&it["substance"])).is_empty();
        let used: &[&str] =
            if is_named { &["manifestation", "substance"] } else { &["manifestation"] };
        if it.is_object() {
            writer.with_rest(writer.text(&it["manifestation"]), it, used)
        } else {
            writer.text(it)
        }
    };
    all.map(reaction).filter(|it| !it.is_empty()).collect()
}

/// The substances that an allergy names outside its code.
pub(super) fn substances(resource: &Value) -> impl Iterator<Item = String> {
    at(resource, "reaction.substance").into_iter().map(concept_name)
}

/// What the Medication or Device that an entry refers to says: form, ingredients with their strength, model.
pub(super) fn product<'a>(writer: &Writer<'a>, resource: &'a Value) -> Vec<Detail> {
    let Some((field, reference)) = names::product_reference(resource) else { return Vec::new() };
    let products = match field {
        "device" => Vec::from_iter(writer.resolve(reference)),
        _ => Contents::of(writer, resource).products,
    };
    let details = |product: &'a Value| {
        let named_by = names::own_concept(product).map(|(field, _)| field);
        let is_skipped = |field: &str| {
            is_administrative(field)
                || Some(field) == named_by
                || (field == "status" && product[field] == "active")
        };
        writer.within(product).details(product, is_skipped)
    };
    products.into_iter().flat_map(details).collect()
}

/// The narrative, if it is all that names the resource, or if its author says that it adds to the coded fields.
pub(super) fn narrative(writer: &Writer<'_>, resource: &Value, is_unnamed: bool) -> Option<Detail> {
    let narrative = &resource["text"];
    let is_needed = is_unnamed || narrative["status"] == "additional" || narrative.is_string();
    let text = is_needed.then(|| writer.text(narrative)).filter(|it| !it.is_empty())?;
    Some(Detail { label: "text".to_owned(), text })
}

pub(super) fn flaws(resource: &Value) -> Vec<String> {
    let tags = at(resource, "meta.tag").into_iter().filter(|it| it["system"] == FLAW_TAG);
    let tags = tags.filter(|it| CLINICAL_FLAWS.contains(&word(it, "code")));
    tags.map(|it| clean(it["display"].as_str().unwrap_or_else(|| word(it, "code")))).collect()
}
