//! What payees owe an insurer after recoveries that exceeded a payment.

use carecord_chaincode::{Context, ContractError, codes};

use crate::{
    claims::{
        api::{Overpayment, OverpaymentRefund},
        index, keys, lookup,
        model::Plan,
        plan_options, text,
    },
    error,
    ids::Id,
    page::Page,
    person, policy,
    vocabulary::Role,
};

/// `Overpayments(after, limit)`.
pub(crate) fn list(
    context: &mut Context<'_>,
    after: String,
    limit: u32,
) -> Result<Page<Overpayment>, ContractError> {
    let caller = person::caller(context)?;
    index::scan(context, (keys::OVERPAYMENT, &[]), after, limit, |context, ids| {
        let [plan, payee] = ids else { return Ok(None) };
        let is_colleague = caller.role == Role::Practitioner
            && person::stored(context, payee)?
                .is_some_and(|it| it.role == caller.role && it.msp == caller.msp);
        let found: Option<Overpayment> = context.get(&keys::overpayment(plan, payee))?;
        Ok(found.filter(|it| it.insurer == caller.msp || it.payee == caller.id || is_colleague))
    })
}

/// `RecordRefund(refund)`. It moves no money.
pub(crate) fn refund(
    context: &mut Context<'_>,
    refund: OverpaymentRefund,
) -> Result<Overpayment, ContractError> {
    let clerk = person::caller(context)?;
    let (plan, _) = plan_options::of_clerk(context, &clerk, &refund.plan)?;
    let key = keys::refund(&refund.id);
    lookup::untaken(context, &key, "/refund/id")?;
    text::check_reference(refund.reference.as_deref(), "/refund/reference")?;
    let mut balance = load(context, &plan, &refund.payee)?;
    if balance.amount == 0 {
        return Err(error::ABSENT
            .because("the payee has no overpayment balance under this plan")
            .at("/refund/payee"));
    }
    if !(1..=balance.amount).contains(&refund.amount) {
        return Err(codes::VALUE
            .because(format!("the refund must be from 1 to {} minor units", balance.amount))
            .at("/refund/amount"));
    }
    balance.amount -= refund.amount;
    save(context, &balance)?;
    context.put(&key, &refund)?;
    policy::protect(context, &clerk.msp, &[key])?;
    Ok(balance)
}

pub(super) fn load(
    context: &mut Context<'_>,
    plan: &Plan,
    payee: &Id,
) -> Result<Overpayment, ContractError> {
    let none = || Overpayment {
        plan: plan.id.clone(),
        insurer: plan.insurer.clone(),
        payee: payee.clone(),
        amount: 0,
    };
    Ok(context.get(&keys::overpayment(&plan.id, payee))?.unwrap_or_else(none))
}

pub(super) fn save(context: &mut Context<'_>, balance: &Overpayment) -> Result<(), ContractError> {
    let key = keys::overpayment(&balance.plan, &balance.payee);
    if balance.amount == 0 {
        return context.delete(&key);
    }
    context.put(&key, balance)?;
    policy::protect(context, &balance.insurer, &[key])
}
