//! Queries about members and their eligibility.

use carecord_chaincode::{Context, ContractError};

use crate::{
    claims::{
        account::Account,
        api::{Accumulator, Benefits, YearlyLimit},
        counters::Counter,
        coverage::{self, Covers},
        index, keys,
        model::Enrolment,
        plan_options,
        usage::Usage,
    },
    ids::Id,
    page::Page,
    person,
    vocabulary::Role,
};

/// `Members(planId, after, limit)`.
pub(crate) fn members(
    context: &mut Context<'_>,
    plan: Id,
    after: String,
    limit: u32,
) -> Result<Page<Enrolment>, ContractError> {
    let clerk = person::caller(context)?;
    plan_options::of_clerk(context, &clerk, &plan)?;
    index::scan(context, (keys::ENROLMENT, &[]), after, limit, |context, ids| {
        Ok(Some(coverage::enrolment(context, &ids[0])?)
            .filter(|it| it.plan == plan && it.has_days()))
    })
}

/// `Coverage(patientId)`. A practitioner sees it for their hospital's patients, and for plans with their hospital in the network.
pub(crate) fn coverage(
    context: &mut Context<'_>,
    patient: Id,
) -> Result<Vec<Enrolment>, ContractError> {
    let caller = person::caller(context)?;
    let is_home = person::find(context, &patient)?.is_some_and(|it| it.msp == caller.msp);
    let mut visible = Vec::new();
    for cover in coverage::of_patient(context, &patient)? {
        let may_read = match caller.role {
            Role::Patient => caller.id == patient,
            Role::Insurer => caller.msp == cover.insurer,
            _ => {
                is_home || plan_options::load(context, &cover.plan)?.0.network.contains(&caller.msp)
            }
        };
        if may_read && cover.has_days() {
            visible.push(cover);
        }
    }
    Ok(visible)
}

/// `Benefits(patientId, day)`.
pub(crate) fn benefits(
    context: &mut Context<'_>,
    patient: Id,
    day: i64,
) -> Result<Vec<Benefits>, ContractError> {
    let covers = coverage(context, patient.clone())?;
    coverage::check_period(day, day, "/day")?;
    let mut all = Vec::new();
    for cover in covers.into_iter().filter(|it| it.overlaps(day, day)) {
        all.push(covered(context, cover, day)?);
    }
    if all.is_empty() {
        all.push(Benefits {
            patient,
            day,
            covered: false,
            enrolment: None,
            plan: None,
            currency: None,
            in_network: false,
            year_start: None,
            year_end: None,
            complete: true,
            deductible_left: None,
            out_of_pocket_left: None,
            elsewhere_as_of: None,
        });
    }
    Ok(all)
}

fn covered(
    context: &mut Context<'_>,
    cover: Enrolment,
    day: i64,
) -> Result<Benefits, ContractError> {
    let (plan, options) = plan_options::load(context, &cover.plan)?;
    let start = options.year_start(day);
    let covers = Covers::load(context, &cover.insurer, &cover.member)?;
    let (usage, is_readable) = match Account::try_open(context, &cover.insurer, &cover.member)? {
        Some(account) => (Usage::load(context, &account)?, true),
        None => (
            Usage::default(),
            context.bytes(&keys::counted(&cover.insurer, &cover.member))?.is_none(),
        ),
    };
    let currency = options.billed.or_else(|| usage.currency_of(&plan.id));
    // An external plan's accumulators are in the insurer's own system.
    let is_counted = is_readable && !keys::is_external(context, &plan.id)?;
    let complete = is_counted && usage.unadopted(context, &covers, Some(start))?.is_empty();
    let billed = currency.as_deref().unwrap_or_default();
    let used = usage
        .further_counters(billed)
        .plus(usage.used(context, &covers, start, billed)?.counts(start));
    let limits: Vec<YearlyLimit> = context.get(&keys::limits(&plan.id))?.unwrap_or_default();
    let left = |of: Accumulator, person: u64| {
        let family =
            limits.iter().find(|it| it.of == of).and_then(|it| it.family).unwrap_or(u64::MAX);
        let together = used.get(&Counter::Family(start, of.as_str().to_owned()));
        person
            .saturating_sub(used.get(&Counter::of(start, of)))
            .min(family.saturating_sub(together))
    };
    let caller = person::caller(context)?;
    let at = if caller.role == Role::Practitioner {
        Some(caller)
    } else {
        person::find(context, &cover.member)?
    };
    Ok(Benefits {
        patient: cover.member.clone(),
        day,
        covered: true,
        currency,
        in_network: at.is_some_and(|it| plan.network.contains(&it.msp)),
        year_start: Some(start),
        year_end: Some(plan_options::year_end(start)),
        complete,
        deductible_left: complete.then(|| left(Accumulator::Deductible, plan.terms.deductible)),
        out_of_pocket_left: plan
            .terms
            .out_of_pocket_max
            .filter(|_| complete)
            .map(|max| left(Accumulator::OutOfPocket, max)),
        elsewhere_as_of: usage.elsewhere_as_of,
        enrolment: Some(cover),
        plan: Some(plan),
    })
}
