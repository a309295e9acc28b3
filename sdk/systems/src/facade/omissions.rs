//! What an answer could not include, as an OperationOutcome.

use carecord_sdk::fhir::attachment;
use serde_json::{Value, json};

use super::shelf::Reading;
use crate::chart::{Chart, Item};

/// Further issues are only counted.
const ISSUES_MAX: usize = 1_000;

pub(super) struct Omissions(Vec<Value>);

impl Omissions {
    /// The home channels that a request did not reach, and what its charts lack of these types. No types stand for all.
    pub(super) fn of<'c>(
        reading: &Reading<'_>,
        charts: impl IntoIterator<Item = &'c Chart>,
        kinds: &[&str],
    ) -> Self {
        let homes = reading.missing_homes().into_iter().map(|it| issue(&it));
        let missing = charts.into_iter().flat_map(Chart::missing).filter(|it| it.affects(kinds));
        Self(homes.chain(missing.map(|it| it.issue())).collect())
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn add(&mut self, text: &str) {
        self.0.insert(0, issue(text));
    }

    /// Reports the resources that a search could neither match nor rule out.
    pub(super) fn add_undecided(&mut self, count: usize) {
        if count > 0 {
            self.add(&format!(
                "Resources that may match are left out: {count}. Each has a date that cannot be read, has no clinical status, or refers to a resource that is not available."
            ));
        }
    }

    /// Reports the attachments of these resources that a full-text search cannot read.
    pub(super) fn add_unsearched<'c>(&mut self, searched: impl Iterator<Item = &'c Item>) {
        let attachments = searched.flat_map(|it| attachment::all(&it.value));
        let count = attachments.filter(|it| attachment::text(it).is_err()).count();
        if count > 0 {
            self.add(&format!("Attachments without readable text were not searched: {count}."));
        }
    }

    /// None if nothing is missing.
    pub(super) fn outcome(self) -> Option<Item> {
        let mut issues = self.0;
        if let Some(more) = issues.len().checked_sub(ISSUES_MAX).filter(|it| *it > 0) {
            issues.truncate(ISSUES_MAX);
            issues.push(issue(&format!("Further omissions that are not listed: {more}.")));
        }
        (!issues.is_empty()).then(|| {
            Item::made(
                json!({"resourceType": "OperationOutcome", "id": "missing", "issue": issues}),
            )
        })
    }
}

fn issue(text: &str) -> Value {
    json!({"severity": "warning", "code": "incomplete", "diagnostics": text})
}
