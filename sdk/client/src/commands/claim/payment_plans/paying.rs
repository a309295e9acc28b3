//! Pays or records one instalment. The user names its number, so a repeated command never pays the next one.

use carecord_health::calendar::DAY_SECONDS;
use carecord_health::claims::instalments::Instalment;
use carecord_health::claims::{Payment, PaymentPlan, ReceivedInstalment};
use carecord_health::vocabulary::PlanStatus::{self, Active, Defaulted, Paid};
use carecord_sdk::health::calls::claims as calls;
use clap::Args;

use super::{find, submit, view};
use crate::codes::Code;
use crate::commands::acting::{Acting, Thing};
use crate::commands::claim::options::{day, today};
use crate::error::{Failure, Outcome};

/// Paid plans are included, so that repeating the last payment of one plan does not select another.
const AGREED: &[PlanStatus] = &[Active, Defaulted, Paid];
const ALREADY_PAID: &str = "this instalment is already paid, and nothing changed";

#[derive(Debug, Args)]
pub(super) struct Numbered {
    #[command(flatten)]
    plan: Thing,
    /// The instalment's number, from 1. Instalments are paid in order.
    #[arg(long)]
    number: u32,
}

#[derive(Debug, Args)]
pub(super) struct Received {
    #[command(flatten)]
    instalment: Numbered,
    /// The amount received, in minor units. It must equal the instalment plus any late fee.
    #[arg(long)]
    amount: u64,
    /// Day on which the patient paid. Default: today.
    #[arg(long, value_name = "DATE", value_parser = day)]
    on: Option<i64>,
}

#[derive(Debug, Args)]
pub(super) struct Refund {
    #[command(flatten)]
    plan: Thing,
    /// The amount, in minor units. It must equal what `show` reports as overpaid.
    #[arg(long)]
    amount: u64,
}

pub(super) async fn pay(me: &Acting, Numbered { plan, number }: Numbered) -> Outcome<()> {
    let (there, mut plan) = find(me, &plan, AGREED).await?;
    if !plan.terms.currency.is_on_ledger() {
        return Err(Failure::new(Code::Argument, "this payment plan is paid by bank transfer")
            .hint("pay the hospital, which then runs `carecord claim payment-plan record`"));
    }
    let instalment = numbered(&plan, number)?;
    if instalment.paid.is_some() {
        me.note(ALREADY_PAID);
    } else {
        let amount = view::with_late_fee(&plan, instalment);
        let is_next = plan
            .instalments
            .iter()
            .find(|it| it.paid.is_none())
            .is_some_and(|it| std::ptr::eq(it, instalment));
        // Tokens cannot leave a circle, so none are moved for a payment that the contract will refuse.
        if is_next && AGREED.contains(&plan.status) && plan.terms.patient == *me.own_id() {
            Box::pin(there.cover_within(amount.into(), view::outstanding(&plan).into())).await?;
        }
        let payment = Payment { plan: plan.terms.id, number, amount, receipt: None };
        plan = submit(&there, calls::pay_installment(&payment)).await?;
    }
    view::show(me, &plan, None);
    Ok(())
}

pub(super) async fn record(me: &Acting, step: Received) -> Outcome<()> {
    let Received { instalment: Numbered { plan, number }, amount, on } = step;
    let (there, mut plan) = find(me, &plan, AGREED).await?;
    let instalment = numbered(&plan, number)?;
    if instalment.paid.is_some() && view::with_late_fee(&plan, instalment) == amount {
        me.note(ALREADY_PAID);
    } else {
        let paid = on.unwrap_or_else(today) * DAY_SECONDS;
        let received = ReceivedInstalment { plan: plan.terms.id, number, amount, paid };
        plan = submit(&there, calls::record_instalment(&received)).await?;
    }
    view::show(me, &plan, None);
    Ok(())
}

pub(super) async fn refund(me: &Acting, Refund { plan, amount }: Refund) -> Outcome<()> {
    let (there, plan) = find(me, &plan, AGREED).await?;
    let call = calls::refund_instalments(&plan.terms.id, amount);
    let credit = Box::pin(there.change(async |it| it.call(call.clone()).await)).await?;
    view::show(me, &plan, Some(&credit));
    Ok(())
}

fn numbered(plan: &PaymentPlan, number: u32) -> Outcome<&Instalment> {
    number.checked_sub(1).and_then(|at| plan.instalments.get(at as usize)).ok_or_else(|| {
        Failure::new(Code::Argument, format!("the payment plan has no instalment {number}"))
            .hint("`carecord claim payment-plan show` lists its instalments")
    })
}
