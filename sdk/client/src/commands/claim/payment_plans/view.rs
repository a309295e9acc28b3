//! Prints payment plans with the late fees that the contract would charge now. Amounts are in minor units.

use carecord_health::calendar;
use carecord_health::claims::PaymentPlan;
use carecord_health::claims::api::InstalmentCredit;
use carecord_health::claims::instalments::{self, Instalment};
use carecord_health::vocabulary::PlanStatus;
use carecord_sdk::fhir::date::date;
use serde_json::{Value, json};

use crate::clock::now_unix_s;
use crate::commands::acting::{Acting, Nothing};
use crate::commands::claim::report::{cell, fields, print};
use crate::error::Outcome;
use crate::output::table;

pub(super) async fn list(me: &Acting, _: Nothing) -> Outcome<()> {
    let mut plans = Box::pin(me.joined(async |it| it.payment_plans().await)).await?;
    plans.sort_by_key(|it| it.terms.first_due);
    let columns = [
        ("PAYMENT PLAN", "/terms/id"),
        ("STATE", "/status"),
        ("PATIENT", "/terms/patient"),
        ("PAYEE", "/creditor"),
        ("PAID", "/paid"),
        ("OUTSTANDING", "/outstanding"),
        ("LATE", "/late"),
    ];
    me.list(
        "paymentPlans",
        &Vec::from_iter(plans.iter().map(with_totals)),
        columns,
        "you are a party to no payment plan",
    );
    Ok(())
}

pub(super) fn show(me: &Acting, plan: &PaymentPlan, credit: Option<&InstalmentCredit>) {
    let mut value = with_totals(plan);
    if let Some(credit) = credit {
        value["credit"] = json!(credit);
    }
    print(me, "paymentPlan", &value, || {
        let (names, terms) = (me.session.names(), &plan.terms);
        let positive = |amount: u64| (amount > 0).then(|| amount.to_string());
        let method = if terms.currency.is_on_ledger() { "CARE" } else { "bank transfer" };
        let head = fields([
            ("Payment plan", Some(terms.id.to_string())),
            ("State", Some(plan.status.as_str().to_owned())),
            ("Patient", Some(names.of(&terms.patient))),
            ("Payee", Some(names.of(&plan.creditor))),
            ("Method", Some(method.to_owned())),
            ("Principal", positive(terms.principal)),
            ("Fee", positive(terms.fee)),
            ("Late fee", positive(terms.late_fee)),
            ("Days of grace", Some(terms.grace_days.to_string())),
            ("Lowered by", credit.and_then(|it| positive(it.reduction))),
            ("Overpaid", credit.and_then(|it| positive(it.refund_due))),
            ("Outstanding", Some(outstanding(plan).to_string())),
        ]);
        format!("{head}\n\n{}", schedule(plan))
    });
}

fn schedule(plan: &PaymentPlan) -> String {
    let day = |at: i64| date(calendar::day(at));
    let rows = plan.instalments.iter().zip(1_u32..).map(|(it, number)| {
        let late_fee = is_late(plan, it).then_some(plan.terms.late_fee);
        [
            number.to_string(),
            day(it.due),
            it.amount.to_string(),
            cell(late_fee),
            cell(it.paid.map(day)),
        ]
    });
    table(["NUMBER", "DUE", "AMOUNT", "LATE FEE", "PAID ON"], rows)
}

fn with_totals(plan: &PaymentPlan) -> Value {
    let paid = plan.instalments.iter().filter(|it| it.paid.is_some());
    let mut value = json!(plan);
    value["paid"] = paid.map(|it| with_late_fee(plan, it)).sum::<u64>().into();
    value["outstanding"] = outstanding(plan).into();
    value["late"] = unpaid(plan).filter(|it| is_late(plan, it)).count().into();
    value
}

pub(super) fn outstanding(plan: &PaymentPlan) -> u64 {
    unpaid(plan).map(|it| with_late_fee(plan, it)).sum()
}

pub(super) fn with_late_fee(plan: &PaymentPlan, instalment: &Instalment) -> u64 {
    instalments::owed(instalment, is_late(plan, instalment), plan.terms.late_fee)
        .unwrap_or(u64::MAX)
}

fn unpaid(plan: &PaymentPlan) -> impl Iterator<Item = &Instalment> {
    plan.instalments.iter().filter(|it| it.paid.is_none() && plan.status != PlanStatus::Declined)
}

fn is_late(plan: &PaymentPlan, instalment: &Instalment) -> bool {
    let is_open = instalment.paid.is_none() && plan.status != PlanStatus::Declined;
    instalment.late
        || is_open && instalments::is_late(instalment, plan.terms.grace_days, now_unix_s())
}
