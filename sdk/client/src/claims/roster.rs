//! Brings the cover under a plan up to date with the insurer's member list.

use std::collections::BTreeSet;

use carecord_health::ids::Id;
use serde::Serialize;

use super::api::CoverPeriod;
use super::{Client, Member};
use crate::codes::Code;
use crate::error::{Failure, Outcome};

/// One row of the list.
#[derive(Clone)]
pub(crate) struct Listed {
    pub patient: Id,
    pub member_number: Option<String>,
    pub subscriber: Option<String>,
    pub from: i64,
    pub until: i64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum Step {
    Joins,
    Unchanged,
    Renumbered,
    Extended,
    Shortened,
    Leaves,
}

/// What an import does for one period of cover.
#[derive(Clone, Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct RosterChange {
    pub step: Step,
    pub patient: Id,
    pub member_number: Option<String>,
    pub from: i64,
    pub until: i64,
}

impl Listed {
    fn overlaps(&self, period: &CoverPeriod) -> bool {
        period.from <= self.until && self.from <= period.until
    }

    /// Lists often show only this year, so the first row within a stored period keeps that period's start.
    fn period(&self, rows: &[Self], stored: &[CoverPeriod]) -> CoverPeriod {
        let is_first = |old: &&CoverPeriod| {
            self.overlaps(old) && !rows.iter().any(|row| row.from < self.from && row.overlaps(old))
        };
        let from = stored.iter().filter(is_first).map(|old| old.from).fold(self.from, i64::min);
        CoverPeriod { from, until: self.until }
    }

    /// `rows` are all of this patient's, and `members` has their stored periods.
    pub(crate) fn change(&self, rows: &[Self], members: &[Member]) -> RosterChange {
        let period = |member: &Member| CoverPeriod {
            from: member.enrolment.from,
            until: member.enrolment.until,
        };
        let mut stored = Vec::from_iter(members.iter().map(period));
        stored.retain(|old| self.overlaps(old));
        let new = self.period(rows, &stored);
        let step = if stored.is_empty() {
            Step::Joins
        } else if stored.iter().any(|old| old.from < new.from || new.until < old.until) {
            Step::Shortened
        } else if stored != [new] {
            Step::Extended
        } else if self.member_number.is_some() && self.member_number.as_deref() != number(members) {
            Step::Renumbered
        } else {
            Step::Unchanged
        };
        let (patient, member_number) = (self.patient.clone(), self.member_number.clone());
        RosterChange { step, patient, member_number, from: new.from, until: new.until }
    }
}

fn number(members: &[Member]) -> Option<&str> {
    members.first().and_then(|member| member.member_number.as_deref())
}

/// The periods after an import. Those that no row touches stay.
fn merged(rows: &[Listed], stored: &[CoverPeriod]) -> Vec<CoverPeriod> {
    let untouched = stored.iter().filter(|old| !rows.iter().any(|row| row.overlaps(old)));
    let listed = rows.iter().map(|row| row.period(rows, stored));
    let mut all = Vec::from_iter(untouched.copied().chain(listed));
    all.sort_by_key(|period| period.from);
    all.dedup();
    all
}

impl Client {
    /// Carries out all rows of one patient, so that none undoes another. Repeating it finishes it.
    pub(crate) async fn apply_listed(&self, rows: &[Listed], stored: &[Member]) -> Outcome<()> {
        let Some(latest) = rows.iter().max_by_key(|row| row.from) else { return Ok(()) };
        let patient = &latest.patient;
        let given = latest.member_number.as_deref();
        // The old number may have linked this patient to somebody else.
        let is_renumbered = given.is_some() && given != number(stored);
        if is_renumbered && number(stored).is_some() {
            self.unlink(patient).await?;
        }
        let changes = Vec::from_iter(rows.iter().map(|row| row.change(rows, stored)));
        if changes.iter().any(|change| matches!(change.step, Step::Extended | Step::Shortened)) {
            self.change_periods(patient, |stored| merged(rows, stored)).await?;
        }
        for RosterChange { step, from, until, .. } in changes {
            if step == Step::Joins || (is_renumbered && until == latest.until) {
                self.enrol(patient, from, until, given).await?;
            }
        }
        match &latest.subscriber {
            Some(subscriber) => self.set_subscriber(patient, subscriber).await,
            None => Ok(()),
        }
    }

    /// A termination ends cover under all plans, which the list of one plan must not do.
    pub(crate) async fn end_cover(&self, patient: &Id, last_day: i64) -> Outcome<()> {
        let (part, there) = self.at_home_of(patient).await?;
        let mut later = there.covers(patient).await?;
        later.retain(|it| it.until > last_day);
        if later.len() > 1 || later.iter().any(|it| it.plan != part.plan.id) {
            return Err(Failure::new(
                Code::Argument,
                "the member has later cover, which would end too",
            )
            .hint("use `carecord claim terminate`, and enrol the later cover again"));
        }
        self.terminate(patient, last_day).await.map(drop)
    }

    /// Whether the list has this person under any of their pseudonyms.
    pub(crate) async fn is_among(&self, patient: &Id, listed: &BTreeSet<Id>) -> Outcome<bool> {
        if listed.contains(patient) {
            return Ok(true);
        }
        let (there, keys) = self.member_keys(patient).await?;
        Ok(Box::pin(self.linked(&there, &keys))
            .await?
            .iter()
            .any(|it| listed.contains(&it.keys.patient)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn after(stored: &[(i64, i64)], rows: &[(i64, i64)]) -> Vec<(i64, i64)> {
        let patient = Id::new("a".repeat(32)).unwrap();
        let row = |&(from, until)| Listed {
            patient: patient.clone(),
            member_number: None,
            subscriber: None,
            from,
            until,
        };
        let stored =
            Vec::from_iter(stored.iter().map(|&(from, until)| CoverPeriod { from, until }));
        merged(&Vec::from_iter(rows.iter().map(row)), &stored)
            .iter()
            .map(|period| (period.from, period.until))
            .collect()
    }

    #[test]
    fn all_rows_of_a_member_count_together() {
        assert_eq!(after(&[(1, 90)], &[(1, 20), (40, 90)]), [(1, 20), (40, 90)]);
        assert_eq!(after(&[(1, 90)], &[(40, 90), (10, 20), (10, 20)]), [(1, 20), (40, 90)]);
        assert_eq!(after(&[(1, 20), (40, 90)], &[(10, 95)]), [(1, 95)]);
        assert_eq!(after(&[(1, 20), (40, 90)], &[(5, 15)]), [(1, 15), (40, 90)]);
    }
}
