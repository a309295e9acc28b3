//! Earlier releases let two plans cover a member on the same day.
//!
//! Each plan blinds a code differently, so duplicates between them cannot be found. Only one may pay for such a day.

use carecord_chaincode::{Context, ContractError};

use crate::{
    claims::{case::Case, coverage::Covers, header::Header, pricing::ServiceLine, queues},
    error,
    ids::Id,
};

/// Refuses a claim if its provider has a decided claim for the same day under another plan that also covers that day.
pub(super) fn check(
    context: &mut Context<'_>,
    case: &Case,
    covers: &Covers,
) -> Result<(), ContractError> {
    let claim = &case.header.claim;
    for cover in covers.0.iter().filter(|it| it.plan != claim.plan) {
        let is_shared = |line: &&ServiceLine| {
            let day = line.from.max(cover.from);
            cover.overlaps(line.from, line.until) && covers.on(&claim.plan, day).is_some()
        };
        let shared = Vec::from_iter(case.details.lines.iter().filter(is_shared));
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
