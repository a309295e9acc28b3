//! A link makes a duplicate's records those of the other account. Their ids, contents, keys and holds stay as they are.

use carecord_chaincode::{Context, ContractError};

use crate::{
    closure::{AccountLinks, ClosureProgress, REFILED_AT_ONCE, refiled_key},
    consent::lookup,
    ids::Id,
    model::{Record, Subject},
    page, person, policy,
    records::derived,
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
    policy::protect(context, &kept.msp, &origins)?;
    refile(context, &ids, duplicate, &kept.id)
}

/// Moves the next records back. Those that were added to the other account in the meantime stay there.
pub(super) fn give_back(
    context: &mut Context<'_>,
    duplicate: &Id,
    kept: &Id,
) -> Result<ClosureProgress, ContractError> {
    let mut ids = Vec::new();
    for id in
        page::whole(context, "refiled", &[kept.as_str()])?.into_iter().flatten().filter_map(Id::new)
    {
        let origin = refiled_key(kept, &id);
        if ids.len() < REFILED_AT_ONCE && context.get::<Id>(&origin)?.as_ref() == Some(duplicate) {
            context.delete(&origin)?;
            retract_copies_that_stay(context, &id, duplicate)?;
            ids.push(id);
        }
    }
    refile(context, &ids, kept, duplicate)
}

/// A health credential that was issued during a wrong link states another person's facts.
fn retract_copies_that_stay(
    context: &mut Context<'_>,
    source: &Id,
    duplicate: &Id,
) -> Result<(), ContractError> {
    let Some(source) = context.get::<Record>(&keys::record(source))? else { return Ok(()) };
    for copy in derived::of(context, &source)? {
        if context.get::<Id>(&refiled_key(&copy.owner, &copy.id))?.as_ref() != Some(duplicate) {
            let officer = person::caller(context)?;
            derived::restrict(context, &officer, copy, false, true)?;
        }
    }
    Ok(())
}

/// Notes that an account receives records: those of a new `duplicate`, or else its own again.
pub(super) fn note_receiver(
    context: &mut Context<'_>,
    receiver: &Subject,
    duplicate: Option<&Id>,
) -> Result<(), ContractError> {
    let (key, mut links) =
        (AccountLinks::key(&receiver.id), AccountLinks::of(context, &receiver.id)?);
    links.duplicates.extend(duplicate.cloned());
    links.key_number = receiver.encryption_key.as_ref().map_or(1, |it| it.registration.seq);
    context.put(&key, &links)?;
    policy::protect(context, &receiver.msp, &[key])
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
