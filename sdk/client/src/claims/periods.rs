//! A member as the insurer names them: by member number, with all their periods of cover.

use carecord_health::claims::member_keys::member_secret;
use carecord_health::ids::Id;
use carecord_sdk::health::calls::claims as calls;

use super::accounts::Linked;
use super::api::{CoverPeriod, CoverPeriods};
use super::coverage::commitment;
use super::{Client, Part, random_id};
use crate::acting::Acting;
use crate::codes::Code;
use crate::error::{Failure, Outcome};

impl Client {
    /// The patients who have this member number under the first plan: one at each of the member's hospitals.
    pub async fn patients_numbered(&self, number: &str) -> Outcome<Vec<Id>> {
        let mut patients = Vec::new();
        for part in self.plan()?.parts() {
            let groups = self.group_keys(part, number.trim())?;
            let there = self.on(self.channel_of(part)).await?;
            let accounts = there.query(calls::usage().transient_json("groups", &groups)).await?;
            patients.extend(accounts.into_iter().map(|account| account.patient));
        }
        Ok(patients)
    }

    /// The insurer's number for a member of a plan, if it has given one.
    pub async fn member_number(&self, plan: &Id, patient: &Id) -> Outcome<Option<String>> {
        let part = self.part(plan)?;
        let there = self.on(self.channel_of(part)).await?;
        let keys = [self.keys_under(&there, patient, &[part])?];
        let call = calls::usage().transient_json("keys", &keys).transient("groups", "[]");
        Ok(there.query(call).await?.pop().and_then(|account| account.member_number))
    }

    /// A member's periods of cover under the first plan, in order.
    pub async fn periods(&self, patient: &Id) -> Outcome<Vec<CoverPeriod>> {
        let (part, there) = self.at_home_of(patient).await?;
        periods_under(&there, part, patient).await
    }

    /// Whether the first plan has the patient's hospital.
    pub async fn is_offered_to(&self, patient: &Id) -> Outcome<bool> {
        Ok(self.plan()?.part_for(&self.home_of(patient).await?).is_ok())
    }

    /// Makes these the member's only periods under the first plan, in one transaction at each of their hospitals.
    pub async fn set_periods(
        &self,
        patient: &Id,
        periods: &[CoverPeriod],
        member_number: Option<&str>,
    ) -> Outcome<()> {
        let mut periods = periods.to_vec();
        periods.sort_by_key(|period| period.from);
        check_periods(&periods)?;
        Box::pin(self.join(patient, &periods, member_number)).await?;
        self.change_periods(patient, |_| periods.clone()).await
    }

    /// Replaces the periods at each of the member's hospitals with what `changed` makes of them.
    pub async fn change_periods(
        &self,
        patient: &Id,
        changed: impl Fn(&[CoverPeriod]) -> Vec<CoverPeriod>,
    ) -> Outcome<()> {
        for (part, Linked { there, keys, .. }) in self.accounts_under_plan(patient).await? {
            let patient = keys.patient;
            let stored = periods_under(&there, part, &patient).await?;
            let periods = changed(&stored);
            if periods == stored {
                continue;
            }
            let secret = commitment(&member_secret(&part.tag_key, &there.channel, &patient));
            let plan = part.plan.id.clone();
            let cover = CoverPeriods { id: random_id()?, plan, patient, secret, periods };
            if there.send(calls::set_periods(&cover)).await? {
                self.warn_of_claims(part);
            }
        }
        Ok(())
    }

    /// Enrols a new member, or one whose number has changed, for a period that they will keep.
    async fn join(
        &self,
        patient: &Id,
        periods: &[CoverPeriod],
        number: Option<&str>,
    ) -> Outcome<()> {
        let Some(last) = periods.last() else { return Ok(()) };
        if !self.periods(patient).await?.is_empty() {
            let (part, _) = self.at_home_of(patient).await?;
            let stored = self.member_number(&part.plan.id, patient).await?;
            if number.is_none_or(|number| stored.as_deref() == Some(number.trim())) {
                return Ok(());
            }
            // The old number may have linked this patient to somebody else.
            if stored.is_some() {
                self.unlink(patient).await?;
            }
        }
        self.enrol_or_extend(patient, last.from, last.until, number).await.map(drop)
    }

    /// A person's accounts at the hospitals of the first plan.
    pub(super) async fn accounts_under_plan(&self, patient: &Id) -> Outcome<Vec<(&Part, Linked)>> {
        let (there, keys) = self.member_keys(patient).await?;
        let mut all = Vec::new();
        for account in Box::pin(self.linked(&there, &keys)).await? {
            let is_there = |part: &&Part| self.channel_of(part) == account.there.channel;
            all.extend(self.plan()?.parts().find(is_there).map(|part| (part, account)));
        }
        Ok(all)
    }
}

/// Refuses periods that overlap or are not in order.
pub fn check_periods(periods: &[CoverPeriod]) -> Outcome<()> {
    let is_in_order = periods.iter().all(|period| period.from <= period.until)
        && periods.is_sorted_by(|one, next| one.until < next.from);
    if is_in_order {
        return Ok(());
    }
    let cause = "two periods of cover overlap, or one ends before it begins";
    Err(Failure::new(Code::Argument, cause).hint("give each period once"))
}

async fn periods_under(there: &Acting, part: &Part, patient: &Id) -> Outcome<Vec<CoverPeriod>> {
    let mut covers = there.covers(patient).await?;
    covers.retain(|cover| cover.plan == part.plan.id);
    covers.sort_by_key(|cover| cover.from);
    Ok(covers.iter().map(|cover| CoverPeriod { from: cover.from, until: cover.until }).collect())
}
