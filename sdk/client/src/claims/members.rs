//! Who is covered, and with which benefits.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use carecord_health::claims::Enrolment;
use carecord_health::claims::terms::tag;
use carecord_health::error::{ABSENT, OPENING};
use carecord_health::ids::Id;
use carecord_health::vocabulary::Role;
use carecord_sdk::NO_SUCH_FUNCTION;
use carecord_sdk::health::calls::claims as calls;
use serde::Serialize;

use super::api::{Benefits, DeskBenefits, MemberKey};
use super::keys::{MEMBERS_MAX, WithKeys};
use super::{Client, Part};
use crate::acting::Acting;
use crate::error::{Failure, Missing, Outcome};

/// One period of a member's cover.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Member {
    /// The period.
    #[serde(flatten)]
    pub enrolment: Enrolment,
    /// The insurer's number for the member.
    pub member_number: Option<String>,
}

impl Client {
    /// All periods of cover under the client's plans, for a clerk.
    pub async fn members(&self) -> Outcome<Vec<Member>> {
        let mut members = Vec::new();
        for part in self.parts() {
            let there = self.on(self.channel_of(part)).await?;
            let all =
                there.query_all(|after, limit| calls::members(&part.plan.id, after, limit)).await?;
            for some in all.chunks(MEMBERS_MAX) {
                let patients = BTreeSet::from_iter(some.iter().map(|it| &it.member));
                let keys = patients.iter().map(|it| self.keys_under(&there, it, &[part]));
                let call = calls::usage()
                    .transient_json("keys", &keys.collect::<Outcome<Vec<_>>>()?)
                    .transient_json("groups", &Vec::<MemberKey>::new());
                let accounts = there.query(call).await?.into_iter();
                let numbers =
                    BTreeMap::from_iter(accounts.map(|it| (it.patient, it.member_number)));
                members.extend(some.iter().map(|it| Member {
                    enrolment: it.clone(),
                    member_number: numbers.get(&it.member).cloned().flatten(),
                }));
            }
        }
        Ok(members)
    }

    /// The benefits of each cover on a day. If there is no cover, one entry says so.
    pub async fn eligibility(&self, patient: &Id, day: i64) -> Outcome<Vec<Benefits>> {
        let mut all = Vec::new();
        for there in self.channels().await? {
            match Box::pin(self.benefits(&there, patient, day)).await {
                Err(failure) if failure.is(ABSENT) => {}
                benefits => all.extend(benefits?),
            }
        }
        match all.iter().any(|it| it.covered) {
            true => all.retain(|it| it.covered),
            false => all.truncate(1),
        }
        if all.is_empty() { Err(not_a_member(patient)) } else { Ok(all) }
    }

    async fn benefits(
        &self,
        there: &Arc<Acting>,
        patient: &Id,
        day: i64,
    ) -> Outcome<Vec<Benefits>> {
        let (call, plans) = (calls::benefits(patient, day), self.plans_of(there, patient).await?);
        if self.has_role(Role::Insurer) && !plans.is_empty() {
            // If this fails, the answer says that it is incomplete.
            let _ = self.adopt(there, patient).await;
            self.share_usage(there, &self.keys_under(there, patient, &plans)?).await;
        }
        let public = there.query(call.clone()).await?;
        if public.iter().all(|it| !it.covered) {
            return Ok(public);
        }
        match there.query(call.keys(&self.find_keys(there, patient).await?)).await {
            Err(failure) if failure.is(OPENING) => Ok(public),
            benefits => benefits,
        }
    }

    /// What the member pays under one of [`Self::eligibility`], for one service or for each kind. `None` on a peer of 0.4.0.
    pub async fn desk_benefits(
        &self,
        cover: &Enrolment,
        day: i64,
        service: Option<&str>,
    ) -> Outcome<Option<DeskBenefits>> {
        let Some((there, _)) = self.locate(calls::plan_details(&cover.plan)).await? else {
            return Ok(None);
        };
        let keys = self.find_keys(&there, &cover.member).await?;
        let mut call = calls::desk_benefits(&cover.plan, &cover.member, day).keys(&keys);
        if let Ok(part) = self.part(&cover.plan) {
            call = call.transient("schedule", part.schedule.clone());
            if let Some(service) = service {
                let tariff = self.for_plan(&cover.plan)?.plan()?.tariff()?;
                let codes = tariff.service_codes(service);
                let tags = Vec::from_iter(codes.iter().map(|code| tag(&part.tag_key, code)));
                call = call.transient_json("service", &tags);
            }
        }
        match there.query(call).await {
            Err(failure) if failure.code() == NO_SUCH_FUNCTION => Ok(None),
            benefits => benefits.map(Some),
        }
    }

    /// The last day on which one of these patients is covered, for a clerk.
    pub async fn last_covered_day(&self, patients: &[Id]) -> Outcome<Option<i64>> {
        let mut last = None;
        for there in self.all_channels().await? {
            for patient in patients {
                last = last.max(there.covers(patient).await?.iter().map(|it| it.until).max());
            }
        }
        Ok(last)
    }

    /// The same client, with the member's latest plan as its first.
    pub async fn for_member(&self, patient: &Id) -> Outcome<Self> {
        let mut covers = Vec::new();
        for there in self.channels().await? {
            covers.extend(there.covers(patient).await?);
        }
        self.for_plan(
            &covers.iter().max_by_key(|it| it.until).ok_or_else(|| not_a_member(patient))?.plan,
        )
    }

    /// Those of the client's plans under which a member has or had cover on a channel.
    pub(super) async fn plans_of(&self, there: &Acting, patient: &Id) -> Outcome<Vec<&Part>> {
        let covers = there.covers(patient).await?;
        Ok(self.parts().filter(|part| covers.iter().any(|it| it.plan == part.plan.id)).collect())
    }

    pub(super) async fn require_cover(&self, there: &Acting, patient: &Id) -> Outcome<Enrolment> {
        let covers = there.covers(patient).await?;
        covers.into_iter().rfind(|it| self.lists(&it.plan)).ok_or_else(|| not_a_member(patient))
    }
}

impl Acting {
    /// A patient's periods of cover, by first day. Empty if the channel does not know the patient.
    pub(super) async fn covers(&self, patient: &Id) -> Outcome<Vec<Enrolment>> {
        match self.query(calls::coverage(patient)).await {
            Err(failure) if failure.is(ABSENT) => Ok(Vec::new()),
            covers => covers,
        }
    }
}

pub(super) fn not_a_member(patient: &Id) -> Failure {
    Failure::missing(Missing::Enrolment, format!("patient {patient} is not a member of the plan"))
        .hint("the insurer enrols members with `carecord claim enroll`")
}
