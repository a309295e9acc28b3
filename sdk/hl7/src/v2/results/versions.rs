//! Which version of a result counts, whatever the order in which corrections, deletions and repeats arrive.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::observation::Version;
use super::report::Report;
use crate::Gap;
use crate::fhir::{add_note, pruned};
use crate::v2::segment::Segment;

/// Most results with one test and sub-id that a new one is compared with.
const COMPARED_MAX: usize = 64;
/// A longer value that was replaced is not quoted. It stays among the originals.
const QUOTED_BYTES_MAX: usize = 200;
const VALUE_FIELDS: [&str; 5] =
    ["valueQuantity", "valueString", "valueCodeableConcept", "interpretation", "referenceRange"];

/// One result, with its history.
pub(super) struct Slot<'a> {
    pub(super) id: String,
    /// The version that counts, and its report.
    pub(super) version: &'a Version<'a>,
    report: &'a Report<'a>,
    /// Those that counted before it, the oldest first.
    earlier: Vec<(&'a Version<'a>, &'a Report<'a>)>,
    /// Those that arrived too late to count.
    ignored: Vec<&'a Version<'a>>,
}

/// Applies the versions that one report has of one test and sub-id.
pub(super) fn apply<'a>(
    slots: &mut Vec<Slot<'a>>,
    group: &[&'a Version<'a>],
    report: &'a Report<'a>,
    id: impl Fn(usize) -> String,
    gaps: &mut BTreeSet<Gap>,
) {
    let compared = slots.len().saturating_sub(COMPARED_MAX)..slots.len();
    let mut taken = BTreeSet::new();
    for version in group {
        let free = Vec::from_iter(compared.clone().filter(|at| !taken.contains(at)));
        let at_time =
            Vec::from_iter(free.iter().copied().filter(|at| slots[*at].has_time_of(version)));
        let is_version = |at: &usize| {
            version.revises()
                || version.stage() < 2
                || slots[*at].version.stage() < 2
                || slots[*at].is_repeated_by(version, report)
        };
        let candidates = if at_time.is_empty() {
            free.into_iter().filter(is_version).collect()
        } else {
            at_time
        };
        let same_value = candidates.iter().copied().find(|at| slots[*at].has_had(version));
        let found = match candidates[..] {
            [only] => Some(only),
            // A report that repeats all results has them in the same order.
            [first, ..] if group.len() >= compared.len() => Some(first),
            _ => same_value,
        };
        if let Some(at) = found {
            taken.insert(at);
            slots[at].offer(version, report);
            continue;
        }
        if !candidates.is_empty() && version.revises() {
            gaps.insert(Gap::new(
                "Observation",
                "a correction does not say which of several results it is for",
            ));
        }
        slots.push(Slot {
            id: id(slots.len()),
            version,
            report,
            earlier: Vec::new(),
            ignored: Vec::new(),
        });
    }
}

impl<'a> Slot<'a> {
    /// The addresses of all its OBX and NTE segments.
    pub(super) fn segments(&self) -> impl Iterator<Item = *const Segment> {
        let segments =
            self.versions().flat_map(|version| version.segments.iter().chain(&version.comments));
        segments.map(|segment| std::ptr::from_ref(*segment))
    }

    pub(super) fn resource(&self, is_order_cancelled: bool, gaps: &mut BTreeSet<Gap>) -> Value {
        let own = self.version;
        let mut with_values =
            self.earlier.iter().rev().filter(|(version, _)| !version.said().is_empty());
        // The status U makes a result final without repeating it, and a deletion need not repeat it either.
        let keeps_value = own.said().is_empty() && (own.status == "U" || own.is_withdrawn());
        let kept = if keeps_value { with_values.next().copied() } else { None };
        let (shown, report) = kept.unwrap_or((own, self.report));
        let mut observation = shown.resource(report, gaps);
        let is_cancelled = is_order_cancelled && !own.is_withdrawn();
        observation["id"] = self.id.as_str().into();
        observation["status"] = if is_cancelled { "cancelled" } else { own.fhir_status() }.into();
        if kept.is_some() {
            add_note(&mut observation, &own.comment());
        }
        if own.status == "W" || observation["status"] == "cancelled" {
            for field in VALUE_FIELDS {
                observation[field] = Value::Null;
            }
        }
        if own.status == "W" {
            observation["note"] =
                json!([{"text": "The sender has reported this result as another patient's."}]);
        } else if observation["status"] == "cancelled" && !shown.said().is_empty() {
            add_note(&mut observation, &format!("Sent with the value: {}", shown.said()));
        } else if let Some((replaced, _)) =
            with_values.find(|(version, _)| version.said() != shown.said())
        {
            let said = Some(replaced.said()).filter(|said| said.len() <= QUOTED_BYTES_MAX);
            let said = said.map(|said| format!(": {said}")).unwrap_or_default();
            add_note(
                &mut observation,
                &format!("Replaces an earlier version ({}){said}", replaced.fhir_status()),
            );
        }
        pruned(observation)
    }

    fn offer(&mut self, version: &'a Version<'a>, report: &'a Report<'a>) {
        let is_sent_later = report.event.rank > self.report.event.rank;
        let is_new_final = version.stage() >= 2 && is_sent_later && !self.has_had(version);
        let counts = version.stage() >= self.version.stage()
            || (version.stage() > 0 && report.is_issued_after(self.report))
            || is_new_final;
        if counts {
            self.earlier.push((self.version, self.report));
            self.version = version;
            self.report = report;
        } else {
            self.ignored.push(version);
        }
    }

    fn versions(&self) -> impl Iterator<Item = &'a Version<'a>> {
        let earlier = self.earlier.iter().rev().map(|(version, _)| *version);
        [self.version].into_iter().chain(earlier).chain(self.ignored.iter().copied())
    }

    fn has_time_of(&self, version: &Version<'_>) -> bool {
        self.versions().take(COMPARED_MAX).any(|known| known.time == version.time)
    }

    fn has_had(&self, version: &Version<'_>) -> bool {
        let said = version.said();
        self.versions().take(COMPARED_MAX).any(|known| known.said() == said)
    }

    /// Some laboratories put the time of each transmission into OBX-14.
    fn is_repeated_by(&self, version: &Version<'_>, report: &Report<'_>) -> bool {
        report.sampled.is_some() && report.sampled == self.report.sampled && self.has_had(version)
    }
}
