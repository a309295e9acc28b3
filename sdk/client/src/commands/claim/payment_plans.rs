//! `claim payment-plan`: a member pays their share of claims to the hospital in instalments.

mod paying;
mod view;

use std::sync::Arc;

use carecord_health::calendar::DAY_SECONDS;
use carecord_health::claims::PaymentPlan;
use carecord_health::claims::instalments::is_late;
use carecord_health::ids::Id;
use carecord_health::vocabulary::PlanStatus::{self, Active, Declined, Defaulted, Proposed};
use carecord_sdk::health::Call;
use carecord_sdk::health::calls::claims as calls;
use clap::{Args, Subcommand};

use super::options::{Plans, day};
use crate::claims::payment_plans::Schedule;
use crate::clock::now_unix_s;
use crate::commands::acting::{Acting, By, Nothing, Sought, Thing, meant};
use crate::error::Outcome;
use crate::output::Output;

#[derive(Debug, Args)]
#[command(subcommand_required = true, arg_required_else_help = true)]
pub(super) struct PaymentPlans {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// Propose a payment plan for a member's share of decided claims (insurer).
    Propose(By<Propose>),
    /// Accept a proposed payment plan (patient).
    Accept(By<Thing>),
    /// Decline a proposed payment plan (patient).
    Decline(By<Thing>),
    /// Pay an instalment in CARE, with its late fee if one is due (patient).
    Pay(By<paying::Numbered>),
    /// Record an instalment that your hospital has received by bank transfer (practitioner).
    Record(By<paying::Received>),
    /// Refund overpaid instalments from your CARE, or record their refund by bank transfer (practitioner).
    Refund(By<paying::Refund>),
    /// Make the rest of a payment plan due, once three unpaid instalments are late (insurer).
    Default(By<Thing>),
    /// List your payment plans (patient, practitioner or insurer).
    List(By<Nothing>),
    /// Show a payment plan with its instalments.
    Show(By<Thing>),
}

#[derive(Debug, Args)]
struct Propose {
    /// Claims of one member at one hospital: claim numbers, ids, or unique prefixes of ids.
    #[arg(required = true)]
    claims: Vec<String>,
    /// Number of instalments, 1 to 120.
    #[arg(long, value_name = "COUNT")]
    instalments: u32,
    /// Day on which the first instalment is due.
    #[arg(long, value_name = "DATE", value_parser = day)]
    first_due: i64,
    /// Days between two instalments.
    #[arg(long, default_value_t = 30, value_name = "DAYS")]
    every: u32,
    /// Days after its due day on which an instalment is not yet late.
    #[arg(long, default_value_t = 5, value_name = "DAYS")]
    grace: u32,
    /// Fee for the whole payment plan, in minor units. It is spread over the instalments.
    #[arg(long, default_value_t = 0, value_name = "AMOUNT")]
    fee: u64,
    /// Fee for each late instalment, in minor units.
    #[arg(long, default_value_t = 0, value_name = "AMOUNT")]
    late_fee: u64,
    #[command(flatten)]
    plans: Plans,
}

impl PaymentPlans {
    pub(super) async fn run(self, output: Output) -> Outcome<()> {
        match self.command {
            Command::Propose(by) => by.act(output, propose).await,
            Command::Accept(by) => {
                by.act(output, async |me, it| answer(me, it, Active, calls::accept_plan).await)
                    .await
            }
            Command::Decline(by) => {
                by.act(output, async |me, it| answer(me, it, Declined, calls::decline_plan).await)
                    .await
            }
            Command::Pay(by) => by.act(output, paying::pay).await,
            Command::Record(by) => by.act(output, paying::record).await,
            Command::Refund(by) => by.act(output, paying::refund).await,
            Command::Default(by) => by.act(output, default).await,
            Command::List(by) => by.act(output, view::list).await,
            Command::Show(by) => by.act(output, show).await,
        }
    }
}

async fn propose(me: &Acting, step: Propose) -> Outcome<()> {
    let (client, mut claims) = (step.plans.connect(me)?, Vec::new());
    for name in &step.claims {
        claims.push(Box::pin(client.find(name)).await?);
    }
    let schedule = Schedule {
        count: step.instalments,
        // An instalment is due at the end of its day.
        first_due: (step.first_due + 1) * DAY_SECONDS - 1,
        interval_days: step.every,
        grace_days: step.grace,
        fee: step.fee,
        late_fee: step.late_fee,
    };
    view::show(me, &Box::pin(client.propose_payment_plan(&claims, schedule)).await?, None);
    Ok(())
}

async fn answer(
    me: &Acting,
    thing: Thing,
    wanted: PlanStatus,
    call: fn(&Id) -> Call<PaymentPlan>,
) -> Outcome<()> {
    let (there, mut plan) = find(me, &thing, &[Proposed]).await?;
    if plan.status != wanted {
        plan = submit(&there, call(&plan.terms.id)).await?;
    }
    view::show(me, &plan, None);
    Ok(())
}

async fn default(me: &Acting, thing: Thing) -> Outcome<()> {
    let (there, mut plan) = find(me, &thing, &[Active]).await?;
    if plan.status != Defaulted {
        for (it, number) in plan.instalments.iter().zip(1..) {
            if it.paid.is_none() && !it.late && is_late(it, plan.terms.grace_days, now_unix_s()) {
                submit(&there, calls::mark_late(&plan.terms.id, number)).await?;
            }
        }
        plan = submit(&there, calls::default(&plan.terms.id)).await?;
    }
    view::show(me, &plan, None);
    Ok(())
}

async fn show(me: &Acting, thing: Thing) -> Outcome<()> {
    let (there, plan) = find(me, &thing, &[Proposed, Active, Defaulted]).await?;
    let credit =
        there.ask(async |it| it.call(calls::instalment_credit(&plan.terms.id)).await).await?;
    view::show(me, &plan, Some(&credit));
    Ok(())
}

/// The named plan, and the user on its channel. Without an id, plans in the `preferred` states come first.
async fn find(
    me: &Acting,
    Thing { id }: &Thing,
    preferred: &[PlanStatus],
) -> Outcome<(Arc<Acting>, PaymentPlan)> {
    let mut all =
        Box::pin(me.candidates(id.as_deref(), async |it| it.payment_plans().await)).await?;
    if id.is_none() && all.iter().any(|(_, plan)| preferred.contains(&plan.status)) {
        all.retain(|(_, plan)| preferred.contains(&plan.status));
    }
    meant(
        Sought::new("payment plan", "claim payment-plan list"),
        all,
        |(_, plan)| plan.terms.id.to_string(),
        id.as_deref(),
    )
}

async fn submit(there: &Acting, call: Call<PaymentPlan>) -> Outcome<PaymentPlan> {
    Box::pin(there.change(async |it| it.call(call.clone()).await)).await
}
