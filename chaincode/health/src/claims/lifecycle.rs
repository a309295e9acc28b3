//! Denying, pending, reopening, voiding and closing a claim.

use carecord_chaincode::{Context, ContractError};

use crate::{
    claims::{
        api::{ClaimEntry, ClaimNote, ClaimState, Coordination, LineReason},
        case::Case,
        coordination,
        details::Details,
        header::Header,
        opening,
        pricing::PricedLine,
        text, usage,
    },
    error,
    ids::Id,
    person,
};

/// `Deny(claimId)`.
pub(crate) fn deny(context: &mut Context<'_>, id: Id) -> Result<ClaimEntry, ContractError> {
    change(context, &id, ClaimState::Denied)
}

/// `Pend(claimId)`.
pub(crate) fn pend(context: &mut Context<'_>, id: Id) -> Result<ClaimEntry, ContractError> {
    change(context, &id, ClaimState::Pended)
}

/// `Reopen(claimId)`.
pub(crate) fn reopen(context: &mut Context<'_>, id: Id) -> Result<ClaimEntry, ContractError> {
    change(context, &id, ClaimState::Reopened)
}

/// `Void(claimId)`.
pub(crate) fn void(context: &mut Context<'_>, id: Id) -> Result<ClaimEntry, ContractError> {
    change(context, &id, ClaimState::Voided)
}

fn change(context: &mut Context<'_>, id: &Id, to: ClaimState) -> Result<ClaimEntry, ContractError> {
    let caller = person::caller(context)?;
    let header = Header::for_party(context, &caller, id)?;
    let from = header.tracking.state;
    let is_waiting = !header.is_decided() && from != ClaimState::Pended;
    if header.is_cancelled() || from == to || (to == ClaimState::Reopened && is_waiting) {
        return Err(error::STATE
            .because(format!("the claim is {}, and cannot be {}", from.as_str(), to.as_str()))
            .at("/claimId"));
    }
    let note: ClaimNote = opening::plain(context, "reason")?;
    if !note.text.is_empty() || matches!(to, ClaimState::Denied | ClaimState::Pended) {
        text::check_name(&note.text, "/reason/text")?;
    }
    let mut case = Case::open(context, header)?;
    if to == ClaimState::Reopened {
        case.header.await_decision(to);
        case.mark_filed(context, true)?;
    } else {
        case.details.member_pays = note.member_pays.unwrap_or(false);
        stop(context, &mut case, to)?;
    }
    case.log(context.now(), Some(note.text).filter(|it| !it.is_empty()));
    case.announce(context, &caller)
}

/// Moves a claim to a state in which it uses nothing: pended, denied, voided or closed.
pub(super) fn stop(
    context: &mut Context<'_>,
    case: &mut Case,
    state: ClaimState,
) -> Result<(), ContractError> {
    case.reverse(context)?;
    case.mark_filed(context, false)?;
    case.details.was_reversed = true;
    let Header { claim, tracking } = &mut case.header;
    tracking.needs_account = true;
    if tracking.decided_version > 0 {
        usage::mark_counted(context, &case.account)?;
    }
    if state == ClaimState::Pended {
        case.header.await_decision(state);
        return Ok(());
    }
    tracking.suspended_flags.append(&mut claim.flags);
    if state != ClaimState::Denied {
        // Nothing of a cancelled claim that was never decided is needed again.
        tracking.unadopted.take_if(|it| it.round == 0);
    }
    case.details.decision = unpaid(&case.details, state);
    case.publish(state, context.now())
}

/// The decision on a denied, voided or closed claim.
pub(super) fn unpaid(details: &Details, state: ClaimState) -> Vec<PricedLine> {
    let reason = match state {
        ClaimState::Denied => LineReason::Denied,
        ClaimState::Voided => LineReason::Voided,
        _ => LineReason::Closed,
    };
    let is_denied = state == ClaimState::Denied;
    let mut lines: Vec<PricedLine> = details
        .lines
        .iter()
        .map(|it| PricedLine::unpaid(it.charge, reason, is_denied && details.member_pays))
        .collect();
    let other = details.other_payer.as_ref().filter(|_| is_denied);
    coordination::apply(&mut lines, other, details.annex.as_ref(), Coordination::Standard);
    lines
}
