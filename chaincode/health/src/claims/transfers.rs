//! Bank payments that are recorded first and sent afterwards, so that a crash between the two loses none.

use carecord_chaincode::{Context, ContractError};

use crate::{
    claims::{
        api::{ClaimPayment, RemittanceDetails},
        index, keys, payment, remittances,
    },
    error,
    ids::Id,
    page::Page,
    person, policy, store,
    token::Amount,
};

/// `RecordPayment(payment)`: as `Pay`, and a bank payment stays in `UnsentPayments` until `MarkPaymentSent`.
pub(crate) fn record(
    context: &mut Context<'_>,
    payment: ClaimPayment,
) -> Result<RemittanceDetails, ContractError> {
    let details = payment::pay(context, payment)?;
    let remittance = &details.remittance;
    if !remittance.currency.is_on_ledger() && remittance.total != Amount::ZERO {
        let key = keys::unsent(&remittance.insurer, &remittance.id);
        context.put_bytes(&key, store::MARK)?;
        policy::protect(context, &remittance.insurer, &[key])?;
    }
    Ok(details)
}

/// `UnsentPayments(after, limit)`.
pub(crate) fn unsent(
    context: &mut Context<'_>,
    after: String,
    limit: u32,
) -> Result<Page<RemittanceDetails>, ContractError> {
    let clerk = person::caller(context)?;
    index::scan(context, (keys::UNSENT, &[clerk.msp.as_str()]), after, limit, |context, ids| {
        remittances::find(context, &clerk, &ids[0])
    })
}

/// `MarkPaymentSent(remittanceId)`: idempotent.
pub(crate) fn mark_sent(context: &mut Context<'_>, id: Id) -> Result<(), ContractError> {
    let clerk = person::caller(context)?;
    if remittances::find(context, &clerk, &id)?.is_none() {
        return Err(error::ABSENT.because("no such remittance of the caller"));
    }
    context.delete(&keys::unsent(&clerk.msp, &id))
}
