//! The messages themselves as notes: one for each visit and month, so that hiding a visit hides its messages too.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use super::event::Event;
use super::segment::Segment;
use super::visits::Visits;
use crate::fhir::{self, first, joined};
use crate::time;

/// A file in an OBX segment is an attachment of its own, and is repeated here only up to this size.
const FILE_BYTES_MAX: usize = 4096;

/// `misfiled` has the addresses of the segments that their sender has since reported as another patient's.
pub(super) fn resources(
    events: &[Event<'_>],
    visits: &Visits,
    misfiled: &BTreeSet<*const Segment>,
) -> Vec<Value> {
    let mut groups = BTreeMap::<String, Vec<&Event<'_>>>::new();
    for event in events {
        let visit = visits.reference(event);
        let key = ["Messages", &event.registration, fhir::text(&visit["reference"]), &month(event)];
        groups.entry(fhir::id(&key)).or_default().push(event);
    }
    let mut resources = Vec::new();
    for (id, events) in groups {
        let mut text = String::new();
        for event in &events {
            for segment in event.head.iter().chain(event.body) {
                text.push_str(&shown(segment, misfiled));
                text.push('\n');
            }
            text.push('\n');
        }
        let last = events[events.len() - 1];
        let title = joined(["Original HL7 v2 messages", &month(last)], ", ");
        resources.push(json!({
            "resourceType": "DocumentReference", "id": id, "status": "current", "type": {"text": title},
            "date": last.clock.instant(&last.time),
            "description": description(&events),
            "context": {"encounter": [visits.reference(last)]},
            "content": [{"attachment": fhir::plain_text("", &text)}],
        }));
    }
    resources
}

/// Only its sender knows what a Z-segment means, so it is named here and is no gap in any list of entries.
fn description(events: &[&Event<'_>]) -> String {
    const AS_SENT: &str =
        "As they were sent, including values that were corrected or withdrawn later.";
    let segments = events.iter().flat_map(|event| event.head.iter().chain(event.body));
    let local =
        BTreeSet::from_iter(segments.map(Segment::name).filter(|name| name.starts_with('Z')));
    if local.is_empty() {
        return AS_SENT.to_owned();
    }
    format!("{AS_SENT} The sender's own segments are only here: {}.", joined(local, ", "))
}

fn month(event: &Event<'_>) -> String {
    first(time::date(&event.time)).chars().take(7).collect()
}

fn shown(segment: &Segment, misfiled: &BTreeSet<*const Segment>) -> String {
    if misfiled.contains(&std::ptr::from_ref(segment)) {
        return format!(
            "{} [removed: the sender reported it as another patient's]",
            segment.name()
        );
    }
    let value = segment.field(5).raw;
    if segment.name() == "OBX" && segment.get(2) == "ED" && value.len() > FILE_BYTES_MAX {
        return segment.line.replacen(value, "[a file]", 1);
    }
    segment.line.clone()
}
