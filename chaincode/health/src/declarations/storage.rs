//! The functions of the contract `storage`.

use carecord_chaincode::codes;

use super::Audit::{Query, Unlogged};
use super::Reason::GivesNoAccess;
use super::declare;
use crate::error::{ABSENT, FOREIGN, FUNDS, LIMIT, PERSON, PROOF, STATE, TAKEN};
use crate::homes::route::Route::Main;
use crate::storage::events::{CHALLENGE_CHANGED, OBJECT_CHANGED, PROVIDER_CHANGED, QUOTA_CHANGED};
use crate::storage::{challenge, duties, objects, providers, quota, settle, tasks};

declare! {
    contract storage: "paid storage of ciphertexts, with proofs of possession";

    submit RegisterProvider(provider) => providers::register {
        description: "registers the caller as a provider, or changes its terms",
        roles: [StorageProvider],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, STATE, LIMIT, codes::VALUE],
        events: [PROVIDER_CHANGED],
    }

    submit Exit() => providers::exit {
        description: "stops accepting new objects",
        roles: [StorageProvider],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, STATE],
        events: [PROVIDER_CHANGED],
    }

    submit ReportLatency(providerId, ms) => providers::report {
        description: "reports how long a retrieval took",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, FOREIGN, STATE, codes::VALUE],
    }

    evaluate ListDuties(after, limit) => duties::list {
        description: "lists the objects that the calling provider stores, with their challenges",
        roles: [StorageProvider],
        route: Main,
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }

    evaluate ListProviders(after, limit) => providers::list {
        description: "lists the providers",
        roles: Anyone,
        route: Main,
        audit: Query,
        errors: [codes::VALUE],
    }

    submit BuyQuota(quota) => quota::buy {
        description: "buys a quota with a deposit from which providers are paid",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, TAKEN, FUNDS, codes::VALUE],
        events: [QUOTA_CHANGED],
    }

    submit CloseQuota(quotaId) => quota::close {
        description: "closes a quota and returns the rest of its deposit",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE],
        events: [QUOTA_CHANGED],
    }

    evaluate GetQuota(quotaId) => quota::get {
        description: "returns a quota",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT],
    }

    submit Settle(objectId, epoch) => settle::settle {
        description: "pays a provider for an epoch in which it proved possession of an object",
        roles: [StorageProvider],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE, FUNDS],
        events: [QUOTA_CHANGED],
    }

    submit Place(object) => objects::place {
        description: "places an object with providers",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE, TAKEN, LIMIT, FUNDS, codes::VALUE],
        events: [OBJECT_CHANGED],
    }

    submit Keep(objectId) => objects::keep {
        description: "confirms that the provider has verified and stored an object",
        roles: [StorageProvider],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE],
        events: [OBJECT_CHANGED],
    }

    submit Repair(objectId) => objects::repair {
        description: "assigns lost replicas to other providers",
        roles: [Patient, Practitioner, Insurer, Researcher, Auditor, StorageProvider],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE, FUNDS],
        events: [OBJECT_CHANGED],
    }

    submit Remove(objectId) => objects::remove {
        description: "ends the storage of an object",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE],
        events: [OBJECT_CHANGED],
    }

    submit Drop(objectId) => objects::give_up {
        description: "drops an object that is no longer paid for",
        roles: [StorageProvider],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE],
        events: [OBJECT_CHANGED],
    }

    evaluate GetObject(objectId) => objects::get {
        description: "returns an object and its replicas to its owner and its providers",
        roles: [Patient, Practitioner, Insurer, Researcher, StorageProvider],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT],
    }

    submit Challenge(challenge) => challenge::open {
        description: "opens a possession challenge for a replica, with a commitment to random bits",
        roles: [Patient, Practitioner, Insurer, Researcher, Auditor, StorageProvider],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, FOREIGN, TAKEN, STATE],
        events: [CHALLENGE_CHANGED],
    }

    submit Draw(challengeId, nonce) => challenge::draw {
        description: "adds a third organisation's random bits",
        roles: [Patient, Practitioner, Insurer, Researcher, Auditor, StorageProvider],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, FOREIGN, STATE],
        events: [CHALLENGE_CHANGED],
    }

    submit Reveal(challengeId, nonce) => challenge::reveal {
        description: "reveals the challenger's random bits, which selects the block",
        roles: [Patient, Practitioner, Insurer, Researcher, Auditor, StorageProvider],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE, PROOF],
        events: [CHALLENGE_CHANGED],
    }

    submit Respond(proof) => challenge::respond {
        description: "presents the selected block, as transient data",
        roles: [StorageProvider],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE, PROOF, codes::VALUE],
        events: [CHALLENGE_CHANGED],
        transient: &[challenge::BLOCK],
    }

    submit Lapse(challengeId) => challenge::lapse {
        description: "ends a challenge whose next step was not taken in time",
        roles: [Patient, Practitioner, Insurer, Researcher, Auditor, StorageProvider],
        route: Main,
        audit: Unlogged(GivesNoAccess),
        errors: [PERSON, ABSENT, STATE],
        events: [CHALLENGE_CHANGED],
    }

    evaluate GetChallenge(challengeId) => challenge::get {
        description: "returns a challenge",
        roles: [Patient, Practitioner, Insurer, Researcher, Auditor, StorageProvider],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT],
    }

    evaluate ListTasks(after, limit) => tasks::list {
        description: "lists the challenge steps, payments and repairs that the caller can make now",
        roles: [StorageProvider],
        route: Main,
        audit: Query,
        errors: [PERSON, ABSENT, STATE, codes::VALUE],
    }

    evaluate ListQuotas(after, limit) => quota::list {
        description: "lists the caller's quotas",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Main,
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }

    evaluate ListObjects(after, limit) => objects::list {
        description: "lists the objects that the caller has placed",
        roles: [Patient, Practitioner, Insurer, Researcher],
        route: Main,
        audit: Query,
        errors: [PERSON, codes::VALUE],
    }
}
