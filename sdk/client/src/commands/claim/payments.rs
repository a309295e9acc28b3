//! `claim remit`, `claim overpayments` and `claim refund`.

use std::collections::{BTreeMap, BTreeSet};

use carecord_health::claims::api::{ClaimQuery, ClaimQueue, Overpayment, RemittanceDetails};
use carecord_health::ids::Id;
use clap::Args;
use serde::Serialize;
use serde_json::{Value, json};

use super::listing::explanations;
use super::members::names_of;
use super::options::{OnePlan, OptionalPlans, Plans};
use super::report::{cell, document, money, print, print_batch};
use crate::claims::{Batch, Client, PaymentOptions};
use crate::clock::moment;
use crate::commands::acting::Acting;
use crate::error::Outcome;
use crate::output::table;

#[derive(Debug, Args)]
pub(super) struct Remit {
    #[command(flatten)]
    plans: Plans,
    /// Reference of the bank transfer, for a plan that is not in CARE. Use a new one for each run: a repeat also lists the
    /// payments that are already recorded under it. It is visible in the channel's blocks.
    #[arg(long)]
    reference: Option<String>,
    /// Show the payments, and make none.
    #[arg(long)]
    dry_run: bool,
}

#[derive(Debug, Args)]
pub(super) struct Refund {
    /// The amount that was returned, in minor units. `claim remit` must have carried it forward.
    amount: u64,
    /// Who returned it: a user name or an id.
    #[arg(long, value_name = "USER")]
    payee: String,
    /// Reference of the transfer, which keeps it from being recorded twice. It is visible in the channel's blocks.
    #[arg(long)]
    reference: String,
    #[command(flatten)]
    plan: OnePlan,
}

/// An overpaid claim that no remittance has charged back yet, or a balance that was carried forward.
#[derive(Serialize)]
struct Debt {
    plan: Id,
    /// Several only if a claim was paid to one payee after another.
    payees: Vec<Id>,
    /// Absent if the caller cannot open the claim.
    amount: Option<u64>,
    currency: Option<String>,
    claim: Option<Id>,
    number: Option<String>,
}

pub(super) async fn remit(me: &Acting, step: Remit) -> Outcome<()> {
    let client = step.plans.connect(me)?;
    let mut earlier = Vec::new();
    let batch = if step.dry_run {
        let Batch { done, failed, held } = client.preview_payments().await?;
        Batch { done: done.into_iter().map(|it| it.details).collect(), failed, held }
    } else if let Some(reference) = &step.reference {
        let run = client.pay_under(reference).await?;
        earlier = run.earlier;
        run.batch
    } else {
        client.pay_all(&PaymentOptions::default()).await?
    };
    let payments = Payment::all(&client, &batch.done).await?;
    let mut value = document("payments", &Vec::from_iter(payments.iter().map(payment)));
    // They stay apart, because a script that reuses its reference transfers all of `payments`.
    let earlier = Payment::all(&client, &earlier).await?;
    value["recordedEarlier"] = earlier.iter().map(payment).collect();
    if !earlier.is_empty() {
        me.output.warning(&format!(
            "an earlier run has recorded these payments under this reference. Transfer them if that run has not:\n{}",
            payments_table(me, &earlier)
        ));
    }
    if step.dry_run {
        value["dryRun"] = true.into();
        me.output.text("Dry run: nothing is paid.");
    }
    if payments.is_empty() && batch.failed.is_empty() && batch.held.is_empty() {
        me.note("no decided claim is waiting for payment. `carecord claim adjudicate` decides submitted claims, and `carecord claim list` shows their states");
    }
    print_batch(me, value, &batch, || payments_table(me, &payments))
}

/// A remittance with the currency in which it is paid.
pub(super) struct Payment {
    pub details: RemittanceDetails,
    pub currency: String,
}

impl Payment {
    pub(super) async fn all(client: &Client, all: &[RemittanceDetails]) -> Outcome<Vec<Self>> {
        let mut payments = Vec::new();
        for details in all.iter().cloned() {
            payments.push(Self { currency: client.paid_in(&details).await?, details });
        }
        Ok(payments)
    }
}

/// The remittance with its details in one object.
pub(super) fn payment(Payment { details, currency }: &Payment) -> Value {
    let mut value = json!(details.remittance);
    value["currency"] = json!(currency);
    value["plan"] = json!(details.plan);
    value["reference"] = json!(details.reference);
    value["offset"] = json!(details.offset);
    value["carriedForward"] = json!(details.carried_forward);
    value
}

/// Scripts read the first four columns, so their order and their unit are fixed.
pub(super) fn payments_table(me: &Acting, payments: &[Payment]) -> String {
    let names = me.session.names();
    let row = |Payment { details: it, currency }: &Payment| {
        [
            it.remittance.id.to_string(),
            names.of(&it.remittance.practitioner),
            it.remittance.total.0.to_string(),
            moment(it.remittance.at),
            currency.clone(),
            it.remittance.claims.len().to_string(),
            it.offset.to_string(),
            it.carried_forward.to_string(),
            cell(it.reference.as_ref()),
        ]
    };
    table(
        [
            "PAYMENT",
            "TO",
            "TOTAL (MINOR UNITS)",
            "WHEN",
            "IN",
            "CLAIMS",
            "OFFSET",
            "CARRIED FORWARD",
            "REFERENCE",
        ],
        payments.iter().map(row),
    )
}

pub(super) async fn overpayments(me: &Acting, plans: OptionalPlans) -> Outcome<()> {
    let client = plans.connect(me)?;
    let balance = |Overpayment { plan, payee, amount, .. }| Debt {
        plan,
        payees: vec![payee],
        amount: Some(amount),
        currency: None,
        claim: None,
        number: None,
    };
    let mut debts = Vec::from_iter(client.overpayments().await?.into_iter().map(balance));
    let query = ClaimQuery { queue: Some(ClaimQueue::Overpaid), ..ClaimQuery::default() };
    let claims = client.list(&query).await?;
    for (claim, details) in claims.iter().zip(explanations(me, &client, &claims).await?) {
        let overpaid = claim.entry.unsettled.iter().filter(|it| it.overpaid);
        debts.push(Debt {
            plan: claim.claim().plan.clone(),
            payees: overpaid.map(|it| it.payee.clone()).collect(),
            amount: details.as_ref().map(|it| it.overpaid),
            currency: None,
            claim: Some(claim.claim().id.clone()),
            number: details.and_then(|it| it.number),
        });
    }
    let mut currencies = BTreeMap::new();
    for plan in BTreeSet::from_iter(debts.iter().map(|it| it.plan.clone())) {
        let currency = client.currency_of(&plan).await?;
        currencies.extend(currency.map(|it| (plan, it)));
    }
    for debt in &mut debts {
        debt.currency = currencies.get(&debt.plan).map(|it| it.code.clone());
    }
    let row = |it: &Debt| {
        let claim = it.number.as_deref().or_else(|| it.claim.as_ref().map(Id::as_str));
        let amount = it.amount.map(|minor| money(currencies.get(&it.plan), minor));
        let source = cell(claim.or(Some("(carried forward)")));
        [names_of(me, &it.payees), cell(amount), source, it.plan.to_string()]
    };
    print(me, "overpayments", &debts, || {
        table(["PAYEE", "OWES", "CLAIM", "PLAN"], debts.iter().map(row))
    });
    Ok(())
}

pub(super) async fn refund(me: &Acting, step: Refund) -> Outcome<()> {
    let (client, payee) = (step.plan.connect(me)?, me.id_of(&step.payee)?);
    let left = client.record_refund(&payee, step.amount, Some(step.reference.as_str())).await?;
    print(me, "overpayment", &left, || {
        let owed = money(&client.billed(&left.plan), left.amount);
        format!("the refund is recorded. {} has a remaining balance of {owed}", step.payee)
    });
    Ok(())
}
