//! Plans whose claims the insurer's own system decides. The contract checks that its amounts balance, and computes none.

use carecord_chaincode::{Context, ContractError, codes};

use crate::{
    claims::{
        api::{ClaimEntry, ClaimFacts, ClaimState, PlanOptions, StatedDecision},
        case::Case,
        coverage::Covers,
        deciding, double_cover,
        duplicates::Stage,
        header::Header,
        keys, members,
        model::Plan,
        opening,
        plans::{self, NewPlan},
        possible_duplicates,
        pricing::PricedLine,
        stated_lines,
    },
    error,
    ids::Id,
    person, policy,
};

/// `RegisterExternalPlan(plan, options)`.
pub(crate) fn register(
    context: &mut Context<'_>,
    new: NewPlan,
    options: PlanOptions,
) -> Result<Plan, ContractError> {
    let terms = &new.terms;
    let shares_costs = terms.deductible > 0 || terms.coinsurance_bps > 0;
    if shares_costs || terms.outside_bps.is_some() || terms.out_of_pocket_max.is_some() {
        let reason = "an external plan has no cost sharing of its own, so it could never apply";
        return Err(codes::VALUE.because(reason).at("/plan/terms"));
    }
    let plan = plans::register(context, new, Some(options))?;
    let key = keys::external(&plan.id);
    context.put(&key, &true)?;
    policy::protect(context, &plan.insurer, &[key])?;
    Ok(plan)
}

/// `StateDecision(claimId, version, round)`: refused unless the claim is still as the insurer's system saw it.
pub(crate) fn decide(
    context: &mut Context<'_>,
    id: Id,
    version: u32,
    round: u32,
) -> Result<ClaimEntry, ContractError> {
    let clerk = person::caller(context)?;
    let header = Header::for_party(context, &clerk, &id)?;
    if !keys::is_external(context, &header.claim.plan)? {
        let reason = "the claim's plan is computed, so no client can state its amounts";
        return Err(error::STATE.because(reason).at("/plan"));
    }
    let entry = header.entry(context)?;
    if !entry.waiting || (entry.version, entry.claim.round) != (version, round) {
        let reason = format!(
            "the claim is {} now, in version {} after {} decisions",
            entry.state.as_str(),
            entry.version,
            entry.claim.round
        );
        return Err(error::STATE.because(reason).at("/claimId"));
    }
    let mut case = Case::open(context, header)?;
    case.account.add_slots(context, &case.account.keys)?;
    if !deciding::close_if_due(context, &mut case)? {
        let stated = opening::plain(context, "decision")?;
        apply(context, &mut case, stated)?;
        // The insurer's system has seen the flags, and has decided all the same.
        case.header.claim.flags.clear();
        deciding::conclude(context, &mut case)?;
    }
    case.announce(context, &clerk)
}

fn apply(
    context: &mut Context<'_>,
    case: &mut Case,
    stated: StatedDecision,
) -> Result<(), ContractError> {
    case.require_adopted()?;
    case.reverse(context)?;
    let decision = stated_lines::priced(&case.details, &stated)?;
    check_paid_once(context, case, &stated)?;
    // A claim that is denied in every line must not keep the hospital from billing its services again.
    let is_live = decision.iter().any(PricedLine::blocks_duplicates);
    let lines = case.details.lines.clone();
    case.apply(context, &lines, decision)?;
    case.details.stated = Some(stated);
    case.mark_filed(context, is_live)
}

fn check_paid_once(
    context: &mut Context<'_>,
    case: &Case,
    stated: &StatedDecision,
) -> Result<(), ContractError> {
    let Case { header: Header { claim, .. }, details, account } = case;
    let covers = Covers::load(context, &claim.insurer, &claim.patient)?;
    double_cover::check(context, case, &covers)?;
    for (position, (line, decided)) in details.lines.iter().zip(&stated.lines).enumerate() {
        if decided.paid == 0 {
            continue;
        }
        let providers = &details.providers;
        let others =
            possible_duplicates::certain(context, Stage::Decided, account, claim, line, providers)?;
        if let Some(other) = others.first() {
            let reason = format!(
                "the line's service is already accepted on claim {other}, so it cannot be paid here"
            );
            return Err(codes::VALUE.because(reason).at(format!("/decision/lines/{position}")));
        }
    }
    Ok(())
}

/// `ClaimFacts(claimId)`.
pub(crate) fn facts(context: &mut Context<'_>, id: Id) -> Result<ClaimFacts, ContractError> {
    let caller = person::caller(context)?;
    let header = Header::for_party(context, &caller, &id)?;
    let is_current = header.tracking.state == ClaimState::Adjudicated;
    let Case { details, account, .. } = Case::open(context, header)?;
    let lines = details.annex.iter().flat_map(|annex| &annex.lines);
    Ok(ClaimFacts {
        member_number: members::profile(context, &account)?.member_number,
        prior_results: lines.filter_map(|line| line.other_payer).collect(),
        other_payer: details.other_payer,
        stated: details.stated.filter(|_| is_current).unwrap_or_default().lines,
    })
}
