//! Earlier releases let two plans cover a member on the same day.
//!
//! Each plan blinds a code differently, so duplicates between them cannot be found. Only one may pay for such a day.

use carecord_chaincode::{Context, ContractError};

use crate::{
    claims::{
        case::Case,
        coverage::Covers,
        header::Header,
        model::{Claim, Enrolment},
        pricing::ServiceLine,
        queues,
    },
    error,
    ids::Id,
};

/// Refuses a claim if its provider has a decided claim for the same day under another plan that also covers that day.
pub(super) fn check(
    context: &mut Context<'_>,
    case: &Case,
    covers: &Covers,
) -> Result<(), ContractError> {
    check_main_channel(context, case, covers)?;
    let claim = &case.header.claim;
    for cover in covers.0.iter().filter(|it| it.plan != claim.plan) {
        let shared = shared_lines(case, covers, cover);
        if !shared.is_empty()
            && let Some(other) = decided_under(context, case, &cover.plan, &shared)?
        {
            return Err(error::STATE.because(format!(
                "two plans cover this day, and claim {other} may bill the same service to the other one; \
                 end the overlap with `carecord claim change-plan`, or deny one claim"
            )));
        }
    }
    Ok(())
}

/// Whether another plan covers the member on any day of the claim's own plan. It needs no key of the member.
pub(super) fn exists(context: &mut Context<'_>, claim: &Claim) -> Result<bool, ContractError> {
    let covers = Covers::load(context, &claim.insurer, &claim.patient)?;
    let (own, mut others): (Vec<_>, Vec<_>) =
        covers.0.into_iter().partition(|it| it.plan == claim.plan);
    others.extend(Covers::of_parent(context, &claim.insurer, &claim.patient)?.0);
    Ok(own.iter().any(|own| others.iter().any(|it| it.overlaps(own.from, own.until))))
}

/// The main channel cannot see a circle's claims, so the circle pays for no day that both cover.
fn check_main_channel(
    context: &mut Context<'_>,
    case: &Case,
    covers: &Covers,
) -> Result<(), ContractError> {
    let claim = &case.header.claim;
    let main = Covers::of_parent(context, &claim.insurer, &claim.patient)?;
    if main.0.iter().all(|cover| shared_lines(case, covers, cover).is_empty()) {
        return Ok(());
    }
    Err(error::STATE.because(
        "a plan on the main channel also covers this day; end both covers before the overlap with \
         `carecord claim terminate`, and then enrol the member again",
    ))
}

/// The lines that both the claim's own plan and `other` cover.
fn shared_lines<'a>(case: &'a Case, covers: &Covers, other: &Enrolment) -> Vec<&'a ServiceLine> {
    let is_shared = |line: &&ServiceLine| {
        let day = line.from.max(other.from);
        other.overlaps(line.from, line.until) && covers.on(&case.header.claim.plan, day).is_some()
    };
    case.details.lines.iter().filter(is_shared).collect()
}

/// A claim of the same provider that `plan` has decided for a day of `lines`. Unknown days count as a match.
fn decided_under(
    context: &mut Context<'_>,
    case: &Case,
    plan: &Id,
    lines: &[&ServiceLine],
) -> Result<Option<Id>, ContractError> {
    let own = &case.header.claim;
    let overlaps = |other: &ServiceLine| {
        lines.iter().any(|it| it.from <= other.until && other.from <= it.until)
    };
    for header in queues::of_member(context, &own.insurer, &own.patient)? {
        let Header { claim, tracking } = &header;
        let was_decided = tracking.decided_version > 0 || tracking.provisional.is_some();
        if claim.plan == *plan
            && claim.provider == own.provider
            && was_decided
            && header.is_live(context)?
        {
            let id = claim.id.clone();
            let billed = Case::open(context, header)?.details.lines;
            if billed.is_empty() || billed.iter().any(overlaps) {
                return Ok(Some(id));
            }
        }
    }
    Ok(None)
}
