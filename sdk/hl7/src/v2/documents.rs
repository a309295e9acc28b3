//! The documents of MDM messages, by their numbers in TXA-12.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use super::event::Event;
use super::segment::Segment;
use super::values;
use super::visits::Visits;
use crate::Gap;
use crate::fhir::{self, first, joined};

const KIND: &str = "DocumentReference";

#[derive(Default)]
pub(super) struct Documents {
    known: BTreeMap<String, Value>,
    /// A replacement or a cancellation can have an earlier time than its document, and holds all the same.
    replaced: BTreeSet<String>,
    cancelled: BTreeSet<String>,
}

impl Documents {
    pub(super) fn apply(&mut self, event: &Event<'_>, visits: &Visits, gaps: &mut BTreeSet<Gap>) {
        let Some(txa) = event.segment("TXA") else {
            gaps.insert(Gap::new(KIND, "an MDM message has no TXA segment"));
            return;
        };
        let number = |field: usize| {
            let number = joined(txa.field(field).components().map(|part| part.text()), " ");
            (!number.is_empty()).then(|| format!("{} {number}", event.sender))
        };
        let lines = Vec::from_iter(event.body.iter().map(|segment| segment.line.as_str()));
        let mut key = number(12).unwrap_or_else(|| fhir::id(&lines));
        let is_addendum = matches!(event.trigger.as_str(), "T05" | "T06");
        // An addendum under its document's own number must not take that document's place.
        if is_addendum && number(13).is_none_or(|parent| parent == key) {
            key = format!("{key} {}", fhir::id(&lines));
        }
        if matches!(event.trigger.as_str(), "T09" | "T10") {
            self.replaced.extend(number(13).filter(|parent| *parent != key));
        }
        match txa.get(19).as_str() {
            _ if event.trigger == "T11" => self.cancelled.insert(key.clone()),
            "CA" => self.cancelled.insert(key.clone()),
            "OB" => self.replaced.insert(key.clone()),
            _ => false,
        };
        let id = fhir::id(&[KIND, &event.registration, &key]);
        let document =
            self.known.entry(key).or_insert_with(|| json!({"resourceType": KIND, "id": id}));
        let title =
            first([txa.field(25).text(), values::name(txa.field(2)), "Document".to_owned()]);
        let content = content(event, gaps);
        if !content.is_empty() || document["content"].is_null() {
            document["type"] =
                json!({"text": if is_addendum { format!("Addendum: {title}") } else { title }});
            document["date"] =
                json!(event.clock.instant(&first([txa.get(4), txa.get(6), event.time.clone()])));
            document["context"] = json!({"encounter": [visits.reference(event)]});
            document["content"] =
                content.into_iter().map(|attachment| json!({"attachment": attachment})).collect();
        }
        match txa.get(17).as_str() {
            "" => {}
            "AU" | "LA" => document["docStatus"] = "final".into(),
            _ => document["docStatus"] = "preliminary".into(),
        }
    }

    pub(super) fn resources(self) -> Vec<Value> {
        let mut resources = Vec::new();
        for (key, mut document) in self.known {
            let is_cancelled = self.cancelled.contains(&key);
            let status = if self.replaced.contains(&key) { "superseded" } else { "current" };
            document["status"] = if is_cancelled { "entered-in-error" } else { status }.into();
            if document["content"].as_array().is_none_or(Vec::is_empty) {
                document["content"] =
                    json!([{"attachment": {"title": "Announced without its content"}}]);
            }
            resources.push(document);
        }
        resources
    }
}

/// The text of all OBX and NTE segments as one attachment, and each file as another.
fn content(event: &Event<'_>, gaps: &mut BTreeSet<Gap>) -> Vec<Value> {
    let mut lines = Vec::new();
    let mut files = BTreeMap::<String, Vec<&Segment>>::new();
    for segment in event.body {
        match segment.name() {
            "OBX" if segment.get(2) == "ED" => {
                files.entry(segment.get(3)).or_default().push(segment)
            }
            "OBX" if values::is_text(segment) && values::unit(segment).is_empty() => {
                lines.push(segment.field(5).lines())
            }
            "OBX" => {
                let parts = [5, 6, 8].map(|field| segment.field(field).lines());
                lines.push(format!("{}: {}", values::name(segment.field(3)), joined(parts, " ")));
                if segment.get(2) == "RP" {
                    gaps.insert(Gap::new(KIND, "an OBX segment only points to its content"));
                }
            }
            "NTE" => lines.push(segment.field(3).lines()),
            _ => {}
        }
    }
    let text = lines.join("\n");
    let mut attachments =
        Vec::from_iter((!text.trim().is_empty()).then(|| fhir::plain_text("Text", &text)));
    for parts in files.values() {
        match values::file(parts) {
            Some(file) => attachments.push(file),
            None => drop(gaps.insert(Gap::new(KIND, "a file in an OBX segment cannot be decoded"))),
        }
    }
    attachments
}
