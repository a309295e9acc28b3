//! Payments that were made, and what payees owe.

use std::sync::Arc;

use carecord_health::error::{ABSENT, TAKEN};
use carecord_health::ids::Id;
use carecord_proto::hash::sha256;
use carecord_sdk::fhir::amount::Currency;
use carecord_sdk::health::Call;
use carecord_sdk::health::calls::claims as calls;

use super::api::{
    Overpayment, OverpaymentRefund, RemittanceAdvice, RemittanceDetails, RemittedServices,
};
use super::{Client, is_refused, random_id};
use crate::acting::Acting;
use crate::error::{Exit, Failure, Outcome};

impl Client {
    /// The caller's remittances, oldest first.
    pub async fn remittances(&self) -> Outcome<Vec<RemittanceDetails>> {
        let mut all = Vec::new();
        for there in self.channels().await? {
            all.extend(there.query_all(calls::remittances).await?);
        }
        all.retain(|it| self.lists(&it.plan));
        all.sort_by_key(|it| it.remittance.at);
        Ok(all)
    }

    /// A remittance with the number and amount of each claim. `missing` lists the claims that the caller cannot read.
    pub async fn remittance_advice(&self, id: &Id) -> Outcome<RemittanceAdvice> {
        self.read_remittance(id, calls::remittance_advice(id)).await
    }

    /// The service lines of a remittance's claims.
    pub async fn remitted_services(&self, id: &Id) -> Outcome<Vec<RemittedServices>> {
        self.read_remittance(id, calls::remitted_services(id)).await
    }

    /// Its channel, and its advice without the claims' amounts.
    pub(super) async fn locate_remittance(
        &self,
        id: &Id,
    ) -> Outcome<(Arc<Acting>, RemittanceAdvice)> {
        self.locate(calls::remittance_advice(id)).await?.ok_or_else(|| {
            Failure::foreign(ABSENT.id, Exit::NotFound, format!("you have no remittance {id}"))
                .hint("`carecord claim remittance` lists yours")
        })
    }

    pub(super) async fn read_remittance<T: Clone>(&self, id: &Id, call: Call<T>) -> Outcome<T> {
        let (there, public) = self.locate_remittance(id).await?;
        let mut keys = Vec::new();
        for patient in &public.details.patients {
            keys.push(match self.part(&public.details.plan) {
                Ok(part) => self.keys_under(&there, patient, &[part])?,
                Err(_) => self.find_keys(&there, patient).await?,
            });
        }
        there.query(call.transient_json("keys", &keys)).await
    }

    /// The balances that remittances have carried forward. Claims that no remittance has recovered yet are in the queue `overpaid`.
    pub async fn overpayments(&self) -> Outcome<Vec<Overpayment>> {
        let mut all = Vec::new();
        for there in self.channels().await? {
            all.extend(there.query_all(calls::overpayments).await?);
        }
        all.retain(|it| self.lists(&it.plan));
        Ok(all)
    }

    /// The currency of a plan's amounts. For a plan of version 0.1.0 or 0.2.0, only the plan file has it.
    pub async fn currency_of(&self, plan: &Id) -> Outcome<Option<Currency>> {
        if let Ok(part) = self.part(plan) {
            return Ok(Some(part.currency()));
        }
        let found = self.locate(calls::plan_details(plan)).await?;
        let options = found.map(|(_, details)| details.options).unwrap_or_default();
        let Some(code) = options.billed else { return Ok(None) };
        let mut currency = Currency::iso(&code).unwrap_or_else(|| Currency::in_hundredths(&code));
        let decimals = options.decimals.and_then(|it| u8::try_from(it).ok());
        currency.decimals = decimals.unwrap_or(currency.decimals);
        Ok(Some(currency))
    }

    /// The code of the currency in which a remittance is paid. Its own field says EUR for every bank currency but USD.
    pub async fn paid_in(&self, details: &RemittanceDetails) -> Outcome<String> {
        let stated = details.remittance.currency;
        let billed = match stated.is_on_ledger() {
            true => None,
            false => self.currency_of(&details.plan).await?,
        };
        Ok(billed.map_or_else(|| stated.as_str().to_owned(), |currency| currency.code))
    }

    /// Records that a payee has returned money under the first plan. A reference is accepted once for each payee.
    pub async fn record_refund(
        &self,
        payee: &Id,
        amount: u64,
        reference: Option<&str>,
    ) -> Outcome<Overpayment> {
        let (part, there) = self.at_home_of(payee).await?;
        let plan = part.plan.id.clone();
        let derived = reference.and_then(|reference| {
            let parts = ["carecord-refund-v1", plan.as_str(), payee.as_str(), reference];
            Id::new(hex::encode(&sha256(&parts.map(str::as_bytes))[..16]))
        });
        let (id, reference) = (derived.map_or_else(random_id, Ok)?, reference.map(str::to_owned));
        let refund = OverpaymentRefund { id, plan, payee: payee.clone(), amount, reference };
        there.send(calls::record_refund(&refund)).await.map_err(explain_refund)
    }
}

fn explain_refund(failure: Failure) -> Failure {
    if is_refused(&failure, TAKEN, "/refund/id") {
        let cause = "a refund from this payee with this reference is already recorded";
        Failure::foreign(TAKEN.id, failure.kind(), cause)
            .hint("it counts once. `carecord claim overpayments` shows the balance. Another refund needs its own reference")
    } else if failure.pointer() == Some("/refund/amount") {
        failure.hint("`carecord claim overpayments` shows the balance")
    } else if failure.is(ABSENT) {
        failure.hint("`carecord claim remit` turns overpaid claims into a balance, and `carecord claim overpayments` shows it")
    } else {
        failure
    }
}
