//! Which signatures under a request count, and who can add the second one.

use carecord_chaincode::{Context, ContractError};

use super::model::{ApprovalKind, ApprovalRequest, ApprovalStatus, SecondParty, Signature};
use crate::{
    account::{self, AccountState},
    error, office, person, two_parties,
    vocabulary::Role,
};

pub(crate) fn of_caller(context: &mut Context<'_>) -> Result<Signature, ContractError> {
    let actor = person::actor(context)?;
    Ok(Signature { by: actor.id, org: actor.msp, role: actor.role, at: context.now() })
}

/// A stored request without the signatures that no longer count, and with the status that follows.
pub(super) fn as_of_now(
    context: &mut Context<'_>,
    mut request: ApprovalRequest,
) -> Result<ApprovalRequest, ContractError> {
    if request.status.is_over() {
        return Ok(request);
    }
    let signed = std::mem::take(&mut request.signatures);
    for signature in &signed {
        if counts(context, signature)? {
            request.signatures.push(signature.clone());
        }
    }
    // Colleagues sign the same thing, so either signature can stand first. Otherwise only the proposer can give the first.
    let has_first = match request.second {
        SecondParty::Colleague => !request.signatures.is_empty(),
        _ => request.signatures.first() == signed.first(),
    };
    let stands = has_first
        && context.now() <= request.expires
        && is_of_present_hospital(context, &request)?
        && !links_to_duplicate(context, &request)?;
    request.status = match request.signatures.len() {
        _ if !stands => ApprovalStatus::Lapsed,
        1 => ApprovalStatus::Open,
        _ => ApprovalStatus::Approved,
    };
    Ok(request)
}

/// A signature counts only while its signer and their organisation are valid.
fn counts(context: &mut Context<'_>, signature: &Signature) -> Result<bool, ContractError> {
    if !two_parties::is_member(context, &signature.org)? {
        return Ok(false);
    }
    if signature.role == Role::Admin {
        return Ok(!person::is_suspended_registrar(context, &signature.org, &signature.by)?);
    }
    match person::find(context, &signature.by)? {
        Some(signer) if signer.role == Role::Auditor => office::is_officer(context, &signer),
        signer => Ok(signer.is_some_and(|signer| signer.active)),
    }
}

/// A patient's new hospital has not seen the evidence, and the former one must not count twice.
fn is_of_present_hospital(
    context: &mut Context<'_>,
    request: &ApprovalRequest,
) -> Result<bool, ContractError> {
    let is_settled =
        request.status == ApprovalStatus::Approved || request.second == SecondParty::Patient;
    let patient = request.patient.as_ref().filter(|_| request.kind.needs_own_hospital());
    let Some(patient) = patient.filter(|_| !is_settled) else { return Ok(true) };
    Ok(person::find(context, patient)?.is_some_and(|patient| patient.msp == request.proposer))
}

/// Links form no chain, so a link cannot be signed while the account that it would keep is itself a duplicate.
fn links_to_duplicate(
    context: &mut Context<'_>,
    request: &ApprovalRequest,
) -> Result<bool, ContractError> {
    match (request.kind, &request.person) {
        (ApprovalKind::Link, Some(kept)) => {
            Ok(matches!(account::state(context, kept)?, AccountState::Merged(_)))
        }
        _ => Ok(false),
    }
}

/// The rules that all requests share. The approving function checks the signer's role.
pub(crate) fn check_second(
    context: &mut Context<'_>,
    request: &ApprovalRequest,
    signature: &Signature,
) -> Result<(), ContractError> {
    if request.status.is_over() {
        return Err(refusal(request.status));
    }
    if request.second == SecondParty::OtherOrganisation {
        two_parties::check(context, [&request.proposer, &signature.org], None)?;
        // Only the organisation that was asked can read the evidence. Once it has left, it is every other member's turn.
        if let Some(approver) = request.approver.as_ref().filter(|org| **org != signature.org)
            && two_parties::is_member(context, approver)?
        {
            return Err(error::FOREIGN.because(format!("the request waits for {approver}")));
        }
    }
    // A registrar can create registrars, so two of one organisation are not known to be two people.
    let is_same_person = |other: &Signature| {
        let are_registrars = other.role == Role::Admin && signature.role == Role::Admin;
        other.by == signature.by || (are_registrars && other.org == signature.org)
    };
    if request.signatures.iter().any(is_same_person) {
        let reason = "the second signature must be another person's, and not a second registrar's";
        return Err(error::SECOND_PERSON.because(reason));
    }
    if request.not_before.is_some_and(|time| signature.at < time) {
        return Err(error::STATE.because("the patient still has time to object to this request"));
    }
    Ok(())
}

pub(crate) fn refusal(status: ApprovalStatus) -> ContractError {
    error::STATE.because(match status {
        ApprovalStatus::Objected => {
            "the patient or their guardian has objected, so this must be proposed again"
        }
        ApprovalStatus::Declined => "the request was declined, so it must be made again",
        ApprovalStatus::Lapsed => {
            "the request has expired, its proposer is suspended or has left, or the patient has changed hospital or account: propose it again, or reinstate its proposer"
        }
        _ => "the second signature no longer counts, so the request must be approved again",
    })
}
