//! Entries that may be worth a look side by side. A comparison quotes its sources, and concludes nothing.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;

use super::alert::{self, Alert};
use super::course;
use super::entry::{Entry, Source};
use super::reactions::stop_reason;
use super::text::joined;
use super::topic::Topic;
use super::when::{day, day_of};
use crate::chart::Item;
use crate::tables::QUOTED_MAX;

#[derive(Serialize)]
pub(super) struct Comparison<'a> {
    pub(super) rows: [String; 2],
    #[serde(rename = "resources", serialize_with = "alert::names")]
    pub(super) implicated: Vec<&'a Item>,
}

impl<'a> Comparison<'a> {
    pub(super) fn of(one: &[&Entry<'a>], other: &[&Entry<'a>]) -> Self {
        let implicated = one.iter().chain(other).flat_map(|entry| entry.items()).collect();
        Self { rows: [quoted(one), quoted(other)], implicated }
    }

    /// The first against the others.
    pub(super) fn among(entries: &[&Entry<'a>]) -> Self {
        let (first, others) = entries.split_at(entries.len().min(1));
        Self::of(first, others)
    }

    /// Each once and in order, and none that has only entries of alerts.
    pub(super) fn beside(all: Vec<Self>, alerts: &[Alert<'_>]) -> Vec<Self> {
        let alerted = alerts.iter().flat_map(|alert| &alert.implicated);
        let alerted = BTreeSet::from_iter(alerted.map(|item| std::ptr::from_ref(*item)));
        let mut once = BTreeMap::new();
        for comparison in all {
            if comparison
                .implicated
                .iter()
                .any(|item| !alerted.contains(&std::ptr::from_ref(*item)))
            {
                once.insert(comparison.rows.join("\n"), comparison);
            }
        }
        once.into_values().collect()
    }
}

pub(super) fn quoted(entries: &[&Entry<'_>]) -> String {
    let mut rows = Vec::from_iter(entries.iter().take(QUOTED_MAX).map(|entry| row(entry)));
    if entries.len() > rows.len() {
        rows.push(format!("further entries: {}", entries.len() - rows.len()));
    }
    rows.join("; ")
}

/// `Warfarin: stopped, Bleeding at HospitalAMSP (entry dated 2026-05-01)`.
fn row(entry: &Entry<'_>) -> String {
    let status = if entry.status.text.is_empty() { "listed" } else { &entry.status.text };
    let mut said = vec![values(entry), status.to_owned()];
    let risk = entry.detail("criticality");
    if !risk.is_empty() {
        said.push(format!("criticality {risk}"));
    }
    said.extend(entry.reactions.iter().cloned());
    if entry.status.may_apply() {
        said.extend(entry.dose.iter().cloned());
    }
    said.push(if entry.topic == Topic::Allergy {
        entry.detail("note")
    } else {
        stop_reason(entry)
    });
    let label = format!("{}:", entry.name);
    joined([label, joined(said, ", "), Source::whence(&entry.sources), dates(entry)], " ")
}

pub(super) fn values(entry: &Entry<'_>) -> String {
    let parts = entry.components.iter().map(|component| component.measurement.value.clone());
    joined([entry.measurement.value.clone()].into_iter().chain(parts), " / ")
}

/// FHIR does not say when an order was stopped, so this is the entry's own date.
fn dates(entry: &Entry<'_>) -> String {
    let date = day(entry.best_date());
    if date.is_empty() {
        return String::new();
    }
    match course::end(entry).filter(|_| entry.topic == Topic::Medication) {
        Some(end) => format!("(entry dated {date}, end date {})", day_of(end)),
        None => format!("(entry dated {date})"),
    }
}
