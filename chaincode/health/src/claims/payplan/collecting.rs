//! Instalments are paid, refunded, marked as late, or demanded all at once.

use carecord_chaincode::{Context, ContractError, codes};

use super::{Payment, PaymentPlan, ReceivedInstalment, announce, credit, current, get, refunded};
use crate::{
    claims::{
        api::InstalmentCredit,
        header::Header,
        instalments::{in_default, is_late, owed},
        keys,
        remit::{pay, too_much},
    },
    error,
    ids::Id,
    person, policy,
    token::{Amount, receipt},
    vocabulary::PlanStatus,
};

/// `PayInstallment(payment)`: the next one, exactly, once.
pub(crate) fn pay_installment(
    context: &mut Context<'_>,
    payment: Payment,
) -> Result<PaymentPlan, ContractError> {
    let patient = person::caller(context)?;
    let found = current(context, &payment.plan)?;
    let found = found.filter(|plan| plan.terms.patient == patient.id);
    let plan = found.ok_or_else(|| error::ABSENT.because("no such plan of the caller"))?;
    let next = next_due(context, &plan, payment.number)?;
    let due = receipt::Due {
        payer: &patient.id,
        payee: &plan.creditor,
        currency: plan.terms.currency,
        amount: Amount(u128::from(payment.amount)),
        purpose: &payment.plan,
    };
    let paid = pay(context, &due, payment.receipt.as_ref(), "/payment/receipt")?;
    settle(context, plan, next, payment.amount, paid)
}

/// `RecordInstalment(payment)`: by the creditor's organisation, which gives up its demand with it.
pub(crate) fn record(
    context: &mut Context<'_>,
    payment: ReceivedInstalment,
) -> Result<PaymentPlan, ContractError> {
    let caller = person::caller(context)?;
    let plan = get(context, payment.plan)?;
    if person::find(context, &plan.creditor)?.is_none_or(|it| it.msp != caller.msp) {
        return Err(error::FOREIGN.because("only the organisation that is paid records a payment"));
    }
    if plan.terms.currency.is_on_ledger() {
        return Err(error::STATE.because("the patient pays this plan on the ledger"));
    }
    if !(0..=context.now()).contains(&payment.paid) {
        return Err(codes::VALUE
            .because("the payment is dated in the future, or before 1970")
            .at("/payment/paid"));
    }
    let next = next_due(context, &plan, payment.number)?;
    settle(context, plan, next, payment.amount, payment.paid)
}

/// `RefundInstalments(planId, amount)`: exactly what is overpaid. CARE comes from the caller's account.
pub(crate) fn refund(
    context: &mut Context<'_>,
    id: Id,
    amount: u64,
) -> Result<InstalmentCredit, ContractError> {
    let (caller, plan) = (person::caller(context)?, get(context, id.clone())?);
    if person::find(context, &plan.creditor)?.is_none_or(|it| it.msp != caller.msp) {
        return Err(error::FOREIGN.because("only the organisation that was paid makes a refund"));
    }
    let InstalmentCredit { reduction, refund_due } = credit(context, id.clone())?;
    if amount != refund_due {
        return Err(codes::VALUE.because(format!("{refund_due} are to be refunded")).at("/amount"));
    }
    let (key, sum) = (keys::payment_plan_refund(&id), refunded(context, &plan)? + amount);
    let (payee, currency) = (&plan.terms.patient, plan.terms.currency);
    if currency.is_on_ledger() {
        let amount = Amount(u128::from(amount));
        let due = receipt::Due { payer: &caller.id, payee, currency, amount, purpose: &id };
        pay(context, &due, None, "/amount")?;
    }
    context.put(&key, &sum)?;
    policy::protect(context, &caller.msp, &[key])?;
    announce(context, &id)?;
    Ok(InstalmentCredit { reduction, refund_due: 0 })
}

/// The position of instalment `number`, if it is the next to be paid.
fn next_due(
    context: &mut Context<'_>,
    plan: &PaymentPlan,
    number: u32,
) -> Result<usize, ContractError> {
    if !matches!(plan.status, PlanStatus::Active | PlanStatus::Defaulted) {
        let reason = format!("nothing is due under the plan, which is {}", plan.status.as_str());
        return Err(error::STATE.because(reason));
    }
    check_known(context, plan)?;
    let next = plan.instalments.iter().position(|i| i.paid.is_none());
    let next = next.ok_or_else(|| error::STATE.because("all is paid"))?;
    if u32::try_from(next + 1).ok() != Some(number) {
        let reason = format!("instalment {} is the next to be paid", next + 1);
        return Err(error::STATE.because(reason).at("/payment/number"));
    }
    Ok(next)
}

/// Marks an instalment as paid at the time `paid`, if `amount` is exactly what was owed then.
fn settle(
    context: &mut Context<'_>,
    mut plan: PaymentPlan,
    position: usize,
    amount: u64,
    paid: i64,
) -> Result<PaymentPlan, ContractError> {
    let instalment = &mut plan.instalments[position];
    // The creditor has confirmed the date of a payment outside the ledger, which overrides a mark.
    let is_confirmed = !plan.terms.currency.is_on_ledger() && amount > 0;
    instalment.late =
        instalment.late && !is_confirmed || is_late(instalment, plan.terms.grace_days, paid);
    let owed = owed(instalment, instalment.late, plan.terms.late_fee).ok_or_else(too_much)?;
    if amount != owed {
        let reason = format!("{owed} are to be paid for this instalment now");
        return Err(codes::VALUE.because(reason).at("/payment/amount"));
    }
    instalment.paid = Some(paid);
    if plan.instalments.iter().all(|i| i.paid.is_some()) {
        plan.status = PlanStatus::Paid;
    }
    context.put(&keys::payment_plan(&plan.terms.id), &plan)?;
    announce(context, &plan.terms.id)?;
    Ok(plan)
}

/// `MarkLate(planId, number)`.
pub(crate) fn mark_late(
    context: &mut Context<'_>,
    id: Id,
    number: u32,
) -> Result<PaymentPlan, ContractError> {
    let (key, mut plan) = running_of_caller(context, &id)?;
    let (now, grace) = (context.now(), plan.terms.grace_days);
    let at = usize::try_from(number).ok().and_then(|number| number.checked_sub(1));
    let found = at.and_then(|at| plan.instalments.get_mut(at));
    let instalment =
        found.ok_or_else(|| codes::VALUE.because("no instalment of this number").at("/number"))?;
    if instalment.paid.is_some() || instalment.late || !is_late(instalment, grace, now) {
        return Err(error::STATE.because("the instalment is paid, marked, or still in time"));
    }
    instalment.late = true;
    context.put(&key, &plan)?;
    announce(context, &id)?;
    Ok(plan)
}

/// `Default(planId)`: the whole rest is due now.
pub(crate) fn default(context: &mut Context<'_>, id: Id) -> Result<PaymentPlan, ContractError> {
    let (key, mut plan) = running_of_caller(context, &id)?;
    if plan.status == PlanStatus::Defaulted || !in_default(&plan.instalments) {
        return Err(error::STATE.because("fewer than three instalments are late"));
    }
    plan.status = PlanStatus::Defaulted;
    let now = context.now();
    for instalment in plan.instalments.iter_mut().filter(|i| i.paid.is_none()) {
        instalment.due = instalment.due.min(now);
    }
    context.put(&key, &plan)?;
    announce(context, &id)?;
    Ok(plan)
}

fn running_of_caller(
    context: &mut Context<'_>,
    id: &Id,
) -> Result<(String, PaymentPlan), ContractError> {
    let clerk = person::caller(context)?;
    let key = keys::payment_plan(id);
    let found = current(context, id)?;
    let found = found.filter(|plan| plan.insurer == clerk.msp);
    let plan =
        found.ok_or_else(|| error::ABSENT.because("no such plan of the caller's insurer"))?;
    if !matches!(plan.status, PlanStatus::Active | PlanStatus::Defaulted) {
        return Err(error::STATE.because("nothing is due under the plan"));
    }
    check_known(context, &plan)?;
    Ok((key, plan))
}

/// Refuses to collect while a claim of the earlier format is cancelled or denied, and its amount is unknown.
fn check_known(context: &mut Context<'_>, plan: &PaymentPlan) -> Result<(), ContractError> {
    for id in &plan.terms.claims {
        let Header { claim, tracking } = Header::load(context, id)?;
        if claim.billed != claim.outcome && tracking.needs_account && tracking.unadopted.is_some() {
            return Err(error::STATE
                .because("a claim of this plan has changed, and the insurer must adopt it first"));
        }
    }
    Ok(())
}
