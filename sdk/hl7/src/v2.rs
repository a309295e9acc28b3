//! HL7 v2: a feed is a sequence of events, which is folded into the state that they leave.
//!
//! Segments are walked as a flat list, so an unexpected one loses nothing that follows it.

mod acknowledgement;
mod allergies;
mod documents;
mod event;
mod file;
mod message;
mod originals;
mod registrations;
mod results;
mod reuse;
mod segment;
mod subject;
mod values;
mod visits;

use std::collections::BTreeSet;

use crate::fhir::{self, pruned};
use crate::{Chart, Fate, Gap, Settings};
pub use acknowledgement::{Verdict, acknowledgement};
use event::Event;
pub(crate) use file::{is_recognised, read_file};
pub use message::{MESSAGE_BYTES_MAX, Message};
use registrations::Family;
pub use subject::Subject;

/// Segments with clinical content that is not read, and the resource type that they would become.
const UNREAD_SEGMENTS: [(&str, &str); 8] = [
    ("PR1", "Procedure"),
    ("PRB", "Condition"),
    ("RXA", "MedicationAdministration"),
    ("RXD", "MedicationDispense"),
    ("RXE", "MedicationRequest"),
    ("RXG", "MedicationAdministration"),
    ("RXO", "MedicationRequest"),
    ("IAR", "AllergyIntolerance"),
];
/// Message types that are not read, and the resource type that they would become.
const UNREAD_TYPES: [(&[&str], &str); 7] = [
    (&["VXU"], "Immunization"),
    (&["RDE", "RDS", "RAS", "RGV", "OMP"], "MedicationRequest"),
    (&["ORM", "OML", "OMG", "OMI", "ORR"], "ServiceRequest"),
    (&["OUL"], "Observation"),
    (&["PPR"], "Condition"),
    (&["SIU"], "Appointment"),
    (&["DFT", "BAR"], "Account"),
];

pub(crate) fn fold(messages: &[&Message], settings: &Settings) -> Vec<Chart> {
    let mut events = event::in_order(messages, settings);
    reuse::separate(&mut events);
    registrations::families(events).into_iter().map(chart).collect()
}

fn chart(Family { patient, patients, events, mut gaps }: Family<'_>) -> Chart {
    let mut visits = visits::Visits::default();
    let mut allergies = allergies::Allergies::default();
    let mut documents = documents::Documents::default();
    for event in &events {
        note_unread(event, &mut gaps);
        visits.apply(event);
        match event.kind.as_str() {
            "ADT" => allergies.apply(event, &mut gaps),
            "MDM" => documents.apply(event, &visits, &mut gaps),
            _ => {}
        }
    }
    let results = results::fold(&events, &visits, &mut gaps);
    let mut entries = originals::resources(&events, &visits, &results.misfiled);
    entries.extend(results.resources);
    entries.extend(documents.resources());
    entries.extend(allergies.resources());
    entries.extend(visits.resources());
    for entry in &mut entries {
        let field =
            if entry["resourceType"] == "AllergyIntolerance" { "patient" } else { "subject" };
        entry[field] = fhir::reference("Patient", &patient);
    }
    Chart { patient, resources: patients.into_iter().chain(entries).map(pruned).collect(), gaps }
}

fn note_unread(event: &Event<'_>, gaps: &mut BTreeSet<Gap>) {
    let kind = event.kind.as_str();
    if !matches!(kind, "ADT" | "ORU" | "MDM") {
        let reason = format!("messages of the type {kind} are kept as text");
        let known = UNREAD_TYPES.iter().find(|(types, _)| types.contains(&kind));
        gaps.insert(Gap { kind: known.map(|(_, kind)| *kind), fate: Fate::KeptAsText, reason });
        return;
    }
    let out_of_place = [("AL1", "AllergyIntolerance"), ("IAM", "AllergyIntolerance")];
    for (name, affected) in
        UNREAD_SEGMENTS.iter().chain(out_of_place.iter().filter(|_| kind != "ADT"))
    {
        if event.segment(name).is_some() {
            gaps.insert(Gap::new(
                affected,
                format!("{name} segments in {kind} messages are kept as text"),
            ));
        }
    }
}
