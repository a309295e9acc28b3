//! Plans, members, and what is asked before a service is given.

use carecord_chaincode::{Context, ContractError, codes, json_object};

use crate::{
    calendar,
    claims::{
        Authorisation, Enrolment, Plan,
        api::PlanOptions,
        cover_change,
        events::{CLAIM_PLAN_CHANGED, ThingChange},
        keys,
        lookup::untaken,
        plan_rules,
        terms::Terms,
    },
    error,
    ids::{Commitment, Id, MspId},
    model::Org,
    person, policy, state_keys, store,
    vocabulary::{OrgKind, Role},
};

/// Most organisations in a plan's network.
pub const NETWORK_MAX: usize = 1_000;

json_object! {
    /// A plan as an insurer registers it.
    pub struct NewPlan {
        /// Chosen by the client.
        pub id: Id,
        /// What everybody sees.
        pub terms: Terms,
        /// The commitment to the schedule.
        pub schedule: Commitment,
        /// The organisations whose providers are in the network, sorted.
        pub network: Vec<MspId>,
    }
}

json_object! {
    /// A member as an insurer enrols them.
    pub struct NewEnrolment {
        /// Chosen by the client.
        pub id: Id,
        /// The plan.
        pub plan: Id,
        /// The patient.
        pub member: Id,
        /// The commitment to the member's secret.
        pub secret: Commitment,
        /// The first day that is covered, days since 1970.
        pub from: i64,
        /// The last day that is covered, days since 1970.
        pub until: i64,
    }
}

json_object! {
    /// What a provider asks to be authorised.
    pub struct NewAuthorisation {
        /// Chosen by the client.
        pub id: Id,
        /// For which member.
        pub enrolment: Id,
        /// The commitment to the service.
        pub service: Commitment,
    }
}

json_object! {
    /// Whether a provider's services to a member are covered today.
    pub struct Eligibility {
        /// Whether today is a covered day.
        pub covered: bool,
        /// Whether the caller's organisation is in the network.
        pub in_network: bool,
        /// The plan.
        pub plan: Id,
        /// The commitment to its schedule.
        pub schedule: Commitment,
    }
}

/// `RegisterPlan(plan, options)`.
pub(crate) fn register(
    context: &mut Context<'_>,
    new: NewPlan,
    options: Option<PlanOptions>,
) -> Result<Plan, ContractError> {
    let clerk = person::caller(context)?;
    new.terms.check()?;
    if new.network.len() > NETWORK_MAX || !new.network.windows(2).all(|pair| pair[0] < pair[1]) {
        let reason = "a network has at most 1000 organisations, sorted, each once";
        return Err(codes::VALUE.because(reason).at("/plan/network"));
    }
    for msp in &new.network {
        let org: Option<Org> = context.get(&state_keys::identity::org(msp))?;
        if org.is_none_or(|org| org.kind != OrgKind::Hospital) {
            let reason = "an organisation of the network is no registered hospital";
            return Err(error::ABSENT.because(reason).at("/plan/network"));
        }
    }
    let key = keys::plan(&new.id);
    untaken(context, &key, "/plan/id")?;
    let NewPlan { id, terms, schedule, network } = new;
    let plan = Plan {
        id,
        insurer: clerk.msp.clone(),
        clerk: clerk.id,
        terms,
        schedule,
        network,
        registered: context.now(),
    };
    context.put(&key, &plan)?;
    policy::protect(context, &clerk.msp, &[key])?;
    if let Some(options) = options {
        options.check()?;
        let key = keys::plan_options(&plan.id);
        context.put(&key, &options)?;
        policy::protect(context, &clerk.msp, &[key])?;
    }
    plan_rules::register(context, &plan)?;
    // A channel without enrolments has nothing to migrate.
    if context.composite_range(keys::ENROLMENT, &[], 1)?.is_empty() {
        context.put_bytes(&keys::indexed(), store::MARK)?;
    }
    context.event(CLAIM_PLAN_CHANGED, &ThingChange { id: plan.id.clone() })?;
    Ok(plan)
}

/// `Enroll(enrolment)`: nothing is told of the member by it, and nothing is claimed without their consent.
pub(crate) fn enroll(
    context: &mut Context<'_>,
    new: NewEnrolment,
) -> Result<Enrolment, ContractError> {
    let clerk = person::caller(context)?;
    let absent =
        || error::ABSENT.because("no such plan of the caller's insurer, or no such patient");
    let plan: Plan = context.get(&keys::plan(&new.plan))?.ok_or_else(absent)?;
    if plan.insurer != clerk.msp {
        return Err(absent());
    }
    person::patient(context, &new.member)?.ok_or_else(absent)?;
    if new.until < new.from || new.from < calendar::DAY_MIN || new.until > calendar::DAY_MAX {
        let reason = "the cover ends before it begins, or is not from 1900 to 9999";
        return Err(codes::VALUE.because(reason).at("/enrolment/until"));
    }
    let key = keys::enrolment(&new.id);
    untaken(context, &key, "/enrolment/id")?;
    let NewEnrolment { id, plan, member, secret, from, until } = new;
    let (insurer, registered) = (clerk.msp, context.now());
    let enrolment = Enrolment { id, plan, insurer, member, secret, from, until, registered };
    cover_change::add(context, &enrolment)?;
    context.event(CLAIM_PLAN_CHANGED, &ThingChange { id: enrolment.id.clone() })?;
    Ok(enrolment)
}

/// `CheckEligibility(enrolmentId)`: for the member, their insurer, and any practitioner to whom one of them gave the id.
pub(crate) fn check_eligibility(
    context: &mut Context<'_>,
    id: Id,
) -> Result<Eligibility, ContractError> {
    let caller = person::caller(context)?;
    let absent = || error::ABSENT.because("no such enrolment");
    let enrolment: Enrolment = context.get(&keys::enrolment(&id))?.ok_or_else(absent)?;
    let concerned = match caller.role {
        Role::Patient => caller.id == enrolment.member,
        Role::Insurer => caller.msp == enrolment.insurer,
        _ => true,
    };
    if !concerned {
        return Err(absent());
    }
    let plan: Plan = context.get(&keys::plan(&enrolment.plan))?.ok_or_else(absent)?;
    let today = calendar::day(context.now());
    Ok(Eligibility {
        covered: (enrolment.from..=enrolment.until).contains(&today),
        in_network: plan.network.contains(&caller.msp),
        plan: plan.id,
        schedule: plan.schedule,
    })
}

/// `PriorAuth(authorisation)`.
pub(crate) fn prior_auth(
    context: &mut Context<'_>,
    new: NewAuthorisation,
) -> Result<Authorisation, ContractError> {
    let practitioner = person::caller(context)?;
    let absent = || error::ABSENT.because("no such enrolment");
    let enrolment: Enrolment = context.get(&keys::enrolment(&new.enrolment))?.ok_or_else(absent)?;
    let key = keys::authorisation(&new.id);
    untaken(context, &key, "/authorisation/id")?;
    let authorisation = Authorisation {
        id: new.id,
        enrolment: new.enrolment,
        insurer: enrolment.insurer.clone(),
        provider: practitioner.msp.clone(),
        practitioner: practitioner.id,
        service: new.service,
        decision: None,
        until: None,
        asked: context.now(),
    };
    context.put(&key, &authorisation)?;
    context
        .put_bytes(&keys::authorisation_of(&enrolment.member, &authorisation.id), store::MARK)?;
    policy::protect_both(context, &enrolment.insurer, &practitioner.msp, &[key])?;
    context.event(CLAIM_PLAN_CHANGED, &ThingChange { id: authorisation.id.clone() })?;
    Ok(authorisation)
}

/// `Authorisation(authorisationId)`.
pub(crate) fn authorisation(
    context: &mut Context<'_>,
    id: Id,
) -> Result<Authorisation, ContractError> {
    let caller = person::caller(context)?;
    let found: Option<Authorisation> = context.get(&keys::authorisation(&id))?;
    let found = found.filter(|it| match caller.role {
        Role::Insurer => it.insurer == caller.msp,
        _ => it.provider == caller.msp,
    });
    found.ok_or_else(|| error::ABSENT.because("no such authorisation of the caller"))
}
