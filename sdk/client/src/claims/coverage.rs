//! Enrolling members, and changing their cover at all their hospitals.

mod linked;
mod main_channel;

use carecord_health::claims::Enrolment;
use carecord_health::claims::member_keys::member_secret;
use carecord_health::claims::opening::{Kind, MemberSecret, seal};
use carecord_health::error::{ABSENT, OPENING, STATE};
use carecord_health::ids::{Commitment, Id};
use carecord_sdk::Effect;
use carecord_sdk::health::Call;
use carecord_sdk::health::calls::claims as calls;
use serde::Serialize;

use super::api::{AccountUpdate, CoverAction, CoverChange, CoverResult, MemberAccount, MemberKeys};
use super::keys::WithKeys;
use super::plan_file::Membership;
use super::{Client, Part, is_refused, random_id};
use crate::acting::Acting;
use crate::codes::Code;
use crate::error::{Failure, Outcome};

/// A member's cover after a change.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct CoverChanged {
    /// The enrolment that was made or changed.
    pub enrolment: Enrolment,
    /// The plan that the member has left, if this was a plan change.
    pub previous_plan: Option<Id>,
    /// The person's other pseudonyms, whose cover was changed too.
    pub linked: Vec<Id>,
}

#[derive(Clone, Copy)]
struct Change {
    action: CoverAction,
    from: Option<i64>,
    until: Option<i64>,
}

/// All of these are for the first plan. Repeating one finishes it, or changes nothing.
impl Client {
    /// Adds a period of cover, and refuses an overlap. Pseudonyms with the same member number are linked.
    pub async fn enrol(
        &self,
        patient: &Id,
        from: i64,
        until: i64,
        member_number: Option<&str>,
    ) -> Outcome<CoverChanged> {
        let change = Change { action: CoverAction::Enrol, from: Some(from), until: Some(until) };
        Box::pin(self.change_cover(patient, change, member_number)).await
    }

    /// Covers a period: extends cover under this plan, and replaces cover under another.
    pub async fn enrol_or_extend(
        &self,
        patient: &Id,
        from: i64,
        until: i64,
        member_number: Option<&str>,
    ) -> Outcome<CoverChanged> {
        let change = Change { action: CoverAction::Extend, from: Some(from), until: Some(until) };
        let extend = || Box::pin(self.change_cover(patient, change, member_number));
        match extend().await {
            Err(failure) if is_refused(&failure, STATE, "/change/parent") => {
                let previous_plan = self.end_main_cover(patient, from.saturating_sub(1)).await?;
                Ok(CoverChanged { previous_plan, ..extend().await? })
            }
            changed => changed,
        }
    }

    /// Extends the latest cover to `until`.
    pub async fn renew(&self, patient: &Id, until: i64) -> Outcome<CoverChanged> {
        let change = Change { action: CoverAction::Renew, from: None, until: Some(until) };
        Box::pin(self.change_cover(patient, change, None)).await
    }

    /// Extends the cover under this plan that touches a period, until it includes that period.
    pub async fn widen(&self, patient: &Id, from: i64, until: i64) -> Outcome<CoverChanged> {
        let change = Change { action: CoverAction::Renew, from: Some(from), until: Some(until) };
        Box::pin(self.change_cover(patient, change, None)).await
    }

    /// Moves a member to this plan. By default the cover keeps its last day.
    pub async fn change_plan(
        &self,
        patient: &Id,
        from: i64,
        until: Option<i64>,
    ) -> Outcome<CoverChanged> {
        let change = Change { action: CoverAction::ChangePlan, from: Some(from), until };
        Box::pin(self.change_cover(patient, change, None)).await
    }

    /// Ends all cover after `last_day`, and returns the pseudonyms whose cover has ended.
    pub async fn terminate(&self, patient: &Id, last_day: i64) -> Outcome<Vec<Id>> {
        let (_, there) = self.at_home_of(patient).await?;
        if there.is_in_circle()
            && self.end_main_cover(patient, last_day).await?.is_some()
            && there.covers(patient).await?.is_empty()
        {
            return Ok(vec![patient.clone()]);
        }
        let changed = Box::pin(self.change_cover(patient, Change::ending(last_day), None)).await?;
        Ok([vec![patient.clone()], changed.linked].concat())
    }

    async fn change_cover(
        &self,
        patient: &Id,
        change: Change,
        number: Option<&str>,
    ) -> Outcome<CoverChanged> {
        let (part, there) = self.at_home_of(patient).await?;
        let enrols = matches!(change.action, CoverAction::Enrol | CoverAction::Extend);
        if enrols {
            Box::pin(there.enter(patient)).await?;
        }
        let plans = [vec![part], self.plans_of(&there, patient).await?].concat();
        let keys = self.keys_under(&there, patient, &plans)?;
        let update = self.numbering(&there, part, &keys, number).await.map_err(with_hint)?;
        let result = self
            .set_cover(&there, part, &keys, change, update.as_ref())
            .await
            .map_err(with_hint)?;
        let mut changed = CoverChanged {
            enrolment: result.enrolment,
            previous_plan: result.previous_plan,
            linked: Vec::new(),
        };
        // Later runs may not have the file of the plan that the member leaves.
        if (changed.previous_plan.is_some() || change.action == CoverAction::Terminate)
            && let Err(failure) = self.adopt(&there, patient).await
        {
            self.warn(format!(
                "the member's older claims are not converted yet: {}",
                failure.cause()
            ));
        }
        if change.action != CoverAction::Enrol {
            let linked = Box::pin(self.change_linked(&there, &keys, change)).await;
            changed.linked = linked.map_err(|it| it.after(Effect::Partial).hint("the cover has not changed at all of the member's hospitals. Remove the cause and repeat the change"))?;
        }
        if enrols && there.is_in_circle() {
            self.link_main_account(&there, &keys).await;
        }
        // Relatives who join the new plan later must find this account under its key.
        if changed.previous_plan.is_some()
            && let Some(family) = there.query(calls::family(patient).keys(&keys)).await?
        {
            Box::pin(self.set_subscriber(patient, &family.subscriber)).await?;
        }
        if number.is_some() {
            self.share_usage(&there, &keys).await;
        }
        Ok(changed)
    }

    /// The member number with its groups under this plan. Without a new number, the account keeps its own.
    async fn numbering(
        &self,
        there: &Acting,
        part: &Part,
        keys: &MemberKeys,
        given: Option<&str>,
    ) -> Outcome<Option<AccountUpdate>> {
        let number = match given.map(str::trim) {
            Some(number) => Some(number.to_owned()),
            None => match there.query(calls::account(&keys.patient).keys(keys)).await {
                Err(failure) if failure.is(ABSENT) => None,
                account => account?.member_number,
            },
        };
        let Some(number) = number else { return Ok(None) };
        let groups = self.group_keys(part, &number)?;
        if given.is_some() {
            let holders = there.query(calls::usage().transient_json("groups", &groups)).await?;
            self.refuse_shared_number(&keys.patient, &holders).await?;
        }
        Ok(Some(AccountUpdate {
            member_number: Some(number),
            groups: Some(groups),
            elsewhere: None,
        }))
    }

    /// Two patients of one hospital are two people, such as a family with one policy number.
    async fn refuse_shared_number(&self, patient: &Id, holders: &[MemberAccount]) -> Outcome<()> {
        if holders.iter().any(|it| it.patient == *patient) {
            return Ok(());
        }
        for MemberAccount { patient: other, .. } in holders {
            if self.home_of(other).await? == self.home_of(patient).await? {
                let cause = format!("patient {other} of the same hospital has this member number");
                return Err(Failure::new(Code::Argument, cause).hint("give each person their own number. If both are one person, enrol without a number and run `carecord claim link`"));
            }
        }
        Ok(())
    }

    async fn set_cover(
        &self,
        there: &Acting,
        part: &Part,
        keys: &MemberKeys,
        change: Change,
        update: Option<&AccountUpdate>,
    ) -> Outcome<CoverResult> {
        let patient = &keys.patient;
        let secret = member_secret(&part.tag_key, &there.channel, patient);
        let public = change.call(&part.plan.id, patient, commitment(&secret))?;
        let private = update
            .iter()
            .fold(public.clone().keys(keys), |it, update| it.transient_json("account", update));
        let result = match change.action {
            CoverAction::Terminate => there.send(public).await?,
            _ => match self.send_about(there, patient, private).await {
                Err(failure) if failure.code() == Code::Witness.text() && update.is_none() => {
                    self.set_cover_without_keys(there, keys, public, failure).await?
                }
                result => result?,
            },
        };
        if result.review {
            self.warn_of_claims(part);
        }
        self.note_in_plan_file(part, &result.enrolment, secret)?;
        Ok(result)
    }

    pub(super) fn warn_of_claims(&self, part: &Part) {
        let step = match part.external {
            true => "Reopen those that your own system must decide again",
            false => "The next `carecord claim adjudicate` decides any affected claims again",
        };
        self.warn(format!("claims may already exist for the changed days. {step}"));
    }

    /// Outside a circle, cover can be set without an extra endorser, unless the plan's key must be added to an account.
    async fn set_cover_without_keys(
        &self,
        there: &Acting,
        keys: &MemberKeys,
        call: Call<CoverResult>,
        lacks_witness: Failure,
    ) -> Outcome<CoverResult> {
        let mut of_plan = keys.clone();
        of_plan.keys.truncate(1);
        match there.query(calls::account(&keys.patient).keys(&of_plan)).await {
            Err(failure) if failure.is(OPENING) => Err(lacks_witness),
            _ => there.send(call).await,
        }
    }

    fn note_in_plan_file(
        &self,
        part: &Part,
        enrolment: &Enrolment,
        derived: MemberSecret,
    ) -> Outcome<()> {
        let stored = part.members.get(&enrolment.member).map(|it| it.secret.clone());
        let secret =
            stored.into_iter().chain([derived]).find(|it| commitment(it) == enrolment.secret);
        if let Some(secret) = secret
            && let Err(failure) =
                self.plan()?.add_member(Membership { enrolment: enrolment.clone(), secret })
        {
            self.warn(format!(
                "the plan file is not updated, which only earlier versions need: {}",
                failure.placed_cause()
            ));
        }
        Ok(())
    }
}

impl Change {
    fn ending(last_day: i64) -> Self {
        Self { action: CoverAction::Terminate, from: None, until: Some(last_day) }
    }

    fn call(self, plan: &Id, patient: &Id, secret: Commitment) -> Outcome<Call<CoverResult>> {
        let Self { action, from, until } = self;
        let (id, plan, patient) = (random_id()?, plan.clone(), patient.clone());
        Ok(calls::set_cover(&CoverChange { action, id, plan, patient, secret, from, until }))
    }
}

pub(super) fn commitment(secret: &MemberSecret) -> Commitment {
    seal(Kind::Member, secret).expect("a secret is JSON").1
}

fn with_hint(failure: Failure) -> Failure {
    let hint = match failure.pointer() {
        Some("/keys") if failure.is(OPENING) => {
            "give the file of the member's earlier plan with --previous-plan"
        }
        Some("/change/from") if failure.is(STATE) => {
            "`carecord claim members` shows the cover. Change it with `claim renew`, `claim change-plan` or `claim terminate`"
        }
        Some("/change/parent") => {
            "run `carecord claim terminate`, and then `carecord claim enroll`"
        }
        Some("/change/patient") if failure.is(ABSENT) => {
            "`carecord claim members` shows the cover, and `carecord claim enroll` starts one"
        }
        _ => return failure,
    };
    failure.hint(hint)
}
