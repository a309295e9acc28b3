//! Patients and their merges. Messages stay under the number that they name, and merges only link the numbers.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use super::event::Event;
use super::segment::Field;
use super::visits::visit_number;
use crate::fhir::{self, pruned, push};
use crate::person::{are_strangers, gender};
use crate::{Gap, Identifier, time};

/// The number in MRG-1 retires, and that in PID-3 survives.
const MERGES: [&str; 7] = ["A18", "A30", "A34", "A36", "A39", "A40", "A47"];
/// These delete a person, move data to another one, link two, or merge visits. They are reported, and not applied.
const UNAPPLIED: [&str; 8] = ["A24", "A29", "A37", "A42", "A43", "A44", "A45", "A46"];
/// Most merges in a row.
const MERGES_MAX: usize = 100;

/// A surviving registration, and those merged into it.
#[derive(Default)]
pub(super) struct Family<'a> {
    /// The survivor's id.
    pub(super) patient: String,
    /// The survivor first.
    pub(super) patients: Vec<Value>,
    pub(super) events: Vec<Event<'a>>,
    pub(super) gaps: BTreeSet<Gap>,
}

struct Registration {
    patient: Value,
    other_numbers: BTreeSet<String>,
    has_adt: bool,
    /// The visits of the ADT messages that describe the person whom the registration describes now.
    visits: BTreeSet<String>,
    gaps: BTreeSet<Gap>,
}

/// The survivor of each retired registration, which may itself have retired since.
#[derive(Default)]
struct Merges(BTreeMap<String, String>);

pub(super) fn families(events: Vec<Event<'_>>) -> Vec<Family<'_>> {
    let mut registrations = BTreeMap::<String, Registration>::new();
    let mut merges = Merges::default();
    for event in &events {
        let is_adt = event.kind == "ADT";
        let is_merge = is_merge(event);
        let is_unapplied = is_adt && UNAPPLIED.contains(&event.trigger.as_str());
        let prior = event.subject.prior.iter().filter(|_| is_merge || is_unapplied);
        for number in prior.chain([&event.subject.number]) {
            let id = number.patient_id();
            let registration =
                registrations.entry(id.clone()).or_insert_with(|| Registration::new(number));
            let is_done = !is_merge
                || (!event.subject.prior.is_empty() && merges.add(&id, &event.registration));
            if is_unapplied || !is_done {
                registration.gaps.insert(Gap::of_unapplied(&event.trigger));
            }
            if *number == event.subject.number {
                registration.update(event);
            }
        }
    }
    for event in events.iter().filter(|event| event.kind == "ADT") {
        if let Some(own) =
            registrations.get_mut(&event.registration).filter(|own| !own.is_stranger(event))
        {
            own.visits.extend(visit_number(event));
        }
    }
    let mut families = BTreeMap::<&str, Family<'_>>::new();
    for (id, registration) in &registrations {
        let survivor = merges.survivor(id);
        let family = families.entry(survivor).or_default();
        let mut patient = registration.patient.clone();
        let others = registration.other_numbers.iter();
        for other in others.filter(|other| {
            registrations.contains_key(*other) && merges.survivor(other) != survivor
        }) {
            push(&mut patient["link"], link("seealso", other));
        }
        family.gaps.extend(registration.gaps.iter().cloned());
        if id == survivor {
            family.patient = id.clone();
            family.patients.insert(0, patient);
        } else {
            patient["active"] = false.into();
            push(&mut patient["link"], link("replaced-by", survivor));
            family.patients.push(patient);
        }
    }
    for event in events {
        let family = families.get_mut(merges.survivor(&event.registration));
        let family = family.expect("each event has made a registration");
        if registrations[&event.registration].is_stranger(&event) {
            family.gaps.insert(Gap::of_stranger());
        } else {
            family.events.push(event);
        }
    }
    families.into_values().collect()
}

impl Merges {
    /// Of a merge and its reverse, the later one counts. False if the chain would become too long.
    fn add(&mut self, retired: &str, survivor: &str) -> bool {
        if retired == survivor {
            return true;
        }
        let chain = Vec::from_iter(self.chain(survivor).map(str::to_owned));
        if chain.len() >= MERGES_MAX {
            return false;
        }
        if chain.iter().any(|id| id == retired) {
            // The survivor takes the place of the number into which it had been merged.
            match self.0.remove(retired) {
                Some(next) => self.0.insert(survivor.to_owned(), next),
                None => self.0.remove(survivor),
            };
        }
        self.0.insert(retired.to_owned(), survivor.to_owned());
        true
    }

    /// It ends, because [`Self::add`] closes no cycle.
    fn chain<'a>(&'a self, id: &'a str) -> impl Iterator<Item = &'a str> {
        std::iter::successors(Some(id), |id| self.0.get(*id).map(String::as_str))
    }

    fn survivor<'a>(&'a self, id: &'a str) -> &'a str {
        self.chain(id).last().unwrap_or(id)
    }
}

impl Registration {
    fn new(number: &Identifier) -> Self {
        Self {
            patient: json!({"resourceType": "Patient", "id": number.patient_id(), "identifier": [number.json()]}),
            other_numbers: BTreeSet::new(),
            has_adt: false,
            visits: BTreeSet::new(),
            gaps: BTreeSet::new(),
        }
    }

    /// The registration system has the last word. A laboratory's copy of the details counts only without it.
    fn update(&mut self, event: &Event<'_>) {
        let is_adt = event.kind == "ADT";
        if !is_adt && (self.has_adt || self.is_stranger(event)) {
            return;
        }
        self.has_adt |= is_adt;
        describe(&mut self.patient, event);
        // A message can have only some of the identifiers, so it replaces those of the same system.
        let own = &event.subject.identifiers;
        let earlier = self.patient["identifier"].take();
        let is_kept = |old: &&Value| own.iter().all(|new| old["system"] != new.system);
        let kept = earlier.as_array().into_iter().flatten().filter(is_kept).cloned();
        self.patient["identifier"] = own.iter().map(Identifier::json).chain(kept).collect();
        self.other_numbers.extend(event.subject.other_numbers.iter().map(Identifier::patient_id));
    }

    /// An unidentified patient gets a new name and date of birth within one visit, and stays the same person.
    fn is_stranger(&self, event: &Event<'_>) -> bool {
        are_strangers(&self.patient, &described(event))
            && visit_number(event).is_none_or(|visit| !self.visits.contains(&visit))
    }
}

pub(super) fn is_merge(event: &Event<'_>) -> bool {
    event.kind == "ADT" && MERGES.contains(&event.trigger.as_str())
}

/// The person as this event alone describes them.
pub(super) fn described(event: &Event<'_>) -> Value {
    let mut patient = json!({});
    describe(&mut patient, event);
    patient
}

fn describe(patient: &mut Value, event: &Event<'_>) {
    let pid = &event.body[0];
    let each = |number: usize, read: fn(Field<'_>) -> Value| {
        Value::from_iter(pid.field(number).repetitions().map(read))
    };
    let died = event.clock.date_time(&pid.get(29));
    for (number, name, value) in [
        (5, "name", each(5, name)),
        (7, "birthDate", json!(time::date(&pid.get(7)))),
        (8, "gender", json!(gender(&pid.get(8)))),
        (11, "address", each(11, address)),
        (13, "telecom", each(13, telephone)),
        (29, "deceasedDateTime", json!(died)),
        (30, "deceasedBoolean", json!((pid.get(30) == "Y").then_some(true))),
    ] {
        if !pid.field(number).is_empty() {
            patient[name] = pruned(value);
        }
    }
    if pid.get(30) == "N" {
        patient["deceasedDateTime"] = Value::Null;
    } else if patient["deceasedDateTime"].is_string() {
        patient["deceasedBoolean"] = Value::Null;
    }
}

fn name(xpn: Field<'_>) -> Value {
    json!({"family": xpn.component(1).subcomponent(1), "given": [xpn.get(2), xpn.get(3)], "suffix": [xpn.get(4)]})
}

fn address(xad: Field<'_>) -> Value {
    json!({
        "line": [xad.component(1).subcomponent(1), xad.get(2)],
        "city": xad.get(3), "state": xad.get(4), "postalCode": xad.get(5), "country": xad.get(6),
    })
}

fn telephone(xtn: Field<'_>) -> Value {
    let number = fhir::first([xtn.get(1), fhir::joined([xtn.get(5), xtn.get(6), xtn.get(7)], " ")]);
    if number.is_empty() { Value::Null } else { json!({"system": "phone", "value": number}) }
}

fn link(kind: &str, other: &str) -> Value {
    json!({"type": kind, "other": fhir::reference("Patient", other)})
}
