//! The calls whose arguments and answers are JSON.

use carecord_client::insurer::{Claim, ClaimFilter, EnrolOptions, Error, Id, Insurer};
use serde::{Deserialize, Serialize};
use serde_json::json;

#[derive(Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Call {
    List(ClaimFilter),
    Get(String),
    Waiting,
    Unpaid,
    Open(Claim),
    Propose(Claim),
    Preview(Claim),
    Decide(Claim),
    DecideAll,
    Explanation(Claim),
    Deny(Claim, String, bool),
    Pend(Claim, String),
    Release(Claim, String),
    Reopen(Claim, String),
    Void(Claim, String),
    Clear(Claim),
    Remit(Vec<Claim>, String),
    Pay(Vec<Claim>, String, Option<String>),
    Advice(Id),
    Overpayments,
    Enrol(Id, i64, i64, Option<String>, Option<Id>),
    Renew(Id, i64),
    ChangePlan(Id, Id, i64),
    Terminate(Id, i64),
    Link(Vec<Id>),
    Eligibility(Id, i64),
    Records,
    TakeWarnings,
}

impl Call {
    pub(crate) async fn of(self, insurer: &Insurer) -> Result<String, Error> {
        let (claims, payments, members) = (insurer.claims(), insurer.payments(), insurer.members());
        match self {
            Self::List(filter) => claims.list(&filter).await.map(json),
            Self::Get(id) => claims.get(&id).await.map(json),
            Self::Waiting => claims.waiting().await.map(json),
            Self::Unpaid => claims.unpaid().await.map(json),
            Self::Open(claim) => claims.open_whole(&claim).await.map(json),
            Self::Propose(claim) => claims.propose(&claim).await.map(json),
            Self::Preview(claim) => claims.preview(&claim).await.map(json),
            Self::Decide(claim) => claims.decide(&claim).await.map(json),
            Self::DecideAll => claims.decide_all().await.map(json),
            Self::Explanation(claim) => claims.explanation(&claim).await.map(json),
            Self::Deny(claim, reason, member_pays) => {
                claims.deny(&claim, &reason, member_pays).await.map(json)
            }
            Self::Pend(claim, reason) => claims.pend(&claim, &reason).await.map(json),
            Self::Release(claim, reason) => claims.release(&claim, &reason).await.map(json),
            Self::Reopen(claim, reason) => claims.reopen(&claim, &reason).await.map(json),
            Self::Void(claim, reason) => claims.void(&claim, &reason).await.map(json),
            Self::Clear(claim) => claims.clear(&claim).await.map(json),
            Self::Remit(claims, key) => {
                let paid = payments.remit(&claims, &key).await?;
                let mut answer = json!(paid);
                for (position, remittance) in paid.iter().enumerate() {
                    let plan = payments.advice(&remittance.id).await?.details.plan;
                    answer[position]["currency"] = payments.currency(&plan)?.into();
                }
                Ok(json(answer))
            }
            Self::Pay(claims, key, reference) => {
                let batch = payments.pay(&claims, &key, reference.as_deref()).await?;
                let mut answer = json!(batch);
                for (position, details) in batch.done.iter().enumerate() {
                    answer["done"][position]["remittance"]["currency"] =
                        payments.currency(&details.plan)?.into();
                }
                Ok(json(answer))
            }
            Self::Advice(id) => {
                let advice = payments.advice(&id).await?;
                let mut answer = json!(advice);
                answer["details"]["remittance"]["currency"] =
                    payments.currency(&advice.details.plan)?.into();
                Ok(json(answer))
            }
            Self::Overpayments => payments.overpayments().await.map(json),
            Self::Enrol(patient, from, until, member_number, plan) => {
                let options = EnrolOptions { member_number, plan };
                members.enrol(&patient, from, until, &options).await.map(json)
            }
            Self::Renew(patient, until) => members.renew(&patient, until).await.map(json),
            Self::ChangePlan(patient, plan, from) => {
                members.change_plan(&patient, &plan, from).await.map(json)
            }
            Self::Terminate(patient, day) => members.terminate(&patient, day).await.map(json),
            Self::Link(patients) => members.link(&patients).await.map(json),
            Self::Eligibility(patient, day) => members.eligibility(&patient, day).await.map(json),
            Self::Records => insurer.records().list().await.map(json),
            Self::TakeWarnings => Ok(json(insurer.take_warnings())),
        }
    }
}

pub(crate) fn json(answer: impl Serialize) -> String {
    serde_json::to_string(&answer).expect("answers are plain data")
}
