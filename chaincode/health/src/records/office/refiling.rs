//! A link makes a duplicate's records those of the other account. Their ids, contents, keys and holds stay as they are.

use carecord_chaincode::{Context, ContractError};

use crate::{
    closure::{ClosureProgress, REFILED_AT_ONCE, refiled_key},
    consent::lookup,
    ids::Id,
    model::{Record, Subject},
    page, policy,
    state_keys::records as keys,
    store::MARK,
};

/// Moves the next records from a duplicate to the other account.
pub(super) fn take_over(
    context: &mut Context<'_>,
    duplicate: &Id,
    kept: &Subject,
) -> Result<ClosureProgress, ContractError> {
    let listed = page::index(context, "owned", &[duplicate.as_str()], "", REFILED_AT_ONCE)?;
    let ids = Vec::from_iter(listed.items.into_iter().flatten().filter_map(Id::new));
    let origins = Vec::from_iter(ids.iter().map(|id| refiled_key(&kept.id, id)));
    origins.iter().try_for_each(|key| context.put(key, duplicate))?;
    ids.iter().try_for_each(|id| context.delete(&refiled_key(duplicate, id)))?;
    policy::protect(context, &kept.msp, &origins)?;
    refile(context, &ids, duplicate, &kept.id)
}

/// Moves the next records back. Those that were added to the other account in the meantime stay there.
pub(super) fn give_back(
    context: &mut Context<'_>,
    duplicate: &Id,
    kept: &Id,
) -> Result<ClosureProgress, ContractError> {
    let theirs = origins(context, kept)?.into_iter().filter(|(_, origin)| origin == duplicate);
    let ids = Vec::from_iter(theirs.map(|(id, _)| id).take(REFILED_AT_ONCE));
    for id in &ids {
        context.delete(&refiled_key(kept, id))?;
        // This lets the duplicate fetch the key of a version that was written during the link.
        context.put(&refiled_key(duplicate, id), duplicate)?;
    }
    refile(context, &ids, kept, duplicate)
}

/// Each of a patient's records that has changed accounts, with the account under which it was filed.
pub(super) fn origins(
    context: &mut Context<'_>,
    patient: &Id,
) -> Result<Vec<(Id, Id)>, ContractError> {
    let mut all = Vec::new();
    for id in page::whole(context, "refiled", &[patient.as_str()])?
        .into_iter()
        .flatten()
        .filter_map(Id::new)
    {
        all.extend(context.get(&refiled_key(patient, &id))?.map(|origin| (id, origin)));
    }
    Ok(all)
}

fn refile(
    context: &mut Context<'_>,
    ids: &[Id],
    from: &Id,
    to: &Id,
) -> Result<ClosureProgress, ContractError> {
    for id in ids {
        let Some(record) = context.get::<Record>(&keys::record(id))?.filter(|it| it.owner == *from)
        else {
            continue;
        };
        context.put(&keys::record(id), &Record { owner: to.clone(), ..record })?;
        // A withdrawn record is in nobody's list.
        if context.bytes(&keys::owned(from, id))?.is_some() {
            context.delete(&keys::owned(from, id))?;
            context.put_bytes(&keys::owned(to, id), MARK)?;
        }
    }
    lookup::raise_epochs(context, [from, to])?;
    Ok(if ids.len() < REFILED_AT_ONCE {
        ClosureProgress::Done
    } else {
        ClosureProgress::Unfinished
    })
}
