//! Contract `appointments`: from a patient's request to a visit that took place.
//!
//! Practitioners publish slots, patients make requests. A *pool* is a specialty with its branches. Requests and slots come
//! together in two ways, and whichever commits first holds:
//!
//! * An administrator freezes a batch of a pool and has it matched ([`matching`]): the result does not depend on who asks, nor
//!   on who solves it, and anyone can verify it from what was frozen. The practitioner then accepts or declines.
//! * A practitioner picks a request for a slot: one of the best for that slot, or with a reason that stays on the ledger.
//!
//! A practitioner can also offer slots outside the pools, which patients book directly.
//!
//! The patient confirms; both check in, begin and end the visit, or say that the other did not come. Whoever lets the
//! other down bears it: a request that practitioners fail gains priority, a practitioner who fails requests loses free choice.
//! Specialty, urgency, periods and price stand in the clear under pseudonyms; what a visit is about is sealed.

mod answer;
mod batch;
mod booking;
mod claim;
mod conduct;
mod confirm;
mod deposits;
pub mod events;
mod facts;
mod freeze;
mod lists;
pub mod matching;
pub mod model;
mod offers;
mod outcome;
mod own_pool;
pub mod price;
mod profile;
mod request;
mod reservations;
mod reserving;
mod slots;
mod stats;
mod store;
mod unfinished;
mod visit;
pub mod words;

use carecord_chaincode::{Contract, Function, codes};

use crate::{appointments::events::*, error::*, ids::Id};

pub use answer::ANSWER_SECONDS;
pub use batch::{BatchPart, Proven, handed};
pub use booking::UPCOMING_MAX;
pub use conduct::{FREE_PICKS, MEMORY_SECONDS};
pub use confirm::SETTLE_SECONDS;
pub use freeze::{BATCH_SECONDS, LATE_SECONDS_MAX};
pub use offers::{BookablePractitioner, FreeSlot, ScheduledVisit, SlotOffer};
pub use outcome::{DECLINES_MAX, EXCLUDED_MAX};
pub use request::OPEN_MAX;
pub(crate) use request::has_open;
pub use slots::PUBLISHED_MAX;
pub use stats::Stats;
pub use store::PART;
pub use unfinished::KEPT_MAX;
pub use visit::{EARLY_SECONDS, GRACE_SECONDS};

const PATIENT: &[&str] = &["patient"];
const PRACTITIONER: &[&str] = &["practitioner"];
const ADMIN: &[&str] = &["hospital-admin"];
const BOTH_SIDES: &[&str] = &["patient", "practitioner"];

/// The contract's declaration.
pub(crate) fn contract() -> Contract {
    let contract = Contract::new(
        "appointments",
        "appointment scheduling, from a patient's request to the visit",
    );
    let contract = bookings(views(visits(answers(batches(requests(slots_of(contract)))))));
    deposits::declare(reserving::declare(contract))
}

fn bookings(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "OfferSlots",
                "publishes slots that patients can book, with a fee and a location",
                &["slots", "offer"],
                offers::offer,
            )
            .roles(PRACTITIONER)
            .errors(&[PERSON, STATE, SPECIALTY, TAKEN, LIMIT, codes::VALUE, FOREIGN])
            .events(&[SLOTS_PUBLISHED]),
        )
        .function(
            Function::submit(
                "Book",
                "books an offered slot, and deposits its fee",
                &["requestId", "slotId"],
                booking::book,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, TAKEN, STATE, LIMIT, FUNDS, codes::VALUE, FOREIGN])
            .events(&[MATCH_CHANGED]),
        )
        .function(
            Function::evaluate(
                "ListBookable",
                "lists the practitioners who take bookings",
                &["after", "limit"],
                offers::practitioners,
            )
            .roles(BOTH_SIDES)
            .errors(&[PERSON, codes::VALUE]),
        )
        .function(
            Function::evaluate(
                "ListFreeSlots",
                "lists a practitioner's free slots, earliest first",
                &["practitionerId", "after", "limit"],
                offers::free_slots,
            )
            .roles(BOTH_SIDES)
            .errors(&[PERSON, codes::VALUE]),
        )
        .function(
            Function::evaluate(
                "ListVisits",
                "lists the caller's matches with their mode and location, oldest first",
                &["after", "limit"],
                offers::visits,
            )
            .roles(BOTH_SIDES)
            .errors(&[PERSON, codes::VALUE]),
        )
}

fn slots_of(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "Qualify",
                "certifies the specialties of a practitioner of the caller's organisation",
                &["practitionerId", "specialties"],
                profile::qualify,
            )
            .roles(ADMIN)
            .errors(&[ORG, ABSENT, FOREIGN, codes::VALUE]),
        )
        .function(
            Function::submit(
                "SetProfile",
                "sets the caller's languages, rate, insurers and daily capacity",
                &["profile"],
                profile::set,
            )
            .roles(PRACTITIONER)
            .errors(&[PERSON, ABSENT, codes::VALUE]),
        )
        .function(
            Function::submit(
                "PublishSlots",
                "publishes appointment slots, which must be in order and must not overlap",
                &["slots"],
                slots::publish,
            )
            .roles(PRACTITIONER)
            .errors(&[PERSON, STATE, SPECIALTY, TAKEN, LIMIT, codes::VALUE, FOREIGN])
            .events(&[SLOTS_PUBLISHED]),
        )
        .function(
            Function::submit(
                "WithdrawSlot",
                "withdraws an open slot",
                &["slotId"],
                slots::withdraw,
            )
            .roles(PRACTITIONER)
            .errors(&[PERSON, ABSENT, STATE])
            .events(&[SLOT_WITHDRAWN]),
        )
}

fn requests(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit("Request", "requests an appointment", &["request"], request::request)
                .roles(PATIENT)
                .errors(&[PERSON, ABSENT, TAKEN, STATE, LIMIT, codes::VALUE, FOREIGN])
                .events(&[APPOINTMENT_REQUESTED]),
        )
        .function(
            Function::submit(
                "Amend",
                "changes the terms of an open request",
                &["requestId", "terms"],
                request::amend,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, STATE, codes::VALUE]),
        )
        .function(
            Function::submit(
                "Cancel",
                "cancels a request, and its match if the patient has not checked in",
                &["requestId"],
                request::cancel,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, STATE])
            .events(&[REQUEST_CLOSED]),
        )
        .function(
            Function::submit(
                "Claim",
                "picks one of the best open requests for one of the caller's slots",
                &["requestId", "slotId"],
                claim::claim,
            )
            .roles(PRACTITIONER)
            .errors(&[PERSON, ABSENT, SPECIALTY, STATE, PICK, LIMIT])
            .events(&[MATCH_CHANGED]),
        )
        .function(
            Function::submit(
                "ClaimBecause",
                "picks any open request for one of the caller's slots, with a stated reason",
                &["requestId", "slotId", "reason"],
                claim::claim_because,
            )
            .roles(PRACTITIONER)
            .errors(&[PERSON, ABSENT, SPECIALTY, STATE, LIMIT])
            .events(&[MATCH_CHANGED]),
        )
}

fn batches(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "FreezeBatch",
                "freezes the open requests and slots of a pool as a batch for matching; `before` is in seconds since 1970",
                &["batchId", "specialty", "before"],
                freeze::freeze,
            )
            .roles(ADMIN)
            .errors(&[ORG, TAKEN, STATE, codes::VALUE, FOREIGN])
            .events(&[BATCH_FROZEN]),
        )
        .function(
            Function::submit("RunMatching", "computes the matching of a frozen batch", &["batchId"], batch::run)
                .roles(ADMIN)
                .errors(&[ORG, ABSENT, STATE, LIMIT, FOREIGN])
                .events(&[BATCH_RUN]),
        )
        .function(
            Function::submit(
                "SubmitMatching",
                "accepts a matching that was computed off the ledger, if its prices prove it optimal",
                &["batchId", "slots", "prices"],
                batch::submit,
            )
            .roles(ADMIN)
            .errors(&[ORG, ABSENT, STATE, PROOF, FOREIGN])
            .events(&[BATCH_RUN]),
        )
        .function(
            Function::evaluate(
                "VerifyMatching",
                "verifies the optimality proof of a matched batch",
                &["batchId"],
                batch::verify_stored,
            )
            .errors(&[ABSENT, PROOF, FOREIGN]),
        )
        .function(
            Function::evaluate("GetBatch", "returns the header of a batch", &["batchId"], batch::get)
                .errors(&[ABSENT, FOREIGN]),
        )
        .function(
            Function::evaluate(
                "GetBatchPart",
                "returns 250 requests and slots of a frozen batch",
                &["batchId", "part"],
                batch::part,
            )
            .errors(&[ABSENT, codes::VALUE, FOREIGN]),
        )
        .function(
            Function::evaluate(
                "GetResult",
                "returns the result of a batch",
                &["batchId"],
                |context: &mut carecord_chaincode::Context<'_>, id: Id| {
                    batch::stored_result(context, &id)
                },
            )
            .errors(&[ABSENT, FOREIGN]),
        )
}

fn answers(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit(
                "Accept",
                "accepts a match as its practitioner",
                &["matchId"],
                answer::accept,
            )
            .roles(PRACTITIONER)
            .errors(&[PERSON, ABSENT, STATE])
            .events(&[MATCH_CHANGED]),
        )
        .function(
            Function::submit("Decline", "declines a match", &["matchId"], answer::decline)
                .roles(BOTH_SIDES)
                .errors(&[PERSON, ABSENT, STATE])
                .events(&[MATCH_CHANGED]),
        )
        .function(
            Function::submit(
                "Release",
                "releases an accepted match, which reduces the practitioner's free choice of requests",
                &["matchId"],
                answer::release,
            )
            .roles(PRACTITIONER)
            .errors(&[PERSON, ABSENT, STATE])
            .events(&[MATCH_CHANGED]),
        )
        .function(
            Function::submit(
                "Confirm",
                "confirms a visit as its patient, and opens the payment channel for it",
                &["matchId", "deposit"],
                confirm::confirm,
            )
            .roles(PATIENT)
            .errors(&[PERSON, ABSENT, STATE, FUNDS, codes::VALUE])
            .events(&[MATCH_CHANGED]),
        )
}

fn visits(contract: Contract) -> Contract {
    contract
        .function(
            Function::submit("CheckIn", "checks the patient in", &["matchId"], visit::check_in)
                .roles(PATIENT)
                .errors(&[PERSON, ABSENT, STATE])
                .events(&[MATCH_CHANGED]),
        )
        .function(
            Function::submit("Start", "starts the visit", &["matchId"], visit::start)
                .roles(PRACTITIONER)
                .errors(&[PERSON, ABSENT, STATE])
                .events(&[MATCH_CHANGED]),
        )
        .function(
            Function::submit("Stop", "ends the visit", &["matchId"], visit::stop)
                .roles(BOTH_SIDES)
                .errors(&[PERSON, ABSENT, STATE])
                .events(&[MATCH_CHANGED]),
        )
        .function(
            Function::submit(
                "NoShow",
                "reports that the other party did not attend",
                &["matchId"],
                visit::no_show,
            )
            .roles(BOTH_SIDES)
            .errors(&[PERSON, ABSENT, STATE])
            .events(&[MATCH_CHANGED]),
        )
}

fn views(contract: Contract) -> Contract {
    contract
        .function(
            Function::evaluate(
                "ListOpen",
                "lists the open requests of a specialty that the caller serves, oldest first",
                &["specialty", "after", "limit"],
                lists::open,
            )
            .roles(PRACTITIONER)
            .errors(&[PERSON, SPECIALTY, codes::VALUE]),
        )
        .function(
            Function::evaluate(
                "ListMine",
                "lists the caller's requests, oldest first",
                &["after", "limit"],
                lists::mine,
            )
            .roles(PATIENT)
            .errors(&[PERSON, codes::VALUE]),
        )
        .function(
            Function::evaluate(
                "ListMatches",
                "lists the caller's matches, oldest first",
                &["after", "limit"],
                lists::matches,
            )
            .roles(BOTH_SIDES)
            .errors(&[PERSON, codes::VALUE]),
        )
        .function(
            Function::evaluate("GetMatch", "returns a match", &["matchId"], answer::get)
                .roles(BOTH_SIDES)
                .errors(&[PERSON, ABSENT]),
        )
        .function(
            Function::evaluate(
                "GetProfile",
                "returns a practitioner's profile",
                &["practitionerId"],
                profile::get,
            )
            .errors(&[ABSENT]),
        )
        .function(
            Function::evaluate(
                "Stats",
                "returns statistics of how a practitioner's time is used between two times, in seconds since 1970",
                &["practitionerId", "from", "until"],
                stats::stats,
            )
            .roles(&["practitioner", "hospital-admin"])
            .errors(&[PERSON, ORG, ABSENT, codes::VALUE]),
        )
}
