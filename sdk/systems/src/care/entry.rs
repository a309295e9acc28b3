//! One clinical fact, read from one resource.

mod parts;
mod source;

use serde::Serialize;
use serde_json::Value;

use super::measurement::{Component, Measurement};
use super::names::{self, Contents};
use super::status::{Phase, Status};
use super::text::{Code, Detail, Writer, codes, in_words, joined, other_name, stem};
use super::topic::Topic;
use super::when::When;
use crate::chart::{Item, Role};
use crate::resource::{items, texts, word};
use parts::Attachment;

use crate::tables::{ADMINISTRATIVE, EVENT_DATES};
pub(super) use source::Source;

/// The label of the codes' own names, where they differ from the entry's.
pub(super) const CODED_AS: &str = "coded as";

#[derive(Clone, Serialize)]
pub(super) struct Entry<'a> {
    #[serde(rename = "type")]
    pub(super) kind: &'a str,
    pub(super) name: String,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) codes: Vec<Code>,
    #[serde(flatten)]
    pub(super) status: Status,
    /// When it happened, as the source writes it. Each source says when it was recorded.
    #[serde(skip_serializing_if = "str::is_empty")]
    pub(super) date: &'a str,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) dose: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) reactions: Vec<String>,
    #[serde(flatten)]
    pub(super) measurement: Measurement,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) components: Vec<Component>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) attachments: Vec<Attachment>,
    /// All other clinical fields.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) details: Vec<Detail>,
    /// What follows from other entries or from today's date.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) remarks: Vec<String>,
    /// The flaws that sync found in the resource, if they can change its meaning.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) flaws: Vec<String>,
    /// Practitioners come first, and the newest of them first.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(super) sources: Vec<Source<'a>>,
    /// The finding that a result belongs to, such as the organism of a susceptibility.
    #[serde(skip)]
    pub(super) finding: String,
    /// Whether it is a susceptibility whose organism is not the value of a result. It then says nothing about another day's.
    #[serde(skip)]
    pub(super) is_isolated: bool,
    /// Whether it is an order for a hospital stay, which says nothing about a drug at home.
    #[serde(skip)]
    pub(super) is_of_ward: bool,
    /// Whether its course, its visit, its list or its document has ended it, whatever its status says.
    #[serde(skip)]
    pub(super) has_lapsed: bool,
    /// Whether a later order, version or document has taken its place.
    #[serde(skip)]
    pub(super) is_replaced: bool,
    /// Whether a corrected result with another time may be a later version of it.
    #[serde(skip)]
    pub(super) may_be_corrected: bool,
    #[serde(skip)]
    pub(super) topic: Topic,
    #[serde(skip)]
    pub(super) resource: &'a Value,
    #[serde(skip)]
    pub(super) writer: Writer<'a>,
}

impl<'a> Entry<'a> {
    /// `resource` is the item's own, or one that it contains.
    pub(super) fn new(
        writer: Writer<'a>,
        item: &'a Item,
        resource: &'a Value,
        topic: Topic,
    ) -> Self {
        let kind = word(resource, "resourceType");
        let product = names::product_reference(resource).and_then(|(_, it)| writer.resolve(it));
        let concept = product.and_then(names::own_concept).or_else(|| names::own_concept(resource));
        let name = match name(&writer, resource) {
            code if topic == Topic::Directive && code.starts_with("code ") => {
                format!("Advance directive, {code}")
            }
            name => name,
        };
        let alias = concept.map(|(_, it)| other_name(it, &name)).filter(|it| !it.is_empty());
        let mut details =
            Vec::from_iter(alias.map(|text| Detail { label: CODED_AS.to_owned(), text }));
        details.extend(parts::product(&writer, resource));
        details.extend(writer.details(resource, |field| is_covered(resource, field)));
        details.extend(parts::narrative(&writer, resource, name.is_empty()));
        let mut dosages = super::course::dosages(resource);
        dosages.sort_by_key(|it| it["sequence"].as_i64());
        let dose = dosages.iter().map(|it| writer.dosage(it, dosages.len() > 1));
        Self {
            kind,
            name: if name.is_empty() { unnamed(kind) } else { name },
            codes: concept.map(|(_, it)| codes(it)).unwrap_or_default(),
            status: Status::of(resource),
            date: EVENT_DATES
                .iter()
                .find_map(|it| texts(resource, it).first().copied())
                .unwrap_or_default(),
            dose: dose.filter(|it| !it.is_empty()).collect(),
            reactions: parts::reactions(&writer, resource),
            measurement: Measurement::of(&writer, resource),
            components: items(&resource["component"])
                .iter()
                .map(|it| Component::of(&writer, it))
                .collect(),
            attachments: Attachment::all(&writer, resource),
            details,
            remarks: Vec::new(),
            finding: String::new(),
            is_isolated: false,
            is_of_ward: false,
            has_lapsed: false,
            is_replaced: false,
            may_be_corrected: false,
            flaws: parts::flaws(&item.value),
            sources: Source::of(&writer, item, resource).into_iter().collect(),
            topic,
            resource,
            writer,
        }
    }

    /// It no longer applies, whatever its status says.
    pub(super) fn end(&mut self) {
        if self.status.may_apply() {
            self.status.phase = Phase::Past;
        }
        self.has_lapsed = true;
    }

    /// It is then neither plotted nor alerted on.
    pub(super) fn replace(&mut self, remark: String) {
        self.end();
        self.is_replaced = true;
        self.remarks.push(remark);
        let parts = self.components.iter_mut().map(|component| &mut component.measurement);
        for measurement in parts.chain([&mut self.measurement]) {
            measurement.quantity = None;
            measurement.critical = false;
        }
    }

    /// When it happened, or else when it was last recorded.
    pub(super) fn best_date(&self) -> &'a str {
        let recorded = || self.sources.iter().map(|it| it.date).max_by_key(|it| When::parse(it));
        Some(self.date).filter(|it| !it.is_empty()).or_else(recorded).unwrap_or_default()
    }

    pub(super) fn when(&self) -> Option<When> {
        When::parse(self.best_date())
    }

    pub(super) fn items(&self) -> impl Iterator<Item = &'a Item> + use<'a, '_> {
        self.sources.iter().map(|it| it.item)
    }

    /// `system|code` of the codes that identify it.
    pub(super) fn tokens(&self) -> impl Iterator<Item = String> {
        self.codes.iter().filter(|it| it.is_specific()).map(Code::token)
    }

    pub(super) fn is_by_practitioner(&self) -> bool {
        self.sources.iter().any(|it| it.role == Role::Practitioner)
    }

    pub(super) fn is_unnamed(&self) -> bool {
        self.name == unnamed(self.kind)
    }

    pub(super) fn is_critical(&self) -> bool {
        self.measurement.critical || self.components.iter().any(|it| it.measurement.critical)
    }

    /// The text of all details with this label.
    pub(super) fn detail(&self, label: &str) -> String {
        joined(self.details.iter().filter(|it| it.label == label).map(|it| it.text.clone()), ", ")
    }

    /// The value with its flag and range, and those of the components.
    pub(super) fn values(&self) -> String {
        joined(
            [self.measurement.text()]
                .into_iter()
                .chain(self.components.iter().map(Component::text)),
            "; ",
        )
    }
}

fn unnamed(kind: &str) -> String {
    format!("Unnamed {}", in_words(kind))
}

pub(super) fn is_administrative(field: &str) -> bool {
    ADMINISTRATIVE.split(' ').any(|it| it == field.trim_start_matches('_'))
}

/// Whether a field is left out of the details: it is administrative, or has a place of its own in the entry.
fn is_covered(resource: &Value, field: &str) -> bool {
    let (kind, value) = (word(resource, "resourceType"), &resource[field]);
    let is_only_name = || {
        names::own_concept(resource).is_some_and(|(it, _)| it == field) && items(value).len() == 1
    };
    match field {
        _ if is_administrative(field)
            || Status::FIELDS.contains(&field)
            || Measurement::covers(field) =>
        {
            true
        }
        "dosageInstruction" | "dosage" | "component" | "presentedForm" => true,
        "reaction" => kind == "AllergyIntolerance",
        "content" => matches!(kind, "DocumentReference" | "Media"),
        "category" if matches!(kind, "Observation" | "DiagnosticReport" | "Condition") => true,
        "intent" => value == "order" || value == "original-order",
        "doNotPerform" | "reportedBoolean" | "isSubpotent" if *value == false => true,
        "doNotPerform" | "medicationReference" => true,
        "device" => kind == "DeviceUseStatement",
        // An onset is labelled, because a reader would take a bare date for the day of the diagnosis.
        _ => (EVENT_DATES.contains(&field) && stem(field) != "onset") || is_only_name(),
    }
}

/// Empty if the resource names nothing.
fn name(writer: &Writer<'_>, resource: &Value) -> String {
    let own = names::own_name(resource);
    if let Some((_, reference)) = names::product_reference(resource) {
        let product = writer.resolve(reference).map(names::own_name);
        let display = reference["display"].as_str().map(super::text::clean);
        let known = [Some(own), product, display].into_iter().flatten().find(|it| !it.is_empty());
        return known.unwrap_or_else(|| Contents::of(writer, resource).name());
    }
    // An allergy's code may be as general as "drug allergy", and only its reactions name the substance.
    let mut all = vec![own];
    for substance in parts::substances(resource) {
        if !all.iter().any(|it| it.eq_ignore_ascii_case(&substance)) {
            all.push(substance);
        }
    }
    joined(all, ", ")
}
