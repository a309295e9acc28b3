//! Makes and releases the [reservations](super::reservations) of an own pool's slots.

use std::collections::BTreeMap;

use carecord_chaincode::{Context, ContractError, codes};

use crate::{
    appointments::{
        model::NewSlot,
        outcome,
        reservations::Reservation,
        slots::{self, PUBLISHED_MAX},
        store,
    },
    error::TAKEN,
    ids::Id,
    person,
};

/// `ReserveSlots(slots)`: returns the ids that were not reserved yet.
///
/// Reservations may overlap each other, so an interrupted attempt does not block the next. The home channel refuses slots that overlap.
pub(crate) fn reserve(
    context: &mut Context<'_>,
    new: Vec<NewSlot>,
) -> Result<Vec<Id>, ContractError> {
    let practitioner = person::caller(context)?.id;
    slots::families(context, &practitioner)?;
    slots::check(&new, context.now())?;
    slots::check_calendar(context, &practitioner, &new)?;
    let mut added = BTreeMap::new();
    for NewSlot { id, start, end, .. } in new {
        let wanted = Reservation { practitioner: practitioner.clone(), start, end };
        match context.get::<Reservation>(&store::reservation(&id))? {
            Some(earlier) if earlier == wanted => continue,
            None if !store::is_marked(context, &store::slot(&id))? => {}
            _ => return Err(TAKEN.because("a slot id is taken").at("/slots")),
        }
        context.put(&store::reservation(&id), &wanted)?;
        store::mark(context, &store::calendar(&practitioner, start, &id))?;
        added.insert(id, wanted);
    }
    count(context, &added, u32::saturating_add)?;
    Ok(added.into_keys().collect())
}

/// `ReleaseSlots(slotIds)`: ignores ids that the caller has not reserved.
pub(crate) fn release(context: &mut Context<'_>, ids: Vec<Id>) -> Result<(), ContractError> {
    let practitioner = person::caller(context)?.id;
    if ids.len() > PUBLISHED_MAX {
        return Err(codes::VALUE.because("a call releases up to 100 slots").at("/slotIds"));
    }
    let mut removed = BTreeMap::new();
    for id in ids {
        let found: Option<Reservation> = context.get(&store::reservation(&id))?;
        let Some(own) = found.filter(|it| it.practitioner == practitioner) else { continue };
        context.delete(&store::reservation(&id))?;
        context.delete(&store::calendar(&practitioner, own.start, &id))?;
        removed.insert(id, own);
    }
    count(context, &removed, u32::saturating_sub)
}

/// Updates the reserved minutes of each day.
fn count(
    context: &mut Context<'_>,
    changed: &BTreeMap<Id, Reservation>,
    apply: fn(u32, u32) -> u32,
) -> Result<(), ContractError> {
    let mut days = BTreeMap::<String, u32>::new();
    for Reservation { practitioner, start, end } in changed.values() {
        let key = store::reserved_minutes(practitioner, store::day(*start));
        *days.entry(key).or_default() += outcome::minutes(*start, *end);
    }
    for (key, minutes) in days {
        let before = context.get(&key)?.unwrap_or(0);
        context.put(&key, &apply(before, minutes))?;
    }
    Ok(())
}
