//! Claims: listed, opened, decided.

use std::collections::BTreeMap;
use std::time::Instant;

use carecord_health::claims::outcome::Line;
use carecord_health::error::ABSENT;
use carecord_sdk::fhir::claim::ServiceLine;
use carecord_sdk::health::claims::WholeClaim;
use serde::Serialize;
use serde_json::Value;

use super::{Batch, Claim, ClaimExplanation, ClaimFilter, Decision, Error, Id, Insurer};
use crate::claims::api::ClaimQueue;
use crate::claims::{Client, Located, pended, queue};
use crate::codes::Code;
use crate::error::{Failure, Outcome};

/// See [`Insurer::claims`].
pub struct Claims<'a>(pub(super) &'a Insurer);

/// What was done, and for how much.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Bill {
    /// The first day of service, days since 1970.
    pub from: i64,
    /// The last one.
    pub until: i64,
    /// The services.
    pub lines: Vec<BillLine>,
}

/// A service; one without units is another code of the service before it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct BillLine {
    /// As `system|code`.
    pub code: String,
    /// In minor units.
    pub charge: u64,
    /// How often it was given.
    pub units: u32,
}

/// All that a hospital has sent with a claim.
#[derive(Clone, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct WholeBill {
    /// The codes and charges, which are checked against the ledger.
    #[serde(flatten)]
    pub bill: Bill,
    /// The services with their dates, modifiers and diagnoses.
    pub services: Vec<ServiceLine>,
    /// Absent if the hospital's client is older than 0.5.0.
    pub as_sent: Option<SentClaim>,
}

/// A claim in the hospital's own form.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct SentClaim {
    /// `fhir` for a Claim resource, or `bill` for a bill of the JavaScript SDK.
    pub format: String,
    /// The claim.
    pub claim: Value,
    /// The providers, places and coverages that it refers to, by reference.
    pub referenced: BTreeMap<String, Value>,
}

impl Claims<'_> {
    /// Those that a filter takes, the oldest first.
    pub async fn list(&self, filter: &ClaimFilter) -> Result<Vec<Claim>, Error> {
        let mut all = Vec::new();
        for there in self.0.patiently(|| self.0.client.channels()).await? {
            all.extend(
                self.0.patiently(|| there.ask(async |it| it.claims_where(filter).await)).await?,
            );
        }
        all.retain(|claim| self.0.client.lists(&claim.plan));
        all.sort_by_key(|claim| claim.submitted);
        Ok(all)
    }

    /// The one that an event names; none if it is on another plan.
    pub async fn get(&self, id: &str) -> Result<Option<Claim>, Error> {
        let id = Id::new(id).ok_or_else(|| {
            Failure::new(Code::Argument, "a claim's id has 32 hexadecimal digits")
        })?;
        match self.0.patiently(|| self.0.client.get(&id)).await {
            Err(error) if error.code == ABSENT.id => Ok(None),
            found => Ok(Some(found?.entry.claim).filter(|it| self.0.client.lists(&it.plan))),
        }
    }

    /// The claims to decide, in the order of receipt. It first reopens claims whose coverage has changed.
    pub async fn waiting(&self) -> Result<Vec<Claim>, Error> {
        self.0.patiently(|| self.0.client.waiting()).await.map(headers)
    }

    /// The decided claims that are not settled, including overpaid ones. One with flags is paid once it is cleared.
    pub async fn unpaid(&self) -> Result<Vec<Claim>, Error> {
        let query = queue(ClaimQueue::Unsettled);
        self.0.patiently(|| self.0.client.list(&query)).await.map(headers)
    }

    /// Opens the sealed claim, which stands in its patient's trail.
    pub async fn open(&self, claim: &Claim) -> Result<Bill, Error> {
        Ok(self.open_whole(claim).await?.bill)
    }

    /// The same with each service's dates, modifiers and diagnoses, and with the claim as the hospital sent it.
    pub async fn open_whole(&self, claim: &Claim) -> Result<WholeBill, Error> {
        let WholeClaim { bill, details, as_sent, .. } =
            self.with_current(claim, async |client, it| client.open_whole(it).await).await?;
        let (written, line) = (bill.lines.lines, |(it, code): (&Line, _)| BillLine {
            code,
            charge: it.charge,
            units: it.units,
        });
        let lines = written.lines.iter().zip(bill.codes).map(line).collect();
        let bill = Bill { from: written.from, until: written.until, lines };
        let parse = |text: &str| serde_json::from_str(text).unwrap_or_default();
        let as_sent = as_sent.map(|sent| SentClaim {
            claim: parse(&sent.text),
            referenced: sent
                .referenced
                .into_iter()
                .map(|(name, text)| (name, parse(&text)))
                .collect(),
            format: sent.format,
        });
        Ok(WholeBill { bill, services: details.services, as_sent })
    }

    /// Who pays what, as it is decided or would be now; no decision is sent.
    pub async fn propose(&self, claim: &Claim) -> Result<Decision, Error> {
        decision(self.preview(claim).await?)
    }

    /// Like [`Self::propose`], with the dates and exact reasons of each line.
    pub async fn preview(&self, claim: &Claim) -> Result<ClaimExplanation, Error> {
        self.with_current(claim, async |client, it| client.preview(it).await).await
    }

    /// Decides it, or answers what is decided.
    pub async fn decide(&self, claim: &Claim) -> Result<Decision, Error> {
        decision(self.with_current(claim, async |client, it| client.decide(it).await).await?)
    }

    /// Decides all waiting claims in the order of receipt.
    pub async fn decide_all(&self) -> Result<Batch<ClaimExplanation>, Error> {
        let (mut done, mut first_failure) = (Vec::new(), None);
        loop {
            let mut batch =
                Batch::from(self.0.patiently(|| self.0.client.decide_all(false)).await?);
            done.append(&mut batch.done);
            if !batch.is_retryable()
                || !self.0.wait_to_retry(*first_failure.get_or_insert_with(Instant::now)).await
            {
                return Ok(Batch { done, ..batch });
            }
        }
    }

    /// A claim's state, amounts, reasons, payments and history.
    pub async fn explanation(&self, claim: &Claim) -> Result<ClaimExplanation, Error> {
        self.with_current(claim, async |client, it| client.explanation(it).await).await
    }

    /// Denies a claim. The provider bears the charge, unless `member_pays`.
    pub async fn deny(
        &self,
        claim: &Claim,
        reason: &str,
        member_pays: bool,
    ) -> Result<Claim, Error> {
        self.with_current(claim, async |client, it| client.deny(it, reason, member_pays).await)
            .await
    }

    /// Lets a held claim be decided by the plan's rules as they are.
    pub async fn release(&self, claim: &Claim, reason: &str) -> Result<Claim, Error> {
        self.with_current(claim, async |client, it| client.release(it, reason).await).await
    }

    /// Puts a claim on hold until it is reopened.
    pub async fn pend(&self, claim: &Claim, reason: &str) -> Result<Claim, Error> {
        self.with_current(claim, async |client, it| client.pend(it, reason).await).await
    }

    /// Makes a claim wait for a new decision.
    pub async fn reopen(&self, claim: &Claim, reason: &str) -> Result<Claim, Error> {
        self.with_current(claim, async |client, it| client.reopen(it, reason).await).await
    }

    /// Cancels a claim. What was paid for it becomes an overpayment.
    pub async fn void(&self, claim: &Claim, reason: &str) -> Result<Claim, Error> {
        self.with_current(claim, async |client, it| client.void(it, reason).await).await
    }

    /// Lets it be paid although it has flags.
    pub async fn clear(&self, claim: &Claim) -> Result<Claim, Error> {
        self.with_current(claim, async |client, it| client.clear(it).await).await
    }

    /// Works on the claim as the ledger has it now.
    async fn with_current<T>(
        &self,
        claim: &Claim,
        work: impl AsyncFn(&Client, &Located) -> Outcome<T>,
    ) -> Result<T, Error> {
        let client = &self.0.client;
        self.0.patiently(|| async { work(client, &client.refresh(claim).await?).await }).await
    }
}

fn headers(claims: Vec<Located>) -> Vec<Claim> {
    claims.into_iter().map(|it| it.entry.claim).collect()
}

fn decision(explanation: ClaimExplanation) -> Result<Decision, Error> {
    explanation.outcome.ok_or_else(|| pended(&explanation.entry.claim.id).into())
}
