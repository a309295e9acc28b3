//! Visits, by their numbers in PV1-19, and their diagnoses.

use std::collections::BTreeMap;

use serde_json::{Value, json};

use super::event::Event;
use super::segment::Segment;
use super::values::concept;
use crate::fhir::{self, add_note, first, joined, term};

#[derive(Default)]
pub(super) struct Visits {
    encounters: BTreeMap<String, Value>,
    /// By the visit's number, and by the diagnosis' code or name. Those without a visit are under the empty number.
    diagnoses: BTreeMap<String, BTreeMap<String, Value>>,
}

pub(super) fn visit_number(event: &Event<'_>) -> Option<String> {
    Some(event.segment("PV1")?.get(19)).filter(|number| !number.is_empty())
}

impl Visits {
    pub(super) fn apply(&mut self, event: &Event<'_>) {
        if let (Some(number), Some(pv1)) = (visit_number(event), event.segment("PV1")) {
            let is_new = !self.encounters.contains_key(&number);
            let encounter = self.encounters.entry(number.clone()).or_insert_with(|| {
                json!({
                    "resourceType": "Encounter", "id": fhir::id(&["Encounter", &event.registration, &number]),
                    "identifier": [{"value": number}], "status": "unknown", "class": class(""),
                    "type": [{"text": "Visit"}],
                })
            });
            if is_new || event.kind == "ADT" {
                update(encounter, pv1, event);
            }
        }
        if event.kind == "ADT" {
            self.diagnose(event);
        }
    }

    /// A reference to the event's visit. Null if it names none.
    pub(super) fn reference(&self, event: &Event<'_>) -> Value {
        let encounter = visit_number(event).and_then(|number| self.encounters.get(&number));
        encounter.map(fhir::reference_to).unwrap_or_default()
    }

    pub(super) fn resources(mut self) -> impl Iterator<Item = Value> {
        for (number, encounter) in &self.encounters {
            let diagnoses =
                self.diagnoses.get_mut(number).into_iter().flat_map(BTreeMap::values_mut);
            for condition in diagnoses {
                if encounter["status"] == "entered-in-error" {
                    condition["verificationStatus"] =
                        term("condition-ver-status", "entered-in-error");
                } else if encounter["status"] == "cancelled" {
                    // The patient may have it all the same.
                    add_note(condition, "The visit of this diagnosis was cancelled.");
                }
            }
        }
        self.encounters
            .into_values()
            .chain(self.diagnoses.into_values().flat_map(BTreeMap::into_values))
    }

    /// Without action codes, a message's diagnoses replace those of its visit.
    fn diagnose(&mut self, event: &Event<'_>) {
        let visit = visit_number(event).unwrap_or_default();
        let encounter = self.reference(event);
        let known = self.diagnoses.entry(visit.clone()).or_default();
        let is_snapshot = !visit.is_empty()
            && event.segment("DG1").is_some()
            && event.all("DG1").all(|dg1| dg1.get(21).is_empty());
        let earlier = if is_snapshot { std::mem::take(known) } else { BTreeMap::new() };
        for dg1 in event.all("DG1") {
            let key = first([dg1.get(3), dg1.field(3).get(2), dg1.get(4)]);
            if key.is_empty() || dg1.get(21) == "D" {
                known.remove(&key);
                continue;
            }
            let mut condition = diagnosis(dg1, event);
            let id = earlier.get(&key).or_else(|| known.get(&key)).map(|old| old["id"].clone());
            condition["id"] = id.unwrap_or_else(|| {
                fhir::id(&["Condition", &event.registration, &visit, &key]).into()
            });
            condition["encounter"] = encounter.clone();
            known.insert(key, condition);
        }
    }
}

fn update(encounter: &mut Value, pv1: &Segment, event: &Event<'_>) {
    let trigger = if event.kind == "ADT" { event.trigger.as_str() } else { "" };
    if !pv1.field(2).is_empty() {
        encounter["class"] = class(&pv1.get(2));
        encounter["type"][0]["text"] = match pv1.get(2).as_str() {
            "I" => "Hospital stay",
            "O" | "R" => "Outpatient visit",
            "E" => "Emergency visit",
            _ => "Visit",
        }
        .into();
    }
    if !pv1.field(3).is_empty() {
        let place = joined((1..=3).map(|part| pv1.field(3).component(part).subcomponent(1)), ", ");
        encounter["location"] = json!([{"location": {"display": place}}]);
    }
    for (field, name, own_trigger) in [(44, "start", "A01"), (45, "end", "A03")] {
        if !pv1.field(field).is_empty() {
            encounter["period"][name] = json!(event.clock.date_time(&pv1.get(field)));
        } else if trigger == own_trigger && encounter["period"][name].is_null() {
            encounter["period"][name] = json!(event.recorded());
        }
    }
    if trigger == "A13" {
        encounter["period"]["end"] = Value::Null;
    }
    let is_cancelled =
        encounter["status"] == "cancelled" || encounter["status"] == "entered-in-error";
    encounter["status"] = match trigger {
        "A11" | "A27" | "A38" => "cancelled",
        "A23" => "entered-in-error",
        "A01" | "A04" | "A05" | "A14" if !encounter["period"]["end"].is_null() => "finished",
        "A01" | "A06" | "A13" => "in-progress",
        "A05" | "A14" => "planned",
        // An outpatient's visit often gets no discharge message, so it must not stay open.
        "A04" => "unknown",
        _ if !is_cancelled && !encounter["period"]["end"].is_null() => "finished",
        _ => return,
    }
    .into();
}

fn class(code: &str) -> Value {
    let mut class = match code {
        "I" => term("v3-ActCode", "IMP"),
        "O" | "R" => term("v3-ActCode", "AMB"),
        "E" => term("v3-ActCode", "EMER"),
        "P" => term("v3-ActCode", "PRENC"),
        _ => term("v3-NullFlavor", "UNK"),
    };
    class["coding"][0].take()
}

fn diagnosis(dg1: &Segment, event: &Event<'_>) -> Value {
    let mut code = concept(dg1.field(3));
    let description = dg1.field(4).text();
    if dg1.field(3).get(2).is_empty() && !description.is_empty() {
        code["text"] = description.as_str().into();
    }
    let is_provisional = matches!(dg1.get(6).as_str(), "A" | "W");
    let mut condition = json!({
        "resourceType": "Condition",
        "category": [term("condition-category", "encounter-diagnosis")],
        "verificationStatus": term("condition-ver-status", if is_provisional { "provisional" } else { "" }),
        "recordedDate": event.clock.date_time(&dg1.get(5)),
    });
    if code["text"] != description {
        add_note(&mut condition, &description);
    }
    condition["code"] = code;
    condition
}
