//! What a front desk should collect from a member, and whether it could claim at all.

use carecord_chaincode::{Context, ContractError, codes};
use serde::{Deserialize, Serialize};

use crate::{
    calendar,
    claims::{
        account::{Account, Address},
        api::{BenefitRules, BenefitStatement, DeskBenefits, ServiceBenefit},
        benefits,
        categories::{CATEGORIES_MAX, Selectors},
        coverage::{self, Covers},
        keys, line_rules,
        model::Plan,
        opening, payment_consent, plan_options, plan_rules,
        terms::Schedule,
        text,
    },
    error,
    ids::Id,
    model::Subject,
    person,
    vocabulary::Role,
};

/// A statement as the member's account holds it.
#[derive(Serialize, Deserialize)]
struct Stored {
    statement: BenefitStatement,
    at: i64,
}

impl BenefitStatement {
    /// Refuses what `StateBenefits` would refuse.
    pub fn check(&self) -> Result<(), ContractError> {
        let mut sharings = self.services.iter().flat_map(|service| &service.sharing);
        if self.services.len() > CATEGORIES_MAX || !sharings.all(|sharing| sharing.is_valid()) {
            let reason =
                "the statement has too many services, or too large an amount or percentage";
            return Err(codes::VALUE.because(reason).at("/statement"));
        }
        let mut names = self.services.iter().flat_map(|service| &service.name);
        names.try_for_each(|name| text::check_name(name, "/statement/services"))
    }
}

/// `StateBenefits(planId, patientId, asOf)`.
pub(crate) fn state(
    context: &mut Context<'_>,
    plan: Id,
    patient: Id,
    as_of: i64,
) -> Result<(), ContractError> {
    let clerk = person::caller(context)?;
    plan_options::of_clerk(context, &clerk, &plan)?;
    Covers::of_member(context, &clerk.msp, &patient)?;
    if !keys::is_external(context, &plan)? {
        let reason = "the plan is computed, so its benefits follow from its rules";
        return Err(error::STATE.because(reason).at("/planId"));
    }
    let statement: BenefitStatement = opening::plain(context, "statement")?;
    statement.check()?;
    let mut account = Account::open(context, &clerk.msp, &patient)?;
    account
        .put(address(&account, &plan), &Stored { statement, at: as_of.clamp(0, context.now()) })?;
    account.save(context)
}

/// `DeskBenefits(planId, patientId, day)`: for those who may see that cover.
pub(crate) fn get(
    context: &mut Context<'_>,
    id: Id,
    patient: Id,
    day: i64,
) -> Result<DeskBenefits, ContractError> {
    let caller = person::caller(context)?;
    if benefits::coverage(context, patient.clone())?.iter().all(|cover| cover.plan != id) {
        return Err(error::ABSENT.because("the patient is not a member of this plan"));
    }
    coverage::check_period(day, day, "/day")?;
    let (plan, options) = plan_options::load(context, &id)?;
    let external = keys::is_external(context, &id)?;
    let has_consent = has_consent(context, &caller, &plan, &patient)?;
    let mut answer = DeskBenefits { external, has_consent, benefits: None, stated: None };
    if external {
        let Some(account) = Account::try_open(context, &plan.insurer, &patient)? else {
            return Ok(answer);
        };
        let stored: Option<Stored> = account.get(context, &address(&account, &id))?;
        // What was left of last year's deductible says nothing about this year's.
        let is_of_year = |stored: &Stored| {
            options.year_start(calendar::day(stored.at)) == options.year_start(day)
        };
        (answer.benefits, answer.stated) =
            stored.filter(is_of_year).map(|stored| (stored.statement, stored.at)).unzip();
    } else if context.stub().transient().contains_key("schedule") {
        let schedule = plan_rules::schedule(context, &plan)?;
        let rules = plan_rules::rules(context, &id, &schedule.salt)?;
        let service: Option<Vec<Id>> = opening::optional(context, "service")?;
        let hospital = match caller.role {
            Role::Practitioner => Some(caller.msp),
            _ => person::find(context, &patient)?.map(|member| member.msp),
        };
        let in_network = hospital.is_some_and(|hospital| plan.network.contains(&hospital));
        let services = computed(&plan, (&schedule, &rules), service.as_deref(), in_network);
        answer.benefits = Some(BenefitStatement { services, ..BenefitStatement::default() });
    }
    Ok(answer)
}

fn has_consent(
    context: &mut Context<'_>,
    caller: &Subject,
    plan: &Plan,
    patient: &Id,
) -> Result<Option<bool>, ContractError> {
    if caller.role != Role::Practitioner {
        return Ok(None);
    }
    // A plan's id stands for the claim's record, which does not exist yet.
    let record = payment_consent::draft(context, &plan.id);
    payment_consent::is_given(context, plan, patient, record).map(Some)
}

/// The categories that can apply to a service with these tags, or all of them. Several can, if that depends on the place.
fn computed(
    plan: &Plan,
    (schedule, rules): (&Schedule, &BenefitRules),
    service: Option<&[Id]>,
    in_network: bool,
) -> Vec<ServiceBenefit> {
    let tags = Vec::from_iter(service.into_iter().flatten());
    let listed = Vec::from_iter(tags.iter().filter_map(|tag| schedule.service(tag)).cloned());
    if listed.iter().any(|entry| entry.excluded) {
        return vec![ServiceBenefit { name: None, sharing: None }];
    }
    let selectors = Selectors { tags, place: None, claim_type: None };
    let benefit = |category| line_rules::sharing(category, &listed, &plan.terms, in_network);
    let mut all = Vec::new();
    for category in &rules.categories {
        let matches = service.and_then(|_| category.matches(&selectors));
        if matches != Some(false) {
            let sharing = benefit(Some(category)).filter(|_| category.in_network.is_some());
            all.push(ServiceBenefit { name: Some(category.name.clone()), sharing });
        }
        if matches == Some(true) {
            return all;
        }
    }
    all.push(ServiceBenefit { name: None, sharing: benefit(None) });
    all
}

fn address(account: &Account, plan: &Id) -> Address {
    account.address(None, &["statement", plan.as_str()])
}
