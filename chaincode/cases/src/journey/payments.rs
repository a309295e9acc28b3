//! What a patient owes an insurer is paid in instalments, or not.

use serde_json::{Value, json};

use super::DAY;
use crate::{
    cast::Cast,
    play::{Play, args},
};

fn plan(c: &mut Cast, name: &str) -> Value {
    json!({"id": c.new_id(name), "patient": c.id("patient"), "claims": [], "currency": "CARE",
           "principal": 500, "fee": 0, "lateFee": 1, "graceDays": 1, "firstDue": c.now + DAY,
           "intervalDays": 1, "count": 5})
}

pub(super) fn pay(play: &mut Play<'_>) -> Result<(), String> {
    for name in ["instalments", "unwanted plan"] {
        // Whom it is proposed to decides on it.
        play.by("insurer")
            .own()
            .free(&["patient"])
            .call("claims:CreatePlan", |c| args![plan(c, name)])?;
    }
    let plan = |c: &mut Cast| args![c.id("instalments")];
    play.by("patient").call("claims:AcceptPlan", plan)?;
    play.by("patient").call("claims:DeclinePlan", |c| args![c.id("unwanted plan")])?;
    play.by("patient").call("claims:PayInstallment", |c| {
        args![json!({"plan": c.id("instalments"), "number": 1, "amount": 100})]
    })?;
    play.by("insurer").org().call("claims:PaymentPlan", plan)?;
    play.by("insurer").org().call("claims:InstalmentCredit", plan)?;
    play.by("insurer").org().own().call("claims:PaymentPlans", |_| args!["", "10"])?;
    play.pass(6 * DAY)?;
    for number in 2..=4 {
        play.by("insurer").org().call("claims:MarkLate", |c| args![c.id("instalments"), number])?;
    }
    play.by("insurer").org().call("claims:Default", plan)?;
    by_bank(play)
}

fn by_bank(play: &mut Play<'_>) -> Result<(), String> {
    play.by("insurer").own().free(&["patient"]).call("claims:CreatePlan", |c| {
        let mut plan = plan(c, "bank plan");
        plan["currency"] = json!("USD");
        args![plan]
    })?;
    play.by("patient").call("claims:AcceptPlan", |c| args![c.id("bank plan")])?;
    play.by("insurer").org().call("claims:RecordInstalment", |c| {
        args![json!({"plan": c.id("bank plan"), "number": 1, "amount": 100, "paid": c.now - DAY})]
    })?;
    play.by("insurer").org().call("claims:RefundInstalments", |c| args![c.id("bank plan"), 0])?;
    Ok(())
}
