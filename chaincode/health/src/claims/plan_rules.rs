//! Stores a plan's benefit rules and dated prices, encrypted under the salt of its schedule.
//!
//! Every filing brings that salt. So any copy of the plan file keeps working when prices change.

use carecord_chaincode::{Context, ContractError};
use serde::{Serialize, de::DeserializeOwned};

use crate::{
    claims::{
        account,
        api::{BenefitRules, DatedPrice},
        cipher,
        events::{CLAIM_PLAN_CHANGED, ThingChange},
        keys,
        model::Plan,
        opening::{self, Kind},
        plan_options, prices,
        terms::Schedule,
    },
    ids::Id,
    person, policy,
};

/// The transient field `schedule`.
pub(super) fn schedule(context: &mut Context<'_>, plan: &Plan) -> Result<Schedule, ContractError> {
    let schedule: Schedule = opening::open(context, "schedule", Kind::Schedule, &plan.schedule)?;
    schedule.check()?;
    Ok(schedule)
}

/// Stores the transient fields `rules` and `prices` of a new plan, if it has rules.
pub(super) fn register(context: &mut Context<'_>, plan: &Plan) -> Result<(), ContractError> {
    let Some(rules) = opening::optional::<BenefitRules>(context, "rules")? else { return Ok(()) };
    rules.check()?;
    let salt = schedule(context, plan)?.salt;
    write(context, plan, &salt, keys::rules(&plan.id), &rules)?;
    // Like the terms, the yearly limits are public. Eligibility needs them without the schedule.
    context.put(&keys::limits(&plan.id), &rules.limits)?;
    policy::protect(context, &plan.insurer, &[keys::limits(&plan.id)])?;
    add_prices(context, plan, &salt)
}

/// Whether the plan has benefit rules.
pub(super) fn exist(context: &mut Context<'_>, plan: &Id) -> Result<bool, ContractError> {
    Ok(context.bytes(&keys::limits(plan))?.is_some())
}

/// `SetPrices(planId)`.
pub(crate) fn set_prices(context: &mut Context<'_>, id: Id) -> Result<(), ContractError> {
    let clerk = person::caller(context)?;
    let (plan, _) = plan_options::of_clerk(context, &clerk, &id)?;
    let salt = schedule(context, &plan)?.salt;
    add_prices(context, &plan, &salt)?;
    context.event(CLAIM_PLAN_CHANGED, &ThingChange { id })
}

fn add_prices(context: &mut Context<'_>, plan: &Plan, salt: &Id) -> Result<(), ContractError> {
    let key = keys::prices(&plan.id);
    let all = prices::merge(read(context, salt, &key)?, opening::plain(context, "prices")?)?;
    write(context, plan, salt, key, &all)
}

/// A claim without the salt was stored before plans had rules or dated prices.
pub(super) fn load(
    context: &mut Context<'_>,
    plan: &Id,
    salt: Option<&Id>,
) -> Result<(BenefitRules, Vec<DatedPrice>), ContractError> {
    let Some(salt) = salt else { return Ok(Default::default()) };
    Ok((read(context, salt, &keys::rules(plan))?, read(context, salt, &keys::prices(plan))?))
}

fn read<T: DeserializeOwned + Default>(
    context: &mut Context<'_>,
    salt: &Id,
    key: &str,
) -> Result<T, ContractError> {
    let Some(stored) = context.bytes(key)? else { return Ok(T::default()) };
    account::decode(&cipher::decrypt(salt.as_str().as_bytes(), key, &stored)?)
}

fn write(
    context: &mut Context<'_>,
    plan: &Plan,
    salt: &Id,
    key: String,
    value: &impl Serialize,
) -> Result<(), ContractError> {
    let json = account::encode(value)?;
    let stored = cipher::encrypt(salt.as_str().as_bytes(), &key, context.tx_id(), json)?;
    context.put_bytes(&key, stored)?;
    policy::protect(context, &plan.insurer, &[key])
}
