//! Stores a claim that `Submit` or `Adjudicate` wrote in the member's account. Lines and amounts are checked against their commitments.

use carecord_chaincode::{Context, ContractError, codes};

use crate::{
    calendar,
    claims::{
        api::{ClaimAdoption, ClaimEntry, ClaimState, PlanOptions},
        case::Case,
        coverage::Covers,
        header::Header,
        keys, lifecycle,
        model::Claim,
        opening::{self, Kind},
        outcome::{ClaimLines, Outcome},
        permits, plan_options, plan_rules,
        pricing::{PricedLine, ServiceLine},
        queues, review,
        usage::Usage,
    },
    error,
    ids::{Commitment, Id},
    person,
};

/// `Unadopted(patientId)`.
pub(crate) fn list(context: &mut Context<'_>, patient: Id) -> Result<Vec<Claim>, ContractError> {
    let insurer = person::caller(context)?.msp;
    Ok(queues::of_member(context, &insurer, &patient)?.iter().filter_map(original).collect())
}

/// The claim as the released functions left it, if the account lacks its decision or its lines.
pub(super) fn original(header: &Header) -> Option<Claim> {
    let lacks_lines = !header.tracking.has_lines && !header.is_decided();
    let claim =
        header.tracking.unadopted.as_ref().or_else(|| lacks_lines.then_some(&header.claim))?;
    Some(Claim { billed: header.claim.billed.clone(), ..claim.clone() })
}

/// `Adopt(claimId)`.
pub(crate) fn adopt(context: &mut Context<'_>, id: Id) -> Result<ClaimEntry, ContractError> {
    let clerk = person::caller(context)?;
    let header = Header::for_party(context, &clerk, &id)?;
    let Some(original) = original(&header) else { return header.entry(context) };
    let adoption: ClaimAdoption = opening::plain(context, "adoption")?;
    let mut case = Case::open(context, header)?;
    case.account.add_slots(context, &case.account.keys)?;
    let lines = adopt_lines(context, &mut case, &original, &adoption)?;
    if case.header.tracking.unadopted.take().is_some() && original.round > 0 {
        adopt_decision(context, &mut case, &original, &adoption, &lines)?;
    } else if lines.is_empty() {
        return Err(codes::VALUE
            .because("an undecided claim cannot be adopted without its lines")
            .at("/adoption/lines"));
    }
    let state = case.header.tracking.state;
    let is_unpaid = case.header.is_cancelled() || state == ClaimState::Denied;
    if is_unpaid {
        case.details.decision = lifecycle::unpaid(&case.details, state);
        case.commit_to_decision()?;
    }
    case.mark_filed(context, !is_unpaid && state != ClaimState::Pended)?;
    if case.details.history.last().is_none_or(|it| it.state != state) {
        case.log(original.decided.unwrap_or(original.submitted), None);
    }
    let covers = Covers::load(context, &clerk.msp, &original.patient)?;
    review::reopen_if_outdated(context, &mut case, &covers)?;
    case.save(context)
}

/// Returns the original's lines, or none if they are unknown. A replacement keeps its own lines.
fn adopt_lines(
    context: &mut Context<'_>,
    case: &mut Case,
    original: &Claim,
    adoption: &ClaimAdoption,
) -> Result<Vec<ServiceLine>, ContractError> {
    let (plan, options) = plan_options::load(context, &original.plan)?;
    options.check_currency(&adoption.currency, "/adoption/currency")?;
    let Case { header, details, account } = case;
    let lines = match &adoption.lines {
        _ if details.source.as_ref() == Some(&original.lines) => details.lines.clone(),
        Some(text) => {
            let lines = lines_of(original, text).ok_or_else(|| mismatch("/adoption/lines"))?;
            let schedule = plan_rules::schedule(context, &plan)?;
            if header.tracking.version == 1 {
                (details.annex, details.schedule_salt) = (None, Some(schedule.salt.clone()));
            }
            ServiceLine::all(&lines, &schedule, calendar::day(original.submitted))
        }
        None => Vec::new(),
    };
    if header.tracking.version == 1 {
        header.tracking.has_lines = !lines.is_empty();
        details.source = header.tracking.has_lines.then(|| original.lines.clone());
        (details.lines, details.currency) = (lines.clone(), adoption.currency.clone());
        details.plan_key = account.keys.first().cloned();
    }
    permits::remember(details, &adoption.authorised)?;
    Ok(lines)
}

fn adopt_decision(
    context: &mut Context<'_>,
    case: &mut Case,
    original: &Claim,
    adoption: &ClaimAdoption,
    lines: &[ServiceLine],
) -> Result<(), ContractError> {
    let find =
        |commitment: &Option<Commitment>| outcome_of(&adoption.outcomes, commitment.as_ref());
    let outcome = find(&original.outcome).ok_or_else(|| mismatch("/adoption/outcomes"))?;
    if original.remitted.is_some() {
        let paid = find(&original.remitted).ok_or_else(|| mismatch("/adoption/outcomes"))?;
        case.details.note_remitted(&original.practitioner, paid.totals.insurer);
    }
    case.details.billed =
        find(&original.billed).map(|it| it.totals.patient).or(case.details.billed);
    let year =
        lines.first().map(|it| calendar::year(it.from)).or(adoption.year).unwrap_or_default();
    let start = count_rounds(context, case, original, outcome, year)?;
    case.details.adopted = Some(outcome.clone());
    if !case.details.was_reversed {
        case.reverse(context)?;
        case.apply(
            context,
            lines,
            outcome.lines.iter().map(|it| PricedLine::of(it, start)).collect(),
        )?;
        case.details.outcome = Some(outcome.clone());
    }
    Ok(())
}

/// Notes that the claim's decisions are no longer missing. Returns the first day of their benefit year.
fn count_rounds(
    context: &mut Context<'_>,
    case: &mut Case,
    original: &Claim,
    outcome: &Outcome,
    year: i64,
) -> Result<i64, ContractError> {
    let key = keys::sums(&original.enrolment, year);
    if context.bytes(&key)?.is_none() {
        return Err(codes::VALUE
            .because("the member has no decision in this year")
            .at("/adoption/year"));
    }
    let (mut usage, start) =
        (Usage::load(context, &case.account)?, PlanOptions::default().start_in(year));
    let rounds =
        outcome.round.saturating_sub(case.details.adopted.as_ref().map_or(0, |it| it.round));
    if rounds > 0 && usage.waived.contains(&key) {
        // The adjustment stood for this decision, which must not count twice.
        let year = usage.year(start, &case.details.currency);
        year.deductible_adjustment -=
            year.deductible_adjustment.clamp(0, outcome.deductible.cast_signed());
        year.out_of_pocket_adjustment -=
            year.out_of_pocket_adjustment.clamp(0, outcome.out_of_pocket.cast_signed());
    }
    *usage.adopted.entry(key).or_default() += u64::from(rounds);
    usage.store(&mut case.account)?;
    Ok(start)
}

/// The lines in `text`, if the claim commits to them.
pub(super) fn lines_of(claim: &Claim, text: &str) -> Option<ClaimLines> {
    serde_json::from_str(text)
        .ok()
        .filter(|_| opening::commitment(Kind::Claim, text.as_bytes()) == claim.lines)
}

pub(super) fn outcome_of<'a>(
    outcomes: &'a [Outcome],
    commitment: Option<&Commitment>,
) -> Option<&'a Outcome> {
    let commitment = commitment?;
    outcomes.iter().find(|it| opening::opens(Kind::Outcome, it, commitment))
}

fn mismatch(at: &str) -> ContractError {
    error::OPENING.because("this is not what the claim commits to").at(at)
}
