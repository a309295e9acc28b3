//! Reading remittances. The insurer, the hospital and a member who is the payee can.

use carecord_chaincode::{Context, ContractError};

use crate::{
    claims::{
        account::{Account, Address},
        api::{RemittanceAdvice, RemittanceDetails, RemittedDecision, RemittedServices},
        case::Case,
        explanation,
        header::Header,
        index, keys, lists, members,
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
pub(crate) fn list(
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
pub(crate) fn advice(context: &mut Context<'_>, id: Id) -> Result<RemittanceAdvice, ContractError> {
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

/// `RemittedServices(remittanceId)`. It lacks the claims that no key opens, or that an earlier version paid.
pub(crate) fn services(
    context: &mut Context<'_>,
    id: Id,
) -> Result<Vec<RemittedServices>, ContractError> {
    let mut all = Vec::new();
    for line in advice(context, id.clone())?.lines {
        let claim = Header::load(context, &line.claim)?.claim;
        let account = Account::open(context, &claim.insurer, &claim.patient)?;
        all.extend(
            account.get::<RemittedServices>(context, &services_address(&account, &claim, &id))?,
        );
    }
    Ok(all)
}

/// `RemittedDecisions(remittanceId)`. It has only the claims of external plans.
pub(crate) fn decisions(
    context: &mut Context<'_>,
    id: Id,
) -> Result<Vec<RemittedDecision>, ContractError> {
    let mut all = Vec::new();
    for line in advice(context, id.clone())?.lines {
        let claim = Header::load(context, &line.claim)?.claim;
        let account = Account::open(context, &claim.insurer, &claim.patient)?;
        all.extend(
            account.get::<RemittedDecision>(context, &decision_address(&account, &claim, &id))?,
        );
    }
    Ok(all)
}

/// Keeps a claim's lines as they are paid now. Call it before the settlement is added to the claim.
pub(super) fn store_services(
    context: &mut Context<'_>,
    Case { header, details, account }: &mut Case,
    remittance: &Remittance,
) -> Result<(), ContractError> {
    let (claim, payee) = (&header.claim, &remittance.practitioner);
    let last = details.settlements.iter().rfind(|it| it.payee == *payee);
    let previous: Option<RemittedServices> = match last.and_then(|it| it.remittance.as_ref()) {
        Some(id) => account.get(context, &services_address(account, claim, id))?,
        None => None,
    };
    if keys::is_external(context, &claim.plan)? {
        let before: Option<RemittedDecision> = match last.and_then(|last| last.remittance.as_ref())
        {
            Some(id) => account.get(context, &decision_address(account, claim, id))?,
            None => None,
        };
        let stated = RemittedDecision {
            claim: claim.id.clone(),
            reversed: before.and_then(|before| before.decision),
            decision: details.stated.clone().filter(|_| header.tracking.payee == *payee),
        };
        account.put(decision_address(account, claim, &remittance.id), &stated)?;
    }
    let decision = if header.tracking.payee == *payee { &details.decision[..] } else { &[] };
    let services = RemittedServices {
        claim: claim.id.clone(),
        member_number: members::profile(context, account)?.member_number,
        reversed: previous.map(|it| it.lines).unwrap_or_default(),
        lines: explanation::lines(&details.lines, decision),
    };
    account.put(services_address(account, claim, &remittance.id), &services)
}

fn services_address(account: &Account, claim: &Claim, remittance: &Id) -> Address {
    account.address(Some(&claim.provider), &["services", remittance.as_str(), claim.id.as_str()])
}

fn decision_address(account: &Account, claim: &Claim, remittance: &Id) -> Address {
    account.address(Some(&claim.provider), &["stated", remittance.as_str(), claim.id.as_str()])
}

pub(super) fn line_address(account: &Account, claim: &Claim, remittance: &Id) -> Address {
    account.address(Some(&claim.provider), &["remittance", remittance.as_str(), claim.id.as_str()])
}

pub(super) fn find(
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
