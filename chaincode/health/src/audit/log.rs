//! Reads an audit log page by page, in the order of time.

use std::collections::BTreeMap;

use carecord_chaincode::{Context, ContractError};

use super::{Entry, keys};
use crate::{
    home,
    homes::placement,
    ids::Id,
    page::{self, Page},
    store,
    vocabulary::vocabulary,
};

/// Entries by the remaining attributes of their place in a log.
type Placed = BTreeMap<Vec<String>, Option<Entry>>;

vocabulary! {
    /// The order in which a log is read.
    Order {
        /// By rising timestamps.
        OldestFirst = "oldestFirst",
        /// By falling timestamps.
        NewestFirst = "newestFirst",
    }
}

/// A page of this channel's log of a patient, an actor or an organisation.
pub(super) fn list(
    context: &mut Context<'_>,
    kind: &str,
    whose: &str,
    after: &str,
    limit: u32,
) -> Result<Page<Entry>, ContractError> {
    let (limit, order) = (page::limit(limit)?, Order::OldestFirst);
    Ok(first_page(read(context, [kind, whose], after, limit, order)?, limit, order))
}

/// A page of a patient's log. Their home channel adds the entries of the main channel, such as that of a key recovery.
pub(super) fn of_patient(
    context: &mut Context<'_>,
    patient: &Id,
    after: &str,
    limit: u32,
    order: Order,
) -> Result<Page<Entry>, ContractError> {
    let (log, limit) = (["p", patient.as_str()], page::limit(limit)?);
    let mut entries = read(context, log, after, limit, order)?;
    if let Some(main) = home::parent(context.channel_id()).map(str::to_owned)
        && placement::home_of(context, patient)?
            .is_some_and(|it| it.channel == context.channel_id())
    {
        // An entry that a move has copied has the same place on both channels, so it counts once.
        entries.extend(context.on_channel(&main, |main| read(main, log, after, limit, order))?);
    }
    Ok(first_page(entries, limit, order))
}

fn read(
    context: &mut Context<'_>,
    [kind, whose]: [&str; 2],
    after: &str,
    limit: usize,
    order: Order,
) -> Result<Placed, ContractError> {
    page::check_time_bookmark(after)?;
    let mut entries = Placed::new();
    let index = if order == Order::NewestFirst { page::latest } else { page::index };
    for place in index(context, "trail", &[kind, whose], after, limit)?.items {
        let mut entry = None;
        if let [time, tx, object] = place.as_slice()
            && let Some(id) = Id::new(object.as_str())
        {
            entry = match context.get(&keys::audit(tx, &id))? {
                // An entry from before a move is the value of its place in the log.
                None => context.get(&store::build("trail", &[kind, whose, time, tx, object]))?,
                entry => entry,
            };
        }
        entries.insert(place, entry);
    }
    Ok(entries)
}

fn first_page(entries: Placed, limit: usize, order: Order) -> Page<Entry> {
    let mut entries = Vec::from_iter(entries);
    if order == Order::NewestFirst {
        entries.reverse();
    }
    let next = entries.get(limit - 1).map(|(last, _)| last.join("~")).unwrap_or_default();
    Page { items: entries.into_iter().take(limit).filter_map(|(_, it)| it).collect(), next }
}
