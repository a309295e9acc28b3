//! A claim's amounts and reasons, for its three parties.

use carecord_chaincode::{Context, ContractError};

use crate::{
    claims::{
        amounts,
        api::{ClaimAmounts, ClaimBreakdown, ClaimExplanation, ExplainedLine},
        case::Case,
        header::Header,
        plan_options,
        pricing::{PricedLine, ServiceLine},
    },
    ids::Id,
    person,
};

/// `Explanation(claimId)`.
pub(crate) fn get(context: &mut Context<'_>, id: Id) -> Result<ClaimExplanation, ContractError> {
    let caller = person::caller(context)?;
    let header = Header::for_party(context, &caller, &id)?;
    let case = Case::open(context, header)?;
    explain(context, case)
}

/// `Breakdown(claimId)`.
pub(crate) fn breakdown(
    context: &mut Context<'_>,
    id: Id,
) -> Result<ClaimBreakdown, ContractError> {
    let caller = person::caller(context)?;
    let header = Header::for_party(context, &caller, &id)?;
    let Case { header, details, .. } = Case::open(context, header)?;
    let decision = details.decision.iter().filter(|_| header.is_decided());
    Ok(ClaimBreakdown {
        benefits: decision.map(PricedLine::benefit).collect(),
        patient_paid: details.annex.map_or(0, |it| it.patient_paid),
    })
}

pub(super) fn explain(
    context: &mut Context<'_>,
    case: Case,
) -> Result<ClaimExplanation, ContractError> {
    case.require_adopted()?;
    let overpaid = case.balances().into_values().filter(|it| *it < 0).map(i64::unsigned_abs).sum();
    let Case { header, mut details, .. } = case;
    let decided = header.is_decided();
    if !decided {
        details.decision = details.lines.iter().map(undecided).collect();
    }
    if details.currency.is_empty() {
        // It was cancelled before it was adopted, and has no amounts.
        let (plan, options) = plan_options::load(context, &header.claim.plan)?;
        details.currency =
            options.billed.unwrap_or_else(|| plan.terms.currency.as_str().to_owned());
    }
    Ok(ClaimExplanation {
        entry: header.entry(context)?,
        decided,
        reason: details.history.last().and_then(|it| it.reason.clone()),
        lines: lines(&details.lines, &details.decision),
        totals: amounts::total(&details.decision),
        paid: details.paid().into_values().sum::<i64>().unsigned_abs(),
        overpaid,
        number: details.number,
        currency: details.currency,
        settlements: details.settlements,
        history: details.history,
        outcome: details.outcome.filter(|_| decided),
    })
}

fn undecided(line: &ServiceLine) -> PricedLine {
    PricedLine {
        amounts: ClaimAmounts { submitted: line.charge, ..ClaimAmounts::default() },
        ..PricedLine::default()
    }
}

pub(super) fn lines(services: &[ServiceLine], decision: &[PricedLine]) -> Vec<ExplainedLine> {
    let mut services = services.iter();
    let explain = |(priced, position): (&PricedLine, u32)| {
        let line = services.next();
        ExplainedLine {
            sequence: line.map_or(position, |it| it.sequence),
            from: line.map(|it| it.from),
            until: line.map(|it| it.until),
            units: line.filter(|it| it.thousandths.is_none()).map_or(0, |it| it.units),
            amounts: priced.amounts.clone(),
            deductible_credit: priced.counted.deductible.max(priced.amounts.deductible),
            reasons: priced.reasons.clone(),
            authorisations: priced.authorised.iter().map(|(id, _)| id.clone()).collect(),
        }
    };
    decision.iter().zip(1..).map(explain).collect()
}
