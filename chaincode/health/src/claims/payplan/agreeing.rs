//! The insurer proposes a payment plan, and the patient answers.

use std::collections::BTreeSet;

use carecord_chaincode::{Context, ContractError, codes};

use super::{DAYS_MAX, NewPaymentPlan, PaymentPlan, announce, current};
use crate::{
    claims::{
        Claim,
        api::ProviderPayee,
        header::Header,
        instalments::{INSTALMENTS_MAX, Instalment, instalments},
        keys,
        lookup::{claim_of, untaken},
        opening::{self, Kind},
        outcome::Outcome,
        plan_options,
        remit::{check_list, currency_of, too_much},
        terms::AMOUNT_MAX,
    },
    error,
    ids::{Commitment, Id},
    model::Subject,
    person, policy, store,
    token::words::Currency,
    vocabulary::{ClaimStatus, PlanStatus},
};

/// `CreatePlan(plan)`; transient `outcomes` of its claims.
pub(crate) fn create(
    context: &mut Context<'_>,
    new: NewPaymentPlan,
) -> Result<PaymentPlan, ContractError> {
    let clerk = person::caller(context)?;
    let absent = || error::ABSENT.because("no such patient").at("/plan/patient");
    let patient = person::patient(context, &new.patient)?.ok_or_else(absent)?;
    let instalments = check(context.now(), &new)?;
    let key = keys::payment_plan(&new.id);
    untaken(context, &key, "/plan/id")?;
    let claims = bill(context, &clerk, &new)?;
    let plan = PaymentPlan {
        terms: new,
        insurer: clerk.msp.clone(),
        creditor: hospital_payee(context, &claims)?.unwrap_or(clerk.id),
        status: PlanStatus::Proposed,
        instalments,
    };
    let id = &plan.terms.id;
    context.put(&key, &plan)?;
    policy::protect(context, &patient.msp, &[key])?;
    context.put_bytes(&keys::payment_plan_of("p", patient.id.as_str(), id), store::MARK)?;
    context.put_bytes(&keys::payment_plan_of("i", clerk.msp.as_str(), id), store::MARK)?;
    if let Some(claim) = claims.first() {
        context.put_bytes(&keys::payment_plan_of("o", claim.provider.as_str(), id), store::MARK)?;
    }
    announce(context, id)?;
    Ok(plan)
}

fn check(now: i64, new: &NewPaymentPlan) -> Result<Vec<Instalment>, ContractError> {
    let refuse =
        |reason: &str, field: &str| Err(codes::VALUE.because(reason).at(format!("/plan/{field}")));
    if new.principal == 0 || [new.principal, new.fee, new.late_fee].iter().any(|a| *a > AMOUNT_MAX)
    {
        return refuse("nothing is owed, or an amount is too large", "principal");
    }
    if !(1..=INSTALMENTS_MAX).contains(&new.count) {
        return refuse("a plan has 1 to 120 instalments", "count");
    }
    let days = 1..=DAYS_MAX;
    if !days.contains(&new.grace_days) || !days.contains(&new.interval_days) {
        return refuse("grace and interval have 1 to 366 days", "graceDays");
    }
    if new.first_due <= now {
        return refuse("the first instalment is due in the future", "firstDue");
    }
    if new.currency == Currency::Credit {
        return refuse("credits are not given to others", "currency");
    }
    let total = new.principal + new.fee;
    instalments(total, new.count, new.first_due, new.interval_days).ok_or_else(too_much)
}

/// Notes on the claims that the patient's part of them is in a plan; it has to be what the plan asks for.
fn bill(
    context: &mut Context<'_>,
    clerk: &Subject,
    new: &NewPaymentPlan,
) -> Result<Vec<Claim>, ContractError> {
    if new.claims.is_empty() {
        return Ok(Vec::new());
    }
    check_list(&new.claims, "/plan/claims")?;
    let mut claims: Vec<Claim> = Vec::with_capacity(new.claims.len());
    for id in &new.claims {
        let (_, claim) = claim_of(context, id, clerk)?;
        let decided = claim.status == ClaimStatus::Adjudicated;
        if claim.patient != new.patient || !decided || claim.billed.is_some() {
            let reason = "a claim is not the patient's, not decided, or in another plan";
            return Err(error::STATE.because(reason).at("/plan/claims"));
        }
        check_financeable(context, &claim)?;
        claims.push(claim);
    }
    if currency_of(context, &claims)? != new.currency {
        return Err(codes::VALUE
            .because("the claims are in another currency")
            .at("/plan/currency"));
    }
    let decided: Vec<Commitment> = claims.iter().filter_map(|c| c.outcome.clone()).collect();
    let outcomes: Vec<Outcome> = opening::open_each(context, "outcomes", Kind::Outcome, &decided)?;
    let owed = outcomes.iter().try_fold(0u64, |sum, o| sum.checked_add(o.totals.patient));
    if owed != Some(new.principal) {
        let reason = "the principal is not the patient's part of the claims";
        return Err(codes::VALUE.because(reason).at("/plan/principal"));
    }
    for claim in &mut claims {
        claim.billed = claim.outcome.clone();
        context.put(&keys::claim(&claim.id), &*claim)?;
    }
    Ok(claims)
}

/// Instalments cover the patient's whole share, in the currency that the plan's terms name.
fn check_financeable(context: &mut Context<'_>, claim: &Claim) -> Result<(), ContractError> {
    let (plan, options) = plan_options::load(context, &claim.plan)?;
    let currency = plan.terms.currency;
    let reason = if Header::of(context, claim.clone())?.tracking.is_prepaid {
        "the patient has paid towards a claim at the desk, which instalments would charge again"
    } else if !currency.is_on_ledger()
        && options.billed.is_some_and(|it| !["USD", "EUR"].contains(&it.as_str()))
    {
        "instalments can be paid only in CARE, USD or EUR"
    } else {
        return Ok(());
    };
    Err(error::STATE.because(reason).at("/plan/claims"))
}

/// The claims' payee. If they have several, or the insurer pays the patient, it is the hospital's default payee or the submitter.
fn hospital_payee(
    context: &mut Context<'_>,
    claims: &[Claim],
) -> Result<Option<Id>, ContractError> {
    let Some(first) = claims.first() else { return Ok(None) };
    let mut payees = BTreeSet::new();
    for claim in claims {
        if claim.provider != first.provider {
            let reason = "a payment plan is for the claims of one hospital";
            return Err(codes::VALUE.because(reason).at("/plan/claims"));
        }
        payees.insert(Header::of(context, claim.clone())?.tracking.payee);
    }
    if payees.len() == 1 && !payees.contains(&first.patient) {
        return Ok(payees.pop_first());
    }
    let registered: Vec<ProviderPayee> =
        context.get(&keys::payees(&first.provider))?.unwrap_or_default();
    let default = registered.into_iter().find(|it| it.provider.is_none()).and_then(|it| it.payee);
    Ok(default.or_else(|| Some(first.practitioner.clone())))
}

/// `AcceptPlan(planId)`.
pub(crate) fn accept(context: &mut Context<'_>, id: Id) -> Result<PaymentPlan, ContractError> {
    let (key, mut plan) = proposed_to_caller(context, &id)?;
    plan.status = PlanStatus::Active;
    context.put(&key, &plan)?;
    announce(context, &id)?;
    Ok(plan)
}

/// `DeclinePlan(planId)`: the claims can then be put into another one.
pub(crate) fn decline(context: &mut Context<'_>, id: Id) -> Result<PaymentPlan, ContractError> {
    let (key, mut plan) = proposed_to_caller(context, &id)?;
    plan.status = PlanStatus::Declined;
    for id in &plan.terms.claims {
        let key = keys::claim(id);
        if let Some(mut claim) = context.get::<Claim>(&key)? {
            claim.billed = None;
            context.put(&key, &claim)?;
        }
    }
    context.put(&key, &plan)?;
    announce(context, &id)?;
    Ok(plan)
}

fn proposed_to_caller(
    context: &mut Context<'_>,
    id: &Id,
) -> Result<(String, PaymentPlan), ContractError> {
    let patient = person::caller(context)?;
    let key = keys::payment_plan(id);
    let found = current(context, id)?;
    let found = found.filter(|plan| plan.terms.patient == patient.id);
    let plan = found.ok_or_else(|| error::ABSENT.because("no such plan of the caller"))?;
    if plan.status != PlanStatus::Proposed {
        return Err(error::STATE.because("the plan is not waiting for an answer"));
    }
    Ok((key, plan))
}
