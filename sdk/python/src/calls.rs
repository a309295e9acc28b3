//! The calls whose arguments and answers are JSON.

use carecord_client::insurer::{Claim, ClaimFilter, Error, Insurer};
use serde::{Deserialize, Serialize};

#[derive(Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Call {
    List(ClaimFilter),
    Get(String),
    Waiting,
    Unpaid,
    Open(Claim),
    Propose(Claim),
    Decide(Claim),
    Clear(Claim),
    Remit(Vec<Claim>, String),
    Records,
}

impl Call {
    pub(crate) async fn of(self, insurer: &Insurer) -> Result<String, Error> {
        let claims = insurer.claims();
        match self {
            Self::List(filter) => claims.list(&filter).await.map(json),
            Self::Get(id) => claims.get(&id).await.map(json),
            Self::Waiting => claims.waiting().await.map(json),
            Self::Unpaid => claims.unpaid().await.map(json),
            Self::Open(claim) => claims.open(&claim).await.map(json),
            Self::Propose(claim) => claims.propose(&claim).await.map(json),
            Self::Decide(claim) => claims.decide(&claim).await.map(json),
            Self::Clear(claim) => claims.clear(&claim).await.map(json),
            Self::Remit(claims, key) => insurer.payments().remit(&claims, &key).await.map(json),
            Self::Records => insurer.records().list().await.map(json),
        }
    }
}

pub(crate) fn json(answer: impl Serialize) -> String {
    serde_json::to_string(&answer).expect("answers are plain data")
}
