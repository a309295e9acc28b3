//! Booking: a patient takes an offered slot. Request, match and deposit are one transaction, and the first commit wins.

use carecord_chaincode::{Context, ContractError};

use crate::{
    appointments::{
        answer, confirm,
        matching::{Pay, Period, Score},
        model::{Deposit, Match, NewRequest, Slot, Terms},
        offers,
        outcome::{self, Origin},
        own_pool, request, slots, store,
        unfinished::Unfinished,
        words::{MatchStatus, RequestStatus, SlotStatus},
    },
    channels, error,
    home::{is_at_home, on_main},
    ids::Id,
    policy,
    token::Amount,
};

/// A patient with this many upcoming visits cannot book another.
pub const UPCOMING_MAX: usize = 10;
/// A booking competes with no other request, so it has the lowest urgency and no points.
const URGENCY: u32 = 4;
const UNSCORED: Score = Score {
    specialty: 0,
    language: 0,
    mode: 0,
    cost: 0,
    distance: 0,
    continuity: 0,
    preference: 0,
};

/// `Book(requestId, slotId)`: the deposit is the fee for the whole slot.
///
/// In an own pool, a booking with a fee is only accepted. The patient then pays on the main channel, and confirms.
pub(crate) fn book(context: &mut Context<'_>, id: Id, slot: Id) -> Result<Match, ContractError> {
    let patient = own_pool::patient(context)?;
    if context.bytes(&store::request(&id))?.is_some() {
        return Err(error::TAKEN.because("the request id is taken").at("/requestId"));
    }
    let absent = || error::ABSENT.because("no such slot is offered").at("/slotId");
    let rate = offers::find(context, &slot)?.ok_or_else(absent)?.rate;
    let slot = slots::find(context, &slot)?.ok_or_else(absent)?;
    let practitioner = offers::bookable(context, &slot.practitioner)?.ok_or_else(absent)?;
    let specialty = *practitioner.specialties.first().ok_or_else(absent)?;
    if slot.status != SlotStatus::Open || slot.start <= context.now() {
        return Err(error::STATE.because("the slot is no longer free").at("/slotId"));
    }
    let agenda = Unfinished::with_checkpoint(context, &patient.id)?;
    check_agenda(context, agenda, &slot)?;
    if is_at_home(context) {
        on_main(context, |main| {
            let agenda = Unfinished::of(main, &patient.id)?;
            check_agenda(main, agenda, &slot)
        })?;
    }
    let (day, minutes) = (store::day(slot.start), outcome::minutes(slot.start, slot.end));
    let load = outcome::load(context, &slot.practitioner, day)?.saturating_add(minutes);
    context.put(&store::load(&slot.practitioner, day), &load)?;
    let fee = rate.saturating_mul(u64::from(minutes));
    let terms = terms_of(&slot, fee);
    let new = NewRequest { id, specialty, urgency: URGENCY, terms, condition: None };
    let request = request::enter(context, patient, new)?;
    let made = outcome::bring_together(context, request, slot, rate, UNSCORED, Origin::Booking)?;
    policy::protect(context, &made.home, &[store::request(&made.request)])?;
    if fee > 0 && is_at_home(context) {
        return answer::set(context, made, MatchStatus::Accepted);
    }
    let amount = Amount(u128::from(fee));
    confirm::bind(context, made, Deposit { mode: channels::Mode::Uni, amount, payee_amount: None })
}

fn terms_of(slot: &Slot, budget: u64) -> Terms {
    Terms {
        periods: vec![Period { start: slot.start, end: slot.end }],
        languages: vec![],
        mode: slot.mode,
        minutes: outcome::minutes(slot.start, slot.end),
        pay: Pay::Budget { budget },
        prefs: vec![slot.practitioner.clone()],
        reach: vec![],
    }
}

/// A patient can neither fill a calendar nor be in two visits at once.
fn check_agenda(
    context: &mut Context<'_>,
    agenda: Unfinished,
    slot: &Slot,
) -> Result<(), ContractError> {
    let mut upcoming = 0;
    for request in agenda.requests {
        if request.status != RequestStatus::Matched {
            continue;
        }
        let other = outcome::holding(context, &request)?;
        let is_proposal = matches!(other.status, MatchStatus::Offered | MatchStatus::Accepted)
            && !outcome::is_booked(&other);
        if !is_proposal && other.start < slot.end && slot.start < other.end {
            return Err(error::STATE.because("the caller has another visit at that time"));
        }
        upcoming += usize::from(other.end > context.now());
    }
    if upcoming >= UPCOMING_MAX {
        return Err(error::LIMIT.because("the caller has too many upcoming visits"));
    }
    Ok(())
}
