//! What a provider has to do: it asks for this instead of listening to events, so that it misses nothing while it is away.

use carecord_chaincode::{Context, ContractError};

use crate::{
    ids::Id,
    page::{self, Page},
    person,
    storage::{challenge, model::Duty, objects},
};

/// `ListDuties(after, limit)`: by a provider.
pub(crate) fn list(
    context: &mut Context<'_>,
    after: String,
    limit: u32,
) -> Result<Page<Duty>, ContractError> {
    let provider = person::caller(context)?.id;
    let limit = page::limit(limit)?;
    let held = page::index(context, "stheld", &[provider.as_str()], &after, limit)?;
    let mut items = Vec::new();
    for id in held.items.iter().flatten().filter_map(|id| Id::new(id.as_str())) {
        let Some(object) = objects::find(context, &id)? else { continue };
        let challenge = challenge::under_way(context, &id, &provider)?;
        items.push(Duty { object, challenge });
    }
    Ok(Page { items, next: held.next })
}
