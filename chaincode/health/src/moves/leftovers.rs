//! A move leaves hidden copies of a patient's rows behind. After a link or its undoing, a record can return with another account.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use carecord_chaincode::{Context, ContractError, key::split};

use super::{
    guard,
    model::{Mark, PatientMove, move_key},
    walk,
};
use crate::{
    closure::{self, Origin},
    home::on_main,
    ids::Id,
    model::Record,
    state_keys::records,
};

/// Deletes the outdated copy of each such record in `batch`, with its versions and holds. Returns the deleted keys.
pub(super) fn remove(
    context: &mut Context<'_>,
    patient: &Id,
    batch: &BTreeMap<String, Bytes>,
) -> Result<BTreeSet<String>, ContractError> {
    let mut freed = BTreeSet::new();
    for id in
        batch.iter().filter(|(_, value)| !value.is_empty()).filter_map(|(key, _)| record_id(key))
    {
        if let Some(Record { owner: other, .. }) = context.peek(&records::record(&id))?
            && other != *patient
            && first_owner(context, &other, &id, &BTreeMap::new())?
                == first_owner(context, patient, &id, batch)?
            && stays_away(context, &other)?
        {
            freed
                .extend(walk::of_record(context.stub(), &other, &id)?.into_iter().map(|it| it.key));
        }
    }
    freed.iter().try_for_each(|key| context.delete(key))?;
    Ok(freed)
}

fn record_id(key: &str) -> Option<Id> {
    let ("record" | "erased", attributes) = split(key).ok()? else { return None };
    Id::new(*attributes.first()?)
}

/// The account in which a record was filed before any link.
fn first_owner(
    context: &mut Context<'_>,
    owner: &Id,
    record: &Id,
    batch: &BTreeMap<String, Bytes>,
) -> Result<Id, ContractError> {
    let former = match batch.get(&closure::refiled_key(owner, record)) {
        Some(row) => serde_json::from_slice::<Origin>(row).ok().map(|it| it.account),
        None => closure::former_owner(context, owner, record)?,
    };
    Ok(former.unwrap_or_else(|| owner.clone()))
}

/// Nothing has verified the importer's rows yet. They must therefore never displace a row that counts, or is about to.
fn stays_away(context: &mut Context<'_>, patient: &Id) -> Result<bool, ContractError> {
    let mark: Option<Mark> = context.get(&Mark::key(patient))?;
    let latest: Option<PatientMove> = on_main(context, |main| main.peek(&move_key(patient)))?;
    Ok(mark.is_some_and(|it| !it.awaits_finish(latest.as_ref()))
        && guard::is_away(context.stub(), patient)?)
}
