//! Organisations register themselves: the caller's MSP is the one that is registered.

use carecord_chaincode::{Context, ContractError};

use crate::{
    common_events::{ORG_REGISTERED, OrgChange},
    error,
    model::{Org, Orgs},
    person,
    state_keys::identity as keys,
    vocabulary::OrgKind,
};

/// `RegisterOrg(kind)`.
pub(crate) fn register(context: &mut Context<'_>, kind: OrgKind) -> Result<Org, ContractError> {
    let msp = person::msp(context)?;
    if context.bytes(&keys::org(&msp))?.is_some() {
        return Err(error::TAKEN.because("the caller's organisation is registered already"));
    }
    let org = Org { msp: msp.clone(), kind, registered: context.now() };
    let mut orgs = all(context)?;
    orgs.msps.push(msp.clone());
    context.put(&keys::org(&msp), &org)?;
    context.put(&keys::orgs(), &orgs)?;
    context.event(ORG_REGISTERED, &OrgChange { msp })?;
    Ok(org)
}

/// `Orgs()`.
pub(crate) fn list(context: &mut Context<'_>) -> Result<Vec<Org>, ContractError> {
    let mut orgs = Vec::new();
    for msp in all(context)?.msps {
        orgs.extend(context.get::<Org>(&keys::org(&msp))?);
    }
    Ok(orgs)
}

fn all(context: &mut Context<'_>) -> Result<Orgs, ContractError> {
    Ok(context.get(&keys::orgs())?.unwrap_or(Orgs { msps: Vec::new() }))
}
