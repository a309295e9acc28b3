//! Payments, which are recorded first and sent afterwards.

use carecord_client::claims::api::RemittanceDetails;
use carecord_client::claims::{Failed, PaymentRun};
use carecord_client::error::Outcome;
use carecord_sdk::fhir::date::instant;

use crate::api::get_payment_response::PaidClaim;
use crate::api::record_payments_response::Unpaid;
use crate::api::{self, Money, Payment};
use crate::dispatch::Call;
use crate::errors;
use crate::values::{id, money, page_size};

impl Call<'_> {
    pub(crate) async fn record_payments(
        self,
        request: &api::RecordPaymentsRequest,
    ) -> Outcome<api::RecordPaymentsResponse> {
        let PaymentRun { earlier, batch, .. } =
            self.clerk.client().record_payments(&request.idempotency_key).await?;
        // An answer is final for its key, so a run that a repeat can complete has none yet.
        if let Some(failed) =
            batch.failed.iter().find(|failed| errors::is_retryable(&failed.failure))
        {
            let hint = "repeat the request with the same key. What it has recorded is on the unsent list already";
            return Err(failed.failure.clone().hint(hint));
        }
        let unpaid = |Failed { item, failure }: &Failed| Unpaid {
            item: item.clone(),
            error: Some(errors::message(failure)),
        };
        Ok(api::RecordPaymentsResponse {
            replayed: !earlier.is_empty(),
            payments: self.payments(&[earlier, batch.done].concat()).await?,
            unpaid: batch.failed.iter().chain(&batch.held).map(unpaid).collect(),
        })
    }

    pub(crate) async fn list_payments(
        self,
        request: &api::ListPaymentsRequest,
    ) -> Outcome<api::ListPaymentsResponse> {
        let client = self.clerk.client();
        let size = page_size(request.page_size)?;
        let page = match request.unsent {
            true => client.unsent_payments(&request.page_token, size).await?,
            false => client.payments_page(&request.page_token, size).await?,
        };
        Ok(api::ListPaymentsResponse {
            payments: self.payments(&page.items).await?,
            next_page_token: page.next,
        })
    }

    pub(crate) async fn get_payment(
        self,
        request: &api::GetPaymentRequest,
    ) -> Outcome<api::GetPaymentResponse> {
        let advice =
            self.clerk.client().remittance_advice(&id(&request.payment_id, "payment_id")?).await?;
        let currency = self.currency(&advice.details)?;
        let mut claims = Vec::new();
        for line in advice.lines {
            claims.push(PaidClaim {
                claim_id: line.claim.to_string(),
                claim_number: line.number.unwrap_or_default(),
                amount: Some(Money { minor_units: line.amount, currency: currency.clone() }),
            });
        }
        let unread = advice.missing.iter();
        claims.extend(
            unread.map(|claim| PaidClaim { claim_id: claim.to_string(), ..PaidClaim::default() }),
        );
        Ok(api::GetPaymentResponse { payment: Some(self.payment(&advice.details).await?), claims })
    }

    pub(crate) async fn mark_payment_sent(
        self,
        request: &api::MarkPaymentSentRequest,
    ) -> Outcome<api::MarkPaymentSentResponse> {
        self.clerk.client().mark_sent(&id(&request.payment_id, "payment_id")?).await?;
        Ok(api::MarkPaymentSentResponse::default())
    }

    async fn payments(self, all: &[RemittanceDetails]) -> Outcome<Vec<Payment>> {
        let mut payments = Vec::new();
        for details in all {
            payments.push(self.payment(details).await?);
        }
        Ok(payments)
    }

    async fn payment(self, details: &RemittanceDetails) -> Outcome<Payment> {
        let remittance = &details.remittance;
        let payee = &remittance.practitioner;
        let payee_member_id = match details.patients.contains(payee) {
            true => Some(
                self.clerk.client().member_number(&details.plan, payee).await?.unwrap_or_default(),
            ),
            false => None,
        };
        let currency = self.currency(details)?;
        Ok(Payment {
            id: remittance.id.to_string(),
            reference: details.reference.clone().unwrap_or_default(),
            plan: self.service.plans.with_id(&details.plan)?.name.clone(),
            hospital: details.provider.to_string(),
            payee: payee.to_string(),
            payee_member_id,
            amount: money(
                &currency,
                remittance.total.0.try_into().expect("the contract limits amounts"),
            ),
            offset: money(&currency, details.offset),
            carried_forward: money(&currency, details.carried_forward),
            recorded_at: instant(remittance.at),
        })
    }

    fn currency(self, details: &RemittanceDetails) -> Outcome<String> {
        Ok(self.service.plans.with_id(&details.plan)?.file.paid_in())
    }
}
