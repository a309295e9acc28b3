//! Settles claims with one payee: pays what is due, and recovers what was paid too much.

use std::collections::BTreeSet;

use carecord_chaincode::{Context, ContractError, codes};

use crate::{
    claims::{
        amounts,
        api::{
            ClaimPayment, ClaimSettlement, LineReason, Overpayment, RemittanceAdvice,
            RemittanceDetails, RemittanceLine,
        },
        case::Case,
        coverage::Covers,
        double_cover,
        events::{CLAIM_PAYMENT, ThingChange},
        header::Header,
        keys, lookup,
        model::Remittance,
        overpayments, plan_options, remit, remittances, text,
    },
    error,
    ids::{Id, MspId},
    model::Subject,
    person, policy,
    token::{Amount, receipt},
};

/// Most other plans whose overpayments one payment offsets.
pub const OFFSET_PLANS_MAX: usize = 100;

/// A payment before anything is saved.
struct Draft {
    advice: RemittanceAdvice,
    cases: Vec<Case>,
    /// The overpayment balances that change.
    balances: Vec<Overpayment>,
}

/// `PreviewPayment(payment)`.
pub(crate) fn preview(
    context: &mut Context<'_>,
    payment: ClaimPayment,
) -> Result<RemittanceAdvice, ContractError> {
    Ok(draft(context, payment)?.advice)
}

/// `Pay(payment)`.
pub(crate) fn pay(
    context: &mut Context<'_>,
    payment: ClaimPayment,
) -> Result<RemittanceDetails, ContractError> {
    let Draft { advice: RemittanceAdvice { details, lines, .. }, cases, balances } =
        draft(context, payment)?;
    let remittance = &details.remittance;
    transfer(context, &details)?;
    for (case, line) in cases.into_iter().zip(&lines) {
        settle(context, case, remittance, line)?;
    }
    for balance in &balances {
        overpayments::save(context, balance)?;
    }
    let written = [keys::remittance(&remittance.id), keys::remittance_details(&remittance.id)];
    context.put(&written[0], remittance)?;
    context.put(&written[1], &details)?;
    policy::protect_both(context, &remittance.insurer, &details.provider, &written)?;
    context.event(CLAIM_PAYMENT, &ThingChange { id: remittance.id.clone() })?;
    Ok(details)
}

fn draft(context: &mut Context<'_>, payment: ClaimPayment) -> Result<Draft, ContractError> {
    let clerk = person::caller(context)?;
    let (plan, _) = plan_options::of_clerk(context, &clerk, &payment.plan)?;
    lookup::untaken(context, &keys::remittance(&payment.id), "/payment/id")?;
    remit::check_list(&payment.claims, "/payment/claims")?;
    text::check_reference(payment.reference.as_deref(), "/payment/reference")?;
    let mut cases = Vec::new();
    for (position, id) in payment.claims.iter().enumerate() {
        cases.push(
            payable(context, &clerk, &payment, id)
                .map_err(|error| error.at(format!("/payment/claims/{position}")))?,
        );
    }
    let mut providers: BTreeSet<MspId> =
        cases.iter().map(|it| it.header.claim.provider.clone()).collect();
    let provider = providers.pop_first().filter(|_| providers.is_empty());
    let provider = provider.ok_or_else(|| {
        codes::VALUE
            .because("a remittance is for 1 to 50 claims of one hospital")
            .at("/payment/claims")
    })?;
    let lines: Vec<RemittanceLine> = cases.iter().map(|it| line(it, &payment.payee)).collect();
    let net: i64 = lines.iter().map(|it| it.amount).sum();
    check_payee(context, &payment.payee, net)?;
    let (total, balances) = offset(context, &clerk, &payment, net)?;
    let patients: BTreeSet<Id> = lines.iter().map(|it| it.patient.clone()).collect();
    let remittance = Remittance {
        id: payment.id,
        insurer: clerk.msp,
        clerk: clerk.id,
        practitioner: payment.payee,
        claims: payment.claims,
        currency: plan.terms.currency,
        total: Amount(total.into()),
        receipt: None,
        at: context.now(),
    };
    let details = RemittanceDetails {
        remittance,
        plan: plan.id,
        provider,
        patients: Vec::from_iter(patients),
        reference: payment.reference,
        offset: net.max(0).unsigned_abs() - total,
        carried_forward: net.min(0).unsigned_abs(),
    };
    Ok(Draft { advice: RemittanceAdvice { details, lines, missing: Vec::new() }, cases, balances })
}

fn payable(
    context: &mut Context<'_>,
    clerk: &Subject,
    payment: &ClaimPayment,
    id: &Id,
) -> Result<Case, ContractError> {
    let refuse = |reason: &str| Err(error::STATE.because(reason));
    let header = Header::for_party(context, clerk, id)?;
    let open = header.tracking.unsettled.iter().find(|it| it.payee == payment.payee);
    if header.claim.plan != payment.plan
        || (open.is_none() && header.tracking.payee != payment.payee)
    {
        return Err(error::ABSENT.because("the claim has another plan or payee"));
    }
    if !header.is_decided() {
        return refuse("the claim is not decided");
    }
    if header.must_close(context)? {
        return refuse("the claim's record was withdrawn as misfiled");
    }
    let Some(open) = open else { return refuse("the claim is paid already") };
    let is_recovery = open.overpaid;
    if !is_recovery && !header.claim.flags.is_empty() {
        return refuse("the claim is flagged");
    }
    let case = Case::open(context, header)?;
    case.require_adopted()?;
    let covers = Covers::load(context, &clerk.msp, &case.account.patient)?;
    if case.is_outdated(&covers) {
        return refuse(
            "the member's cover has changed since the decision; adjudicate the claim again",
        );
    }
    if context.bytes(&keys::review(&clerk.msp, &case.account.patient))?.is_some()
        && case.assumes_too_much_used(context, &covers)?
    {
        return refuse(
            "the member's accumulators have fallen since the decision; adjudicate the claim again",
        );
    }
    if !is_recovery && amounts::total(&case.details.decision).insurer > 0 {
        double_cover::check(context, &case, &covers)?;
    }
    Ok(case)
}

/// A suspension stops payments, and no recovery.
fn check_payee(context: &mut Context<'_>, payee: &Id, net: i64) -> Result<(), ContractError> {
    let role = match person::find(context, payee)? {
        Some(payee) if payee.active || net < 0 => return Ok(()),
        payee => payee.map_or("payee", |it| it.role.as_str()),
    };
    Err(error::STATE
        .because(format!("the {role} is suspended, and is not paid until they are resumed"))
        .at("/payment/payee"))
}

fn line(case: &Case, payee: &Id) -> RemittanceLine {
    let Case { header, details, .. } = case;
    let reasons: BTreeSet<LineReason> =
        details.decision.iter().flat_map(|it| &it.reasons).copied().collect();
    RemittanceLine {
        claim: header.claim.id.clone(),
        patient: header.claim.patient.clone(),
        number: details.number.clone(),
        state: header.tracking.state,
        totals: amounts::total(&details.decision),
        reasons: Vec::from_iter(reasons),
        paid_before: details.paid_to(payee).unsigned_abs(),
        amount: case.balances().get(payee).copied().unwrap_or(0),
    }
}

/// What is left to pay of `net` after earlier overpayments, and the balances that change.
fn offset(
    context: &mut Context<'_>,
    clerk: &Subject,
    payment: &ClaimPayment,
    net: i64,
) -> Result<(u64, Vec<Overpayment>), ContractError> {
    if payment.offset_plans.len() > OFFSET_PLANS_MAX {
        return Err(codes::VALUE
            .because(format!("at most {OFFSET_PLANS_MAX} plans are offset"))
            .at("/payment/offsetPlans"));
    }
    let (own, options) = plan_options::load(context, &payment.plan)?;
    if net < 0 {
        let mut balance = overpayments::load(context, &own, &payment.payee)?;
        balance.amount =
            balance.amount.checked_add(net.unsigned_abs()).ok_or_else(remit::too_much)?;
        return Ok((0, vec![balance]));
    }
    let (mut left, mut changed) = (net.unsigned_abs(), Vec::new());
    let others: BTreeSet<&Id> = payment.offset_plans.iter().filter(|it| **it != own.id).collect();
    for id in std::iter::once(&own.id).chain(others) {
        let (plan, other) = plan_options::of_clerk(context, clerk, id)?;
        let is_billed_alike =
            options.billed.as_ref().zip(other.billed.as_ref()).is_none_or(|(a, b)| a == b);
        let mut balance = overpayments::load(context, &plan, &payment.payee)?;
        if plan.terms.currency == own.terms.currency
            && is_billed_alike
            && left.min(balance.amount) > 0
        {
            left -= amounts::take(&mut balance.amount, left);
            changed.push(balance);
        }
    }
    Ok((left, changed))
}

fn transfer(context: &mut Context<'_>, details: &RemittanceDetails) -> Result<(), ContractError> {
    let Remittance { id, clerk, practitioner, currency, total, .. } = &details.remittance;
    let refuse = |reason: &str| Err(codes::VALUE.because(reason).at("/payment/reference"));
    match (currency.is_on_ledger(), &details.reference) {
        (true, None) => {
            let due = receipt::Due {
                payer: clerk,
                payee: practitioner,
                currency: *currency,
                amount: *total,
                purpose: id,
            };
            remit::pay(context, &due, None, "/payment").map(drop)
        }
        (true, Some(_)) => refuse("this plan is paid on the ledger, and takes no bank reference"),
        (false, None) if *total != Amount::ZERO => {
            refuse("this plan is paid outside the ledger, and needs a bank reference")
        }
        (false, _) => Ok(()),
    }
}

fn settle(
    context: &mut Context<'_>,
    mut case: Case,
    remittance: &Remittance,
    line: &RemittanceLine,
) -> Result<(), ContractError> {
    remittances::store_services(context, &mut case, remittance)?;
    case.details.settlements.push(ClaimSettlement {
        remittance: Some(remittance.id.clone()),
        payee: remittance.practitioner.clone(),
        amount: line.amount,
        at: Some(remittance.at),
    });
    if case.balances().values().all(|it| *it == 0) {
        case.header.claim.remitted = case.header.claim.outcome.clone();
    }
    let address = remittances::line_address(&case.account, &case.header.claim, &remittance.id);
    case.account.put(address, line)?;
    case.save(context).map(drop)
}
