//! Stores a plan's benefit rules and dated prices, encrypted under the salt of its schedule.
//!
//! Every filing brings that salt. So any copy of the plan file keeps working when prices change.

use std::collections::BTreeSet;

use carecord_chaincode::{Context, ContractError};
use serde::{Serialize, de::DeserializeOwned};

use crate::{
    claims::{
        account,
        api::{BenefitRules, DatedPrice},
        cipher,
        details::Details,
        events::{CLAIM_PLAN_CHANGED, ThingChange},
        keys,
        model::Plan,
        opening::{self, Kind},
        plan_options,
        prices::{self, PRICES_PER_VALUE, PriceList},
        terms::Schedule,
    },
    error,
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
    if !is_long(context, &plan.id)? {
        if all.len() <= PRICES_PER_VALUE {
            return write(context, plan, salt, key, &all);
        }
        context.put(&keys::long_list(&plan.id), &true)?;
        policy::protect(context, &plan.insurer, &[keys::long_list(&plan.id)])?;
        write(context, plan, salt, key, &Vec::<DatedPrice>::new())?;
    }
    let part_of = |price: &DatedPrice| keys::price_part(&plan.id, &price.tag);
    for new in all.chunk_by(|one, next| part_of(one) == part_of(next)) {
        let key = part_of(&new[0]);
        let part = prices::merge(read(context, salt, &key)?, new.to_vec())?;
        if part.len() > PRICES_PER_VALUE {
            return Err(error::LIMIT.because("the plan has no room for more dated prices"));
        }
        write(context, plan, salt, key, &part)?;
    }
    Ok(())
}

/// The read stays out of the read set, so that transactions under other plans are the same as on an older peer. That is safe
/// because every caller reads the plan's single list too, which changes when the mark is written.
fn is_long(context: &mut Context<'_>, plan: &Id) -> Result<bool, ContractError> {
    Ok(context.peek::<bool>(&keys::long_list(plan))?.is_some())
}

/// The rules, and the prices that can apply to a claim. One without a salt was stored before plans had either.
pub(super) fn load(
    context: &mut Context<'_>,
    plan: &Id,
    claim: &Details,
) -> Result<(BenefitRules, PriceList), ContractError> {
    let Some(salt) = &claim.schedule_salt else { return Ok(Default::default()) };
    let prices = read(context, salt, &keys::prices(plan))?;
    let mut list = PriceList { prices, is_long: is_long(context, plan)? };
    if list.is_long {
        assert!(list.prices.is_empty(), "a long list is only in its parts");
        let further =
            claim.annex.iter().flat_map(|annex| &annex.lines).flat_map(|line| &line.codes);
        let tags = claim.lines.iter().flat_map(|line| &line.tags).chain(further);
        // The parts are in the order of their tags.
        for key in BTreeSet::from_iter(tags.map(|tag| keys::price_part(plan, tag))) {
            list.prices.extend(read::<Vec<DatedPrice>>(context, salt, &key)?);
        }
    }
    Ok((rules(context, plan, salt)?, list))
}

pub(super) fn rules(
    context: &mut Context<'_>,
    plan: &Id,
    salt: &Id,
) -> Result<BenefitRules, ContractError> {
    read(context, salt, &keys::rules(plan))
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
