//! Who is paid for a hospital's claims.

use carecord_chaincode::{Context, ContractError};

use crate::{
    claims::{api::ProviderPayee, keys, submission::Submission, text},
    error,
    ids::{Id, MspId},
    person, policy,
    vocabulary::{OrgKind, Role},
};

/// Most payees that a hospital registers.
pub const PAYEES_MAX: usize = 1_000;

/// `SetPayee(payee)`.
pub(crate) fn set(
    context: &mut Context<'_>,
    entry: ProviderPayee,
) -> Result<Vec<ProviderPayee>, ContractError> {
    let hospital = person::admin_org_of(context, OrgKind::Hospital)?.msp;
    if let Some(provider) = &entry.provider {
        text::check_name(provider, "/payee/provider")?;
    }
    let mut all = registered(context, &hospital)?;
    all.retain(|it| it.provider != entry.provider);
    if let Some(payee) = &entry.payee {
        check(context, &hospital, payee, "/payee/payee")?;
        all.push(entry);
    }
    if all.len() > PAYEES_MAX {
        return Err(error::LIMIT.because(format!("a hospital has at most {PAYEES_MAX} payees")));
    }
    let key = keys::payees(&hospital);
    context.put(&key, &all)?;
    policy::protect(context, &hospital, &[key])?;
    Ok(all)
}

/// `Payees()`.
pub(crate) fn list(context: &mut Context<'_>) -> Result<Vec<ProviderPayee>, ContractError> {
    let hospital = person::actor(context)?.msp;
    registered(context, &hospital)
}

/// The payee that a filing names, or that its hospital has registered for it.
pub(super) fn named_by(
    context: &mut Context<'_>,
    submission: &Submission,
) -> Result<Option<Id>, ContractError> {
    let Submission { new, filing, practitioner, .. } = submission;
    if filing.pay_member {
        return Ok(Some(new.patient.clone()));
    }
    if let Some(payee) = &new.payee {
        check(context, &practitioner.msp, payee, "/claim/payee")?;
        return Ok(Some(payee.clone()));
    }
    let all = registered(context, &practitioner.msp)?;
    let mut wanted = filing.providers.iter().map(Some).chain([None]);
    Ok(wanted
        .find_map(|provider| all.iter().find(|it| it.provider.as_ref() == provider)?.payee.clone()))
}

fn registered(
    context: &mut Context<'_>,
    hospital: &MspId,
) -> Result<Vec<ProviderPayee>, ContractError> {
    Ok(context.get(&keys::payees(hospital))?.unwrap_or_default())
}

fn check(
    context: &mut Context<'_>,
    hospital: &MspId,
    payee: &Id,
    at: &str,
) -> Result<(), ContractError> {
    if person::find(context, payee)?
        .is_some_and(|it| it.active && it.role == Role::Practitioner && it.msp == *hospital)
    {
        return Ok(());
    }
    Err(error::ABSENT
        .because("the payee is not an active practitioner of this hospital on this channel")
        .at(at))
}
