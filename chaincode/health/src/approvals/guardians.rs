//! Disputes about a guardianship that is in force: the ward contests it, or two organisations lift the ward's block.

use carecord_chaincode::{Context, ContractError};

use crate::{
    account,
    approval::{self, ApprovalKind, Draft, Matter, SecondParty},
    audit::{self, Step},
    closure::ClosureProgress,
    consent::{lookup, passed, resuming},
    error,
    identity::guardian::limits,
    ids::Id,
    keys::custodian_id,
    person,
};

/// `ContestGuardian(guardianId)`: idempotent. The guardianship stays in force until a registrar has decided.
pub(crate) fn contest(context: &mut Context<'_>, guardian: Id) -> Result<(), ContractError> {
    let patient = person::caller(context)?;
    let contested = limits::active(context, &patient.id, &guardian)?.ok_or_else(limits::absent)?;
    let matter = Matter::new(ApprovalKind::ContestGuardian, Some(&patient.id), guardian.as_str());
    if matter.is_waiting(context)? {
        return Ok(());
    }
    let appointers = [&contested.home, &patient.msp].into_iter().chain(&contested.approved_by);
    let draft = Draft::new(&contested.id, SecondParty::Registrar, contested.until);
    matter.open(context, draft.about(&guardian).shown_to(appointers.map(custodian_id)))?;
    audit::step(context, Step::ContestGuardian, &guardian, &patient.id)
}

/// `LiftBlock(patientId, guardianId)`: the patient's hospital proposes it, and another organisation makes the same call.
pub(crate) fn lift_block(
    context: &mut Context<'_>,
    patient: Id,
    guardian: Id,
) -> Result<ClosureProgress, ContractError> {
    let org = person::admin_org(context)?.msp;
    let matter = Matter::new(ApprovalKind::LiftBlock, Some(&patient), guardian.as_str());
    let proposed = matter.find(context)?.filter(|request| !request.status.is_over());
    let ward = match &proposed {
        Some(request) if request.proposer == org => return Ok(ClosureProgress::Proposed),
        Some(_) => person::find(context, &patient)?.ok_or_else(limits::absent)?,
        None => approval::own_patient(context, &patient)?,
    };
    let blocked = limits::active(context, &patient, &guardian)?.ok_or_else(limits::absent)?;
    let mut blocks = Vec::new();
    for subject in account::with_duplicates(context, &guardian)? {
        blocks.extend(resuming::copied_endings(context, &patient, &subject)?);
        blocks.extend(resuming::denial(context, &patient, &subject)?);
    }
    if blocks.is_empty() {
        return Err(error::STATE.because("this guardian is not blocked"));
    }
    if proposed.is_none() {
        let draft = Draft::new(&blocked.id, SecondParty::OtherOrganisation, blocked.until);
        matter.open(context, Draft { waits: true, ..draft.about(&guardian) })?;
        audit::step(context, Step::ProposeLiftBlock, &guardian, &patient)?;
        return Ok(ClosureProgress::Proposed);
    }
    matter.conclude(context, None)?;
    let registrar = person::actor(context)?;
    audit::step(context, Step::LiftBlock, &guardian, &patient)?;
    for block in blocks {
        passed::end(context, &registrar, &ward, block)?;
    }
    lookup::bump_epoch(context, &patient)?;
    Ok(ClosureProgress::Done)
}
