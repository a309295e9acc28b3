//! Deciding a claim from the member's account.
//!
//! Nothing is atomic across channels. A decision that depends on other accounts is therefore provisional at first:
//! it counts, so that others see it. It becomes final if usage that was read afterwards gives the same decision.

use std::collections::BTreeSet;

use carecord_chaincode::{Context, ContractError};

use crate::{
    claims::{
        api::{ClaimEntry, ClaimExplanation, ClaimState, LineReason, YearUsage},
        case::Case,
        coverage::Covers,
        double_cover,
        duplicates::Stage,
        explanation,
        header::Header,
        holds, keys, lifecycle, members,
        opening::{self, AuthorisedService},
        permits::{self, Permits},
        plan_options, plan_rules, possible_duplicates,
        pricer::Pricer,
        pricing::{Permit, PricedLine, ServiceLine},
        tally,
        usage::{self, Usage},
    },
    error,
    ids::Id,
    person,
};

/// `Decide(claimId, confirms)`.
pub(crate) fn decide(
    context: &mut Context<'_>,
    id: Id,
    confirms: Option<Id>,
) -> Result<ClaimEntry, ContractError> {
    let clerk = person::caller(context)?;
    let header = Header::for_party(context, &clerk, &id)?;
    let entry = header.entry(context)?;
    if !entry.waiting {
        return Err(error::STATE
            .because(format!("the claim is {} already", entry.state.as_str()))
            .at("/claimId"));
    }
    let mut case = Case::open(context, header)?;
    case.account.add_slots(context, &case.account.keys)?;
    if close_if_due(context, &mut case)? {
        return case.announce(context, &clerk);
    }
    let earlier = case.details.decision.clone();
    let is_linked = price(context, &mut case)?;
    usage::mark_counted(context, &case.account)?;
    let is_unchanged = entry.provisional.is_some() && earlier == case.details.decision;
    if !is_linked || (is_unchanged && confirms == entry.provisional) {
        conclude(context, &mut case)?;
        return case.announce(context, &clerk);
    }
    if is_unchanged {
        // This caller may have read the other accounts before the provisional decision was written.
        return Ok(entry);
    }
    case.header.tracking.provisional = Some(case.account.blind(&["provisional", context.tx_id()]));
    case.header.tracking.needs_account = true;
    case.save(context)
}

/// `Preview(claimId)`. The entry and the history are those of the claim as it is stored.
pub(crate) fn preview(
    context: &mut Context<'_>,
    id: Id,
) -> Result<ClaimExplanation, ContractError> {
    let clerk = person::caller(context)?;
    let header = Header::for_party(context, &clerk, &id)?;
    let entry = header.entry(context)?;
    let mut case = Case::open(context, header)?;
    let history = case.details.history.clone();
    if !close_if_due(context, &mut case)? && !case.header.is_decided() {
        price(context, &mut case)?;
        conclude(context, &mut case)?;
    }
    Ok(ClaimExplanation { entry, history, ..explanation::explain(context, case)? })
}

pub(super) fn close_if_due(
    context: &mut Context<'_>,
    case: &mut Case,
) -> Result<bool, ContractError> {
    let is_due = case.header.must_close(context)?;
    if is_due {
        lifecycle::stop(context, case, ClaimState::Closed)?;
        case.log(context.now(), None);
    }
    Ok(is_due)
}

pub(super) fn conclude(context: &Context<'_>, case: &mut Case) -> Result<(), ContractError> {
    case.header.tracking.decided_version = case.header.tracking.version;
    case.publish(ClaimState::Adjudicated, context.now())?;
    case.log(context.now(), None);
    Ok(())
}

/// Replaces the claim's decision. Returns whether the caller gave the usage of other accounts.
fn price(context: &mut Context<'_>, case: &mut Case) -> Result<bool, ContractError> {
    if keys::is_external(context, &case.header.claim.plan)? {
        let reason = "the claim's plan is external, so the insurer's own system decides it";
        return Err(error::STATE.because(reason).at("/plan"));
    }
    case.require_adopted()?;
    if case.details.lines.is_empty() {
        let reason = "the claim's lines are unknown, because its record could not be opened; the provider must replace it";
        return Err(error::STATE.because(reason).at("/adopt"));
    }
    case.reverse(context)?;
    let elsewhere: Option<Vec<YearUsage>> = opening::optional(context, "elsewhere")?;
    let relatives: Option<Vec<YearUsage>> = opening::optional(context, "relatives")?;
    if relatives.is_none() && members::profile(context, &case.account)?.family.is_some() {
        let reason = "the member has a family, and its usage is not given; upgrade the client";
        return Err(error::STATE.because(reason).at("/relatives"));
    }
    usage::set_outside(context, &mut case.account, elsewhere.as_deref(), relatives.as_deref())?;
    let services: Vec<AuthorisedService> =
        opening::optional(context, "services")?.unwrap_or_default();
    permits::remember(&mut case.details, &services)?;
    let decision = price_lines(context, case)?;
    let lines = case.details.lines.clone();
    case.apply(context, &lines, decision)?;
    case.mark_filed(context, true)?;
    Ok(elsewhere.is_some() || relatives.is_some())
}

fn price_lines(context: &mut Context<'_>, case: &Case) -> Result<Vec<PricedLine>, ContractError> {
    let Case { header: Header { claim, .. }, details, account } = case;
    let (plan, options) = plan_options::load(context, &claim.plan)?;
    let covers = Covers::load(context, &claim.insurer, &claim.patient)?;
    let (lines, usage) = (&details.lines, Usage::load(context, account)?);
    for start in BTreeSet::from_iter(lines.iter().map(|it| options.year_start(it.from))) {
        if !usage.unadopted(context, &covers, Some(start))?.is_empty() {
            let reason = "the member has decisions of this benefit year in the earlier format; adopt them, or adjust the accumulators if they are lost";
            return Err(error::STATE.because(reason).at("/adopt"));
        }
    }
    double_cover::check(context, case, &covers)?;
    let Permits { approved, unanswered } = permits::find(context, case)?;
    let mut refusals = Vec::with_capacity(lines.len());
    for line in lines {
        let others = possible_duplicates::certain(
            context,
            Stage::Decided,
            account,
            claim,
            line,
            &details.providers,
        )?;
        let is_duplicate = !others.is_empty();
        refusals.push(
            covers.gap(&plan.id, line).or_else(|| is_duplicate.then_some(LineReason::Duplicate)),
        );
    }
    let (rules, prices) = plan_rules::load(context, &plan.id, details)?;
    let pricing_modifiers: Vec<Id> = opening::optional(context, "modifiers")?.unwrap_or_default();
    let pricer = Pricer {
        terms: &plan.terms,
        options: &options,
        rules: &rules,
        prices: &prices,
        pricing_modifiers: &pricing_modifiers,
        in_network: plan.network.contains(&claim.provider),
        lines,
        annex: details.annex.as_ref(),
        other_payer: details.other_payer.as_ref(),
    };
    let counters = tally::load(context, account, claim, details, &covers)?;
    let priced = pricer.price(counters, approved, &refusals);
    for (line, decided) in lines.iter().zip(&priced.lines) {
        check_answered(line, decided, &unanswered)?;
    }
    holds::check(context, case, &covers, &rules, &priced)?;
    Ok(priced.lines)
}

/// Refuses to write off a line that an open request may still authorise.
fn check_answered(
    line: &ServiceLine,
    priced: &PricedLine,
    unanswered: &[Permit],
) -> Result<(), ContractError> {
    let lacks_units = priced
        .reasons
        .iter()
        .any(|it| matches!(it, LineReason::Unauthorised | LineReason::UnitsExceeded));
    let open = unanswered
        .iter()
        .find(|it| lacks_units && line.tags_to_authorise().any(|tag| it.matches(line, tag)));
    let Some(open) = open else { return Ok(()) };
    Err(error::STATE
        .because(format!("the claim waits for the answer to prior authorisation {}", open.id))
        .at("/authorisation"))
}
