//! Payments that were made, and what payees owe.

use carecord_health::error::ABSENT;
use carecord_health::ids::Id;
use carecord_proto::hash::sha256;
use carecord_sdk::health::calls::claims as calls;

use super::api::{Overpayment, OverpaymentRefund, RemittanceAdvice, RemittanceDetails};
use super::{Client, random_id};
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
        let call = calls::remittance_advice(id);
        let (there, public) = self.locate(call.clone()).await?.ok_or_else(|| {
            Failure::foreign(ABSENT.id, Exit::NotFound, format!("you have no remittance {id}"))
                .hint("`carecord claim remittance` lists yours")
        })?;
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
        let hint = "`carecord claim remit` turns overpaid claims into a balance, and `carecord claim overpayments` shows it";
        let sent = there.send(calls::record_refund(&refund)).await;
        sent.map_err(|it| if it.is(ABSENT) { it.hint(hint) } else { it })
    }
}
