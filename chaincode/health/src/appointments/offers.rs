//! Slots that patients can book directly, each with its own fee and location.

use carecord_chaincode::{Context, ContractError, codes, json_object};

use crate::{
    appointments::{
        confirm::SETTLE_SECONDS,
        lists,
        model::{Match, NewSlot, Slot},
        own_pool, profile, slots, store,
        words::{Mode, SlotStatus, Specialty},
    },
    channels::{self, LIFE_SECONDS_MAX},
    home::{is_at_home, on_main},
    ids::{Id, MspId},
    page::{self, Page},
    person,
};

json_object! {
    /// The terms on which a slot can be booked. They never change.
    pub struct SlotOffer {
        /// Price of a minute, minor units; zero for a free visit.
        pub rate: u64,
        /// The random id under which the practitioner's portal holds the address or the video link.
        pub location: Option<Id>,
    }
}

json_object! {
    /// An open slot that has not begun.
    pub struct FreeSlot {
        /// The slot.
        pub slot: Slot,
        /// Its terms; absent if it was published for matching, and cannot be booked.
        pub offer: Option<SlotOffer>,
    }
}

json_object! {
    /// A practitioner who takes bookings.
    pub struct BookablePractitioner {
        /// The practitioner.
        pub practitioner: Id,
        /// Their organisation.
        pub org: MspId,
        /// The specialties that it has certified.
        pub specialties: Vec<Specialty>,
    }
}

json_object! {
    /// A match, with how and where the visit takes place.
    pub struct ScheduledVisit {
        /// The match.
        pub visit: Match,
        /// The practitioner's organisation.
        pub org: MspId,
        /// How they meet.
        pub mode: Mode,
        /// The location of the slot's offer.
        pub location: Option<Id>,
    }
}

/// `OfferSlots(slots, offer)`: these slots are in no pool, so no batch assigns them.
pub(crate) fn offer(
    context: &mut Context<'_>,
    new: Vec<NewSlot>,
    offer: SlotOffer,
) -> Result<(), ContractError> {
    let practitioner = person::caller(context)?;
    if offer.rate > profile::RATE_MAX {
        return Err(codes::VALUE.because("a minute costs at most 1,000,000,000").at("/offer/rate"));
    }
    if offer.rate > 0 && channels::key_of(&practitioner).is_err() {
        let reason = "a slot with a fee needs a practitioner with a P-256 signing key and a registered encryption key";
        return Err(codes::VALUE.because(reason).at("/offer/rate"));
    }
    // The payment channel of a booking that is made now must last until the visit is settled.
    let latest = context.now().saturating_add(LIFE_SECONDS_MAX - SETTLE_SECONDS);
    if let Some(index) = new.iter().position(|slot| offer.rate > 0 && slot.end > latest) {
        let reason = "a slot with a fee must end within 364 days";
        return Err(codes::VALUE.because(reason).at(format!("/slots/{index}")));
    }
    slots::families(context, &practitioner.id)?;
    let key = store::offering(&practitioner.id);
    slots::add(context, practitioner, new.clone(), &[])?;
    let mut last: i64 = context.get(&key)?.unwrap_or(0);
    for slot in &new {
        context.put(&store::offer(&slot.id), &offer)?;
        last = last.max(slot.start);
    }
    context.put(&key, &last)
}

pub(super) fn find(
    context: &mut Context<'_>,
    slot: &Id,
) -> Result<Option<SlotOffer>, ContractError> {
    context.get(&store::offer(slot))
}

/// The practitioner, if they are active and have a certified specialty.
pub(super) fn bookable(
    context: &mut Context<'_>,
    id: &Id,
) -> Result<Option<BookablePractitioner>, ContractError> {
    let specialties = profile::specialties(context, id)?;
    let found = person::find(context, id)?.filter(|it| it.active && !specialties.is_empty());
    Ok(found.map(|it| BookablePractitioner { practitioner: it.id, org: it.msp, specialties }))
}

/// `ListBookable(after, limit)`: those who have offered a slot that lies ahead, whether or not it is still free.
pub(crate) fn practitioners(
    context: &mut Context<'_>,
    after: String,
    limit: u32,
) -> Result<Page<BookablePractitioner>, ContractError> {
    let caller = person::caller(context)?;
    if own_pool::is_visitor(context, &caller) {
        return Ok(Page { items: Vec::new(), next: String::new() });
    }
    let listed = page::index(context, "apoffering", &[], &after, page::limit(limit)?)?;
    let mut items = Vec::new();
    for id in store::last_ids(&listed) {
        // Clients join the lists of both pools.
        let is_listed_on_main =
            is_at_home(context) && on_main(context, |main| is_offering(main, &id))?;
        if !is_listed_on_main && is_offering(context, &id)? {
            items.extend(bookable(context, &id)?);
        }
    }
    Ok(Page { items, next: listed.next })
}

fn is_offering(context: &mut Context<'_>, practitioner: &Id) -> Result<bool, ContractError> {
    let last: i64 = context.get(&store::offering(practitioner))?.unwrap_or(0);
    Ok(last > context.now())
}

/// `ListFreeSlots(practitionerId, after, limit)`, in order of time.
///
/// Other callers than the practitioner get only what can be booked, and the location only of a visit in person.
pub(crate) fn free_slots(
    context: &mut Context<'_>,
    practitioner: Id,
    after: String,
    limit: u32,
) -> Result<Page<FreeSlot>, ContractError> {
    let caller = person::caller(context)?;
    let is_own = caller.id == practitioner;
    if own_pool::is_visitor(context, &caller) {
        return Ok(Page { items: Vec::new(), next: String::new() });
    }
    let (now, limit) = (context.now(), page::limit(limit)?);
    let after = if after.is_empty() { store::time(now) } else { after };
    let listed = page::index(context, "apcalendar", &[practitioner.as_str()], &after, limit)?;
    let mut items = Vec::new();
    for id in store::last_ids(&listed) {
        let is_free = |slot: &Slot| slot.status == SlotStatus::Open && slot.start > now;
        let Some(slot) = slots::find(context, &id)?.filter(is_free) else { continue };
        let offer = find(context, &id)?.map(|SlotOffer { rate, location }| SlotOffer {
            rate,
            location: location.filter(|_| is_own || slot.mode == Mode::InPerson),
        });
        if is_own || offer.is_some() {
            items.push(FreeSlot { slot, offer });
        }
    }
    Ok(Page { items, next: listed.next })
}

/// `ListVisits(after, limit)`: a page of `ListMatches`.
pub(crate) fn visits(
    context: &mut Context<'_>,
    after: String,
    limit: u32,
) -> Result<Page<ScheduledVisit>, ContractError> {
    let listed = lists::matches(context, after, limit)?;
    let mut items = Vec::new();
    for visit in listed.items {
        let gone = || codes::FAILED.because("a match without its slot");
        let Slot { org, mode, .. } = slots::find(context, &visit.slot)?.ok_or_else(gone)?;
        let location = find(context, &visit.slot)?.and_then(|offer| offer.location);
        items.push(ScheduledVisit { visit, org, mode, location });
    }
    Ok(Page { items, next: listed.next })
}
