//! Slots: published and taken back by their practitioner.

use carecord_chaincode::{Context, ContractError, codes};

use crate::{
    appointments::{
        events::{SLOT_WITHDRAWN, SLOTS_PUBLISHED, SlotChange},
        model::{NewSlot, Slot},
        own_pool, profile, reservations, store,
        words::{SlotStatus, Specialty},
    },
    error,
    home::is_at_home,
    ids::Id,
    model::Subject,
    person,
};

/// Most slots that one call publishes.
pub const PUBLISHED_MAX: usize = 100;
/// Longest slot.
const SLOT_SECONDS_MAX: i64 = 8 * 3600;
/// Shortest slot.
const SLOT_SECONDS_MIN: i64 = 5 * 60;
/// How far ahead slots can be published.
const AHEAD_SECONDS_MAX: i64 = 366 * 24 * 3600;

/// `PublishSlots(slots)`: in order of time, none overlapping another of the practitioner.
pub(crate) fn publish(context: &mut Context<'_>, slots: Vec<NewSlot>) -> Result<(), ContractError> {
    let practitioner = person::caller(context)?;
    let families = families(context, &practitioner.id)?;
    add(context, practitioner, slots, &families)
}

/// Adds slots to a practitioner's calendar and to these pools.
pub(super) fn add(
    context: &mut Context<'_>,
    practitioner: Subject,
    slots: Vec<NewSlot>,
    families: &[Specialty],
) -> Result<(), ContractError> {
    own_pool::check_caller(context)?;
    check(&slots, context.now())?;
    for id in check_calendar(context, &practitioner.id, &slots)? {
        let Some(other) = reservations::find(context, &id)? else { continue };
        let reason = format!("the slot overlaps slot {id} of the hospital's own pool");
        check_overlap(&slots, (other.start, other.end), &reason)?;
    }
    let count = u32::try_from(slots.len()).expect("at most a hundred");
    let first = slots[0].id.clone();
    for NewSlot { id, start, end, mode } in slots {
        if context.bytes(&store::slot(&id))?.is_some()
            || reservations::find(context, &id)?.is_some()
        {
            return Err(error::TAKEN.because("a slot id is taken").at("/slots"));
        }
        let slot = Slot {
            id,
            practitioner: practitioner.id.clone(),
            org: practitioner.msp.clone(),
            start,
            end,
            mode,
            families: families.to_vec(),
            status: SlotStatus::Open,
        };
        if reservations::is_missing(context, &slot)? {
            let reason =
                "reserve the slots first, with appointments:ReserveSlots on the main channel";
            return Err(error::STATE.because(reason).at("/slots"));
        }
        store::mark(context, &store::calendar(&slot.practitioner, slot.start, &slot.id))?;
        set_status(context, slot, SlotStatus::Open)?;
    }
    let practitioner = practitioner.id;
    context.event(SLOTS_PUBLISHED, &SlotChange { practitioner, slot: first, count })
}

/// The pools of a practitioner's slots; a profile and a specialty are needed to have any.
pub(super) fn families(
    context: &mut Context<'_>,
    practitioner: &Id,
) -> Result<Vec<Specialty>, ContractError> {
    if profile::find(context, practitioner)?.is_none() {
        return Err(error::STATE.because("the caller has no profile: set one first"));
    }
    let mut families: Vec<Specialty> =
        profile::specialties(context, practitioner)?.into_iter().map(Specialty::family).collect();
    families.sort_unstable();
    families.dedup();
    if families.is_empty() {
        return Err(
            error::SPECIALTY.because("no organisation vouches for a specialty of the caller")
        );
    }
    Ok(families)
}

pub(super) fn check(slots: &[NewSlot], now: i64) -> Result<(), ContractError> {
    let refuse = |reason: String, index: usize| {
        Err(codes::VALUE.because(reason).at(format!("/slots/{index}")))
    };
    if slots.is_empty() || slots.len() > PUBLISHED_MAX {
        return Err(codes::VALUE.because("a call publishes 1 to 100 slots").at("/slots"));
    }
    for (index, slot) in slots.iter().enumerate() {
        let length = slot.end.saturating_sub(slot.start);
        if !(SLOT_SECONDS_MIN..=SLOT_SECONDS_MAX).contains(&length) {
            return refuse("a slot lasts 5 minutes to 8 hours".to_owned(), index);
        }
        if slot.start <= now || slot.start > now.saturating_add(AHEAD_SECONDS_MAX) {
            return refuse("a slot begins in the future, within a year".to_owned(), index);
        }
        if index > 0 && slot.start < slots[index - 1].end {
            return refuse("slots stand in order of time without overlap".to_owned(), index);
        }
        if slots[..index].iter().any(|other| other.id == slot.id) {
            return refuse("a slot id stands twice".to_owned(), index);
        }
    }
    Ok(())
}

/// No new slot overlaps one that the practitioner has already on this channel. Returns the calendar's entries around them.
pub(super) fn check_calendar(
    context: &mut Context<'_>,
    practitioner: &Id,
    slots: &[NewSlot],
) -> Result<Vec<Id>, ContractError> {
    let from = slots[0].start - SLOT_SECONDS_MAX;
    let until = slots[slots.len() - 1].end;
    let limit = CALENDAR_MAX + 1;
    let span = (from, until);
    let known = store::ids_between(context, "apcalendar", practitioner.as_str(), span, limit)?;
    if known.len() > CALENDAR_MAX {
        return Err(error::LIMIT.because("too many slots of the caller in that time"));
    }
    for id in &known {
        let other = find(context, id)?.filter(|it| it.status != SlotStatus::Withdrawn);
        let Some(Slot { start, end, .. }) = other else { continue };
        check_overlap(slots, (start, end), "the slot overlaps another one of the caller")?;
    }
    Ok(known)
}

fn check_overlap(
    slots: &[NewSlot],
    (start, end): (i64, i64),
    reason: &str,
) -> Result<(), ContractError> {
    match slots.iter().position(|it| it.start < end && start < it.end) {
        Some(at) => Err(error::STATE.because(reason).at(format!("/slots/{at}"))),
        None => Ok(()),
    }
}

/// Most slots of a practitioner that one look at the calendar reads.
pub(super) const CALENDAR_MAX: usize = 5000;

/// `WithdrawSlot(slotId)`.
pub(crate) fn withdraw(context: &mut Context<'_>, id: Id) -> Result<(), ContractError> {
    let practitioner = person::caller(context)?;
    let slot = own(context, &practitioner.id, &id)?;
    // In an own pool this can be repeated, because the client may still have to release the reservation.
    let is_repeated = is_at_home(context) && slot.status == SlotStatus::Withdrawn;
    if slot.status != SlotStatus::Open && !is_repeated {
        return Err(error::STATE.because("only an open slot can be withdrawn"));
    }
    context.delete(&store::calendar(&slot.practitioner, slot.start, &slot.id))?;
    set_status(context, slot, SlotStatus::Withdrawn)?;
    let practitioner = practitioner.id;
    context.event(SLOT_WITHDRAWN, &SlotChange { practitioner, slot: id, count: 1 })
}

/// A practitioner's own slot.
pub(super) fn own(
    context: &mut Context<'_>,
    practitioner: &Id,
    id: &Id,
) -> Result<Slot, ContractError> {
    let slot = find(context, id)?.filter(|slot| slot.practitioner == *practitioner);
    slot.ok_or_else(|| error::ABSENT.because("no such slot of the caller"))
}

/// An open slot of an own pool reads as withdrawn once its reservation is released.
pub(super) fn find(context: &mut Context<'_>, id: &Id) -> Result<Option<Slot>, ContractError> {
    let Some(mut slot) = context.get::<Slot>(&store::slot(id))? else { return Ok(None) };
    if slot.status == SlotStatus::Open && reservations::is_missing(context, &slot)? {
        slot.status = SlotStatus::Withdrawn;
    }
    Ok(Some(slot))
}

/// Writes a slot in a state, and whether its pools list it.
pub(super) fn set_status(
    context: &mut Context<'_>,
    mut slot: Slot,
    status: SlotStatus,
) -> Result<(), ContractError> {
    slot.status = status;
    for family in &slot.families {
        let key = store::free(*family, slot.start, &slot.id);
        match status {
            SlotStatus::Open => store::mark(context, &key)?,
            _ => context.delete(&key)?,
        }
    }
    context.put(&store::slot(&slot.id), &slot)
}
