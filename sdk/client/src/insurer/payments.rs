//! Payments, remittance advice and overpayments.

use std::time::Instant;

use super::{
    Batch, Claim, Error, Failed, Id, Insurer, Overpayment, Remittance, RemittanceAdvice,
    RemittanceDetails,
};
use crate::claims::PaymentOptions;

/// See [`Insurer::payments`].
pub struct Payments<'a>(pub(super) &'a Insurer);

impl Payments<'_> {
    /// Like [`Self::pay`] without a bank reference. It pays all that it can, and then returns the first failure.
    ///
    /// Undecided and flagged claims are not due, so they are not failures.
    pub async fn remit(
        &self,
        claims: &[Claim],
        idempotency_key: &str,
    ) -> Result<Vec<Remittance>, Error> {
        let batch = self.pay(claims, idempotency_key, None).await?;
        match batch.failed.into_iter().next() {
            Some(Failed { item, error }) => Err(Error {
                message: format!("claim {item} is not paid: {}", error.message),
                ..error
            }),
            None => Ok(batch.done.into_iter().map(|it| it.remittance).collect()),
        }
    }

    /// Pays what is due for these claims, less each payee's overpayments. A plan in USD or EUR needs a bank `reference`.
    ///
    /// With the same key and claims it returns the same payments again, and pays only what has become due since.
    pub async fn pay(
        &self,
        claims: &[Claim],
        idempotency_key: &str,
        reference: Option<&str>,
    ) -> Result<Batch<RemittanceDetails>, Error> {
        let options = PaymentOptions {
            reference: reference.map(str::to_owned),
            idempotency_key: Some(idempotency_key.to_owned()),
        };
        let mut first_failure = None;
        loop {
            let batch = self.try_pay(claims, &options).await?;
            if !batch.is_retryable()
                || !self.0.wait_to_retry(*first_failure.get_or_insert_with(Instant::now)).await
            {
                return Ok(batch);
            }
        }
    }

    async fn try_pay(
        &self,
        claims: &[Claim],
        options: &PaymentOptions,
    ) -> Result<Batch<RemittanceDetails>, Error> {
        let (client, mut current, mut unknown) = (&self.0.client, Vec::new(), Vec::new());
        for claim in claims {
            match self.0.patiently(|| client.refresh(claim)).await {
                Ok(located) => current.push(located),
                // The insurer's own peers are down. Leaving the claim out would change the payments' ids.
                Err(error) if error.retryable => return Err(error),
                Err(error) => unknown.push(Failed { item: claim.id.to_string(), error }),
            }
        }
        let mut batch = Batch::from(client.pay(&current, options).await?);
        batch.failed.extend(unknown);
        Ok(batch)
    }

    /// A remittance with the provider's number and the amount of each claim.
    pub async fn advice(&self, remittance: &Id) -> Result<RemittanceAdvice, Error> {
        self.0.patiently(|| self.0.client.remittance_advice(remittance)).await
    }

    /// The code of the currency in which a plan pays. A remittance's own field says EUR for every bank currency but USD.
    pub fn currency(&self, plan: &Id) -> Result<String, Error> {
        Ok(self.0.client.for_plan(plan)?.plan()?.paid_in())
    }

    /// What payees still owe after the remittances so far.
    pub async fn overpayments(&self) -> Result<Vec<Overpayment>, Error> {
        self.0.patiently(|| self.0.client.overpayments()).await
    }
}
