//! Whose vaults keep the wraps of a record's data keys: the organisation where it was written, and two others.
//!
//! Each keeps one share of every wrap, any two of which open it (decision 14). The others come in the order of
//! SHA-256(record id ‖ MSP id) among the organisations registered at that time, and stay: their places number the shares.

use std::collections::BTreeSet;

use carecord_chaincode::{Context, ContractError};
use sha2::{Digest, Sha256};

use crate::{
    home,
    ids::{Id, MspId},
    model::{Orgs, Record},
    page::{self, Page},
    state_keys,
};

/// How many organisations keep a record's wraps, if there are as many.
pub const KEEPERS: usize = 3;
/// How many of them open a record.
const NEEDED: usize = 2;
/// How many records one call of `Endangered` looks at.
const SCANNED: usize = 1_000;

/// Gives a record the keepers that it lacks: at first, or because there were too few organisations then.
pub(crate) fn complete(
    context: &mut Context<'_>,
    record: &mut Record,
) -> Result<(), ContractError> {
    if record.keepers.is_empty() {
        record.keepers = of_new(context, &record.id, &record.home, &record.org)?;
        return Ok(());
    }
    fill(context, &record.id, &mut record.keepers)
}

/// The keepers of a new record, given the organisations of its patient and of its author.
pub(crate) fn of_new(
    context: &mut Context<'_>,
    id: &Id,
    patient: &MspId,
    author: &MspId,
) -> Result<Vec<MspId>, ContractError> {
    // The author's organisation need not hold a home channel.
    let mut keepers = vec![if home::is_at_home(context) { patient } else { author }.clone()];
    fill(context, id, &mut keepers).map(|()| keepers)
}

fn fill(context: &mut Context<'_>, id: &Id, keepers: &mut Vec<MspId>) -> Result<(), ContractError> {
    if keepers.len() >= KEEPERS {
        return Ok(());
    }
    let orgs: Option<Orgs> = context.get(&state_keys::identity::orgs())?;
    let mut others = orgs.map_or_else(Vec::new, |orgs| orgs.msps);
    // An organisation stays registered after it is removed from the channel.
    others.retain(|org| !keepers.contains(org) && context.stub().is_member(org.as_str()));
    others.sort_by_cached_key(|org| place(id, org));
    keepers.extend(others);
    keepers.truncate(KEEPERS);
    Ok(())
}

/// `Endangered(leaving, after)`: a page can be empty although more follow. Records that are already lost do not count.
pub(crate) fn endangered(
    context: &mut Context<'_>,
    leaving: Vec<MspId>,
    after: String,
) -> Result<Page<MspId>, ContractError> {
    let (all, mut hospitals) =
        (page::index(context, "record", &[], &after, SCANNED)?, BTreeSet::new());
    for id in all.items.into_iter().flatten().filter_map(Id::new) {
        let record: Option<Record> = context.get(&state_keys::records::record(&id))?;
        let Some(Record { mut keepers, home, .. }) = record else { continue };
        let needed = keepers.len().min(NEEDED);
        keepers.retain(|it| context.stub().is_member(it.as_str()));
        let staying = keepers.iter().filter(|it| !leaving.contains(it)).count();
        if staying < needed && needed <= keepers.len() {
            hospitals.insert(home);
        }
    }
    Ok(Page { items: hospitals.into_iter().collect(), next: all.next })
}

fn place(record: &Id, org: &MspId) -> [u8; 32] {
    let hash = Sha256::new().chain_update(record.as_str()).chain_update(org.as_str());
    hash.finalize().into()
}
