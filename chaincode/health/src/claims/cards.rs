//! Insurance cards, by which an insurer learns which patient is which of its members.

use carecord_chaincode::{Context, ContractError};

use crate::{
    claims::{
        api::PresentedCard,
        events::{CLAIM_PLAN_CHANGED, ThingChange},
        index, keys, payment_consent, plan_options, text,
    },
    error,
    ids::Id,
    page::Page,
    person, policy,
    vocabulary::Role,
};

/// `PresentCard(planId, patientId, sealed)`: it replaces the patient's earlier card under this plan.
pub(crate) fn present(
    context: &mut Context<'_>,
    id: Id,
    patient: Id,
    sealed: String,
) -> Result<(), ContractError> {
    let desk = person::caller(context)?;
    let (plan, _) = plan_options::load(context, &id)?;
    text::check_sealed(Some(&sealed), "/sealed")?;
    let is_own = person::find(context, &patient)?
        .is_some_and(|found| found.role == Role::Patient && found.msp == desk.msp);
    let record = payment_consent::draft(context, &id);
    if !is_own || !payment_consent::is_given(context, &plan, &patient, record)? {
        let reason = "no such patient of the caller's hospital, or no consent to payment";
        return Err(error::ABSENT.because(reason).at("/patientId"));
    }
    let key = keys::card(&plan.insurer, &id, &patient);
    context.put(&key, &sealed)?;
    policy::protect_both(context, &plan.insurer, &desk.msp, &[key])?;
    context.event(CLAIM_PLAN_CHANGED, &ThingChange { id })
}

/// `PresentedCards(after, limit)`.
pub(crate) fn list(
    context: &mut Context<'_>,
    after: String,
    limit: u32,
) -> Result<Page<PresentedCard>, ContractError> {
    let insurer = person::caller(context)?.msp;
    index::scan(context, (keys::CARD, &[insurer.as_str()]), after, limit, |context, ids| {
        let [plan, patient] = ids else { return Ok(None) };
        let sealed = context.get(&keys::card(&insurer, plan, patient))?;
        Ok(sealed.map(|sealed| PresentedCard {
            plan: plan.clone(),
            patient: patient.clone(),
            sealed,
        }))
    })
}

/// `RemoveCard(card)`: idempotent. A card that has replaced this one stays.
pub(crate) fn remove(context: &mut Context<'_>, card: PresentedCard) -> Result<(), ContractError> {
    let clerk = person::caller(context)?;
    plan_options::of_clerk(context, &clerk, &card.plan)?;
    let key = keys::card(&clerk.msp, &card.plan, &card.patient);
    if context.get::<String>(&key)? == Some(card.sealed) {
        context.delete(&key)?;
    }
    Ok(())
}
