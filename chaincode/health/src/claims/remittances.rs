//! Reading remittances. The insurer, the hospital and a member who is the payee can.

use carecord_chaincode::{Context, ContractError};

use crate::{
    claims::{
        account::{Account, Address},
        api::{RemittanceAdvice, RemittanceDetails},
        header::Header,
        index, keys, lists,
        model::Claim,
        model::Remittance,
    },
    error,
    ids::Id,
    model::Subject,
    page::Page,
    person,
};

/// `Remittances(after, limit)`.
pub(super) fn list(
    context: &mut Context<'_>,
    after: String,
    limit: u32,
) -> Result<Page<RemittanceDetails>, ContractError> {
    let caller = person::caller(context)?;
    index::scan(context, (keys::REMITTANCE, &[]), after, limit, |context, ids| {
        find(context, &caller, &ids[0])
    })
}

/// `RemittanceAdvice(remittanceId)`.
pub(super) fn advice(context: &mut Context<'_>, id: Id) -> Result<RemittanceAdvice, ContractError> {
    let caller = person::caller(context)?;
    let details = find(context, &caller, &id)?
        .ok_or_else(|| error::ABSENT.because("no such remittance of the caller"))?;
    let (mut lines, mut missing) = (Vec::new(), Vec::new());
    for claim in &details.remittance.claims {
        let claim = Header::load(context, claim)?.claim;
        let account = Account::try_open(context, &claim.insurer, &claim.patient)?;
        match account
            .map(|it| it.get(context, &line_address(&it, &claim, &id)))
            .transpose()?
            .flatten()
        {
            Some(line) => lines.push(line),
            None => missing.push(claim.id),
        }
    }
    Ok(RemittanceAdvice { details, lines, missing })
}

pub(super) fn line_address(account: &Account, claim: &Claim, remittance: &Id) -> Address {
    account.address(Some(&claim.provider), &["remittance", remittance.as_str(), claim.id.as_str()])
}

fn find(
    context: &mut Context<'_>,
    caller: &Subject,
    id: &Id,
) -> Result<Option<RemittanceDetails>, ContractError> {
    let details = match context.get(&keys::remittance_details(id))? {
        Some(details) => Some(details),
        None => made_by_remit(context, id)?,
    };
    Ok(details.filter(|it| {
        lists::is_among(caller, &it.remittance.practitioner, &it.remittance.insurer, &it.provider)
    }))
}

fn made_by_remit(
    context: &mut Context<'_>,
    id: &Id,
) -> Result<Option<RemittanceDetails>, ContractError> {
    let Some(remittance) = context.get::<Remittance>(&keys::remittance(id))? else {
        return Ok(None);
    };
    let Some(first) = remittance.claims.first() else { return Ok(None) };
    let Claim { plan, provider, .. } = Header::load(context, first)?.claim;
    Ok(Some(RemittanceDetails {
        remittance,
        plan,
        provider,
        patients: Vec::new(),
        reference: None,
        offset: 0,
        carried_forward: 0,
    }))
}
