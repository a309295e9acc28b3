//! A slot of an own pool needs a reservation in its practitioner's calendar on the main channel.
//!
//! That one calendar decides which pool has the time, so the two pools cannot book it twice. A reservation names no patient.

use carecord_chaincode::{Context, ContractError};

use crate::{
    appointments::{model::Slot, outcome, store},
    home::{is_at_home, on_main},
    ids::Id,
};

/// Time that a practitioner keeps for the hospital's own pool.
#[derive(PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub(super) struct Reservation {
    pub(super) practitioner: Id,
    pub(super) start: i64,
    pub(super) end: i64,
}

/// This read is in no read set. A reservation changes together with the calendar, which is.
pub(super) fn find(
    context: &mut Context<'_>,
    id: &Id,
) -> Result<Option<Reservation>, ContractError> {
    context.peek(&store::reservation(id))
}

/// Whether a slot is in an own pool without a reservation of its time.
pub(super) fn is_missing(context: &mut Context<'_>, slot: &Slot) -> Result<bool, ContractError> {
    if !is_at_home(context) {
        return Ok(false);
    }
    let needed =
        Reservation { practitioner: slot.practitioner.clone(), start: slot.start, end: slot.end };
    Ok(on_main(context, |main| find(main, &slot.id))? != Some(needed))
}

/// The minutes of a slot's day that the other pool takes from the practitioner's daily capacity.
///
/// The main channel cannot see which reserved slots are booked, so it counts all of them.
pub(super) fn load_elsewhere(context: &mut Context<'_>, slot: &Slot) -> Result<u32, ContractError> {
    let (practitioner, day) = (&slot.practitioner, store::day(slot.start));
    match is_at_home(context) {
        true => on_main(context, |main| outcome::load(main, practitioner, day)),
        false => Ok(context.peek(&store::reserved_minutes(practitioner, day))?.unwrap_or(0)),
    }
}
