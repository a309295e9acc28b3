//! The functions of the contract `channels`.

use carecord_chaincode::codes;

use super::Audit::{Query, Unlogged};
use super::Reason::GivesNoAccess;
use super::declare;
use crate::channels::{close, open};
use crate::common_events::CHANNEL_CHANGED;
use crate::error::{ABSENT, FUNDS, NOT_TRANSFERABLE, PERSON, PROOF, STATE, TAKEN};
use crate::homes::route::Route::Main;

declare! {
    contract channels: "payment channels: deposits from which visits are paid by the minute";

    submit Open(channel) => open::open {
        description: "opens a payment channel to a practitioner with the caller's deposit",
        roles: [Patient, Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, NOT_TRANSFERABLE, ABSENT, STATE, FUNDS, codes::VALUE],
        events: [CHANNEL_CHANGED],
    }

    submit Accept(channelId) => open::accept {
        description: "adds the payee's deposit to a proposed payment channel",
        roles: [Practitioner],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE, FUNDS],
        events: [CHANNEL_CHANGED],
    }

    submit Cancel(channelId) => open::cancel {
        description: "cancels a payment channel that was not accepted",
        roles: [Patient, Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE],
        events: [CHANNEL_CHANGED],
    }

    submit TopUp(channelId, amount, base) => open::top_up {
        description: "adds funds to a payment channel, starting from a state that both sides signed",
        roles: [Patient, Insurer, Practitioner],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE, FUNDS, PROOF, codes::VALUE],
        events: [CHANNEL_CHANGED],
    }

    submit Delegate(channelId, tower) => open::delegate {
        description: "authorises a watchtower to challenge on the caller's behalf",
        roles: [Patient, Insurer, Practitioner],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE, codes::VALUE],
        events: [CHANNEL_CHANGED],
    }

    submit Invoice(channelId, invoice) => close::invoice {
        description: "invoices the visit, or replaces an unpaid invoice with a lower one",
        roles: [Practitioner],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, TAKEN, STATE, FUNDS, codes::VALUE],
        events: [CHANNEL_CHANGED],
    }

    submit PayPart(channelId, amount) => close::pay_part {
        description: "sets the part of the invoice that the payee gets if the payment channel closes without a signed state",
        roles: [Patient, Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE, codes::VALUE],
        events: [CHANNEL_CHANGED],
    }

    submit PayInvoice(channelId, hash) => close::pay_invoice {
        description: "pays the invoice from the deposit and closes the payment channel",
        roles: [Patient, Insurer],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE, PROOF],
        events: [CHANNEL_CHANGED],
    }

    submit CloseCooperative(channelId, state) => close::cooperative {
        description: "closes the payment channel at a state that both sides signed as final",
        roles: [Patient, Insurer, Practitioner],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE, PROOF, codes::VALUE],
        events: [CHANNEL_CHANGED],
    }

    submit CloseUnilateral(channelId, close) => close::unilateral {
        description: "starts closing the payment channel without the other side",
        roles: [Patient, Insurer, Practitioner],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE, PROOF, codes::VALUE],
        events: [CHANNEL_CHANGED],
    }

    submit Expire(channelId) => close::expire {
        description: "starts closing a payment channel that has expired",
        roles: [Patient, Insurer, Practitioner],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE],
        events: [CHANNEL_CHANGED],
    }

    submit Challenge(channelId, state) => close::challenge {
        description: "presents a newer state that the closing side withheld",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE, PROOF, codes::VALUE],
        events: [CHANNEL_CHANGED],
    }

    submit Witness(channelId) => close::witness {
        description: "counts one block of the dispute window",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE],
    }

    submit Finalize(channelId) => close::finalize {
        description: "closes the payment channel after the dispute window",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE],
        events: [CHANNEL_CHANGED],
    }

    evaluate Get(channelId) => close::get {
        description: "returns a payment channel to its parties and their watchtowers",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT],
    }

    evaluate Beats(channelId) => close::get_beats {
        description: "returns how many blocks of the dispute window have been counted",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT],
    }

    evaluate ListMine(after, limit) => close::list_mine {
        description: "lists the payment channels in which the caller is a party or a watchtower",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Main,
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }
}
