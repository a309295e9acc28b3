//! Grants that were made by passing another one on: they end when that one ends, and so on down.

use carecord_chaincode::{Context, ContractError};

use crate::{
    audit::{self, Act},
    consent::{
        grant::{Grant, GrantRef},
        inherited, keys, lookup,
        within::is_within,
    },
    error,
    ids::Id,
    model::Subject,
    page, store,
};

/// Most grants that hold at a time and were made by passing the same one on.
pub const PASSED_ON_MAX: usize = 8;

/// A grant by its id, with its key; none if there is none.
pub(crate) fn find(
    context: &mut Context<'_>,
    id: &Id,
) -> Result<Option<(String, Grant)>, ContractError> {
    let reference: Option<GrantRef> = context.get(&keys::grant_ref(id))?;
    let Some(reference) = reference else { return Ok(None) };
    let key = keys::grant(&reference.patient, &reference.grantee, id);
    if let Some(grant) = context.get(&key)? {
        return Ok(Some((key, inherited::current(context, grant)?)));
    }
    // What was put aside does not move with a patient, so a former home must not be able to revive it.
    let (key, now) = (keys::ended(&reference.patient, &reference.grantee, id), context.now());
    let aside = context.get::<Grant>(&key)?.filter(|it| it.revoked.is_some() || it.until <= now);
    Ok(aside.map(|grant| (key, grant)))
}

/// Whether there is such a grant that was not revoked.
pub(crate) fn holds(context: &mut Context<'_>, id: &Id) -> Result<bool, ContractError> {
    Ok(find(context, id)?.is_some_and(|(_, grant)| grant.revoked.is_none()))
}

/// Notes that a grant was made by passing another one on.
pub(super) fn note(
    context: &mut Context<'_>,
    parent: &Id,
    child: &Id,
) -> Result<(), ContractError> {
    if children(context, parent)?.len() >= PASSED_ON_MAX {
        return Err(error::LIMIT.because("the grant was passed on too often"));
    }
    context.put_bytes(&keys::passed(parent, child), store::MARK)
}

/// Ends a grant and all that came from it, with an entry in the trail for each.
pub(crate) fn end(
    context: &mut Context<'_>,
    actor: &Subject,
    patient: &Subject,
    (key, mut grant): (String, Grant),
) -> Result<(), ContractError> {
    grant.revoked = Some(context.now());
    context.put(&key, &grant)?;
    if let Some(parent) = &grant.parent {
        context.delete(&keys::passed(parent, &grant.id))?;
    }
    audit::record(context, actor, Act::Revoke, &grant.id, Some(patient))?;
    for child in children(context, &grant.id)? {
        if let Some(found) = find(context, &child)? {
            end(context, actor, patient, found)?;
        }
    }
    Ok(())
}

/// Ends a grant for which another contract answers, if it is there and holds; counts as a withdrawal.
pub(crate) fn withdraw(
    context: &mut Context<'_>,
    patient: &Id,
    id: &Id,
) -> Result<(), ContractError> {
    let held = find(context, id)?.filter(|(_, g)| g.patient == *patient && g.revoked.is_none());
    let Some((key, mut grant)) = held else { return Ok(()) };
    grant.revoked = Some(context.now());
    context.put(&key, &grant)?;
    lookup::bump_epoch(context, patient).map(drop)
}

/// Ends what came from a grant and is no longer within it.
pub(super) fn trim(
    context: &mut Context<'_>,
    patient: &Subject,
    grant: &Grant,
) -> Result<(), ContractError> {
    for child in children(context, &grant.id)? {
        let Some(found) = find(context, &child)? else { continue };
        let steps = grant.delegate.unwrap_or(0);
        if !is_within(&found.1, grant) || found.1.delegate.unwrap_or(0) >= steps {
            end(context, patient, patient, found)?;
        }
    }
    Ok(())
}

pub(super) fn children(context: &mut Context<'_>, parent: &Id) -> Result<Vec<Id>, ContractError> {
    let limit = PASSED_ON_MAX + 1;
    let listed = page::index(context, "passed", &[parent.as_str()], "", limit)?;
    Ok(listed.items.into_iter().flatten().filter_map(Id::new).collect())
}
