//! The functions of the contract `appointments`.

use carecord_chaincode::codes;

use super::Audit::{Query, Unlogged};
use super::Reason::GivesNoAccess;
use super::declare;
use crate::appointments::events::{
    APPOINTMENT_REQUESTED, BATCH_FROZEN, BATCH_RUN, MATCH_CHANGED, REQUEST_CLOSED, SLOT_WITHDRAWN,
    SLOTS_PUBLISHED,
};
use crate::appointments::{
    answer, batch, booking, claim, confirm, deposits, expected, freeze, lists, offers, profile,
    request, reserving, slots, stats, visit,
};
use crate::channels::open;
use crate::common_events::CHANNEL_CHANGED;
use crate::error::{
    ABSENT, EMERGENCY, FOREIGN, FUNDS, LIMIT, NOT_TRANSFERABLE, ORG, PERSON, PICK, PROOF,
    SPECIALTY, STATE, TAKEN,
};
use crate::homes::route::Route::{Any, Main, Object, OwnHospital};
use crate::homes::route::at;

declare! {
    contract appointments: "appointment scheduling, from a patient's request to the visit";

    submit Qualify(practitionerId, specialties) => profile::qualify {
        description: "certifies the specialties of a practitioner of the caller's organisation",
        roles: [Admin],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [ORG, ABSENT, FOREIGN, codes::VALUE],
    }

    submit SetProfile(profile) => profile::set {
        description: "sets the caller's languages, rate, insurers and daily capacity",
        roles: [Practitioner],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, codes::VALUE],
    }

    submit PublishSlots(slots) => slots::publish {
        description: "publishes appointment slots, which must be in order and must not overlap",
        roles: [Practitioner],
        route: Any,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, STATE, SPECIALTY, TAKEN, LIMIT, codes::VALUE, FOREIGN],
        events: [SLOTS_PUBLISHED],
    }

    submit WithdrawSlot(slotId) => slots::withdraw {
        description: "withdraws an open slot",
        roles: [Practitioner],
        route: Object("slot", at(0, "")),
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE],
        events: [SLOT_WITHDRAWN],
    }

    submit Request(request) => request::request {
        description: "requests an appointment",
        roles: [Patient],
        route: Any,
        audit: Unlogged(GivesNoAccess),
        guardian: Appointments,
        errors: [PERSON, ABSENT, TAKEN, STATE, LIMIT, codes::VALUE, FOREIGN],
        events: [APPOINTMENT_REQUESTED],
    }

    submit Amend(requestId, terms) => request::amend {
        description: "changes the terms of an open request",
        roles: [Patient],
        route: Object("request", at(0, "")),
        audit: Unlogged(GivesNoAccess),
        guardian: Appointments,
        errors: [PERSON, ABSENT, STATE, codes::VALUE],
    }

    submit Cancel(requestId) => request::cancel {
        description: "cancels a request, and its match if the patient has not checked in",
        roles: [Patient],
        route: Object("request", at(0, "")),
        audit: Unlogged(GivesNoAccess),
        guardian: Appointments,
        errors: [PERSON, ABSENT, STATE],
        events: [REQUEST_CLOSED],
    }

    submit Claim(requestId, slotId) => claim::claim {
        description: "picks one of the best open requests for one of the caller's slots",
        roles: [Practitioner],
        route: Object("slot", at(1, "")),
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, SPECIALTY, STATE, PICK, LIMIT],
        events: [MATCH_CHANGED],
    }

    submit ClaimBecause(requestId, slotId, reason) => claim::claim_because {
        description: "picks any open request for one of the caller's slots, with a stated reason",
        roles: [Practitioner],
        route: Object("slot", at(1, "")),
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, SPECIALTY, STATE, LIMIT],
        events: [MATCH_CHANGED],
    }

    submit FreezeBatch(batchId, specialty, before) => freeze::freeze {
        description: "freezes the open requests and slots of a pool as a batch for matching; `before` is in seconds since 1970",
        roles: [Admin],
        route: Any,
        audit: Unlogged(GivesNoAccess),
        errors: [ORG, TAKEN, STATE, codes::VALUE, FOREIGN],
        events: [BATCH_FROZEN],
    }

    submit RunMatching(batchId) => batch::run {
        description: "computes the matching of a frozen batch",
        roles: [Admin],
        route: Object("batch", at(0, "")),
        audit: Unlogged(GivesNoAccess),
        errors: [ORG, ABSENT, STATE, LIMIT, FOREIGN],
        events: [BATCH_RUN],
    }

    submit SubmitMatching(batchId, slots, prices) => batch::submit {
        description: "accepts a matching that was computed off the ledger, if its prices prove it optimal",
        roles: [Admin],
        route: Object("batch", at(0, "")),
        audit: Unlogged(GivesNoAccess),
        errors: [ORG, ABSENT, STATE, PROOF, FOREIGN],
        events: [BATCH_RUN],
    }

    evaluate VerifyMatching(batchId) => batch::verify_stored {
        description: "verifies the optimality proof of a matched batch",
        roles: Anyone,
        route: Object("batch", at(0, "")),
        audit: Query,
        errors: [ABSENT, PROOF, FOREIGN],
    }

    evaluate GetBatch(batchId) => batch::get {
        description: "returns the header of a batch",
        roles: Anyone,
        route: Object("batch", at(0, "")),
        audit: Query,
        errors: [ABSENT, FOREIGN],
    }

    evaluate GetBatchPart(batchId, part) => batch::part {
        description: "returns 250 requests and slots of a frozen batch",
        roles: Anyone,
        route: Object("batch", at(0, "")),
        audit: Query,
        errors: [ABSENT, codes::VALUE, FOREIGN],
    }

    evaluate GetResult(batchId) => batch::get_result {
        description: "returns the result of a batch",
        roles: Anyone,
        route: Object("batch", at(0, "")),
        audit: Query,
        errors: [ABSENT, FOREIGN],
    }

    submit Accept(matchId) => answer::accept {
        description: "accepts a match as its practitioner",
        roles: [Practitioner],
        route: Object("match", at(0, "")),
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE],
        events: [MATCH_CHANGED],
    }

    submit Decline(matchId) => answer::decline {
        description: "declines a match",
        roles: [Patient, Practitioner],
        route: Object("match", at(0, "")),
        audit: Unlogged(GivesNoAccess),
        guardian: Appointments,
        errors: [PERSON, ABSENT, STATE],
        events: [MATCH_CHANGED],
    }

    submit Release(matchId) => answer::release {
        description: "releases an accepted match, which reduces the practitioner's free choice of requests",
        roles: [Practitioner],
        route: Object("match", at(0, "")),
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE],
        events: [MATCH_CHANGED],
    }

    submit Confirm(matchId, deposit) => confirm::confirm {
        description: "confirms a visit as its patient, and opens the payment channel for it",
        roles: [Patient],
        route: Object("match", at(0, "")),
        audit: Unlogged(GivesNoAccess),
        guardian: Appointments,
        errors: [PERSON, ABSENT, STATE, FUNDS, codes::VALUE],
        events: [MATCH_CHANGED],
    }

    submit CheckIn(matchId) => visit::check_in {
        description: "checks the patient in",
        roles: [Patient],
        route: Object("match", at(0, "")),
        audit: Unlogged(GivesNoAccess),
        guardian: Appointments,
        errors: [PERSON, ABSENT, STATE],
        events: [MATCH_CHANGED],
    }

    submit Start(matchId) => visit::start {
        description: "starts the visit",
        roles: [Practitioner],
        route: Object("match", at(0, "")),
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE],
        events: [MATCH_CHANGED],
    }

    submit Stop(matchId) => visit::stop {
        description: "ends the visit",
        roles: [Patient, Practitioner],
        route: Object("match", at(0, "")),
        audit: Unlogged(GivesNoAccess),
        guardian: Appointments,
        errors: [PERSON, ABSENT, STATE],
        events: [MATCH_CHANGED],
    }

    submit NoShow(matchId) => visit::no_show {
        description: "reports that the other party did not attend",
        roles: [Patient, Practitioner],
        route: Object("match", at(0, "")),
        audit: Unlogged(GivesNoAccess),
        guardian: Appointments,
        errors: [PERSON, ABSENT, STATE],
        events: [MATCH_CHANGED],
    }

    evaluate ListOpen(specialty, after, limit) => lists::open {
        description: "lists the open requests of a specialty that the caller serves, oldest first",
        roles: [Practitioner],
        route: OwnHospital(Some(1)),
        audit: Query,
        errors: [PERSON, SPECIALTY, codes::VALUE],
    }

    evaluate ListMine(after, limit) => lists::mine {
        description: "lists the caller's requests, oldest first",
        roles: [Patient],
        route: OwnHospital(Some(0)),
        audit: Query,
        guardian: Appointments,
        errors: [PERSON, codes::VALUE],
    }

    evaluate ListMatches(after, limit) => lists::matches {
        description: "lists the caller's matches, oldest first",
        roles: [Patient, Practitioner],
        route: OwnHospital(Some(0)),
        audit: Query,
        guardian: Appointments,
        errors: [PERSON, codes::VALUE],
    }

    evaluate GetMatch(matchId) => answer::get {
        description: "returns a match",
        roles: [Patient, Practitioner],
        route: Object("match", at(0, "")),
        audit: Query,
        guardian: Appointments,
        errors: [PERSON, ABSENT],
    }

    evaluate GetProfile(practitionerId) => profile::get {
        description: "returns a practitioner's profile",
        roles: Anyone,
        route: Main,
        audit: Query,
        errors: [ABSENT],
    }

    evaluate Stats(practitionerId, from, until) => stats::stats {
        description: "returns statistics of how a practitioner's time is used between two times, in seconds since 1970",
        roles: [Practitioner, Admin],
        route: Any,
        audit: Query,
        errors: [PERSON, ORG, ABSENT, codes::VALUE],
    }

    submit OfferSlots(slots, offer) => offers::offer {
        description: "publishes slots that patients can book, with a fee and a location",
        roles: [Practitioner],
        route: Any,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, STATE, SPECIALTY, TAKEN, LIMIT, codes::VALUE, FOREIGN],
        events: [SLOTS_PUBLISHED],
    }

    submit Book(requestId, slotId) => booking::book {
        description: "books an offered slot, and deposits its fee",
        roles: [Patient],
        route: Object("slot", at(1, "")),
        audit: Unlogged(GivesNoAccess),
        guardian: Appointments,
        errors: [PERSON, ABSENT, TAKEN, STATE, LIMIT, FUNDS, codes::VALUE, FOREIGN],
        events: [MATCH_CHANGED],
    }

    evaluate ListBookable(after, limit) => offers::practitioners {
        description: "lists the practitioners who take bookings",
        roles: [Patient, Practitioner],
        route: OwnHospital(Some(0)),
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }

    evaluate ListFreeSlots(practitionerId, after, limit) => offers::free_slots {
        description: "lists a practitioner's free slots, earliest first",
        roles: [Patient, Practitioner],
        route: OwnHospital(Some(1)),
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }

    evaluate ListVisits(after, limit) => offers::visits {
        description: "lists the caller's matches with their mode and location, oldest first",
        roles: [Patient, Practitioner],
        route: OwnHospital(Some(0)),
        audit: Query,
        guardian: Appointments,
        errors: [PERSON, codes::VALUE],
    }

    submit ReserveSlots(slots) => reserving::reserve {
        description: "reserves time on the main channel for slots that the caller then publishes on their hospital's home channel",
        roles: [Practitioner],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, STATE, SPECIALTY, TAKEN, LIMIT, codes::VALUE],
    }

    submit ReleaseSlots(slotIds) => reserving::release {
        description: "ends the reservations of slots that the caller has withdrawn on the home channel",
        roles: [Practitioner],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, codes::VALUE],
    }

    evaluate DepositTerms(matchId, deposit) => deposits::terms {
        description: "returns what to pass to OpenDeposit before a match is confirmed, or null if Confirm is enough",
        roles: [Patient],
        route: Object("match", at(0, "")),
        audit: Query,
        guardian: Appointments,
        errors: [PERSON, ABSENT, STATE, codes::VALUE],
    }

    submit OpenDeposit(channel) => deposits::open {
        description: "pays the deposit for a match of a home channel into a proposed payment channel on the main channel",
        roles: [Patient],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE, FUNDS, NOT_TRANSFERABLE, codes::VALUE],
        events: [CHANNEL_CHANGED],
    }

    submit RefundDeposit(channelId) => open::cancel_as_either_side {
        description: "returns the deposit of a proposed payment channel to its payer",
        roles: [Patient, Practitioner],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE],
        events: [CHANNEL_CHANGED],
    }

    evaluate ListExpected(from, until, after, limit) => expected::list {
        description: "lists the patients with a visit at the calling downtime reader's hospital in a period",
        roles: [Practitioner],
        route: Any,
        audit: Query,
        errors: [PERSON, EMERGENCY, LIMIT, codes::VALUE],
    }
}
